package archive

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/atomicfile"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
)

// keptSnapshots is how many snapshots stay on the disk: the newest one, and one to
// fall back on when the newest is damaged.
const keptSnapshots = 2

const (
	unfinishedSuffix = ".tmp" // the name suffix of a snapshot that is being written
	checksumFile     = "sum"  // the file in a snapshot that holds the checksum of Raft's metadata
)

// SnapshotStore stores Raft snapshots. It adds three features to the raft library's file store. It encrypts
// snapshots on disk. It checksums their metadata, which is the last entry and the members. And it falls back to
// an older snapshot only if the log continues from that snapshot, whereas the library would lose the entries in
// between.
type SnapshotStore struct {
	*raft.FileSnapshotStore
	dir  string
	logs raft.LogStore
	keys Keyring

	damaged sync.Map // errors by snapshot ID, which Raft would only log
}

// SnapshotDirName is the subdirectory of the data directory in which raft stores snapshots.
const SnapshotDirName = "snapshots"

// OpenSnapshots opens the snapshots in a data directory, and removes those that a
// crash left unfinished.
func OpenSnapshots(dir string, logs raft.LogStore, keys Keyring, logger hclog.Logger) (*SnapshotStore, error) {
	s := &SnapshotStore{dir: filepath.Join(dir, SnapshotDirName), logs: logs, keys: keys}
	var err error
	if s.FileSnapshotStore, err = raft.NewFileSnapshotStoreWithLogger(dir, keptSnapshots, logger); err != nil {
		return nil, fmt.Errorf("open snapshots: %w", err)
	}
	if err := removeEntries(s.dir, isUnfinished); err != nil {
		return nil, fmt.Errorf("remove unfinished snapshots: %w", err)
	}
	return s, nil
}

// removeEntries removes the entries of a directory that match by name.
func removeEntries(dir string, match func(name string) bool) error {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if match(e.Name()) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
		}
	}
	return err
}

func isUnfinished(name string) bool { return strings.HasSuffix(name, unfinishedSuffix) }

// List returns the usable snapshots, newest first. The log continues from each of them. It returns an error if
// there is no usable snapshot and the log is incomplete without one.
func (s *SnapshotStore) List() ([]*raft.SnapshotMeta, error) {
	all, err := s.FileSnapshotStore.List()
	if err != nil {
		return nil, err
	}
	var usable []*raft.SnapshotMeta
	for _, meta := range all {
		sum, err := os.ReadFile(filepath.Join(s.dir, meta.ID, checksumFile))
		if err == nil && string(sum) != checksumMeta(meta.Version, meta.Index, meta.Term, meta.Configuration, meta.ConfigurationIndex) {
			err = errors.New("its checksum does not match")
		}
		if err == nil {
			err = s.checkLogContinues(meta.Index)
		}
		if err != nil {
			s.damaged.Store(meta.ID, err)
		}
		if _, isDamaged := s.damaged.Load(meta.ID); !isDamaged {
			usable = append(usable, meta)
		}
	}
	if len(usable) == 0 {
		if err := s.checkLogContinues(0); err != nil {
			return nil, errors.Join(err, s.Damage())
		}
	}
	return usable, nil
}

// checkLogContinues returns an error unless the log continues after the entry at index, and extends at least as
// far as the newest snapshot. The log itself has no gaps.
func (s *SnapshotStore) checkLogContinues(index uint64) error {
	entries, err1 := os.ReadDir(s.dir)
	first, err2 := s.logs.FirstIndex()
	last, err3 := s.logs.LastIndex()
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	for _, e := range entries { // includes snapshots with damaged metadata, which Raft does not list
		var term, end uint64
		if n, _ := fmt.Sscanf(e.Name(), "%d-%d-", &term, &end); n == 2 && end > max(index, last) && !isUnfinished(e.Name()) {
			return logstore.DamagedError(filepath.Join(s.dir, e.Name()),
				fmt.Errorf("the snapshot includes entry %d, but the log and the other snapshots end at entry %d", end, max(index, last)))
		}
	}
	if last > index && first > index+1 {
		return logstore.DamagedError(filepath.Dir(s.dir), fmt.Errorf("log entry %d is missing", index+1))
	}
	return nil
}

// Open verifies a snapshot's checksum, which reads the whole snapshot, and then opens it. The size in the
// returned metadata is the decrypted size, because Raft announces that size to the follower that receives the
// snapshot.
func (s *SnapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, r, err := s.FileSnapshotStore.Open(id)
	if err != nil {
		s.damaged.Store(id, err)
		return nil, nil, fmt.Errorf("%s is damaged: %w", filepath.Join(s.dir, id), err) // Raft logs this, and tries the older snapshot
	}
	content, encrypted, err := s.keys.NewReader(r)
	if err != nil {
		return nil, nil, errors.Join(err, r.Close())
	}
	if encrypted {
		meta.Size = decryptedSize(meta.Size)
	}
	return meta, struct {
		io.Reader
		io.Closer
	}{content, r}, nil
}

// Damage returns the errors of all damaged snapshots that were found so far, with the remedy for a node that can't start.
func (s *SnapshotStore) Damage() (err error) {
	for id, damage := range s.damaged.Range {
		err = errors.Join(err, logstore.DamagedError(filepath.Join(s.dir, id.(string)), damage.(error)))
	}
	return err
}

// Create starts a new snapshot.
func (s *SnapshotStore) Create(
	version raft.SnapshotVersion,
	index, term uint64,
	members raft.Configuration,
	membersIndex uint64,
	transport raft.Transport,
) (raft.SnapshotSink, error) {
	sink, err := s.FileSnapshotStore.Create(version, index, term, members, membersIndex, transport)
	if err != nil {
		prefix := fmt.Sprintf("%d-%d-", term, index)
		return nil, errors.Join(err, removeEntries(s.dir, func(name string) bool {
			return strings.HasPrefix(name, prefix) && isUnfinished(name)
		}))
	}
	out := &snapshotSink{SnapshotSink: sink, path: filepath.Join(s.dir, sink.ID()+unfinishedSuffix)}
	if err = writeSynced(filepath.Join(out.path, checksumFile), checksumMeta(version, index, term, members, membersIndex)); err == nil {
		out.content, err = s.keys.NewWriter(sink)
	}
	if err != nil {
		return nil, errors.Join(err, out.Cancel())
	}
	return out, nil
}

func checksumMeta(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64) string {
	text := fmt.Sprintf("%d %d %d %d %x", version, index, term, membersIndex, raft.EncodeConfiguration(members))
	return fmt.Sprintf("%08x", crc32.Checksum([]byte(text), castagnoli))
}

func writeSynced(path, text string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_SYNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	return errors.Join(err, f.Close())
}

// Rewrite replaces all snapshots by a copy of the newest usable one, which is encrypted
// with the current key.
func (s *SnapshotStore) Rewrite() error {
	usable, err := s.List()
	if err != nil {
		return err
	}
	copied := ""
	for _, meta := range usable {
		if copied, err = s.copy(meta.ID); err == nil {
			break
		}
	}
	if err != nil {
		return errors.Join(err, s.Damage())
	}
	return errors.Join(removeEntries(s.dir, func(id string) bool { return id != copied }), atomicfile.SyncDir(s.dir))
}

// copy copies a snapshot and returns the new one's id.
func (s *SnapshotStore) copy(id string) (string, error) {
	meta, from, err := s.Open(id)
	if err != nil {
		return "", err
	}
	defer from.Close()
	_, transport := raft.NewInmemTransport("") // raft uses it to encode addresses
	to, err := s.Create(meta.Version, meta.Index, meta.Term, meta.Configuration, meta.ConfigurationIndex, transport)
	if err != nil {
		return "", err
	}
	if _, err = io.Copy(to, from); err != nil {
		return "", errors.Join(err, to.Cancel())
	}
	return to.ID(), to.Close()
}

// snapshotSink removes a snapshot's files if writing it fails. Raft would leave the files behind, and a full
// disk would stay full.
type snapshotSink struct {
	raft.SnapshotSink
	content io.WriteCloser // encrypts, and writes to the SnapshotSink
	path    string
}

func (s *snapshotSink) Write(p []byte) (int, error) { return s.content.Write(p) }

// Close completes the snapshot.
func (s *snapshotSink) Close() error {
	err := s.content.Close()
	if err == nil {
		err = s.SnapshotSink.Close()
	}
	if err != nil {
		return errors.Join(err, s.Cancel())
	}
	return nil
}

// Cancel removes the snapshot.
func (s *snapshotSink) Cancel() error {
	return errors.Join(s.SnapshotSink.Cancel(), os.RemoveAll(s.path))
}
