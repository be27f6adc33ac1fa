package delivery

import (
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/snapshot/bundle"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// putOtherService adds a service in another group, with objects of the same types on c0.
func (r *rig) putOtherService() intent.Path {
	p := fleettest.ServicePath(1, 1)
	r.MustApply(r.t, fleettest.GroupOps(r.t, 1, fleettest.GroupSpec("other", 0, 1))...)
	r.put(p, fleettest.ServiceSpec(1))
	return p
}

// TestUntouchedService lets each channel lag because of another service.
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
		"an installer":                      {func(r *rig) { r.install("") }, "InSync"},
		"an installer that needs an istiod": {func(r *rig) { r.install(bundle.WithoutXDS) }, "Pending"},
		"a new istiod that has nothing":     {func(r *rig) { r.visit(c0); r.connect(c0, "sotw") }, "Pending"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			test.prepare(r)
			other := r.putOtherService()
			expect(t, "the new service", "Pending", r.states(other)["edge/c0"])
			expect(t, "the untouched service", test.want, r.states(servicePath)["edge/c0"])
			r.allow("PUT")
			expect(t, "after its own change", "Pending", r.states(servicePath)["edge/c0"])
			r.allow("GET")
			expect(t, "after undoing a change that the cluster may have", "Pending", r.states(servicePath)["edge/c0"])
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
		got[d.Cluster] = d.StillInForce
	}
	expect(t, "in force", map[string][]response.ObjectRef{
		"5 clusters with tier=shop (not edge/shop-0)": objectsOf(fleettest.ShopPath(5)),
		"edge/dc-0": objectsOf(fleettest.DataCenterPath(0)),
		"edge/dc-1": objectsOf(fleettest.DataCenterPath(1)),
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
	expect(t, "sync, health and evaluations", []any{Tally{"InSync": 15, "Pending": 5}, Tally{"Unknown": 20}, 2}, []any{syncs, healths, states.Deliveries})
}
