package state

import (
	"crypto/sha256"
	"fmt"
	"iter"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// ExternalHost returns the host by which clients outside the mesh call an
// inbound: its external name or else its global name. It returns "" if they
// can't call it.
func (s *Set) ExternalHost(inbound *intent.Object) string {
	spec := inbound.Spec.(*intent.InboundSpec)
	switch {
	case !spec.ExternalSupport:
		return ""
	case spec.ExternalName != "":
		return spec.ExternalName
	}
	return s.Host(inbound)
}

// InboundsWithExternalHost yields the inbounds that clients outside the mesh call by a
// host, in path order.
func (s *Set) InboundsWithExternalHost(host string) iter.Seq[*intent.Object] {
	return s.objectsAt(s.lookup(byExternal, host))
}

// InboundsOfHost returns the inbounds of a project among which gateways divide the requests
// for an inbound's external host, and that inbound itself, in path order. It returns none
// if the inbound exposes no HTTP port.
func (s *Set) InboundsOfHost(inbound *intent.Object) (out []*intent.Object) {
	canDivide := dividesHostWith(inbound)
	for other := range s.InboundsWithExternalHost(s.ExternalHost(inbound)) {
		if canDivide(other) {
			out = append(out, other)
		}
	}
	return out
}

// dividesHostWith returns a function that reports whether an inbound and another with the same external host
// may each have some of its paths. Pages of one host share cookies, so another project can't have any.
func dividesHostWith(a *intent.Object) func(b *intent.Object) bool {
	one, project := a.Spec.(*intent.InboundSpec).HTTPExposure(), a.Path.Project()
	return func(b *intent.Object) bool {
		other := b.Spec.(*intent.InboundSpec).HTTPExposure()
		return one != nil && other != nil && one.IngressPort == other.IngressPort && project == b.Path.Project()
	}
}

// InboundsWithCertificateOf yields the inbounds for which gateways serve HTTPS with the same
// certificates as for an inbound, and that inbound itself, in path order.
func (s *Set) InboundsWithCertificateOf(inbound *intent.Object) iter.Seq[*intent.Object] {
	return s.objectsAt(s.lookup(byCertificate, certificateKey(inbound.Spec.(*intent.InboundSpec))))
}

// certificateKey identifies the certificates with which gateways serve HTTPS for an inbound. It
// is "" if they don't.
func certificateKey(spec *intent.InboundSpec) string {
	if e := spec.HTTPExposure(); e == nil || !e.IsTerminated() {
		return ""
	}
	text := certificateText(spec)
	return fmt.Sprintf("%x", sha256.Sum256([]byte(strings.Join(text[:], "\x00"))))
}

// certificateText returns the certificates of an inbound without their key, for a comparison.
func certificateText(spec *intent.InboundSpec) [3]string {
	if c := spec.Certificates(); c != nil {
		return [3]string{c.CredentialName, c.ServiceCertificate, c.CACertificate}
	}
	return [3]string{}
}

// checkExternal requires that, on each cluster, an external name and path lead to one
// inbound at each port of the ingress gateways, and that no two inbounds use
// the same plain TCP port.
func (tx *txn) checkExternal(in *intent.Object, v *field.Violations) {
	exposures, _ := in.Spec.(*intent.InboundSpec).Exposures()
	clusters := tx.next.ServerClusters(in)
	for _, e := range exposures {
		if e.IngressPort == intent.IngressServicePort {
			tx.checkExternalPort(in, &e, clusters, v)
		} else {
			tx.checkExternalName(in, &e, clusters, v)
		}
	}
	tx.checkWildcard(in, clusters, v)
	tx.checkTenantWildcards(in, clusters, v)
}

// checkTenantWildcards refuses a wildcard of a project with tenants that covers a name of another project.
// The wildcard would get the requests at the ports where the name is not exposed, and lose the others.
func (tx *txn) checkTenantWildcards(in *intent.Object, clusters []intent.Path, v *field.Violations) {
	host := tx.next.ExternalHost(in)
	check := func(wildcard, other *intent.Object) {
		if other.Path.Project() == in.Path.Project() || tx.next.Project(wildcard.Path) == nil {
			return
		}
		if shared := firstCommon(clusters, tx.next.ServerClusters(other)); shared != "" {
			v.In("externalName").Add("%q overlaps %q of %s on cluster %s, which is in another project: choose another externalName", host, tx.next.ExternalHost(other), other.Path, shared.ClusterName())
		}
	}
	if domain, isWildcard := strings.CutPrefix(host, "*."); isWildcard {
		for other := range tx.next.objectsAt(tx.next.lookup(byExternalDomain, domain)) {
			check(in, other)
		}
		return
	}
	for _, domain := range domainsAbove(host) {
		for other := range tx.next.InboundsWithExternalHost("*." + domain) {
			check(other, other)
		}
	}
}

// domainsAbove returns the domains whose wildcard covers a full host name. There is no wildcard of a top-level domain.
func domainsAbove(host string) (domains []string) {
	for !strings.HasPrefix(host, "*") && strings.Count(host, ".") > 1 {
		_, host, _ = strings.Cut(host, ".")
		domains = append(domains, host)
	}
	return domains
}

// checkWildcard refuses wildcards of which one covers the other. A gateway's server leaves out
// the hosts that its wildcard covers, and the narrower wildcard would take their connections.
func (tx *txn) checkWildcard(in *intent.Object, clusters []intent.Path, v *field.Violations) {
	host := tx.next.ExternalHost(in)
	if !strings.HasPrefix(host, "*") {
		return
	}
	for other := range tx.next.objectsAt(tx.next.lookupPrefix(byExternal, "*")) {
		theirs := tx.next.ExternalHost(other)
		if !intent.IsWithinWildcard(host, theirs) && !intent.IsWithinWildcard(theirs, host) {
			continue
		}
		if shared := firstCommon(clusters, tx.next.ServerClusters(other)); shared != "" {
			v.In("externalName").Add("%q overlaps %q of %s on cluster %s: give one of them a full host name", host, theirs, other.Path, shared.ClusterName())
		}
	}
}

// checkExternalName is like checkExternal, but checks only a port at which
// services are distinguished by name.
func (tx *txn) checkExternalName(in *intent.Object, e *intent.Exposure, clusters []intent.Path, v *field.Violations) {
	host, spec := tx.next.ExternalHost(in), in.Spec.(*intent.InboundSpec)
	canDivide := dividesHostWith(in)
	for other := range tx.next.InboundsWithExternalHost(host) {
		if other.Path == in.Path {
			continue
		}
		theirs, isSameService := other.Spec.(*intent.InboundSpec), intent.IsSameService(in, other)
		isDivisible := canDivide(other)
		isDivided := isDivisible && spec.PathPrefix() != theirs.PathPrefix()
		if !isSameService && !isDivided {
			tx.checkPublished(host, clusters, other, v)
		}
		shared := firstCommon(clusters, tx.next.ServerClusters(other))
		claimed := func(port intent.IngressPort, remedy string) {
			v.In("externalName").Add("%q at the %s port of the ingress gateways of cluster %s is claimed by %s: %s", host, port, shared.ClusterName(), other.Path, remedy)
		}
		isHTTP := e.Port.Protocol.IsHTTP()
		switch {
		case shared == "" || isSameService && tx.next.HasSameExposure(in, other, e):
		case isDivided && isHTTP:
			if certificateText(spec) != certificateText(theirs) || spec.RedirectsToHTTPS() != theirs.RedirectsToHTTPS() {
				v.In("external").Add("%s has other paths of %q on cluster %s: give the same externalCerts and httpsRedirect", other.Path, host, shared.ClusterName())
			}
		case isHTTP && isDivisible:
			claimed(e.IngressPort, "choose another externalName or external.pathPrefix")
		case claimsPort(theirs, e.IngressPort):
			claimed(e.IngressPort, "choose another externalName")
		case isHTTP && spec.RedirectsToHTTPS() && claimsPort(theirs, intent.IngressHTTP):
			claimed(intent.IngressHTTP, "choose another externalName, or leave external.httpsRedirect out")
		case in.Path.Project() != other.Path.Project() && (claimsPort(theirs, intent.IngressHTTP) || claimsPort(theirs, intent.IngressHTTPS)):
			// A browser tries the HTTP port of an HTTPS site first, and sends the site's cookies there.
			v.In("externalName").Add("%q on cluster %s is claimed by %s, and a name belongs to one project at all ports: choose another externalName", host, shared.ClusterName(), other.Path)
		}
	}
}

// claimsPort reports whether gateways answer for an inbound's external host at one of their ports.
func claimsPort(spec *intent.InboundSpec, port intent.IngressPort) bool {
	exposures, _ := spec.Exposures()
	return port == intent.IngressHTTP && spec.RedirectsToHTTPS() ||
		slices.ContainsFunc(exposures, func(e intent.Exposure) bool { return e.IngressPort == port })
}

// checkExternalPort is like checkExternal, but checks only a plain TCP port.
func (tx *txn) checkExternalPort(in *intent.Object, e *intent.Exposure, clusters []intent.Path, v *field.Violations) {
	at := v.In("port")
	if i := slices.IndexFunc(in.Spec.(*intent.InboundSpec).Ports, func(p intent.ServicePort) bool { return p.Port == e.Port.Port }); i >= 0 {
		at = v.In("ports").At(i).In("port")
	}
	for p := range tx.next.lookup(byExternalPort, strconv.Itoa(e.Port.Port)) {
		other := tx.next.Get(p)
		shared := firstCommon(clusters, tx.next.ServerClusters(other))
		switch {
		case shared == "" || p == in.Path:
		case !intent.IsSameService(in, other):
			at.Add("port %d of the ingress gateways of cluster %s is claimed by %s, and nothing tells plain connections apart: choose another port, or give externalCerts", e.Port.Port, shared.ClusterName(), p)
		case !tx.next.HasSameExposure(in, other, e):
			at.Add("port %d of the same service is exposed by %s, too: give the same externalName and externalCerts there and here, because nothing tells plain connections apart", e.Port.Port, p)
		}
	}
	for _, cluster := range clusters {
		for _, g := range tx.next.Get(cluster).Spec.(*intent.ClusterSpec).GatewaysOf(intent.Ingress) {
			if use := purposeOfPort(g, e.Port.Port); use != "" {
				at.Add("port %d is the %s port of gateway %s of cluster %s: choose another port, or give externalCerts", e.Port.Port, use, g.Name, cluster.ClusterName())
				return
			}
		}
	}
}

// purposeOfPort returns the name of the gateway's own port with that number, or "".
func purposeOfPort(g *intent.Gateway, port int) string {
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

// addAffectedByIngress marks the intents of a cluster as affected if the ports of
// its ingress gateways or its DNS zone have changed.
func (tx *txn) addAffectedByIngress(c Change, inbounds, resources affectedObjects) {
	if c.Old == nil || sameIngress(c.Old.Spec.(*intent.ClusterSpec), c.New.Spec.(*intent.ClusterSpec)) {
		return
	}
	for o := range tx.next.SelectingCluster(c.Path) {
		tx.addAffected(o, c.Path, inbounds, resources)
	}
}

// sameIngress reports whether two versions of a cluster's record expose
// services in the same way.
func sameIngress(a, b *intent.ClusterSpec) bool {
	if (a.DNS == nil) != (b.DNS == nil) || a.DNS != nil && *a.DNS != *b.DNS || a.Delivery != b.Delivery {
		return false
	}
	return slices.EqualFunc(a.GatewaysOf(intent.Ingress), b.GatewaysOf(intent.Ingress), func(g, h *intent.Gateway) bool {
		return (g.Ports == nil) == (h.Ports == nil) && (g.Ports == nil || *g.Ports == *h.Ports)
	})
}

// checkPublished requires that only one inbound publishes an external name in a
// DNS zone. With two, callers of one service could reach the other.
func (tx *txn) checkPublished(host string, clusters []intent.Path, other *intent.Object, v *field.Violations) {
	for _, theirs := range tx.next.ServerClusters(other) {
		zone := tx.next.publishedZone(theirs, host)
		if zone == nil {
			continue
		}
		for _, ours := range clusters {
			if ours != theirs && isSameZone(zone, tx.next.publishedZone(ours, host)) {
				v.In("externalName").Add("%q is published by %s, on cluster %s, in the DNS zone of cluster %s: choose another externalName", host, other.Path, theirs.ClusterName(), ours.ClusterName())
				return
			}
		}
	}
}

// publishedZone returns the DNS zone in which a cluster publishes an external
// name, or nil.
func (s *Set) publishedZone(cluster intent.Path, host string) *intent.DNSZone {
	record := s.Get(cluster).Spec.(*intent.ClusterSpec)
	if record.DNS == nil || len(record.GatewaysOf(intent.Ingress)) == 0 || !record.DNS.Contains(host) {
		return nil
	}
	if record.Delivery == intent.DeliverXDS && !record.DNS.IsRFC2136() { // external-dns needs a bundle
		return nil
	}
	return record.DNS
}

// isSameZone reports whether two records of one name may be in the same DNS zone.
func isSameZone(z *intent.DNSZone, other *intent.DNSZone) bool {
	return other != nil && z.Provider == other.Provider
}

// HasSameExposure reports whether two inbounds of one service expose the same port of it
// to callers outside the mesh, in the same way.
func (s *Set) HasSameExposure(a, b *intent.Object, e *intent.Exposure) bool {
	one, other := a.Spec.(*intent.InboundSpec), b.Spec.(*intent.InboundSpec)
	if e.Port.Protocol.IsHTTP() && (one.PathPrefix() != other.PathPrefix() || one.RedirectsToHTTPS() != other.RedirectsToHTTPS()) {
		return false
	}
	exposures, _ := other.Exposures()
	return s.ExternalHost(a) == s.ExternalHost(b) && reflect.DeepEqual(one.Certificates(), other.Certificates()) &&
		slices.ContainsFunc(exposures, func(theirs intent.Exposure) bool {
			return theirs.IngressPort == e.IngressPort && theirs.Port.Port == e.Port.Port
		})
}
