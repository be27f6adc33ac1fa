package raftstore

import (
	"errors"
	"io/fs"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore/internal/logstore"
)

// TestRecover loses two of three nodes. After recovery, the third node must work alone, and new nodes must be
// able to join it.
func TestRecover(t *testing.T) {
	configs := []Config{peerConfig(t)}
	a := mustBeReady(t, configs[0])
	configs = append(configs, peerConfig(t, a), peerConfig(t, a))
	configs[2].EncryptionKeyFile = accesstest.KeyringFile(t, accesstest.NewEncryptionKey())
	b, c := mustBeReady(t, configs[1]), mustBeReady(t, configs[2])
	wait.True(t, "all vote", func() bool { return a.isRegistered() && b.isRegistered() && c.isRegistered() })
	mustPropose(t, a, cluster("a"))
	mustCatchUp(t, c)
	if _, err := Recover(configs[2], true); err == nil || !strings.Contains(err.Error(), "in use") {
		t.Errorf("of a node that runs: error %v", err)
	}
	before := c.State()
	mustClose(t, c)
	mustPropose(t, a, cluster("lost"))
	mustClose(t, a)
	mustClose(t, b)

	want := Recovery{StoreID: before.StoreID(), Revision: before.Revision(), LostMembers: []string{
		string(a.transport.NodeID) + " at " + a.Address(), string(b.transport.NodeID) + " at " + b.Address(),
	}}
	for range 2 {
		got, err := Recover(configs[2], true)
		if err != nil || got.LastChange.IsZero() {
			t.Fatalf("dry run: %+v, %v", got, err)
		}
		got.LastChange = want.LastChange
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("dry run (-want +got):\n%s", diff)
		}
	}
	done, err := Recover(configs[2], false)
	if err != nil {
		t.Fatal(err)
	}
	configs[2].Join, configs[2].Addr = nil, "127.0.0.1:0" // The node's address also changes.
	c = mustBeReady(t, configs[2])
	if id := c.State().StoreID(); id != done.NewStoreID || id == want.StoreID {
		t.Errorf("store %s, want %s", id, done.NewStoreID)
	}
	if got, want := mustPropose(t, c, cluster("c")).Revision, before.Revision()+state.RevisionGap+1; got != want {
		t.Errorf("the next write is revision %d, want %d", got, want)
	}

	// A former member may join only with an empty data directory.
	back := configs[0]
	back.Join = []string{c.Address()}
	old := mustOpen(t, back)
	d := mustBeReady(t, withKey(peerConfig(t, c), configs[2].EncryptionKeyFile))
	mustPropose(t, d, cluster("d"))
	mustCatchUp(t, c) // Propose waits only for the node that it is called on.
	checkClusters(t, c, "a", "c", "d")
	if old.Ready() == nil || old.State().StoreID() == done.NewStoreID {
		t.Error("a member of the old store mixes with the new one")
	}
}

func TestRecoverEmptyDirectory(t *testing.T) {
	c := testConfig(t.TempDir())
	if _, err := Recover(c, false); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("an empty directory: error %v", err)
	}
	log, err := logstore.Open(c.Dir)
	if err := errors.Join(err, log.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := Recover(c, false); err == nil || !strings.Contains(err.Error(), "no log and no snapshot") {
		t.Errorf("an empty log: error %v", err)
	}
}

// TestRecoveredStoreIsReported recovers one of three nodes. The other two return with their
// majority, find the recovered node at its old address, and report it. Both stores accept writes.
func TestRecoveredStoreIsReported(t *testing.T) {
	configs := []Config{peerConfig(t)}
	a := mustBeReady(t, configs[0])
	configs = append(configs, peerConfig(t, a), peerConfig(t, a))
	b, c := mustBeReady(t, configs[1]), mustBeReady(t, configs[2])
	wait.True(t, "all vote", func() bool { return a.isRegistered() && b.isRegistered() && c.isRegistered() })
	mustPropose(t, a, cluster("a"))
	mustCatchUp(t, c)
	for _, s := range []*Store{a, b, c} {
		mustClose(t, s)
	}
	if _, err := Recover(configs[2], false); err != nil {
		t.Fatal(err)
	}
	c = mustBeReady(t, configs[2])

	a, b = mustOpen(t, configs[0]), mustOpen(t, configs[1])
	for _, old := range []*Store{a, b} {
		wait.True(t, "the old node reports the other store", func() bool {
			return old.Available() == nil && testutil.ToFloat64(old.metrics.otherStores) == 1
		})
	}
	mustPropose(t, c, cluster("c"))
	mustPropose(t, a, cluster("again"))
}
