package raftstore

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/meshwright/meshwright/internal/atomicfile"
)

// lastBackupName is the file in the data directory that contains the time of the newest backup.
const lastBackupName = "last-backup"

// lastBackup is the time of the store's newest backup, whether scheduled or downloaded. Each node stores it, and
// learns it from the other members' statuses, so it outlasts restarts and the node that made the backup. It is
// not written through the log, because backups must work without a majority, and on a full disk.
type lastBackup struct {
	mu      sync.Mutex   // held while the time is changed
	seconds atomic.Int64 // in Unix time; 0 if there has been no backup
}

// loadLastBackup reads the time that recordBackup has stored.
func (s *Store) loadLastBackup() {
	path := filepath.Join(s.config.Dir, lastBackupName)
	atomicfile.RemovePartial(path)
	var at time.Time
	text, err := os.ReadFile(path)
	if err == nil {
		err = at.UnmarshalText(text)
	}
	if err == nil {
		s.lastBackup.seconds.Store(at.Unix())
		s.metrics.backupTime.Set(float64(at.Unix()))
	} else if !errors.Is(err, fs.ErrNotExist) {
		s.log.Warn("failed to read the time of the newest backup", "file", path, "error", err)
	}
}

// recordBackup records that a backup was made at a time, unless a newer backup is known. A time in the future
// comes from a wrong clock, and must not hide that the backups have stopped.
func (s *Store) recordBackup(at time.Time) {
	s.lastBackup.mu.Lock()
	defer s.lastBackup.mu.Unlock()
	known := s.lastBackup.seconds.Load()
	now := time.Now().Unix()
	if known > now {
		known = 0
	}
	if at.Unix() <= known || at.Unix() > now {
		return
	}
	s.lastBackup.seconds.Store(at.Unix())
	s.metrics.backupTime.Set(float64(at.Unix()))
	path := filepath.Join(s.config.Dir, lastBackupName)
	if err := atomicfile.Write(path, []byte(at.UTC().Format(time.RFC3339))); err != nil {
		s.log.Warn("failed to store the time of the newest backup", "file", path, "error", err)
	}
}
