package delivery

import (
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func (r *rig) newStates() *States {
	return r.observer.NewStates(r.t.Context(), r.State(), func(intent.Path) bool { return true })
}

// newDeletedChain returns a rig for chain in which the chain's group has been deleted and the snapshots are
// already built.
func newDeletedChain(t testing.TB, chain fleettest.Chain) *rig {
	store := fleettest.Shops(t, chain)
	store.MustApply(t, fleettest.RemoveOp(fleettest.ChainGroup))
	r := newRigOf(t, store)
	r.newStates()
	return r
}

func BenchmarkDeletedGroup(b *testing.B) {
	r := newDeletedChain(b, fleettest.Chain{Shops: 1000, MoreServices: 470})
	for b.Loop() {
		r.deliveries(fleettest.ChainGroup)
	}
}

func BenchmarkServiceStates(b *testing.B) {
	r := newRigOf(b, fleettest.Shops(b, fleettest.Chain{Shops: 10_000}))
	r.newStates()
	for b.Loop() {
		states := r.newStates()
		for service := range r.State().List(intent.KindService, "") {
			states.Intent(b.Context(), service.Path)
		}
	}
}
