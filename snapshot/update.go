package snapshot

import (
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/diff"
)

// An update brings the clusters that some changes affect to the State after those changes. It keeps its results to itself
// until it has built all of its clusters, so that no caller receives a change long before its server does.
type update struct {
	// The update covers the revisions after from, up to that of to. A merge only moves to forward.
	from intent.Revision
	to   *builder

	// clusters holds the parts that are published together. A part leaves early only if it is done, when a later update
	// that includes its result is published.
	clusters map[intent.Path]*clusterUpdate

	// todo contains each part in clusters that is not done. It may also contain parts that are done, because a later
	// update builds them out of order. [update.isDone] removes those from the front.
	todo []*clusterUpdate

	// hasHadTurn is true once the queue has selected this update, which then takes part in no merge. While it is false,
	// some parts may already be built, because a later update that overtakes builds them first.
	hasHadTurn bool

	plannedAt time.Time
	trace     buildTrace
	generated int64 // how many units were generated, counted once per cluster
}

// A clusterUpdate is the part of an [update] for one cluster.
type clusterUpdate struct {
	cluster intent.Path

	// from is the builder for the last State that the cluster has without this update. A cluster that is built from
	// scratch while this is its first part in the queue is built from that State, so that the part still applies.
	from *builder

	// units is in path order, and has each path once, which a merge relies on. Clusters share the elements.
	units  []*unitUpdate
	record *recordUpdate // nil unless the cluster's record was written

	firstUnits [4]*unitUpdate // the initial storage of units, because most changes affect few units on a cluster

	// The progress is zero until all earlier parts for the cluster are done, because it builds on their result. While
	// the first part has progress, the cluster must not be built from scratch, or the result would replace that build.
	clusterProgress
}

type recordUpdate struct{ before, after *intent.Object }

// clusterProgress holds what has been built for a [clusterUpdate].
type clusterProgress struct {
	// Until the part is done, delta holds the changes of units[:taken] between two turns. A merge changes the units, so
	// it discards the progress of a part that is not done.
	taken       int
	delta       clusterDelta
	isUncertain bool // a generator panicked, so the previous output is unknown

	// Once isDone is true, the fields above are zero, and result never changes. A zero result means that the cluster was
	// deleted, or must be built from scratch.
	isDone bool
	result clusterConfig
}

func (p *clusterProgress) hasStarted() bool { return p.taken > 0 || p.isDone }

// remaining returns the amount of work that is left. Finishing a cluster counts like building a unit.
func (c *clusterUpdate) remaining() int {
	if c.isDone {
		return 0
	}
	return len(c.units) - c.taken + 1
}

// A unitUpdate regenerates the changed parts of one unit. Clusters share it, so that it is generated once for each class.
type unitUpdate struct {
	path          intent.Path
	before, after *unitBuild
}

// planUpdate finds the units that transactions affect on each cluster. It generates nothing.
func planUpdate(from, to *builder, transactions []state.Transaction) *update {
	u := &update{
		from: from.state.Revision(), to: to, clusters: map[intent.Path]*clusterUpdate{},
		plannedAt: time.Now(), trace: startBuildTrace(transactions),
	}
	if changes := affected.ChangesOf(transactions); len(changes) > 0 {
		for _, stage := range diff.New(from.state, to.state, changes).Stages() {
			u.planStage(from, stage)
		}
	}
	return u
}

func (u *update) planStage(from *builder, stage *diff.Diff) {
	partFor := func(cluster intent.Path) *clusterUpdate {
		c := u.clusters[cluster]
		if c == nil {
			c = &clusterUpdate{cluster: cluster, from: from}
			c.units = c.firstUnits[:0]
			u.clusters[cluster] = c
			u.todo = append(u.todo, c)
		}
		return c
	}
	for cluster := range stage.WrittenClusters() {
		if stage.Includes(cluster) {
			partFor(cluster).record = &recordUpdate{stage.Old.Get(cluster), stage.New.Get(cluster)}
		}
	}

	paths := stage.Units()
	units := make([]*unitUpdate, len(paths))
	forEach(len(paths), maxWorkers(), func(i int) {
		units[i] = &unitUpdate{paths[i], from.unitBuild(stage, stage.Old, paths[i]), u.to.unitBuild(stage, stage.New, paths[i])}
	})
	for _, unit := range units {
		for _, cluster := range state.UniteClusters(unit.before.clusters, unit.after.clusters) {
			if stage.Includes(cluster) {
				c := partFor(cluster)
				c.units = append(c.units, unit)
			}
		}
	}
}

// isDone reports whether all clusters of u have a result.
func (u *update) isDone() bool {
	for len(u.todo) > 0 && u.todo[0].isDone {
		u.todo = u.todo[1:]
	}
	return len(u.todo) == 0
}

// merge extends u by the update that follows it, so that a unit that both affect is generated only once.
func (u *update) merge(later *update) {
	merged := mergedUnits{}
	for _, second := range later.clusters {
		if first := u.clusters[second.cluster]; first != nil {
			second.from = first.from
			second.units = merged.unite(first.units, second.units)
			second.record = uniteRecords(first.record, second.record)
			if !second.isDone {
				second.clusterProgress = clusterProgress{}
			}
		}
		u.clusters[second.cluster] = second
	}

	isReplaced := func(c *clusterUpdate) bool { return u.clusters[c.cluster] != c }
	u.todo = append(slices.DeleteFunc(u.todo, isReplaced), later.todo...)
	u.to = later.to
	u.trace = u.trace.merge(later.trace)
	u.generated += later.generated
}

func uniteRecords(first, second *recordUpdate) *recordUpdate {
	if first == nil {
		return second
	}
	if second == nil {
		return first
	}
	return &recordUpdate{first.before, second.after}
}

// mergedUnits holds the combination of each pair of consecutive updates of a unit.
type mergedUnits map[unitPair]*unitUpdate

type unitPair struct{ first, second *unitUpdate }

// unite returns one update for each unit in two lists. All lists are in path order.
func (m mergedUnits) unite(first, second []*unitUpdate) []*unitUpdate {
	out := make([]*unitUpdate, 0, max(len(first), len(second)))
	for len(first) > 0 && len(second) > 0 {
		switch a, b := first[0], second[0]; {
		case a.path < b.path:
			out = append(out, a)
			first = first[1:]
		case a.path > b.path:
			out = append(out, b)
			second = second[1:]
		default:
			out = append(out, m.combine(a, b))
			first = first[1:]
			second = second[1:]
		}
	}
	return append(append(out, first...), second...)
}

func (m mergedUnits) combine(first, second *unitUpdate) *unitUpdate {
	pair := unitPair{first, second}
	if m[pair] == nil {
		parts := first.after.parts | second.after.parts
		m[pair] = &unitUpdate{first.path, first.before.withParts(parts), second.after.withParts(parts)}
	}
	return m[pair]
}
