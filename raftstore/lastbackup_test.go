package raftstore

import (
	"io"
	"path/filepath"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// startWithBackupTime starts a node, and returns a function that reads the time of the newest backup from the
// node's metrics.
func startWithBackupTime(t *testing.T, c Config) (*Store, func() int64) {
	t.Helper()
	reg := prometheus.NewPedanticRegistry()
	c.Registerer = reg
	return mustBeReady(t, c), func() int64 {
		return int64(metricstest.Values(t, reg)["meshwright_raftstore_backup_timestamp_seconds"])
	}
}

// TestLastBackupOutlastsNodes makes a backup on one node, removes that node, and restarts the remaining node.
func TestLastBackupOutlastsNodes(t *testing.T) {
	for name, backUp := range map[string]func(*testing.T, *Store) error{
		"downloaded": func(t *testing.T, s *Store) error { return s.WriteBackup(t.Context(), io.Discard, s.State()) },
		"scheduled": func(t *testing.T, s *Store) error {
			mustPropose(t, s, cluster("a"))
			_, err := s.backupIfDue(t.Context(), BackupSchedule{Dir: t.TempDir(), Interval: time.Hour, Keep: 1})
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T, w *memorynetwork.Network) {
				a := mustBeReady(t, hostConfig(t, w, "a"))
				c := hostConfig(t, w, "b", "a")
				b, backupTime := startWithBackupTime(t, c)
				wait.True(t, "both vote", func() bool { return voters(t, b) == "a b" })
				if got := backupTime(); got != 0 {
					t.Errorf("before the first backup: %d, want 0", got)
				}

				want := time.Now().Unix()
				if err := backUp(t, a); err != nil {
					t.Fatal(err)
				}
				wait.True(t, "the other member reports the backup", func() bool { return backupTime() == want })

				if err := b.RemoveMember(t.Context(), string(a.transport.NodeID)); err != nil {
					t.Fatal(err)
				}
				mustClose(t, a)
				mustClose(t, b)
				if _, backupTime = startWithBackupTime(t, c); backupTime() != want {
					t.Errorf("after a restart: %d, want %d", backupTime(), want)
				}
			})
		})
	}
}

func TestInterruptedDownloadIsNoBackup(t *testing.T) {
	s, backupTime := startWithBackupTime(t, testConfig(t.TempDir()))
	r, w := io.Pipe()
	r.Close()
	if err := s.WriteBackup(t.Context(), w, s.State()); err == nil || backupTime() != 0 {
		t.Errorf("error %v and time %d, want an error and 0", err, backupTime())
	}
}

// TestWrongLastBackup starts a node whose stored time is damaged, or is in the future. The next backup must
// replace that time.
func TestWrongLastBackup(t *testing.T) {
	for _, stored := range []string{"", "damaged", "2999-01-01T00:00:00Z"} {
		bubble(t, func(t *testing.T, w *memorynetwork.Network) {
			c := hostConfig(t, w, "a")
			testfile.Write(t, filepath.Join(c.Dir, lastBackupName), stored)
			s, backupTime := startWithBackupTime(t, c)
			mustBackup(t, s)
			s.recordBackup(time.Now().Add(time.Hour))  // from a member whose clock is ahead
			s.recordBackup(time.Now().Add(-time.Hour)) // from a member that has not heard of the backup
			if got, want := backupTime(), time.Now().Unix(); got != want {
				t.Errorf("%q: time %d, want %d", stored, got, want)
			}
		})
	}
}
