package agent

import (
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestManyClusters checks that the istiods of an agent with many clusters are served, also
// when the hub's store has only a few revisions.
func TestManyClusters(t *testing.T) {
	f := newFleet(t, fleettest.NewMemoryStore())
	var others []int
	ops := []intent.Op{fleettest.PutOp(t, fleettest.ClusterPath(0), fleettest.ClusterSpec(0))}
	for i := 1; i <= 10; i++ {
		others = append(others, i)
		ops = append(ops, fleettest.PutOp(t, fleettest.ClusterPath(i), fleettest.ClusterSpec(i)), regionRole(t, i))
	}
	f.store.MustApply(t, ops...)
	r := startAgent(t, f.region(others, f.startHub("")))
	wait.True(t, "all clusters have their configuration", func() bool { return strings.Count(statusOf(t, r), `"revision":2`) == 11 })
	connectIstiod(t, r).Next()
}

// TestChain checks that an agent can be the hub of two others: one of its own cluster, and one
// of another cluster for which it has the role edge.
func TestChain(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	putRoutes(t, f, "first", 1, 20)
	h := f.startHub("")
	f.store.MustApply(t, regionRole(t, 1))
	region := f.startInSync(f.region([]int{1}, h), h)

	var leaves []*Agent
	for i := range 2 {
		c := f.config(fleettest.ClusterPath(i), &hub{addr: region.XDSTLSAddr().String()})
		leaves = append(leaves, startAgent(t, c))
		f.waitInSync(leaves[i], h)
	}
	putRoutes(t, f, "second", 1, 3)
	f.waitInSync(leaves[1], h)
	if n := len(connectIstiod(t, leaves[1]).Next().Resources); n < 20 {
		t.Errorf("an istiod at the end gets %d resources", n)
	}

	// The hub gets the report of an agent that it does not see.
	reported := map[intent.Path]bool{}
	wait.True(t, "the hub has the reports of both clusters", func() bool {
		for _, a := range h.tracker.TakeAcknowledgments() {
			reported[a.Cluster] = reported[a.Cluster] || a.Agent != nil
		}
		return reported[fleettest.ClusterPath(0)] && reported[fleettest.ClusterPath(1)]
	})

	// A revocation also reaches agents that the hub does not see.
	f.store.MustApply(t, f.store.Set().PutAgent(fleettest.ClusterPath(1), intent.AgentSpec{CertificatesValidFrom: time.Now().Add(time.Second)}))
	waitForStatus(t, leaves[1], "the revoked agent is refused", "revoked")
	if status := statusOf(t, leaves[0]); !strings.Contains(status, `"connected":true`) {
		t.Errorf("the agent of the other cluster: %s", status)
	}
}
