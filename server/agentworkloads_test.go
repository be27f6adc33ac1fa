package server

import (
	"bytes"
	"slices"
	"strconv"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestWorkloadsFollowFacts checks that an agent is asked for a report, whose response carries the new list of
// workloads, after it has reported the Service of an app that is not placed on its cluster.
func TestWorkloadsFollowFacts(t *testing.T) {
	m, cluster := fleettest.Clusters(t, 2), fleettest.ClusterPath(1)
	m.MustApply(t, append(fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 0)), fleettest.ServiceOps(t, 0, 0)...)...)
	workloads := agentWorkloads{listFor: new(health.Cache).Watchlist}
	if _, err := workloads.update(m.State(), cluster, ""); err != nil {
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

// TestProbedPortsFollowFacts checks that a caller's agent is asked for a report when the serving cluster's agent
// starts or stops probing a port. The port may have become a TCP port, on which a probe would reach the app.
func TestProbedPortsFollowFacts(t *testing.T) {
	m, server, caller := fleettest.Clusters(t, 2), fleettest.ClusterPath(0), fleettest.ClusterPath(1)
	m.MustApply(t, append(fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 1)), fleettest.ServiceOps(t, 0, 0)...)...)
	workloads := agentWorkloads{listFor: new(health.Cache).Watchlist}
	for i, probes := range [][]intent.ProbeFacts{{{Port: intent.PortRef{Namespace: "shop", Service: "svc0", Port: 8080}}}, nil} {
		if _, err := workloads.update(m.State(), caller, ""); err != nil || workloads.areOutdated(m.State(), caller) {
			t.Fatalf("a new list is outdated: %v", err)
		}
		facts := &intent.FactsStatus{Digest: strconv.Itoa(i), At: fleettest.Epoch.AddDate(0, 0, i), Facts: &intent.ClusterFacts{Probes: probes}}
		if err := m.Run(rules.Command{Kind: rules.Acknowledge, At: facts.At, Acknowledgments: []intent.ClusterStatus{{Cluster: server, Facts: facts}}}); err != nil {
			t.Fatal(err)
		}
		if !workloads.areOutdated(m.State(), caller) {
			t.Errorf("the list is not outdated after the probes became %v", probes)
		}
	}
}

// TestWorkloadsBudget limits the hub's work for the reports of a manufacturer's agents.
func TestWorkloadsBudget(t *testing.T) {
	manufacturer := fleettest.Manufacturer{Plants: 30, Teams: 8, HasTrustDomains: true}
	st := fleettest.ApplyDocuments(t, state.New(), manufacturer.Documents())
	clusters := slices.Collect(st.List(intent.KindCluster, ""))
	var workloads *agentWorkloads
	digests := map[intent.Path]string{}
	reportAll := func() {
		for _, cluster := range clusters {
			list, err := workloads.update(st, cluster.Path, digests[cluster.Path])
			if err != nil {
				t.Fatal(err)
			} else if list != nil {
				digests[cluster.Path] = agentpb.Digest(list)
			}
		}
	}

	afterWrite := testing.AllocsPerRun(1, func() {
		workloads = &agentWorkloads{listFor: new(health.Cache).Watchlist}
		reportAll()
	})
	withoutWrite := testing.AllocsPerRun(1, reportAll)
	if n := float64(len(clusters)); afterWrite/n > 2800 || withoutWrite/n > 10 {
		t.Errorf("a report takes %.0f allocations after a write, and %.0f otherwise, but the budgets are 2,800 and 10", afterWrite/n, withoutWrite/n)
	}
}

// TestWorkloadsAreSentOnce checks that an agent receives its list until it reports the list's digest.
func TestWorkloadsAreSentOnce(t *testing.T) {
	m, cluster := fleettest.Clusters(t, 2), fleettest.ClusterPath(0)
	workloads := agentWorkloads{listFor: new(health.Cache).Watchlist}
	update := func(digest string) []byte {
		list, err := workloads.update(m.State(), cluster, digest)
		if err != nil {
			t.Fatal(err)
		}
		return list
	}

	first := update("none")
	if repeated := update("none"); first == nil || !bytes.Equal(first, repeated) {
		t.Errorf("after a lost response, the list is %s, want %s", repeated, first)
	}
	if list := update(agentpb.Digest(first)); list != nil {
		t.Errorf("an agent with the current list receives %s", list)
	}
	m.MustApply(t, append(fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 0)), fleettest.ServiceOps(t, 0, 0)...)...)
	if update(agentpb.Digest(first)) == nil {
		t.Error("the agent doesn't receive the new service")
	}
}
