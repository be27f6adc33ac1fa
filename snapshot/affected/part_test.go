package affected

import (
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/snapshot/plan"
)

func TestPartsAfterWriteOfAccessPoint(t *testing.T) {
	service := fleettest.ServicePath(0, 0)
	client, ambient := fleettest.ClientSpec(), fleettest.GroupSpec("shop", 0, 0)
	client.CIDRs, ambient.DataPlane = []string{"192.0.2.0/24"}, v1.Ambient
	addCIDRs := []intent.Op{fleettest.PutOp(t, service+"/clients/c", client)}
	for name, test := range map[string]struct {
		before, with []intent.Op
		want         plan.Parts
	}{
		"alone":                  {want: plan.AccessPart},
		"with another service":   {with: fleettest.ServiceOps(t, 0, 1), want: plan.AccessPart},
		"with another client":    {with: []intent.Op{fleettest.PutOp(t, service+"/clients/d", fleettest.ClientSpec())}, want: plan.AllParts},
		"of a client with CIDRs": {before: addCIDRs, want: plan.AllParts},
		"in ambient mode":        {before: fleettest.GroupOps(t, 0, ambient), want: plan.AllParts},
	} {
		m := fleettest.Clusters(t, 1)
		for _, op := range slices.Concat(fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 0)), fleettest.ServiceOps(t, 0, 0), test.before) {
			m.MustApply(t, op)
		}
		write := fleettest.PutOp(t, service+"/clients/c/access-points/ap", fleettest.AccessPointSpec("POST"))
		if got := Parts(m.MustChange(t, append(test.with, write)...))(service); got != test.want {
			t.Errorf("%s: got parts %b, want %b", name, got, test.want)
		}
	}
}
