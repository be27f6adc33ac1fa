package raftstore

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/meshca/meshcatest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/background"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// runBackups runs a backup schedule until the test ends or stop is called.
func runBackups(t *testing.T, s *Store, plan BackupSchedule) (stop func()) {
	return background.Run(t, func(ctx context.Context) error { return s.RunBackups(ctx, plan) })
}

func TestScheduledBackups(t *testing.T) {
	config := testConfig(t.TempDir())
	log := captureLog(&config)
	reg := prometheus.NewPedanticRegistry()
	config.Registerer = reg
	s := mustBeReady(t, config)
	mustPropose(t, s, cluster("a"))
	dir := filepath.Join(t.TempDir(), "backups")
	plan := BackupSchedule{Dir: dir, Interval: 10 * time.Millisecond, Keep: 3}
	files := func() []string { return s.listBackups(dir) }
	stop := runBackups(t, s, plan)
	wait.True(t, "some backups", func() bool { return len(files()) == 3 })

	mustPropose(t, s, cluster("b"))
	wait.True(t, "a backup of the write", func() bool {
		names := files() // List only once, because a second listing may have one file more or fewer.
		data, err := os.ReadFile(filepath.Join(dir, names[len(names)-1]))
		return err == nil && mustRead(t, s, data).Get(clusterPath("b")) != nil
	})

	// A failed backup does not delete an earlier backup.
	stop()
	before := files()
	partial := filepath.Join(dir, s.backupPrefix()+string(s.transport.NodeID[:8])+".partial")
	testfile.Write(t, filepath.Join(partial, "in the way"), "")
	stop = runBackups(t, s, plan)
	wait.True(t, "a failure is told", func() bool { return log.Contains("backup failed") })
	stop()
	metrics := metricstest.Values(t, reg)
	if metrics["meshwright_raftstore_backup_failures_total"] == 0 || metrics["meshwright_raftstore_backup_bytes"] == 0 ||
		time.Since(time.Unix(int64(metrics["meshwright_raftstore_backup_timestamp_seconds"]), 0)) > time.Hour {
		t.Errorf("metrics after backups and a failure: %v", metrics)
	}
	if diff := cmp.Diff(before, files()); diff != "" {
		t.Errorf("backups after a failure (-before +after):\n%s", diff)
	}
	testfile.Remove(t, partial)

	// A restart does not change when the next backup is due.
	plan.Interval = time.Hour
	wait, err := s.backupIfDue(t.Context(), plan)
	if err != nil || wait < 50*time.Minute || wait > time.Hour {
		t.Errorf("the next backup is due in %s, %v", wait, err)
	}
	if diff := cmp.Diff(before, files()); diff != "" {
		t.Errorf("backups before one is due (-before +after):\n%s", diff)
	}
}

// TestBackupAfterQuarantine checks that a quarantine and a retirement each trigger a backup, also if the node
// stops first, and that these backups leave the scheduled backup alone.
func TestBackupAfterQuarantine(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	mustPropose(t, s, cluster("a"))
	mustPropose(t, s, cluster("b"))
	plan := BackupSchedule{Dir: t.TempDir(), Interval: time.Hour, Keep: 1}
	stop := runBackups(t, s, plan)
	wait.True(t, "the scheduled backup", func() bool { return len(s.listBackups(plan.Dir)) == 1 })
	scheduled := s.listBackups(plan.Dir)[0]

	shutOut := func(change rules.QuarantineChange) {
		mustPropose(t, s, rules.Command{Kind: rules.Quarantine, At: time.Now(), Quarantine: &change})
	}
	waitForBackupOf := func(cluster string) (name string) {
		t.Helper()
		wait.True(t, "a backup in which "+cluster+" is shut out, beside the scheduled backup", func() bool {
			names, _ := fs.Glob(os.DirFS(plan.Dir), "*"+backupSuffix)
			if names = slices.DeleteFunc(names, func(name string) bool { return name == scheduled }); len(names) != 1 {
				return false
			}
			name = names[0]
			data, err := os.ReadFile(filepath.Join(plan.Dir, name))
			return err == nil && mustRead(t, s, data).IsShutOut(clusterPath(cluster))
		})
		if diff := cmp.Diff([]string{scheduled}, s.listBackups(plan.Dir)); diff != "" {
			t.Errorf("scheduled backups (-want +got):\n%s", diff)
		}
		return name
	}
	shutOut(rules.QuarantineChange{Cluster: clusterPath("a")})
	waitForBackupOf("a")

	stop()
	shutOut(rules.QuarantineChange{Cluster: clusterPath("b"), IsRetirement: true})
	stop = runBackups(t, s, plan)
	name := waitForBackupOf("b")

	// Neither an ordinary write nor a restart triggers another backup.
	stop()
	mustPropose(t, s, cluster("c"))
	if _, err := s.backupSecurityChanges(t.Context(), plan.Dir, 0); err != nil || waitForBackupOf("b") != name {
		t.Errorf("the backup %s was replaced (error %v)", name, err)
	}
}

// TestBackupAfterNewCA creates and replaces each CA on a new hub, whose directory contains a lost hub's backup.
func TestBackupAfterNewCA(t *testing.T) {
	for name, putCA := range map[string]func(*testing.T) intent.Op{
		"agent CA": func(t *testing.T) intent.Op {
			return intent.PutOp(intent.AgentCAPath, accesstest.SpecOf(t, accesstest.NewAgentCA(t, time.Now())))
		},
		"mesh CA": func(t *testing.T) intent.Op {
			return intent.PutOp(intent.MeshCAPath, &intent.MeshCASpec{Current: meshcatest.Encode(t, meshcatest.NewIssuingCA(t, time.Now()))})
		},
	} {
		t.Run(name, func(t *testing.T) {
			config := testConfig(t.TempDir())
			s := mustBeReady(t, config)
			dir := t.TempDir()
			const ofLostHub = "meshwright-00000000-20260101T000000.000Z-security-7.backup"
			testfile.Write(t, filepath.Join(dir, ofLostHub), "")

			var saved intent.Revision
			checkBackups := func(after string, want ...intent.Revision) {
				t.Helper()
				var err error
				if saved, err = s.backupSecurityChanges(t.Context(), dir, saved); err != nil {
					t.Fatal(err)
				}
				names, _ := fs.Glob(os.DirFS(dir), "*")
				if len(names) == 0 || names[0] != ofLostHub {
					t.Fatalf("after %s, the lost hub's backup is missing from %v", after, names)
				}
				var got []intent.Revision
				for _, name := range names[1:] {
					got = append(got, mustRead(t, s, []byte(testfile.Read(t, filepath.Join(dir, name)))).Revision())
				}
				if !slices.Equal(got, want) {
					t.Errorf("after %s, the backups have the revisions %v, want %v", after, got, want)
				}
			}
			writeCA := func() {
				mustPropose(t, s, rules.Command{Kind: rules.Transact, At: time.Now().UTC(), Ops: []intent.Op{putCA(t)}})
			}
			restart := func() {
				s = checkRestart(t, s, config)
				saved = 0
			}

			writeCA()
			checkBackups("a CA without clusters")
			mustPropose(t, s, cluster("a"))
			checkBackups("the first cluster", 2)
			writeCA()
			checkBackups("a rotation", 3)
			mustPropose(t, s, cluster("b"))
			restart()
			checkBackups("an ordinary write and a restart", 3)
			writeCA()
			restart()
			checkBackups("a rotation just before a restart", 5)
		})
	}
}

// TestBackupsOfLeader runs a backup schedule on several members. Only the leader may take backups, and only
// once the store has a cluster.
func TestBackupsOfLeader(t *testing.T) {
	a := mustBeReady(t, peerConfig(t))
	b := mustBeReady(t, peerConfig(t, a))
	dir := t.TempDir()
	plan := BackupSchedule{Dir: dir, Interval: time.Hour, Keep: 1}
	checkNoBackup := func(who string, s *Store) {
		t.Helper()
		wait, err := s.backupIfDue(t.Context(), plan)
		files, err2 := os.ReadDir(dir)
		if err := errors.Join(err, err2); err != nil || wait != backupRetryPause || len(files) != 0 {
			t.Errorf("%s made %v, waits %s, %v", who, files, wait, err)
		}
	}
	checkNoBackup("the leader of an empty store", a)
	mustPropose(t, b, cluster("a"))
	checkNoBackup("a follower", b)
	mustPropose(t, a, cluster("b")) // the leader may apply the first write later than the follower
	if _, err := a.backupIfDue(t.Context(), plan); err != nil {
		t.Error(err)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 1 {
		t.Errorf("the leader made %v, %v", files, err)
	}
}

// TestBackupsWithFutureTime starts with backups whose timestamps are in the future, because a clock was ahead.
// They must be treated as the oldest backups.
func TestBackupsWithFutureTime(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	mustPropose(t, s, cluster("a"))
	plan := BackupSchedule{Dir: t.TempDir(), Interval: time.Hour, Keep: 2}
	var ahead []string
	for _, days := range []int{2, 3} {
		name := s.backupName(time.Now().AddDate(0, 0, days), backupSuffix)
		ahead = append(ahead, name)
		testfile.Write(t, filepath.Join(plan.Dir, name), "")
	}
	for range 2 {
		if _, err := s.backupIfDue(t.Context(), plan); err != nil {
			t.Fatal(err)
		}
		files := s.listBackups(plan.Dir)
		if len(files) != 2 || files[0] != ahead[1] || slices.Contains(ahead, files[1]) {
			t.Errorf("backups %v; want the later one of %v, and a new one", files, ahead)
		}
	}
}

// TestBackupOfThisMillisecond takes backups while the clock is frozen. The new backup must not be treated as
// having a future timestamp, which would make it the first to be removed.
func TestBackupOfThisMillisecond(t *testing.T) {
	s := mustBeReady(t, testConfig(t.TempDir()))
	mustPropose(t, s, cluster("a"))
	plan := BackupSchedule{Dir: t.TempDir(), Interval: time.Hour, Keep: 1}
	synctest.Test(t, func(t *testing.T) {
		testfile.Write(t, filepath.Join(plan.Dir, s.backupName(time.Now().Add(-plan.Interval), backupSuffix)), "")
		if _, err := s.backupIfDue(t.Context(), plan); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([]string{s.backupName(time.Now(), backupSuffix)}, s.listBackups(plan.Dir)); diff != "" {
			t.Errorf("backups (-want +got):\n%s", diff)
		}
	})
}
