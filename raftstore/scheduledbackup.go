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
// chronologically.
const (
	backupTimeFormat  = "20060102T150405.000Z"
	backupTimePattern = "????????T??????.???Z"
	backupSuffix      = ".backup"
)

// RunBackups makes backups while this node is the leader, until ctx is done. It logs errors and retries.
func (s *Store) RunBackups(ctx context.Context, schedule BackupSchedule) error {
	if err := s.WaitReady(ctx); err != nil {
		return nil //nolint:nilerr // Failed reports it
	}
	for {
		wait, err := s.backupIfDue(ctx, schedule)
		if err != nil && ctx.Err() == nil {
			s.metrics.backupFailures.Inc()
			s.log.Error("backup failed", "dir", schedule.Dir, "error", err)
			wait = min(schedule.Interval, backupRetryPause)
		}
		if !s.sleep(ctx, wait) {
			return nil
		}
	}
}

// backupIfDue makes a backup if one is due, and returns the time until the next one.
func (s *Store) backupIfDue(ctx context.Context, schedule BackupSchedule) (time.Duration, error) {
	if !s.IsLeader() {
		return min(schedule.Interval, backupRetryPause), nil
	}
	if names := s.listBackups(schedule.Dir); len(names) > 0 {
		newest := strings.TrimPrefix(names[len(names)-1], s.backupPrefix())
		last, _ := time.Parse(backupTimeFormat+backupSuffix, newest) // on error, the zero time makes a backup due
		s.metrics.backupTime.Set(float64(last.Unix()))
		if wait := time.Until(last.Add(schedule.Interval)); wait > 0 && wait <= schedule.Interval { // a longer wait means that the clock was set back
			return wait, nil
		}
	}
	return schedule.Interval, s.createBackup(ctx, schedule)
}

// backupPrefix returns the file name prefix of this store's backups.
func (s *Store) backupPrefix() string {
	return fmt.Sprintf("meshwright-%.8s-", s.State().StoreID())
}

func (s *Store) backupName(at time.Time) string {
	return s.backupPrefix() + at.UTC().Format(backupTimeFormat) + backupSuffix
}

// listBackups lists the names of this store's backups, the oldest first. Those with a
// time in the future, from a clock that was ahead, count as the oldest.
func (s *Store) listBackups(dir string) []string {
	names, _ := fs.Glob(os.DirFS(dir), s.backupPrefix()+backupTimePattern+backupSuffix) // sorted
	future, _ := slices.BinarySearch(names, s.backupName(time.Now().Add(time.Millisecond)))
	return slices.Concat(names[future:], names[:future])
}

// createBackup writes a backup and verifies it before it removes old ones.
func (s *Store) createBackup(ctx context.Context, schedule BackupSchedule) error {
	if err := os.MkdirAll(schedule.Dir, 0o700); err != nil {
		return err
	}
	st, at := s.State(), time.Now()
	partial := filepath.Join(schedule.Dir, s.backupPrefix()+string(s.transport.NodeID[:8])+".partial")
	path := filepath.Join(schedule.Dir, s.backupName(at))
	var size int64
	err := atomicfile.Replace(path, partial, 0o600, func(f *os.File) (err error) {
		size, err = s.writeBackupFile(ctx, f, st)
		return err
	})
	if err != nil {
		return err
	}
	s.metrics.backupTime.Set(float64(at.Unix()))
	s.metrics.backupBytes.Set(float64(size))
	s.log.Info("backup created", "file", path, "revision", uint64(st.Revision()), "bytes", size)
	names := s.listBackups(schedule.Dir)
	for _, old := range names[:max(0, len(names)-schedule.Keep)] {
		err = errors.Join(err, os.Remove(filepath.Join(schedule.Dir, old)))
	}
	return err
}

// writeBackupFile writes a backup to a file, verifies the file, and returns
// its size.
func (s *Store) writeBackupFile(ctx context.Context, f *os.File, st *state.State) (size int64, err error) {
	if err := errors.Join(s.WriteBackup(ctx, f, st), f.Sync()); err != nil {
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
