package snapshot

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestSharedNamespaceHasOneOwner checks that one of the groups that share a namespace has
// its Namespace, and one its Sidecar, and that each passes to the next group when its
// group is deleted or no longer asks for it.
func TestSharedNamespaceHasOneOwner(t *testing.T) {
	m := fleettest.Fleet(t, 2)
	scoped := func(namespace string, scope bool) *intent.GroupSpec {
		spec := fleettest.GroupSpec(namespace, 0, 0)
		spec.SidecarScope = scope
		return spec
	}
	m.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(0), scoped("shop", true)))
	m.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(1), scoped("shop", true)), fleettest.PutOp(t, fleettest.GroupPath(2), scoped("shop", true)))
	cache := newWatchedCache(m)
	step := func(what string, namespaceOwner, sidecarOwner int, ops ...intent.Op) {
		t.Helper()
		if len(ops) > 0 {
			m.MustApply(t, ops...)
		}
		cache.buildAll(m.Set())
		fresh := newBuiltCache(m)
		if diff := cmp.Diff(describeSnapshot(fresh.Snapshot(fleettest.ClusterPath(0))), describeSnapshot(cache.Snapshot(fleettest.ClusterPath(0)))); diff != "" {
			t.Errorf("%s (-built at once +kept current):\n%s", what, diff)
		}
		for id, owner := range map[resource.TypeID]int{resource.Namespace: namespaceOwner, resource.Sidecar: sidecarOwner} {
			var got, want []intent.Path
			for o := range cache.Snapshot(fleettest.ClusterPath(0)).Resources(id).All() {
				got = append(got, o.Origins[0])
			}
			if owner >= 0 {
				want = append(want, fleettest.GroupPath(owner))
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s: groups with a %s (-want +got):\n%s", what, resource.Types[id].Kind, diff)
			}
		}
	}
	step("three groups ask for a Sidecar", 0, 0)
	step("the first no longer asks", 0, 1, fleettest.PutOp(t, fleettest.GroupPath(0), scoped("shop", false)))
	step("the second is deleted", 0, 2, fleettest.RemoveOp(fleettest.GroupPath(1)))
	step("the first is deleted", 2, 2, fleettest.RemoveOp(fleettest.GroupPath(0)))
	step("the first is created again", 0, 2, fleettest.PutOp(t, fleettest.GroupPath(0), scoped("shop", false)))
	step("the last is deleted", 0, -1, fleettest.PutOp(t, fleettest.GroupPath(0), scoped("shop", false)), fleettest.RemoveOp(fleettest.GroupPath(2)))
}

// TestSidecarFollowsOtherGroups checks that a Sidecar changes with the services of other
// groups that its clients call, and with the other groups in its namespace.
func TestSidecarFollowsOtherGroups(t *testing.T) {
	m := fleettest.Fleet(t, 2)
	scoped := fleettest.GroupSpec("shop", 0, 0)
	scoped.SidecarScope = true
	m.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(0), scoped), fleettest.PutOp(t, fleettest.GroupPath(1), scoped), fleettest.PutOp(t, fleettest.GroupPath(2), fleettest.GroupSpec("bank", 1, 1)))
	m.MustApply(t, append([]intent.Op{fleettest.PutOp(t, fleettest.GroupPath(2)+"/traffic-group-intents/tg", &intent.TrafficGroupSpec{})}, fleettest.ServiceOps(t, 2, 2)...)...)
	cache := newWatchedCache(m)
	hosts := func() []any {
		cache.buildAll(m.Set())
		for o := range cache.Snapshot(fleettest.ClusterPath(0)).Resources(resource.Sidecar).All() {
			manifest, err := o.Manifest()
			if err != nil {
				t.Fatal(err)
			}
			return manifest["spec"].(map[string]any)["egress"].([]any)[0].(map[string]any)["hosts"].([]any)
		}
		return nil
	}
	want := []any{"*/svc0.shop.mesh.internal", "./svc0.shop.svc.cluster.local", "istio-system/*"}
	if diff := cmp.Diff(want, hosts()); diff != "" {
		t.Errorf("at first (-want +got):\n%s", diff)
	}
	client := fleettest.ClientSpec()
	client.Group = &intent.GroupRef{Project: "p", CompositeApp: "ca", Version: "v1", Group: "g1"}
	m.MustApply(t, fleettest.PutOp(t, fleettest.InboundPath(2, 2)+"/clients/c", client))
	want = []any{"*/svc0.shop.mesh.internal", "./svc0.shop.svc.cluster.local", "./svc2.bank.mesh.internal", "./svc2.bank.svc.cluster.local", "istio-system/*"}
	if diff := cmp.Diff(want, hosts()); diff != "" {
		t.Errorf("with a client of another group (-want +got):\n%s", diff)
	}
	m.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(2), fleettest.GroupSpec("bank", 0, 1)))
	want = []any{"*/svc0.shop.mesh.internal", "*/svc2.bank.mesh.internal", "./svc0.shop.svc.cluster.local", "bank/svc2.bank.svc.cluster.local", "istio-system/*"}
	if diff := cmp.Diff(want, hosts()); diff != "" {
		t.Errorf("with the service on this cluster (-want +got):\n%s", diff)
	}
	m.MustApply(t, fleettest.PutOp(t, fleettest.GroupPath(1), fleettest.GroupSpec("shop", 1, 1)))
	want = []any{"*/svc0.shop.mesh.internal", "./svc0.shop.svc.cluster.local", "istio-system/*"}
	if diff := cmp.Diff(want, hosts()); diff != "" {
		t.Errorf("with the client's group on another cluster (-want +got):\n%s", diff)
	}
}
