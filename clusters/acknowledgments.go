package clusters

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// updateAcknowledged computes the cluster's acknowledged version of typeName: the oldest of its connections'
// most recently acknowledged versions. It changes nothing while any subscribed connection has yet to
// acknowledge a version.
func (t *Tracker) updateAcknowledged(cluster intent.Path, typeName string) {
	history := t.clusters[cluster]
	if history == nil {
		return
	}
	var oldest response.VersionAt
	for c := range history.connections {
		state := c.typeState(typeName)
		if state == nil {
			continue // the client does not subscribe to this type
		}
		if state.acknowledged.Version == "" {
			return
		}
		if oldest.Version == "" || state.acknowledged.Revision < oldest.Revision {
			oldest = state.acknowledged
		}
	}
	if oldest.Version == "" {
		return
	}
	known := history.acknowledged[typeName].Version
	history.acknowledged[typeName] = oldest
	// After a restart, the first acknowledgment is often already in the store and can be skipped. A later
	// change must be stored even if the store currently holds the same version, because a write of an older
	// change may still be in flight.
	isFirstOrUnchanged := known == "" || known == oldest.Version
	if isFirstOrUnchanged && t.store.State().ClusterStatus(cluster).Types[typeName].Version == oldest.Version {
		return
	}
	pending := t.pending[cluster]
	if pending.Types == nil {
		pending.Cluster = cluster
		pending.Types = map[string]intent.Acknowledgment{}
		t.pending[cluster] = pending
	}
	pending.Types[typeName] = intent.Acknowledgment(oldest)
}

// addPending merges update into the cluster's pending status, replacing the reports that are set in update. The
// caller must hold mu.
func (t *Tracker) addPending(update intent.ClusterStatus) {
	t.pending[update.Cluster] = t.pending[update.Cluster].With(update)
}

// updateAcknowledgedSnapshot computes the latest snapshot that all of the cluster's connections have acknowledged in full.
// Agent connections never record a snapshot, because the store derives it from the agent's report.
func (t *Tracker) updateAcknowledgedSnapshot(cluster intent.Path) {
	history := t.clusters[cluster]
	if history == nil {
		return
	}
	var oldest *response.VersionAt
	for c := range history.connections {
		if oldest == nil || c.confirmed.Revision < oldest.Revision {
			oldest = &c.confirmed
		}
	}
	pending := cmp.Or(t.pending[cluster].Snapshot, &intent.Acknowledgment{})
	if oldest != nil && oldest.Revision > max(pending.Revision, t.store.State().AcknowledgedSnapshot(cluster).Revision) {
		t.addPending(intent.ClusterStatus{Cluster: cluster, Snapshot: new(intent.Acknowledgment(*oldest))})
	}
}

// TakeAcknowledgments returns the acknowledged versions and agent reports that have not been stored yet, as one
// update per cluster, sorted by cluster. Each update is returned only once. A caller that fails to store the
// updates must call ReturnAcknowledgments.
func (t *Tracker) TakeAcknowledgments() []intent.ClusterStatus {
	st := t.store.State()
	t.mu.Lock()
	if st.Len(intent.KindCluster) < len(t.clusters) {
		for cluster := range t.clusters {
			t.dropDeleted(st, cluster)
		}
	}
	pending := t.pending
	t.pending = map[intent.Path]intent.ClusterStatus{}
	t.mu.Unlock() // every push needs the lock, and the remaining work is slow for a large fleet

	var out, notDue []intent.ClusterStatus
	for cluster, due := range pending {
		if st.Get(cluster) == nil {
			continue
		}
		later := intent.ClusterStatus{Cluster: cluster}
		if due.Agent != nil && !isReportDue(st, cluster, *due.Agent, t.now()) {
			later.Agent = due.Agent
			due.Agent = nil
		}
		if due.Installer != nil && !IsInstallerReportDue(st, cluster, *due.Installer, t.now()) {
			later.Installer = due.Installer
			due.Installer = nil
		}
		if due.Facts != nil && due.Facts.Digest == st.Facts(cluster).Digest {
			later.Facts = due.Facts
			due.Facts = nil
		}

		if !due.IsEmpty() {
			out = append(out, due)
		}
		if !later.IsEmpty() {
			notDue = append(notDue, later)
		}
	}

	t.ReturnAcknowledgments(notDue)
	slices.SortFunc(out, func(a, b intent.ClusterStatus) int { return cmp.Compare(a.Cluster, b.Cluster) })
	return out
}

// ReturnAcknowledgments requeues acknowledgments that could not be stored. It drops any that a newer
// acknowledgment has superseded.
func (t *Tracker) ReturnAcknowledgments(acknowledgments []intent.ClusterStatus) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, a := range acknowledgments {
		t.pending[a.Cluster] = a.With(t.pending[a.Cluster])
	}
}
