package logstore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/testing/seeds"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

func mustOpen(t testing.TB, dir string) *BoltStore {
	t.Helper()
	s, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

// randomLog returns an entry with random content. Occasionally the entry is large.
func randomLog(random *rand.Rand, index uint64) *raft.Log {
	size := 1 + random.IntN(300)
	if random.IntN(50) == 0 {
		size += random.IntN(40_000)
	}
	l := &raft.Log{
		Index: index, Term: 1 + index/100, Type: raft.LogType(random.IntN(6)), Data: make([]byte, size),
		Extensions: []byte("more"), AppendedAt: time.Unix(0, random.Int64()),
	}
	for i := range l.Data {
		l.Data[i] = byte(random.Uint32())
	}
	return l
}

// TestBoltStoreKeepsEntries performs random Raft log operations and checks that the store holds the same
// entries as a reference map.
func TestBoltStoreKeepsEntries(t *testing.T) {
	random := seeds.Rand(t)
	dir := t.TempDir()
	s := mustOpen(t, dir)
	want := map[uint64]*raft.Log{}
	first, next := uint64(1), uint64(1)
	remove := func(lo, hi uint64) {
		if err := s.DeleteRange(lo, hi); err != nil {
			t.Fatal(err)
		}
		for i := lo; i <= hi; i++ {
			delete(want, i)
		}
	}
	appendSome := func() {
		var logs []*raft.Log
		for range 1 + random.IntN(60) {
			logs = append(logs, randomLog(random, next))
			want[next] = logs[len(logs)-1]
			next++
		}
		if err := s.StoreLogs(logs); err != nil {
			t.Fatal(err)
		}
	}
	for round := range 200 {
		switch what := random.IntN(20); {
		case what < 14:
			appendSome()
		case what < 16 && next > first: // a new leader's entries replace the tail
			from := max(first, next-min(next, 1+random.Uint64N(40)))
			remove(from, next-1)
			next = from
		case what < 18 && next > first: // compact the log after a snapshot
			to := first + random.Uint64N(next-first)
			remove(first, to)
			first = to + 1
		case what == 18: // install a snapshot from the leader
			next += 1 + random.Uint64N(1000)
			first = next
			clear(want) // the store drops the old entries when the next entry is appended
			appendSome()
		default:
			if err := s.SetUint64([]byte(TermKey), random.Uint64()); err != nil {
				t.Fatal(err)
			}
		}
		if round%20 != 0 {
			continue
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		s = mustOpen(t, dir)
		for i := range next + 1 {
			mustHold(t, s, i, want[i])
		}
	}
}

// mustHold checks that the entry at index equals want. If want is nil, the entry must not exist.
func mustHold(t *testing.T, s *BoltStore, index uint64, want *raft.Log) {
	t.Helper()
	got := new(raft.Log)
	err := s.GetLog(index, got)
	if want == nil {
		if !errors.Is(err, raft.ErrLogNotFound) {
			t.Fatalf("entry %d is %v, %v; want none", index, got, err)
		}
		return
	}
	if got.AppendedAt.Equal(want.AppendedAt) { // equal times may differ in their internal representation
		got.AppendedAt = want.AppendedAt
	}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("entry %d is %v, %v; want %v", index, got, err, want)
	}
}

func TestBoltStoreValues(t *testing.T) {
	s := mustOpen(t, t.TempDir())
	if _, err := s.GetUint64([]byte(TermKey)); err == nil || err.Error() != "not found" {
		t.Errorf("a value that was never set: %v; raft knows it by the text \"not found\"", err)
	}
	if err := s.Set([]byte("LastVoteCand"), []byte("node")); err != nil {
		t.Fatal(err)
	}
	if got, err := s.Get([]byte("LastVoteCand")); string(got) != "node" || err != nil {
		t.Errorf("%q, %v; want node", got, err)
	}
}

// TestFlippedBytes corrupts random bytes of the log file. The store must either return the original data or
// report that the file is damaged.
func TestFlippedBytes(t *testing.T) {
	random := seeds.Rand(t)
	dir := t.TempDir()
	s := mustOpen(t, dir)
	want := []*raft.Log{nil}
	for i := range uint64(60) {
		want = append(want, randomLog(random, i+1))
		if err := s.StoreLog(want[i+1]); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(s.SetUint64([]byte(TermKey), 7), s.Close()); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, FileName)
	sound := []byte(testfile.Read(t, path))
	opened := 0
	for range 300 {
		data := slices.Clone(sound)
		at := random.IntN(len(data))
		if random.IntN(2) == 0 {
			at = at/4096*4096 + random.IntN(128) // page headers and elements have the most failure modes
		}
		data[at] ^= 1 << random.IntN(8)
		testfile.Write(t, path, data)
		s, err := Open(dir)
		if err != nil {
			if !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), path) {
				t.Errorf("byte %d flipped: error %v, want that %s is damaged", at, err, path)
			}
			continue
		}
		opened++
		for i := range want {
			mustHold(t, s, uint64(i), want[i])
		}
		if term, err := s.GetUint64([]byte(TermKey)); term != 7 || err != nil {
			t.Errorf("byte %d flipped: term %d, %v, want 7", at, term, err)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}
	t.Logf("%d of 300 opened", opened)
}

// TestReferenceToFreePage changes the page that the bucket of entries refers to. The new target is a free page
// that was once the file's root, so it is well formed but lists buckets instead of entries.
func TestReferenceToFreePage(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, dir)
	if err := errors.Join(s.StoreLog(&raft.Log{Index: 1}), s.Close()); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, FileName)
	data := []byte(testfile.Read(t, path))
	var older, newer metaPage
	_, err1 := binary.Decode(data[headSize:], binary.NativeEndian, &older)
	_, err2 := binary.Decode(data[older.PageSize+headSize:], binary.NativeEndian, &newer)
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	if older.Tx > newer.Tx {
		older, newer = newer, older
	}
	root := data[newer.Root*uint64(newer.PageSize):]
	binary.NativeEndian.PutUint64(root[bytes.Index(root, []byte("logs"))+len("logs"):], older.Root)
	testfile.Write(t, path, data)

	// The second attempt shows that the first one released the file.
	for range 2 {
		if _, err := Open(dir); !errors.Is(err, ErrDamaged) || !errors.Is(err, errElements) {
			t.Errorf("error %v, want %q and %q", err, ErrDamaged, errElements)
		}
	}
}

// TestOtherFiles checks that a file that is not a log, or is a truncated log, is reported as damaged.
func TestOtherFiles(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, dir)
	for i := range uint64(50) {
		if err := s.StoreLog(&raft.Log{Index: i + 1, Data: make([]byte, 5000)}); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, FileName)
	sound := []byte(testfile.Read(t, path))
	for name, data := range map[string][]byte{
		"empty":              nil,
		"a text":             []byte(strings.Repeat("notes\n", 5000)),
		"cut after one page": sound[:4096],
		"cut in the middle":  sound[:len(sound)/3],
		"zeros at the end":   append(sound[:len(sound)/3:len(sound)/3], make([]byte, 2*len(sound)/3)...),
	} {
		testfile.Write(t, path, data)
		if _, err := Open(dir); !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: error %v, want that %s is damaged", name, err, path)
		}
	}
}

// TestDamageWhileOpen damages the file while the node is running. The node must fail with an error, and must
// not return a wrong entry or panic.
func TestDamageWhileOpen(t *testing.T) {
	for name, spoil := range map[string]func(path string) error{
		"overwritten": func(path string) error {
			return os.WriteFile(path, slices.Repeat([]byte{0xff}, 1<<20), 0o600) // WriteFile truncates the file first
		},
		"cut": func(path string) error { return os.Truncate(path, 0) },
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			s := mustOpen(t, dir)
			failed := make(chan error, 1)
			w, err := Watch(s, Config{Dir: dir, Patience: time.Minute, FreeSpace: FreeSpace, Fail: func(err error) { failed <- err }})
			if err != nil {
				t.Fatal(err)
			}
			for i := range uint64(50) {
				if err := w.StoreLog(&raft.Log{Index: i + 1, Data: make([]byte, 5000)}); err != nil {
					t.Fatal(err)
				}
			}
			if err := spoil(s.path); err != nil {
				t.Fatal(err)
			}
			go w.GetLog(20, new(raft.Log)) // never returns
			if err := <-failed; !errors.Is(err, ErrDamaged) {
				t.Errorf("failed with %v, want that the file is damaged", err)
			}
			if err := w.StoreLog(&raft.Log{Index: 51}); !errors.Is(err, ErrDamaged) {
				t.Errorf("a later write ends with %v", err)
			}
			if err := s.StoreLog(&raft.Log{Index: 51}); !errors.Is(err, ErrDamaged) {
				t.Errorf("a write to the damaged file ends with %v", err)
			}
		})
	}
}

// TestDeleteLongRange deletes ranges that need more than one transaction, from both ends of the log.
func TestDeleteLongRange(t *testing.T) {
	s := mustOpen(t, t.TempDir())
	logs := make([]*raft.Log, 4*deleteBatch)
	for i := range logs {
		logs[i] = &raft.Log{Index: uint64(i + 1)}
	}
	if err := s.StoreLogs(logs); err != nil {
		t.Fatal(err)
	}
	first, last := uint64(deleteBatch+100), uint64(deleteBatch+200)
	if err := errors.Join(s.DeleteRange(1, first-1), s.DeleteRange(last+1, uint64(len(logs)))); err != nil {
		t.Fatal(err)
	}
	for i := range uint64(len(logs)) + 2 {
		err := s.GetLog(i, new(raft.Log))
		if isKept := first <= i && i <= last; isKept != (err == nil) {
			t.Fatalf("entry %d: %v, want it kept: %t", i, err, isKept)
		}
	}
}

// TestEntryOfAbsurdTime checks that an extreme timestamp is detected as damage. The checksum covers the time in
// nanoseconds, which overflows for such timestamps.
func TestEntryOfAbsurdTime(t *testing.T) {
	random := seeds.Rand(t)
	s := mustOpen(t, t.TempDir())
	l := randomLog(random, 1)
	l.AppendedAt = time.Unix(l.AppendedAt.Unix()+1<<58, 0)
	if err := errors.Join(s.StoreLog(l), s.GetLog(1, new(raft.Log))); !errors.Is(err, ErrDamaged) {
		t.Errorf("an entry from the year %d: %v", l.AppendedAt.Year(), err)
	}
}
