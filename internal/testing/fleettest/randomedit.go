package fleettest

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/seeds"
)

// An Edit is a write that a store has accepted.
type Edit struct {
	Name     string // identifies the write in a failure
	Store    *MemoryStore
	Old, New *state.State
	Changes  []state.Change
}

// RandomEdits yields the accepted writes among a number of random attempts, for each of a few random fleets. Tests use
// them to compare a shortcut with the full computation.
func RandomEdits(t testing.TB, attempts int) iter.Seq[Edit] {
	fleets := 12
	if testing.Short() {
		fleets = 3
	}
	size := FleetSize{Clusters: 5, Groups: 2, PerGroup: 3, Namespaces: 2}
	return func(yield func(Edit) bool) {
		for _, seed := range seeds.New(fleets) {
			roll := SeededDice(seed)
			fleet := RandomFleet(t, roll, size, NewTally())
			versions := slices.Concat(fleet.Writes, RandomFleet(t, roll, size, NewTally()).Writes)
			for i := range attempts {
				old := fleet.Store.State()
				if fleet.Store.Run(fleet.randomCommand(versions)) != nil {
					continue
				}
				transactions, _ := fleet.Store.Since(old.Revision())
				if len(transactions) == 0 {
					continue
				}
				changes := transactions[0].Changes
				name := fmt.Sprintf("RAPID_SEED=%d, write %d of %v", seed, i, state.ChangedPaths(changes))
				if !yield(Edit{name, fleet.Store, old, fleet.Store.State(), changes}) {
					return
				}
			}
		}
	}
}

// randomCommand returns a write that uses some of versions, or that changes a cluster.
func (b *FleetBuilder) randomCommand(versions []intent.Op) rules.Command {
	if b.roll("quarantine", 40) == 0 {
		cluster := ClusterPath(b.roll("cluster", b.size.Clusters))
		return rules.Command{Kind: rules.Quarantine, At: Epoch, Quarantine: &rules.QuarantineChange{Cluster: cluster}}
	}
	ops := b.randomOps(versions)
	if b.roll("two changes", 4) == 0 {
		ops = append(ops, b.randomOps(versions)...)
	}
	return rules.Command{Kind: rules.Transact, At: Epoch, Ops: ops}
}

func (b *FleetBuilder) randomOps(versions []intent.Op) []intent.Op {
	st := b.Store.State()
	kinds := []intent.Kind{
		intent.KindCluster, intent.KindCluster, intent.KindGroup, intent.KindService, intent.KindService, intent.KindClient,
		intent.KindAccessPoint, intent.KindRoute, intent.KindExternalService, intent.KindIstioResource,
	}
	kind := kinds[b.roll("kind", len(kinds))]
	versions = slices.DeleteFunc(slices.Clone(versions), func(op intent.Op) bool { return op.Path.Kind() != kind })
	if len(versions) == 0 {
		return nil
	}
	op := versions[b.roll("version", len(versions))]
	stored := st.Get(op.Path)

	switch choice := b.roll("edit", 6); {
	case stored == nil:
	case choice == 0 && kind != intent.KindGroup:
		op = RemoveOp(op.Path)
	case choice <= 3 && kind == intent.KindCluster:
		op = PutOp(b.t, op.Path, CopySpec(op.Path, stored.Spec))
		op.Object.Metadata.Labels = maps.Clone(stored.Metadata.Labels)
		op.Object.Metadata.AddLabel(b.one("key", "ring", "core", "unused"), b.one("value", "", "0", "1", "2"))
	case choice == 1 && kind == intent.KindService:
		return b.renameService(stored)
	}
	return []intent.Op{op}
}

// renameService returns the operations that replace a service's document with a copy that has another name and scope.
func (b *FleetBuilder) renameService(service *intent.Object) []intent.Op {
	renamed := service.Path + "-renamed"
	spec := CopySpec(service.Path, service.ServiceSpec())
	spec.Scope = v1.ScopeCluster
	object := &intent.Object{Path: renamed, Metadata: intent.Metadata{Name: renamed.Name()}, Spec: spec}
	if object.Validate() != nil {
		return nil
	}
	ops := []intent.Op{RemoveOp(service.Path), {Method: intent.Put, Path: renamed, Object: object}}
	for client := range b.Store.State().List(intent.KindClient, service.Path) {
		ops = append(ops, PutOp(b.t, renamed+client.Path[len(service.Path):], CopySpec(client.Path, client.Spec)))
	}
	return ops
}
