package raftstore

import (
	"slices"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
)

// TestDivergedMembers compares the digests of three identical members, and then modifies one member's state
// without going through the log.
func TestDivergedMembers(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		all := threeMembers(t, w)
		for i, c := range fleet(t) {
			mustPropose(t, all[i%3], c)
		}
		expect := func(want ...float64) {
			t.Helper()
			time.Sleep(4 * digestPollInterval) // on synctest's fake clock
			var got []float64
			for _, s := range all {
				if s.digest.Load() == nil {
					t.Fatalf("%s has no digest", s.Address())
				}
				got = append(got, metricstest.Values(t, s.metrics.diverged)["diverged_members"])
			}
			if !slices.Equal(got, want) {
				t.Errorf("the members report %v diverged members, want %v", got, want)
			}
		}
		expect(0, 0, 0)

		other, _, err := rules.Apply(all[2].State(), cluster("extra"))
		if err != nil {
			t.Fatal(err)
		}
		all[2].fsm.publish(other, recentChanges{before: other.Revision()})
		if err := all[0].requestDigest(t.Context()); err != nil {
			t.Fatal(err)
		}
		expect(1, 1, 2)
	})
}
