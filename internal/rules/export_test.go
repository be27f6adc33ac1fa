package rules

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// TestObjectsWithStateInAnotherStore copies the objects of a random store, with their object states, to an
// empty store. Each object must have the same state in both stores.
func TestObjectsWithStateInAnotherStore(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		from := seededState(rt)
		for range rapid.IntRange(1, 25).Draw(rt, "commands") {
			next, _, _ := randomCommand(rt).apply(rt, from)
			// Writing a cluster record can leave conflicts or references to missing clusters, which a new store
			// would reject.
			needsCleanup := func(p intent.Path) bool {
				return len(topology.Conflicts(next, next.Get(p)))+len(topology.MissingClusters(next, next.Get(p))) > 0
			}
			if !slices.ContainsFunc(allPaths(next), needsCleanup) {
				from = next
			}
		}
		settings := from.Settings()
		to, _, err := write{settings: &settings}.apply(rt, state.New())
		if err != nil {
			rt.Fatal(err)
		}
		var ops []intent.Op
		states := func(s *state.State) map[intent.Path]*v1.ObjectState {
			out := map[intent.Path]*v1.ObjectState{}
			for _, p := range allPaths(s) {
				out[p] = s.StateOf(s.Get(p))
			}
			return out
		}
		for _, k := range intent.Kinds {
			for o := range from.List(k, "") {
				saved := from.StateOf(o)
				if err := intent.ValidateState(saved, o.Path); err != nil {
					rt.Fatalf("the state of %s: %v", o.Path, err)
				}
				ops = append(ops, intent.Op{Method: intent.Put, Path: o.Path, Object: o, State: saved})
			}
		}
		to = mustApply(rt, to, transaction(ops...))
		want := states(from)
		for p, saved := range want {
			if saved == nil || !saved.Served {
				continue
			}
			// The import states the values with which the cluster runs, so the new store needs no mark.
			saved.Served = false
			if spec := to.Get(p).ClusterSpec(); spec.Network == nil || spec.ReportFailedCalls == nil || spec.OmitsTrustDomain() {
				rt.Fatalf("a join script could still change the served cluster %s: %+v", p, spec)
			}
		}
		if diff := cmp.Diff(want, states(to), cmpopts.EquateComparable(netip.Addr{})); diff != "" {
			rt.Fatalf("(-from +to):\n%s", diff)
		}
	})
}
