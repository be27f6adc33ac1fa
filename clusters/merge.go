package clusters

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/response"
)

// Merge merges another node's status of the same cluster into s.
func Merge(s *response.XDSStatus, other response.XDSStatus) {
	switch {
	case s.Connectivity != other.Connectivity && other.Connectivity == response.Connected,
		s.Connectivity == response.NeverSeen:
		s.Connectivity, s.Since = other.Connectivity, other.Since
	case s.Connectivity != other.Connectivity:
	case s.Connectivity == response.Connected && other.Since.Before(s.Since),
		s.Connectivity == response.Disconnected && other.Since.After(s.Since):
		s.Since = other.Since
	}
	s.ViaAgent = s.ViaAgent || other.ViaAgent
	s.AwaitsFacts = s.AwaitsFacts || other.AwaitsFacts
	s.EstablishedAgents += other.EstablishedAgents
	s.Refusals = mergeRefusals(s.Refusals, other.Refusals...)
	s.Connections = append(s.Connections, other.Connections...)
	slices.SortFunc(s.Connections, compareConnections)
	types := map[string]*response.TypeStatus{}
	for _, t := range s.Types {
		types[t.Type] = &t
	}
	for _, t := range other.Types {
		known := types[t.Type]
		if known == nil {
			types[t.Type] = &t
			continue
		}
		updateSent(known, t.Sent)
		updateRejected(known, t.Rejected)
		// The store may lag behind the node that received the acknowledgment.
		if t.Acknowledged != nil && (known.Acknowledged == nil || known.Acknowledged.Revision <= t.Acknowledged.Revision) {
			known.Acknowledged = t.Acknowledged
		}
	}
	for name, t := range types {
		if oldest := oldestAcknowledged(s, name); oldest != nil {
			t.Acknowledged = oldest
		}
	}
	setTypes(s, types)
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

func setTypes(s *response.XDSStatus, types map[string]*response.TypeStatus) {
	s.Types = s.Types[:0]
	for _, t := range types {
		s.Types = append(s.Types, *t)
	}
	slices.SortFunc(s.Types, compareTypes)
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
