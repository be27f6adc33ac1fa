package traffic

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestDrains checks which writes close open connections, and to which services.
func TestDrains(t *testing.T) {
	store := fleettest.Clusters(t, 3)
	store.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 1))...)
	store.MustApply(t, fleettest.ServiceOps(t, 0, 0)...)
	web, db, tcp := fleettest.ServicePath(0, 0), fleettest.ServicePath(0, 1), fleettest.ServiceSpec(1)
	tcp.Protocol = "TCP"
	spread := fleettest.GroupSpec("shop", 0, 1)
	spread.Placements[1].Clusters = fleettest.ClusterRefs(1, 2)
	split := &intent.RoutingRuleSpec{Split: []routing.Split{{Weight: 100, Cluster: "edge/c0"}}}
	const byPolicy = ".shop.mesh.internal on c0 will be closed within 45 s, because the pods' policies change"
	for _, step := range []struct {
		name string
		op   intent.Op
		want []string
	}{
		{"another service", fleettest.PutOp(t, db, tcp), []string{"open connections to svc1" + byPolicy}},
		{"a client", fleettest.PutOp(t, db+"/clients/c", fleettest.ClientSpec()), []string{"open connections to svc1" + byPolicy}},
		{"a comment", fleettest.PutOp(t, db+"/clients/c", fleettest.ClientSpec(), "why", "because"), nil},
		{"another cluster for the client", fleettest.PutOp(t, fleettest.GroupPath(0), spread), nil},
		{"a split of requests", fleettest.PutOp(t, web+"/routing-rules/r", split), nil},
		{"a split of connections", fleettest.PutOp(t, db+"/routing-rules/r", split), []string{
			"open TCP connections to svc1.shop.mesh.internal on c0 will be closed within 45 s, because their routes change",
		}},
		{"a mode that no pod inherits", putRaw(t, resource.PeerAuthentication, "shop/mode", "spec: {mtls: {mode: PERMISSIVE}}"), nil},
		{"a policy of the mesh", putRaw(t, resource.AuthorizationPolicy, "istio-system/all", "spec: {}"), []string{
			"open connections to svc0" + byPolicy, "open connections to svc1" + byPolicy,
		}},
	} {
		old, next, changes := store.MustChange(t, step.op)
		var got []string
		for _, d := range effectsOf(t, old, next, changes).Drains {
			got = append(got, d.Text)
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", step.name, diff)
		}
	}
}
