package why

import (
	"fmt"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestUnverifiedClusters asks about a call while both of its clusters have received changes that they have not
// verified.
func TestUnverifiedClusters(t *testing.T) {
	client := fleettest.ServicePath(0, 0) + "/clients/c"
	revoke, grant := fleettest.RemoveOp(client), fleettest.PutOp(t, client, fleettest.ClientSpec())
	manyServices := func(group int) (ops []intent.Op) {
		for i := range maxAlternatives + 1 {
			ops = append(ops, fleettest.PutOp(t, fleettest.ServicePath(group, i+1), fleettest.ServiceSpec(i+1)))
		}
		return ops
	}
	for name, test := range map[string]struct {
		verified, unverified []intent.Op
		want                 string
	}{
		"a revocation":                      {nil, []intent.Op{revoke}, "unknown Unverified"},
		"a revocation that was reverted":    {nil, []intent.Op{revoke, grant}, "unknown Unverified"},
		"a grant that needs both clusters":  {[]intent.Op{revoke}, []intent.Op{grant}, "unknown Unverified"},
		"another service":                   {nil, manyServices(0)[:3], "allowed Client"},
		"another service, for a stranger":   {[]intent.Op{revoke}, manyServices(0)[:3], "refused NotAClient"},
		"too many changes":                  {nil, manyServices(0), "unknown Unverified"},
		"many changes in another namespace": {nil, manyServices(1), "allowed Client"},
	} {
		store := fleettest.Fleet(t, 2)
		store.MustApply(t, append(fleettest.GroupOps(t, 1, fleettest.GroupSpec("office", 0, 1)), test.verified...)...)
		verified := store.State().Revision()
		for _, op := range test.unverified {
			store.MustApply(t, op)
		}

		query := callQueryOf(store.State(), nil)
		query.Confirmed = func(...intent.Path) map[intent.Path]Confirmation {
			c := Confirmation{Revision: verified, Received: store.State().Revision()}
			return map[intent.Path]Confirmation{fleettest.ClusterPath(0): c, fleettest.ClusterPath(1): c}
		}
		e, err := Explain(t.Context(), query, Question{Client: "p/g0/client", Service: fleettest.ServicePath(0, 0), Method: "GET", Path: "/"})
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(e.Verdict, " ", e.Cause); got != test.want {
			t.Errorf("%s: the answer is %s (%s), want %s", name, got, e.Message, test.want)
		}
	}
}
