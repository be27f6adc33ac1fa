package topology

import (
	"cmp"
	"iter"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// ServicesWithExternalHost yields the services that have host among their external hosts, in path order.
func ServicesWithExternalHost(s *state.State, host string) iter.Seq[*intent.Object] {
	return s.ObjectsAt(s.Lookup(state.ByExternal, host))
}

// ServicesWithCertificateOf yields the services that use the same HTTPS certificates at gateways as service,
// including service itself, in path order.
func ServicesWithCertificateOf(s *state.State, service *intent.Object) iter.Seq[*intent.Object] {
	return s.ObjectsAt(s.Lookup(state.ByCertificate, state.CertificateKey(service.ServiceSpec())))
}

// findExposureConflicts checks that, on each cluster, an external name and path lead to one
// service at each port of the ingress gateways, and that no two services use
// the same plain TCP port.
func (f *conflictFinder) findExposureConflicts() {
	spec := f.own.ServiceSpec()
	if !spec.IsExposed() {
		return
	}
	f.isCostly = true
	own := claimOf(f.own)
	hosts := f.state.ExternalHosts(f.own)
	exposures, _ := spec.Exposures()
	for _, e := range exposures {
		if e.IngressPort == v1.IngressServicePort {
			f.findSameExternalPort(&e)
			continue
		}
		for _, host := range hosts {
			f.findSameExternalName(&own, host, &e)
		}
	}
	for _, host := range hosts {
		f.findSameDNSName(&own, host)
		f.findNestedWildcards(host)
		f.findTenantWildcards(host)
	}
}

// findSameDNSName finds other intents that publish the same external name and are not allowed to share it.
// Services in one project can share a name if they use different paths, or if both expose only plain TCP ports.
func (f *conflictFinder) findSameDNSName(own *hostClaim, host string) {
	for _, claim := range claimsOfHost(f.state, host) {
		other := claim.service
		if own.isDividedFrom(&claim) || intent.IsSameService(f.own, other) {
			continue
		}
		isSameProject := f.own.Path.Project() == other.Path.Project()
		sharesByPort := isSameProject && exposesOnlyPlainTCP(f.own.ServiceSpec()) && exposesOnlyPlainTCP(other.ServiceSpec())
		if !sharesByPort {
			f.findSameZone(host, other)
		}
	}
}

func exposesOnlyPlainTCP(spec *v1.ServiceSpec) bool {
	exposures, _ := spec.Exposures()
	return !slices.ContainsFunc(exposures, func(e v1.Exposure) bool { return e.IngressPort != v1.IngressServicePort })
}

// findTenantWildcards finds wildcards in projects with tenants that match a name in another project. Such a
// wildcard would receive the name's requests on ports where the name is not exposed, and would not receive them
// on the other ports.
func (f *conflictFinder) findTenantWildcards(host string) {
	check := func(wildcard, other *intent.Object) {
		if other.Path.Project() == f.own.Path.Project() || f.state.Project(wildcard.Path) == nil {
			return
		}
		f.compare(ExposurePart, other, func(v *field.Violations, cluster string) {
			v.In("expose").In("hosts").Add("%q overlaps %q of %s on cluster %s, which is in another project: choose another host",
				host, overlappingHost(f.state, other, host), document.Mention(other.Path), cluster)
		})
	}
	if domain, isWildcard := strings.CutPrefix(host, "*."); isWildcard {
		for other := range f.state.ObjectsAt(f.state.Lookup(state.ByExternalDomain, domain)) {
			check(f.own, other)
		}
		return
	}
	for _, domain := range state.DomainsAbove(host) {
		for other := range ServicesWithExternalHost(f.state, "*."+domain) {
			check(other, other)
		}
	}
}

// overlap reports whether one of two different hosts is a wildcard that matches the other.
func overlap(a, b string) bool { return v1.IsWithinWildcard(a, b) || v1.IsWithinWildcard(b, a) }

// overlappingHost returns the first of the service's external hosts that overlaps host. There must be one.
func overlappingHost(s *state.State, service *intent.Object, host string) string {
	hosts := s.ExternalHosts(service)
	return hosts[slices.IndexFunc(hosts, func(theirs string) bool { return overlap(host, theirs) })]
}

// findNestedWildcards finds pairs of wildcards in which one contains the other. A gateway's server omits the
// hosts that its wildcard matches, so the narrower wildcard would take over their connections.
func (f *conflictFinder) findNestedWildcards(host string) {
	if !strings.HasPrefix(host, "*") {
		return
	}
	for other := range f.state.ObjectsAt(f.state.LookupPrefix(state.ByExternal, "*")) {
		hosts := f.state.ExternalHosts(other)
		i := slices.IndexFunc(hosts, func(theirs string) bool { return strings.HasPrefix(theirs, "*") && overlap(host, theirs) })
		if i < 0 {
			continue
		}
		f.compare(ExposurePart, other, func(v *field.Violations, cluster string) {
			v.In("expose").In("hosts").Add("%q overlaps %q of %s on cluster %s: use a full host name for one of them",
				host, hosts[i], document.Mention(other.Path), cluster)
		})
	}
}

// findSameExternalName checks a port at which services are distinguished by name.
func (f *conflictFinder) findSameExternalName(own *hostClaim, host string, e *v1.Exposure) {
	spec := f.own.ServiceSpec()
	isHTTP := e.Port.Protocol.IsHTTP()
	for _, claim := range claimsOfHost(f.state, host) {
		other := claim.service
		isDivided := isHTTP && own.isDividedFrom(&claim)
		hasSameCertificate := own.certificate == claim.certificate
		if (isDivided && hasSameCertificate && own.redirects == claim.redirects) || other.Path == f.own.Path {
			continue
		}

		theirs := other.ServiceSpec()
		isSameService := intent.IsSameService(f.own, other)
		isDivisible := own.canDivide(&claim)
		isSameProject := f.own.Path.Project() == other.Path.Project()
		wantsOtherPaths := isSameProject && theirs.HTTPExposure() != nil && spec.PathPrefix() != theirs.PathPrefix()
		f.compare(ExposurePart, other, func(v *field.Violations, cluster string) {
			claimed := func(port v1.IngressPort, remedy string) {
				v.In("expose").In("hosts").Add("%q is already claimed on the %s port of the ingress gateways in cluster %s by %s: %s",
					host, port, cluster, document.Mention(other.Path), remedy)
			}
			switch {
			case isSameService && HasSameExposure(f.state, f.own, other, e):
			case isDivided:
				const differs = "%s serves other paths of %q on cluster %s: use the same tls and httpsRedirect"
				if !hasSameCertificate {
					v.In("expose").In("tls").Add(differs, document.Mention(other.Path), host, cluster)
				} else {
					v.In("expose").In("httpsRedirect").Add(differs, document.Mention(other.Path), host, cluster)
				}
			case isHTTP && isDivisible:
				claimed(e.IngressPort, "choose another host or expose.pathPrefix")
			case isHTTP && wantsOtherPaths && (spec.RedirectsToHTTPS() || theirs.RedirectsToHTTPS()):
				claimed(v1.IngressHTTP, "to share the host, use the same tls and httpsRedirect")
			case usesPort(theirs, e.IngressPort):
				claimed(e.IngressPort, "choose another host")
			case isHTTP && spec.RedirectsToHTTPS() && usesPort(theirs, v1.IngressHTTP):
				claimed(v1.IngressHTTP, "choose another host, or omit expose.httpsRedirect")
			case !isSameProject && usesBrowserPort(theirs):
				// A browser tries the HTTP port of an HTTPS site first, and sends the site's cookies there.
				v.In("expose").In("hosts").Add("%q on cluster %s is claimed by %s, and a name can belong to only one project across all ports: choose another host",
					host, cluster, document.Mention(other.Path))
			}
		})
	}
}

// usesPort reports whether gateways serve the service's external host on the given port.
func usesPort(spec *v1.ServiceSpec, port v1.IngressPort) bool {
	exposures, _ := spec.Exposures()
	redirectsFromPort := port == v1.IngressHTTP && spec.RedirectsToHTTPS()
	return redirectsFromPort || slices.ContainsFunc(exposures, func(e v1.Exposure) bool { return e.IngressPort == port })
}

func usesBrowserPort(spec *v1.ServiceSpec) bool {
	return usesPort(spec, v1.IngressHTTP) || usesPort(spec, v1.IngressHTTPS)
}

// findSameExternalPort checks a plain TCP port against other services, and against the gateways' own ports.
func (f *conflictFinder) findSameExternalPort(e *v1.Exposure) {
	port := e.Port.Port
	at := func(v *field.Violations) *field.Violations {
		return v.In("ports").At(slices.IndexFunc(f.own.ServiceSpec().Ports, e.Port.HasSameNumber)).In("port")
	}
	for other := range f.state.ObjectsAt(f.state.Lookup(state.ByExternalPort, strconv.Itoa(port))) {
		f.compare(ExposurePart, other, func(v *field.Violations, cluster string) {
			switch {
			case !intent.IsSameService(f.own, other):
				at(v).Add("port %d of the ingress gateways in cluster %s is already claimed by %s, and plain TCP connections can't be distinguished: choose another port, or specify expose.tls",
					port, cluster, document.Mention(other.Path))
			case !HasSameExposure(f.state, f.own, other, e):
				at(v).Add("port %d of the same service is also exposed by %s: use the same expose.hosts and expose.tls in both, because plain TCP connections can't be distinguished",
					port, document.Mention(other.Path))
			}
		})
	}

	var clusters []intent.Path
	var first *v1.Gateway
	for _, cluster := range ServerClusters(f.state, f.own) {
		for _, g := range f.state.Get(cluster).ClusterSpec().GatewaysOf(v1.Ingress) {
			if purposeOfPort(g, port) != "" {
				clusters = append(clusters, cluster)
				first = cmp.Or(first, g)
				break
			}
		}
	}
	f.compareOn(clusters, clusters, ExposurePart, nil, func(v *field.Violations, cluster string) {
		at(v).Add("port %d is the %s port of gateway %s in cluster %s: choose another port, or specify expose.tls",
			port, purposeOfPort(first, port), first.Name, cluster)
	})
}

// purposeOfPort returns "http", "https" or "tls" if port is one of the gateway's own ports, and "" otherwise.
func purposeOfPort(g *v1.Gateway, port int) string {
	if g.Ports == nil {
		return ""
	}
	switch port {
	case g.Ports.HTTP:
		return "http"
	case g.Ports.HTTPS:
		return "https"
	case g.Ports.TLS:
		return "tls"
	}
	return ""
}

// findSameZone checks that other does not publish the same external name in the same DNS zone from a different
// cluster. Otherwise callers of one service could reach the other. All of a provider's zones that contain the
// name are treated as the same zone.
func (f *conflictFinder) findSameZone(host string, other *intent.Object) {
	publishers := map[string][]intent.Path{} // the other service's clusters, keyed by DNS provider
	for _, theirs := range ServerClusters(f.state, other) {
		if zone := publishedZone(f.state, theirs, host); zone != nil {
			publishers[zone.Provider] = append(publishers[zone.Provider], theirs)
		}
	}
	if len(publishers) == 0 {
		return
	}

	var clusters []intent.Path
	var first intent.Path
	for _, ours := range ServerClusters(f.state, f.own) {
		zone := publishedZone(f.state, ours, host)
		if zone == nil {
			continue
		}
		for _, theirs := range publishers[zone.Provider] {
			if theirs != ours {
				clusters = append(clusters, ours)
				first = cmp.Or(first, theirs)
				break
			}
		}
	}
	f.compareOn(clusters, clusters, ExposurePart, other, func(v *field.Violations, cluster string) {
		v.In("expose").In("hosts").Add("%q is already published by %s from cluster %s, in the same DNS zone that cluster %s uses: choose another host",
			host, document.Mention(other.Path), first.ShortClusterName(), cluster)
	})
}

// publishedZone returns the DNS zone in which a cluster publishes an external
// name, or nil.
func publishedZone(s *state.State, cluster intent.Path, host string) *v1.DNSZone {
	record := s.Get(cluster).ClusterSpec()
	if record.DNS == nil || len(record.GatewaysOf(v1.Ingress)) == 0 || !record.DNS.Contains(host) {
		return nil
	}
	return record.DNS
}

// HasSameExposure reports whether a and b, two intents for one service, expose the port of e to callers outside
// the mesh in the same way.
func HasSameExposure(s *state.State, a, b *intent.Object, e *v1.Exposure) bool {
	one, other := a.ServiceSpec(), b.ServiceSpec()
	differsInHTTP := one.PathPrefix() != other.PathPrefix() || one.RedirectsToHTTPS() != other.RedirectsToHTTPS()
	if e.Port.Protocol.IsHTTP() && differsInHTTP {
		return false
	}

	exposures, _ := other.Exposures()
	hasSamePorts := func(theirs v1.Exposure) bool {
		return theirs.IngressPort == e.IngressPort && theirs.Port.Port == e.Port.Port
	}
	hostsOf := func(o *intent.Object) []string { return slices.Sorted(slices.Values(s.ExternalHosts(o))) }
	return slices.Equal(hostsOf(a), hostsOf(b)) &&
		reflect.DeepEqual(one.Certificates(), other.Certificates()) &&
		slices.ContainsFunc(exposures, hasSamePorts)
}
