package affected

import (
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestUnitsOfEditedGroup(t *testing.T) {
	group, service, uncalled := fleettest.GroupPath(0), fleettest.ServicePath(0, 0), fleettest.ServicePath(0, 1)
	external := service.Parent() + "/external-services/bank"
	for name, test := range map[string]struct {
		edit func(*intent.GroupSpec)
		want []intent.Path
	}{
		"nothing": {func(*intent.GroupSpec) {}, nil},
		"an unrelated app": {func(g *intent.GroupSpec) {
			g.Placements = append(g.Placements, intent.Placement{App: "new", Clusters: fleettest.ClusterRefs(2)})
		}, []intent.Path{group}},
		"the server's clusters":   {func(g *intent.GroupSpec) { g.Placements[0].Clusters = fleettest.ClusterRefs(2) }, []intent.Path{group, service, uncalled}},
		"the client's data plane": {func(g *intent.GroupSpec) { g.Placements[1].DataPlane = v1.Mixed }, []intent.Path{group, external, service}},
		"the client's account":    {func(g *intent.GroupSpec) { g.ServiceAccounts = map[string]string{"client": "other"} }, []intent.Path{group, external, service}},
		"the namespace":           {func(g *intent.GroupSpec) { g.Namespace = "other" }, []intent.Path{group, external, service, uncalled}},
	} {
		t.Run(name, func(t *testing.T) {
			store := fleettest.Fleet(t, 3)
			store.MustApply(t, fleettest.PutOp(t, uncalled, fleettest.ServiceSpec(1)),
				fleettest.PutOp(t, external, &v1.ExternalServiceSpec{App: "client", Host: "bank.example.com", Port: 80, Protocol: "HTTP"}))
			spec := fleettest.GroupSpec("shop", 0, 1)
			test.edit(spec)
			if got, _ := Units(store.MustChange(t, fleettest.PutOp(t, group, spec))); !slices.Equal(got, test.want) {
				t.Errorf("got %v, want %v", got, test.want)
			}
		})
	}
}

// TestUnitsOfMirrorTarget checks that dependencies are followed to their end, and only in their own direction.
func TestUnitsOfMirrorTarget(t *testing.T) {
	service := func(i int) intent.Path { return fleettest.ServicePath(0, i) }
	mirror := func(from, to int) intent.Op {
		return fleettest.PutOp(t, service(from)+"/routes/copy", &v1.RouteSpec{Mirror: &v1.Mirror{Service: service(to).Name()}})
	}
	store := fleettest.Fleet(t, 2)
	for i, name := range []int{0, 0, 2, 3, 4} { // the first two intents describe the same service
		store.MustApply(t, fleettest.PutOp(t, service(i), fleettest.ServiceSpec(name)))
	}
	store.MustApply(t, mirror(1, 2), mirror(2, 3))

	got, _ := Units(store.MustChange(t, fleettest.PutOp(t, service(2)+"/clients/c", fleettest.ClientSpec())))
	if want := []intent.Path{service(0), service(1), service(2)}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
