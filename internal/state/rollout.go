package state

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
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
	return slices.SortedFunc(s.Untracked().ObjectsAt(slices.Values(paths)), compareRollouts)
}

// ActiveRollouts returns the rollouts that have not ended, oldest first.
func (s *State) ActiveRollouts() []*intent.Object { return s.rolloutsBy(ByActiveRollout, "") }

// RolloutsAt returns the active rollouts that write to the same group as any of paths, oldest first.
func (s *State) RolloutsAt(paths ...intent.Path) []*intent.Object {
	return s.rolloutsByGroup(ByRolloutGroup, paths)
}

// AbortedAt is like [State.RolloutsAt], but returns the rollouts whose aborted change must not be written again.
func (s *State) AbortedAt(paths ...intent.Path) []*intent.Object {
	return s.rolloutsByGroup(ByAbortedGroup, paths)
}

func (s *State) rolloutsByGroup(index Index, paths []intent.Path) (out []*intent.Object) {
	isSeen := map[string]bool{}
	for _, p := range paths {
		if key := rolloutKey(p); key != "" && !isSeen[key] {
			isSeen[key] = true
			out = append(out, s.rolloutsBy(index, key)...)
		}
	}
	slices.SortFunc(out, compareRollouts)
	return slices.Compact(out)
}

func rolloutKey(p intent.Path) string { return string(p.Group()) }

// RolloutsHolding returns the active rollouts that hold a version of the object at p, of an object below it, or of the
// group or service that contains it. p may be a project.
func (s *State) RolloutsHolding(p intent.Path) []*intent.Object {
	candidates := s.RolloutsAt(p)
	if p.Group() == "" {
		candidates = slices.DeleteFunc(s.ActiveRollouts(), func(o *intent.Object) bool { return !o.RolloutSpec().HasProject(p.Project()) })
	}
	return slices.DeleteFunc(candidates, func(o *intent.Object) bool {
		hold := o.RolloutSpec().Hold
		_, holdsGroup := hold.Version(p.Group())
		_, holdsService := hold.Version(p.Service())
		holdsGroupOrService := holdsGroup || holdsService
		holdsParent := holdsGroupOrService && (s.Get(p) != nil || s.WithHold(o).Get(p) != nil)
		return !holdsParent && !hold.HasWithin(p)
	})
}

// OnlyHeld returns the object at p if it has been deleted, but is still in effect on the clusters that a rollout holds.
// The result may be a client that a service inherits from a held group. It is nil for any other object.
func (s *State) OnlyHeld(p intent.Path) *intent.Object {
	if s.Get(p) != nil {
		return nil
	}
	for _, o := range s.RolloutsAt(p) {
		if held := s.WithHold(o); held.Stored(p) != nil || (p.Kind() == intent.KindClient && held.Get(p) != nil) {
			return held.Get(p)
		}
	}
	return nil
}

// compareRollouts orders rollouts by their numeric names.
func compareRollouts(a, b *intent.Object) int {
	return cmp.Or(cmp.Compare(len(a.Path), len(b.Path)), cmp.Compare(a.Path, b.Path))
}

func addRolloutKeys(r *intent.RolloutSpec, add func(Index, string)) {
	if !r.Progress.Phase.IsFinal() {
		add(ByActiveRollout, "")
		for _, p := range append(r.Paths(), r.Hold.Paths()...) {
			add(ByRolloutGroup, rolloutKey(p))
		}
		for o := range r.Hold.Objects {
			if client, isClient := o.Spec.(*intent.ClientSpec); isClient && client.Until != "" {
				add(ByUntil, string(client.Until))
			}
		}
		for _, vip := range r.Hold.VIPs {
			add(ByVIP, vip.V4.String())
			add(ByVIP, vip.V6.String())
		}
	}
	for p := range r.Aborted {
		add(ByAbortedGroup, rolloutKey(p))
	}
	for _, share := range RolloutShares(r) {
		add(ByRolloutShare, string(share))
	}
}

// RolloutShares returns the index values of the shares (quota buckets) that a rollout counts against. A
// tenant's rollout counts against each of its projects. All other rollouts count against a single share for
// authors who may edit all projects.
func RolloutShares(r *intent.RolloutSpec) []intent.Path {
	if r.Confined {
		return r.Projects
	}
	return []intent.Path{v1.AllProjects}
}

// IsActiveRollout reports whether a rollout exists and has not ended.
func IsActiveRollout(o *intent.Object) bool {
	return o != nil && !o.RolloutSpec().Progress.Phase.IsFinal()
}
