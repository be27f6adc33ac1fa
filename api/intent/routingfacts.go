package intent

import "slices"

// RoutingFacts describe a VirtualService, a DestinationRule, a Sidecar, a Gateway or a ServiceEntry that istiod has.
//
// For a Gateway, Hosts and TLS describe only the AUTO_PASSTHROUGH servers that have wildcard hosts, and Gateways contains
// its own pod selector.
type RoutingFacts struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	Parent    string `json:"parent,omitempty"`    // the Gateway API object that Istio has converted, as KIND/NAME
	IsManaged bool   `json:"isManaged,omitempty"` // the object is from Meshwright

	// Hosts are the fully qualified hosts that the object applies to in sidecars. They may begin with a wildcard.
	// For a Sidecar, they are the entries of its egress hosts that match a declared host.
	Hosts    []string `json:"hosts,omitempty"`
	ExportTo []string `json:"exportTo,omitempty"` // as in the object, but sorted

	// HasSelector is true if the object has a workloadSelector. Selects then lists the selectors of the workloads
	// in the object's namespace whose pods it selects.
	HasSelector bool     `json:"hasSelector,omitempty"`
	Selects     []string `json:"selects,omitempty"`

	// HasPolicy is true if a VirtualService does more than forward calls to their own host, or if a
	// DestinationRule's traffic policy has settings other than TLS.
	HasPolicy bool `json:"hasPolicy,omitempty"`

	// Diverts is true if a VirtualService may keep a request from reaching its host unchanged, for example by
	// redirecting it or by having no route for it.
	Diverts bool `json:"diverts,omitempty"`
	// Gateways lists the pod selectors of the Gateways that a VirtualService is bound to. Destinations lists the
	// hosts that it routes those gateways' calls to.
	Gateways     []string `json:"gateways,omitempty"`
	Destinations []string `json:"destinations,omitempty"`
	// GatewayServices is like Gateways for the Gateway API, whose Gateways have no selector. It lists their Services as NAMESPACE/NAME.
	GatewayServices []string `json:"gatewayServices,omitempty"`

	// These fields describe a DestinationRule.
	HasSubsets bool      `json:"hasSubsets,omitempty"`
	TLS        []PortTLS `json:"tls,omitempty"`

	Ports []EntryPort `json:"ports,omitempty"` // only for a ServiceEntry
}

// An EntryPort is a port of a ServiceEntry.
type EntryPort struct {
	Port       int  `json:"port"`
	TargetPort int  `json:"targetPort,omitempty"` // 0 if it equals Port
	IsHTTP     bool `json:"isHTTP,omitempty"`
}

// PortTLS is the TLS mode that a DestinationRule sets for a port.
type PortTLS struct {
	Port int    `json:"port,omitempty"` // 0 for all ports that have no entry of their own
	Mode string `json:"mode,omitempty"` // such as ISTIO_MUTUAL or DISABLE; "" leaves the choice to auto mTLS
}

// TLSMode returns the TLS mode that a DestinationRule sets for a service port, or "".
func (f *RoutingFacts) TLSMode(port int) string {
	for _, number := range []int{port, 0} {
		if i := slices.IndexFunc(f.TLS, func(t PortTLS) bool { return t.Port == number }); i >= 0 {
			return f.TLS[i].Mode
		}
	}
	return ""
}

// IsRoutingWithinLimits reports whether the hub accepts that many objects, and that many values in their lists.
func IsRoutingWithinLimits(objects []RoutingFacts) bool {
	values := 0
	for _, f := range objects {
		values += len(f.Hosts) + len(f.ExportTo) + len(f.Selects) + len(f.Destinations) + len(f.TLS)
		values += len(f.Gateways) + len(f.GatewayServices) + len(f.Ports)
	}
	return len(objects) <= MaxFactWorkloads && values <= maxRoutingValues
}
