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

// BenchmarkAfterWrite measures the first read after a write that affects none of 10,000 shops.
func BenchmarkAfterWrite(b *testing.B) {
	r := newReportingChain(b, 10_000)
	measure := func(name string, read func()) {
		b.Run(name, func(b *testing.B) {
			read()
			for b.Loop() {
				r.put(fleettest.GroupPath(99), &intent.GroupSpec{Namespace: "other-" + r.State().Revision().String()})
				read()
			}
		})
	}
	measure("status", func() { r.observer.Fleet(b.Context(), r.State(), 10) })
	measure("services", func() {
		states := r.newStates()
		for service := range r.State().List(intent.KindService, "") {
			states.Intent(b.Context(), service.Path)
		}
	})
}

// BenchmarkScrape measures a scrape of 10,000 shops.
func BenchmarkScrape(b *testing.B) {
	const shops = 10_000
	c := newReportingChain(b, shops)
	measure := func(b *testing.B) {
		size := len(c.scrape())
		for b.Loop() {
			c.scrape()
		}
		b.ReportMetric(float64(size), "B/page")
	}
	b.Run("healthy", measure)
	c.fail(shopNames(shops), sent("local-0", "central-0", "NoConnection"))
	b.Run("one service fails", measure)
	c.failEverything(shops)
	b.Run("30 services fail", measure)
}
