package logstore

import (
	"errors"
	"fmt"
	"io/fs"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
)

// Store is the storage for raft's log, term and vote.
type Store interface {
	raft.LogStore
	raft.StableStore
}

// Config configures a [DiskWatchdog].
type Config struct {
	Dir        string                                     // data directory
	Patience   time.Duration                              // how long one write may take
	FreeSpace  func(dir string) (bytes uint64, err error) // usually FreeSpace
	Fail       func(error)                                // called once, with the first fatal error
	Registerer prometheus.Registerer                      // nil: metrics are not registered
}

// DiskWatchdog wraps the Raft log and fails the node on disk errors. It never retries a failed write: after a
// failed sync the disk's content is unknown, and a second, successful sync proves nothing about the first. The
// node fails instead, and verifies the log at its next start. The node also fails if a write takes longer than
// Patience, because Raft would wait forever while continuing to send heartbeats as the leader.
//
// A full disk does not fail the node: see [DiskReserve].
type DiskWatchdog struct {
	Store
	Reserve *DiskReserve

	patience time.Duration
	fail     func(error)
	metrics  *metrics
	failed   atomic.Pointer[error]

	// truncated is true if Raft has deleted its newest entries and has not yet appended their replacements.
	truncated bool
}

// Watch returns a watchdog for store. Raft must use the watchdog in place of store.
func Watch(store Store, c Config) (*DiskWatchdog, error) {
	m := newMetrics(c.Registerer)
	reserve, err := openReserve(c.Dir, c.FreeSpace, m)
	return &DiskWatchdog{Store: store, Reserve: reserve, patience: c.Patience, fail: c.Fail, metrics: m}, err
}

// write runs the write f, unless an earlier write has failed. If the error wraps intent.ErrDiskFull, nothing
// was written. Any other error fails the node.
func (w *DiskWatchdog) write(what string, f func() error) error {
	if err := w.failed.Load(); err != nil {
		return *err
	}
	err := w.await(f)
	if isFull(err) && w.Reserve.release() {
		err = w.await(f)
	}
	switch {
	case err == nil:
		return nil
	case isFull(err):
		w.metrics.faults.WithLabelValues("full").Inc()
		return fmt.Errorf("log store: %s: %w: %w", what, intent.ErrDiskFull, err)
	case errors.Is(err, errStalled):
		w.metrics.faults.WithLabelValues("stalled").Inc()
	default:
		w.metrics.faults.WithLabelValues("failed").Inc()
	}
	return w.end(fmt.Errorf("log store: %s: %w", what, err))
}

// end fails the node, and makes all later writes fail.
func (w *DiskWatchdog) end(err error) error {
	if w.failed.CompareAndSwap(nil, &err) {
		w.fail(err)
	}
	return *w.failed.Load()
}

// writeOrFail is like write, but a full disk also fails the node. It is for data that Raft can't continue
// without.
func (w *DiskWatchdog) writeOrFail(what string, f func() error) error {
	err := w.write(what, f)
	if errors.Is(err, intent.ErrDiskFull) {
		return w.end(err)
	}
	return err
}

var errStalled = errors.New("the disk has not responded")

// await runs the write f, and abandons it if the disk does not respond in time. The write may still succeed
// later. Time is counted in ticks because a suspended process misses all but one of them, and so does not
// mistake its suspension for a stalled disk.
func (w *DiskWatchdog) await(f func() error) error {
	const ticks = 10
	done := make(chan error, 1)
	go func() { done <- f() }()
	tick := time.NewTicker(w.patience / ticks)
	defer tick.Stop()
	for range ticks {
		select {
		case err := <-done:
			return err
		case <-tick.C:
		}
	}
	return fmt.Errorf("%w for %s: check the disk, then start the node again", errStalled, w.patience)
}

// isFull reports whether err means that a write ran out of space and left the log unchanged. It returns false
// if a sync ran out of space, because the file's content is then unknown. Bolt returns that error unwrapped.
func isFull(err error) bool {
	var op *fs.PathError
	if !errors.As(err, &op) || op.Op == "sync" {
		return false
	}
	return errors.Is(op.Err, syscall.ENOSPC) || errors.Is(op.Err, syscall.EDQUOT)
}

// StoreLog appends one entry.
func (w *DiskWatchdog) StoreLog(l *raft.Log) error { return w.StoreLogs([]*raft.Log{l}) }

// StoreLogs appends entries and syncs them. Raft can recover from a full disk here, unless it has just deleted
// entries to make way for logs, because it would still assume that the deleted entries exist.
func (w *DiskWatchdog) StoreLogs(logs []*raft.Log) error {
	start := time.Now()
	write := w.write
	if w.truncated {
		write = w.writeOrFail
	}
	if err := write("append", func() error { return w.Store.StoreLogs(logs) }); err != nil {
		return err
	}
	w.truncated = false
	w.metrics.append.Observe(time.Since(start).Seconds())
	return nil
}

// DeleteRange deletes the entries lo to hi.
func (w *DiskWatchdog) DeleteRange(lo, hi uint64) error {
	last, err := w.LastIndex()
	if err != nil {
		return err
	}
	write := w.write
	if hi >= last {
		write = w.writeOrFail
		w.truncated = true
	}
	return write("truncate", func() error { return w.Store.DeleteRange(lo, hi) })
}

// Set stores a value for Raft, such as its vote.
func (w *DiskWatchdog) Set(key, value []byte) error {
	return w.writeOrFail("store "+string(key), func() error { return w.Store.Set(key, value) })
}

// SetUint64 stores a number for Raft. Raft panics if it can't store its term, so that error is not returned.
// Instead, all later votes and entries are refused, and the node exits with the reason.
func (w *DiskWatchdog) SetUint64(key []byte, value uint64) error {
	err := w.writeOrFail("store "+string(key), func() error { return w.Store.SetUint64(key, value) })
	if string(key) == TermKey {
		return nil
	}
	return err
}

// GetLog reads one entry. Raft panics if it can't read an entry that it must apply, so for a damaged entry
// GetLog fails the node and delays returning the error, which gives the node time to shut down cleanly.
func (w *DiskWatchdog) GetLog(index uint64, l *raft.Log) error {
	err := w.Store.GetLog(index, l)
	if errors.Is(err, ErrDamaged) {
		err = w.end(fmt.Errorf("log store: %w", err))
		time.Sleep(time.Minute)
	}
	return err
}
