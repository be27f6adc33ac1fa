package document

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

const protocolDefault = "TCP, or HTTP if the document has rules that require HTTP"

// setService sets a service's spec, and adds its clients and routes.
func (d *decoder) setService(o *Decoded, spec *v1.ServiceDocumentSpec) {
	service := new(spec.ServiceSpec) // the store must not retain the entries
	o.defaultToName("app", &service.App)
	o.defaultToName("serviceName", &service.ServiceName)
	addProviders(service)
	service.Normalize()
	o.Object.Spec = service

	for i, client := range spec.Clients {
		d.addEntry(intent.KindClient, o, "/spec/clients/"+strconv.Itoa(i), client.Name, client.Metadata, &client.ClientSpec)
	}
	for i, route := range spec.Routes {
		d.addEntry(intent.KindRoute, o, "/spec/routes/"+strconv.Itoa(i), route.Name, route.Metadata, &route.RouteSpec)
	}
	d.inferProtocols(o, service)
}

// inferProtocols fills in the protocols that a Service omits. It rejects the document if either choice would be a guess:
// a path rule does not protect a TCP port, and a database does not work on an HTTP port.
func (d *decoder) inferProtocols(o *Decoded, service *v1.ServiceSpec) {
	needsHTTP := slices.ContainsFunc(d.objects, (*Decoded).needsHTTP)
	infer := func(at string, protocol *v1.Protocol) {
		if *protocol != "" {
			return
		}
		o.Defaults[at] = protocolDefault
		switch {
		case needsHTTP && len(service.Ports) > 0:
			d.refuse(at, "is required because the service has several ports and rules that require HTTP: specify a protocol such as HTTP, GRPC or TCP")
		case needsHTTP:
			*protocol = "HTTP"
		case service.ExternalSupport:
			d.refuse(at, "is required with externalSupport because gateways expose each protocol differently: specify a protocol such as HTTP, TLS or TCP")
		default:
			*protocol = "TCP"
		}
	}
	infer("/spec/protocol", &service.Protocol)
	for i := range service.Ports {
		infer("/spec/ports/"+strconv.Itoa(i)+"/protocol", &service.Ports[i].Protocol)
	}
}

// needsHTTP reports whether the object is a service, an access point or a route with settings that only work for HTTP.
func (d *Decoded) needsHTTP() bool {
	switch spec := d.Object.Spec.(type) {
	case *v1.ServiceSpec:
		return serviceNeedsHTTP(spec)
	case *v1.AccessPointSpec:
		return spec.NeedsHTTP() || !slices.Contains(spec.URL, "*") || !slices.Contains(spec.Access, "*")
	case *v1.RouteSpec:
		return len(spec.HTTPFields()) > 0
	}
	return false
}

func serviceNeedsHTTP(s *v1.ServiceSpec) bool {
	policy := cmp.Or(s.TrafficPolicy, &v1.TrafficPolicy{})
	hash := cmp.Or(policy.LoadBalancing, &v1.LoadBalancing{}).ConsistentHash
	limits := cmp.Or(policy.CircuitBreaking, &v1.CircuitBreaking{})
	return cmp.Or(
		len(s.JWT) > 0,
		s.PerClusterNames,
		s.PathPrefix() != "",
		s.RedirectsToHTTPS(),
		hash != nil && !hash.UseSourceIP,
		limits.HTTP1MaxPendingRequests+limits.HTTP2MaxRequests+limits.MaxRequestsPerConnection > 0,
	)
}

// shortenService returns a service's spec without the fields that have their default values. It keeps the protocol,
// which would otherwise depend on the entries.
func shortenService(p intent.Path, service *v1.ServiceSpec) v1.ServiceSpec {
	defaults := v1.ServiceSpec{App: p.BaseName(), ServiceName: p.BaseName()}
	defaults.Normalize()
	return withoutDefaults(*service, defaults)
}

// setExternalService sets an external service's spec.
func setExternalService(o *Decoded, spec *v1.ExternalServiceSpec) {
	o.defaultToName("externalServiceName", &spec.ExternalServiceName)
	spec.Normalize()
	if spec.Protocol == "" {
		spec.Protocol = externalProtocol(spec)
		o.Defaults["/spec/protocol"] = "HTTPS for port 443, HTTP for port 80 with resolution NONE, and otherwise TCP"
	}
	o.Object.Spec = spec
}

// externalProtocol returns the default protocol of an external service.
func externalProtocol(spec *v1.ExternalServiceSpec) v1.Protocol {
	switch {
	case spec.Port == 443:
		return "HTTPS"
	case spec.Port == 80 && spec.Resolution == "NONE": // only the Host header identifies these calls
		return "HTTP"
	}
	return "TCP"
}

// shortenExternalService is the inverse of setExternalService.
func shortenExternalService(p intent.Path, spec *v1.ExternalServiceSpec) v1.ExternalServiceSpec {
	defaults := v1.ExternalServiceSpec{ExternalServiceName: p.BaseName(), Protocol: externalProtocol(spec)}
	defaults.Normalize()
	return withoutDefaults(*spec, defaults)
}
