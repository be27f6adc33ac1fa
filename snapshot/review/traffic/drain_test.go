package traffic

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestDrains checks which writes close open connections, and to which services.
func TestDrains(t *testing.T) {
	store := fleettest.Clusters(t, 3)
	store.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 1))...)
	store.MustApply(t, fleettest.ServiceOps(t, 0, 0)...)
	web, db, tcp := fleettest.ServicePath(0, 0), fleettest.ServicePath(0, 1), fleettest.ServiceSpec(1)
	tcp.Protocol = "TCP"
	spread := fleettest.GroupSpec("shop", 0, 1)
	spread.Placements[1].Clusters = fleettest.ClusterRefs(1, 2)
	split := &v1.RouteSpec{Split: []v1.Split{{Weight: 100, Cluster: "edge/c0"}}}
	const byPolicy = ".shop.mesh.internal on c0 will be closed within 45 s, because the pods' policies change"
	for _, step := range []struct {
		name string
		op   intent.Op
		want []string
	}{
		{"another service", fleettest.PutOp(t, db, tcp), []string{"open connections to svc1" + byPolicy}},
		{"a client", fleettest.PutOp(t, db+"/clients/c", fleettest.ClientSpec()), []string{"open connections to svc1" + byPolicy}},
		{"a comment", fleettest.PutOp(t, db+"/clients/c", fleettest.ClientSpec(), "why", "because"), nil},
		{"another cluster for the client", fleettest.PutOp(t, fleettest.GroupPath(0), spread), nil},
		{"a split of requests", fleettest.PutOp(t, web+"/routes/r", split), nil},
		{"a split of connections", fleettest.PutOp(t, db+"/routes/r", split), []string{
			"open TCP connections to svc1.shop.mesh.internal on c0 will be closed within 45 s, because their routes change",
		}},
		{"a mode that no pod inherits", putRaw(t, resource.PeerAuthentication, "shop/mode", "spec: {mtls: {mode: PERMISSIVE}}"), nil},
		{"a policy of the mesh", putRaw(t, resource.AuthorizationPolicy, "istio-system/all", "spec: {}"), []string{
			"open connections to svc0" + byPolicy, "open connections to svc1" + byPolicy,
		}},
	} {
		old, next, changes := store.MustChange(t, step.op)
		var got []string
		for _, d := range effectsOf(t, old, next, changes).Drains {
			got = append(got, d.Text)
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.name, diff)
		}
	}
}

// TestClusterDrains checks which changes of a cluster record close all of the cluster's connections. None of them
// changes a call, or keeps it from being evaluated.
func TestClusterDrains(t *testing.T) {
	store := fleettest.Fleet(t, 2)
	put := func(i int, reports bool, edit func(*v1.ClusterSpec)) intent.Op {
		spec := fleettest.ClusterSpec(i)
		spec.ReportFailedCalls = new(reports)
		edit(spec)
		return fleettest.PutOp(t, fleettest.ClusterPath(i), spec)
	}
	nothing := func(*v1.ClusterSpec) {}
	noProbes := func(s *v1.ClusterSpec) { s.Probes = v1.ProbesDisabled }
	address := func(text string) func(*v1.ClusterSpec) {
		return func(s *v1.ClusterSpec) { s.FailedCallsAddress = text }
	}
	drain := func(clusters, reason string) []string {
		return []string{"open TCP connections of all sidecars and gateways on " + clusters + " will be closed within 45 s, because " + reason}
	}
	const moves = "the address for reports of failed calls changes"
	for _, step := range []struct {
		name string
		ops  []intent.Op
		want []string
	}{
		{"an unused address", []intent.Op{put(0, false, address("192.0.2.1:80"))}, nil},
		{"turned on", []intent.Op{put(0, true, nothing), put(1, true, nothing)}, drain("c0 and c1", "reportFailedCalls is turned on")},
		{"no probes", []intent.Op{put(0, true, noProbes)}, nil},
		{"the default address", []intent.Op{put(0, true, address("agent.istio-system.svc.cluster.local.:15019"))}, nil},
		{"another port", []intent.Op{put(0, true, address("agent.istio-system.svc.cluster.local.:80"))}, drain("c0", moves)},
		{"turned off", []intent.Op{put(0, false, nothing)}, drain("c0", "reportFailedCalls is turned off")},
		{"a new cluster", []intent.Op{put(2, true, nothing)}, nil},
		{"another cluster domain", []intent.Op{put(2, true, func(s *v1.ClusterSpec) { s.ClusterDomain = "k8s.local" })}, drain("c2", moves)},
		{"a deleted cluster", []intent.Op{fleettest.RemoveOp(fleettest.ClusterPath(2))}, nil},
	} {
		old, next, changes := store.MustChange(t, step.ops...)
		effects := effectsOf(t, old, next, changes)
		var got []string
		for _, d := range effects.Drains {
			got = append(got, d.Text)
		}
		for _, call := range effects.Traffic {
			got = append(got, call.Text)
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.name, diff)
		}
	}
}
