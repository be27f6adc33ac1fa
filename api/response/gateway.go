package response

// GatewayAddresses compares the addresses in a cluster record with those that the cluster's agent last reported, for
// one east-west or ingress gateway.
type GatewayAddresses struct {
	Cluster string `json:"cluster"` // the cluster, as provider/cluster
	Gateway string `json:"gateway"` // the gateway's name in the cluster record
	// The result of the comparison. Only with `New` and `Differs` are the reported addresses valid, and claimed by no
	// other cluster.
	State    AddressState `json:"state"`
	Recorded []string     `json:"recorded,omitempty"` // the addresses in the cluster record
	Reported []string     `json:"reported,omitempty"` // the load balancer addresses and external IPs in the agent's last report

	// With `Conflict`, another cluster that reports one of the addresses or has it in its record.
	ClaimedBy string `json:"claimedBy,omitempty"`
	Message   string `json:"message,omitempty"` // with `Invalid`, what is wrong with the reported addresses
}

// AddressState is the result of comparing a gateway's recorded and reported addresses.
type AddressState string

// Valid values of [AddressState]. Only for AddressNew and AddressDiffers are the reported addresses fit for the record.
const (
	AddressMatches     AddressState = "Matches"     // the agent reports all recorded addresses
	AddressNew         AddressState = "New"         // the record has no address yet
	AddressDiffers     AddressState = "Differs"     // the record is out of date, or the gateway is behind NAT or a tunnel
	AddressHostName    AddressState = "HostName"    // the record has a host name, which can't be compared with IP addresses
	AddressConflict    AddressState = "Conflict"    // another cluster reports one of the addresses, or has it in its record
	AddressInvalid     AddressState = "Invalid"     // other clusters must not connect to the reported addresses
	AddressUnassigned  AddressState = "Unassigned"  // the gateway has no Service, or its Service has no external address
	AddressNotReported AddressState = "NotReported" // no agent has reported on the gateway
)
