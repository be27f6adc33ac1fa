package raftstore

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
)

var noSpace = &fs.PathError{Op: "write", Path: "log", Err: syscall.ENOSPC}

// fullDisk returns two switches that control the disk of c. Setting full simulates a disk with no free space
// except the reserve, and setting room simulates freed space.
func fullDisk(c *Config) (full, room *atomic.Bool) {
	full, room = new(atomic.Bool), new(atomic.Bool)
	reserved := filepath.Join(c.Dir, logstore.ReserveName)
	c.disk.wrapLog = breaks(func() error {
		if _, err := os.Stat(reserved); full.Load() && err == nil {
			return noSpace
		}
		return nil
	})
	c.disk.freeSpace = func(string) (uint64, error) {
		if room.Load() {
			full.Store(false)
			return logstore.RoomNeeded, nil
		}
		return logstore.RoomNeeded - 1, nil
	}
	return full, room
}

// TestFullDisk fills the disk. The write that first hits the full disk must succeed, later writes must be
// rejected, and reads must keep working.
func TestFullDisk(t *testing.T) {
	c := testConfig(t.TempDir())
	reg := prometheus.NewPedanticRegistry()
	c.Registerer = reg
	full, room := fullDisk(&c)
	s := mustBeReady(t, c)
	mustPropose(t, s, cluster("a"))
	full.Store(true)
	mustPropose(t, s, cluster("b"))
	if _, err := rules.Commit(t.Context(), s, cluster("c")); !errors.Is(err, intent.ErrUnavailable) || !errors.Is(err, intent.ErrDiskFull) {
		t.Errorf("error %v, want intent.ErrUnavailable because the disk is full", err)
	}
	if err := s.Ready(); err != nil {
		t.Errorf("a node with a full disk says that it is not ready: %v", err)
	}
	if err := s.Barrier(t.Context()); err != nil {
		t.Errorf("barrier: %v", err)
	}
	checkClusters(t, s, "a", "b")
	if got := metricstest.Values(t, reg)["meshwright_raftstore_disk_full"]; got != 1 {
		t.Errorf("disk_full is %v, want 1", got)
	}
	room.Store(true)
	wait.True(t, "the node takes writes again", func() bool {
		_, err := rules.Commit(t.Context(), s, cluster("c"))
		if err != nil && !errors.Is(err, intent.ErrDiskFull) {
			t.Fatal(err)
		}
		return err == nil
	})
	if info, err := os.Stat(filepath.Join(c.Dir, logstore.ReserveName)); err != nil || info.Size() != logstore.ReserveSize {
		t.Errorf("the reserve is %v, %v; want it back", info, err)
	}
}

// TestFullDisksOfAllMembers fills the disks of all members. They must not transfer leadership repeatedly,
// because each new term uses disk space. Reads must keep working, and the first member with free space must
// become the leader.
func TestFullDisksOfAllMembers(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		var all []*Store
		var disks, rooms []*atomic.Bool
		for _, host := range []string{"a", "b", "c"} {
			c := hostConfig(t, w, host)
			if len(all) > 0 {
				c.Join = []string{"a" + port}
			}
			full, room := fullDisk(&c)
			disks, rooms = append(disks, full), append(rooms, room)
			all = append(all, mustBeReady(t, c))
		}
		wait.True(t, "all vote", func() bool { return voters(t, all[0]) == "a b c" })
		for _, full := range disks {
			full.Store(true)
		}
		mustPropose(t, all[0], cluster("a"))
		time.Sleep(10 * time.Second) // on synctest's fake clock
		before := all[0].raft.CurrentTerm()
		time.Sleep(time.Minute)
		if now := all[0].raft.CurrentTerm(); now != before {
			t.Errorf("%d elections within a minute", now-before)
		}
		for i, s := range all {
			if err := s.Barrier(t.Context()); err != nil {
				t.Errorf("node %d: %v", i, err)
			}
		}
		// A member that had stopped standing for election must behave like any other leader.
		leads := slices.IndexFunc(all, func(s *Store) bool { return s.raft.State() == raft.Leader })
		next, third := all[(leads+1)%3], (leads+2)%3
		mustHandOver(t, all[leads], next)
		wait.True(t, "the next leader sends heartbeats in time", func() bool {
			return next.raft.State() == raft.Leader && next.raft.ReloadableConfig().HeartbeatTimeout == next.config.ElectionTimeout
		})
		rooms[third].Store(true)
		wait.True(t, "the member with room leads", func() bool { return all[third].raft.State() == raft.Leader })
		mustPropose(t, all[third], cluster("b"))
	})
}

// TestFullDiskWithUnreachableMember fills the leader's disk while one follower is unreachable. The other
// follower must become the leader quickly.
func TestFullDiskWithUnreachableMember(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		c := hostConfig(t, w, "a")
		full, _ := fullDisk(&c)
		a := mustBeReady(t, c)
		mustBeReady(t, hostConfig(t, w, "b", "a"))
		third := mustBeReady(t, hostConfig(t, w, "c", "a"))
		wait.True(t, "all vote", func() bool { return voters(t, a) == "a b c" })
		isolate(w, "b")
		full.Store(true)
		start := time.Now() // on synctest's fake clock
		mustPropose(t, a, cluster("a"))
		wait.True(t, "the member with room leads", func() bool { return third.raft.State() == raft.Leader })
		if took := time.Since(start); took > 3*time.Second {
			t.Errorf("nobody took writes for %s", took)
		}
		isolate(w)
	})
}
