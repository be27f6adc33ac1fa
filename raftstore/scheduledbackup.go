package raftstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/atomicfile"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/raftstore/archive"
)

// BackupSchedule configures a store's automatic backups: where to write them, how often, and how many to keep.
type BackupSchedule struct {
	Dir      string // created if necessary
	Interval time.Duration
	Keep     int // how many of this store's backups to keep in Dir
}

// backupRetryPause is the delay before a failed backup is retried. It is also how often a follower checks
// whether it has become the leader.
const backupRetryPause = time.Minute

// A backup's file name contains the store's ID and the time: meshwright-ID-TIME.backup. Names sort
// chronologically. A backup that follows a security change (see [lastSecurityChange]) is named
// meshwright-ID-TIME-security-REVISION.backup.
const (
	backupTimeFormat  = "20060102T150405.000Z"
	backupTimePattern = "????????T??????.???Z"
	backupSuffix      = ".backup"
	securityInfix     = "-security-"
)

// securityCheckInterval is how often the leader checks whether a security change needs a backup.
const securityCheckInterval = time.Second

// RunBackups makes backups while this node is the leader, until ctx is done: on a schedule, and after each security
// change. It logs errors and retries.
func (s *Store) RunBackups(ctx context.Context, schedule BackupSchedule) error {
	if err := s.WaitReady(ctx); err != nil {
		return nil //nolint:nilerr // Failed reports it
	}
	scheduled := time.NewTimer(0)
	securityCheck := time.NewTimer(securityCheckInterval)
	reset := func(timer *time.Timer, wait time.Duration, err error) {
		if err != nil && ctx.Err() == nil {
			s.metrics.backupFailures.Inc()
			s.log.Error("backup failed", "dir", schedule.Dir, "error", err)
			wait = min(schedule.Interval, backupRetryPause)
		}
		timer.Reset(wait)
	}
	var saved intent.Revision // so that the directory is read only after a security change
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-s.running.Done():
			return nil
		case <-scheduled.C:
			wait, err := s.backupIfDue(ctx, schedule)
			reset(scheduled, wait, err)
		case <-securityCheck.C:
			var err error
			saved, err = s.backupSecurityChanges(ctx, schedule.Dir, saved)
			reset(securityCheck, securityCheckInterval, err)
		}
	}
}

// backupIfDue makes a backup if one is due, and returns the time until the next one.
//
// No backup is due until the store has a cluster. An empty backup would hide for a whole interval that the fleet has
// none, and on a hub that replaces a lost one, it would look like the newest backup to restore.
func (s *Store) backupIfDue(ctx context.Context, schedule BackupSchedule) (time.Duration, error) {
	if !s.IsLeader() || s.State().Len(intent.KindCluster) == 0 {
		return min(schedule.Interval, backupRetryPause), nil
	}
	if names := s.listBackups(schedule.Dir); len(names) > 0 {
		newest := strings.TrimPrefix(names[len(names)-1], s.backupPrefix())
		last, _ := time.Parse(backupTimeFormat+backupSuffix, newest) // on error, the zero time makes a backup due
		s.recordBackup(last)
		// A longer wait means that the clock was set back.
		if wait := time.Until(last.Add(schedule.Interval)); wait > 0 && wait <= schedule.Interval {
			return wait, nil
		}
	}
	return schedule.Interval, s.createBackup(ctx, schedule)
}

// backupSecurityChanges makes a backup unless dir has one with the latest security change. saved is the
// [lastSecurityChange] that is known to have a backup, and the result is its new value.
//
// The file name contains that revision, so a node that becomes the leader can tell whether the backup is still
// missing. Only the newest of these backups is kept, and it does not count toward [BackupSchedule.Keep].
func (s *Store) backupSecurityChanges(ctx context.Context, dir string, saved intent.Revision) (intent.Revision, error) {
	st := s.State()
	revision := lastSecurityChange(st)
	if revision <= saved || !s.IsLeader() {
		return saved, nil
	}
	suffix := securityInfix + revision.String() + backupSuffix
	older, _ := fs.Glob(os.DirFS(dir), s.backupPrefix()+backupTimePattern+securityInfix+"*"+backupSuffix)
	if slices.ContainsFunc(older, func(name string) bool { return strings.HasSuffix(name, suffix) }) {
		return revision, nil
	}
	if err := s.saveBackup(ctx, dir, suffix, st); err != nil {
		return saved, err
	}
	return revision, removeFiles(dir, older)
}

// lastSecurityChange returns the revision of the last write that can't wait for the next scheduled backup, or 0. A
// restore without a quarantine or retirement admits the cluster again, and a restore without a CA's key strands every
// cluster that depends on the CA.
func lastSecurityChange(st *state.State) intent.Revision {
	revision := st.ShutOutRevision()
	if st.Len(intent.KindCluster) == 0 { // nothing depends on the CAs yet: see backupIfDue
		return revision
	}
	for _, path := range []intent.Path{intent.AgentCAPath, intent.MeshCAPath} {
		if ca := st.Get(path); ca != nil {
			revision = max(revision, ca.Revision())
		}
	}
	return revision
}

// backupPrefix returns the file name prefix of this store's backups.
func (s *Store) backupPrefix() string {
	return fmt.Sprintf("meshwright-%.8s-", s.State().StoreID())
}

func (s *Store) backupName(at time.Time, suffix string) string {
	return s.backupPrefix() + at.UTC().Format(backupTimeFormat) + suffix
}

// listBackups lists the names of this store's scheduled backups, the oldest first. Those with a
// time in the future, from a clock that was ahead, count as the oldest.
func (s *Store) listBackups(dir string) []string {
	names, _ := fs.Glob(os.DirFS(dir), s.backupPrefix()+backupTimePattern+backupSuffix) // sorted
	future, _ := slices.BinarySearch(names, s.backupName(time.Now().Add(time.Millisecond), backupSuffix))
	return slices.Concat(names[future:], names[:future])
}

// createBackup writes a scheduled backup and verifies it before it removes old ones.
func (s *Store) createBackup(ctx context.Context, schedule BackupSchedule) error {
	if err := s.saveBackup(ctx, schedule.Dir, backupSuffix, s.State()); err != nil {
		return err
	}
	names := s.listBackups(schedule.Dir)
	return removeFiles(schedule.Dir, names[:max(0, len(names)-schedule.Keep)])
}

func removeFiles(dir string, names []string) (err error) {
	for _, name := range names {
		err = errors.Join(err, os.Remove(filepath.Join(dir, name)))
	}
	return err
}

// saveBackup writes st to a new, verified file in dir, whose name ends with suffix.
func (s *Store) saveBackup(ctx context.Context, dir, suffix string, st *state.State) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	at := time.Now()
	partial := filepath.Join(dir, s.backupPrefix()+string(s.transport.NodeID[:8])+".partial")
	path := filepath.Join(dir, s.backupName(at, suffix))
	var size int64
	err := atomicfile.Replace(path, partial, 0o600, func(f *os.File) (err error) {
		size, err = s.writeBackupFile(ctx, f, st)
		return err
	})
	if err != nil {
		return err
	}
	s.recordBackup(at)
	s.metrics.backupBytes.Set(float64(size))
	s.log.Info("backup created", "file", path, "revision", uint64(st.Revision()), "bytes", size)
	return nil
}

// writeBackupFile writes a backup to a file, verifies the file, and returns
// its size.
func (s *Store) writeBackupFile(ctx context.Context, f *os.File, st *state.State) (size int64, err error) {
	if err := errors.Join(s.keys.WriteBackup(ctx, f, st.ForBackup()), f.Sync()); err != nil {
		return 0, err
	}
	if size, err = f.Seek(0, io.SeekCurrent); err != nil {
		return 0, err
	}
	decrypted, err := s.keys.OpenBackup(io.NewSectionReader(f, 0, size))
	if err == nil {
		err = archive.VerifyState(decrypted, s.config.newestFormat)
	}
	if err != nil {
		return 0, fmt.Errorf("verify the backup: %w", err)
	}
	return size, nil
}
