package effect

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
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/seeds"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// TestLikeClusters checks that one cluster can represent a group of equivalent clusters. Each result, with its
// cluster groups expanded, must equal the result of evaluating every cluster individually.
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
	store, writes := traffictest.RandomFleetWithCopies(t, roll)
	st := store.State()
	check := func(subject string, answer func(f *clusterclass.Fleet) any, states ...*state.State) {
		alone := clusterclass.NewFleet(nil, states...)
		alone.MinClassSize = math.MaxInt
		if diff := cmp.Diff(answer(alone), answer(clusterclass.NewFleet(nil, states...)), cmpopts.EquateEmpty()); diff != "" {
			t.Fatalf("%s (-alone +grouped):\n%s", subject, diff)
		}
	}

	clusters := slices.Collect(st.List(intent.KindCluster, ""))
	one := clusters[roll("cluster", len(clusters))]

	var units []intent.Path
	for o := range st.List(intent.KindService, "") {
		units = append(units, o.Path)
	}
	for _, path := range []intent.Path{one.Path, writes[roll("write", len(writes))].Path} {
		if store.Apply(fleettest.RemoveOp(path)) != nil {
			continue
		}
		without, paths := store.State(), []intent.Path{}
		for _, op := range writes {
			paths = append(paths, op.Path)
		}
		for _, states := range [][]*state.State{{st, without}, {without, st}} {
			changes := states[0].ChangesTo(states[1], paths)
			check("the effects of "+string(path), func(f *clusterclass.Fleet) any {
				c := newComparison(f, changes, nil)
				if f.MinClassSize == math.MaxInt { // the reference result must not rely on the selection of clusters either
					var all clusterclass.Lists
					all.AddUnits(states[0], c.units)
					all.AddUnits(states[1], c.units)
					f.Choose(c.units, all.Union())
				}
				var p response.Preview
				return expandEffects(traffictest.Must(&p, c.addTo(t.Context(), &p)))
			}, states...)
			check("the dependencies of "+string(path), func(f *clusterclass.Fleet) any {
				return expandDependencies(traffictest.Must(findDependencies(t.Context(), f, units)))
			}, states...)
		}
		st = without
	}
}

func expandEffects(p *response.Preview) (out []string) {
	for _, c := range p.Traffic {
		for _, caller := range response.ExpandClusters(c.Clusters, p.ClusterGroups) {
			out = append(out, fmt.Sprintln(caller, c.From.ID, c.Identity, c.Host, c.Port, c.Effect, len(c.Fields), len(c.Now) > 0, len(c.Before) > 0))
		}
	}
	for _, d := range p.Drains {
		clusters := response.ExpandClusters(d.Clusters, p.ClusterGroups)
		out = append(out, strings.Replace(d.Text, wording.ListClusters(p.ClusterGroups, d.Clusters), fmt.Sprint(clusters), 1))
	}
	out = append(out, p.Notes...)
	slices.Sort(out)
	return out
}

func expandDependencies(all []Dependency) (out []string) {
	for _, d := range all {
		for _, client := range d.Clients {
			for _, server := range d.Servers {
				if client != server {
					out = append(out, fmt.Sprintln(client.Name(), server.Name(), d.Host, d.IsAdded, d.Need))
				}
			}
		}
	}
	slices.Sort(out)
	return out
}
