package state

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
)

// ForCluster returns the State from which a cluster's objects are generated: s with the versions that rollouts
// hold for the cluster. Clusters that are held by the same rollouts share the same State.
func (s *State) ForCluster(cluster intent.Path) *State {
	if s.overlays != nil {
		return s
	}
	out := s
	for _, o := range s.ActiveRollouts() {
		if o.RolloutSpec().Progress.Holds(cluster.ClusterName()) {
			out = out.WithHold(o)
		}
	}
	return out
}

// BeforeRollouts returns the State for a cluster that no rollout has reached. It is intended for effects that apply to
// the whole fleet at once, such as DNS records, and must therefore wait until a rollout has succeeded.
func (s *State) BeforeRollouts() *State { return s.ForCluster("") }

// WithHold returns a read-only copy of s, at the same revision, with the versions that the active rollout o holds.
func (s *State) WithHold(o *intent.Object) *State {
	s.staged.mu.Lock()
	defer s.staged.mu.Unlock()
	r := o.RolloutSpec()
	known := s.staged.byRollout[o.Path]
	isReusable := known.state != nil && known.state.overlays[o.Path] == r.Hold
	if isReusable && len(known.missed) == 0 {
		return known.state
	}

	out := s.WithoutCaches()
	var tx *Txn
	if isReusable && !known.missesWriteTo(r.Hold) {
		tx = known.catchUp(s, r)
		out.staged = known.state.staged.after(known.missed...)
	} else {
		tx = begin(s.Untracked(), s.at)
		for _, v := range r.Hold.Versions {
			tx.replace(v.Path, v.Object)
		}
		for host, vip := range r.Hold.VIPs {
			tx.SetVIP(host, vip)
		}
	}
	out.objects = tx.next.objects
	out.index = tx.next.index
	out.vips = tx.next.vips
	out.selections = tx.next.selections
	out.overlays = map[intent.Path]*intent.Hold{o.Path: r.Hold}
	maps.Copy(out.overlays, s.overlays)

	s.staged.put(o.Path, stagedState{state: out})
	return out
}

// HeldPathsApart returns the paths of the objects that may differ between two States because they contain
// different holds from [State.WithHold].
func (s *State) HeldPathsApart(other *State) (paths []intent.Path) {
	for _, pair := range [][2]*State{{s, other}, {other, s}} {
		for rollout, hold := range pair[0].overlays {
			if pair[1].overlays[rollout] != hold {
				paths = append(paths, hold.Paths()...)
			}
		}
	}
	return paths
}

// stagedStates caches the results of [State.WithHold]. Each State inherits the cache from its predecessor,
// so that the cost of a write doesn't depend on the size of unrelated rollouts.
type stagedStates struct {
	mu        sync.Mutex // guards byRollout
	byRollout map[intent.Path]stagedState
}

// A stagedState is a cached result of [State.WithHold], and the outcomes that have been applied since it was
// computed.
type stagedState struct {
	state  *State
	missed []missedWrite
}

// A missedWrite is an applied outcome with the paths that it has written, including those of derived entries.
type missedWrite struct {
	*Outcome
	paths []intent.Path
}

// maxMissedOutcomes limits how long an unused result is kept.
const maxMissedOutcomes = 256

func (c *stagedStates) put(rollout intent.Path, staged stagedState) {
	if c.byRollout == nil {
		c.byRollout = map[intent.Path]stagedState{}
	}
	c.byRollout[rollout] = staged
}

// after returns the cache for the State that results from applying outcomes.
func (c *stagedStates) after(outcomes ...missedWrite) *stagedStates {
	c.mu.Lock()
	defer c.mu.Unlock()
	next := &stagedStates{}
	for rollout, known := range c.byRollout {
		endsRollout := func(o StoredObject) bool { return o.Path == rollout && !IsActiveRollout(o.Body) }
		hasEnded := slices.ContainsFunc(outcomes, func(o missedWrite) bool { return slices.ContainsFunc(o.Objects, endsRollout) })
		if !hasEnded && len(known.missed)+len(outcomes) <= maxMissedOutcomes {
			next.put(rollout, stagedState{known.state, slices.Concat(known.missed, outcomes)})
		}
	}
	return next
}

// missesWriteTo reports whether a missed outcome changed one of the held objects, the settings or the
// timeline.
func (st stagedState) missesWriteTo(hold *intent.Hold) bool {
	isInRollout := func(p intent.Path) bool { return Keys{hashKey(objectSpace, p)}.intersects(hold.Keys) }
	return slices.ContainsFunc(st.missed, func(o missedWrite) bool {
		return o.Settings != nil || o.Fork != nil || slices.ContainsFunc(o.paths, isInRollout)
	})
}

// catchUp copies the objects and addresses of the missed outcomes from the current State.
func (st stagedState) catchUp(current *State, r *intent.RolloutSpec) *Txn {
	tx := begin(st.state, current.at)
	for _, outcome := range st.missed {
		for _, p := range outcome.paths {
			tx.replace(p, current.Stored(p))
		}
		for _, v := range outcome.VIPs {
			tx.SetVIP(v.Host, cmp.Or(r.Hold.VIPs[v.Host], current.VIP(v.Host)))
		}
	}
	return tx
}
