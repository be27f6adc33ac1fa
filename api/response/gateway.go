package response

// GatewayAddresses compares the addresses in a cluster record with those that the cluster's agent last reported, for
// one east-west or ingress gateway.
type GatewayAddresses struct {
	Cluster  string       `json:"cluster"` // provider/cluster
	Gateway  string       `json:"gateway"` // the gateway's name in the cluster record
	State    AddressState `json:"state"`
	Recorded []string     `json:"recorded,omitempty"`
	Reported []string     `json:"reported,omitempty"` // the Service's load balancer addresses and external IPs

	ClaimedBy string `json:"claimedBy,omitempty"` // for AddressConflict: one of the other clusters, as provider/cluster
	Message   string `json:"message,omitempty"`   // for AddressInvalid: what is wrong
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
