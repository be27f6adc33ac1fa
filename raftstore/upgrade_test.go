package raftstore

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// nextFormat is that of a release to come.
const nextFormat = state.NewestFormat + 1

// formats returns the formats of the entries in a node's log.
func formats(t *testing.T, s *Store) map[intent.Format]int {
	t.Helper()
	first, err1 := s.bolt.FirstIndex()
	last, err2 := s.bolt.LastIndex()
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	out := map[intent.Format]int{}
	for i := first; i <= last; i++ {
		var l raft.Log
		if err := s.bolt.GetLog(i, &l); err != nil {
			t.Fatal(err)
		}
		if l.Type == raft.LogCommand {
			out[intent.Format(l.Data[0])]++
		}
	}
	return out
}

// TestRollingUpgrade upgrades three nodes one by one. They must use the old format
// until the last one is upgraded, and refuse the old release afterwards.
func TestRollingUpgrade(t *testing.T) {
	var configs []Config
	var nodes []*Store
	for range 3 {
		c := peerConfig(t, nodes...)
		configs, nodes = append(configs, c), append(nodes, mustBeReady(t, c))
	}
	wait.True(t, "all vote", func() bool { return nodes[0].isRegistered() && nodes[1].isRegistered() && nodes[2].isRegistered() })
	for i := range nodes {
		mustClose(t, nodes[i])
		configs[i].Addr = nodes[i].Address() // one that changes makes raft race with itself: see DESIGN.md
		configs[i].newestFormat = nextFormat
		nodes[i] = mustOpen(t, configs[i])
		waitReady(t, nodes[i])
		mustPropose(t, nodes[i], cluster(fmt.Sprint("after-", i)))
		if n := formats(t, nodes[i])[nextFormat]; i < 2 && n > 0 {
			t.Fatalf("%d nodes are upgraded, and %d entries are of the format that the last one does not know", i+1, n)
		}
	}
	wait.True(t, "the store is at the next format", func() bool { return nodes[2].Set().Format() == nextFormat })
	mustPropose(t, nodes[0], cluster("later"))
	for _, s := range nodes {
		mustCatchUp(t, s)
		checkClusters(t, s, "after-0", "after-1", "after-2", "later")
	}

	mustClose(t, nodes[1])
	configs[1].newestFormat = state.NewestFormat
	for what, c := range map[string]Config{"that went back to": configs[1], "new, of": peerConfig(t, nodes[0])} {
		if err := waitFailed(t, mustOpen(t, c)); !strings.Contains(err.Error(), "format") {
			t.Errorf("a node %s the older release failed with %v", what, err)
		}
	}
}
