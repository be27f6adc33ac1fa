package logstore

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
)

const (
	// ReserveName is the reserve's file in the data directory.
	ReserveName = "reserve"
	// ReserveSize is the size of the reserve. It leaves room for votes, and for the entries that are in flight
	// when the disk fills up.
	ReserveSize = 4 << 20
	// RoomNeeded is how much space must be free before a node accepts writes again. With less, the disk would
	// soon fill up again.
	RoomNeeded = 64 << 20
)

// DiskReserve is a ballast file that only takes up space. When the disk fills up, the file is deleted, so that
// the failed write can be retried successfully and Raft can still store its votes and terms, without which it
// panics. The node then accepts no proposals until RoomNeeded bytes are free and the file has been recreated.
type DiskReserve struct {
	path      string
	freeSpace func(dir string) (uint64, error)
	metrics   *metrics
	full      atomic.Bool

	mu sync.Mutex // guards the file and changes of full
}

// openReserve creates the reserve file unless it exists. If there is no room for the file, the disk is
// considered full.
func openReserve(dir string, freeSpace func(string) (uint64, error), m *metrics) (*DiskReserve, error) {
	r := &DiskReserve{path: filepath.Join(dir, ReserveName), freeSpace: freeSpace, metrics: m}
	if info, err := os.Stat(r.path); err == nil && info.Size() == ReserveSize {
		return r, nil
	}
	err := r.fill()
	if isFull(err) {
		r.release()
		return r, nil
	}
	return r, err
}

// fill writes the file, with content that no file system can compress.
func (r *DiskReserve) fill() error {
	noise := make([]byte, ReserveSize)
	rand.Read(noise) // never fails
	if err := os.WriteFile(r.path, noise, 0o600); err != nil {
		return fmt.Errorf("reserve disk space: %w", errors.Join(err, os.RemoveAll(r.path)))
	}
	return nil
}

// IsFull reports whether the disk is full, in which case the node must not accept proposals.
func (r *DiskReserve) IsFull() bool { return r.full.Load() }

// release deletes the reserve file and marks the disk as full. It reports whether it has freed any space.
// It frees none if the disk was already marked as full, or if the deletion fails. The caller then reports the full disk.
func (r *DiskReserve) release() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.full.Load() {
		return false
	}
	r.full.Store(true)
	r.metrics.full.Set(1)
	return os.RemoveAll(r.path) == nil
}

// Regain recreates the reserve file and clears the disk-full state. It returns false if there is not enough
// free space yet.
func (r *DiskReserve) Regain() (bool, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	free, err := r.freeSpace(filepath.Dir(r.path))
	if err != nil || free < RoomNeeded {
		return false, err
	}
	switch err := r.fill(); {
	case isFull(err): // a quota, which the free space does not show
		return false, nil
	case err != nil:
		return false, err
	}
	r.full.Store(false)
	r.metrics.full.Set(0)
	return true, nil
}
