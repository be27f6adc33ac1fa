package delivery

import (
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// putOtherService adds a service in another group, with objects of the same types on c0.
func (r *rig) putOtherService() intent.Path {
	p := fleettest.ServicePath(1, 1)
	r.MustApply(r.t, fleettest.GroupOps(r.t, 1, fleettest.GroupSpec("other", 0, 1))...)
	r.put(p, fleettest.ServiceSpec(1))
	return p
}

// TestUntouchedService checks a service's status while each delivery channel lags because of a change to
// another service.
func TestUntouchedService(t *testing.T) {
	agent := func(r *rig) *clusters.Connection {
		c := r.connect(c0, clusters.AgentProtocol)
		r.acknowledgeAll(c, c0)
		r.agentReports(intent.AgentReport{})
		return c
	}
	for name, test := range map[string]struct {
		prepare func(*rig)
		want    string
	}{
		"an istiod":                         {func(r *rig) { r.confirmAll(r.connect(c0, "sotw"), c0) }, "InSync"},
		"an offline istiod":                 {func(r *rig) { r.visit(c0) }, "InSync"},
		"an agent":                          {func(r *rig) { agent(r) }, "InSync"},
		"an offline agent":                  {func(r *rig) { agent(r).Close() }, "InSync"},
		"an installer":                      {func(r *rig) { r.install() }, "InSync"},
		"an installer that needs an istiod": {func(r *rig) { r.installBesideXDS() }, "Pending"},
		"a new istiod that has nothing":     {func(r *rig) { r.visit(c0); r.connect(c0, "sotw") }, "Pending"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			test.prepare(r)
			behind := "Pending"
			if strings.Contains(name, "offline") {
				behind = "Disconnected"
			}
			other := r.putOtherService()
			expect(t, "the new service", behind, r.states(other)["edge/c0"])
			expect(t, "the untouched service", test.want, r.states(servicePath)["edge/c0"])
			r.allow("PUT")
			expect(t, "after its own change", behind, r.states(servicePath)["edge/c0"])
			r.allow("GET")
			expect(t, "after undoing a change that the cluster may have", behind, r.states(servicePath)["edge/c0"])
		})
	}
}

// TestIntentOnNeverSeenCluster checks that an undelivered intent is NeverSeen only until the cluster's first
// contact with the hub, and has the cluster's own state afterward.
func TestIntentOnNeverSeenCluster(t *testing.T) {
	for name, test := range map[string]struct {
		prepare func(*rig)
		want    string
	}{
		"never connected":                      {func(*rig) {}, "NeverSeen"},
		"only another cluster connected":       {func(r *rig) { r.visit(fleettest.ClusterPath(1)) }, "NeverSeen"},
		"connected":                            {func(r *rig) { r.connect(c0, "sotw") }, "Pending"},
		"connected once":                       {func(r *rig) { r.visit(c0) }, "Disconnected"},
		"connected once, acknowledged nothing": {func(r *rig) { r.connect(c0, "sotw").Close() }, "Disconnected"},
		"only an installer reported":           {func(r *rig) { r.install() }, "Pending"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			test.prepare(r)
			r.allow("PUT")
			expect(t, "the intent", test.want, r.states(servicePath)["edge/c0"])
		})
	}
}

// TestClassesKeepDifferences deletes a group, after which shops and data centers have the same configuration.
func TestClassesKeepDifferences(t *testing.T) {
	r := newDeletedChain(t, fleettest.Chain{Shops: 6})
	r.visit(fleettest.ShopPath(0))
	before, _ := r.State().AsOf(r.State().Revision() - 1)
	objectsOf := func(cluster intent.Path) (refs []response.ObjectRef) {
		for _, o := range r.observer.Snapshots.Build(before, cluster).ObjectsOf(fleettest.ChainGroup) {
			if o.Type.ID != resource.Namespace {
				refs = append(refs, refOf(o))
			}
		}
		return refs
	}
	got := map[string][]response.ObjectRef{}
	for _, d := range r.deliveries(fleettest.ChainGroup) {
		got[d.Cluster] = d.StillInEffect
	}
	expect(t, "still in effect", map[string][]response.ObjectRef{
		"tier=shop#1": objectsOf(fleettest.ShopPath(5)),
		"edge/dc-0":   objectsOf(fleettest.DataCenterPath(0)),
		"edge/dc-1":   objectsOf(fleettest.DataCenterPath(1)),
	}, got)
}

func TestEqualClustersAreEvaluatedOnce(t *testing.T) {
	r := newRigOf(t, fleettest.Shops(t, fleettest.Chain{Shops: 20}))
	for i := range 15 {
		r.visit(fleettest.ShopPath(i))
	}
	r.MustApply(t, fleettest.RemoveOp(fleettest.ChainService("local-5")+"/clients/local-6"))
	states := r.newStates()
	syncs, healths := states.Intent(t.Context(), fleettest.ChainService("local-0"))
	expect(t, "sync, health and evaluations", []any{response.Tally{"InSync": 15, "Offline": 5}, response.Tally{"Unknown": 20}, 1}, []any{syncs, healths, states.Deliveries})
}
