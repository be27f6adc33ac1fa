package clusters

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// acknowledgmentKey identifies the subject of an acknowledgment. A later acknowledgment with
// the same key replaces the earlier one.
type acknowledgmentKey struct {
	cluster  intent.Path
	typeName string
}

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
	if (known == "" || known == oldest.Version) && t.store.Set().Acknowledged(cluster)[typeName].Version == oldest.Version {
		return
	}
	t.pending[acknowledgmentKey{cluster, typeName}] = intent.Acknowledgment{
		Cluster: cluster, Type: typeName, Version: oldest.Version, Revision: oldest.Revision, At: oldest.At,
	}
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
	key := acknowledgmentKey{cluster, intent.SnapshotType}
	if oldest != nil && oldest.Revision > max(t.pending[key].Revision, t.store.Set().Acknowledgment(cluster, intent.SnapshotType).Revision) {
		t.pending[key] = intent.Acknowledgment{Cluster: cluster, Type: intent.SnapshotType, Version: oldest.Version, Revision: oldest.Revision, At: oldest.At}
	}
}

// TakeAcknowledgments returns the acknowledged versions and the reports of agents that the
// store does not have yet: the latest one for each cluster and type, in a fixed order. Each
// is returned once. A caller that fails to store them must call ReturnAcknowledgments.
func (t *Tracker) TakeAcknowledgments() []intent.Acknowledgment {
	set := t.store.Set()
	t.mu.Lock()
	if set.Len(intent.KindCluster) < len(t.clusters) {
		for cluster := range t.clusters {
			t.dropDeleted(set, cluster)
		}
	}
	pending := t.pending
	t.pending = map[acknowledgmentKey]intent.Acknowledgment{}
	t.mu.Unlock() // every push needs it, and the rest takes long for a large fleet
	var out, notDue []intent.Acknowledgment
	for _, a := range pending {
		switch {
		case set.Get(a.Cluster) == nil:
		case a.Agent != nil && !isReportDue(set, a, t.now()), a.Type == intent.FactsType && a.Version == set.Facts(a.Cluster).Version:
			notDue = append(notDue, a)
		case a.IsFromAgent && !IsInstallerReportDue(set, a, t.now()):
			notDue = append(notDue, a)
		default:
			out = append(out, a)
		}
	}
	t.ReturnAcknowledgments(notDue)
	slices.SortFunc(out, func(a, b intent.Acknowledgment) int {
		if a.Cluster != b.Cluster {
			return strings.Compare(string(a.Cluster), string(b.Cluster))
		}
		return strings.Compare(a.Type, b.Type)
	})
	return out
}

// ReturnAcknowledgments takes back acknowledgments that could not be stored. It drops
// those for which there is a later one.
func (t *Tracker) ReturnAcknowledgments(acknowledgments []intent.Acknowledgment) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, a := range acknowledgments {
		key := acknowledgmentKey{a.Cluster, a.Type}
		if _, newer := t.pending[key]; !newer {
			t.pending[key] = a
		}
	}
}
