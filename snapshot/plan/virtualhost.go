package plan

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
)

// A VirtualHost describes the requests for an external host that belong to one service. Istio concatenates the
// routes of a host's services in order of age, so no request may match two services.
type VirtualHost struct {
	PathPrefix     string   // "" means every path
	ExceptPrefixes []string // other services' longer prefixes
	// RedirectsToHTTPS is set only for the host's first service, which generates the redirect.
	RedirectsToHTTPS bool
	Server           Server
}

// IsPartial reports whether some requests for the host are not routed to the service.
func (h *VirtualHost) IsPartial() bool { return h.PathPrefix != "" || len(h.ExceptPrefixes) > 0 }

// A Server accepts connections for virtual hosts at a gateway. For plain HTTP, each host has its own server.
// For HTTPS, all hosts with the same certificate share a server, because a client may reuse a connection opened
// for one host to send requests for another, and a server routes only its own hosts.
type Server struct {
	Owner           intent.Path // the server's first service on this cluster, which generates the server
	HasSeveralHosts bool

	// These fields are set only in the owner's plan.
	Hosts    []string
	Services []intent.Path
}

// HTTPSServer returns the server for the service svc on cluster's ingress gateways, and the name of the server's
// Secret. The server is empty if the gateways don't serve HTTPS for the service.
func HTTPSServer(st *state.State, svc, cluster *intent.Object) (server Server, credential string) {
	if e := svc.ServiceSpec().HTTPExposure(); e == nil || !e.IsTerminated() {
		return Server{}, ""
	}
	x := planIngressRoutes(newService(st, svc, cluster, nil).ofIntent(), nil)
	if x == nil || x.VirtualHost == nil {
		return Server{}, ""
	}
	return x.VirtualHost.Server, x.Credential
}

// planVirtualHost sets x.VirtualHost for the HTTP exposure e.
func planVirtualHost(p *service, x *Ingress, e *v1.Exposure, out *report) {
	all := p.state.ServicesOfHost(p.intent)
	local := p.exposedServices(all)
	h := &VirtualHost{PathPrefix: p.spec.PathPrefix(), RedirectsToHTTPS: p.spec.RedirectsToHTTPS() && local[0].Path == p.intent.Path}
	isServed := map[string]bool{}
	for _, o := range local {
		isServed[pathPrefixOf(o)] = true
	}
	for _, other := range all {
		if prefix := pathPrefixOf(other); !isServed[prefix] {
			out.problem(warning.SharedHostIncomplete, p.intent.Path,
				"requests for %s%s/ return 404 on this cluster, because they belong to %s, which does not run here: place all apps that share a host on the same clusters",
				x.Host, prefix, other.Path)
		}
	}
	h.ExceptPrefixes = longerPrefixes(p)
	services := slices.Values(local)
	if e.IsTerminated() {
		services = p.state.ServicesWithCertificateOf(p.intent)
	}
	s := &h.Server
	var hosts []string
	for in := range services {
		if !p.isExposedHere(in) {
			continue
		}
		if s.Owner == "" {
			s.Owner = in.Path
		}
		host := p.state.ExternalHost(in)
		s.HasSeveralHosts = s.HasSeveralHosts || host != x.Host
		if s.Owner == p.intent.Path {
			hosts = append(hosts, host)
			s.Services = append(s.Services, in.Path)
		} else if s.HasSeveralHosts {
			break // there may be thousands
		}
	}
	s.Hosts = withoutCoveredHosts(sorted.Unique(hosts))
	if x.Certificates != nil && s.Owner != p.intent.Path {
		x.Certificates = nil
		x.Credential = naming.Object(s.Owner, naming.External)
	}
	x.VirtualHost = h
}

// longerPrefixes returns the path prefixes below the service's own prefix that belong to other services with
// the same host.
func longerPrefixes(p *service) (prefixes []string) {
	for _, other := range p.state.ServicesOfHost(p.intent) {
		if prefix := pathPrefixOf(other); strings.HasPrefix(prefix, p.spec.PathPrefix()+"/") {
			prefixes = append(prefixes, prefix)
		}
	}
	return sorted.Unique(prefixes)
}

// withoutCoveredHosts removes the hosts that are covered by a wildcard in hosts. Otherwise Istio would add the
// wildcard's routes to those hosts' routes.
func withoutCoveredHosts(hosts []string) []string {
	for _, wildcard := range slices.Clone(hosts) {
		if strings.HasPrefix(wildcard, "*") {
			hosts = slices.DeleteFunc(hosts, func(host string) bool { return v1.IsWithinWildcard(host, wildcard) })
		}
	}
	return hosts
}

func pathPrefixOf(svc *intent.Object) string {
	return svc.ServiceSpec().PathPrefix()
}

// isExposedHere reports whether an exposed service runs on this cluster and its exposure is not omitted because
// of a conflict.
func (p *service) isExposedHere(svc *intent.Object) bool {
	return p.state.IsAppOnCluster(svc.Path.Group(), svc.ServiceSpec().App, p.cluster) &&
		!p.state.IsLeftOut(svc, state.ExposurePart, p.cluster.Path)
}

// exposedServices returns the service intents for which [service.isExposedHere] is true.
func (p *service) exposedServices(services []*intent.Object) []*intent.Object {
	return slices.DeleteFunc(slices.Clone(services), func(o *intent.Object) bool { return !p.isExposedHere(o) })
}
