package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// XDSStatus describes a cluster's xDS connections and the versions sent over them.
type XDSStatus struct {
	Connectivity Connectivity `json:"connectivity"`
	Since        time.Time    `json:"since,omitzero"` // omitted if the cluster has never connected
	// Whether no running node saw the cluster disconnect, as after a restart. `since` is then the time of the cluster's last
	// stored update, and the cluster may have stayed connected for longer.
	IsSinceEstimated bool `json:"sinceEstimated,omitempty"`
	// Whether an agent is connected. If so, the acknowledgments in `types` come from the agent, and `agent` shows the
	// state of istiod.
	ViaAgent    bool               `json:"viaAgent,omitempty"`
	Connections []ConnectionStatus `json:"connections"` // oldest first
	Types       []TypeStatus       `json:"types"`       // sorted by name
	// The xDS connections that the hub has refused since the cluster was last connected. The list has the latest
	// attempt for each reason, with verified clients first. Refused connections never change the cluster's state, and
	// the list is cleared when the node restarts.
	Refusals []Refusal `json:"refusals,omitempty"`

	// The number of agent connections that have lasted for at least three minutes. A cluster runs one agent, so a
	// higher number makes the cluster `Degraded`.
	EstablishedAgents int `json:"establishedAgents,omitempty"`
	// Whether an agent has connected, but has not reported its facts since. The health is `Unknown` until it does.
	AwaitsFacts bool `json:"awaitsFacts,omitempty"`
}

// Refusal records the last time that the hub refused a cluster's xDS connection for a particular reason.
type Refusal struct {
	At      time.Time `json:"at"`
	Reason  string    `json:"reason"`           // why the connection was refused, and what to do
	Address string    `json:"address"`          // the client's address
	Member  string    `json:"member,omitempty"` // the node whose log has the details
	// The host that the client dialed, if that host belongs to no cluster. It is the only client-supplied text here.
	Host string `json:"host,omitempty"`
	// Whether the client presented one of the cluster's credentials. If not, the client could be anyone.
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
	// The address of the node that the client is connected to, as shown in the list of members.
	Member string       `json:"member,omitempty"`
	Since  time.Time    `json:"since"`
	Types  []TypeStatus `json:"types"`

	AcknowledgedRevision intent.Revision `json:"acknowledgedRevision,omitempty"` // the revision of the last configuration that this istiod fully acknowledged
}

// Peer describes the client of a connection. Only Address, Protocol and IsAuthenticated are trustworthy. The other fields are
// supplied by the client.
type Peer struct {
	Address   string `json:"address"`
	Protocol  string `json:"protocol"` // one of sotw, delta and agent
	SNI       string `json:"sni,omitempty"`
	Authority string `json:"authority,omitempty"`
	Node      string `json:"node,omitempty"`          // the xDS node ID
	Revision  string `json:"istioRevision,omitempty"` // ISTIO_REVISION in the node's metadata

	IsAuthenticated bool `json:"authenticated,omitempty"` // whether a credential identifies the cluster, rather than the dialed host
}

// TypeStatus reports which versions of a resource type were sent, acknowledged and rejected. For a whole
// cluster, Sent is the version most recently sent on any connection, and Acknowledged is the version that all
// connections have acknowledged.
type TypeStatus struct {
	Type string `json:"type"` // the resource type, as group/Kind
	// The state of the current version, with the same meaning as in an intent's status. Omitted in the per-connection
	// list of types.
	State        State      `json:"state,omitempty" jsonschema:"enum=Failed,enum=Unverified,enum=Pending,enum=InSync"`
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
