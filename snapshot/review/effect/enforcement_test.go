package effect

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// TestUnenforcedClusters removes a client from c1 in several ways, while the client stays on three other
// clusters. The plan may say that c1 can no longer call the service only if the policies on c0 refuse the
// client's identity.
func TestUnenforcedClusters(t *testing.T) {
	const (
		refused   = "p/g0/client on c1 can no longer call svc0.shop.mesh.internal:8080: "
		admitted  = "p/g0/client on c1 loses its route to svc0.shop.mesh.internal:8080: "
		hasLeft   = "the app no longer runs there"
		outside   = "the client's calls fail, because the service's scope is region and no cluster that runs the service has the same value for that scope as this cluster: place app server on a cluster with the same value, or widen the scope"
		onlyRoute = "; " + traffic.NotEnforced
	)
	for _, test := range []struct {
		domains, change, want string
	}{
		{"shared", "label", admitted + hasLeft + onlyRoute},
		{"shared", "deletion", admitted + hasLeft + onlyRoute},
		{"shared", "region", admitted + outside + onlyRoute},
		{"own", "label", refused + hasLeft},
		{"own", "deletion", refused + hasLeft},
		{"own", "region", refused + outside},
		{"pattern", "label", refused + hasLeft},
		{"pattern", "deletion", refused + hasLeft},
		{"pattern", "region", refused + outside},
	} {
		cluster := func(i int, region, tier string) intent.Op {
			spec := fleettest.ClusterSpec(i)
			spec.Region = region
			switch {
			case test.domains == "pattern" && i > 0:
				spec.TrustDomain, spec.MeshCA = fmt.Sprintf("shop-%d.example", i), v1.CAFromHub
			case test.domains != "shared":
				spec.TrustDomain = fmt.Sprintf("c%d.example", i)
			}
			return fleettest.PutOp(t, fleettest.ClusterPath(i), spec, "tier", tier)
		}
		store := fleettest.NewMemoryStore()
		store.MustApply(t, cluster(0, "r1", "center"))
		for i := 1; i <= 9; i++ {
			store.MustApply(t, cluster(i, "r1", "shop"))
		}
		group, service := fleettest.GroupSpec("shop", 0, 1), fleettest.ServiceSpec(0)
		group.Placements[1] = intent.Placement{App: "client", Selector: &v1.Selector{MatchLabels: map[string]string{"tier": "shop"}}}
		service.Scope = v1.ScopeRegion
		store.MustApply(t, fleettest.GroupOps(t, 0, group)...)
		store.MustApply(t, append(fleettest.ServiceOps(t, 0, 0), fleettest.PutOp(t, fleettest.ServicePath(0, 0), service))...)
		old, next, changes := store.MustChange(t, map[string]intent.Op{
			"label": cluster(1, "r1", "closed"), "deletion": fleettest.RemoveOp(fleettest.ClusterPath(1)), "region": cluster(1, "r2", "shop"),
		}[test.change])
		got, err := Compare(t.Context(), old, next, changes, nil)
		if err != nil {
			t.Fatal(err)
		}
		var texts []string
		for _, c := range got {
			texts = append(texts, c.Text)
		}
		if diff := cmp.Diff([]string{test.want}, texts); diff != "" {
			t.Errorf("%s trust domains, %s (-want +got):\n%s", test.domains, test.change, diff)
		}
	}
}
