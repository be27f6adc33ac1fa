package raftstore

import (
	"runtime"
	"slices"
	"strings"
	"testing"
	"weak"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

func TestRecentChangesSince(t *testing.T) {
	f := recentChanges{before: 100}
	for rev := range intent.Revision(5) {
		f = f.append(state.Transaction{Revision: 101 + rev}, 10, 10)
	}
	for _, tc := range []struct {
		rev   intent.Revision
		first intent.Revision // 0 if no transaction is expected
		n     int
		ok    bool
	}{
		{rev: 99},
		{rev: 100, first: 101, n: 5, ok: true},
		{rev: 103, first: 104, n: 2, ok: true},
		{rev: 105, ok: true},
		{rev: 106},
	} {
		txs, ok := f.since(tc.rev)
		if ok != tc.ok || len(txs) != tc.n || tc.n > 0 && txs[0].Revision != tc.first {
			t.Errorf("since(%d) = %v, %t; want %d from %d, %t", tc.rev, txs, ok, tc.n, tc.first, tc.ok)
		}
	}
}

func TestRecentChangesBounds(t *testing.T) {
	change := func(n int) []state.Change { return make([]state.Change, n) }
	var f recentChanges
	for rev := range intent.Revision(1000) {
		f = f.append(state.Transaction{Revision: rev + 1, Changes: change(1)}, 10, 1000)
	}
	if len(f.transactions) != 10 || f.before != 990 || f.changeCount != 10 || cap(f.transactions) > 40 {
		t.Errorf("by count: %d transactions from %d, %d changes, capacity %d", len(f.transactions), f.before, f.changeCount, cap(f.transactions))
	}
	f = f.append(state.Transaction{Revision: 1001, Changes: change(995)}, 10, 1000)
	if len(f.transactions) != 6 || f.before != 995 || f.changeCount != 1000 {
		t.Errorf("by changes: %d transactions from %d, %d changes", len(f.transactions), f.before, f.changeCount)
	}
	f = f.append(state.Transaction{Revision: 1002, Changes: change(5000)}, 10, 1000)
	if len(f.transactions) != 1 || f.before != 1001 {
		t.Errorf("one beyond the bound: %d transactions from %d", len(f.transactions), f.before)
	}
}

// TestRecentChangesLeap appends a transaction after a gap in the revisions. A reader at a revision before the
// gap must not receive that transaction as its next one.
func TestRecentChangesLeap(t *testing.T) {
	var f recentChanges
	for _, rev := range []intent.Revision{1, 2, 1000, 1001} {
		f = f.append(state.Transaction{Revision: rev}, 10, 10)
	}
	for rev, want := range map[intent.Revision]bool{0: false, 2: false, 999: false, 1000: true, 1001: true, 1002: false} {
		if txs, ok := f.since(rev); ok != want || ok && len(txs) != int(1001-rev) {
			t.Errorf("since(%d) = %v, %t", rev, txs, ok)
		}
	}
}

// TestRecentChangesAreImmutable appends after a reader took a slice. The slice must not
// change.
func TestRecentChangesAreImmutable(t *testing.T) {
	revisions := func(txs []state.Transaction) (out []intent.Revision) {
		for _, tx := range txs {
			out = append(out, tx.Revision)
		}
		return out
	}
	var f recentChanges
	for rev := range intent.Revision(7) {
		f = f.append(state.Transaction{Revision: rev + 1}, 5, 100)
	}
	held, _ := f.since(4)
	_ = append(held, state.Transaction{Revision: 666}) // a careless reader appends to the returned slice
	for rev := range intent.Revision(100) {
		f = f.append(state.Transaction{Revision: rev + 8}, 5, 100)
	}
	if diff := cmp.Diff([]intent.Revision{5, 6, 7}, revisions(held)); diff != "" {
		t.Errorf("held (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]intent.Revision{103, 104, 105, 106, 107}, revisions(f.transactions)); diff != "" {
		t.Errorf("feed (-want +got):\n%s", diff)
	}
}

// TestRecentChangesAreLimitedInBytes replaces a large object many times.
func TestRecentChangesAreLimitedInBytes(t *testing.T) {
	text := strings.Repeat("x", 1<<20)
	var f recentChanges
	var replaced []weak.Pointer[intent.Object]
	for rev := range intent.Revision(1000) {
		old := &intent.Object{Metadata: intent.Metadata{Description: text}}
		f, replaced = f.append(state.Transaction{Revision: rev + 1, Changes: []state.Change{{Old: old}}, Documents: []state.Change{{Old: old}}}, 10_000, 10_000), append(replaced, weak.Make(old))
	}
	runtime.GC()
	inMemory := len(slices.DeleteFunc(replaced, func(p weak.Pointer[intent.Object]) bool { return p.Value() == nil }))
	if len(f.transactions) != 64 || inMemory > 128 {
		t.Errorf("%d transactions are kept, and %d objects are in memory, want 64 and at most 128", len(f.transactions), inMemory)
	}
}
