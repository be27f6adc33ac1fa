package intent

import "time"

// A Watchlist tells an agent what to observe in its cluster.
type Watchlist struct {
	Workloads []Workload        `json:"workloads"`
	Gateways  []ProbeTarget     `json:"gateways,omitempty"`
	Versions  []WorkloadVersion `json:"versions,omitempty"`
}

// A WorkloadVersion identifies the pods of a service to which a route sends a share of the calls.
type WorkloadVersion struct {
	Workload Workload `json:"workload"`
	Labels   string   `json:"labels"` // comma-separated key=value pairs
}

// A ProbeTarget is an east-west gateway that an agent probes: the gateway of its own cluster, or one address of
// a gateway that the cluster's apps call.
type ProbeTarget struct {
	Cluster string  `json:"cluster,omitempty"` // provider/cluster; "" for the agent's own cluster
	Address string  `json:"address,omitempty"` // host:port; only for another cluster
	Service PortRef `json:"service,omitzero"`  // the gateway's Service; only for the agent's own cluster

	TrustDomain string `json:"trustDomain"` // of the pods behind the gateway
	// Ports are the HTTP and gRPC ports that the gateway routes to. If there are none, the agent only connects.
	Ports []PortRef `json:"ports,omitempty"`
}

// A PortRef identifies a port of a Kubernetes Service.
type PortRef struct {
	Namespace string `json:"namespace"`
	Service   string `json:"service"`
	Port      int    `json:"port"`
}

// MaxProbeAge is the maximum age of a result that a connected agent reports. A result has no timestamp, because
// a repeated success must not change the facts.
const MaxProbeAge = 4 * time.Minute

// HandshakeInterval is how often an agent makes a handshake with any of the other clusters' gateways. It takes
// their addresses in turn, and between handshakes only connects.
const HandshakeInterval = 15 * time.Minute

// ProbeFacts are the latest result for an address of another cluster's gateway, or for a service behind the
// cluster's own gateway.
type ProbeFacts struct {
	Cluster string  `json:"cluster,omitempty"` // as in the [ProbeTarget]
	Address string  `json:"address,omitempty"`
	Port    PortRef `json:"port,omitzero"` // only for the cluster's own gateway

	Result       ProbeResult `json:"result"`
	Message      string      `json:"message,omitempty"`     // the error of a failed probe
	FailingSince time.Time   `json:"failingSince,omitzero"` // by the agent's clock
}

// A ProbeResult is the outcome of a probe. An agent reports a failure only after several attempts.
type ProbeResult string

// Valid values of [ProbeResult].
const (
	ProbeVerified      ProbeResult = "Verified"      // a sidecar behind the gateway proved its identity
	ProbeConnected     ProbeResult = "Connected"     // the address accepted a connection, and there was no port to try
	ProbeNoConnection  ProbeResult = "NoConnection"  // the connection was refused or timed out, or the name did not resolve
	ProbeNoAnswer      ProbeResult = "NoAnswer"      // the handshake timed out
	ProbeReset         ProbeResult = "Reset"         // the peer closed the connection, or is not a sidecar
	ProbeUntrusted     ProbeResult = "Untrusted"     // the certificate is not valid under the roots of the agent's mesh
	ProbeWrongIdentity ProbeResult = "WrongIdentity" // the certificate is for another trust domain or namespace
)

// IsSuccess reports whether the probe got as far as it tried to.
func (r ProbeResult) IsSuccess() bool { return r == ProbeVerified || r == ProbeConnected }
