package snapshot

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// updateQueue holds the updates that have not been published, and decides which of them is built next.
//
// Updates are built in order, except that a much cheaper one overtakes the others, so that a revocation doesn't wait for
// a change to the whole fleet. Each cluster still goes through its own updates in order, so its snapshot is always that of
// one revision.
type updateQueue struct {
	// updates is in the order of the revisions. Each cluster's parts in it form a chain: the first part starts from the
	// cluster's published configuration, and each later part starts from the result of the part before it.
	//
	// An update that overtakes leaves a gap in the revisions when it is published. Its results include the earlier
	// updates of its clusters, so those clusters leave the earlier updates, and every chain stays whole.
	updates []*update

	// newest is the builder for the last State that was planned, from which the next update starts. A cluster that is in no
	// update already has the configuration of this State. It is nil only before the first build.
	newest *builder

	// overtaking is the update that takes most turns instead of the oldest, or nil. It is one of updates[1:], because
	// schedule selects it again whenever an update is added or removed.
	overtaking *update

	// turns counts the turns that were taken while an update was overtaking. schedule doesn't reset it, so the oldest
	// update keeps its share however often overtaking changes.
	turns int
}

const (
	// maxUpdates is the length of the queue from which updates are merged even if their costs differ.
	maxUpdates = 8

	// oldestShare guarantees the oldest update one in this many turns, so that a series of narrow changes can't starve it.
	oldestShare = 8
)

// revision returns the latest revision for which no cluster has an update in the queue.
func (q *updateQueue) revision() intent.Revision {
	if len(q.updates) > 0 {
		return q.updates[0].from
	}
	return q.newest.state.Revision()
}

// builderOf returns the builder for the latest State for which cluster has no update in the queue.
func (q *updateQueue) builderOf(cluster intent.Path) *builder {
	for _, u := range q.updates {
		if c := u.clusters[cluster]; c != nil {
			return c.from
		}
	}
	return q.newest
}

// hasStarted reports whether the queue holds results for cluster.
func (q *updateQueue) hasStarted(cluster intent.Path) bool {
	for _, u := range q.updates {
		if c := u.clusters[cluster]; c != nil {
			return c.hasStarted()
		}
	}
	return false
}

// add appends an update.
func (q *updateQueue) add(u *update) {
	q.updates = append(q.updates, u)
	q.newest = u.to
	q.schedule()
}

// remove removes an update that is done. Its results include the earlier updates of its clusters.
func (q *updateQueue) remove(done *update) {
	i := slices.Index(q.updates, done)
	for _, earlier := range q.updates[:i] {
		for cluster := range done.clusters {
			delete(earlier.clusters, cluster)
		}
	}
	q.updates = slices.Delete(q.updates, i, i+1)
	q.schedule()
}

// next returns the updates that take part in the next turn. The last of them selects the clusters, and the others must
// build those clusters first.
func (q *updateQueue) next() []*update {
	u := q.updates[0]
	if q.overtaking != nil {
		if q.turns++; q.turns%oldestShare != 0 {
			u = q.overtaking
		}
	}
	u.hasHadTurn = true
	return q.updates[:slices.Index(q.updates, u)+1]
}

// schedule merges waiting updates, and selects the cheapest update that takes at most half as long if it overtakes.
func (q *updateQueue) schedule() {
	q.overtaking = nil
	if len(q.updates) < 2 {
		return
	}
	costs := q.costs()
	for q.mergeClosest(costs) {
		costs = q.costs()
	}

	inOrder, lowest := 0, 0
	for i, c := range costs {
		inOrder += c.own
		if i > 0 && isMuchLess(c.total, inOrder) && (q.overtaking == nil || c.total < lowest) {
			q.overtaking = q.updates[i]
			lowest = c.total
		}
	}
}

func isMuchLess(cost, other int) bool { return 2*cost <= other }

// updateCost is the remaining work of an update, in the unit of [clusterUpdate.remaining].
type updateCost struct {
	own   int
	total int // with the work of earlier updates for the same clusters
}

func (q *updateQueue) costs() []updateCost {
	costs := make([]updateCost, len(q.updates))
	for i, u := range q.updates {
		for _, c := range u.clusters {
			costs[i].own += c.remaining()
			costs[i].total += c.remaining()
			for _, earlier := range q.updates[:i] {
				if before := earlier.clusters[c.cluster]; before != nil {
					costs[i].total += before.remaining()
				}
			}
		}
	}
	return costs
}

// mergeClosest merges the two consecutive waiting updates whose costs are closest, unless that would hold up a narrow
// change. It reports whether it did. An update that has had a turn is never extended, or it might never end.
func (q *updateQueue) mergeClosest(costs []updateCost) bool {
	best, low, high := -1, 0, 1
	for i := range len(q.updates) - 1 {
		if q.updates[i].hasHadTurn || q.updates[i+1].hasHadTurn {
			continue
		}
		a, b := min(costs[i].total, costs[i+1].total), max(costs[i].total, costs[i+1].total)
		if best < 0 || a*high > low*b {
			best, low, high = i, a, b
		}
	}
	if best < 0 || (isMuchLess(low, high) && len(q.updates) <= maxUpdates) {
		return false
	}
	q.updates[best].merge(q.updates[best+1])
	q.updates = slices.Delete(q.updates, best+1, best+2)
	return true
}
