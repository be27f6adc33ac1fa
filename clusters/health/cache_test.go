package health_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// newChain returns a healthy data center, cluster 0, with ten services, and shops that call all of them.
func newChain(t testing.TB, shops int) *fleettest.MemoryStore {
	m := fleettest.Clusters(t, 1)
	for i := 1; i <= shops; i++ {
		spec := fleettest.ClusterSpec(i)
		spec.TrustDomain = fmt.Sprintf("c%d.shops.example", i)
		m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(i), spec, "tier", "shop"))
	}
	group := fleettest.GroupSpec("shop", 0, 0)
	group.Placements[1] = intent.Placement{App: "client", Selector: &v1.Selector{MatchLabels: map[string]string{"tier": "shop"}}}
	m.MustApply(t, fleettest.GroupOps(t, 0, group)...)
	for i := range 10 {
		m.MustApply(t, fleettest.ServiceOps(t, 0, i)...)
	}
	var all []intent.ClusterStatus
	for i := range shops + 1 {
		all = append(all, report(fleettest.ClusterPath(i), healthyFacts(m.State(), fleettest.ClusterPath(i)), fleettest.Epoch)...)
	}
	acknowledge(t, m, all...)
	return m
}

// TestCache checks that cached results are updated when a cluster's facts, its peers' facts, the intents or the
// time change.
func TestCache(t *testing.T) {
	m, cache, now := newChain(t, 3), &health.Cache{}, fleettest.Epoch
	changeFacts := func(i int, change func(*intent.ClusterFacts)) {
		facts := healthyFacts(m.State(), fleettest.ClusterPath(i))
		change(facts)
		now = now.Add(time.Second)
		acknowledge(t, m, report(fleettest.ClusterPath(i), facts, now)...)
	}
	for _, step := range []struct {
		name   string
		change func()
		want   string
	}{
		{"all is well", func() {}, "[] [] [] []"},
		{"a shop's facts", func() { changeFacts(1, func(f *intent.ClusterFacts) { f.Meshes[0].DNSCapture = false }) }, "[] [DNSCapture] [] []"},
		{"a shop's root", func() { changeFacts(2, func(f *intent.ClusterFacts) { f.Kubernetes.Roots[0] = otherRoot }) }, "[] [DNSCapture] [RootCA] []"},
		{"the center's root", func() { changeFacts(0, func(f *intent.ClusterFacts) { f.Kubernetes.Roots[0] = otherRoot }) }, "[RootCA] [DNSCapture,RootCA] [] [RootCA]"},
		{"an intent", func() {
			client := fleettest.ClientSpec()
			client.ServiceAccount = "till"
			m.MustApply(t, fleettest.PutOp(t, fleettest.ServicePath(0, 3)+"/clients/c", client))
		}, "[RootCA] [DNSCapture,ServiceAccount,RootCA] [ServiceAccount] [ServiceAccount,RootCA]"},
		{"the reports get old", func() { now = now.Add(3 * time.Hour) }, "[Facts] [Facts] [Facts] [Facts]"},
		{"only the center reports", func() { changeFacts(0, func(*intent.ClusterFacts) {}) }, "[] [Facts] [Facts] [Facts]"},
	} {
		step.change()
		var got []string
		evaluator := health.NewEvaluator(m.State(), now, cache)
		for i := range 4 {
			got = append(got, "["+evaluator.Report(fleettest.ClusterPath(i), true).Condition("").Reason+"]")
		}
		if diff := cmp.Diff(step.want, strings.Join(got, " ")); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.name, diff)
		}
	}
}

// TestClasses checks that a cluster has the same watchlist and findings whether or not the cache already holds the
// results of similar clusters.
func TestClasses(t *testing.T) {
	withScope := func(scope v1.Scope) *fleettest.MemoryStore {
		m, spec := fleettest.Shops(t, fleettest.Chain{Shops: 9, HasGateways: true}), fleettest.ChainServiceSpec("local-0")
		spec.Scope = scope
		m.MustApply(t, fleettest.PutOp(t, fleettest.ChainService("local-0"), spec))
		return m
	}
	// The service leaves two shops, and the shops' callers are drained.
	draining := withScope(v1.ScopeRegion)
	group := fleettest.CopySpec(fleettest.ChainGroup, draining.State().Get(fleettest.ChainGroup).GroupSpec())
	group.Placements[0] = intent.Placement{App: "local-0", Clusters: []intent.ClusterRef{{ClusterProvider: "edge", Cluster: "shop-0"}}}
	draining.MustApply(t, fleettest.PutOp(t, fleettest.ChainGroup, group))

	fleets := map[string]*fleettest.MemoryStore{"local": withScope(v1.ScopeDefault), "region": withScope(v1.ScopeRegion), "fleet": withScope(v1.ScopeFleet), "draining": draining}
	for _, seed := range fleettest.FleetSeeds() {
		size := fleettest.FleetSize{Clusters: 20, Groups: 2, PerGroup: 3, Namespaces: 2}
		fleets[fmt.Sprint("seed ", seed)] = fleettest.RandomFleet(t, fleettest.SeededDice(seed), size, fleettest.NewTally()).Store
	}
	for name, m := range fleets {
		for o := range m.State().List(intent.KindCluster, "") { // each cluster has its own root, so its findings name a peer
			facts := &intent.ClusterFacts{Kubernetes: &intent.KubernetesFacts{Roots: []string{o.Path.Name()}}}
			acknowledge(t, m, report(o.Path, facts, fleettest.Epoch)...)
		}
		st, shared := m.State(), &health.Cache{}
		evaluate := func(cache *health.Cache, cluster intent.Path) []any {
			findings, _ := health.NewEvaluator(st, fleettest.Epoch, cache).Report(cluster, true).Findings("", readAll, readAll)
			return []any{cache.Watchlist(st, cluster), findings}
		}
		for o := range st.List(intent.KindCluster, "") {
			if diff := cmp.Diff(evaluate(&health.Cache{}, o.Path), evaluate(shared, o.Path)); diff != "" {
				t.Errorf("%s: %s (-alone +shared):\n%s", name, o.Path, diff)
			}
		}
	}
}

// TestCacheAcrossWrites checks that no write leaves a stale finding behind, although the facts stay the same.
func TestCacheAcrossWrites(t *testing.T) {
	m, shared := newChain(t, 2), &health.Cache{}
	center, service := fleettest.ClusterPath(0), fleettest.ServicePath(0, 3)
	facts := healthyFacts(m.State(), center)
	facts.Kubernetes.Namespaces[0].Injection = ""
	for _, w := range facts.Kubernetes.Workloads {
		w.Pods[0].ServiceAccount, w.Pods[0].AcceptsHBONE = "default", false
	}
	acknowledge(t, m, report(center, facts, fleettest.Epoch.Add(time.Second))...)

	record, spec := fleettest.ClusterSpec(0), fleettest.CopySpec(service, m.State().Get(service).ServiceSpec())
	record.Istio, spec.Ports[0].TargetPort = &v1.IstioInstall{Revision: "canary"}, 9090
	group := fleettest.CopySpec(service.Group(), m.State().Get(service.Group()).GroupSpec())
	group.ServiceAccounts = map[string]string{"server": "server"}
	evaluate := func(cache *health.Cache) []response.ClusterFinding {
		findings, _ := health.NewEvaluator(m.State(), fleettest.Epoch, cache).Report(center, true).Findings("", readAll, readAll)
		return findings
	}
	for _, step := range []struct {
		name      string
		ops       []intent.Op
		hasEffect bool
	}{
		{"a rule", []intent.Op{fleettest.PutOp(t, service+"/clients/c/rules/ap", fleettest.ClientRuleSpec("PUT"))}, false},
		{"a port", []intent.Op{fleettest.PutOp(t, service, spec)}, true},
		{"the cluster record", []intent.Op{fleettest.PutOp(t, center, record)}, true},
		{"a deleted service", []intent.Op{fleettest.RemoveOp(service)}, true},
		{"a service account", []intent.Op{fleettest.PutOp(t, service.Group(), group)}, true},
		{"no remote callers", []intent.Op{fleettest.RemoveOp(fleettest.ClusterPath(1)), fleettest.RemoveOp(fleettest.ClusterPath(2))}, true},
	} {
		before := evaluate(shared)
		m.MustApply(t, step.ops...)
		want := evaluate(nil)
		if diff := cmp.Diff(want, evaluate(shared)); diff != "" {
			t.Errorf("%s (-uncached +cached):\n%s", step.name, diff)
		}
		if cmp.Equal(before, want) == step.hasEffect {
			t.Errorf("%s: want an effect: %t, got the findings %v", step.name, step.hasEffect, want)
		}
	}
}

// BenchmarkReports measures the cost of evaluating facts for one status request in a fleet of 10,000 shops.
func BenchmarkReports(b *testing.B) {
	st := newChain(b, 10_000).State()
	pass := func(cache *health.Cache) {
		evaluator := health.NewEvaluator(st, fleettest.Epoch, cache)
		for o := range st.List(intent.KindCluster, "") {
			if found := evaluator.Report(o.Path, true).Condition(""); found.State != response.StateHealthy {
				b.Fatal(o.Path, found)
			}
		}
	}
	b.Run("after a write", func(b *testing.B) {
		for b.Loop() {
			pass(&health.Cache{})
		}
		text, _ := json.Marshal(st.Facts(fleettest.ClusterPath(1)).Facts)
		b.ReportMetric(float64(len(text)), "B/shop")
	})
	b.Run("idle", func(b *testing.B) {
		cache := &health.Cache{}
		pass(cache)
		for b.Loop() {
			pass(cache)
		}
	})
}

// BenchmarkWorkloads measures computing the response to an agent's report, for a shop with 500 services.
func BenchmarkWorkloads(b *testing.B) {
	m, cache := fleettest.NewMemoryStore(), &health.Cache{}
	chain := fleettest.Chain{Shops: 10, MoreServices: 500 - fleettest.LocalServices}
	m.MustApply(b, chain.Ops(b)...)
	shop := chain.ShopOp(b, 1).Path
	for b.Loop() {
		cache.Watchlist(m.State(), shop)
	}
}
