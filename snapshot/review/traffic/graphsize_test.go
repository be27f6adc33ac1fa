package traffic

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/seeds"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

// TestMeasureGraph compares the measured sizes with the sizes of the complete graphs.
func TestMeasureGraph(t *testing.T) {
	for _, in := range traffictest.Must(filepath.Glob("../../generate/testdata/*/in.yaml")) {
		t.Run(filepath.Base(filepath.Dir(in)), func(t *testing.T) { checkSizes(t, fleettest.ReadFleet(t, in), Query{}) })
	}
	n := 20
	if testing.Short() {
		n = 2
	}
	for _, seed := range seeds.New(n) {
		t.Run(fmt.Sprint("RAPID_SEED=", seed), func(t *testing.T) {
			roll := fleettest.SeededDice(seed)
			store, _ := traffictest.RandomFleetWithCopies(t, roll)
			st := store.State()
			checkSizes(t, st, Query{})

			earlier, _ := st.AsOf(st.Revision() - intent.Revision(roll("writes", 10)))
			checkSizes(t, earlier, Query{Alternatives: []*state.State{st}})

			isHidden := func(p intent.Path) bool { return p.IsWithin(fleettest.GroupPath(1)) }
			checkSizes(t, st, Query{CanSee: func(_ intent.Path, intents ...intent.Path) bool { return !slices.ContainsFunc(intents, isHidden) }})
		})
	}
}

// checkSizes checks the graphs of the fleet, each group and each service, on all clusters and on the first and last cluster.
func checkSizes(t *testing.T, st *state.State, q Query) {
	pathsOf := func(kind intent.Kind) (paths []intent.Path) {
		for _, version := range append([]*state.State{st}, q.Alternatives...) {
			for o := range version.List(kind, "") {
				paths = append(paths, o.Path)
			}
		}
		return slices.Compact(natural.Sorted(paths))
	}
	clusters := pathsOf(intent.KindCluster)
	for _, q.Cluster = range []intent.Path{"", clusters[0], clusters[len(clusters)-1]} {
		var groups []response.GroupGraphSize
		for _, q.Path = range slices.Concat(pathsOf(intent.KindService), pathsOf(intent.KindGroup), []intent.Path{""}) {
			g := traffictest.Must(NewGraph(t.Context(), st, q))
			arrows := sets.New[arrow]()
			for _, call := range g.Calls {
				arrows.Insert(arrow{call.From, call.To})
			}

			want := &response.GraphSize{Boxes: len(g.Nodes), Arrows: len(arrows)}
			if q.Path == "" {
				want.Groups = groups
			} else if q.Path.Kind() == intent.KindGroup && len(arrows) > 0 {
				groups = append(groups, response.GroupGraphSize{Group: q.Path, Boxes: want.Boxes, Arrows: want.Arrows})
			}
			if diff := cmp.Diff(want, traffictest.Must(MeasureGraph(t.Context(), st, q))); diff != "" {
				t.Errorf("the size for path %q and cluster %q (-complete +measured):\n%s", q.Path, q.Cluster, diff)
			}
		}
	}
}

// Two Services describe one Kubernetes Service, and admit the same app from different namespaces.
func TestMeasureGraphOfSharedService(t *testing.T) {
	m := traffictest.StoreWithAccounts(t)
	spec := m.State().Get(fleettest.ServicePath(0, 0)).ServiceSpec()
	for i, namespace := range []string{"shop", "batch"} {
		client := fleettest.ClientSpec()
		client.Namespaces = []string{namespace}
		path := fleettest.ServicePath(0, i)
		m.MustApply(t, fleettest.PutOp(t, path, spec), fleettest.PutOp(t, path+"/clients/c", client))
	}
	checkSizes(t, m.State(), Query{})
}

func TestMeasuringPlansNoRoutes(t *testing.T) {
	var q Query
	collect := func(c *ServiceCalls, client *intent.Object, ports []v1.ServicePort) {
		if q.addClientArrow(c, client, ports); len(c.routes) > 0 {
			t.Errorf("routes were planned for %s", client.Path)
		}
	}
	traffictest.Must(collectCalls(t.Context(), q.newFleet(fleettest.Fleet(t, 2).State()), &q, collect))
}
