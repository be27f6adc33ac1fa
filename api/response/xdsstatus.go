package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// XDSStatus describes the xDS connections of a cluster, and the versions that went over them.
type XDSStatus struct {
	Connectivity Connectivity       `json:"connectivity"`
	Since        time.Time          `json:"since,omitzero"`     // zero when never seen
	ViaAgent     bool               `json:"viaAgent,omitempty"` // an agent is connected, so the acknowledgments are not those of an istiod
	Connections  []ConnectionStatus `json:"connections"`        // oldest first
	Types        []TypeStatus       `json:"types"`              // sorted by name
	Refusals     []Refusal          `json:"refusals,omitempty"` // since the last connection; verified clients first, then newest first
}

// Refusal is the last time that the hub refused an xDS connection of a cluster for one reason.
// It contains no text that the client chose.
type Refusal struct {
	At      time.Time `json:"at"`
	Reason  string    `json:"reason"`           // includes what to do
	Address string    `json:"address"`          // of the client
	Member  string    `json:"member,omitempty"` // the node whose log has the details
	// Verified is true if the client had a credential of the cluster. Otherwise, it could be anybody.
	Verified bool `json:"verified"`
}

// Connectivity says whether a cluster has an xDS connection.
type Connectivity string

// These are the connectivities.
const (
	Connected    Connectivity = "Connected"
	Disconnected Connectivity = "Disconnected"
	NeverSeen    Connectivity = "NeverSeen"
)

// ConnectionStatus is one live connection.
type ConnectionStatus struct {
	Peer
	Member string       `json:"member,omitempty"` // that the client is connected to
	Since  time.Time    `json:"since"`
	Types  []TypeStatus `json:"types"`

	ConfirmedRevision intent.Revision `json:"confirmedRevision,omitempty"` // of the last snapshot that an istiod had exactly
}

// Peer describes the client of a connection. Only Address and Protocol are certain;
// the client chose the rest.
type Peer struct {
	Address   string `json:"address"`
	Protocol  string `json:"protocol"` // sotw, delta or agent
	SNI       string `json:"sni,omitempty"`
	Authority string `json:"authority,omitempty"`
	Node      string `json:"node,omitempty"`          // xDS node id
	Revision  string `json:"istioRevision,omitempty"` // ISTIO_REVISION in the node's metadata
}

// TypeStatus tells which versions of a resource type were sent, acknowledged and rejected.
// For a whole cluster, Sent is the version that was sent last on any connection, and
// Acknowledged is the one that all connections have.
type TypeStatus struct {
	Type         string     `json:"type"`             // group/Kind
	State        State      `json:"state,omitempty"`  // only for a whole cluster
	Wanted       string     `json:"wanted,omitempty"` // the current version; only for a whole cluster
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

// Rejection is a client's NACK of a version.
type Rejection struct {
	Version string    `json:"version"`
	Message string    `json:"message"`
	At      time.Time `json:"at"`
}
