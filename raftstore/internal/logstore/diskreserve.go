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
	// ReserveSize is room for votes, and for the entries that are under way when
	// the disk turns out to be full.
	ReserveSize = 4 << 20
	// RoomNeeded is how much must be free before a node takes writes again: with
	// less, the disk would soon be full once more.
	RoomNeeded = 64 << 20
)

// DiskReserve is a file that does nothing but take up space. When the disk is
// full the file is deleted, so that the write that found the disk full can be
// repeated and succeeds, as do raft's votes and terms, without which raft panics.
// From then on the node takes no proposals, until there is room for the file and
// more.
type DiskReserve struct {
	path      string
	freeSpace func(dir string) (uint64, error)
	metrics   *metrics
	full      atomic.Bool

	mu sync.Mutex // guards the file and changes of full
}

// openReserve creates the file unless it exists. A disk that has no room for it
// is full.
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

// IsFull reports whether the disk is full, and the node must take no proposals.
func (r *DiskReserve) IsFull() bool { return r.full.Load() }

// release frees the space, and notes that the disk is full. It returns false when
// that happened before.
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

// Regain takes the space again, and ends the state of a full disk. It returns
// false while there is too little room.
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
