package raftstore

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/internal/metricstest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestOtherStores lets a node with a store of its own appear at the address of a member,
// and at one of Join. The metric must count it for as long as it answers.
func TestOtherStores(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		metrics := prometheus.NewRegistry()
		mustBeReady(t, hostConfig(t, w, "a"))
		config := hostConfig(t, w, "b", "a", "d")
		config.Registerer = metrics
		b := mustBeReady(t, config)
		c := mustBeReady(t, hostConfig(t, w, "c", "a"))
		wait.True(t, "all vote", func() bool { return voters(t, b) == "a b c" })
		expect := func(when string, want float64) {
			t.Helper()
			time.Sleep(2 * otherStoresInterval) // the bubble's time
			if got, ok := metricstest.Values(t, metrics)["meshwright_raftstore_other_stores"]; !ok || got != want {
				t.Errorf("%s: %v other stores, want %v", when, got, want)
			}
		}
		expect("with all members", 0)

		mustClose(t, c)
		c = mustBeReady(t, hostConfig(t, w, "c"))
		expect("after a member lost its disk and started without Join", 1)
		d := mustBeReady(t, hostConfig(t, w, "d"))
		expect("with a third store at an address of Join", 2)

		mustClose(t, c)
		mustClose(t, d)
		mustOpen(t, hostConfig(t, w, "c", "a"))
		expect("with a new node that waits to join", 0)
	})
}
