package snapshot

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestWriteRebuildsOnlyAffectedClusters checks that a write creates new snapshots only for the clusters that it
// affects. In the test's fleet, each cluster serves one group and calls the previous cluster's services.
func TestWriteRebuildsOnlyAffectedClusters(t *testing.T) {
	const clusters = 30
	m := largeFleet(t, 10*3*clusters, clusters)
	cache := newBuiltCache(m)
	in := fleettest.ServicePath(7, 3)
	policy := fleettest.ServiceSpec(3)
	policy.TrafficPolicy = &v1.TrafficPolicy{CircuitBreaking: &v1.CircuitBreaking{MaxConnections: 9}}
	moved := fleettest.ClusterSpec(7)
	moved.Gateways[0].Addresses = []string{"10.99.99.99"}
	removed := fleettest.ClusterSpec(7)
	removed.Gateways = nil
	for _, test := range []struct {
		write   string
		op      intent.Op
		changed []string // clusters with a new snapshot
		units   float64  // units generated, counted once per cluster; two groups of ten services have 44
	}{
		{"a client rule", fleettest.PutOp(t, in+"/clients/c/rules/ap", fleettest.ClientRuleSpec("POST")), []string{"edge/c7"}, 2},
		{"a traffic policy", fleettest.PutOp(t, in, policy), []string{"edge/c7", "edge/c8"}, 2},
		{"a deleted service", fleettest.RemoveOp(fleettest.ServicePath(7, 4)), []string{"edge/c7", "edge/c8"}, 0},
		{"a changed gateway address", fleettest.PutOp(t, fleettest.ClusterPath(7), moved), []string{"edge/c8"}, 40},
		{"a removed gateway", fleettest.PutOp(t, fleettest.ClusterPath(7), removed), []string{"edge/c7", "edge/c8"}, 40},
		{"cluster labels", fleettest.PutOp(t, fleettest.ClusterPath(9), fleettest.ClusterSpec(9), "tier", "shop"), nil, 0},
		{"a new cluster", fleettest.PutOp(t, fleettest.ClusterPath(clusters), fleettest.ClusterSpec(clusters)), []string{fmt.Sprint("edge/c", clusters)}, 0},
	} {
		before := snapshotsOf(m.State(), cache)
		counted := counters(t, cache.metrics)
		m.MustApply(t, test.op)
		cache.buildAll(m.State())
		var got []string
		for cluster, snap := range snapshotsOf(m.State(), cache) {
			if before[cluster] != snap {
				got = append(got, cluster.ClusterName())
			}
		}
		slices.Sort(got)
		if diff := cmp.Diff(test.changed, got); diff != "" {
			t.Errorf("%s: clusters with a new snapshot (-want +got):\n%s", test.write, diff)
		}
		now := counters(t, cache.metrics)
		if rebuilt := now["meshwright_snapshot_clusters_changed_total"] - counted["meshwright_snapshot_clusters_changed_total"]; int(rebuilt) != len(test.changed) {
			t.Errorf("%s: %v snapshots were rebuilt, want %d", test.write, rebuilt, len(test.changed))
		}
		if units := now["meshwright_snapshot_intents_built_total"] - counted["meshwright_snapshot_intents_built_total"]; units != test.units {
			t.Errorf("%s: %v intents were generated, want %v", test.write, units, test.units)
		}
	}
}

// snapshotsOf returns the snapshots of all clusters.
func snapshotsOf(st *state.State, cache *Cache) map[intent.Path]*Snapshot {
	out := map[intent.Path]*Snapshot{}
	for cluster := range st.List(intent.KindCluster, "") {
		out[cluster.Path] = cache.Snapshot(cluster.Path)
	}
	return out
}

// counters returns the metrics that count builds, by name.
func counters(t testing.TB, m *metrics) map[string]float64 {
	t.Helper()
	return metricstest.Values(t, m.units, m.rebuilt)
}

// TestWriteChangesOnlyAffectedTypes writes intents of every kind, and checks which types get a new version in
// which clusters. Only those types are pushed.
func TestWriteChangesOnlyAffectedTypes(t *testing.T) {
	m := largeFleet(t, 10*3*10, 10)
	for cluster, more := range map[int]v1.Gateway{
		7: {Name: "ingress", Role: v1.Ingress, Addresses: []string{"203.0.113.7"}}, 8: {Name: "egress", Role: v1.Egress},
	} {
		spec := fleettest.ClusterSpec(cluster)
		spec.Gateways = append(spec.Gateways, more)
		m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(cluster), spec))
	}
	cache := newBuiltCache(m)
	before := versionsOf(m.State(), cache)
	for _, test := range typeChangeTests(t) {
		m.MustApply(t, test.op)
		cache.buildAll(m.State())
		after := versionsOf(m.State(), cache)
		var got []string
		for is, version := range after {
			if before[is] != version {
				got = append(got, is)
			}
		}
		slices.Sort(got)
		if diff := cmp.Diff(test.changed, got); diff != "" {
			t.Errorf("%s: new versions (-want +got):\n%s", test.write, diff)
		}
		before = after
	}
}

// typeChangeTest is a write, and the types that it changes.
type typeChangeTest struct {
	write   string
	op      intent.Op
	changed []string // "cluster Kind" with a new version
}

// typeChangeTests returns writes in group 7, which runs on cluster 7 and is called from
// cluster 8. Each write builds on the ones before it.
func typeChangeTests(t *testing.T) []typeChangeTest {
	in, group := fleettest.ServicePath(7, 3), fleettest.GroupPath(7)
	rule := &v1.RouteSpec{Split: []v1.Split{{Weight: 100, Version: &v1.Version{Labels: map[string]string{"version": "v1"}}}}}
	denied := fleettest.ClientRuleSpec("GET")
	denied.Action = v1.Deny
	tokens := fleettest.ServiceSpec(3)
	tokens.JWT = []v1.JWTRule{{Issuer: "i", JWKSURI: "https://i.example/keys"}}
	exposed := *tokens
	exposed.Expose = &v1.Expose{Hosts: []string{"svc3.example.com"}}
	withoutMesh, headless := fleettest.ServiceSpec(5), fleettest.ServiceSpec(6)
	withoutMesh.Mesh = v1.MeshNone
	headless.Headless, headless.Ports[0].TargetPort = true, 80
	api := &v1.ExternalServiceSpec{App: "client", Host: "api.example.com", Port: 443, Protocol: "TLS"}
	through := *api
	through.EgressGateway = true
	scoped, spread := fleettest.GroupSpec("ns7", 7, 8), fleettest.GroupSpec("ns7", 7, 8)
	scoped.SidecarScope, spread.SidecarScope = true, true
	spread.Placements[1].Clusters = append(spread.Placements[1].Clusters, intent.ClusterRef{ClusterProvider: "edge", Cluster: "c2"})
	on := func(cluster string, kinds ...string) (out []string) {
		for _, kind := range kinds {
			out = append(out, cluster+" "+kind)
		}
		return out
	}
	return []typeChangeTest{
		{"a routing rule", fleettest.PutOp(t, in+"/routes/r", rule), slices.Concat(
			on("c7", "DestinationRule", "VirtualService"), on("c8", "DestinationRule", "VirtualService"))},
		{"a deleted routing rule", fleettest.RemoveOp(in + "/routes/r"), slices.Concat(
			on("c7", "DestinationRule", "VirtualService"), on("c8", "DestinationRule", "VirtualService"))},
		{"a DENY rule", fleettest.PutOp(t, in+"/clients/c/rules/never", denied), on("c7", "AuthorizationPolicy")},
		{"accepted tokens", fleettest.PutOp(t, in, tokens), on("c7", "RequestAuthentication")},
		{"external clients", fleettest.PutOp(t, in, &exposed), on("c7", "AuthorizationPolicy", "Gateway", "VirtualService")},
		{"no mesh", fleettest.PutOp(t, fleettest.ServicePath(7, 5), withoutMesh), slices.Concat(
			on("c7", "AuthorizationPolicy", "DestinationRule", "EnvoyFilter", "Gateway", "NetworkPolicy", "PeerAuthentication", "Service"),
			on("c8", "DestinationRule", "EndpointSlice", "EnvoyFilter", "Service", "ServiceEntry", "VirtualService"))},
		{"headless", fleettest.PutOp(t, fleettest.ServicePath(7, 6), headless), on("c7", "AuthorizationPolicy", "DestinationRule", "EnvoyFilter")},
		{"an external service", fleettest.PutOp(t, group+"/external-services/o", api), on("c8", "ServiceEntry")},
		{"an external service through the egress gateway", fleettest.PutOp(t, group+"/external-services/o", &through), on("c8", "AuthorizationPolicy", "DestinationRule", "Gateway", "ServiceEntry", "VirtualService")},
		{"a deleted external service", fleettest.RemoveOp(group + "/external-services/o"), on("c8", "AuthorizationPolicy", "DestinationRule", "Gateway", "ServiceEntry", "VirtualService")},
		{"an Istio resource", fleettest.PutOp(t, group+"/istio-resources/r", fleettest.IstioResourceSpec("r", 2)), on("c2", "VirtualService")},
		{"a deleted Istio resource", fleettest.RemoveOp(group + "/istio-resources/r"), on("c2", "VirtualService")},
		{"a Sidecar", fleettest.PutOp(t, fleettest.GroupPath(7), scoped), slices.Concat(on("c7", "Sidecar"), on("c8", "Sidecar"))},
		{"another cluster for clients", fleettest.PutOp(t, fleettest.GroupPath(7), spread), on("c2", "DestinationRule", "EndpointSlice", "EnvoyFilter", "Namespace", "Service", "ServiceEntry", "Sidecar", "VirtualService")},
		{"a deleted service", fleettest.RemoveOp(fleettest.ServicePath(7, 4)), slices.Concat(
			on("c2", "DestinationRule", "EnvoyFilter", "ServiceEntry", "Sidecar", "VirtualService"),
			on("c7", "AuthorizationPolicy", "DestinationRule", "EnvoyFilter", "Gateway", "PeerAuthentication"),
			on("c8", "DestinationRule", "EnvoyFilter", "ServiceEntry", "Sidecar", "VirtualService"))},
	}
}

// versionsOf returns the versions of all types of all clusters, by "cluster Kind".
func versionsOf(st *state.State, cache *Cache) map[string]string {
	out := map[string]string{}
	for cluster := range st.List(intent.KindCluster, "") {
		snap := cache.Snapshot(cluster.Path)
		for id := range resource.TypeCount {
			if id != resource.KubernetesGateway { // its kind has the same name as Istio's Gateway
				out[cluster.Path.Segment(4)+" "+resource.Types[id].Kind] = snap.Resources(id).Version()
			}
		}
	}
	return out
}

// TestMirrorFollowsReachability checks that calls are mirrored to another service only while the callers are
// clients of that service and can reach it, regardless of which change makes that true or false.
func TestMirrorFollowsReachability(t *testing.T) {
	m := fleettest.Fleet(t, 3) // in0 is served on c0 and called on c1
	mirrored, other := fleettest.ServicePath(0, 0), fleettest.ServicePath(0, 2)
	spec := fleettest.GroupSpec("shop", 0, 1)
	spec.Placements = append(spec.Placements, intent.Placement{App: "other", Clusters: []intent.ClusterRef{{ClusterProvider: "edge", Cluster: "c2"}}})
	in := fleettest.ServiceSpec(2)
	in.App = "other"
	m.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(0), spec))
	m.MustApply(t, fleettest.PutOp(t, other, in))
	m.MustApply(t, fleettest.PutOp(t, mirrored+"/routes/copy", &v1.RouteSpec{Mirror: &v1.Mirror{Service: other.Name()}}))
	cache := newBuiltCache(m)
	isMirrored := func() bool {
		for o := range cache.Snapshot(fleettest.ClusterPath(1)).Objects() {
			if o.Type.ID != resource.VirtualService || !slices.Contains(o.Origins, mirrored) {
				continue
			}
			spec, err := o.Spec()
			if err != nil {
				t.Fatal(err)
			}
			if spec.(*networking.VirtualService).Http[0].Mirror != nil {
				return true
			}
		}
		return false
	}
	if isMirrored() {
		t.Error("calls are mirrored to a service that the callers don't know")
	}
	lost := fleettest.ClusterSpec(2)
	lost.Gateways = nil
	for _, step := range []struct {
		ops  []intent.Op
		want bool
	}{
		{[]intent.Op{fleettest.PutOp(t, other+"/clients/c", fleettest.ClientSpec())}, true},
		{[]intent.Op{fleettest.RemoveOp(fleettest.ClusterPath(2)), fleettest.PutOp(t, fleettest.ClusterPath(2), lost)}, false},
		{[]intent.Op{fleettest.PutOp(t, fleettest.ClusterPath(2), fleettest.ClusterSpec(2))}, true},
		{[]intent.Op{fleettest.RemoveOp(other + "/clients/c")}, false},
	} {
		old, next, changes := m.MustChange(t, step.ops...)
		cache.buildAll(m.State())
		if isMirrored() != step.want {
			t.Errorf("after %s, calls are mirrored: %v", step.ops[0].Path, !step.want)
		}
		diff, err := diff.New(old, next, changes).Preview(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(diff.Clusters, func(c response.ClusterDiff) bool { return c.Cluster == "edge/c1" }) {
			t.Errorf("the preview of %s says nothing of the caller's cluster", step.ops[0].Path)
		}
	}
}

// TestSharedNamespaceHasOneOwner checks that when groups share a namespace, exactly one group owns the
// Namespace and exactly one owns the Sidecar. Ownership must pass to the next group when the owner is deleted
// or no longer requests the object.
func TestSharedNamespaceHasOneOwner(t *testing.T) {
	m := fleettest.Fleet(t, 2)
	scoped := func(namespace string, scope bool) *intent.GroupSpec {
		spec := fleettest.GroupSpec(namespace, 0, 0)
		spec.SidecarScope = scope
		return spec
	}
	m.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(0), scoped("shop", true)))
	m.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(1), scoped("shop", true)), fleettest.PutOp(t, fleettest.GroupPath(2), scoped("shop", true)))
	cache := newWatchedCache(m)
	step := func(what string, namespaceOwner, sidecarOwner int, ops ...intent.Op) {
		t.Helper()
		if len(ops) > 0 {
			m.MustApply(t, ops...)
		}
		cache.buildAll(m.State())
		fresh := newBuiltCache(m)
		if diff := cmp.Diff(describeSnapshot(fresh.Snapshot(fleettest.ClusterPath(0))), describeSnapshot(cache.Snapshot(fleettest.ClusterPath(0)))); diff != "" {
			t.Errorf("%s (-built at once +kept current):\n%s", what, diff)
		}
		for id, owner := range map[resource.TypeID]int{resource.Namespace: namespaceOwner, resource.Sidecar: sidecarOwner} {
			var got, want []intent.Path
			for o := range cache.Snapshot(fleettest.ClusterPath(0)).Resources(id).All() {
				got = append(got, o.Origins[0])
			}
			if owner >= 0 {
				want = append(want, fleettest.GroupPath(owner))
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s: groups with a %s (-want +got):\n%s", what, resource.Types[id].Kind, diff)
			}
		}
	}
	step("three groups ask for a Sidecar", 0, 0)
	step("the first no longer asks", 0, 1, fleettest.PutOp(t, fleettest.GroupPath(0), scoped("shop", false)))
	step("the second is deleted", 0, 2, fleettest.RemoveOp(fleettest.GroupPath(1)))
	step("the first is deleted", 2, 2, fleettest.RemoveOp(fleettest.GroupPath(0)))
	step("the first is created again", 0, 2, fleettest.PutOp(t, fleettest.GroupPath(0), scoped("shop", false)))
	step("the last is deleted", 0, -1, fleettest.PutOp(t, fleettest.GroupPath(0), scoped("shop", false)), fleettest.RemoveOp(fleettest.GroupPath(2)))
}

// TestSidecarFollowsOtherGroups checks that a Sidecar is updated when its clients call services in other groups
// and those services change, and when other groups in its namespace change.
func TestSidecarFollowsOtherGroups(t *testing.T) {
	m := fleettest.Fleet(t, 2)
	scoped := fleettest.GroupSpec("shop", 0, 0)
	scoped.SidecarScope = true
	m.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(0), scoped), fleettest.PutOp(t, fleettest.GroupPath(1), scoped), fleettest.PutOp(t, fleettest.GroupPath(2), fleettest.GroupSpec("bank", 1, 1)))
	m.MustApply(t, fleettest.ServiceOps(t, 2, 2)...)
	cache := newWatchedCache(m)
	hosts := func() []any {
		cache.buildAll(m.State())
		for o := range cache.Snapshot(fleettest.ClusterPath(0)).Resources(resource.Sidecar).All() {
			manifest, err := o.Manifest()
			if err != nil {
				t.Fatal(err)
			}
			return manifest["spec"].(map[string]any)["egress"].([]any)[0].(map[string]any)["hosts"].([]any)
		}
		return nil
	}
	want := []any{"*/svc0.shop.mesh.internal", "./svc0.shop.svc.cluster.local", "istio-system/*"}
	if diff := cmp.Diff(want, hosts()); diff != "" {
		t.Errorf("at first (-want +got):\n%s", diff)
	}
	client := fleettest.ClientSpec()
	client.Group = &intent.GroupRef{Project: "p", Group: "g1"}
	m.MustApply(t, fleettest.PutOp(t, fleettest.ServicePath(2, 2)+"/clients/c", client))
	want = []any{"*/svc0.shop.mesh.internal", "./svc0.shop.svc.cluster.local", "./svc2.bank.mesh.internal", "./svc2.bank.svc.cluster.local", "istio-system/*"}
	if diff := cmp.Diff(want, hosts()); diff != "" {
		t.Errorf("with a client of another group (-want +got):\n%s", diff)
	}
	m.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(2), fleettest.GroupSpec("bank", 0, 1)))
	want = []any{"*/svc0.shop.mesh.internal", "*/svc2.bank.mesh.internal", "./svc0.shop.svc.cluster.local", "bank/svc2.bank.svc.cluster.local", "istio-system/*"}
	if diff := cmp.Diff(want, hosts()); diff != "" {
		t.Errorf("with the service on this cluster (-want +got):\n%s", diff)
	}
	m.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(1), fleettest.GroupSpec("shop", 1, 1)))
	want = []any{"*/svc0.shop.mesh.internal", "./svc0.shop.svc.cluster.local", "istio-system/*"}
	if diff := cmp.Diff(want, hosts()); diff != "" {
		t.Errorf("with the client's group on another cluster (-want +got):\n%s", diff)
	}
}

// TestPatternFollowsClusters uses a chain whose data centers allow shops by a trust domain pattern. It checks
// which cluster record writes change the data centers' snapshots. The other shops' snapshots must not change.
func TestPatternFollowsClusters(t *testing.T) {
	chain := fleettest.Chain{Shops: 16, HasTrustDomains: true}
	m := fleettest.Shops(t, chain)
	cache, other := newBuiltCache(m), intent.ClusterPath("edge", "other")
	put := func(path intent.Path, domain string, labels ...string) intent.Op {
		return fleettest.PutOp(t, path, &v1.ClusterSpec{TrustDomain: domain, MeshCA: v1.CAFromHub}, labels...)
	}
	for _, step := range []struct {
		write    string
		op       intent.Op
		isChange bool
	}{
		{"a new shop", chain.ShopOp(t, 16), false},
		{"a deleted shop", fleettest.RemoveOp(fleettest.ShopPath(16)), true},
		{"its successor", put(fleettest.ShopPath(16), "shop-16-2.example", "tier", "shop"), false},
		{"a deleted successor", fleettest.RemoveOp(fleettest.ShopPath(16)), true},
		{"a shop that regains its trust domain", put(fleettest.ShopPath(16), "", "tier", "shop"), true},
		{"another trust domain of a shop", put(fleettest.ShopPath(5), "shop-50.example", "tier", "shop"), true},
		{"an unrelated cluster", put(other, "other.example"), false},
		{"a trust domain that matches", put(other, "shop-99.example"), true},
		{"an excluded cluster that becomes a shop", put(other, "", "tier", "shop"), true},
		{"a shop that loses its label", put(other, ""), true},
		{"a deleted exclusion", fleettest.RemoveOp(other), false},
		{"a new exclusion", put(other, "shop-ulm.example"), true},
		{"a shop that does not match", put(fleettest.ShopPath(17), "shop.example", "tier", "shop"), true},
	} {
		before := snapshotsOf(m.State(), cache)
		m.MustApply(t, step.op)
		cache.buildAll(m.State())
		for cluster, snap := range snapshotsOf(m.State(), cache) {
			want := step.isChange && strings.HasPrefix(cluster.Name(), "dc-")
			if got := before[cluster] != snap; got != want && cluster != step.op.Path {
				t.Errorf("%s: %s has a new snapshot: %t, want %t", step.write, cluster.ClusterName(), got, want)
			}
		}
	}
}
