package clusters

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/response"
)

// Merge merges another node's status of the same cluster into s, whose types must be sorted by name.
func Merge(s *response.XDSStatus, other response.XDSStatus) {
	switch {
	case s.Connectivity != other.Connectivity && other.Connectivity == response.Connected,
		s.Connectivity == response.NeverSeen:
		s.Connectivity = other.Connectivity
		s.Since = other.Since
		s.IsSinceEstimated = other.IsSinceEstimated
	case s.Connectivity != other.Connectivity:
	case s.Connectivity == response.Connected && other.Since.Before(s.Since),
		s.Connectivity == response.Disconnected && !other.Since.Before(s.Since):
		s.Since = other.Since
		s.IsSinceEstimated = other.IsSinceEstimated
	}

	s.ViaAgent = s.ViaAgent || other.ViaAgent
	s.AwaitsFacts = s.AwaitsFacts || other.AwaitsFacts
	s.EstablishedAgents += other.EstablishedAgents
	s.Refusals = mergeRefusals(s.Refusals, other.Refusals...)
	s.Connections = append(s.Connections, other.Connections...)
	slices.SortFunc(s.Connections, compareConnections)

	for _, t := range other.Types {
		known := ensureType(s, t.Type)
		updateSent(known, t.Sent)
		updateRejected(known, t.Rejected)
		if t.Acknowledged == nil {
			continue
		}
		// The store may lag behind the node that received the acknowledgment.
		if known.Acknowledged == nil || known.Acknowledged.Revision <= t.Acknowledged.Revision {
			known.Acknowledged = t.Acknowledged
		}
	}
	for i, t := range s.Types {
		s.Types[i].Acknowledged = cmp.Or(oldestAcknowledged(s, t.Type), t.Acknowledged)
	}
}

// oldestAcknowledged returns the oldest of the connections' most recently acknowledged versions of the named
// type, that is, the version that every connection has reached. It returns nil if any subscribed connection has
// yet to acknowledge a version, or if no connection subscribes to the type.
func oldestAcknowledged(s *response.XDSStatus, name string) *response.VersionAt {
	var oldest *response.VersionAt
	for _, c := range s.Connections {
		i := slices.IndexFunc(c.Types, func(t response.TypeStatus) bool { return t.Type == name })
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

// ensureType returns the status of the named type in s, and adds it if necessary. It keeps the types sorted.
func ensureType(s *response.XDSStatus, name string) *response.TypeStatus {
	i, exists := slices.BinarySearchFunc(s.Types, response.TypeStatus{Type: name}, compareTypes)
	if !exists {
		s.Types = slices.Insert(s.Types, i, response.TypeStatus{Type: name})
	}
	return &s.Types[i]
}

// updateSent keeps the version that was sent last.
func updateSent(s *response.TypeStatus, v *response.VersionAt) {
	if v != nil && (s.Sent == nil || s.Sent.At.Before(v.At)) {
		s.Sent = v
	}
}

// updateRejected keeps the latest rejection.
func updateRejected(s *response.TypeStatus, r *response.Rejection) {
	if r != nil && (s.Rejected == nil || s.Rejected.At.Before(r.At)) {
		s.Rejected = r
	}
}

func compareConnections(a, b response.ConnectionStatus) int {
	return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Address, b.Address))
}

func compareTypes(a, b response.TypeStatus) int { return cmp.Compare(a.Type, b.Type) }
