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

// Config says how to watch over a log's disk.
type Config struct {
	Dir        string                                     // data directory
	Patience   time.Duration                              // how long one write may take
	FreeSpace  func(dir string) (bytes uint64, err error) // usually FreeSpace
	Fail       func(error)                                // called once, with the first error that ends the node
	Registerer prometheus.Registerer                      // nil: metrics are not registered
}

// DiskWatchdog stands between raft and its log. It never repeats a write that
// failed: after a failed sync nobody knows the content of the disk, and a second sync
// that succeeds proves nothing about the first one. The node fails instead, and
// finds out at its next start. It also fails when a write takes longer than
// Patience: raft would wait forever, and go on telling its followers that it
// leads them.
//
// A full disk does not fail the node: see [DiskReserve].
type DiskWatchdog struct {
	Store
	Reserve *DiskReserve

	patience time.Duration
	fail     func(error)
	metrics  *metrics
	failed   atomic.Pointer[error]

	// truncated says that raft has deleted its newest entries and not yet
	// appended those that replace them.
	truncated bool
}

// Watch returns the watchdog for a log. Raft is to use it in place of the log.
func Watch(store Store, c Config) (*DiskWatchdog, error) {
	m := newMetrics(c.Registerer)
	reserve, err := openReserve(c.Dir, c.FreeSpace, m)
	return &DiskWatchdog{Store: store, Reserve: reserve, patience: c.Patience, fail: c.Fail, metrics: m}, err
}

// write runs one write, unless an earlier one has failed. After an error that
// wraps intent.ErrDiskFull nothing was written; any other error ends the node.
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

// end fails the node, and every write from here on.
func (w *DiskWatchdog) end(err error) error {
	if w.failed.CompareAndSwap(nil, &err) {
		w.fail(err)
	}
	return *w.failed.Load()
}

// writeOrFail is like write, for data that raft can't do without: a full disk fails the node.
func (w *DiskWatchdog) writeOrFail(what string, f func() error) error {
	err := w.write(what, f)
	if errors.Is(err, intent.ErrDiskFull) {
		return w.end(err)
	}
	return err
}

var errStalled = errors.New("the disk does not answer")

// await runs a write, and gives it up when the disk does not answer; it may still
// succeed later. The time is counted in ticks, of which a process that was stopped
// for a while misses all but one: it must not blame its disk.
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

// isFull reports that a write found no room, and that the log is as it was. When a
// sync finds no room, nobody knows the content of the file: bolt returns that error bare.
func isFull(err error) bool {
	var op *fs.PathError
	return errors.As(err, &op) && op.Op != "sync" && (errors.Is(op.Err, syscall.ENOSPC) || errors.Is(op.Err, syscall.EDQUOT))
}

// StoreLog appends one entry.
func (w *DiskWatchdog) StoreLog(l *raft.Log) error { return w.StoreLogs([]*raft.Log{l}) }

// StoreLogs appends entries and syncs them. Raft copes with a full disk here,
// unless it has just deleted other entries for these: it still believes in those.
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
		write, w.truncated = w.writeOrFail, true
	}
	return write("truncate", func() error { return w.Store.DeleteRange(lo, hi) })
}

// Set stores a value of raft's: its vote.
func (w *DiskWatchdog) Set(key, value []byte) error {
	return w.writeOrFail("store "+string(key), func() error { return w.Store.Set(key, value) })
}

// SetUint64 stores a number of raft's. Raft panics when its term can't be stored,
// so it is not told: every vote and entry that could follow is refused, and the
// node exits with the reason.
func (w *DiskWatchdog) SetUint64(key []byte, value uint64) error {
	err := w.writeOrFail("store "+string(key), func() error { return w.Store.SetUint64(key, value) })
	if string(key) == TermKey {
		return nil
	}
	return err
}

// GetLog reads one entry. Raft panics when it can't read an entry that it has to
// apply, so a damaged one lets the node end in order before raft hears of it.
func (w *DiskWatchdog) GetLog(index uint64, l *raft.Log) error {
	err := w.Store.GetLog(index, l)
	if errors.Is(err, ErrDamaged) {
		err = w.end(fmt.Errorf("log store: %w", err))
		time.Sleep(time.Minute)
	}
	return err
}
