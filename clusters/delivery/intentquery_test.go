package delivery

import (
	"fmt"
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/seeds"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// TestConditionsWithoutObjects checks, after each write of a random fleet, that a query that omits the objects returns
// the same conditions as a query that builds them.
func TestConditionsWithoutObjects(t *testing.T) {
	for _, seed := range seeds.New(15) {
		t.Run(fmt.Sprint("RAPID_SEED=", seed), func(t *testing.T) {
			roll := fleettest.SeededDice(seed)
			size := fleettest.FleetSize{Clusters: 4, Groups: 2, PerGroup: 2, Namespaces: 2}
			r := newRigOf(t, fleettest.NewMemoryStore())
			check := func(p intent.Path) { expect(t, string(p), r.conditions(p, false), r.conditions(p, true)) }
			for _, op := range fleettest.RandomFleet(t, roll, size, fleettest.NewTally()).Writes {
				r.MustApply(t, op)
				switch roll("contact", 30) {
				case 0:
					r.visit(c0)
				case 1:
					r.install()
				}
				if op.Path.Group() != "" {
					check(op.Path)
				}
				if op.Path.Kind() == intent.KindService {
					check(op.Path.Group())
				}
			}
			for _, kind := range plan.UnitKinds {
				for o := range r.State().List(kind, "") {
					check(o.Path)
				}
			}
		})
	}
}

// TestRareConditionsWithoutObjects is like [TestConditionsWithoutObjects] for cases that random fleets seldom isolate.
func TestRareConditionsWithoutObjects(t *testing.T) {
	for name, prepare := range map[string]func(*rig){
		"connected": func(r *rig) { r.connect(c0, "sotw") },
		"offline":   func(r *rig) { r.visit(c0); r.allow("PUT") },
		"installed": func(r *rig) { r.install(); r.allow("PUT") },
		"no clients": func(r *rig) {
			spec := fleettest.ServiceSpec(0)
			spec.Authorization = v1.AuthorizeOpen
			spec.Mesh = v1.MeshNoProxy
			r.MustApply(r.t, fleettest.RemoveOp(clientPath), fleettest.PutOp(r.t, servicePath, spec))
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.newStates()
			prepare(r)
			for _, p := range []intent.Path{servicePath, accessPath} { // a rule has no objects on the client's cluster
				expect(t, string(p), r.conditions(p, false), r.conditions(p, true))
			}
		})
	}
}

// TestServicesHaveObjectsOrProblems checks the rule on which [intentQuery.awaitsFirstContact] relies.
func TestServicesHaveObjectsOrProblems(t *testing.T) {
	cache := newRig(t).observer.Snapshots
	size := fleettest.FleetSize{Clusters: 4, Groups: 2, PerGroup: 2, Namespaces: 2}
	for _, seed := range seeds.New(30) {
		st := fleettest.RandomFleet(t, fleettest.SeededDice(seed), size, fleettest.NewTally()).Store.State()
		for cluster := range st.List(intent.KindCluster, "") {
			snap := cache.Build(st, cluster.Path)
			hasProblem := func(o *intent.Object) bool { return len(snap.Problems(o.Path)) > 0 }
			for service := range st.List(intent.KindService, "") {
				lacksObjects := hasObjectsOrProblem(st, service, cluster) && len(snap.ObjectsOf(service.Path)) == 0
				if lacksObjects && !slices.ContainsFunc(topology.IntentsOfService(st, service), hasProblem) {
					t.Errorf("RAPID_SEED=%d: %s has neither objects nor a problem on %s", seed, service.Path, cluster.Path)
				}
			}
		}
	}
}

// conditions returns the sync and health of the intent p on each cluster that is not completely in sync.
func (r *rig) conditions(p intent.Path, omitsObjects bool) map[intent.Path][]response.Condition {
	q := r.newStates().newIntentQuery(r.t.Context(), r.observer, p, 0)
	q.omitsObjects = omitsObjects
	out := map[intent.Path][]response.Condition{}
	for members, d := range q.deliveries(q.withFormerClusters()) {
		if q.classOf(members[0]).isInSync {
			continue
		}
		for _, cluster := range members {
			out[cluster] = []response.Condition{d.Sync, d.Health}
		}
	}
	return out
}

func TestNeverSeenClustersAreNotBuilt(t *testing.T) {
	states := newRig(t).newStates()
	for _, p := range []intent.Path{servicePath, servicePath.Group()} {
		syncs, _ := states.Intent(t.Context(), p)
		expect(t, string(p), response.Tally{"Offline": 2}, syncs)
	}
	expect(t, "evaluations", 0, states.Deliveries)
}
