package resource

import (
	"net/netip"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"
)

// CompleteHosts expands short Kubernetes service names in spec, such as "reviews", to fully qualified names.
// istiod does this itself only for objects that it reads from the API server. In an object received over xDS,
// it would treat "reviews" as a different host and ignore the object.
func CompleteHosts(spec proto.Message, namespace, clusterDomain string) {
	complete := func(host *string) {
		isShortName := *host != "" && *host != "*" && !strings.Contains(*host, ".")
		if _, err := netip.ParseAddr(*host); err != nil && isShortName {
			*host += "." + namespace + ".svc." + clusterDomain
		}
	}
	switch spec := spec.(type) {
	case *networking.DestinationRule:
		complete(&spec.Host)
	case *networking.VirtualService:
		for i := range spec.Hosts {
			complete(&spec.Hosts[i])
		}
		for _, d := range Destinations(spec) {
			complete(&d.Host)
		}
	}
}

// Destinations returns the destinations of all routes in spec, including mirrors.
func Destinations(spec *networking.VirtualService) []*networking.Destination {
	var out []*networking.Destination
	for _, route := range spec.Http {
		for _, to := range route.Route {
			out = append(out, to.Destination)
		}
		for _, to := range route.Mirrors {
			out = append(out, to.Destination)
		}
		out = append(out, route.Mirror)
	}
	for _, route := range spec.Tls {
		for _, to := range route.Route {
			out = append(out, to.Destination)
		}
	}
	for _, route := range spec.Tcp {
		for _, to := range route.Route {
			out = append(out, to.Destination)
		}
	}
	return slices.DeleteFunc(out, func(d *networking.Destination) bool { return d == nil })
}

// PassthroughWildcards returns the wildcard hosts by which an AUTO_PASSTHROUGH server exposes Kubernetes Services. If a
// generated Gateway exposes such a Service on the same port, istiod builds the same filter chain twice, and Envoy rejects
// the whole listener.
func PassthroughWildcards(server *networking.Server) (hosts []string) {
	if server.GetTls().GetMode() != networking.ServerTLSSettings_AUTO_PASSTHROUGH {
		return nil
	}
	const domain = ".svc.cluster.local" // generated Gateways use this domain in every cluster
	for _, host := range server.Hosts {
		host = strings.TrimPrefix(host, "*/")
		suffix, isWildcard := strings.CutPrefix(host, "*")
		if isWildcard && (strings.HasSuffix(domain, suffix) || strings.HasSuffix(suffix, domain)) {
			hosts = append(hosts, host)
		}
	}
	return hosts
}
