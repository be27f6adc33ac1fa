package effect

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// TestPatternNotes makes a series of writes that affect a chain's central service. After each write, it checks
// the notes about the service's trust domain pattern, and whether its policies allow the first shop's client.
func TestPatternNotes(t *testing.T) {
	chain := fleettest.Chain{Shops: 7, HasTrustDomains: true}
	m, path, center := fleettest.Shops(t, chain), fleettest.ChainService("central-0"), fleettest.DataCenterPath(0)
	exact := fleettest.ChainServiceSpec("central-0")
	exact.ExactPrincipals = true
	const pattern, future = "shop-*/ns/shop/sa/local-0", "; the pattern includes future clusters: set exactPrincipals to disable it"
	for _, step := range []struct {
		write      string
		op         intent.Op
		want       []string
		isAdmitted bool
	}{
		{"the eighth shop", chain.ShopOp(t, 7), []string{"admits " + pattern + future}, true},
		{"the ninth shop", chain.ShopOp(t, 8), nil, true},
		{
			"a removed label", fleettest.PutOp(t, fleettest.ShopPath(0), &v1.ClusterSpec{TrustDomain: "shop-0.shops.example"}),
			[]string{"admits " + pattern + " except from shop-0.*" + future},
			false,
		},
		{"a deleted record", fleettest.RemoveOp(fleettest.ShopPath(0)), nil, false},
		{"exactPrincipals", fleettest.PutOp(t, path, exact), []string{"no longer admits the pattern " + pattern}, false},
	} {
		old, next, _ := m.MustChange(t, step.op)
		after := traffic.NewBuilder(next, clusterclass.NewFleet(nil, next))
		var got []string
		for _, n := range patternNotes(traffic.NewBuilder(old, clusterclass.NewFleet(nil, old)), after, next.Get(path), center) {
			got = append(got, n.predicate)
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.write, diff)
		}
		e := admit.Evaluation{ID: admit.Identity{TrustDomain: "shop-0.shops.example", Namespace: "shop", Account: "local-0"}, Cluster: next.Get(center).ClusterSpec(), Port: 8080, IsHTTP: true}
		if v := e.Decide(after.PoliciesOf(after.PodsOf(next.Get(path), center))); admit.AllowsAny(&v.Access) != step.isAdmitted {
			t.Errorf("after %s the first shop has the access %+v, want any: %t", step.write, v.Access, step.isAdmitted)
		}
	}
}
