package health_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

func share(weight int, version string) v1.Split {
	return v1.Split{Weight: weight, Version: &v1.Version{Labels: map[string]string{"version": version}}}
}

func withSplit(t *testing.T, shares ...v1.Split) func(*intents) {
	return func(i *intents) {
		i.more = append(i.more, fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/routes/canary", &v1.RouteSpec{Split: shares}))
	}
}

func removeCanary(facts *intent.ClusterFacts) {
	for i, w := range facts.Kubernetes.Workloads {
		if w.Workload.Service == "svc0" {
			facts.Kubernetes.Workloads[i].MissingVersions = []string{"version=v2"}
		}
	}
}

func failingCallsOf(pods intent.Pods, reason intent.FailureReason) []intent.FailedCallFacts {
	return persistent(intent.FailedCallKey{Reporter: pods, Reason: reason, Host: "svc0.shop.mesh.internal", Port: 8080})
}

func TestMissingVersions(t *testing.T) {
	canary := withSplit(t, share(90, "v1"), share(10, "v2"))
	missing := func(e *evidence) { removeCanary(e.server) }
	failing := func(reason intent.FailureReason) func(*evidence) {
		return func(e *evidence) {
			removeCanary(e.server)
			e.client.FailedCalls = failingCallsOf(clientPods, reason)
		}
	}
	onBoth := func(i *intents) {
		i.group.Placements[0].Clusters = fleettest.ClusterRefs(0, 1)
		i.service.Scope = v1.ScopeFleet
	}
	pinned := share(10, "v2")
	pinned.Cluster = "edge/c1"

	checkEvidence(t, "testdata/versions.txt", []evidenceCase{
		{"a version has no pods", canary, missing},
		{"a caller in another cluster fails", canary, failing("NoConnection")},
		{"the caller fails in another way", canary, failing("NoRoute")},
		{"another server has the version", func(i *intents) { onBoth(i); canary(i) }, failing("NoEndpoint")},
		{"only a farther server has the version", func(i *intents) { onBoth(i); withSplit(t, share(100, "v2"))(i) }, func(e *evidence) { removeCanary(e.client) }},
		{"the version is pinned to another server", func(i *intents) { onBoth(i); withSplit(t, share(90, "v1"), pinned)(i) }, missing},
		{"the route was corrected after the report", withSplit(t, share(100, "v1")), missing},
		{"all versions have pods", canary, func(e *evidence) { e.client.FailedCalls = failingCallsOf(clientPods, "NoConnection") }},
	})
}

// TestWatchedVersions checks that only a serving cluster looks for versions.
func TestWatchedVersions(t *testing.T) {
	st := newStore(t, withSplit(t, share(90, "v1"), share(10, "v2"))).State()
	w := intent.Workload{Namespace: "shop", Selector: "app=server0", Service: "svc0"}
	for i, want := range [][]intent.WorkloadVersion{{{Workload: w, Labels: "version=v1"}, {Workload: w, Labels: "version=v2"}}, nil} {
		if diff := cmp.Diff(want, new(health.Cache).Watchlist(st, fleettest.ClusterPath(i)).Versions); diff != "" {
			t.Errorf("cluster %d (-want +got):\n%s", i, diff)
		}
	}
}

// TestVersionsOfAnotherProject checks that a client in another project learns the cause, but not the routes and versions.
func TestVersionsOfAnotherProject(t *testing.T) {
	service := fleettest.ServicePath(0, 0)
	cluster := fleettest.ClusterPath(0)
	m := newStore(t, func(i *intents) {
		client := fleettest.ClientSpec()
		client.Group = &intent.GroupRef{Project: "q", Group: "g0"}
		i.more = []intent.Op{
			fleettest.PutOp(t, client.Group.Path(), fleettest.GroupSpec("office", 0, 0)),
			fleettest.PutOp(t, service+"/clients/office", client),
		}
		withSplit(t, share(90, "v1"), share(10, "v2"))(i)
	})
	facts := healthyFacts(m.State(), cluster)
	facts.FailedCalls = failingCallsOf(intent.Pods{Namespace: "office", Selector: "app=client"}, "NoEndpoint")
	removeCanary(facts)
	acknowledge(t, m, report(cluster, facts, fleettest.Epoch)...)

	st := m.State()
	canRead := func(p intent.Path) bool { return !p.IsWithin(service.Project()) }
	canSee := func(_ intent.Path, paths ...intent.Path) bool { return len(paths) == 0 || canRead(paths[0]) }
	examiner := &health.CallExaminer{State: st, CanSee: canSee, Report: func(p intent.Path) *health.Report { return reportOf(st, p) }}
	explanation, err := why.Explain(t.Context(), why.QueryContext{
		State: st, CanSee: canSee, Examine: examiner.Examine,
		Confirmed: func(...intent.Path) map[intent.Path]why.Confirmation {
			return map[intent.Path]why.Confirmation{cluster: {Revision: st.Revision()}}
		},
	}, why.Question{Client: "q/g0/client", Service: service, Cluster: cluster})
	if err != nil {
		t.Fatal(err)
	}
	findings, _ := reportOf(st, cluster).Findings("", canRead, canRead)
	for _, answer := range []any{explanation, findings} {
		data, err := json.Marshal(answer)
		text := string(data)
		isLeaked := strings.Contains(text, "version=") || strings.Contains(text, "canary")
		if err != nil || isLeaked || !strings.Contains(text, "a version that has no pods") {
			t.Errorf("got %s, %v, want the cause without details", text, err)
		}
	}
}
