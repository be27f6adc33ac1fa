package raftstore

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
)

// smallDisk mounts a 16 MiB file system on dir.
func smallDisk(t *testing.T, dir string) {
	t.Helper()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=16m"); err != nil {
		t.Skipf("this test mounts a small disk, which takes root: %v", err)
	}
	t.Cleanup(func() {
		// Raft leaves a failed snapshot's file open until it is garbage collected.
		if err := syscall.Unmount(dir, syscall.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
}

// fillDisk fills the disk with a ballast file, leaving room bytes free. It returns the file's path.
func fillDisk(t *testing.T, dir string, room int) (ballast string) {
	t.Helper()
	ballast = filepath.Join(dir, "ballast")
	if err := os.WriteFile(ballast, make([]byte, 16<<20), 0o600); err == nil {
		t.Fatal("the disk is not full")
	}
	info, err := os.Stat(ballast)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(ballast, info.Size()-int64(room)); err != nil {
		t.Fatal(err)
	}
	return ballast
}

// TestSnapshotOnFullDisk takes snapshots that don't fit on the disk. They must not leave files behind, or the
// disk would stay full.
func TestSnapshotOnFullDisk(t *testing.T) {
	c := testConfig(t.TempDir())
	smallDisk(t, c.Dir)
	s := mustBeReady(t, c)
	mustPropose(t, s, cluster("a"))
	for _, room := range []int{0, 1 << 12, 1 << 13, 1 << 14} { // each step has space for more of the snapshot's files
		fillDisk(t, c.Dir, room)
		failed := s.raft.Snapshot().Error()
		left, err := filepath.Glob(filepath.Join(c.Dir, "snapshots", "*.tmp"))
		if err != nil || len(left) > 0 {
			t.Errorf("with room for %d bytes, a snapshot ends with %v, and leaves %v, %v", room, failed, left, err)
		}
		t.Logf("room for %d bytes: %v", room, failed)
	}
}

// TestLogOnFullDisk checks that a write that runs out of space leaves the log unchanged. The node keeps serving
// reads, and accepts writes again once space is available.
func TestLogOnFullDisk(t *testing.T) {
	c := testConfig(t.TempDir())
	smallDisk(t, c.Dir)
	room := uint64(0)
	c.disk.freeSpace = func(string) (uint64, error) { return atomic.LoadUint64(&room), nil }
	s := mustBeReady(t, c)
	mustPropose(t, s, cluster("a"))
	ballast := fillDisk(t, c.Dir, 0)
	written := 0
	for ; ; written++ { // use up the free space in the log file, and then the reserve
		big := cluster(fmt.Sprint("b", written))
		big.Ops[0].Object.Metadata.Description = strings.Repeat("long ", 40_000)
		if _, err := rules.Commit(t.Context(), s, big); errors.Is(err, intent.ErrDiskFull) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
	}
	if _, err := os.Stat(filepath.Join(c.Dir, logstore.ReserveName)); !os.IsNotExist(err) {
		t.Errorf("the reserve is still there: %v", err)
	}
	if err := errors.Join(s.Ready(), s.Barrier(t.Context())); err != nil {
		t.Errorf("a node with a full disk does not serve reads: %v", err)
	}
	testfile.Remove(t, ballast)
	atomic.StoreUint64(&room, logstore.RoomNeeded)
	wait.True(t, "the node takes writes again", func() bool {
		_, err := rules.Commit(t.Context(), s, cluster("c"))
		return err == nil
	})
	checkRestart(t, s, c)
	if written == 0 {
		t.Error("the write that found the disk full was lost")
	}
}

// TestRotateKeyOnFullDisk rotates the key when there is no space for a second copy of the log. The data
// directory must stay readable with the old key.
func TestRotateKeyOnFullDisk(t *testing.T) {
	c := testConfig(t.TempDir())
	smallDisk(t, c.Dir)
	one, two := accesstest.NewEncryptionKey(), accesstest.NewEncryptionKey()
	c.EncryptionKeyFile = accesstest.KeyringFile(t, one)
	want := writeSecret(t, c, "secret")
	ballast := fillDisk(t, c.Dir, 1<<14) // enough space for the snapshot's copy
	c.EncryptionKeyFile = accesstest.KeyringFile(t, two, one)
	if _, err := Open(c); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("error %v, want that there is no room for another log", err)
	}
	testfile.Remove(t, ballast)
	c.EncryptionKeyFile = accesstest.KeyringFile(t, one)
	s := mustBeReady(t, c)
	if diff := cmp.Diff(want, records(t, s.State())[1:]); diff != "" {
		t.Errorf("set (-want +got):\n%s", diff)
	}
}
