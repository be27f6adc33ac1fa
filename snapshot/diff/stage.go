package diff

import (
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/state"
)

// Includes reports whether the Diff applies to cluster. A Diff applies to all clusters unless it was returned
// by [Diff.Stages].
func (d *Diff) Includes(cluster intent.Path) bool {
	return d.stages == nil || d.stages.of(cluster) == statePair{d.Old, d.New}
}

// stages finds the States that each cluster is served from before and after a store change. It resolves
// clusters on demand, so that a small write stays cheap during a large rollout.
type stages struct {
	old, next *state.State
	byCluster sync.Map // of statePair
}

// A statePair holds the States that a cluster is served from.
type statePair struct{ old, next *state.State }

func (s *stages) of(cluster intent.Path) statePair {
	pair, ok := s.byCluster.Load(cluster)
	if !ok {
		pair = statePair{s.old.ForCluster(cluster), s.next.ForCluster(cluster)}
		s.byCluster.Store(cluster, pair)
	}
	return pair.(statePair)
}

// Stages splits d according to the rollouts in both States, so that the results describe what clusters actually
// receive. It returns one Diff for the clusters that no rollout has reached, and one for each combination of
// rollouts. Each cluster is included in exactly one of them.
func (d *Diff) Stages() []*Diff {
	steps := reachedSteps(d.Old, d.New)
	if len(steps) == 0 {
		return []*Diff{d}
	}
	unreached := d.BeforeRollouts()
	unreached.stages = &stages{old: d.Old, next: d.New}
	unreached.classes = d.classes
	out := []*Diff{unreached}
	for _, name := range representatives(steps) {
		cluster := intent.ParseClusterName(name)
		if !slices.ContainsFunc(out, func(stage *Diff) bool { return stage.Includes(cluster) }) {
			stage := d.ForCluster(cluster)
			stage.stages = unreached.stages
			stage.classes = d.classes
			out = append(out, stage)
		}
	}
	return out
}

// reachedSteps returns, for each rollout, the steps that it has reached in either State.
func reachedSteps(old, next *state.State) map[intent.Path][]waves.Step {
	out := map[intent.Path][]waves.Step{}
	for _, o := range slices.Concat(old.ActiveRollouts(), next.ActiveRollouts()) {
		if progress := o.RolloutSpec().Progress; progress.Reached > len(out[o.Path]) {
			out[o.Path] = progress.Steps[:progress.Reached]
		}
	}
	return out
}

// representatives returns one cluster for each distinct combination of rollout steps that contains a cluster.
func representatives(byRollout map[intent.Path][]waves.Step) (out []string) {
	var classes [][]string // disjoint, sorted lists of clusters
	for _, steps := range byRollout {
		for _, step := range steps {
			rest := step.Clusters
			for i := range len(classes) {
				if len(byRollout) == 1 {
					break // the steps of a single rollout are already disjoint
				}
				var both []string
				classes[i], both, rest = splitSorted(classes[i], rest)
				if len(both) > 0 {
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
			both = append(both, a[0])
			a = a[1:]
			b = b[1:]
		case a[0] < b[0]:
			onlyA = append(onlyA, a[0])
			a = a[1:]
		default:
			onlyB = append(onlyB, b[0])
			b = b[1:]
		}
	}
	return append(onlyA, a...), both, append(onlyB, b...)
}

// ForCluster returns the Diff between the two States as cluster sees them; see [state.State.ForCluster]. A rollout
// that holds the cluster in both States causes no difference, unless a write has released some of its objects.
func (d *Diff) ForCluster(cluster intent.Path) *Diff {
	return d.between(d.Old.ForCluster(cluster), d.New.ForCluster(cluster))
}

// BeforeRollouts returns the Diff between the two States for a cluster that no rollout has reached.
func (d *Diff) BeforeRollouts() *Diff { return d.ForCluster("") }

// WithHold returns the Diff between the two States with the versions that a rollout holds. The rollout must be active
// in both States.
func (d *Diff) WithHold(rollout intent.Path) *Diff {
	return d.between(d.Old.WithHold(d.Old.Untracked().Get(rollout)), d.New.WithHold(d.New.Untracked().Get(rollout)))
}

// between returns the Diff between before and after, which are d's States with some held versions.
func (d *Diff) between(before, after *state.State) *Diff {
	paths := before.HeldPathsApart(after)
	unheld := slices.DeleteFunc(slices.Clone(d.Changes), func(c state.Change) bool {
		isHeld := before.Stored(c.Path) != d.Old.Stored(c.Path) || after.Stored(c.Path) != d.New.Stored(c.Path)
		if isHeld {
			paths = append(paths, c.Path)
		}
		return isHeld
	})
	held := before.ChangesTo(after, paths)
	for i, c := range held {
		if c.Path.Kind() == intent.KindGroup && c.New != nil {
			held[i].Old = nil // its hosts' addresses may differ even if the spec is unchanged
		}
	}
	return New(before, after, append(held, unheld...))
}
