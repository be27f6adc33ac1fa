package intent

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// revisionsOf lists the entries that a history keeps, newest first.
func revisionsOf(h history) []Revision {
	var out []Revision
	for e := range (&Set{history: h}).History() {
		out = append(out, e.Revision)
	}
	return out
}

// TestHistoryIsLimited adds entries until the oldest ones are dropped. A set that
// is encoded and decoded on the way must keep the same entries.
func TestHistoryIsLimited(t *testing.T) {
	var j, restarted history
	const last = maxHistoryEntries * 7 / 4
	for i := range last {
		e := HistoryEntry{Revision: Revision(i + 1)}
		j, restarted = j.add(e), restarted.add(e)
		if i == maxHistoryEntries/3 || i == maxHistoryEntries {
			entries := (&Set{history: restarted}).oldestFirst()
			restarted = history{}
			for _, e := range entries {
				restarted = restarted.add(*e)
			}
		}
	}
	kept := revisionsOf(j)
	if diff := cmp.Diff(kept, revisionsOf(restarted)); diff != "" {
		t.Errorf("a restart changes which entries are kept (-without +with):\n%s", diff)
	}
	if len(kept) < maxHistoryEntries/2 || len(kept) > maxHistoryEntries {
		t.Errorf("%d entries are kept, of %d", len(kept), maxHistoryEntries)
	}
	if kept[0] != last || !slices.IsSortedFunc(kept, func(a, b Revision) int { return int(b) - int(a) }) || int(kept[0]-kept[len(kept)-1]) != len(kept)-1 {
		t.Errorf("the %d entries from %d to %d are not the newest, newest first", len(kept), kept[0], kept[len(kept)-1])
	}
}

// TestHistoryIsLimitedInBytes changes one large object many times.
func TestHistoryIsLimitedInBytes(t *testing.T) {
	const size = 1 << 20
	s, p := NewSet(), ClusterPath("acme", "a")
	for i := range 3 * maxHistoryBytes / size {
		next, _, err := s.Apply(Command{Kind: Transact, Ops: []Op{{Method: Put, Path: p, Object: &Object{Path: p, Metadata: Metadata{Name: "a"}, Spec: &ClusterSpec{
			Authorities: []string{fmt.Sprint(i, strings.Repeat("x", size))},
		}}}}})
		if err != nil {
			t.Fatal(err)
		}
		s = next
	}
	if kept := len(revisionsOf(s.history)); kept < maxHistoryBytes/size/2 || kept > maxHistoryBytes/size+2 {
		t.Errorf("%d entries of %d bytes are kept, of %d bytes together", kept, size, maxHistoryBytes)
	}
}

// TestHistoryWaitsForFormat checks that a store has no history until all
// members can read one.
func TestHistoryWaitsForFormat(t *testing.T) {
	s := InitialSet()
	put := func(name string) Command {
		op := with("C/acme/"+name, &ClusterSpec{}, nil)
		op.Method = Put
		return Command{Kind: Transact, Ops: []Op{op}}
	}
	for i, c := range []Command{put("a"), {Kind: Upgrade, Format: 2}, put("b")} {
		next, _, err := s.Apply(c)
		if err != nil {
			t.Fatal(err)
		}
		s = next
		if got, want := len(s.oldestFirst()), i/2; got != want {
			t.Errorf("%d entries after command %d, want %d", got, i, want)
		}
	}
}
