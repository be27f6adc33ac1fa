package snapshot

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// builtState is the result of the last update.
type builtState struct {
	state     *state.State              // nil before the first build
	snapshots map[intent.Path]*Snapshot // for clusters that are watched or were watched recently
	summaries map[intent.Path]*Summary  // for all clusters that have been built
	unbuilt   map[intent.Path]struct{}  // clusters that have no summary yet
	objects   int                       // total over all summaries
	problems  int
}

// stateUpdate advances a builtState from one State to the next.
type stateUpdate struct {
	*builtState
	old, next *builder                 // builders for the previous State and the new State
	changed   map[intent.Path]struct{} // clusters to publish
	trace     buildTrace
}

// applyChanges updates all built clusters to the next State. It regenerates only the units that the changes
// affect.
func (u *stateUpdate) applyChanges(changes []state.Change) {
	if len(changes) == 0 {
		return
	}
	for _, stage := range diff.New(u.old.state, u.next.state, changes).Stages() {
		u.applyStage(stage)
	}
}

func (u *stateUpdate) applyStage(stage *diff.Diff) {
	units := stage.Units()
	made := make([][]rebuild, len(units))
	forEach(len(units), maxWorkers(), func(i int) { made[i] = u.rebuildUnit(stage, units[i]) })
	deltas := map[intent.Path]clusterDelta{}
	for cluster := range stage.WrittenClusters() {
		if stage.Includes(cluster) {
			var d clusterDelta
			d.add(recordUnit, plan.AllParts, u.next.recordOutput(stage.Old.Get(cluster)), u.next.recordOutput(stage.New.Get(cluster)))
			deltas[cluster] = d
		}
	}
	for _, rebuilds := range made {
		for _, m := range rebuilds {
			deltas[m.cluster] = append(deltas[m.cluster], m.delta...)
			if !m.reliable {
				u.setSummary(m.cluster, nil)
			}
		}
	}
	for cluster, d := range deltas {
		u.applyDelta(cluster, d)
	}
}

// rebuild holds the changes to one unit's output on one cluster.
type rebuild struct {
	cluster  intent.Path
	delta    clusterDelta
	reliable bool // false if the old output is uncertain because its generator panicked
}

// rebuildUnit regenerates the changed parts of a unit for every built cluster that the unit applies to. For a
// cluster without a snapshot, it also regenerates the unit's old output.
func (u *stateUpdate) rebuildUnit(stage *diff.Diff, path intent.Path) []rebuild {
	before, after := u.old.unitBuild(stage, stage.Old, path), u.next.unitBuild(stage, stage.New, path)
	var out []rebuild
	for _, cluster := range state.UniteClusters(before.clusters, after.clusters) {
		if !stage.Includes(cluster) || u.summaries[cluster] == nil {
			continue
		}
		r := rebuild{cluster: cluster, reliable: true}
		var old unitOutput
		snap := u.snapshots[cluster]
		if snap != nil {
			old, _ = snap.units.Get(path)
		} else {
			old, r.reliable = before.forCluster(cluster, unitOutput{}, false)
		}
		next, _ := after.forCluster(cluster, old, snap != nil)
		r.delta.add(path, after.parts, old, next)
		if !r.reliable || len(r.delta) > 0 {
			out = append(out, r)
		}
	}
	return out
}

// applyDelta applies a delta to the snapshot or the summary of a cluster.
func (u *stateUpdate) applyDelta(cluster intent.Path, d clusterDelta) {
	record := u.next.state.ForCluster(cluster).Get(cluster)
	if record == nil {
		u.removeCluster(cluster)
		return
	}
	before := u.summaries[cluster]
	snap := u.snapshots[cluster]
	if before == nil {
		u.unbuilt[cluster] = struct{}{}
		return
	}
	delivery := record.ClusterSpec().Delivery
	if len(d) == 0 && delivery == before.Delivery {
		return
	}
	if snap == nil {
		next := &Summary{
			Cluster:     cluster,
			Revision:    before.Revision,
			Delivery:    delivery,
			viewSummary: u.next.pool.nextSummary(before.viewSummary, d),
		}
		if !next.hasSameContent(before) {
			next.Revision = u.next.state.Revision()
		}
		u.setSummary(cluster, next)
	} else {
		next := newSnapshot(record, u.next.state.Revision(), u.next.pool.nextView(snap.view, d))
		next.BuildSpan = u.trace.context()
		if next.Summary().hasSameContent(before) {
			next.Revision = snap.Revision
			next.BuildSpan = snap.BuildSpan
		}
		u.snapshots[cluster] = next
		u.setSummary(cluster, next.Summary())
	}
}

// rebuildAll updates to the next State when the individual changes are unknown. Watched clusters keep their
// unchanged resource sets, so that nothing is pushed to their istiods for those types. Unwatched clusters are
// rebuilt later.
func (u *stateUpdate) rebuildAll() {
	for cluster := range u.summaries {
		switch snap := u.snapshots[cluster]; {
		case u.next.state.Get(cluster) == nil:
			u.removeCluster(cluster)
		case snap == nil:
			u.setSummary(cluster, nil)
		default:
			u.applyDelta(cluster, u.regenerate(snap))
		}
	}
	clear(u.unbuilt)
	for o := range u.next.state.List(intent.KindCluster, "") {
		if u.summaries[o.Path] == nil {
			u.unbuilt[o.Path] = struct{}{}
		}
	}
}

// regenerate regenerates all units of snap's cluster and returns the differences from snap.
func (u *stateUpdate) regenerate(snap *Snapshot) clusterDelta {
	st := u.next.state.ForCluster(snap.Cluster)
	after := plan.ClusterUnits(st, snap.Cluster)
	units := sorted.Unique(slices.Concat(after, snap.units.Keys()))
	units = slices.DeleteFunc(units, func(unit intent.Path) bool { return unit == recordUnit })
	made := make([]unitOutput, len(units))
	forEach(len(units), maxWorkers(), func(i int) {
		if _, concerned := slices.BinarySearch(after, units[i]); concerned {
			last, _ := snap.units.Get(units[i])
			made[i], _ = u.next.generate(st, st.Get(units[i]), st.Get(snap.Cluster), plan.AllParts, last, true)
		}
	})
	var d clusterDelta
	u.next.updateRecordOutput(&d, snap, st.Get(snap.Cluster))
	for i, unit := range units {
		before, _ := snap.units.Get(unit)
		d.add(unit, plan.AllParts, before, made[i])
	}
	return d
}

// buildClusters builds the clusters' snapshots from scratch. It keeps the snapshots of watched clusters, and
// only the summaries of the others.
func (u *stateUpdate) buildClusters(clusters []intent.Path, watched func(intent.Path) bool) {
	clusters, alike := u.withoutKnownViews(clusters)
	if len(alike) > 0 {
		defer u.buildClusters(alike, watched)
	}
	workers := 1 // per cluster
	if len(clusters) == 1 && watched(clusters[0]) {
		workers = maxWorkers()
	}
	snaps := make([]*Snapshot, len(clusters))
	kept := make([]bool, len(clusters))
	forEach(len(clusters), maxWorkers(), func(i int) {
		kept[i] = watched(clusters[i])
		snaps[i] = u.next.build(clusters[i], "", kept[i], workers)
	})
	for i, cluster := range clusters {
		delete(u.unbuilt, cluster)
		snap := snaps[i]
		if snap == nil {
			continue
		}
		if before := u.summaries[cluster]; before != nil && before.hasSameContent(snap.Summary()) {
			snap.Revision = before.Revision
		}
		if kept[i] {
			u.snapshots[cluster] = snap
		}
		u.setSummary(cluster, snap.Summary())
	}
}

// withoutKnownViews assigns a snapshot to each cluster whose summary identifies a view that is already in the
// pool. It splits the remaining clusters into first, which has one cluster per distinct view, and alike, which
// can reuse those views once they are built.
func (u *stateUpdate) withoutKnownViews(clusters []intent.Path) (first, alike []intent.Path) {
	seen := map[setHash]bool{}
	for _, cluster := range clusters {
		s := u.summaries[cluster]
		if s == nil {
			first = append(first, cluster)
		} else if v := u.next.pool.views.get(s.hash); v != nil {
			u.snapshots[cluster] = &Snapshot{Cluster: cluster, Revision: s.Revision, Delivery: s.Delivery, view: v}
			u.setSummary(cluster, s)
		} else if seen[s.hash] {
			alike = append(alike, cluster)
		} else {
			first = append(first, cluster)
			seen[s.hash] = true
		}
	}
	return first, alike
}

// setSummary stores the summary of a cluster; nil marks the cluster as not built.
func (u *stateUpdate) setSummary(cluster intent.Path, next *Summary) {
	if before := u.summaries[cluster]; before != nil {
		u.objects -= before.Len()
		u.problems -= before.Problems.Count(warning.Name.NeedsAttention)
	}
	u.changed[cluster] = struct{}{}
	if next == nil {
		delete(u.summaries, cluster)
		u.unbuilt[cluster] = struct{}{}
		return
	}
	u.objects += next.Len()
	u.problems += next.Problems.Count(warning.Name.NeedsAttention)
	u.summaries[cluster] = next
}

// removeCluster removes all state for a deleted cluster.
func (u *stateUpdate) removeCluster(cluster intent.Path) {
	u.setSummary(cluster, nil)
	delete(u.unbuilt, cluster)
	delete(u.snapshots, cluster)
}
