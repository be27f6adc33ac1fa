package plan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
)

// A VirtualHost describes the requests for some external hosts that belong to one service. Istio concatenates the
// routes of a host's services in order of age, so no request may match two services. A service has several virtual
// hosts only if it shares its hosts with different services.
type VirtualHost struct {
	Hosts          []string
	PathPrefix     string      // "" means every path
	ExceptPrefixes []string    // other services' longer prefixes
	ServerOwner    intent.Path // the first service of the hosts' [Server] on this cluster, which generates it
}

// IsPartial reports whether some requests for the host are not routed to the service.
func (h *VirtualHost) IsPartial() bool { return h.PathPrefix != "" || len(h.ExceptPrefixes) > 0 }

// A Server accepts connections for virtual hosts at a gateway. For plain HTTP, a host belongs to the server of its first service.
// For HTTPS, all hosts with the same certificate share a server, because a client may reuse a connection opened
// for one host to send requests for another, and a server routes only its own hosts.
type Server struct {
	HasSeveralHosts bool // the service shares its HTTPS server with another host

	// These fields are set only in the plan of the service that generates the server.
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
	if x == nil || !x.IsHTTP() {
		return Server{}, ""
	}
	return x.Server, x.Credential
}

// planVirtualHosts sets the fields of x for the HTTP exposure e.
func planVirtualHosts(p *service, x *Ingress, e *v1.Exposure, out *report) {
	var httpsOwner intent.Path
	if e.IsTerminated() {
		httpsOwner = planHTTPSServer(p, x)
	}
	for _, host := range x.Hosts {
		local := localServicesOfHost(p, host, out)
		isFirst := local[0].Path == p.intent.Path
		if isFirst && p.spec.RedirectsToHTTPS() {
			x.RedirectedHosts = append(x.RedirectedHosts, host)
		}
		if isFirst && !e.IsTerminated() {
			x.Server.Hosts = append(x.Server.Hosts, host)
			for _, o := range local {
				x.Server.Services = append(x.Server.Services, o.Path)
			}
		}

		h := VirtualHost{
			PathPrefix:     p.spec.PathPrefix(),
			ExceptPrefixes: longerPrefixes(p, host),
			ServerOwner:    cmp.Or(httpsOwner, local[0].Path),
		}
		i := slices.IndexFunc(x.VirtualHosts, func(other VirtualHost) bool {
			return other.ServerOwner == h.ServerOwner && slices.Equal(other.ExceptPrefixes, h.ExceptPrefixes)
		})
		if i < 0 {
			i = len(x.VirtualHosts)
			x.VirtualHosts = append(x.VirtualHosts, h)
		}
		x.VirtualHosts[i].Hosts = append(x.VirtualHosts[i].Hosts, host)
	}
	x.Server.Hosts = withoutCoveredHosts(sorted.Unique(x.Server.Hosts))
	x.Server.Services = sorted.Unique(x.Server.Services)
}

// localServicesOfHost returns the services that share host on this cluster, and reports the paths that none of them serves.
func localServicesOfHost(p *service, host string, out *report) []*intent.Object {
	all := topology.ServicesOfHost(p.state, p.intent, host)
	local := topology.ServicesOfHostOn(p.state, p.intent, host, p.cluster)
	if len(local) == len(all) {
		return local
	}

	isServed := map[string]bool{}
	for _, o := range local {
		isServed[pathPrefixOf(o)] = true
	}
	for _, other := range all {
		if prefix := pathPrefixOf(other); !isServed[prefix] {
			out.problem(warning.SharedHostIncomplete, p.intent.Path,
				"requests for %s%s/ return 404 on this cluster, because they belong to %s, which does not run here: place all apps that share a host on the same clusters",
				host, prefix, other.Path)
		}
	}
	return local
}

// planHTTPSServer sets x.Server to the server of the service's certificate, and returns the service that generates it.
// That service also generates the Secret.
func planHTTPSServer(p *service, x *Ingress) (owner intent.Path) {
	s := &x.Server
	for in := range topology.ServicesWithCertificateOf(p.state, p.intent) {
		hosts := p.state.ExternalHosts(in)
		hasOtherHosts := !slices.Equal(hosts, x.Hosts[:1])
		isRelevant := owner == "" || owner == p.intent.Path || hasOtherHosts
		if !isRelevant || !topology.IsExposedOn(p.state, in, p.cluster) {
			continue
		}
		owner = cmp.Or(owner, in.Path)
		s.HasSeveralHosts = s.HasSeveralHosts || hasOtherHosts
		if owner == p.intent.Path {
			s.Hosts = append(s.Hosts, hosts...)
			s.Services = append(s.Services, in.Path)
		} else if s.HasSeveralHosts {
			break // there may be thousands
		}
	}
	if x.Certificates != nil && owner != p.intent.Path {
		x.Certificates = nil
		x.Credential = naming.Object(owner, naming.External)
	}
	return owner
}

// longerPrefixes returns the path prefixes below the service's own prefix that belong to other services with host.
func longerPrefixes(p *service, host string) (prefixes []string) {
	parent := p.spec.PathPrefix() + "/"
	for _, other := range topology.ServicesOfHost(p.state, p.intent, host) {
		if prefix := pathPrefixOf(other); strings.HasPrefix(prefix, parent) {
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
