package state

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
)

// ForCluster returns the State from which a cluster's objects are generated: s plus the changes of the rollouts
// that have reached the cluster. Clusters reached by the same rollouts share the same State.
func (s *State) ForCluster(cluster intent.Path) *State {
	if s.overlays != nil {
		return s
	}
	out := s
	for _, o := range s.ActiveRollouts() {
		if o.RolloutSpec().Progress.HasReached(cluster.ClusterName()) {
			out = out.WithRollout(o)
		}
	}
	return out
}

// WithRollout returns a read-only copy of s, at the same revision, with the resolved change of the active
// rollout o applied.
func (s *State) WithRollout(o *intent.Object) *State {
	s.staged.mu.Lock()
	defer s.staged.mu.Unlock()
	r, known := o.RolloutSpec(), s.staged.byRollout[o.Path]
	isReusable := known.state != nil && known.state.overlays[o.Path] == r.Resolved
	if isReusable && len(known.missed) == 0 {
		return known.state
	}

	out := s.withoutCaches()
	var tx *Txn
	if isReusable && !known.missesWriteTo(r.Resolved) {
		tx, out.staged = known.catchUp(s, r), known.state.staged.after(known.missed...)
	} else {
		tx = begin(s.Untracked(), s.at)
		for _, op := range r.Resolved.Ops {
			tx.replace(op.Path, op.Object)
		}
		for host, vip := range r.ReservedVIPs {
			tx.SetVIP(host, vip)
		}
	}
	out.objects, out.index, out.vips, out.selections = tx.next.objects, tx.next.index, tx.next.vips, tx.next.selections
	out.overlays = map[intent.Path]*intent.ResolvedChange{o.Path: r.Resolved}
	maps.Copy(out.overlays, s.overlays)

	s.staged.put(o.Path, stagedState{state: out})
	return out
}

// RolloutPathsApart returns the paths of the objects that may differ between two States because they contain
// different changes from [State.WithRollout].
func (s *State) RolloutPathsApart(other *State) (paths []intent.Path) {
	for _, pair := range [][2]*State{{s, other}, {other, s}} {
		for rollout, change := range pair[0].overlays {
			if pair[1].overlays[rollout] != change {
				paths = append(paths, intent.PathsOf(change.Ops)...)
			}
		}
	}
	return paths
}

// stagedStates caches the results of [State.WithRollout]. Each State inherits the cache from its predecessor,
// so that the cost of a write doesn't depend on the size of unrelated rollouts.
type stagedStates struct {
	mu        sync.Mutex // guards byRollout
	byRollout map[intent.Path]stagedState
}

// A stagedState is a cached result of [State.WithRollout], and the outcomes that have been applied since it was
// computed.
type stagedState struct {
	state  *State
	missed []*Outcome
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
func (c *stagedStates) after(outcomes ...*Outcome) *stagedStates {
	c.mu.Lock()
	defer c.mu.Unlock()
	next := &stagedStates{}
	for rollout, known := range c.byRollout {
		endsRollout := func(o StoredObject) bool { return o.Path == rollout && !IsActiveRollout(o.Body) }
		hasEnded := slices.ContainsFunc(outcomes, func(o *Outcome) bool { return slices.ContainsFunc(o.Objects, endsRollout) })
		if !hasEnded && len(known.missed)+len(outcomes) <= maxMissedOutcomes {
			next.put(rollout, stagedState{known.state, slices.Concat(known.missed, outcomes)})
		}
	}
	return next
}

// missesWriteTo reports whether a missed outcome changed one of the rollout's objects, the settings or the
// timeline.
func (st stagedState) missesWriteTo(change *intent.ResolvedChange) bool {
	isInRollout := func(o StoredObject) bool { return Keys{hashKey(objectSpace, o.Path)}.intersects(change.Keys) }
	return slices.ContainsFunc(st.missed, func(o *Outcome) bool {
		return o.Settings != nil || o.Fork != nil || slices.ContainsFunc(o.Objects, isInRollout)
	})
}

// catchUp copies the objects and addresses of the missed outcomes from the current State.
func (st stagedState) catchUp(current *State, r *intent.RolloutSpec) *Txn {
	tx := begin(st.state, current.at)
	for _, outcome := range st.missed {
		for _, o := range outcome.Objects {
			tx.replace(o.Path, current.Stored(o.Path))
		}
		for _, v := range outcome.VIPs {
			tx.SetVIP(v.Host, cmp.Or(r.ReservedVIPs[v.Host], current.VIP(v.Host)))
		}
	}
	return tx
}
