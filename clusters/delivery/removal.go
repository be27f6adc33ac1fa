package delivery

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// withFormerClusters returns the affected clusters plus the clusters on which the intent may still be in
// effect, in path order.
func (q *intentQuery) withFormerClusters() []intent.Path {
	known := q.affected
	if q.deletedAt > 0 {
		known = slices.DeleteFunc(plan.ClustersOf(q.history.stateAt(q.deletedAt-1), q.path), func(cluster intent.Path) bool {
			// such a cluster will never acknowledge the deletion, so don't wait for it
			return q.state.Get(cluster) == nil || q.state.IsShutOut(cluster)
		})
	}
	for _, o := range q.rollouts {
		known = state.UniteClusters(known, plan.ClustersOf(q.state.WithHold(o), q.path))
	}

	var others []intent.Path
	for _, cluster := range q.behind() {
		hadIntent := func(revision intent.Revision) bool {
			return revision > 0 && len(plan.UnitsOfIntent(q.history.stateAt(revision).ForCluster(cluster), cluster, q.path)) > 0
		}
		revisions := []intent.Revision{
			q.state.AcknowledgedSnapshot(cluster).Revision,
			q.state.InstallerStatus(cluster).Revision,
			q.state.ClusterStatus(cluster).LatestRevision(),
		}
		if _, isKnown := slices.BinarySearch(known, cluster); isKnown {
			continue
		}
		if q.isBeyondHistory(cluster) || slices.ContainsFunc(revisions, hadIntent) {
			others = append(others, cluster)
		}
	}
	return state.UniteClusters(known, others)
}

// knownSince returns the earliest revision for which the history can reproduce the intent's objects.
func (q *intentQuery) knownSince() intent.Revision {
	if q.path.Kind() == intent.KindGenerator { // a generator's objects have no history
		return q.state.Revision()
	}
	return q.exactSince()
}

// isBeyondHistory reports whether cluster may have objects of the deleted intent from a revision that is no
// longer in the history.
func (q *intentQuery) isBeyondHistory(cluster intent.Path) bool {
	if q.deletedAt == 0 || !q.state.HasAcknowledgments(cluster) || q.stored.isSettled(cluster) {
		return false
	}
	confirmed := q.state.AcknowledgedSnapshot(cluster).Revision
	if i := q.state.InstallerStatus(cluster); len(q.state.ClusterStatus(cluster).Types) == 0 && i.Failed == 0 {
		confirmed = max(confirmed, i.Revision)
	}
	if confirmed >= min(q.knownSince(), q.deletedAt) {
		return false
	}
	_, isComplete := q.state.ExactSince(cluster)
	return !isComplete
}

// maxRewrites limits the number of intermediate configurations that are built for one intent and cluster class.
const maxRewrites = 16

// earlierRevisions returns the revisions from which members, which are clusters of class c, may still have the
// intent's objects. Because an acknowledgment can be lost, the result includes the revision just before the deletion,
// and any changes to the intent that a later write may have reverted. Revisions before knownSince may be missing.
func (q *intentQuery) earlierRevisions(c *clusterClass, members []intent.Path) (revisions []intent.Revision, knownSince intent.Revision) {
	knownSince = q.state.Revision()
	if c.evidence == nil || (c.isInSync && q.deletedAt == 0) {
		return nil, knownSince
	}

	revisions = slices.DeleteFunc(slices.Clone(c.revisions), func(revision intent.Revision) bool { return revision == 0 })
	if len(revisions) > 0 {
		knownSince = q.knownSince()
		// The cluster has a configuration that this node has not seen yet.
		if slices.Max(revisions) > max(q.state.Revision(), c.summary.Revision) {
			knownSince = q.state.Revision() + 1
		}
		rewrites := q.history.rewritesOf(q.unit.path, members, slices.Min(revisions))
		if len(rewrites) > maxRewrites {
			knownSince = max(knownSince, rewrites[maxRewrites])
			rewrites = rewrites[:maxRewrites]
		}
		revisions = append(revisions, rewrites...)
	}
	if q.deletedAt > 0 {
		revisions = append(revisions, q.deletedAt-1)
	}

	slices.Sort(revisions)
	revisions = slices.DeleteFunc(slices.Compact(revisions), func(revision intent.Revision) bool {
		if revision >= q.state.Revision() {
			return true
		}
		// A rollout may have held a deleted intent at later revisions.
		isDeleted := q.deletedAt > 0 && revision >= q.deletedAt
		return isDeleted && len(q.history.stateAt(revision).RolloutsHolding(q.path)) == 0
	})
	slices.Reverse(revisions)
	return revisions, knownSince
}

// A removalStatus is an intent's status on a cluster, taking the intent's former objects into account.
type removalStatus struct {
	sync, health  response.Condition
	stillInEffect []response.ObjectRef
}

// checkFormerObjects finds the objects that are still in effect even though the intent no longer generates
// them, because the intent was deleted or because all or part of it no longer applies to the cluster.
// current lists the intent's current objects, and sync is their condition.
func (q *intentQuery) checkFormerObjects(
	r *recipients,
	cluster intent.Path,
	current []response.ObjectRef,
	sync response.Condition,
) removalStatus {
	out := removalStatus{sync: sync, health: r.health.Condition(q.path)}
	if r.evidence == nil {
		return out
	}
	if sync.State != response.StateInSync && r.xds.Connectivity == response.Connected {
		return out // the change is still being delivered
	}

	enforcement := r.health.Enforcement(q.path)
	areProxiesBehind := q.deletedAt > 0 && !response.IsReady(sync, enforcement)
	isListed := map[response.ObjectRef]bool{}
	for _, ref := range current {
		isListed[ref] = true
	}

	var found obstacles
	for _, revision := range r.earlierRevisions {
		then := q.unit.snapshotAt(revision, cluster)
		if then == nil {
			continue
		}
		for _, o := range then.ObjectsOf(q.path) {
			if isListed[refOf(o)] || o.Type.ID == resource.Namespace { // namespaces are never deleted
				continue
			}
			c := r.sync(r.requireRemoval(o, then)).worst()
			isGone := c.State == response.StateInSync && !areProxiesBehind
			if isGone || q.isLeftoverRoute(o, then) || q.isStillWanted(o, cluster) {
				continue
			}
			out.stillInEffect = append(out.stillInEffect, refOf(o))
			isListed[refOf(o)] = true
			found.add(c.Reason, "still in effect: "+cmp.Or(c.Message, "istiod has received the removal, but some proxies may not have"))
		}
	}
	if r.isBeyondHistory {
		found.add(response.ReasonHistoryExpired,
			"the intent may still be in effect: the last configuration that the cluster acknowledged is no longer in the history")
	}

	if len(found) > 0 && sync.State == response.StateInSync {
		out.sync = found.worst()
	}
	if areProxiesBehind {
		out.health = enforcement
	}
	return out
}

// requireRemoval returns the requirement that o, an object from the earlier snapshot then, is absent. The
// requirement covers each delivery channel that has not acknowledged a later snapshot.
func (e *evidence) requireRemoval(o *resource.Resource, then *snapshot.Snapshot) requirement {
	s := requirement{
		isRemoval: true, explainsDelay: true, failures: objectList{o},
		isUnchanged: func(_ *resource.Type, since intent.Revision) bool { return since > then.Revision },
	}
	if o.Type.IsXDS() && e.usesXDS() && e.xdsRevision() <= then.Revision {
		s.overXDS = []*resource.Type{o.Type}
	}

	// The snapshot may contain only one intent's objects, so it may not reveal ambient pods.
	needsBundle := then.Summary().NeedsBundle(o.Type) || (e.summary.NeedsBundle(o.Type) && e.installer != nil)
	hasOwnInstaller := e.installer != nil && !e.state.InstallerStatus(e.summary.Cluster).IsFromAgent
	mayBeInstalled := !e.usesXDS() || (hasOwnInstaller && e.summary.Delivery != v1.DeliverXDS)
	// After a policy is removed over xDS, istiod uses the agent's copy in the API server until that copy is
	// deleted too.
	canBeCopied := e.installer != nil && o.ControlsAccess()
	mayHaveCopy := canBeCopied && (then.Summary().HasPolicyCopies() || e.summary.HasPolicyCopies())

	mayBeInAPIServer := needsBundle || mayBeInstalled || mayHaveCopy
	if mayBeInAPIServer && e.bundleRevision() <= then.Revision {
		s.inBundle = []*resource.Type{o.Type}
	}
	return s
}

// isLeftoverRoute reports whether o only routes revoked clients to a service on other clusters. Those clusters
// enforce the revocation, so the object grants no access.
func (q *intentQuery) isLeftoverRoute(o *resource.Resource, then *snapshot.Snapshot) bool {
	st := q.history.stateAt(then.Revision).ForCluster(then.Cluster)
	service := st.Get(o.Origins[0].Service())
	record := st.Get(then.Cluster)
	// A cluster that used to run the service keeps its policies while routes drain.
	if service == nil || o.Type.ID == resource.AuthorizationPolicy {
		return false
	}
	current := q.state.Get(service.Path)
	if !intent.RestrictsCallers(cmp.Or(current, service)) ||
		topology.IsAppOnCluster(st, service.Path.Group(), service.ServiceSpec().App, record) {
		return false
	}
	if kind := q.path.Kind(); q.deletedAt > 0 || current == nil {
		return kind == intent.KindClient || kind == intent.KindClientRule
	}
	isRevoked := false
	for client := range st.List(intent.KindClient, service.Path) {
		if topology.IsAppOnCluster(st, intent.ClientGroup(client), client.ClientSpec().App, record) {
			if q.state.Get(client.Path) != nil {
				return false
			}
			isRevoked = true
		}
	}
	return isRevoked
}

// isStillWanted reports whether other intents generate exactly the same object for cluster, in which case there
// is nothing to remove.
func (q *intentQuery) isStillWanted(o *resource.Resource, cluster intent.Path) bool {
	owner := resource.OwnerOf(o.Annotations)
	h := q.unit
	if !owner.IsWithin(h.path) {
		h = h.of(owner)
	}
	snap := h.snapshotAt(q.state.Revision(), cluster)
	return snap != nil && objectList{o}.isIn(snap)
}

// DeletedClusters returns the clusters that had the deleted intent p and were themselves deleted at or after
// deletedAt. Such clusters keep their configuration and no longer report.
func DeletedClusters(st *state.State, p intent.Path, deletedAt intent.Revision) []intent.Path {
	for e := range st.History() {
		if e.Revision < deletedAt {
			break
		}
		if e.Effect == intent.Deleted && e.Path.Kind() == intent.KindCluster {
			before, _ := st.AsOf(deletedAt - 1)
			return slices.DeleteFunc(plan.ClustersOf(before, p), func(cluster intent.Path) bool { return st.Get(cluster) != nil })
		}
	}
	return nil
}
