package affected

import (
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
)

func TestUnitsOfEditedGroup(t *testing.T) {
	group, service, uncalled := fleettest.GroupPath(0), fleettest.ServicePath(0, 0), fleettest.ServicePath(0, 1)
	external := service.Parent() + "/outbound-intents/bank"
	for name, test := range map[string]struct {
		edit func(*intent.GroupSpec)
		want []intent.Path
	}{
		"nothing": {func(*intent.GroupSpec) {}, nil},
		"an unrelated app": {func(g *intent.GroupSpec) {
			g.Placements = append(g.Placements, intent.Placement{App: "new", Clusters: fleettest.ClusterRefs(2)})
		}, []intent.Path{group}},
		"the server's clusters":   {func(g *intent.GroupSpec) { g.Placements[0].Clusters = fleettest.ClusterRefs(2) }, []intent.Path{group, service, uncalled}},
		"the client's data plane": {func(g *intent.GroupSpec) { g.Placements[1].DataPlane = intent.Mixed }, []intent.Path{group, service, external}},
		"the client's account":    {func(g *intent.GroupSpec) { g.ServiceAccounts = map[string]string{"client": "other"} }, []intent.Path{group, service, external}},
		"the namespace":           {func(g *intent.GroupSpec) { g.Namespace = "other" }, []intent.Path{group, service, uncalled, external}},
	} {
		t.Run(name, func(t *testing.T) {
			store := fleettest.Fleet(t, 3)
			store.MustApply(t, fleettest.PutOp(t, uncalled, fleettest.ServiceSpec(1)),
				fleettest.PutOp(t, external, &intent.ExternalServiceSpec{App: "client", ExternalServiceName: "bank.example.com", Port: 80, Protocol: "HTTP"}))
			spec := fleettest.GroupSpec("shop", 0, 1)
			test.edit(spec)
			if got, _ := Units(store.MustChange(t, fleettest.PutOp(t, group, spec))); !slices.Equal(got, test.want) {
				t.Errorf("got %v, want %v", got, test.want)
			}
		})
	}
}
