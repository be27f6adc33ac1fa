package traffic

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/seeds"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

// TestLikeClusters checks that one cluster can represent a group of equivalent clusters. The graph, with its cluster groups
// expanded, must equal the result of evaluating every cluster individually.
func TestLikeClusters(t *testing.T) {
	n := 30
	if testing.Short() {
		n = 5
	}
	for _, seed := range seeds.New(n) {
		t.Run(fmt.Sprint("RAPID_SEED=", seed), func(t *testing.T) { checkLikeClusters(t, fleettest.SeededDice(seed)) })
	}
}

func checkLikeClusters(t *testing.T, roll fleettest.Dice) {
	store, _ := traffictest.RandomFleetWithCopies(t, roll)
	st := store.State()
	expand := func(minClassSize int) (map[traffictest.ClusterCall]response.Way, map[string][]string) {
		f := clusterclass.NewFleet(nil, st)
		f.MinClassSize = minClassSize
		g := traffictest.Must(graphOfFleet(t.Context(), f, Query{}))
		clustersByNode := map[string][]string{}
		for _, node := range g.Nodes {
			clustersByNode[node.ID] = response.ExpandClusters(node.Clusters, g.ClusterGroups)
		}
		return traffictest.ExpandGraph(g), clustersByNode
	}
	wantCalls, wantNodes := expand(math.MaxInt)
	calls, nodes := expand(clusterclass.MinClassSize)
	if diff := cmp.Diff([]any{wantCalls, wantNodes}, []any{calls, nodes}, cmpopts.EquateEmpty()); diff != "" {
		t.Fatalf("the graph (-alone +grouped):\n%s", diff)
	}

	clusters := slices.Collect(st.List(intent.KindCluster, ""))
	one := clusters[roll("cluster", len(clusters))].Path
	for call, way := range calls {
		isServed := slices.Contains(allChoices(&way), one.ClusterName())
		if service := st.Get(call.Intent); service.Kind() == intent.KindService && call.Cluster == "" {
			isServed = slices.Contains(topology.ServerClusters(st, service), one)
		} else if service.Kind() == intent.KindService && strings.Contains(call.From, "/apps/") {
			isServed = isServed || topology.VisibilityOf(st, service).CanReach(intent.ParseClusterName(call.Cluster), one)
		}
		if call.Cluster != one.ClusterName() && !isServed {
			delete(calls, call)
		}
	}
	filtered := traffictest.ExpandGraph(traffictest.Must(NewGraph(t.Context(), st, Query{Cluster: one})))
	if diff := cmp.Diff(calls, filtered, cmpopts.EquateEmpty()); diff != "" {
		t.Fatalf("the graph of %s (-part of the whole +filtered):\n%s", one, diff)
	}
}

// TestChainClasses checks that the number of clusters that a graph evaluates doesn't grow with the number of shops.
func TestChainClasses(t *testing.T) {
	for _, chain := range []fleettest.Chain{{}, {HasGateways: true, HasTrustDomains: true}} {
		var counts []int
		for _, chain.Shops = range []int{100, 400} {
			f := clusterclass.NewFleet(nil, fleettest.Shops(t, chain).State())
			traffictest.Must(graphOfFleet(t.Context(), f, Query{}))
			counts = append(counts, len(f.FinestDivision().Members))
		}
		if counts[0] != counts[1] {
			t.Errorf("%+v has %d classes, and %d with 100 shops", chain, counts[1], counts[0])
		}
	}
}

// TestLikeClustersWithoutLocality checks equivalent clusters that spread their calls evenly across each other.
func TestLikeClustersWithoutLocality(t *testing.T) {
	m, group := fleettest.Clusters(t, clusterclass.MinClassSize+1), fleettest.GroupSpec("shop", 0, 0)
	for i := range clusterclass.MinClassSize {
		group.Placements[0].Clusters = append(group.Placements[0].Clusters, fleettest.ClusterRefs(i+1)...)
	}
	group.Placements[1].Clusters = group.Placements[0].Clusters
	m.MustApply(t, append(fleettest.GroupOps(t, 0, group), fleettest.ServiceOps(t, 0, 0)...)...)
	m.MustApply(t, traffictest.ServiceOp(t, func(s *v1.ServiceSpec) {
		s.Scope, s.TrafficPolicy = "fleet", &v1.TrafficPolicy{Locality: &v1.Locality{Mode: "none"}}
	}))

	alone, grouped := clusterclass.NewFleet(nil, m.State()), clusterclass.NewFleet(nil, m.State())
	alone.MinClassSize = math.MaxInt
	want, got := traffictest.ExpandGraph(traffictest.Must(graphOfFleet(t.Context(), alone, Query{}))), traffictest.ExpandGraph(traffictest.Must(graphOfFleet(t.Context(), grouped, Query{})))
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("the graph (-alone +grouped):\n%s", diff)
	}
	if got := sorted.Keys(grouped.FinestDivision().Members); len(got) != 1 {
		t.Errorf("the representatives are %v, want one", got)
	}
}
