package state

import (
	"iter"
	"reflect"
	"slices"
	"strconv"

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

// checkExternal requires that, on each cluster, an external name leads to one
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
}

// checkExternalName is like checkExternal, but checks only a port at which
// services are distinguished by name.
func (tx *txn) checkExternalName(in *intent.Object, e *intent.Exposure, clusters []intent.Path, v *field.Violations) {
	host := tx.next.ExternalHost(in)
	for p := range tx.next.lookup(byExternal, host) {
		other := tx.next.Get(p)
		if p == in.Path {
			continue
		}
		isSameService := intent.IsSameService(in, other)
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
		theirs, _ := other.Spec.(*intent.InboundSpec).Exposures()
		if slices.ContainsFunc(theirs, func(t intent.Exposure) bool { return t.IngressPort == e.IngressPort }) {
			v.In("externalName").Add("%q at the %s port of the ingress gateways of cluster %s is claimed by %s: choose another externalName", host, e.IngressPort, shared.ClusterName(), p)
		}
	}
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
		for _, ours := range clusters {
			if ours != theirs && zone != nil && isSameZone(zone, tx.next.publishedZone(ours, host)) {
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
	exposures, _ := b.Spec.(*intent.InboundSpec).Exposures()
	return s.ExternalHost(a) == s.ExternalHost(b) && reflect.DeepEqual(a.Spec.(*intent.InboundSpec).Certificates(), b.Spec.(*intent.InboundSpec).Certificates()) &&
		slices.ContainsFunc(exposures, func(theirs intent.Exposure) bool {
			return theirs.IngressPort == e.IngressPort && theirs.Port.Port == e.Port.Port
		})
}
