package raftstore

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/raftstore/archive"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
)

// writeSecret makes a data directory with a secret in its log, among deleted log
// entries, and in a snapshot.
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
	return records(t, s.Set())[1:]
}

// TestRotateKey gives a node without encryption a key, then another one. It must not
// start without the right key.
func TestRotateKey(t *testing.T) {
	const secret = "q7Zk1vX0pR8sT3uW5yB2nD4fG6hJ9kL"
	c := testConfig(t.TempDir())
	want := writeSecret(t, c, secret)
	if diff := cmp.Diff([]string{"raft.db", "state.bin", "state.bin"}, filesWith(t, c.Dir, secret)); diff != "" {
		t.Fatalf("files that show the secret (-want +got):\n%s", diff)
	}
	one, two := newKey(), newKey()
	idOf := func(key string) string {
		keys, err := archive.ReadKeyring(keyFile(t, key))
		if err != nil {
			t.Fatal(err)
		}
		return keys.CurrentKeyID()
	}
	for i, step := range []struct {
		keys []string
		want string // "" when it starts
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
			c.EncryptionKeyFile = keyFile(t, step.keys...)
		}
		if i == 3 { // what a crash during the copy leaves
			if err := os.WriteFile(filepath.Join(c.Dir, logstore.FileName+".tmp"), []byte(secret), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if step.want != "" {
			if _, err := Open(c); err == nil || !strings.Contains(err.Error(), step.want) || !strings.Contains(err.Error(), "--encryption-key-file") {
				t.Errorf("step %d: error %v, want %s", i, err, step.want)
			}
			continue
		}
		s := mustBeReady(t, c)
		if diff := cmp.Diff(want, records(t, s.Set())[1:]); diff != "" {
			t.Errorf("step %d (-want +got):\n%s", i, diff)
		}
		mustClose(t, s)
		if found := filesWith(t, c.Dir, secret); len(found) > 0 {
			t.Errorf("step %d: the secret can be read in %v", i, found)
		}
	}
	if _, err := os.Stat(filepath.Join(c.Dir, logstore.FileName+".tmp")); !os.IsNotExist(err) {
		t.Errorf("a copy was left: %v", err)
	}
}
