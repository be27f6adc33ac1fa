package effect

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

func effectsOf(t testing.TB, old, next *state.State, changes []state.Change) *response.Preview {
	t.Helper()
	var p response.Preview
	if err := AddEffects(t.Context(), &p, diff.New(old, next, changes), nil); err != nil {
		t.Fatal(err)
	}
	return &p
}

// chainShapes are the retail chain configurations that the tests cover.
var chainShapes = []fleettest.Chain{{}, {HasGateways: true}, {HasGateways: true, HasTrustDomains: true}}

func readOnlyOp(t testing.TB, service, client string) intent.Op {
	return fleettest.PutOp(t, fleettest.ChainService(service)+intent.Path("/clients/"+client+"/rules/read"), fleettest.ClientRuleSpec("GET"))
}

// TestChainEffects makes writes to a chain of shops, and compares the description of each write's effects with
// testdata/chain.txt.
func TestChainEffects(t *testing.T) {
	chain := fleettest.Chain{Shops: 300, HasGateways: true}
	store := fleettest.Shops(t, chain)
	client := func(service, app string) intent.Op {
		spec := &intent.ClientSpec{App: app, Labels: map[string]string{"app": app}, ServiceAccount: app, Namespaces: []string{}, CIDRs: []string{}}
		return fleettest.PutOp(t, fleettest.ChainService(service)+intent.Path("/clients/"+app), spec)
	}
	var got strings.Builder
	for _, step := range []struct {
		name string
		op   intent.Op
	}{
		{"a client in each shop", client("local-0", "local-9")},
		{"a client rule", readOnlyOp(t, "local-0", "local-9")},
		{"the shops call the center", client("central-0", "local-9")},
		{"the center calls the shops", client("local-5", "central-0")},
		{"per-cluster names", traffictest.ScopeOp(t, "local-5", "", true)},
		{"scope cluster", traffictest.ScopeOp(t, "local-5", v1.ScopeCluster, false)},
		{"scope fleet", traffictest.ScopeOp(t, "local-1", v1.ScopeFleet, false)},
		{"a shop loses its gateway", fleettest.Chain{}.ShopOp(t, 7)},
		{"a client of the whole fleet", client("local-1", "local-9")},
		{"scope region", traffictest.ScopeOp(t, "local-1", v1.ScopeRegion, false)},
	} {
		old, next, changes := store.MustChange(t, step.op)
		p := effectsOf(t, old, next, changes)
		fmt.Fprintln(&got, step.name)
		for _, c := range p.Traffic {
			fmt.Fprintln(&got, " ", c.Text)
		}
		for _, d := range p.Drains {
			fmt.Fprintln(&got, " ", d.Text)
		}
		for _, g := range p.ClusterGroups {
			fmt.Fprintf(&got, "  group %q has %d\n", g.Description, len(g.Clusters))
		}
	}
	golden.Check(t, "testdata/chain.txt", got.String())
}

// TestChainWork checks that neither the amount of work nor the size of the results grows with the number of
// shops in a chain. With a wider scope, the work may grow linearly, but not quadratically.
func TestChainWork(t *testing.T) {
	for _, chain := range chainShapes {
		measure := func(shops int) (sizes []int, wideWork int) {
			chain.Shops = shops
			store := fleettest.Shops(t, chain)
			for _, op := range []intent.Op{chain.ShopOp(t, shops), readOnlyOp(t, "local-0", "local-1"), readOnlyOp(t, "central-0", "local-0"), traffictest.ScopeOp(t, "local-0", v1.ScopeFleet, false)} {
				old, next, changes := store.MustChange(t, op)
				c, p := newComparison(clusterclass.NewFleet(nil, old, next), changes, nil), &response.Preview{}
				if err := c.addTo(t.Context(), p); err != nil {
					t.Fatal(err)
				}
				sizes, wideWork = append(sizes, len(c.fleet.FinestDivision().Members), reflect.ValueOf(*c.after.Finder).FieldByName("policies").Len(), len(p.Traffic), len(p.Drains), len(p.Notes), len(p.ClusterGroups)), c.after.Work
			}
			g := traffictest.Must(traffic.NewGraph(t.Context(), store.State(), traffic.Query{}))
			return append(sizes, len(traffictest.Sentences(g)), len(g.ClusterGroups)), wideWork
		}
		small, smallWork := measure(100)
		large, largeWork := measure(400)
		if fmt.Sprint(small) != fmt.Sprint(large) || largeWork > 4*smallWork {
			t.Errorf("%+v has the sizes %v and the work %d, and with 100 shops %v and %d", chain, large, largeWork, small, smallWork)
		}
	}
}

// BenchmarkChain measures computing the call graph and the effects of writes for 10,000 shops.
func BenchmarkChain(b *testing.B) {
	for _, chain := range chainShapes {
		chain.Shops = 10_000
		store := fleettest.Shops(b, chain)
		run := func(name string, f func()) {
			b.Run(fmt.Sprintf("gateways=%t,domains=%t/%s", chain.HasGateways, chain.HasTrustDomains, name), func(b *testing.B) {
				for b.Loop() {
					f()
				}
			})
		}
		write := func(name string, op intent.Op) {
			old, next, changes := store.MustChange(b, op)
			run(name, func() { effectsOf(b, old, next, changes) })
		}
		graph := func() { traffictest.Must(traffic.NewGraph(b.Context(), store.State(), traffic.Query{})) }
		run("graph", graph)
		run("graph of a shop", func() {
			traffictest.Must(traffic.NewGraph(b.Context(), store.State(), traffic.Query{Cluster: fleettest.ShopPath(7)}))
		})
		write("new shop", chain.ShopOp(b, chain.Shops))
		write("local client rule", readOnlyOp(b, "local-0", "local-1"))
		write("central client rule", readOnlyOp(b, "central-0", "local-0"))
		write("scope fleet", traffictest.ScopeOp(b, "local-0", v1.ScopeFleet, false))
		run("graph with scope fleet", graph)
	}
}
