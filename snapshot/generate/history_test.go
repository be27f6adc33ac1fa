package generate_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
)

// TestHistories brings three stores to the same set of documents: the first through random writes and
// deletions, the second from an empty store, and the third by applying with pruning over a different fleet.
// Each cluster must have the same objects and problems in all three stores, apart from virtual addresses.
func TestHistories(t *testing.T) {
	for _, seed := range fleettest.FleetSeeds() {
		t.Run(fmt.Sprint("fleet-seed=", seed), func(t *testing.T) {
			roll := fleettest.SeededDice(seed)
			newFleet := func() *fleettest.FleetBuilder { // all of these fleets use the same paths
				return fleettest.RandomFleet(t, roll, fleettest.FleetSize{Clusters: 4, Groups: 2, PerGroup: 4, Namespaces: 2}, fleettest.NewTally())
			}
			for range 10 {
				edited, pruned, fresh := newFleet().Store, newFleet().Store, fleettest.NewMemoryStore()
				editAtRandom(edited, newFleet().Writes, roll)
				documents := documentsOf(t, edited.State())
				fresh.MustApply(t, documents...)
				applyWithPrune(t, pruned, documents)
				for name, other := range map[string]*state.State{"new": fresh.State(), "pruned": pruned.State()} {
					for cluster := range edited.State().List(intent.KindCluster, "") {
						if diff := cmp.Diff(withoutVIPs(t, edited.State(), cluster), withoutVIPs(t, other, cluster)); diff != "" {
							t.Fatalf("%s has other objects in a %s store (-edited +%[2]s):\n%s", cluster.Path, name, diff)
						}
					}
				}
			}
		})
	}
}

// editAtRandom applies a random mix of deletions and of writes from another fleet. The store rejects some of
// each.
func editAtRandom(store *fleettest.MemoryStore, writes []intent.Op, roll fleettest.Dice) {
	kinds := []intent.Kind{intent.KindClientRule, intent.KindClientRule, intent.KindClientRule, intent.KindClient, intent.KindClient, intent.KindService, intent.KindCluster}
	for range 40 {
		op := writes[roll("write", len(writes))]
		if all := slices.Collect(store.State().List(kinds[roll("kind", len(kinds))], "")); len(all) > 0 && roll("delete", 3) == 0 {
			op = fleettest.RemoveOp(all[roll("object", len(all))].Path)
		}
		next, _, err := rules.Apply(store.State(), rules.Command{Kind: rules.Transact, Ops: []intent.Op{op}})
		if err == nil && !needsCleanup(next) {
			_ = store.Apply(op)
		}
	}
}

// needsCleanup reports whether writing a cluster record has left behind intents that a new store would reject.
func needsCleanup(st *state.State) bool {
	for _, o := range objectsOf(st) {
		if len(topology.Conflicts(st, o))+len(topology.MissingClusters(st, o)) > 0 {
			return true
		}
	}
	return false
}

// objectsOf returns the objects that the exported documents of st describe, parents first.
func objectsOf(st *state.State) (objects []*intent.Object) {
	for o := range st.Exported() {
		objects = append(objects, o)
		if o.Kind() == intent.KindService {
			objects = slices.AppendSeq(objects, st.Entries(o.Path))
		}
	}
	return objects
}

// documentsOf returns the writes that apply an export of st.
func documentsOf(t *testing.T, st *state.State) (ops []intent.Op) {
	t.Helper()
	for o := range st.Exported() {
		fields, err := document.Encode(o, nil)
		if err != nil {
			t.Fatal(err)
		}
		ops = append(ops, fleettest.DocumentOps(t, fields)...)
	}
	return ops
}

// applyWithPrune writes documents and deletes all other objects in one transaction. If the store rejects a
// change to an object, it deletes and recreates that object.
func applyWithPrune(t *testing.T, store *fleettest.MemoryStore, documents []intent.Op) {
	t.Helper()
	ops := slices.Clone(documents)
	for i, op := range ops { // a cluster would keep its network, IP families and trust domain, which are those of its Istio
		if op.Path.Kind() == intent.KindCluster {
			stated := op.Object.ClusterSpec().WithOmittedFrom(intent.IstioDefaults())
			stated.IPFamilies = append([]v1.IPFamily{}, stated.IPFamilies...)
			ops[i].Object = &intent.Object{Path: op.Path, Metadata: op.Object.Metadata, Spec: stated}
		}
	}
	for _, o := range slices.Backward(objectsOf(store.State())) {
		if !slices.ContainsFunc(documents, func(op intent.Op) bool { return op.Path == o.Path }) {
			ops = append(ops, fleettest.RemoveOp(o.Path))
		}
	}
	var rejection *intent.Error
	if err := store.Apply(ops...); errors.As(err, &rejection) && store.State().Get(rejection.Path) != nil {
		if store.Apply(fleettest.RemoveOp(rejection.Path)) != nil { // other objects refer to it
			store.MustApply(t, fleettest.RemoveOp(fleettest.GroupPath(0)), fleettest.RemoveOp(fleettest.GroupPath(1)))
		}
		applyWithPrune(t, store, documents)
	} else if err != nil {
		t.Fatal(err)
	}
}
