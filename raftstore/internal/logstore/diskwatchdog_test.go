package logstore

import (
	"errors"
	"io/fs"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/raftstore/internal/logstore/logstoretest"
)

// newWatchdog returns a watchdog on a new log, and a pointer to the failures that the watchdog reports.
func newWatchdog(t *testing.T, under func(Store) Store) (*DiskWatchdog, *[]error) {
	t.Helper()
	dir := t.TempDir()
	log := mustOpen(t, dir)
	var failures []error
	w, err := Watch(under(log), Config{
		Dir: dir, Patience: time.Minute, FreeSpace: FreeSpace,
		Fail: func(err error) { failures = append(failures, err) },
	})
	if err != nil {
		t.Fatal(err)
	}
	return w, &failures
}

func breaks(broken func() error) func(Store) Store {
	return func(log Store) Store { return logstoretest.WithFaults(log, broken) }
}

func TestWatchdogNeverRetries(t *testing.T) {
	for name, broken := range map[string]error{
		"input/output error":   &fs.PathError{Op: "write", Path: "log", Err: syscall.EIO},
		"sync":                 syscall.EIO,
		"sync on a full disk":  syscall.ENOSPC,
		"sync of a grown file": &fs.PathError{Op: "sync", Path: "log", Err: syscall.ENOSPC},
		"anything else":        errors.New("unheard of"),
	} {
		t.Run(name, func(t *testing.T) {
			tries := 0
			w, failures := newWatchdog(t, breaks(func() error {
				if tries++; tries == 2 {
					return broken
				}
				return nil
			}))
			if err := w.StoreLog(&raft.Log{Index: 1}); err != nil {
				t.Fatal(err)
			}
			first := w.StoreLog(&raft.Log{Index: 2})
			if !errors.Is(first, broken) {
				t.Errorf("error %v, want %v", first, broken)
			}
			for what, err := range map[string]error{
				"StoreLogs":   w.StoreLogs([]*raft.Log{{Index: 2}}),
				"DeleteRange": w.DeleteRange(1, 1),
				"Set":         w.Set([]byte("k"), []byte("v")),
				"SetUint64":   w.SetUint64([]byte("k"), 1),
			} {
				if err != first {
					t.Errorf("%s says %v, want the first error again", what, err)
				}
			}
			if err := w.SetUint64([]byte(TermKey), 1); err != nil {
				t.Errorf("raft is told that its term can't be kept (%v), and panics", err)
			}
			if tries != 2 || len(*failures) != 1 || (*failures)[0] != first {
				t.Errorf("%d writes reached the disk, failures %v; want 2, and %v once", tries, *failures, first)
			}
		})
	}
}

func TestDeleteRange(t *testing.T) {
	const entries = 20
	for _, tc := range []struct {
		name              string
		from, to          uint64
		first, last, gone uint64
	}{
		{"head", 1, 7, 8, entries, 7},
		{"head by one", 1, 1, 2, entries, 1},
		{"tail", 3, entries, 1, 2, 3},
		{"tail beyond the end", entries - 3, entries + 10, 1, entries - 4, entries},
		{"all", 1, entries, 0, 0, 1},
		{"nothing", 5, 4, 1, entries, 0},
	} {
		t.Run(tc.name, func(t *testing.T) {
			w, failures := newWatchdog(t, func(log Store) Store { return log })
			logs := make([]*raft.Log, entries)
			for i := range logs {
				logs[i] = &raft.Log{Index: uint64(i + 1)}
			}
			if err := w.StoreLogs(logs); err != nil {
				t.Fatal(err)
			}
			if err := w.DeleteRange(tc.from, tc.to); err != nil {
				t.Fatal(err)
			}
			first, err1 := w.FirstIndex()
			last, err2 := w.LastIndex()
			if err := errors.Join(err1, err2); err != nil {
				t.Fatal(err)
			}
			if first != tc.first || last != tc.last {
				t.Errorf("left %d to %d, want %d to %d", first, last, tc.first, tc.last)
			}
			if err := w.GetLog(tc.gone, new(raft.Log)); !errors.Is(err, raft.ErrLogNotFound) {
				t.Errorf("entry %d: %v, want that it is gone", tc.gone, err)
			}
			if len(*failures) > 0 {
				t.Error(*failures)
			}
		})
	}
}

// TestFullDiskWithoutReserve checks that once the reserve is also used up, new entries are rejected but nothing
// else is lost. If a write that Raft depends on fails, the node must fail.
func TestFullDiskWithoutReserve(t *testing.T) {
	for name, tc := range map[string]struct {
		write func(*DiskWatchdog) error
		fails bool
	}{
		"append":        {func(w *DiskWatchdog) error { return w.StoreLog(&raft.Log{Index: 4}) }, false},
		"truncate head": {func(w *DiskWatchdog) error { return w.DeleteRange(1, 1) }, false},
		"truncate tail": {func(w *DiskWatchdog) error { return w.DeleteRange(3, 3) }, true},
		"vote":          {func(w *DiskWatchdog) error { return w.Set([]byte("LastVoteCand"), []byte("x")) }, true},
	} {
		t.Run(name, func(t *testing.T) {
			full := false
			w, failures := newWatchdog(t, breaks(func() error {
				if full {
					return noSpace
				}
				return nil
			}))
			if err := w.StoreLogs([]*raft.Log{{Index: 1}, {Index: 2}, {Index: 3}}); err != nil {
				t.Fatal(err)
			}
			full = true
			if err := tc.write(w); !errors.Is(err, intent.ErrDiskFull) {
				t.Errorf("error %v, want intent.ErrFull", err)
			}
			full = false
			if err := tc.write(w); (err != nil) != tc.fails || len(*failures) > 0 != tc.fails {
				t.Errorf("with room again: error %v, failures %v; want some: %t", err, *failures, tc.fails)
			}
		})
	}
}

// TestFullDiskAfterTruncation covers the case where Raft deletes entries and then can't append their
// replacements. Raft then still assumes that the deleted entries exist.
func TestFullDiskAfterTruncation(t *testing.T) {
	full := false
	w, failures := newWatchdog(t, breaks(func() error {
		if full {
			return noSpace
		}
		return nil
	}))
	if err := errors.Join(w.StoreLogs([]*raft.Log{{Index: 1}, {Index: 2}}), w.DeleteRange(2, 2)); err != nil {
		t.Fatal(err)
	}
	full = true
	if err := w.StoreLog(&raft.Log{Index: 2}); !errors.Is(err, intent.ErrDiskFull) || len(*failures) != 1 {
		t.Errorf("error %v, failures %v; want that the node ends", err, *failures)
	}
}

var noSpace = &fs.PathError{Op: "write", Path: "log", Err: syscall.ENOSPC}
