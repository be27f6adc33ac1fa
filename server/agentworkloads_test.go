package server

import (
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/rules"
)

// TestWorkloadsFollowFacts checks that an agent is asked for a report, whose response carries the new list of
// workloads, after it has reported the Service of an app that is not placed on its cluster.
func TestWorkloadsFollowFacts(t *testing.T) {
	m, cluster := fleettest.Clusters(t, 2), fleettest.ClusterPath(1)
	m.MustApply(t, append(fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 0)), fleettest.ServiceOps(t, 0, 0)...)...)
	var workloads agentWorkloads
	if _, err := workloads.encode(m.State(), cluster); err != nil {
		t.Fatal(err)
	}
	for i, service := range []string{"shop/unknown", "shop/svc0"} {
		facts := &intent.ClusterFacts{Kubernetes: &intent.KubernetesFacts{OtherServices: []string{service}}}
		status := intent.ClusterStatus{Cluster: cluster, Facts: &intent.FactsStatus{Digest: service, At: fleettest.Epoch.AddDate(0, 0, i), Facts: facts}}
		if err := m.Run(rules.Command{Kind: rules.Acknowledge, At: status.Facts.At, Acknowledgments: []intent.ClusterStatus{status}}); err != nil {
			t.Fatal(err)
		}
		if got, want := workloads.areOutdated(m.State(), cluster), service == "shop/svc0"; got != want {
			t.Errorf("with the Service %s, areOutdated is %t, want %t", service, got, want)
		}
	}
}
