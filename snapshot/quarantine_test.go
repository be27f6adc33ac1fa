package snapshot

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

func toggleQuarantine(t *testing.T, m *fleettest.MemoryStore, cluster intent.Path) {
	t.Helper()
	change := &rules.QuarantineChange{Cluster: cluster, IsRelease: m.State().IsShutOut(cluster)}
	if err := m.Run(rules.Command{Kind: rules.Quarantine, At: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), Quarantine: change}); err != nil {
		t.Fatal(err)
	}
}

// TestQuarantineReachesAllClusters quarantines and releases clusters in random fleets. The cache must rebuild
// every affected cluster, and a quarantined cluster must have no objects.
func TestQuarantineReachesAllClusters(t *testing.T) {
	const clusters = 7
	for _, seed := range fleettest.FleetSeeds() {
		roll := fleettest.SeededDice(seed)
		m := fleettest.RandomFleet(t, roll, fleettest.FleetSize{Clusters: clusters, Groups: 3, PerGroup: 3, Namespaces: 2}, fleettest.NewTally()).Store
		cache := newBuiltCache(m)
		first, second := fleettest.ClusterPath(roll("first", clusters)), fleettest.ClusterPath(roll("second", clusters))
		for _, path := range []intent.Path{first, second, first} {
			toggleQuarantine(t, m, path)
			cache.buildAll(m.State())
			fresh := newBuiltCache(m)
			for cluster := range m.State().List(intent.KindCluster, "") {
				want, got := fresh.Snapshot(cluster.Path), cache.Snapshot(cluster.Path)
				if diff := cmp.Diff(describeSnapshot(want), describeSnapshot(got)) + cmp.Diff(want.Problems(""), got.Problems("")); diff != "" {
					t.Fatalf("fleet-seed=%d: %s after a change of %s (-built at once +kept current):\n%s", seed, cluster.Path, path, diff)
				}
				if n := got.Summary().Len(); cluster.IsQuarantined() && n > 0 {
					t.Fatalf("fleet-seed=%d: the quarantined %s has %d objects", seed, cluster.Path, n)
				}
			}
		}
	}
}

// TestQuarantineReachesSplits checks that a calling cluster reports a problem if a traffic split gives a share
// to a quarantined cluster, even if that cluster is outside the caller's scope.
func TestQuarantineReachesSplits(t *testing.T) {
	m := fleettest.Clusters(t, 2)
	for i, region := range []string{"north", "south"} {
		spec := fleettest.ClusterSpec(i)
		spec.Region = region
		m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(i), spec))
	}
	group, service := fleettest.GroupSpec("shop", 0, 0), fleettest.ServiceSpec(0)
	group.Placements[0].Clusters, service.Scope = fleettest.ClusterRefs(0, 1), v1.ScopeRegion
	rule := &v1.RouteSpec{Split: []v1.Split{{Weight: 50, Cluster: "edge/c0"}, {Weight: 50, Cluster: "edge/c1"}}}
	m.MustApply(t, append(fleettest.GroupOps(t, 0, group), fleettest.ServiceOps(t, 0, 0)...)...)
	m.MustApply(t, fleettest.PutOp(t, fleettest.ServicePath(0, 0), service), fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/routes/r", rule))
	cache := newBuiltCache(m)
	for _, want := range []int{1, 0} {
		toggleQuarantine(t, m, fleettest.ClusterPath(1))
		cache.buildAll(m.State())
		if got := cache.Snapshot(fleettest.ClusterPath(0)).Problems(""); len(got) != want {
			t.Errorf("the problems are %v, want %d", got, want)
		}
	}
}

// TestQuarantineOfOnlyClientCluster checks that a service has no problem while its client's only cluster is
// quarantined, and that it has one if the client's app has no placement at all.
func TestQuarantineOfOnlyClientCluster(t *testing.T) {
	for _, clientGroup := range []int{0, 1} {
		m, client := fleettest.Fleet(t, 2), fleettest.ClientSpec()
		if clientGroup == 1 {
			client.Group = &intent.GroupRef{Project: "p", Group: "g1"}
			m.MustApply(t, fleettest.GroupOps(t, 1, fleettest.GroupSpec("other", 0, 1))...)
			m.MustApply(t, fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/c", client))
		}
		cache := newBuiltCache(m)
		expect := func(when string, want int) {
			t.Helper()
			cache.buildAll(m.State())
			if got := cache.Snapshot(fleettest.ClusterPath(0)).Problems(""); len(got) != want {
				t.Errorf("client in group %d, %s: the problems are %v, want %d", clientGroup, when, got, want)
			}
		}
		toggleQuarantine(t, m, fleettest.ClusterPath(1))
		expect("during the quarantine", 0)

		path := fleettest.GroupPath(clientGroup)
		placed := *m.State().Get(path).GroupSpec()
		unplaced := placed
		unplaced.Placements = placed.Placements[:1]
		m.MustApply(t, fleettest.PutOp(t, path, &unplaced))
		expect("without a placement", 1)
		m.MustApply(t, fleettest.PutOp(t, path, &placed))
		expect("with the placement again", 0)
	}
}

// TestQuarantineReachesSharedName checks that a cluster's DNS record indicates whether another cluster
// publishes the same name, even for a different service.
func TestQuarantineReachesSharedName(t *testing.T) {
	m := fleettest.Clusters(t, 3)
	for i, prefix := range []string{"/cart", "/search"} {
		spec, service := fleettest.ClusterSpec(i), fleettest.ServiceSpec(i)
		spec.DNS = &v1.DNSZone{Provider: "external-dns", Zone: "shop.example"}
		spec.Gateways = append(spec.Gateways, v1.Gateway{Name: "ingressgateway", Role: v1.Ingress, Addresses: []string{"203.0.113.1"}})
		service.Expose = &v1.Expose{Hosts: []string{"www.shop.example"}, PathPrefix: prefix}
		m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(i), spec))
		group := fleettest.GroupSpec("shop", i, i)
		group.Placements[0].Clusters = fleettest.ClusterRefs(i, 2) // use two clusters, because an app that loses its last cluster is rebuilt everywhere
		m.MustApply(t, append(fleettest.GroupOps(t, i, group), fleettest.PutOp(t, fleettest.ServicePath(i, i), service))...)
	}
	cache := newBuiltCache(m)
	for _, want := range []bool{false, true} {
		toggleQuarantine(t, m, fleettest.ClusterPath(1))
		cache.buildAll(m.State())
		got := false
		for o := range cache.Snapshot(fleettest.ClusterPath(0)).Objects() {
			got = got || strings.Contains(string(o.Encoded), "setIdentifier")
		}
		if got != want {
			t.Errorf("the record has a setIdentifier: %t, want %t", got, want)
		}
	}
}

// TestQuarantineLeavesPatterns checks that a data center excludes a quarantined shop from its trust domain
// pattern.
func TestQuarantineLeavesPatterns(t *testing.T) {
	m := fleettest.Shops(t, fleettest.Chain{Shops: 9, HasTrustDomains: true})
	cache := newBuiltCache(m)
	countExclusions := func() (n int) {
		cache.buildAll(m.State())
		for o := range cache.Snapshot(fleettest.DataCenterPath(0)).Objects() {
			if o.Type.ID == resource.AuthorizationPolicy && strings.Contains(string(o.Encoded), "shop-*") {
				n += strings.Count(string(o.Encoded), "shop-2.*")
			}
		}
		return n
	}
	for _, want := range []int{fleettest.CentralServices, 0} {
		toggleQuarantine(t, m, fleettest.ShopPath(2))
		if got := countExclusions(); got != want {
			t.Errorf("%d policies with the pattern except the shop, want %d", got, want)
		}
	}
}

// TestQuarantineLeavesNames checks how a quarantine affects the clusters that an external name points to, and
// the clusters that a draining route keeps.
func TestQuarantineLeavesNames(t *testing.T) {
	m := fleettest.Clusters(t, 4)
	for i, address := range []string{"203.0.113.1", "203.0.113.2"} {
		spec := fleettest.ClusterSpec(i)
		spec.DNS = &v1.DNSZone{Provider: v1.ProviderRFC2136}
		spec.Gateways = append(spec.Gateways, v1.Gateway{Name: "ingressgateway", Role: v1.Ingress, Addresses: []string{address}})
		m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(i), spec))
	}
	place := func(servers ...int) *intent.GroupSpec {
		spec := fleettest.GroupSpec("shop", 0, 3)
		spec.Placements[0].Clusters = fleettest.ClusterRefs(servers...)
		return spec
	}
	service := fleettest.ServiceSpec(0)
	service.Expose = &v1.Expose{Hosts: []string{"shop.example"}}
	m.MustApply(t, append(fleettest.GroupOps(t, 0, place(0, 1, 2)), append(fleettest.ServiceOps(t, 0, 0), fleettest.PutOp(t, fleettest.ServicePath(0, 0), service))...)...)
	if err := m.Run(rules.Command{Kind: rules.Acknowledge, Acknowledgments: []intent.ClusterStatus{{Cluster: fleettest.ClusterPath(3), Types: map[string]intent.Acknowledgment{"t": {Version: "v"}}}}}); err != nil {
		t.Fatal(err)
	}
	m.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(0), place(0, 1)))
	describe := func() (out []string) {
		st := m.State()
		records, _ := plan.DNSRecords(st, "shop.example")
		out = records[0].Targets
		for o := range st.List(intent.KindDrainingRoute, "") {
			r := o.DrainingRouteSpec()
			for _, cluster := range append(topology.FormerServers(st, r), topology.DrainingRouteCallers(st, r)...) {
				out = append(out, cluster.Name())
			}
		}
		return out
	}
	for _, step := range []struct {
		cluster int
		want    string
	}{{3, "203.0.113.1 203.0.113.2 c2"}, {3, "203.0.113.1 203.0.113.2 c2 c3"}, {0, "203.0.113.2 c2 c3"}, {2, "203.0.113.2"}} {
		toggleQuarantine(t, m, fleettest.ClusterPath(step.cluster))
		if got := strings.Join(describe(), " "); got != step.want {
			t.Errorf("after a change of c%d: %s, want %s", step.cluster, got, step.want)
		}
	}
}

// TestQuarantineAtOpenService checks that an open service has no policy until a cluster is stolen, and that
// new shops don't change that policy.
func TestQuarantineAtOpenService(t *testing.T) {
	chain := fleettest.Chain{Shops: 9, HasTrustDomains: true}
	m, open := fleettest.Shops(t, chain), fleettest.ChainServiceSpec("central-0")
	open.Authorization = "open"
	m.MustApply(t, fleettest.PutOp(t, fleettest.ChainService("central-0"), open))
	cache := newBuiltCache(m)
	expect := func(when, want string) {
		t.Helper()
		cache.buildAll(m.State())
		var got []string
		for o := range cache.Snapshot(fleettest.DataCenterPath(0)).Objects() {
			if strings.Contains(o.Name, "quarantine") {
				got = append(got, regexp.MustCompile(`shop-[-.\d]*\*`).FindAllString(string(o.Encoded), -1)...)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s the policy has the prefixes %q, want %q", when, got, want)
		}
	}
	run := func(change rules.QuarantineChange) {
		t.Helper()
		change.Cluster = fleettest.ShopPath(2)
		if err := m.Run(rules.Command{Kind: rules.Quarantine, Quarantine: &change}); err != nil {
			t.Fatal(err)
		}
	}

	run(rules.QuarantineChange{IsRetirement: true})
	expect("after a retirement", "")
	run(rules.QuarantineChange{IsRelease: true})
	run(rules.QuarantineChange{})
	expect("after a quarantine", "shop-* shop-2.*")
	run(rules.QuarantineChange{IsRelease: true})
	expect("after a release", "")
	run(rules.QuarantineChange{})
	run(rules.QuarantineChange{IsRelease: true, NeedsNewTrustDomain: true})
	expect("with a successor", "shop-* shop-2.*")

	before := cache.Snapshot(fleettest.DataCenterPath(0))
	m.MustApply(t, chain.ShopOp(t, 9))
	if cache.buildAll(m.State()); cache.Snapshot(fleettest.DataCenterPath(0)) != before {
		t.Error("a new shop has changed the data center")
	}
}
