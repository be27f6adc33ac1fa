package clusters

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// updateAcknowledged works out which version of a type all connections of a cluster
// have: the oldest one that any of them acknowledged last. Nothing changes while a
// connection has not acknowledged any version.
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
	// After a restart, the first acknowledgment is often in the store already. A
	// later change must be stored even if the store has the same version now: an
	// older change may still be on its way there.
	if (known == "" || known == oldest.Version) && t.store.State().ClusterStatus(cluster).Types[typeName].Version == oldest.Version {
		return
	}
	pending := t.pending[cluster]
	if pending.Types == nil {
		pending.Cluster, pending.Types = cluster, map[string]intent.Acknowledgment{}
		t.pending[cluster] = pending
	}
	pending.Types[typeName] = intent.Acknowledgment(oldest)
}

// addPending replaces the pending reports that update sets. The caller holds mu.
func (t *Tracker) addPending(update intent.ClusterStatus) {
	t.pending[update.Cluster] = t.pending[update.Cluster].With(update)
}

// updateConfirmed works out the last snapshot that all connections of a cluster had exactly. The
// connection of an agent never has one: the store takes it from the agent's report.
func (t *Tracker) updateConfirmed(cluster intent.Path) {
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

// TakeAcknowledgments returns the acknowledged versions and the reports of agents that the
// store does not have yet: one update for each cluster, in a fixed order. Each
// is returned once. A caller that fails to store them must call ReturnAcknowledgments.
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
	t.mu.Unlock() // every push needs it, and the rest takes long for a large fleet
	var out, notDue []intent.ClusterStatus
	for cluster, due := range pending {
		if st.Get(cluster) == nil {
			continue
		}
		later := intent.ClusterStatus{Cluster: cluster}
		if due.Agent != nil && !isReportDue(st, cluster, *due.Agent, t.now()) {
			later.Agent, due.Agent = due.Agent, nil
		}
		if due.Installer != nil && !IsInstallerReportDue(st, cluster, *due.Installer, t.now()) {
			later.Installer, due.Installer = due.Installer, nil
		}
		if due.Facts != nil && due.Facts.Digest == st.Facts(cluster).Digest {
			later.Facts, due.Facts = due.Facts, nil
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

// ReturnAcknowledgments takes back acknowledgments that could not be stored. It drops
// those for which there is a later one.
func (t *Tracker) ReturnAcknowledgments(acknowledgments []intent.ClusterStatus) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, a := range acknowledgments {
		t.pending[a.Cluster] = a.With(t.pending[a.Cluster])
	}
}
