package raftstore

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/raftstore/archive"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
)

func TestDirectoryInUse(t *testing.T) {
	c := testConfig(t.TempDir())
	mustBeReady(t, c)
	_, err := Open(c)
	if err == nil || !strings.Contains(err.Error(), "in use by another process") {
		t.Errorf("error %v, want that the directory is in use", err)
	}
}

// setNodeID initializes a new data directory with the given node ID.
func setNodeID(t *testing.T, dir, id string) {
	t.Helper()
	log, err := logstore.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(log.Set([]byte(logstore.NodeIDKey), []byte(id)), log.Close()); err != nil {
		t.Fatal(err)
	}
}

// TestNodeID checks that a node keeps its ID across a restart. It then deletes the node's log, but not its
// snapshots.
func TestNodeID(t *testing.T) {
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	first := s.transport.NodeID
	snapshotNow(t, s)
	mustClose(t, s)
	s = mustBeReady(t, c)
	if again := s.transport.NodeID; again != first || first == "" {
		t.Errorf("node id %q, then %q", first, again)
	}
	mustClose(t, s)
	entries, err := os.ReadDir(c.Dir)
	if err != nil {
		t.Fatal(err)
	}
	var files []string
	for _, e := range entries {
		files = append(files, e.Name())
	}
	if diff := cmp.Diff([]string{"lock", "raft.db", "raft.db.sum", "reserve", "snapshots"}, files); diff != "" {
		t.Errorf("data directory (-want +got):\n%s", diff)
	}
	if err := logstore.Replace(c.Dir, func(*logstore.BoltStore) error { return nil }); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(c); err == nil || !strings.Contains(err.Error(), logstore.FileName+" does not contain the ID") {
		t.Errorf("with a new log: error %v, want one that names its file", err)
	}
}

// TestLostLog checks that a node without snapshots refuses to start after losing its log, even on repeated
// attempts.
func TestLostLog(t *testing.T) {
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	mustPropose(t, s, cluster("a"))
	mustClose(t, s)
	path := filepath.Join(c.Dir, logstore.FileName)

	testfile.Write(t, path, "")
	for range 2 {
		if _, err := Open(c); !errors.Is(err, logstore.ErrDamaged) {
			t.Fatalf("with an empty file: error %v, want %v", err, logstore.ErrDamaged)
		}
	}

	testfile.Remove(t, path)
	want := logstore.DamagedError(c.Dir, errors.New("a node has used this directory, but raft.db is missing"))
	for range 2 {
		if _, err := Open(c); err == nil || err.Error() != "open store: "+want.Error() {
			t.Fatalf("without the file: error %v, want %v", err, want)
		}
	}
}

// TestUnusedDirectory starts a node on a new volume, after a crash during the creation of its log.
func TestUnusedDirectory(t *testing.T) {
	c := testConfig(t.TempDir())
	if err := os.Mkdir(filepath.Join(c.Dir, "lost+found"), 0o700); err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, filepath.Join(c.Dir, "lock"), "")
	testfile.Write(t, filepath.Join(c.Dir, logstore.FileName+".tmp"), "")
	mustPropose(t, mustBeReady(t, c), cluster("a"))
}

// TestUnfinishedBootstrap starts a node that was killed during bootstrap, after it had written only the Raft
// term.
func TestUnfinishedBootstrap(t *testing.T) {
	c := testConfig(t.TempDir())
	log, err := logstore.Open(c.Dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := log.SetUint64([]byte("CurrentTerm"), 1); err != nil {
		t.Fatal(err)
	}
	if err := log.Close(); err != nil {
		t.Fatal(err)
	}
	mustPropose(t, mustBeReady(t, c), cluster("a"))
}

func TestRemoveUnfinishedSnapshot(t *testing.T) {
	c := testConfig(t.TempDir())
	mustClose(t, mustBeReady(t, c))
	left := filepath.Join(c.Dir, "snapshots", "1-2-3.tmp")
	if err := os.MkdirAll(left, 0o700); err != nil {
		t.Fatal(err)
	}
	mustBeReady(t, c)
	if _, err := os.Stat(left); !os.IsNotExist(err) {
		t.Errorf("an unfinished snapshot was left: %v", err)
	}
}

// TestEncryptedDirectory writes a secret with and without an encryption key. With a key, neither the data
// directory nor a backup may contain the secret in plaintext.
func TestEncryptedDirectory(t *testing.T) {
	const secret = "q7Zk1vX0pR8sT3uW5yB2nD4fG6hJ9kL"
	for _, encrypted := range []bool{false, true} {
		c := testConfig(t.TempDir())
		var want []string
		if encrypted {
			c.EncryptionKeyFile = accesstest.KeyringFile(t, accesstest.NewEncryptionKey())
		} else {
			want = []string{"raft.db", "state.bin"}
		}
		s := mustBeReady(t, c)
		write := cluster("a")
		write.Ops[0].Object.Metadata.Description = secret
		mustPropose(t, s, write)
		snapshotNow(t, s)
		mustPropose(t, s, cluster("b"))
		before := records(t, s.State())
		backup := mustBackup(t, s)
		if bytes.Contains(backup, []byte(secret)) == encrypted {
			t.Errorf("encrypted %t: the secret can be read in a backup: %t", encrypted, encrypted)
		}
		mustClose(t, s)
		if diff := cmp.Diff(want, testfile.Containing(t, c.Dir, secret)); diff != "" {
			t.Errorf("encrypted %t: files that show the secret (-want +got):\n%s", encrypted, diff)
		}
		s = mustBeReady(t, c)
		if diff := cmp.Diff(before, records(t, s.State())); diff != "" {
			t.Errorf("encrypted %t: after a restart (-before +after):\n%s", encrypted, diff)
		}
		if _, err := rules.Commit(t.Context(), s, restoreOf(mustRead(t, s, backup))); err != nil {
			t.Error(err)
		}
		mustClose(t, s)
	}
}

// TestMembersWithDifferentKeys connects members that have different encryption keys.
func TestMembersWithDifferentKeys(t *testing.T) {
	config := peerConfig(t)
	config.EncryptionKeyFile = accesstest.KeyringFile(t, accesstest.NewEncryptionKey())
	a := mustBeReady(t, config)
	mustPropose(t, a, cluster("a"))
	short := a.raft.ReloadableConfig()
	short.TrailingLogs = 0 // so that the other members need the snapshot
	if err := a.raft.ReloadConfig(short); err != nil {
		t.Fatal(err)
	}
	snapshotNow(t, a)
	for _, key := range []string{config.EncryptionKeyFile, accesstest.KeyringFile(t, accesstest.NewEncryptionKey())} {
		config := peerConfig(t, a)
		config.EncryptionKeyFile = key
		b := mustBeReady(t, config)
		mustPropose(t, b, cluster(uniqueName()))
		mustCatchUp(t, b)
		if diff := cmp.Diff(records(t, a.State()), records(t, b.State())); diff != "" {
			t.Errorf("set (-a +b):\n%s", diff)
		}
	}
}

// writeSecret creates a data directory that contains secret in its log, in deleted log entries, and in a
// snapshot.
func writeSecret(t *testing.T, c Config, secret string) []string {
	t.Helper()
	s := mustBeReady(t, c)
	for i := range 3 {
		write := cluster(fmt.Sprint("c", i))
		write.Ops[0].Object.Metadata.Description = secret
		mustPropose(t, s, write)
		if i == 0 {
			short := s.raft.ReloadableConfig()
			short.TrailingLogs = 0
			if err := s.raft.ReloadConfig(short); err != nil {
				t.Fatal(err)
			}
		}
		if i < 2 {
			snapshotNow(t, s)
		}
	}
	defer mustClose(t, s)
	return records(t, s.State())[1:]
}

// TestRotateKey enables encryption on an unencrypted node and then rotates the key. The node must not start
// without the right key.
func TestRotateKey(t *testing.T) {
	const secret = "q7Zk1vX0pR8sT3uW5yB2nD4fG6hJ9kL"
	c := testConfig(t.TempDir())
	want := writeSecret(t, c, secret)
	if diff := cmp.Diff([]string{"raft.db", "state.bin", "state.bin"}, testfile.Containing(t, c.Dir, secret)); diff != "" {
		t.Fatalf("files that show the secret (-want +got):\n%s", diff)
	}
	one, two := accesstest.NewEncryptionKey(), accesstest.NewEncryptionKey()
	idOf := func(key string) string {
		keys, err := archive.ReadKeyring(accesstest.KeyringFile(t, key))
		if err != nil {
			t.Fatal(err)
		}
		return keys.CurrentKeyID()
	}
	for i, step := range []struct {
		keys []string
		want string // "" if the node must start
	}{
		{[]string{one}, ""},
		{nil, "encrypted with key " + idOf(one)},
		{[]string{two}, "encrypted with key " + idOf(one)},
		{[]string{two, one}, ""},
		{[]string{two}, ""},
		{[]string{one}, "encrypted with key " + idOf(two)},
	} {
		c.EncryptionKeyFile = ""
		if len(step.keys) > 0 {
			c.EncryptionKeyFile = accesstest.KeyringFile(t, step.keys...)
		}
		if i == 3 { // simulate a file left behind by a crash during the copy
			testfile.Write(t, filepath.Join(c.Dir, logstore.FileName+".tmp"), secret)
		}
		if step.want != "" {
			if _, err := Open(c); err == nil || !strings.Contains(err.Error(), step.want) || !strings.Contains(err.Error(), "--encryption-key-file") {
				t.Errorf("step %d: error %v, want %s", i, err, step.want)
			}
			continue
		}
		s := mustBeReady(t, c)
		if diff := cmp.Diff(want, records(t, s.State())[1:]); diff != "" {
			t.Errorf("step %d (-want +got):\n%s", i, diff)
		}
		mustClose(t, s)
		if found := testfile.Containing(t, c.Dir, secret); len(found) > 0 {
			t.Errorf("step %d: the secret can be read in %v", i, found)
		}
	}
	if _, err := os.Stat(filepath.Join(c.Dir, logstore.FileName+".tmp")); !os.IsNotExist(err) {
		t.Errorf("a copy was left: %v", err)
	}
}
