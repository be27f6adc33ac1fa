package raftstore

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

func TestRestartFromSnapshotAndLog(t *testing.T) {
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	for i := range 10 {
		mustPropose(t, s, cluster(fmt.Sprintf("a%d", i)))
	}
	snapshotNow(t, s)
	for i := range 5 {
		mustPropose(t, s, cluster(fmt.Sprintf("b%d", i)))
	}
	s = checkRestart(t, s, c)
	if _, ok := s.Since(9); ok {
		t.Error("Since reaches behind the snapshot that was restored")
	}
	txs, ok := s.Since(10)
	if !ok || len(txs) != 5 || txs[0].Revision != 11 {
		t.Errorf("Since(10) = %v, %t; want the 5 transactions behind the snapshot", txs, ok)
	}
}

func TestSnapshotTakenByThreshold(t *testing.T) {
	c := testConfig(t.TempDir())
	c.SnapshotThreshold, c.SnapshotInterval = 10, 5*time.Millisecond
	s := mustBeReady(t, c)
	for i := 0; ; i++ {
		mustPropose(t, s, cluster(fmt.Sprintf("c%d", i)))
		if found, _ := filepath.Glob(filepath.Join(c.Dir, "snapshots", "*", "state.bin")); len(found) > 0 {
			return // if no snapshot appears, the test times out
		}
	}
}

// TestSnapshotAfterLongReplay kills a node before a snapshot is due. The next start
// must take one.
func TestSnapshotAfterLongReplay(t *testing.T) {
	c := testConfig(t.TempDir())
	c.SnapshotThreshold, c.SnapshotInterval = 10, time.Hour
	s := mustBeReady(t, c)
	for i := range 10 {
		mustPropose(t, s, cluster(fmt.Sprintf("c%d", i)))
	}
	mustClose(t, s)
	mustBeReady(t, c)
	wait.True(t, "a snapshot", func() bool {
		found, err := filepath.Glob(filepath.Join(c.Dir, "snapshots", "*", "state.bin"))
		return err == nil && len(found) > 0
	})
}

// damageNewestSnapshot flips a bit in the newest snapshot, and returns the index of the snapshot's last entry.
func damageNewestSnapshot(t *testing.T, dir string) uint64 {
	t.Helper()
	const kept = 2 // the number of retained snapshots
	files, err := raft.NewFileSnapshotStoreWithLogger(dir, kept, nil)
	if err != nil {
		t.Fatal(err)
	}
	metas, err := files.List()
	if err != nil || len(metas) != kept {
		t.Fatalf("snapshots %v, %v; want %d", metas, err, kept)
	}
	path := filepath.Join(dir, "snapshots", metas[0].ID, "state.bin")
	data := []byte(testfile.Read(t, path))
	data[len(data)/2] ^= 1
	testfile.Write(t, path, data)
	return metas[0].Index
}

func TestDamagedSnapshot(t *testing.T) {
	c := testConfig(t.TempDir())
	s := mustBeReady(t, c)
	snapshotAfter := func(name string) {
		for _, n := range []string{"1", "2", "3", "4", "5"} {
			mustPropose(t, s, cluster(name+n))
		}
		snapshotNow(t, s)
	}
	snapshotAfter("a")
	snapshotAfter("b")
	mustPropose(t, s, cluster("c"))
	want := records(t, s.State())
	mustClose(t, s)
	end := damageNewestSnapshot(t, c.Dir)

	// The log extends back to the older snapshot, so nothing is lost.
	const refusal = "will not serve any of its data"
	log := captureLog(&c)
	s = mustBeReady(t, c)
	if !log.Contains("is damaged: CRC mismatch") || !log.Contains("restored from snapshot") || log.Contains(refusal) {
		t.Errorf("the log must report the damage and the recovery, and must not ask to replace the node:\n%s", log)
	}
	if diff := cmp.Diff(want, records(t, s.State())); diff != "" {
		t.Errorf("set from the older snapshot (-want +got):\n%s", diff)
	}
	if txs, ok := s.Since(5); !ok || len(txs) != 6 {
		t.Errorf("Since(5) gives %d transactions, %t: it was not the older snapshot", len(txs), ok)
	}
	mustClose(t, s)

	// Once the log no longer extends that far back, the older snapshot must not be used.
	cutLog(t, c.Dir, end)
	if _, err := Open(c); err == nil || !strings.Contains(err.Error(), "CRC mismatch") || !strings.Contains(err.Error(), refusal) {
		t.Errorf("Open says %v, want that the snapshot does not match its checksum, and the remedy", err)
	}
}

func TestCloseDuringSnapshot(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	f := newFSM(ctx, testConfig(t.TempDir()), newMetrics(nil), nil)
	snap, err := f.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	cancel()
	sink, err := raft.NewInmemSnapshotStore().Create(1, 1, 1, raft.Configuration{}, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := snap.Persist(sink); !errors.Is(err, context.Canceled) {
		t.Errorf("error %v, want that of the context", err)
	}
}
