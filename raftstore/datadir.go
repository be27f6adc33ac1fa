package raftstore

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/atomicfile"
	"github.com/meshwright/meshwright/internal/logging"
	"github.com/meshwright/meshwright/raftstore/archive"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
)

// dataDir holds the open files of a data directory. DESIGN.md lists them.
type dataDir struct {
	keys      archive.Keyring
	bolt      *logstore.BoltStore
	snapshots *archive.SnapshotStore
	hasState  bool // there are log entries or snapshots
}

// openDataDir opens a data directory, creating it if necessary. If the content is not encrypted with the
// current key, openDataDir rewrites it first.
func openDataDir(dir, keyFile string, log *slog.Logger) (d dataDir, err error) {
	if d.keys, err = archive.ReadKeyring(keyFile); err != nil {
		return d, err
	}
	if err := checkLogExists(dir); err != nil {
		return d, err
	}
	if d.bolt, err = logstore.Open(dir); err != nil {
		return d, err
	}
	isRewritten, err := d.openFiles(dir, log)
	if err == nil && !isRewritten {
		return d, nil
	}
	if err = errors.Join(err, d.bolt.Close()); err != nil {
		return d, err
	}
	return openDataDir(dir, keyFile, log) // the log is in another file now
}

// checkLogExists returns an error if the log is missing from a directory that a node has used.
// The first start creates the log before the snapshot directory, so a crash can't leave that
// directory without a log.
func checkLogExists(dir string) error {
	path := filepath.Join(dir, logstore.FileName)
	if _, err := os.Stat(path); !errors.Is(err, os.ErrNotExist) {
		return nil // logstore.Open reports other errors
	}
	if _, err := os.Stat(filepath.Join(dir, archive.SnapshotDirName)); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return logstore.DamagedError(dir, fmt.Errorf("a node has used this directory, but %s is missing", logstore.FileName))
}

// encryptionKeyName is the name under which the log file stores the ID of the key that encrypts the data
// directory.
const encryptionKeyName = "EncryptedBy"

// openFiles verifies the snapshots, and rewrites the directory if necessary.
func (d *dataDir) openFiles(dir string, log *slog.Logger) (isRewritten bool, err error) {
	d.bolt.Cipher = d.keys
	keyID, err := getValue(d.bolt, encryptionKeyName)
	if err != nil {
		return false, err
	}
	if keyID != "" {
		if err := d.keys.RequireKey(keyID); err != nil {
			return false, fmt.Errorf("%s can't be read: %w", dir, err)
		}
	}
	if d.snapshots, err = archive.OpenSnapshots(dir, d.bolt, d.keys, logging.NewRaftLogger(log)); err != nil {
		return false, err
	}
	if d.hasState, err = hasState(d.bolt, d.snapshots); err != nil {
		return false, err
	}
	current := d.keys.CurrentKeyID()
	switch {
	case keyID == current:
		return false, atomicfile.SyncDir(dir)
	case !d.hasState:
		return false, d.bolt.Set([]byte(encryptionKeyName), []byte(current))
	}
	log.Info("re-encrypting the data directory with a different key", "dir", dir, "key", current)
	return true, d.rotateKey(dir, current)
}

// rotateKey re-encrypts everything with the current key. It copies the log into a new file, because the old
// file still contains deleted entries. Replacing the old file is the last step, so after a crash the next start
// simply rewrites everything again.
func (d *dataDir) rotateKey(dir, keyID string) error {
	err := logstore.Replace(dir, func(next *logstore.BoltStore) error {
		next.Cipher = d.keys
		if err := errors.Join(next.Set([]byte(encryptionKeyName), []byte(keyID)), logstore.Copy(next, d.bolt)); err != nil {
			return err
		}
		return d.snapshots.Rewrite()
	})
	if err != nil {
		return fmt.Errorf("encrypt %s with key %s: %w", dir, keyID, err)
	}
	return nil
}

// hasState reports whether there are any log entries or snapshots. The raft library's own check also counts the
// term, which is written first. With that check, a node that was killed between writing the term and its first
// entry would never have any members.
func hasState(logs raft.LogStore, snapshots raft.SnapshotStore) (bool, error) {
	last, err1 := logs.LastIndex()
	list, err2 := snapshots.List() // also verifies the snapshots
	return last > 0 || len(list) > 0, errors.Join(err1, err2)
}

// nodeID returns the node's ID, generating one for a new directory. A node that lost its disk therefore becomes
// a different node.
func (d *dataDir) nodeID() (raft.ServerID, error) {
	id, err := getValue(d.bolt, logstore.NodeIDKey)
	if err == nil && id == "" {
		if d.hasState {
			return "", errors.New(logstore.FileName + " does not contain the ID of the node that the log or the snapshots belong to: restore that file, or empty the data directory to create a new node")
		}
		id = newID()
		err = d.bolt.Set([]byte(logstore.NodeIDKey), []byte(id))
	}
	return raft.ServerID(id), err
}

// storeID returns the ID of the store that the node belongs to, or "" if there is none. isMember is false if
// the node has only promised to join. The log contains the ID too, but a node needs it before it has applied
// the log.
func (d *dataDir) storeID() (id string, isMember bool, err error) {
	if id, err = getValue(d.bolt, logstore.StoreIDKey); err != nil || id != "" {
		return id, true, err
	}
	id, err = getValue(d.bolt, logstore.PromisedStoreIDKey)
	return id, false, err
}

// getValue returns "" for a value that was never set.
func getValue(values raft.StableStore, name string) (string, error) {
	value, err := values.Get([]byte(name))
	if errors.Is(err, logstore.ErrNotFound) {
		return "", nil
	}
	return string(value), err
}

// newID returns a random id: 32 hexadecimal digits.
func newID() string {
	id := make([]byte, 16)
	rand.Read(id) // never fails
	return hex.EncodeToString(id)
}
