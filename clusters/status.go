package clusters

import (
	"slices"
	"time"

	"github.com/meshwright/meshwright/internal/intent"
)

// Connectivity says whether a cluster's edges are connected.
type Connectivity string

// These are the possible connectivities.
const (
	Connected    Connectivity = "Connected"
	Disconnected Connectivity = "Disconnected"
	NeverSeen    Connectivity = "NeverSeen"
)

// Status is what is known of a cluster's edges.
type Status struct {
	Connectivity Connectivity       `json:"connectivity"`
	Since        time.Time          `json:"since,omitzero"`     // zero when never seen
	ViaRelay     bool               `json:"viaRelay,omitempty"` // a relay is connected, so the acknowledgments are not those of an istiod
	Connections  []ConnectionStatus `json:"connections"`        // oldest first
	Types        []TypeStatus       `json:"types"`              // sorted by name
}

// HasRelay reports whether the cluster gets its configuration through a relay. For a cluster
// that is not connected, any trace of a relay in the store counts.
func (s *Status) HasRelay(set *intent.Set, cluster intent.Path) bool {
	if s.Connectivity == Connected {
		return s.ViaRelay
	}
	return set.RelayReport(cluster).Relay != nil || set.Get(intent.RelayPath(cluster)) != nil
}

// ConnectionStatus is one live connection.
type ConnectionStatus struct {
	Peer
	Member string       `json:"member,omitempty"` // that the edge is connected to
	Since  time.Time    `json:"since"`
	Types  []TypeStatus `json:"types"`
}

// TypeStatus tells which versions of a type were sent, acknowledged and rejected.
// For a whole cluster, Sent is the version that was sent last on any connection, and
// Acknowledged is the one that all connections have.
type TypeStatus struct {
	Type         string     `json:"type"`             // group/Kind
	Wanted       string     `json:"wanted,omitempty"` // the version that the cluster should have; set by the REST interface
	Sent         *VersionAt `json:"sent,omitempty"`
	Acknowledged *VersionAt `json:"acknowledged,omitempty"`
	Rejected     *Rejection `json:"rejected,omitempty"` // until a later acknowledgment
}

// VersionAt is the version that a type had at a time.
type VersionAt struct {
	Version  string          `json:"version"`
	Revision intent.Revision `json:"revision"` // of the store when the version was sent
	At       time.Time       `json:"at"`
}

// Rejection is an edge's refusal of a version.
type Rejection struct {
	Version string    `json:"version"`
	Message string    `json:"message"`
	At      time.Time `json:"at"`
}

// Status returns what is known of a cluster: from this node's connections, and
// from the acknowledgments of all nodes that are in the store.
func (t *Tracker) Status(cluster intent.Path) Status {
	stored := t.store.Set().Acknowledged(cluster)
	t.mu.Lock()
	defer t.mu.Unlock()
	out := Status{Connectivity: NeverSeen, Connections: []ConnectionStatus{}, Types: []TypeStatus{}}
	delete(stored, intent.BundleType) // comes from an installer, which has no connection
	delete(stored, intent.RelayType)  // comes from a relay, whose connection counts for itself
	for _, c := range stored {
		out.Types = append(out.Types, TypeStatus{Type: c.Type, Acknowledged: &VersionAt{c.Version, c.Revision, c.At}})
		out.Connectivity = Disconnected
		if c.At.After(out.Since) { // the cluster's last sign of life
			out.Since = c.At
		}
	}
	if history := t.clusters[cluster]; history != nil {
		own := history.status(t.member)
		out.Connectivity, out.Since = own.Connectivity, own.Since // newer than what is stored
		out.Merge(own)
	}
	slices.SortFunc(out.Types, compareTypes)
	return out
}

// connectivity tells whether the cluster is connected to this node.
func (h *connectionHistory) connectivity() Connectivity {
	if len(h.connections) > 0 {
		return Connected
	}
	return Disconnected
}

// hasRelay reports whether a relay of the cluster is connected to this node.
func (h *connectionHistory) hasRelay() bool {
	for c := range h.connections {
		if c.peer.Protocol == RelayProtocol {
			return true
		}
	}
	return false
}

// status returns the cluster's status as this node's connections show it. The
// caller holds the Tracker's mu.
func (h *connectionHistory) status(member string) Status {
	out := Status{Connectivity: h.connectivity(), Since: h.since, ViaRelay: h.hasRelay(), Connections: []ConnectionStatus{}, Types: []TypeStatus{}}
	types := map[string]*TypeStatus{}
	get := func(name string) *TypeStatus {
		if types[name] == nil {
			types[name] = &TypeStatus{Type: name}
		}
		return types[name]
	}
	for name, version := range h.acknowledged {
		get(name).Acknowledged = &version
	}
	for c := range h.connections {
		connection := ConnectionStatus{Peer: c.peer, Member: member, Since: c.since, Types: []TypeStatus{}}
		for _, state := range c.types {
			t := state.status()
			get(state.name).updateSent(t.Sent)
			get(state.name).updateRejected(t.Rejected)
			connection.Types = append(connection.Types, t)
		}
		slices.SortFunc(connection.Types, compareTypes)
		out.Connections = append(out.Connections, connection)
	}
	slices.SortFunc(out.Connections, compareConnections)
	out.setTypes(types)
	return out
}

func (t *typeState) status() TypeStatus {
	sent := t.sent
	s := TypeStatus{Type: t.name, Sent: &sent, Rejected: t.rejected}
	if t.acknowledged.Version != "" {
		acknowledged := t.acknowledged
		s.Acknowledged = &acknowledged
	}
	return s
}
