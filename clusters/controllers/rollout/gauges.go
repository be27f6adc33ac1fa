package rollout

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/state"
)

// registerGauges derives the metrics from the store. All nodes therefore agree, and an alert outlasts the leader that has
// stopped a rollout.
func registerGauges(registerer prometheus.Registerer, store Store) {
	add := func(name, help string, value func(*state.State) float64) {
		promauto.With(registerer).NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 { return value(store.State()) })
	}
	add("meshwright_rollouts_active", "Rollouts that have not ended.", countActive)
	add("meshwright_rollouts_needing_attention", "Rollouts that the hub has paused.", countNeedingAttention)
	add("meshwright_rollout_failure_timestamp_seconds", "When the hub last started an automatic rollback, or 0.", lastFailure)
}

func countActive(st *state.State) float64 { return float64(len(st.ActiveRollouts())) }

func countNeedingAttention(st *state.State) (count float64) {
	for _, o := range st.ActiveRollouts() {
		if o.RolloutSpec().Progress.NeedsAttention() {
			count++
		}
	}
	return count
}

func lastFailure(st *state.State) (seconds float64) {
	for _, o := range st.Rollouts() {
		for _, e := range o.RolloutSpec().Progress.Events {
			if e.By == Author && (e.Action == waves.Abort || e.Action == waves.Cancel) {
				seconds = max(seconds, float64(e.At.Unix()))
			}
		}
	}
	return seconds
}
