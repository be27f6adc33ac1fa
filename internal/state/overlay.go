package state

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/meshwright/meshwright/api/intent"
)

// ForCluster returns the Set from which the objects of a cluster are generated: s with the changes
// of the rollouts that have reached the cluster. Clusters with the same rollouts get the same Set.
func (s *Set) ForCluster(cluster intent.Path) *Set {
	if s.overlays != nil {
		return s
	}
	out := s
	for _, o := range s.ActiveRollouts() {
		if o.Spec.(*intent.RolloutSpec).Progress.HasReached(cluster.ClusterName()) {
			out = out.WithRollout(o)
		}
	}
	return out
}

// WithRollout returns s with the resolved change of an active rollout, at the same revision and for reading.
func (s *Set) WithRollout(o *intent.Object) *Set {
	s.staged.mu.Lock()
	defer s.staged.mu.Unlock()
	r, known := o.Spec.(*intent.RolloutSpec), s.staged.byRollout[o.Path]
	isReusable := known.set != nil && known.set.overlays[o.Path] == r.Resolved
	if isReusable && len(known.missed) == 0 {
		return known.set
	}

	out := s.withoutCaches()
	var tx *Txn
	if isReusable && !known.missesWriteTo(r.Resolved) {
		tx, out.staged = known.catchUp(s, r), known.set.staged.after(known.missed...)
	} else {
		tx = begin(s.untracked(), s.at)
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

	s.staged.put(o.Path, stagedSet{set: out})
	return out
}

// RolloutPathsApart returns the paths of the objects that may differ between two Sets because they contain
// different changes from [Set.WithRollout].
func (s *Set) RolloutPathsApart(other *Set) (paths []intent.Path) {
	for _, pair := range [][2]*Set{{s, other}, {other, s}} {
		for rollout, change := range pair[0].overlays {
			if pair[1].overlays[rollout] != change {
				paths = append(paths, intent.PathsOf(change.Ops)...)
			}
		}
	}
	return paths
}

// stagedSets caches the results of [Set.WithRollout]. Each Set inherits them from the one before, so that the
// cost of a write doesn't depend on the size of unrelated rollouts.
type stagedSets struct {
	mu        sync.Mutex // guards byRollout
	byRollout map[intent.Path]stagedSet
}

// A stagedSet is a result of [Set.WithRollout], with the outcomes that were applied since.
type stagedSet struct {
	set    *Set
	missed []*Outcome
}

// maxMissedOutcomes limits how long an unused result is kept.
const maxMissedOutcomes = 256

func (c *stagedSets) put(rollout intent.Path, staged stagedSet) {
	if c.byRollout == nil {
		c.byRollout = map[intent.Path]stagedSet{}
	}
	c.byRollout[rollout] = staged
}

// after returns the cache for the Set after some outcomes.
func (c *stagedSets) after(outcomes ...*Outcome) *stagedSets {
	c.mu.Lock()
	defer c.mu.Unlock()
	next := &stagedSets{}
	for rollout, known := range c.byRollout {
		if len(known.missed)+len(outcomes) <= maxMissedOutcomes {
			next.put(rollout, stagedSet{known.set, slices.Concat(known.missed, outcomes)})
		}
	}
	return next
}

// missesWriteTo reports whether a missed outcome has changed one of a rollout's objects, or everything.
func (st stagedSet) missesWriteTo(change *intent.ResolvedChange) bool {
	isInRollout := func(o StoredObject) bool { return Keys{hashKey(objectSpace, o.Path)}.intersects(change.Keys) }
	return slices.ContainsFunc(st.missed, func(o *Outcome) bool {
		return o.Settings != nil || o.Fork != nil || slices.ContainsFunc(o.Objects, isInRollout)
	})
}

// catchUp copies the objects and addresses of the missed outcomes from the current Set.
func (st stagedSet) catchUp(current *Set, r *intent.RolloutSpec) *Txn {
	tx := begin(st.set, current.at)
	for _, outcome := range st.missed {
		for _, o := range outcome.Objects {
			tx.replace(o.Path, current.Get(o.Path))
		}
		for _, v := range outcome.VIPs {
			tx.SetVIP(v.Host, cmp.Or(r.ReservedVIPs[v.Host], current.VIP(v.Host)))
		}
	}
	return tx
}
