package plan

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
)

// A VirtualHost is a service's part of the requests for an external host. Istio joins the routes
// of a host's services in the order of their age, so no two parts may have a request in common.
type VirtualHost struct {
	PathPrefix     string   // "" is every path
	ExceptPrefixes []string // the longer prefixes of other services
	// RedirectsToHTTPS is set for the first service of the host only, which generates the redirect.
	RedirectsToHTTPS bool
	Server           Server
}

// IsPartial reports whether some requests for the host don't lead to the service.
func (h *VirtualHost) IsPartial() bool { return h.PathPrefix != "" || len(h.ExceptPrefixes) > 0 }

// A Server accepts the connections for virtual hosts at a gateway. For plain HTTP each host has one. For
// HTTPS all hosts with the same certificate share one: a client may send the requests for any of them over
// a connection that it has opened for another, and a server routes only its own hosts.
type Server struct {
	Owner           intent.Path // the first of its services on this cluster, which generates it
	HasSeveralHosts bool

	// Only the owner's plan has these.
	Hosts    []string
	Services []intent.Path
}

// planVirtualHost adds the virtual host of the HTTP exposure to an ingress.
func planVirtualHost(p *service, x *Ingress, e *intent.Exposure, out *report) {
	all := p.state.ServicesOfHost(p.intent)
	local := p.exposedServices(all)
	h := &VirtualHost{PathPrefix: p.spec.PathPrefix(), RedirectsToHTTPS: p.spec.RedirectsToHTTPS() && local[0].Path == p.intent.Path}
	isServed := map[string]bool{}
	for _, o := range local {
		isServed[pathPrefixOf(o)] = true
	}
	for _, other := range all {
		if prefix := pathPrefixOf(other); !isServed[prefix] {
			out.problem(p.intent.Path, "requests for %s%s/ get 404 on this cluster, because they belong to %s, which does not run here: place the apps of a host on the same clusters", x.Host, prefix, other.Path)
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
			hosts, s.Services = append(hosts, host), append(s.Services, in.Path)
		} else if s.HasSeveralHosts {
			break // there may be thousands
		}
	}
	s.Hosts = withoutCoveredHosts(sorted.Unique(hosts))
	if x.Certificates != nil && s.Owner != p.intent.Path {
		x.Certificates, x.Credential = nil, naming.Object(s.Owner, naming.External)
	}
	x.VirtualHost = h
}

// longerPrefixes returns the parts of a service's paths that other services of its host have.
func longerPrefixes(p *service) (prefixes []string) {
	for _, other := range p.state.ServicesOfHost(p.intent) {
		if prefix := pathPrefixOf(other); strings.HasPrefix(prefix, p.spec.PathPrefix()+"/") {
			prefixes = append(prefixes, prefix)
		}
	}
	return sorted.Unique(prefixes)
}

// withoutCoveredHosts leaves out the hosts that a wildcard among them covers. Istio would add
// the wildcard's routes to theirs.
func withoutCoveredHosts(hosts []string) []string {
	for _, wildcard := range slices.Clone(hosts) {
		if strings.HasPrefix(wildcard, "*") {
			hosts = slices.DeleteFunc(hosts, func(host string) bool { return intent.IsWithinWildcard(host, wildcard) })
		}
	}
	return hosts
}

func pathPrefixOf(svc *intent.Object) string {
	return svc.ServiceSpec().PathPrefix()
}

// isExposedHere reports whether an exposed service runs on this cluster, and no conflict leaves it out.
func (p *service) isExposedHere(svc *intent.Object) bool {
	return p.state.IsAppOnCluster(svc.Path.Group(), svc.ServiceSpec().App, p.cluster) &&
		!p.state.IsLeftOut(svc, state.ExposurePart, p.cluster.Path)
}

// exposedServices returns the service intents for which [service.isExposedHere] is true.
func (p *service) exposedServices(services []*intent.Object) []*intent.Object {
	return slices.DeleteFunc(slices.Clone(services), func(o *intent.Object) bool { return !p.isExposedHere(o) })
}
