package state

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// compactVersion returns the version of an object that the history keeps for a change. Each step of a rollout
// replaces the rollout, whose size depends on the fleet, so a few rollouts would otherwise fill the history. The
// result lacks the clusters of the steps that the change keeps, and the data for judging the next wave.
func compactVersion(c Change) *intent.Object {
	if c.Path.Kind() != intent.KindRollout || c.Old == nil {
		return c.Old
	}
	o := *c.Old
	r := *c.Old.RolloutSpec()
	o.Spec = &r
	r.KnownFailures = nil
	r.KnownProblems = nil
	if c.New != nil && slices.EqualFunc(r.Progress.Steps, c.New.RolloutSpec().Progress.Steps, haveSameClusters) {
		r.Progress.Steps = slices.Clone(r.Progress.Steps)
		for i := range r.Progress.Steps {
			r.Progress.Steps[i].Clusters = nil
			r.Progress.Steps[i].Required = nil
		}
	}
	return &o
}

func haveSameClusters(a, b waves.Step) bool {
	return slices.Equal(a.Clusters, b.Clusters) && maps.EqualFunc(a.Required, b.Required, slices.Equal)
}

// before returns the object before the change, given the object after it. It restores the clusters that
// compactVersion has omitted.
func (e *HistoryEntry) before(after *intent.Object) *intent.Object {
	if e.Path.Kind() != intent.KindRollout || e.Before == nil || after == nil {
		return e.Before
	}
	o := *e.Before
	r := *e.Before.RolloutSpec()
	later := after.RolloutSpec().Progress.Steps
	o.Spec = &r
	r.Progress.Steps = slices.Clone(r.Progress.Steps)
	for i := range min(len(r.Progress.Steps), len(later)) {
		if step := &r.Progress.Steps[i]; len(step.Clusters) == 0 {
			step.Clusters = later[i].Clusters
			step.Required = later[i].Required
		}
	}
	return &o
}
