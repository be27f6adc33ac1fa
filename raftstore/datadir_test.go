package raftstore

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/state"

	"github.com/google/go-cmp/cmp"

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

// setNodeID gives a new data directory a node id.
func setNodeID(t *testing.T, dir, id string) {
	t.Helper()
	log, err := logstore.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	formatErr := log.Set([]byte(logstore.FormatKey), []byte{byte(state.OldestFormat)})
	if err := errors.Join(formatErr, log.Set([]byte(logstore.NodeIDKey), []byte(id)), log.Close()); err != nil {
		t.Fatal(err)
	}
}

// TestNodeID restarts a node, which must keep its id, and loses its log but not its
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
	if diff := cmp.Diff([]string{"lock", "raft.db", "reserve", "snapshots"}, files); diff != "" {
		t.Errorf("data directory (-want +got):\n%s", diff)
	}
	if err := os.Remove(filepath.Join(c.Dir, logstore.FileName)); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(c); err == nil || !strings.Contains(err.Error(), logstore.FileName+" does not have the id") {
		t.Errorf("without the log: error %v, want one that names its file", err)
	}
}

// TestUnfinishedBootstrap starts a node that was killed after the first write of its
// bootstrap, the term.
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

func TestRefuseEarlierLog(t *testing.T) {
	c := testConfig(t.TempDir())
	path := filepath.Join(c.Dir, "log")
	if err := os.Mkdir(path, 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(c); err == nil || !strings.Contains(err.Error(), path) || !errors.Is(err, state.ErrEarlierFormat) {
		t.Errorf("error %v, want one that says how to go on", err)
	}
}

// TestRefuseEarlierFormat opens directories that have no format, or an earlier one. Their logs
// must not grow, because the earlier version has to read them for an export.
func TestRefuseEarlierFormat(t *testing.T) {
	for _, format := range [][]byte{nil, {byte(state.OldestFormat - 1)}} {
		c := testConfig(t.TempDir())
		s := mustBeReady(t, c)
		if err := s.bolt.Set([]byte(logstore.FormatKey), format); err != nil {
			t.Fatal(err)
		}
		mustClose(t, s)
		before := s.raft.LastIndex()
		if _, err := Open(c); !errors.Is(err, state.ErrEarlierFormat) {
			t.Errorf("format %v: error %v, want the advice to export and apply", format, err)
		}
		log, err := logstore.Open(c.Dir)
		if err != nil {
			t.Fatal(err)
		}
		after, err := log.LastIndex()
		if err := errors.Join(err, log.Close()); err != nil || after != before {
			t.Errorf("format %v: the log ends at entry %d, want %d: %v", format, after, before, err)
		}
	}
}

func TestRemoveUnfinishedSnapshot(t *testing.T) {
	c := testConfig(t.TempDir())
	left := filepath.Join(c.Dir, "snapshots", "1-2-3.tmp")
	if err := os.MkdirAll(left, 0o700); err != nil {
		t.Fatal(err)
	}
	mustBeReady(t, c)
	if _, err := os.Stat(left); !os.IsNotExist(err) {
		t.Errorf("an unfinished snapshot was left: %v", err)
	}
}

func TestAddressInUse(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	c := testConfig(t.TempDir())
	c.Addr = s.Address()
	if _, err := Open(c); err == nil || !strings.Contains(err.Error(), c.Addr) {
		t.Errorf("error %v, want one that names the address", err)
	}
	c.Addr = "127.0.0.1:0"
	mustBeReady(t, c) // the failed Open let go of the directory
}

func TestConfigValidate(t *testing.T) {
	for field, spoil := range map[string]func(*Config){
		"Dir":              func(c *Config) { c.Dir = "" },
		"Addr":             func(c *Config) { c.Addr = "" },
		"DiskTimeout":      func(c *Config) { c.DiskTimeout = 0 },
		"HeartbeatTimeout": func(c *Config) { c.ElectionTimeout = 0 }, // raft's name
		"SnapshotInterval": func(c *Config) { c.SnapshotInterval = 0 },
		"Settings":         func(c *Config) { c.Settings.HostSuffix = "-" },
	} {
		c := testConfig(t.TempDir())
		if err := c.Validate(); err != nil {
			t.Fatal(err)
		}
		spoil(&c)
		if _, err := Open(c); err == nil || !strings.Contains(err.Error(), field) {
			t.Errorf("%s: error %v, want one that names the field", field, err)
		}
	}
}
