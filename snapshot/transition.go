package snapshot

import (
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/state"
)

// A transition leads from the Set that some clusters had to the one that they get. All clusters
// make the same transition, except those that a rollout has reached.
type transition struct {
	old, next *state.Set
	changes   []state.Change

	stages    *stages // nil if no rollout is active
	isDefault bool    // the clusters that no rollout has reached make this one
}

// includes reports whether a cluster makes the transition.
func (t *transition) includes(cluster intent.Path) bool {
	if t.stages == nil {
		return t.isDefault
	}
	return t.stages.of(cluster) == [2]*state.Set{t.old, t.next}
}

// stages finds the Sets that clusters get before and after a change of the store. It looks only at
// the clusters that it is asked for, so that a small write stays cheap during a large rollout.
type stages struct {
	old, next *state.Set
	byCluster sync.Map
}

func (s *stages) of(cluster intent.Path) [2]*state.Set {
	sets, ok := s.byCluster.Load(cluster)
	if !ok {
		sets = [2]*state.Set{s.old.ForCluster(cluster), s.next.ForCluster(cluster)}
		s.byCluster.Store(cluster, sets)
	}
	return sets.([2]*state.Set)
}

// transitions returns all transitions that clusters make between two Sets of the store.
func transitions(old, next *state.Set, changes []state.Change) []*transition {
	out := []*transition{{old: old, next: next, changes: changes, isDefault: true}}
	steps := reachedSteps(old, next)
	if len(steps) == 0 {
		return out
	}
	all := &stages{old: old, next: next}
	out[0].stages = all
	for _, name := range representatives(steps) {
		sets := all.of(intent.ParseClusterName(name))
		if !slices.ContainsFunc(out, func(t *transition) bool { return t.old == sets[0] && t.next == sets[1] }) {
			out = append(out, &transition{old: sets[0], next: sets[1], changes: stagedChanges(sets[0], sets[1], changes), stages: all})
		}
	}
	return out
}

// reachedSteps returns, for each rollout, the steps that get its change in one of two Sets.
func reachedSteps(old, next *state.Set) map[intent.Path][]waves.Step {
	out := map[intent.Path][]waves.Step{}
	for _, o := range slices.Concat(old.ActiveRollouts(), next.ActiveRollouts()) {
		if progress := o.Spec.(*intent.RolloutSpec).Progress; progress.Reached > len(out[o.Path]) {
			out[o.Path] = progress.Steps[:progress.Reached]
		}
	}
	return out
}

// representatives returns one cluster for each combination of steps that a cluster is in.
func representatives(byRollout map[intent.Path][]waves.Step) (out []string) {
	var classes [][]string // sorted lists without a common cluster
	for _, steps := range byRollout {
		for _, step := range steps {
			rest := step.Clusters
			for i := range len(classes) {
				if len(byRollout) == 1 {
					break // the steps of one rollout have no common cluster
				}
				var both []string
				if classes[i], both, rest = splitSorted(classes[i], rest); len(both) > 0 {
					classes = append(classes, both)
				}
			}
			classes = append(classes, rest)
		}
	}
	for _, class := range classes {
		if len(class) > 0 {
			out = append(out, class[0])
		}
	}
	slices.Sort(out)
	return out
}

// splitSorted returns the names that are only in a, in both lists, and only in b.
func splitSorted(a, b []string) (onlyA, both, onlyB []string) {
	for len(a) > 0 && len(b) > 0 {
		switch {
		case a[0] == b[0]:
			both, a, b = append(both, a[0]), a[1:], b[1:]
		case a[0] < b[0]:
			onlyA, a = append(onlyA, a[0]), a[1:]
		default:
			onlyB, b = append(onlyB, b[0]), b[1:]
		}
	}
	return append(onlyA, a...), both, append(onlyB, b...)
}

// stagedChanges returns the changes between two results of [state.Set.ForCluster], given those of
// the store. A rollout that is in both changes nothing, unless a write has amended it.
func stagedChanges(was, is *state.Set, changes []state.Change) []state.Change {
	staged := was.ChangesTo(is, was.RolloutPathsApart(is))
	for i, c := range staged {
		if c.Path.Kind() == intent.KindGroup {
			staged[i].Old = nil // even with the same spec, its hosts may have other addresses
		}
	}
	return append(staged, changes...)
}
