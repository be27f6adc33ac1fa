package document

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
)

const protocolDefault = "TCP, or HTTP if the document has rules that require HTTP"

// inferProtocols fills in the protocols that a Service omits. It rejects the document if either choice would be a guess:
// a path rule does not protect a TCP port, and a database does not work on an HTTP port.
func (d *decoder) inferProtocols(service *Decoded, within []*Decoded) {
	ports := map[string]map[string]any{"/spec/protocol": service.Spec} // keyed by the JSON pointer of the port's protocol field
	for i, port := range listOf(service.Spec["ports"]) {
		ports["/spec/ports/"+strconv.Itoa(i)+"/protocol"] = mapOf(port)
	}
	needsHTTP := service.NeedsHTTP() || slices.ContainsFunc(within, (*Decoded).NeedsHTTP)

	for _, at := range slices.Sorted(maps.Keys(ports)) {
		port := ports[at]
		if _, isPresent := port["protocol"]; isPresent || port == nil {
			continue
		}
		service.Defaults[at] = protocolDefault
		switch {
		case needsHTTP && len(ports) > 1:
			d.refuse(at, "is required because the service has several ports and rules that require HTTP: specify a protocol such as HTTP, GRPC or TCP")
		case needsHTTP:
			port["protocol"] = "HTTP"
		case service.Spec["externalSupport"] == true:
			d.refuse(at, "is required with externalSupport because gateways expose each protocol differently: specify a protocol such as HTTP, TLS or TCP")
		default:
			port["protocol"] = "TCP"
		}
	}
}

// DefaultsToTCP reports whether a port of the object is TCP only because its document omits the protocol.
func (d *Decoded) DefaultsToTCP() bool {
	hasDefault := slices.Contains(slices.Collect(maps.Values(d.Defaults)), protocolDefault)
	return hasDefault && (d.Spec["protocol"] == "TCP" || len(listOf(d.Spec["ports"])) > 0)
}

// NeedsHTTP reports whether the object is a service, an access point or a route with settings that only work for HTTP.
func (d *Decoded) NeedsHTTP() bool {
	switch d.Path.Kind() {
	case intent.KindService:
		spec := fromMap[intent.ServiceSpec](d.Spec)
		(&intent.Object{Spec: spec}).Normalize()
		return serviceNeedsHTTP(spec)
	case intent.KindAccessPoint:
		spec := fromMap[intent.AccessPointSpec](d.Spec)
		return spec.NeedsHTTP() || !slices.Contains(spec.URL, "*") || !slices.Contains(spec.Access, "*")
	case intent.KindRoutingRule:
		return len(fromMap[intent.RoutingRuleSpec](d.Spec).HTTPFields()) > 0
	}
	return false
}

func serviceNeedsHTTP(s *intent.ServiceSpec) bool {
	policy := cmp.Or(s.TrafficPolicy, &routing.TrafficPolicy{})
	hash := cmp.Or(policy.LoadBalancing, &routing.LoadBalancing{}).ConsistentHash
	limits := cmp.Or(policy.CircuitBreaking, &routing.CircuitBreaking{})
	return cmp.Or(
		len(s.JWT) > 0,
		s.PerClusterNames,
		s.PathPrefix() != "",
		s.RedirectsToHTTPS(),
		hash != nil && !hash.UseSourceIP,
		limits.HTTP1MaxPendingRequests+limits.HTTP2MaxRequests+limits.MaxRequestsPerConnection > 0,
	)
}

// externalProtocol returns the default protocol of an external service.
func externalProtocol(_ intent.Path, spec map[string]any) any {
	switch port := textOf(spec["port"]); {
	case port == "443":
		return "HTTPS"
	case port == "80" && strings.EqualFold(textOf(spec["resolution"]), "NONE"): // only the Host header identifies these calls
		return "HTTP"
	}
	return "TCP"
}
