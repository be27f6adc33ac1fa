package diff

import (
	"fmt"
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

func TestEffects(t *testing.T) {
	service, shop := fleettest.ServicePath(0, 0), fleettest.ClusterSpec(1)
	shop.Delivery = v1.DeliverBundle
	reporting := fleettest.ClusterSpec(1)
	reporting.ReportFailedCalls = new(true)
	withApp := fleettest.GroupSpec("shop", 0, 1)
	withApp.Placements = append(withApp.Placements, intent.Placement{App: "unrelated", Clusters: fleettest.ClusterRefs(1)})

	for name, test := range map[string]struct {
		op   intent.Op
		want []string
	}{
		"an unrelated app": {fleettest.PutOp(t, fleettest.GroupPath(0), withApp), nil},
		"a client rule":    {fleettest.PutOp(t, service+"/clients/c/rules/ap", fleettest.ClientRuleSpec("PUT")), []string{"c0: AuthorizationPolicy"}},
		"a second client":  {fleettest.PutOp(t, service+"/clients/d", fleettest.ClientSpec()), []string{"c0: AuthorizationPolicy"}},
		"failed calls":     {fleettest.PutOp(t, fleettest.ClusterPath(1), reporting), []string{"c1: EnvoyFilter"}},
		"another channel":  {fleettest.PutOp(t, fleettest.ClusterPath(1), shop), []string{"c1: both to bundle"}},
	} {
		store := fleettest.Fleet(t, 3)
		effects, err := New(store.MustChange(t, test.op)).Effects(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, e := range effects {
			line := topology.DescribeClusters(store.State(), e.Clusters) + ":"
			for _, c := range e.Objects {
				line += " " + RefOf(c).Kind
			}
			if e.Delivery.To != "" {
				line += fmt.Sprintf(" %s to %s", e.Delivery.From, e.Delivery.To)
			}
			got = append(got, line)
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestEqualClustersShareOneOutput(t *testing.T) {
	st := fleettest.Shops(t, fleettest.Chain{Shops: 5}).State()
	d, unit := New(st, st, nil), st.Get(fleettest.ChainService("local-0"))
	outputs := map[*Output]bool{}
	for _, cluster := range st.RecordsOf(topology.ServerClusters(st, unit)) {
		outputs[d.Classifier(st, unit, plan.AllParts).ClassOf(cluster).Output()] = true
	}
	if len(outputs) != 1 {
		t.Errorf("five equal shops have %d outputs, want 1", len(outputs))
	}
}

func TestChangedClustersAreThoseOfTheEffects(t *testing.T) {
	for e := range fleettest.RandomEdits(t, 60) {
		d := New(e.Old, e.New, e.Changes)
		effects, _ := d.Effects(t.Context())
		var want []intent.Path
		for _, effect := range effects {
			want = state.UniteClusters(want, effect.Clusters)
		}
		if got, err := d.ChangedClusters(t.Context()); err != nil || !slices.Equal(got, want) {
			t.Fatalf("%s: got %v, %v; want %v", e.Name, got, err, want)
		}
	}
}
