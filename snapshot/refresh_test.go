package snapshot

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestDebounce checks both debounce limits: a single change is built after DebounceAfter, and a continuous
// series of changes after DebounceMax.
func TestDebounce(t *testing.T) {
	for changes, want := range map[int]time.Duration{1: 100 * time.Millisecond, 3: 240 * time.Millisecond, 30: time.Second} {
		synctest.Test(t, func(t *testing.T) {
			m := fleettest.Fleet(t, 2)
			cache := newCache(m)
			cache.config.DebounceAfter, cache.config.DebounceMax = 100*time.Millisecond, time.Second
			go func() { _ = cache.Run(t.Context()) }() // Run fails only if the store fails
			synctest.Wait()
			start, advanced, took := time.Now(), cache.Advanced(), make(chan time.Duration)
			go func() { <-advanced; took <- time.Since(start) }()
			for i := range changes {
				m.MustApply(t, fleettest.ServiceOps(t, 0, i+1)...)
				time.Sleep(70 * time.Millisecond) // on synctest's fake clock
			}
			if got := <-took; got != want {
				t.Errorf("the first of %d changes was built after %s, want %s", changes, got, want)
			}
		})
	}
}
