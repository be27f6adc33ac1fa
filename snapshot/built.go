package snapshot

import (
	"slices"

	"go.opentelemetry.io/otel/trace"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// clusterConfig is what has been built for one cluster. It is zero for a cluster that must be built from scratch, or that
// doesn't exist.
type clusterConfig struct {
	summary  *Summary
	snapshot *Snapshot // nil unless the cluster is watched or was watched recently
}

// after returns the result of applying d to c, which must not be zero. d leads to the State of to.
func (c clusterConfig) after(d clusterDelta, to *builder, span trace.SpanContext) clusterConfig {
	cluster := c.summary.Cluster
	record := to.state.ForCluster(cluster).Get(cluster)
	if record == nil {
		return clusterConfig{}
	}
	delivery := record.ClusterSpec().Delivery
	if len(d) == 0 && delivery == c.summary.Delivery {
		return c
	}

	if c.snapshot == nil {
		next := &Summary{Cluster: cluster, Revision: c.summary.Revision, Delivery: delivery}
		next.viewSummary = to.pool.nextSummary(c.summary.viewSummary, d)
		if !next.hasSameContent(c.summary) {
			next.Revision = to.state.Revision()
		}
		return clusterConfig{summary: next}
	}
	next := newSnapshot(record, to.state.Revision(), to.pool.nextView(c.snapshot.view, d))
	next.BuildSpan = span
	if next.Summary().hasSameContent(c.summary) {
		next.Revision = c.snapshot.Revision
		next.BuildSpan = c.snapshot.BuildSpan
	}
	return clusterConfig{next.Summary(), next}
}

// builtState holds the configurations that are published, or ready to be published.
type builtState struct {
	configs map[intent.Path]clusterConfig // for all clusters that have been built
	unbuilt map[intent.Path]struct{}      // the other clusters
	changed []intent.Path                 // clusters to publish

	snapshots, objects, problems int // totals over configs
}

// set stores the configuration of a cluster. If next is zero, the caller must add an existing cluster to b.unbuilt.
func (b *builtState) set(cluster intent.Path, next clusterConfig) {
	before := b.configs[cluster]
	if next == before {
		return
	}
	b.count(before, -1)
	b.count(next, 1)
	b.changed = append(b.changed, cluster)
	if next.summary == nil {
		delete(b.configs, cluster)
	} else {
		b.configs[cluster] = next
	}
}

func (b *builtState) count(c clusterConfig, sign int) {
	if c.snapshot != nil {
		b.snapshots += sign
	}
	if c.summary != nil {
		b.objects += sign * c.summary.Len()
		b.problems += sign * c.summary.Problems.Count(warning.Name.NeedsAttention)
	}
}

// dropSnapshot keeps only the summary of a cluster.
func (b *builtState) dropSnapshot(cluster intent.Path) {
	if c := b.configs[cluster]; c.snapshot != nil {
		b.configs[cluster] = clusterConfig{summary: c.summary}
		b.snapshots--
	}
}

// install stores the results of an update that is done.
func (b *builtState) install(u *update) {
	for cluster, c := range u.clusters {
		b.set(cluster, c.result)
		switch {
		case c.result.summary != nil:
		case u.to.state.ForCluster(cluster).Get(cluster) != nil:
			b.unbuilt[cluster] = struct{}{}
		default:
			delete(b.unbuilt, cluster)
		}
	}
}

// rebuildAll updates to the State of to when the individual changes are unknown. Watched clusters keep their
// unchanged resource sets, so that nothing is pushed to their istiods for those types. Unwatched clusters are
// rebuilt later.
func (b *builtState) rebuildAll(to *builder) {
	for cluster, c := range b.configs {
		if c.snapshot == nil || to.state.Get(cluster) == nil {
			b.set(cluster, clusterConfig{})
		} else {
			b.set(cluster, c.after(to.regenerate(c.snapshot), to, trace.SpanContext{}))
		}
	}
	clear(b.unbuilt)
	for o := range to.state.List(intent.KindCluster, "") {
		if b.configs[o.Path].summary == nil {
			b.unbuilt[o.Path] = struct{}{}
		}
	}
}

// regenerate regenerates all units of snap's cluster and returns the differences from snap.
func (b *builder) regenerate(snap *Snapshot) clusterDelta {
	st := b.state.ForCluster(snap.Cluster)
	after := plan.ClusterUnits(st, snap.Cluster)
	units := sorted.Unique(slices.Concat(after, snap.units.Keys()))
	units = slices.DeleteFunc(units, func(unit intent.Path) bool { return unit == recordUnit })
	made := make([]unitOutput, len(units))
	forEach(len(units), maxWorkers(), func(i int) {
		if _, concerned := slices.BinarySearch(after, units[i]); concerned {
			last, _ := snap.units.Get(units[i])
			made[i], _ = b.generate(st, st.Get(units[i]), st.Get(snap.Cluster), plan.AllParts, last, true)
		}
	})
	var d clusterDelta
	b.updateRecordOutput(&d, snap, st.Get(snap.Cluster))
	for i, unit := range units {
		before, _ := snap.units.Get(unit)
		d.add(unit, plan.AllParts, before, made[i])
	}
	return d
}

// buildClusters builds the clusters' snapshots from scratch, each for the State that q has reached on that cluster. It keeps
// the snapshots of watched clusters, and only the summaries of the others.
func (b *builtState) buildClusters(clusters []intent.Path, q *updateQueue, watched func(intent.Path) bool) {
	clusters, alike := b.withoutKnownViews(clusters, q.newest.pool)
	if len(alike) > 0 {
		defer b.buildClusters(alike, q, watched)
	}
	workers := 1 // per cluster
	if len(clusters) == 1 && watched(clusters[0]) {
		workers = maxWorkers()
	}
	snaps := make([]*Snapshot, len(clusters))
	kept := make([]bool, len(clusters))
	forEach(len(clusters), maxWorkers(), func(i int) {
		kept[i] = watched(clusters[i])
		snaps[i] = q.builderOf(clusters[i]).build(clusters[i], "", kept[i], workers)
	})
	for i, cluster := range clusters {
		delete(b.unbuilt, cluster)
		snap := snaps[i]
		if snap == nil {
			continue
		}
		if before := b.configs[cluster].summary; before != nil && before.hasSameContent(snap.Summary()) {
			snap.Revision = before.Revision
		}
		next := clusterConfig{summary: snap.Summary()}
		if kept[i] {
			next.snapshot = snap
		}
		b.set(cluster, next)
	}
}

// withoutKnownViews assigns a snapshot to each cluster whose summary identifies a view that is already in the
// pool. It splits the remaining clusters into first, which has one cluster per distinct view, and alike, which
// can reuse those views once they are built.
func (b *builtState) withoutKnownViews(clusters []intent.Path, pool *resourcePool) (first, alike []intent.Path) {
	seen := map[setHash]bool{}
	for _, cluster := range clusters {
		s := b.configs[cluster].summary
		if s == nil {
			first = append(first, cluster)
		} else if v := pool.views.get(s.hash); v != nil {
			b.set(cluster, clusterConfig{s, &Snapshot{Cluster: cluster, Revision: s.Revision, Delivery: s.Delivery, view: v}})
		} else if seen[s.hash] {
			alike = append(alike, cluster)
		} else {
			first = append(first, cluster)
			seen[s.hash] = true
		}
	}
	return first, alike
}
