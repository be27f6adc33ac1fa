package logstore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

var valueNames = []string{TermKey, "LastVoteTerm", "LastVoteCand", NodeIDKey, StoreIDKey, PromisedStoreIDKey, EncryptedStoreKey}

// appendEntries appends the entries from first to last in one transaction.
func appendEntries(s *BoltStore, term, first, last uint64) error {
	var logs []*raft.Log
	for i := first; i <= last; i++ {
		logs = append(logs, &raft.Log{Index: i, Term: term, Data: make([]byte, 300), AppendedAt: time.Unix(1, 0)})
	}
	return s.StoreLogs(logs)
}

// content describes the values and entries of a store.
func content(t *testing.T, s *BoltStore) (lines []string) {
	t.Helper()
	for _, name := range valueNames {
		value, err := s.Get([]byte(name))
		lines = append(lines, fmt.Sprintf("%s: %q, %v", name, value, err))
	}
	first, err1 := s.FirstIndex()
	last, err2 := s.LastIndex()
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	for i := max(first, 1); i <= last; i++ {
		var l raft.Log
		err := s.GetLog(i, &l)
		lines = append(lines, fmt.Sprintf("entry %d: term %d, %v", i, l.Term, err))
	}
	return lines
}

// files holds the contents of a data directory's files, by name.
type files map[string][]byte

func readFiles(t *testing.T, dir string) files {
	t.Helper()
	all := files{}
	for _, path := range testfile.Glob(t, filepath.Join(dir, FileName+"*")) {
		all[filepath.Base(path)] = []byte(testfile.Read(t, path))
	}
	return all
}

func (f files) write(t *testing.T, dir string) {
	t.Helper()
	for name, data := range f {
		testfile.Write(t, filepath.Join(dir, name), data)
	}
}

// withStalePointers returns a copy of a bolt file for each way to redirect one pointer to a free page.
func withStalePointers(t *testing.T, file []byte) (damaged [][]byte) {
	t.Helper()
	order, size := binary.NativeEndian, os.Getpagesize()
	var newest metaPage
	for page := range 2 {
		var m metaPage
		if _, err := binary.Decode(file[page*size+headSize:], order, &m); err != nil {
			t.Fatal(err)
		}
		if m.Tx > newest.Tx {
			newest = m
		}
	}

	var pointers []int // offsets in the file
	isUsed := map[uint64]bool{}
	var visit func(id uint64)
	visit = func(id uint64) {
		isUsed[id] = true
		page := int(id) * size
		isBranch := order.Uint16(file[page+8:]) == branchPage
		if !isBranch && id != newest.Root {
			return
		}
		for i := range int(order.Uint16(file[page+10:])) {
			element := page + headSize + i*elementSize
			pointer := element + 8
			if !isBranch { // a bucket's value follows its name
				pointer = element + int(order.Uint32(file[element+4:])+order.Uint32(file[element+8:]))
			}
			pointers = append(pointers, pointer)
			if child := order.Uint64(file[pointer:]); child != 0 {
				visit(child)
			}
		}
	}
	visit(newest.Root)

	for _, pointer := range pointers {
		for id := uint64(2); id < newest.Pages; id++ {
			if !isUsed[id] {
				other := slices.Clone(file)
				order.PutUint64(other[pointer:], id)
				damaged = append(damaged, other)
			}
		}
	}
	return damaged
}

// A change is one kind of write that raft makes, to a log with the entries 1 to 30 of term 1.
type change struct {
	name  string
	apply func(*BoltStore) error
}

var changes = []change{
	{"append", func(s *BoltStore) error { return appendEntries(s, 1, 31, 31) }},
	{"compact", func(s *BoltStore) error { return s.DeleteRange(1, 2) }},
	{"compact the whole log", func(s *BoltStore) error { return s.DeleteRange(1, 30) }},
	{"truncate", func(s *BoltStore) error { return s.DeleteRange(29, 30) }},
	{"overwrite", func(s *BoltStore) error { return appendEntries(s, 2, 30, 30) }},
	{"append after a snapshot", func(s *BoltStore) error { return appendEntries(s, 2, 100, 100) }},
	{"vote", func(s *BoltStore) error {
		return errors.Join(s.SetUint64([]byte(TermKey), 2), s.Set([]byte("LastVoteCand"), bytes.Repeat([]byte("b"), 300)))
	}},
}

// usedStore returns a store with the entries 1 to 30 of term 1, and with values of their greatest length.
func usedStore(t *testing.T) (s *BoltStore, dir string) {
	t.Helper()
	dir = t.TempDir()
	s = mustOpen(t, dir)
	var err error
	for _, name := range valueNames {
		err = errors.Join(err, s.Set([]byte(name), bytes.Repeat([]byte("1"), 32)))
	}
	err = errors.Join(err, s.Set([]byte("LastVoteCand"), bytes.Repeat([]byte("a"), 300)))
	if err := errors.Join(err, appendEntries(s, 1, 1, 29), appendEntries(s, 1, 30, 30)); err != nil {
		t.Fatal(err)
	}
	return s, dir
}

// TestStalePointers redirects each pointer to each free page, in the files that a killed process leaves. Free
// pages are well formed, and often contain an earlier version of a page that is in use.
func TestStalePointers(t *testing.T) {
	for _, c := range changes {
		t.Run(c.name, func(t *testing.T) {
			s, dir := usedStore(t)
			if err := c.apply(s); err != nil {
				t.Fatal(err)
			}
			want, left, other := content(t, s), readFiles(t, dir), t.TempDir()
			cases := withStalePointers(t, left[FileName])
			if len(cases) == 0 {
				t.Fatal("the file has no free page")
			}
			for _, left[FileName] = range cases {
				left.write(t, other)
				for attempt := range 3 { // a supervisor restarts the node
					damaged, err := Open(other)
					if err != nil {
						if !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), other) {
							t.Fatalf("error %v, want that the file is damaged", err)
						}
						continue
					}
					got := content(t, damaged)
					if err := damaged.Close(); err != nil {
						t.Fatal(err)
					}
					if diff := cmp.Diff(want, got); diff != "" {
						t.Fatalf("attempt %d opened other content (-want +got):\n%s", attempt, diff)
					}
				}
			}
		})
	}
}

// checkOpens checks that a data directory can be opened repeatedly, and has the wanted content.
func checkOpens(t *testing.T, dir string, want []string) {
	t.Helper()
	for range 3 {
		s := mustOpen(t, dir)
		if diff := cmp.Diff(want, content(t, s)); diff != "" {
			t.Errorf("content (-want +got):\n%s", diff)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// TestIntactLogOpens combines an intact log with each sum file that a crash, a power failure or a copy of a
// running node's directory can leave beside it.
func TestIntactLogOpens(t *testing.T) {
	for _, c := range changes {
		t.Run(c.name, func(t *testing.T) {
			s, dir := usedStore(t)
			wantBefore, before := content(t, s), readFiles(t, dir)
			if err := c.apply(s); err != nil {
				t.Fatal(err)
			}
			wantAfter, after := content(t, s), readFiles(t, dir)
			flipped := slices.Clone(after[sumFileName])
			flipped[len(flipped)/2] ^= 1

			for name, test := range map[string]struct {
				files files
				want  []string
			}{
				"killed after the commit":  {after, wantAfter},
				"killed before the commit": {files{FileName: before[FileName], sumFileName: after[sumFileName]}, wantBefore},
				"outdated sum file":        {files{FileName: after[FileName], sumFileName: before[sumFileName]}, wantAfter},
				"missing sum file":         {files{FileName: after[FileName]}, wantAfter},
				"empty sum file":           {files{FileName: after[FileName], sumFileName: nil}, wantAfter},
				"damaged sum file":         {files{FileName: after[FileName], sumFileName: flipped}, wantAfter},
			} {
				t.Run(name, func(t *testing.T) {
					other := t.TempDir()
					test.files.write(t, other)
					checkOpens(t, other, test.want)
				})
			}
		})
	}
}

// TestFailedTransaction checks that a transaction that fails, for example on a full disk, does not count.
func TestFailedTransaction(t *testing.T) {
	s, dir := usedStore(t)
	if err := s.Set(nil, nil); err == nil {
		t.Fatal("bolt has accepted an empty key")
	}
	if err := appendEntries(s, 1, 31, 31); err != nil {
		t.Fatal(err)
	}
	want := content(t, s)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	checkOpens(t, dir, want)
}

// TestSumFileOfReplacedLog replaces a log by another log with the same number of transactions.
func TestSumFileOfReplacedLog(t *testing.T) {
	dir := t.TempDir()
	for term := range uint64(2) {
		var want []string
		err := Replace(dir, func(s *BoltStore) error {
			defer func() { want = content(t, s) }()
			return appendEntries(s, term, 1, 5)
		})
		if err != nil {
			t.Fatal(err)
		}
		s := mustOpen(t, dir)
		if diff := cmp.Diff(want, content(t, s)); diff != "" {
			t.Errorf("content (-want +got):\n%s", diff)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// TestSumFileOfRemovedLog removes the log from a directory, but leaves its sum file.
func TestSumFileOfRemovedLog(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, dir)
	want := content(t, s)
	if err := errors.Join(appendEntries(s, 1, 1, 5), s.Close()); err != nil {
		t.Fatal(err)
	}
	testfile.Remove(t, filepath.Join(dir, FileName))
	checkOpens(t, dir, want)
}
