package state

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// Rollouts returns all rollouts that the store keeps, oldest first.
func (s *State) Rollouts() []*intent.Object {
	return slices.SortedFunc(s.List(intent.KindRollout, ""), compareRollouts)
}

// RolloutsInShare returns the rollouts that count against one of the [RolloutShares], oldest first.
func (s *State) RolloutsInShare(share intent.Path) []*intent.Object {
	return s.rolloutsBy(ByRolloutShare, string(share))
}

// rolloutsBy returns the rollouts stored under value in index, oldest first. Their progress is not added to the
// read set.
func (s *State) rolloutsBy(index Index, value string) []*intent.Object {
	paths := slices.Collect(s.Lookup(index, value))
	if len(paths) == 0 {
		return nil
	}
	s.reads.add(kindKey(intent.KindRollout))
	return slices.SortedFunc(s.Untracked().objectsAt(slices.Values(paths)), compareRollouts)
}

// ActiveRollouts returns the rollouts that have not ended, oldest first.
func (s *State) ActiveRollouts() []*intent.Object { return s.rolloutsBy(ByActiveRollout, "") }

// RolloutsAt returns the active rollouts that write to the same group or cluster as any of paths, oldest first.
func (s *State) RolloutsAt(paths ...intent.Path) (out []*intent.Object) {
	for _, p := range paths {
		for _, o := range s.rolloutsBy(ByRolloutGroup, string(cmp.Or(p.Group(), p))) {
			if !slices.Contains(out, o) {
				out = append(out, o)
			}
		}
	}
	slices.SortFunc(out, compareRollouts)
	return out
}

// compareRollouts orders rollouts by their numeric names.
func compareRollouts(a, b *intent.Object) int {
	return cmp.Or(cmp.Compare(len(a.Path), len(b.Path)), cmp.Compare(a.Path, b.Path))
}

func addRolloutKeys(r *intent.RolloutSpec, add func(Index, string)) {
	if !r.Progress.Phase.IsFinal() {
		add(ByActiveRollout, "")
		for _, op := range r.Ops {
			add(ByRolloutGroup, string(cmp.Or(op.Path.Group(), op.Path)))
		}
	}
	for _, share := range RolloutShares(r) {
		add(ByRolloutShare, string(share))
	}
	for _, vip := range r.ReservedVIPs {
		add(ByVIP, vip.V4.String())
		add(ByVIP, vip.V6.String())
	}
}

// RolloutShares returns the index values of the shares (quota buckets) that a rollout counts against. A
// tenant's rollout counts against each of its projects. All other rollouts count against a single share for
// authors who may edit all projects.
func RolloutShares(r *intent.RolloutSpec) []intent.Path {
	if r.Confined {
		return r.Projects
	}
	return []intent.Path{intent.AllProjects}
}

// IsActiveRollout reports whether a rollout exists and has not ended.
func IsActiveRollout(o *intent.Object) bool {
	return o != nil && !o.RolloutSpec().Progress.Phase.IsFinal()
}
