package logstore

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/meshwright/meshwright/internal/atomicfile"
)

const (
	// FileName is the bolt file in the data directory.
	FileName = "raft.db"

	// lockTimeout is how long Open waits for another process to release the data
	// directory, so that a restart may overlap a little.
	lockTimeout = time.Second

	// deleteBatch is how many entries one transaction deletes. Other writers can run between transactions.
	deleteBatch = 2048
)

// BoltStore keeps raft's log, term and vote in a raft-boltdb file. Bolt has no
// checksums for its data, so every entry and every value carries one of its own.
type BoltStore struct {
	// Cipher encrypts entry data on disk. Raft and the other members see the plaintext. If Cipher is nil,
	// entries are neither encrypted nor decrypted.
	Cipher Cipher

	bolt *raftboltdb.BoltStore
	path string
	lock *flock.Flock // locks the data directory
	sums *sumFile     // nil while Replace fills the store

	broken atomic.Pointer[error] // if set, why bolt must not be called again
}

// Open opens the log in a data directory, and creates both when they don't exist.
// It locks the directory until Close, and reads the whole file to find damage.
func Open(dir string) (*BoltStore, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("create data directory: %w", err)
	}
	lock := flock.New(filepath.Join(dir, "lock"))
	ctx, cancel := context.WithTimeout(context.Background(), lockTimeout)
	defer cancel()
	if _, err := lock.TryLockContext(ctx, lockTimeout/50); errors.Is(err, context.DeadlineExceeded) {
		return nil, fmt.Errorf("the data directory %s is in use by another process: stop that process, or specify another directory", dir)
	} else if err != nil {
		return nil, fmt.Errorf("lock data directory %s: %w", dir, err)
	}
	s := &BoltStore{path: filepath.Join(dir, FileName), lock: lock}
	if err := s.open(dir); err != nil {
		return nil, errors.Join(fmt.Errorf("open log: %w", err), s.Close())
	}
	return s, nil
}

func (s *BoltStore) open(dir string) error {
	if _, err := os.Stat(s.path); errors.Is(err, fs.ErrNotExist) {
		if err := Replace(dir, func(*BoltStore) error { return nil }); err != nil {
			return err
		}
	}
	tx, err := checkFile(s.path)
	if err != nil {
		return s.damaged(err)
	}
	checksums, err := s.readChecksums()
	if err != nil {
		return err
	}
	if s.sums, err = openSumFile(dir, tx, checksums); errors.Is(err, errOtherEntries) {
		return s.damaged(err)
	} else if err != nil {
		return err
	}
	return s.commit(nil, func() error { return s.openBolt(bbolt.Options{}) }) // raft-boltdb commits its buckets
}

// readChecksums verifies all entries, and returns their checksums by index. It does not write to the file,
// because after another transaction the sum file would no longer apply to a damaged log.
func (s *BoltStore) readChecksums() (checksums map[uint64]uint32, err error) {
	if err := s.call(func() error { return s.openBolt(bbolt.Options{ReadOnly: true}) }); err != nil {
		return nil, err
	}
	first, err1 := s.FirstIndex()
	last, err2 := s.LastIndex()
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	checksums = map[uint64]uint32{}
	for i := first; i <= last && last > 0; i++ {
		var l raft.Log
		if err := s.GetLog(i, &l); errors.Is(err, raft.ErrLogNotFound) {
			return nil, s.damaged(fmt.Errorf("entry %d is missing", i))
		} else if err != nil {
			return nil, err
		}
		checksums[i] = checksum(l.Data, entryContext(&l))
	}
	return checksums, s.call(s.bolt.Close)
}

func (s *BoltStore) openBolt(options bbolt.Options) (err error) {
	options.Timeout = lockTimeout
	options.NoFreelistSync = true
	options.FreelistType = bbolt.FreelistMapType
	s.bolt, err = raftboltdb.New(raftboltdb.Options{Path: s.path, NoSync: options.NoSync, BoltOptions: &options})
	return err
}

// Replace writes a new log file for the data directory dir. The new file replaces the old file once fill has
// written all values and entries to it. A BoltStore that already has the old file open continues to read the
// old file.
func Replace(dir string, fill func(*BoltStore) error) error {
	path := filepath.Join(dir, FileName)
	s := &BoltStore{path: path + ".tmp"}
	err := os.RemoveAll(s.path) // left by a crash
	if err == nil {
		err = s.openBolt(bbolt.Options{NoSync: true})
	}
	if err == nil {
		err = errors.Join(fill(s), s.bolt.Sync(), s.Close())
	}
	if err == nil { // the old file's sum must not be applied to the new file, even after a power failure
		err = errors.Join(os.RemoveAll(filepath.Join(dir, sumFileName)), atomicfile.SyncDir(dir))
	}
	if err == nil {
		err = atomicfile.Rename(s.path, path)
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(s.path))
	}
	return nil
}

// Copy copies all values and entries into an empty store.
func Copy(to, from Store) error {
	names := []string{TermKey, "LastVoteTerm", "LastVoteCand", NodeIDKey, StoreIDKey, PromisedStoreIDKey, EncryptedStoreKey}
	for _, name := range names {
		value, err := from.Get([]byte(name))
		if err == nil {
			err = to.Set([]byte(name), value)
		}
		if err != nil && !errors.Is(err, ErrNotFound) {
			return err
		}
	}

	first, err1 := from.FirstIndex()
	last, err2 := from.LastIndex()
	if err := errors.Join(err1, err2); err != nil || last == 0 {
		return err
	}
	for i := first; i <= last; i++ {
		entry := new(raft.Log)
		if err := errors.Join(from.GetLog(i, entry), to.StoreLog(entry)); err != nil {
			return err
		}
	}
	return nil
}

// Close closes the file and unlocks the data directory.
func (s *BoltStore) Close() (err error) {
	if s.bolt != nil {
		err = s.call(s.bolt.Close)
	}
	if s.sums != nil {
		err = errors.Join(err, s.sums.close())
	}
	if s.lock != nil {
		err = errors.Join(err, s.lock.Close())
	}
	return err
}

// ErrDamaged indicates that the file's content differs from what was written to it.
var ErrDamaged = errors.New("the log is damaged")

// DamagedError returns the error for a damaged file, with the fix.
func DamagedError(path string, err error) error {
	return fmt.Errorf("%s is damaged: %w. This node will not serve any of its data. If the store has other members, start this node with an empty data directory and --replace to copy the data from them; otherwise, restore a backup into an empty data directory",
		path, err)
}

func (s *BoltStore) damaged(err error) error {
	return fmt.Errorf("%w: %w. Run `bbolt check %s` for details", ErrDamaged, DamagedError(s.path, err), s.path)
}

// call runs f, which calls bolt. If a page is damaged, bolt panics or reads beyond the end of its file, and
// call converts that to an error. Bolt may still hold its locks afterward, so it is never called again.
func (s *BoltStore) call(f func() error) (err error) {
	if err := s.broken.Load(); err != nil {
		return *err
	}
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = s.damaged(fmt.Errorf("%v", p))
			s.broken.Store(&err)
		}
	}()
	return f()
}

// commit is like call, for a function that commits one transaction. See [sumFile.commit] for changed.
func (s *BoltStore) commit(changed map[uint64]uint32, f func() error) error {
	if s.sums == nil {
		return s.call(f)
	}
	return s.call(func() error { return s.sums.commit(changed, f) })
}

// FirstIndex returns the index of the oldest entry, 0 when there is none.
func (s *BoltStore) FirstIndex() (index uint64, err error) {
	err = s.call(func() (err error) { index, err = s.bolt.FirstIndex(); return err })
	return index, err
}

// LastIndex returns the index of the newest entry, 0 when there is none.
func (s *BoltStore) LastIndex() (index uint64, err error) {
	err = s.call(func() (err error) { index, err = s.bolt.LastIndex(); return err })
	return index, err
}

// GetLog reads an entry and verifies its checksum.
func (s *BoltStore) GetLog(index uint64, l *raft.Log) error {
	err := s.call(func() error { return s.bolt.GetLog(index, l) })
	if errors.Is(err, raft.ErrLogNotFound) ||
		errors.Is(err, bolterrors.ErrDatabaseNotOpen) ||
		errors.Is(err, ErrDamaged) {
		return err
	}

	if err == nil {
		l.Data, err = cutChecksum(l.Data, entryContext(l))
	}
	year := l.AppendedAt.Year() // the checksum can't detect a change by billions of years
	if err != nil || l.Index != index || year < 1 || year > 9999 {
		return s.damaged(fmt.Errorf("entry %d has changed since it was written: %w", index, err))
	}
	if s.Cipher != nil {
		if l.Data, err = s.Cipher.Decrypt(l.Data, entryContext(l)); err != nil {
			return fmt.Errorf("decrypt entry %d: %w", index, err)
		}
	}
	return nil
}

// StoreLog appends one entry.
func (s *BoltStore) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// StoreLogs appends entries in one transaction.
func (s *BoltStore) StoreLogs(logs []*raft.Log) error {
	last, err := s.LastIndex()
	if err == nil && logs[0].Index > last+1 {
		// A snapshot from the leader covers the gap. Raft would keep the entries before the gap, some of which
		// may never have been committed, and would send them to other members if this node became the leader.
		err = s.DeleteRange(0, last)
	}
	if err != nil {
		return err
	}
	stored := make([]*raft.Log, len(logs))
	changed := make(map[uint64]uint32, len(logs))
	for i, l := range logs {
		entry := *l // copy, because Raft continues to use the original
		if s.Cipher != nil {
			if entry.Data, err = s.Cipher.Encrypt(l.Data, entryContext(l)); err != nil {
				return fmt.Errorf("encrypt entry %d: %w", l.Index, err)
			}
		}
		entry.Data = appendChecksum(entry.Data, entryContext(l))
		stored[i] = &entry
		changed[l.Index] = binary.BigEndian.Uint32(entry.Data[len(entry.Data)-4:])
	}
	return s.commit(changed, func() error { return s.bolt.StoreLogs(stored) })
}

// DeleteRange deletes the entries from lo to hi in batches. When deleting the newest entries, it starts at the
// end, so that a crash can't leave a gap.
func (s *BoltStore) DeleteRange(lo, hi uint64) error {
	first, err1 := s.FirstIndex()
	last, err2 := s.LastIndex()
	if err := errors.Join(err1, err2); err != nil || last == 0 {
		return err
	}
	lo, hi = max(lo, first), min(hi, last)
	isTail := lo > first
	for lo <= hi {
		n := min(hi-lo+1, deleteBatch)
		from := lo
		if isTail {
			from = hi - n + 1
			hi = hi - n
		} else {
			lo += n
		}
		deleted := make(map[uint64]uint32, n)
		for i := range n {
			deleted[from+i] = 0
		}
		if err := s.commit(deleted, func() error { return s.bolt.DeleteRange(from, from+n-1) }); err != nil {
			return err
		}
	}
	return nil
}

// ErrNotFound is the error for a value that was never set.
var ErrNotFound = raftboltdb.ErrKeyNotFound

// Set stores a value, such as raft's vote.
func (s *BoltStore) Set(name, value []byte) error {
	return s.commit(nil, func() error { return s.bolt.Set(name, appendChecksum(value, name)) })
}

// Get reads a value that Set stored.
func (s *BoltStore) Get(name []byte) (value []byte, err error) {
	if err := s.call(func() (err error) { value, err = s.bolt.Get(name); return err }); err != nil {
		return nil, err
	}
	if value, err = cutChecksum(value, name); err != nil {
		return nil, s.damaged(fmt.Errorf("value %q: %w", name, err))
	}
	return value, nil
}

// SetUint64 stores a number, such as raft's term.
func (s *BoltStore) SetUint64(name []byte, value uint64) error {
	return s.Set(name, binary.BigEndian.AppendUint64(nil, value))
}

// GetUint64 reads a number that SetUint64 stored.
func (s *BoltStore) GetUint64(name []byte) (uint64, error) {
	value, err := s.Get(name)
	if err != nil {
		return 0, err
	}
	return binary.BigEndian.Uint64(value), nil
}

// Cipher encrypts entry data for storage on disk. The context is not secret, but must be the same for
// encryption and decryption.
type Cipher interface {
	Encrypt(data, context []byte) ([]byte, error)
	Decrypt(data, context []byte) ([]byte, error)
}

// These are the names of the values that are stored alongside the log.
const (
	TermKey            = "CurrentTerm" // defined by the raft library
	NodeIDKey          = "NodeID"
	StoreIDKey         = "StoreID"         // the store that the node is a member of
	PromisedStoreIDKey = "PromisedStoreID" // the store that the node has promised to join
	EncryptedStoreKey  = "EncryptedStore"  // set once all members encrypt their data
)
