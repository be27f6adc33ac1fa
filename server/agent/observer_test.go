package agent

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestNewWorkloads checks that an agent learns about a new workload even if the write changes none of its
// cluster's objects.
func TestNewWorkloads(t *testing.T) {
	t.Parallel()
	f := newFleet(t, fleettest.Fleet(t, 2))
	f.store.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 1))...)
	h := f.startHub("")
	c := withKubernetes(t, f.config(fleettest.ClusterPath(1), h))
	a := f.startInSync(c, h)
	workloads := func() string {
		text, _ := os.ReadFile(filepath.Join(c.DataDir, "workloads.json"))
		return string(text)
	}
	wait.ForText(t, wait.Limit, "app=client", workloads)
	before := versions(ownVersion(a).snap)

	client := fleettest.ClientSpec()
	client.Labels = map[string]string{"app": "second"}
	f.store.MustApply(t, fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/second", client))
	revision := uint64(f.store.State().Revision())
	wait.True(t, "the hub has sent a checkpoint", func() bool { return ownVersion(a).checkpoint.Revision == revision })
	wait.ForText(t, wait.Limit, intent.FormatLabels(client.Labels), workloads)
	if after := versions(ownVersion(a).snap); after != before {
		t.Errorf("the write has changed the objects from\n%s to\n%s", before, after)
	}
}
