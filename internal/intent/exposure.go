package intent

import (
	"iter"
	"net/netip"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// IngressPort tells at which port of an ingress gateway a service is reached,
// and so how the gateway distinguishes it from others.
type IngressPort string

// The ports of an ingress gateway.
const (
	IngressHTTP        IngressPort = "http"  // the gateway's HTTP port: plain HTTP, distinguished by the Host header
	IngressHTTPS       IngressPort = "https" // the gateway's HTTPS port: TLS, distinguished by the server name (SNI)
	IngressServicePort IngressPort = "port"  // a port with the service's own number: plain TCP, which nothing distinguishes
)

// Exposure tells how clients outside the mesh reach one port of a service.
type Exposure struct {
	Port        ServicePort
	IngressPort IngressPort
}

// IsPassthrough reports whether the gateway forwards the service's own TLS
// without terminating it.
func (e *Exposure) IsPassthrough() bool {
	return e.Port.Protocol == "TLS" || e.Port.Protocol == "HTTPS"
}

// IsTerminated reports whether the gateway terminates the clients' TLS with the
// certificate of the intent.
func (e *Exposure) IsTerminated() bool { return e.IngressPort == IngressHTTPS && !e.IsPassthrough() }

// GatewayPorts returns the ports of a gateway at which the exposure's
// connections arrive.
func (e *Exposure) GatewayPorts(g *Gateway) []int {
	ports := g.Ports
	if ports == nil {
		ports = &GatewayPorts{}
	}
	switch e.IngressPort {
	case IngressHTTP:
		return ListenerPorts(ports.HTTP, 80)
	case IngressHTTPS:
		return ListenerPorts(ports.HTTPS, 443)
	}
	return []int{e.Port.Port}
}

// ListenerPorts returns the ports at which Istio must listen for connections to
// a port of a gateway's addresses. Istio knows a gateway by the ports of its
// Service or its pods. A port from Kubernetes' range of node ports leads to a
// port of the Service that the cluster's record does not name, so the usual one
// is assumed. The node port itself is included for pods on the host's network.
func ListenerPorts(port, usual int) []int {
	if port == 0 {
		return []int{usual}
	}
	if 30000 <= port && port <= 32767 {
		return []int{port, usual}
	}
	return []int{port}
}

// Exposures returns how clients outside the mesh reach each port of the
// service, and the ports that they can't reach. Both are empty without
// externalSupport.
//
// A service has one external name. At a gateway's HTTP port, and at its HTTPS
// port, a name leads to one port of the service: the first one that is exposed
// there. Only plain TCP has a port of its own.
func (s *InboundSpec) Exposures() (exposed []Exposure, unreachable []ServicePort) {
	if !s.ExternalSupport {
		return nil, nil
	}
	taken := map[IngressPort]bool{}
	for _, p := range s.AllPorts() {
		e := Exposure{Port: p, IngressPort: IngressServicePort}
		switch {
		case e.IsPassthrough() || s.Certificates() != nil:
			e.IngressPort = IngressHTTPS
		case p.Protocol.IsHTTP():
			e.IngressPort = IngressHTTP
		}
		if p.Protocol == "UDP" || taken[e.IngressPort] {
			unreachable = append(unreachable, p)
			continue
		}
		taken[e.IngressPort] = e.IngressPort != IngressServicePort
		exposed = append(exposed, e)
	}
	return exposed, unreachable
}

// Certificates returns the certificates that gateways present to clients
// outside the mesh, or nil if there are none.
func (s *InboundSpec) Certificates() *Certificates {
	if s.External == nil || s.External.ExternalCerts == nil || *s.External.ExternalCerts == (Certificates{}) {
		return nil
	}
	return s.External.ExternalCerts
}

// ExternalHost returns the host by which clients outside the mesh call an
// inbound: its external name or else its global name. It returns "" if they
// can't call it.
func (s *Set) ExternalHost(inbound *Object) string {
	spec := inbound.Spec.(*InboundSpec)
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
func (s *Set) InboundsWithExternalHost(host string) iter.Seq[*Object] {
	return func(yield func(*Object) bool) {
		for p := range s.lookup(byExternal, host) {
			if !yield(s.Get(p)) {
				return
			}
		}
	}
}

// validateServer validates certificates that a gateway presents to its clients.
func (c *Certificates) validateServer(v *field.Violations) {
	c.validate(v)
	if c.CACertificate != "" && c.ServiceCertificate == "" && c.ServicePrivateKey == "" && c.CredentialName == "" {
		v.Add("caCertificate verifies clients' certificates, and the gateway needs its own: give serviceCertificate and servicePrivateKey, too")
	}
}

// checkExternal requires that, on each cluster, an external name leads to one
// inbound at each port of the ingress gateways, and that no two inbounds use
// the same plain TCP port.
func (tx *txn) checkExternal(in *Object, v *field.Violations) {
	exposures, _ := in.Spec.(*InboundSpec).Exposures()
	clusters := tx.next.ServerClusters(in)
	for _, e := range exposures {
		if e.IngressPort == IngressServicePort {
			tx.checkExternalPort(in, &e, clusters, v)
		} else {
			tx.checkExternalName(in, &e, clusters, v)
		}
	}
}

// checkExternalName is like checkExternal, but checks only a port at which
// services are distinguished by name.
func (tx *txn) checkExternalName(in *Object, e *Exposure, clusters []Path, v *field.Violations) {
	host := tx.next.ExternalHost(in)
	for p := range tx.next.lookup(byExternal, host) {
		other := tx.next.Get(p)
		if p == in.Path {
			continue
		}
		isSameService := tx.next.IsSameService(in, other)
		if !isSameService {
			tx.checkPublished(host, clusters, other, v)
		}
		shared := firstCommon(clusters, tx.next.ServerClusters(other))
		if shared == "" {
			continue
		}
		if isSameService && tx.next.HasSameExposure(in, other, e) {
			continue
		}
		theirs, _ := other.Spec.(*InboundSpec).Exposures()
		if slices.ContainsFunc(theirs, func(t Exposure) bool { return t.IngressPort == e.IngressPort }) {
			v.In("externalName").Add("%q at the %s port of the ingress gateways of cluster %s is claimed by %s: choose another externalName", host, e.IngressPort, shared.ClusterName(), p)
		}
	}
}

// checkExternalPort is like checkExternal, but checks only a plain TCP port.
func (tx *txn) checkExternalPort(in *Object, e *Exposure, clusters []Path, v *field.Violations) {
	at := v.In("port")
	if i := slices.IndexFunc(in.Spec.(*InboundSpec).Ports, func(p ServicePort) bool { return p.Port == e.Port.Port }); i >= 0 {
		at = v.In("ports").At(i).In("port")
	}
	for p := range tx.next.lookup(byExternalPort, itoa(e.Port.Port)) {
		other := tx.next.Get(p)
		shared := firstCommon(clusters, tx.next.ServerClusters(other))
		switch {
		case shared == "" || p == in.Path:
		case !tx.next.IsSameService(in, other):
			at.Add("port %d of the ingress gateways of cluster %s is claimed by %s, and nothing tells plain connections apart: choose another port, or give externalCerts", e.Port.Port, shared.ClusterName(), p)
		case !tx.next.HasSameExposure(in, other, e):
			at.Add("port %d of the same service is exposed by %s, too: give the same externalName and externalCerts there and here, because nothing tells plain connections apart", e.Port.Port, p)
		}
	}
	for _, cluster := range clusters {
		for _, g := range tx.next.Get(cluster).Spec.(*ClusterSpec).GatewaysOf(Ingress) {
			if use := g.purposeOfPort(e.Port.Port); use != "" {
				at.Add("port %d is the %s port of gateway %s of cluster %s: choose another port, or give externalCerts", e.Port.Port, use, g.Name, cluster.ClusterName())
				return
			}
		}
	}
}

// purposeOfPort returns what the gateway itself uses a port for, or "".
func (g *Gateway) purposeOfPort(port int) string {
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

// addAffectedByIngress marks what a cluster exposes as affected if the ports of
// its ingress gateways or its DNS zone have changed.
func (tx *txn) addAffectedByIngress(c Change, inbounds, resources affectedObjects) {
	if c.Old == nil || sameIngress(c.Old.Spec.(*ClusterSpec), c.New.Spec.(*ClusterSpec)) {
		return
	}
	for o := range tx.next.SelectingCluster(c.Path) {
		tx.addAffected(o, c.Path, inbounds, resources)
	}
}

// sameIngress reports whether two versions of a cluster's record expose
// services in the same way.
func sameIngress(a, b *ClusterSpec) bool {
	if (a.DNS == nil) != (b.DNS == nil) || a.DNS != nil && *a.DNS != *b.DNS || a.Delivery != b.Delivery {
		return false
	}
	return slices.EqualFunc(a.GatewaysOf(Ingress), b.GatewaysOf(Ingress), func(g, h *Gateway) bool {
		return (g.Ports == nil) == (h.Ports == nil) && (g.Ports == nil || *g.Ports == *h.Ports)
	})
}

// DNSZone is where the names of the cluster's externally reachable services are
// published.
type DNSZone struct {
	Provider string `json:"provider,omitempty"`
	Zone     string `json:"zone,omitempty"`
}

// ProviderRFC2136 is the DNS provider of zones whose name server the server itself
// updates, with the messages of RFC 2136. For all other providers, the cluster's
// external-dns publishes the names.
const ProviderRFC2136 = "rfc2136"

// IsRFC2136 reports whether the server itself updates the zone's name server.
func (z *DNSZone) IsRFC2136() bool { return z.Provider == ProviderRFC2136 }

// Contains reports whether a host belongs to the zone. A zone without a name
// contains every host.
func (z *DNSZone) Contains(host string) bool {
	return z.Zone == "" || host == z.Zone || strings.HasSuffix(host, "."+z.Zone)
}

// checkPublished requires that only one inbound publishes an external name in a
// DNS zone. With two, callers of one service could reach the other.
func (tx *txn) checkPublished(host string, clusters []Path, other *Object, v *field.Violations) {
	for _, theirs := range tx.next.ServerClusters(other) {
		zone := tx.next.publishedZone(theirs, host)
		for _, ours := range clusters {
			if ours != theirs && zone != nil && zone.sameZone(tx.next.publishedZone(ours, host)) {
				v.In("externalName").Add("%q is published by %s, on cluster %s, in the DNS zone of cluster %s: choose another externalName", host, other.Path, theirs.ClusterName(), ours.ClusterName())
				return
			}
		}
	}
}

// publishedZone returns the DNS zone in which a cluster publishes an external
// name, or nil.
func (s *Set) publishedZone(cluster Path, host string) *DNSZone {
	record := s.Get(cluster).Spec.(*ClusterSpec)
	if record.DNS == nil || len(record.GatewaysOf(Ingress)) == 0 || !record.DNS.Contains(host) {
		return nil
	}
	// external-dns needs a bundle. Members of releases before format 4 know nothing else.
	if record.Delivery == DeliverXDS && (s.format < 4 || !record.DNS.IsRFC2136()) {
		return nil
	}
	return record.DNS
}

// sameZone reports whether two records of one name may be in the same DNS zone.
func (z *DNSZone) sameZone(other *DNSZone) bool {
	return other != nil && z.Provider == other.Provider
}

// VIP is the pair of virtual IP addresses of a global host.
type VIP struct {
	V4 netip.Addr `json:"v4"`
	V6 netip.Addr `json:"v6"`
}

// VIP returns the virtual addresses of a global host, or the zero VIP if it has
// none.
func (s *Set) VIP(host string) VIP {
	vip, _ := s.vips.Get(host)
	return vip
}

// allocateVIPs releases the addresses of hosts that no inbound has any more,
// then allocates addresses for new hosts. With an error it returns the inbound
// that got no address.
func (tx *txn) allocateVIPs(inbounds affectedObjects) (Path, error) {
	for _, host := range tx.releasedHosts(inbounds) {
		vip, ok := tx.vips().Delete(host)
		if !ok {
			continue
		}
		tx.releasedVIPs = append(tx.releasedVIPs, StoredVIP{host, vip})
		for _, key := range vip.keys(host) {
			tx.index().Delete(key)
		}
	}
	tx.allocateWantedVIPs()
	for _, p := range sortedKeys(inbounds) {
		host := tx.next.Host(tx.next.Get(Path(p)))
		if _, ok := tx.next.vips.Get(host); ok {
			continue
		}
		vip, err := tx.chooseVIP(host)
		if err != nil {
			return Path(p), err
		}
		tx.setVIP(host, vip)
	}
	return "", nil
}

// releasedHosts returns, in order, the hosts that changed inbounds had and that
// no inbound has now.
func (tx *txn) releasedHosts(inbounds affectedObjects) []string {
	lost := map[string]bool{}
	check := func(p Path) {
		if old := tx.base.Get(p); old != nil && p.Kind() == KindInbound {
			lost[tx.base.Host(old)] = true
		}
	}
	for p := range inbounds {
		check(p)
	}
	for _, p := range tx.changedPaths {
		check(p)
	}
	return slices.DeleteFunc(sortedKeys(lost), func(host string) bool { return tx.next.has(byHost, host) })
}

// nextFreeVIP returns the next pair of addresses of which neither is in use. It
// goes through the whole range before it uses a released address again.
func (tx *txn) nextFreeVIP() (VIP, error) {
	settings := tx.next.settings
	bits := min(settings.VIPv4.Addr().BitLen()-settings.VIPv4.Bits(), 24)
	size := uint32(1) << bits
	tries := size
	if tx.next.vips.Len() >= int(size) { // all are in use, so don't try each
		tries = 0
	}
	for range tries {
		offset := tx.next.nextVIP % size
		tx.next.nextVIP = (offset + 1) % size
		if offset == 0 || offset == size-1 { // network and broadcast address
			continue
		}
		vip := VIP{V4: addrAt(settings.VIPv4, offset), V6: addrAt(settings.VIPv6, offset)}
		if !tx.next.has(byVIP, vip.V4.String()) && !tx.next.has(byVIP, vip.V6.String()) {
			return vip, nil
		}
	}
	return VIP{}, Errorf(Conflict, "no virtual address is left in %s: delete inbound intents, or give the store a larger range", settings.VIPv4)
}

// addrAt returns the address at an offset into a prefix.
func addrAt(p netip.Prefix, offset uint32) netip.Addr {
	raw := p.Masked().Addr().AsSlice()
	for i := len(raw) - 1; i >= 0 && offset > 0; i-- {
		offset += uint32(raw[i])
		raw[i] = byte(offset)
		offset >>= 8
	}
	addr, _ := netip.AddrFromSlice(raw)
	return addr
}
