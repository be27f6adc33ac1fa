package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// XDSStatus describes a cluster's xDS connections and the versions sent over them.
type XDSStatus struct {
	Connectivity Connectivity       `json:"connectivity"`
	Since        time.Time          `json:"since,omitzero"`     // zero if the cluster has never connected
	ViaAgent     bool               `json:"viaAgent,omitempty"` // an agent is connected, so acknowledgments come from the agent rather than istiod
	Connections  []ConnectionStatus `json:"connections"`        // oldest first
	Types        []TypeStatus       `json:"types"`              // sorted by name
	Refusals     []Refusal          `json:"refusals,omitempty"` // since the last connection; verified clients first, then newest first

	// EstablishedAgents is the number of agent connections that have lasted for at least three minutes. A
	// cluster runs one agent, so a higher number means that another machine has the agent's credential.
	EstablishedAgents int `json:"establishedAgents,omitempty"`
	// AwaitsFacts is true if an agent has connected, but the stored facts are from before its connection. The
	// cluster may have rebooted in between.
	AwaitsFacts bool `json:"awaitsFacts,omitempty"`
}

// Refusal records the last time that the hub refused a cluster's xDS connection for a particular reason. It
// contains no client-supplied text.
type Refusal struct {
	At      time.Time `json:"at"`
	Reason  string    `json:"reason"`           // includes what to do
	Address string    `json:"address"`          // the client's address
	Member  string    `json:"member,omitempty"` // the node whose log has the details
	// Verified is true if the client presented a credential for the cluster. Otherwise, the client could be
	// anyone.
	Verified bool `json:"verified"`
}

// Connectivity says whether a cluster has an xDS connection.
type Connectivity string

// Valid values of [Connectivity].
const (
	Connected    Connectivity = "Connected"
	Disconnected Connectivity = "Disconnected"
	NeverSeen    Connectivity = "NeverSeen"
)

// ConnectionStatus is one live connection.
type ConnectionStatus struct {
	Peer
	Member string       `json:"member,omitempty"` // the member that the client is connected to
	Since  time.Time    `json:"since"`
	Types  []TypeStatus `json:"types"`

	AcknowledgedRevision intent.Revision `json:"acknowledgedRevision,omitempty"` // revision of the last snapshot that an istiod matched exactly
}

// Peer describes the client of a connection. Only Address and Protocol are trustworthy. The other fields are
// supplied by the client.
type Peer struct {
	Address   string `json:"address"`
	Protocol  string `json:"protocol"` // sotw, delta or agent
	SNI       string `json:"sni,omitempty"`
	Authority string `json:"authority,omitempty"`
	Node      string `json:"node,omitempty"`          // xDS node id
	Revision  string `json:"istioRevision,omitempty"` // ISTIO_REVISION in the node's metadata
}

// TypeStatus reports which versions of a resource type were sent, acknowledged and rejected. For a whole
// cluster, Sent is the version most recently sent on any connection, and Acknowledged is the version that all
// connections have acknowledged.
type TypeStatus struct {
	Type         string     `json:"type"`             // group/Kind
	State        State      `json:"state,omitempty"`  // only for a whole cluster
	Wanted       string     `json:"wanted,omitempty"` // the current version; only for a whole cluster
	Sent         *VersionAt `json:"sent,omitempty"`
	Acknowledged *VersionAt `json:"acknowledged,omitempty"`
	Rejected     *Rejection `json:"rejected,omitempty"` // cleared by a later acknowledgment
}

// VersionAt is a resource type's version at a point in time.
type VersionAt struct {
	Version  string          `json:"version"`
	Revision intent.Revision `json:"revision"` // the store's revision when the version was sent
	At       time.Time       `json:"at"`
}

// Rejection is a client's NACK of a version.
type Rejection struct {
	Version string    `json:"version"`
	Message string    `json:"message"`
	At      time.Time `json:"at"`
}
