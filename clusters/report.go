package clusters

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/internal/intent"
)

// MemberReport is what one node reports to another: the status of each cluster
// that has been connected to it since it started.
type MemberReport map[intent.Path]Status

// Report returns the statuses of some clusters, as this node's own connections
// show them. Without any named cluster it returns those of all, without connections,
// and only with the types that an edge has rejected.
func (t *Tracker) Report(only []intent.Path) MemberReport {
	t.mu.Lock()
	defer t.mu.Unlock()
	report := MemberReport{}
	if len(only) == 0 {
		for cluster, history := range t.clusters {
			report[cluster] = Status{Connectivity: history.connectivity(), Since: history.since, ViaRelay: history.hasRelay(), Types: history.rejectedTypes()}
		}
	}
	for _, cluster := range only {
		if history := t.clusters[cluster]; history != nil {
			report[cluster] = history.status(t.member)
		}
	}
	return report
}

// rejectedTypes returns the types of which an edge has rejected the last version. The
// caller holds the Tracker's mu.
func (h *connectionHistory) rejectedTypes() []TypeStatus {
	var out []TypeStatus
	for c := range h.connections {
		for _, state := range c.types {
			if state.rejected != nil {
				out = append(out, TypeStatus{Type: state.name, Sent: new(state.sent), Rejected: state.rejected})
			}
		}
	}
	return out
}

// Merge merges what another node reports of the same cluster into the status.
func (s *Status) Merge(other Status) {
	switch {
	case s.Connectivity != other.Connectivity && other.Connectivity == Connected,
		s.Connectivity == NeverSeen:
		s.Connectivity, s.Since = other.Connectivity, other.Since
	case s.Connectivity != other.Connectivity:
	case s.Connectivity == Connected && other.Since.Before(s.Since),
		s.Connectivity == Disconnected && other.Since.After(s.Since):
		s.Since = other.Since
	}
	s.ViaRelay = s.ViaRelay || other.ViaRelay
	s.Connections = append(s.Connections, other.Connections...)
	slices.SortFunc(s.Connections, compareConnections)
	types := map[string]*TypeStatus{}
	for _, t := range s.Types {
		types[t.Type] = &t
	}
	for _, t := range other.Types {
		known := types[t.Type]
		if known == nil {
			types[t.Type] = &t
			continue
		}
		known.updateSent(t.Sent)
		known.updateRejected(t.Rejected)
		// The store may be behind what an edge has told its node.
		if t.Acknowledged != nil && (known.Acknowledged == nil || known.Acknowledged.Revision <= t.Acknowledged.Revision) {
			known.Acknowledged = t.Acknowledged
		}
	}
	for name, t := range types {
		if oldest := s.oldestAcknowledged(name); oldest != nil {
			t.Acknowledged = oldest
		}
	}
	s.setTypes(types)
}

// oldestAcknowledged returns the oldest version of a type that a connection has
// acknowledged last: what all connections have. It returns nil when a connection
// has acknowledged none, and when no connection subscribes to the type.
func (s *Status) oldestAcknowledged(name string) *VersionAt {
	var oldest *VersionAt
	for _, c := range s.Connections {
		i := slices.IndexFunc(c.Types, func(t TypeStatus) bool { return t.Type == name })
		if i < 0 {
			continue
		}
		version := c.Types[i].Acknowledged
		if version == nil {
			return nil
		}
		if oldest == nil || version.Revision < oldest.Revision {
			oldest = version
		}
	}
	return oldest
}

func (s *Status) setTypes(types map[string]*TypeStatus) {
	s.Types = s.Types[:0]
	for _, t := range types {
		s.Types = append(s.Types, *t)
	}
	slices.SortFunc(s.Types, compareTypes)
}

// updateSent keeps the version that was sent last.
func (s *TypeStatus) updateSent(v *VersionAt) {
	if v != nil && (s.Sent == nil || s.Sent.At.Before(v.At)) {
		s.Sent = v
	}
}

// updateRejected keeps the latest rejection.
func (s *TypeStatus) updateRejected(r *Rejection) {
	if r != nil && (s.Rejected == nil || s.Rejected.At.Before(r.At)) {
		s.Rejected = r
	}
}

func compareConnections(a, b ConnectionStatus) int {
	return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Address, b.Address))
}

func compareTypes(a, b TypeStatus) int { return cmp.Compare(a.Type, b.Type) }
