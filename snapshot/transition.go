package snapshot

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A transition leads from the Set that some clusters had to the one that they get. All clusters
// make the same transition, except those that a rollout has reached.
type transition struct {
	old, next *state.Set
	changes   []state.Change

	all       map[intent.Path]*transition // of the clusters that a rollout has reached
	isDefault bool                        // all other clusters make this one
}

// includes reports whether a cluster makes the transition.
func (t *transition) includes(cluster intent.Path) bool {
	own := t.all[cluster]
	return own == t || own == nil && t.isDefault
}

// transitions returns all transitions that clusters make between two Sets of the store.
func transitions(old, next *state.Set, changes []state.Change) []*transition {
	all := map[intent.Path]*transition{}
	out := []*transition{{old: old, next: next, changes: changes, all: all, isDefault: true}}
	for _, o := range slices.Concat(old.ActiveRollouts(), next.ActiveRollouts()) {
		progress := o.Spec.(*intent.RolloutSpec).Progress
		for _, step := range progress.Steps[:progress.Reached] {
			for _, name := range step.Clusters {
				cluster := intent.ParseClusterName(name)
				if all[cluster] != nil {
					continue
				}
				was, is := old.ForCluster(cluster), next.ForCluster(cluster)
				i := slices.IndexFunc(out, func(t *transition) bool { return t.old == was && t.next == is })
				if i < 0 {
					i, out = len(out), append(out, &transition{old: was, next: is, changes: stagedChanges(was, is, changes), all: all})
				}
				all[cluster] = out[i]
			}
		}
	}
	return out
}

// stagedChanges returns the changes between two results of [state.Set.ForCluster], given those of
// the store. A rollout that is in both changes nothing.
func stagedChanges(was, is *state.Set, changes []state.Change) []state.Change {
	var paths []intent.Path
	for _, pair := range [][2]*state.Set{{was, is}, {is, was}} {
		for rollout, changed := range pair[0].StagedPaths() {
			if pair[1].StagedPaths()[rollout] == nil {
				paths = append(paths, changed...)
			}
		}
	}
	staged := was.ChangesTo(is, paths)
	for i, c := range staged {
		if c.Path.Kind() == intent.KindGroup {
			staged[i].Old = nil // even with the same spec, its hosts may have other addresses
		}
	}
	return append(staged, changes...)
}
