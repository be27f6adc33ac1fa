package delivery

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// A SetDelivery is the delivery status of an apply set.
type SetDelivery struct {
	Clusters         []response.SetCluster // ordered by name; Document is "" if the cluster is ready
	PendingDeletions []intent.Path
}

// ApplySet returns the worst status of documents and of the deletions in pruned, for each cluster that they affect.
// documents must be in path order. A group's status includes everything in the group. The deletions of the
// revision recent are always looked for, and the others only while a cluster is behind them.
func (s *States) ApplySet(ctx context.Context, documents []intent.Path, pruned []state.PrunedDocument, recent intent.Revision) SetDelivery {
	worst := map[intent.Path]*response.SetCluster{}
	add := func(p, cluster intent.Path, sync, health response.Condition) {
		if sync.State == response.StateInSync && health.State == response.StateDegraded {
			// A set doesn't wait for a degraded cluster, unless its proxies lack the configuration.
			if enforcement := s.classOf(cluster).health.Enforcement(p); !response.IsReady(sync, enforcement) {
				sync = response.Sync(response.ReasonBehind, enforcement.Message)
			}
		}
		c := worst[cluster]
		if c == nil {
			e := s.classOf(cluster).evidence
			c = &response.SetCluster{Cluster: cluster.ClusterName(), Sync: sync, Health: health, IsOffline: e != nil && !e.isOnline()}
			worst[cluster] = c
		}
		if !response.IsReady(sync, health) && (c.Document == "" || isWorse(sync.Reason, c.Sync.Reason)) {
			c.Document = p
		}
		if isWorse(sync.Reason, c.Sync.Reason) {
			c.Sync = sync
		}
		if slices.Index(response.HealthStates, health.State) < slices.Index(response.HealthStates, c.Health.State) {
			c.Health = health
		}
	}

	for _, p := range documents {
		_, isInListedGroup := slices.BinarySearch(documents, p.Group())
		switch {
		case p.Kind() == intent.KindCluster && !s.history.current.IsShutOut(p):
			status := s.Cluster(p)
			add(p, p, status.Sync, status.Health)
		case isDelivered(p) && (p == p.Group() || !isInListedGroup):
			q := s.newIntentQuery(ctx, s.observation.Observer, p, 0)
			q.omitsObjects = true
			for clusters, d := range q.deliveries(q.withFormerClusters()) {
				for _, cluster := range clusters {
					add(p, cluster, d.Sync, d.Health)
				}
			}
		}
	}

	var out SetDelivery
	for _, deleted := range pruned {
		if !s.mayBeInEffect(deleted, recent) {
			continue
		}
		q := s.newIntentQuery(ctx, s.observation.Observer, deleted.Path, deleted.Revision)
		for clusters, d := range q.deliveries(q.withFormerClusters()) {
			if d.Sync.State == response.StateInSync {
				d.Sync = response.Sync(response.ReasonBehind, "a deleted document is still in effect")
			}
			for _, cluster := range clusters {
				add(deleted.Path, cluster, d.Sync, d.Health)
			}
			out.PendingDeletions = append(out.PendingDeletions, deleted.Path)
		}
	}

	out.PendingDeletions = slices.Compact(out.PendingDeletions)
	for c := range maps.Values(worst) {
		out.Clusters = append(out.Clusters, *c)
	}
	slices.SortFunc(out.Clusters, func(a, b response.SetCluster) int { return natural.Compare(a.Cluster, b.Cluster) })
	return out
}

// isDelivered reports whether clusters receive objects for the document at p.
func isDelivered(p intent.Path) bool {
	return p.Kind() == intent.KindGenerator || (p.Group() != "" && p.Kind() != intent.KindTrafficGroup)
}

// mayBeInEffect reports whether a pruned document needs to be looked for on the clusters, which is expensive.
func (s *States) mayBeInEffect(deleted state.PrunedDocument, recent intent.Revision) bool {
	st := s.history.current
	if !isDelivered(deleted.Path) || st.Get(deleted.Path) != nil {
		return false
	}
	if deleted.Revision == recent || len(st.RolloutsHolding(deleted.Path)) > 0 {
		return true
	}

	return slices.ContainsFunc(s.behind(), func(cluster intent.Path) bool {
		acknowledged := st.AcknowledgedSnapshot(cluster).Revision
		installed := st.InstallerStatus(cluster).Revision
		return min(cmp.Or(acknowledged, installed), cmp.Or(installed, acknowledged)) < deleted.Revision
	})
}
