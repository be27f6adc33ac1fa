package raftstore

import (
	"crypto/rand"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestLogIsTrimmedBySize rewrites one object far less often than raft needs for a snapshot, while a follower is down.
func TestLogIsTrimmedBySize(t *testing.T) {
	start := func(join ...*Store) (*Store, Config) {
		c := peerConfig(t, join...)
		c.minLogGrowth = 16 << 10
		return mustBeReady(t, c), c
	}
	leader, _ := start()
	follower, _ := start(leader)
	lagging, config := start(leader)
	mustPropose(t, lagging, cluster("first"))
	missed := leader.raft.LastIndex() + 10
	mustClose(t, lagging)

	wait.True(t, "both logs to lose entries that the third node lacks", func() bool {
		for range 20 {
			write := cluster("large")
			write.Ops[0].Method, write.Ops[0].Object.Metadata.Description = intent.Put, strings.Repeat(rand.Text(), 30)
			mustPropose(t, leader, write)
		}
		a, _ := leader.logs.FirstIndex()
		b, _ := follower.logs.FirstIndex()
		return min(a, b) > missed
	})
	if last := leader.raft.LastIndex(); last >= config.SnapshotThreshold {
		t.Errorf("the log was trimmed only at entry %d", last)
	}

	lagging = mustBeReady(t, config)
	mustPropose(t, lagging, cluster("last"))
	mustCatchUp(t, leader)
	if diff := cmp.Diff(records(t, leader.State()), records(t, lagging.State())); diff != "" {
		t.Errorf("(-leader +follower):\n%s", diff)
	}
}
