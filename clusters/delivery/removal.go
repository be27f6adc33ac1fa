package delivery

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// removal finds the objects of an intent that are still in force although it no longer generates
// them: it was deleted, it has left a cluster, or a part of it has.
//
// A cluster has the objects of the revision that it has confirmed, or of the last one that it has
// received. An acknowledgment can get lost, so it may also have those from just before a deletion.
type removal struct {
	*storedProgress
	history    *history
	path       intent.Path
	deletedAt  intent.Revision // 0: the intent exists
	knownSince intent.Revision // from which on the history has the objects of a deleted intent

	builders map[intent.Path]func(cluster intent.Path) *snapshot.Snapshot // of the current objects, by owner
}

func (o *Observer) newRemoval(st *state.State, p intent.Path, deletedAt intent.Revision, isBuilt bool) *removal {
	r := &removal{storedProgress: o.newStoredProgress(st, isBuilt), history: o.newHistory(st, p), path: p, deletedAt: deletedAt}
	r.builders = map[intent.Path]func(intent.Path) *snapshot.Snapshot{}
	if p.Kind() == intent.KindGenerator { // its objects have no history
		r.knownSince = deletedAt
	} else if deletedAt > 0 {
		r.knownSince, _ = st.ExactSince("")
	}
	return r
}

// formerClusters lists the clusters besides the affected ones on which the intent may be in force, in path order.
func (r *removal) formerClusters(affected []intent.Path) (out []intent.Path) {
	var last []intent.Path
	if r.deletedAt > 0 {
		last = plan.ClustersOf(r.history.stateAt(r.deletedAt-1), r.path)
	}
	for o := range r.state.List(intent.KindCluster, "") {
		if o.IsQuarantined() { // it will confirm nothing, so nobody may wait for it
			continue
		}
		_, isAffected := slices.BinarySearch(affected, o.Path)
		if _, wasAffected := slices.BinarySearch(last, o.Path); wasAffected || !isAffected && !r.isSettled(o.Path) && r.mayHaveIntent(o.Path) {
			out = append(out, o.Path)
		}
	}
	return out
}

// mayHaveIntent reports whether the intent may be in a configuration that the cluster has acknowledged.
func (r *removal) mayHaveIntent(cluster intent.Path) bool {
	stored := r.state.ClusterStatus(cluster)
	acknowledged, installed := r.state.AcknowledgedSnapshot(cluster).Revision, r.state.InstallerStatus(cluster).Revision
	if !stored.IsEmpty() && r.isBeyondHistory(cluster, cmp.Or(acknowledged, installed)) {
		return true
	}
	return slices.ContainsFunc([]intent.Revision{acknowledged, installed, stored.LatestRevision()}, func(revision intent.Revision) bool {
		return revision > 0 && len(plan.UnitsOfIntent(r.history.stateAt(revision).ForCluster(cluster), cluster, r.path)) > 0
	})
}

// isBeyondHistory reports whether a cluster that has confirmed a revision may have objects of the deleted
// intent that the history does not know.
func (r *removal) isBeyondHistory(cluster intent.Path, acknowledged intent.Revision) bool {
	if acknowledged >= min(r.knownSince, r.deletedAt) {
		return false
	}
	_, isComplete := r.state.ExactSince(cluster)
	return !isComplete
}

// A formerObject is an object that the intent had on a cluster.
type formerObject struct {
	*resource.Resource
	revision    intent.Revision // at which it had it
	needsBundle bool
}

// objectsAt returns the objects that the intent had on a cluster at a revision.
func (r *removal) objectsAt(revision intent.Revision, cluster intent.Path) (out []formerObject) {
	snap := r.history.snapshotAt(revision, cluster)
	if snap == nil {
		return nil
	}
	summary := snap.Summary()
	for _, o := range snap.ObjectsOf(r.path) {
		if o.Type.ID != resource.Namespace { // nobody deletes a namespace
			out = append(out, formerObject{o, revision, summary.NeedsBundle(o.Type)})
		}
	}
	return out
}

// addTo adds the former objects whose removal a cluster has not confirmed to the intent's delivery.
func (r *removal) addTo(d *response.IntentDelivery, v *view, cluster intent.Path, since intent.Revision) {
	worsen := func(state response.State, message string) {
		if isWorse(state, d.Sync.State) && (d.Sync.State == response.StateInSync || len(d.StillInForce) > 0 && len(d.Objects) == 0) {
			d.Sync.State, d.Sync.Message = state, message
		}
	}
	summary := v.Snapshots.Summary(cluster)
	if summary == nil || !r.isBuilt {
		worsen(response.StatePending, notBuiltMessage)
		return
	}
	e := v.evidence(summary)
	if d.Sync.State != response.StateInSync && e.xds.Connectivity == response.Connected {
		return // it is on its way, and a large fleet should not be built twice
	}
	acknowledged := e.bundleRevision()
	if e.usesXDS() {
		acknowledged = e.xdsRevision()
	}
	isListed := map[response.ObjectRef]bool{}
	for _, ref := range d.Objects {
		isListed[ref] = true
	}
	isReportCurrent := e.isAgentReportCurrent()
	for _, revision := range r.possibleRevisions(e) {
		for _, o := range r.objectsAt(revision, cluster) {
			ref := refOf(o.Resource)
			if isListed[ref] {
				continue
			}
			if state, reason := e.removalState(o, isReportCurrent, since); state != response.StateInSync && !r.isStillWanted(v, cluster, o) {
				d.StillInForce, isListed[ref] = append(d.StillInForce, ref), true
				worsen(state, "still in force: "+reason)
			}
		}
	}
	isSeen := e.xds.Connectivity != response.NeverSeen || e.installer != nil
	if isSeen && !r.isSettled(cluster) && r.isBeyondHistory(cluster, acknowledged) {
		worsen(response.StateUnknown, "it may still be in force: the history does not have the last configuration that the cluster has confirmed")
	}
}

// isStillWanted reports whether other intents give a cluster exactly the same object, so that it has nothing to remove.
func (r *removal) isStillWanted(v *view, cluster intent.Path, o formerObject) bool {
	owner := intent.Path(o.Annotations[resource.IntentsAnnotation])
	if r.builders[owner] == nil {
		r.builders[owner] = v.Snapshots.Builder(r.state, owner)
	}
	snap := r.builders[owner](cluster)
	if snap == nil {
		return false
	}
	current := snap.Resources(o.Type.ID).Get(o.FullName())
	return current != nil && current.Hash == o.Hash
}

// possibleRevisions returns the earlier revisions of which the cluster may have objects, the newest first.
func (r *removal) possibleRevisions(e *evidence) []intent.Revision {
	revisions := []intent.Revision{e.xdsRevision()}
	var received intent.Revision
	for _, t := range e.xds.Types {
		if t.Acknowledged != nil {
			received = max(received, t.Acknowledged.Revision)
		}
	}
	if revisions = append(revisions, received); e.installer != nil && e.installer.State != response.StateInSync {
		revisions = append(revisions, e.installer.Revision)
	}
	hasExtraneous := e.agent != nil && e.agent.Surplus > 0
	isDone := (!e.usesXDS() || e.xdsRevision() >= r.deletedAt) && e.installer != nil && e.installer.State == response.StateInSync
	if r.deletedAt > 0 && (hasExtraneous || !isDone) {
		revisions = append(revisions, r.deletedAt-1)
	}
	revisions = slices.DeleteFunc(revisions, func(revision intent.Revision) bool {
		return revision == 0 || revision >= cmp.Or(r.deletedAt, r.state.Revision())
	})
	slices.Sort(revisions)
	slices.Reverse(revisions)
	return slices.Compact(revisions)
}

// removalState returns InSync if the cluster no longer has a former object, or else a state and its reason.
func (e *evidence) removalState(o formerObject, isReportCurrent bool, since intent.Revision) (response.State, string) {
	if e.agent != nil {
		for _, s := range e.agent.SurplusObjects {
			if s.Kind == o.Type.Kind && s.Namespace == o.Namespace && s.Name == o.Name {
				return response.StateUnverified, s.Kind + " " + o.FullName() + ": " + s.Message
			}
		}
	}
	if o.Type.IsXDS() && e.usesXDS() && e.xdsRevision() <= o.revision {
		if state, reason := e.xdsRemovalState(o, isReportCurrent, since); state != response.StateInSync {
			return state, reason
		}
	}
	isInBundle := o.needsBundle || e.installer != nil && (e.summary.Delivery != intent.DeliverXDS || !e.usesXDS())
	switch {
	case !isInBundle || e.bundleRevision() > o.revision:
		return response.StateInSync, ""
	case e.installer == nil:
		return response.StateUnverified, "it was delivered in the cluster's bundle, whose installer has not reported"
	}
	state, reason := e.installer.objectState(o.Resource, true)
	return state, cmp.Or(reason, "the installer has not applied the current bundle")
}

// xdsRemovalState is removalState for the cluster's istiods, which have not confirmed a later snapshot.
func (e *evidence) xdsRemovalState(o formerObject, isReportCurrent bool, since intent.Revision) (response.State, string) {
	switch {
	case e.xds.Connectivity == response.Disconnected:
		return response.StateDisconnected, "the cluster is disconnected, and has not confirmed the removal"
	case e.xds.Connectivity == response.NeverSeen && e.summary.Delivery == intent.DeliverXDS:
		return response.StateInSync, "" // nothing has ever reached it
	case e.xds.Connectivity == response.NeverSeen:
		return response.StateNeverSeen, "the cluster has never reported, and may have applied a bundle"
	}
	state, reason := e.xdsStateOfObject(o.Resource, isReportCurrent, since)
	if state == response.StateInSync && e.isViaAgent() && !isReportCurrent && e.agent.Revision <= o.revision {
		return response.StateSent, "the agent has not reported on istiod yet" // its report is from before the object
	}
	if state == response.StateInSync && e.agent != nil && e.agent.Surplus > len(e.agent.SurplusObjects) {
		return response.StateUnverified, explainExtraneous(e.agent.Surplus) + ", of which the store knows only the first ones"
	}
	return state, cmp.Or(reason, "the cluster has not confirmed the removal")
}

// DeletedClusters lists the clusters that had a deleted intent, and that were deleted with it or later.
// They keep their configuration, and report nothing.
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
