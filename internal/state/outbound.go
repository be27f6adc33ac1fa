package state

import (
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// OutboundsWithSameHost yields the outbounds in the same namespace for the same
// outside host, in path order. It includes the given one.
func (s *Set) OutboundsWithSameHost(outbound *intent.Object) iter.Seq[*intent.Object] {
	host := s.Namespace(outbound.Path) + "/" + outbound.Spec.(*intent.OutboundSpec).ExternalServiceName
	return s.objectsAt(s.lookup(byOutbound, host))
}

// collidesWith reports whether proxies can't distinguish the calls of two
// services on one port.
func collidesWith(o *intent.OutboundSpec, other *intent.OutboundSpec) bool {
	if o.Port != other.Port || !o.IsOpaque() && !other.IsOpaque() {
		return false
	}
	a, b := o.Addresses(), other.Addresses()
	if len(a) == 0 || len(b) == 0 {
		return len(a) == len(b)
	}
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}

// addOutboundKeys adds the keys of an outbound in its namespace.
func addOutboundKeys(namespace string, o *intent.OutboundSpec, add func(indexClass, string)) {
	host := o.ExternalServiceName
	add(byOutbound, namespace+"/"+host)
	add(byOutboundHost, host)
	add(byOutboundPort, outboundPortKey(o, namespace, o.IsOpaque()))
	if service := serviceOfHost(host); service != "" {
		add(byOutboundService, service)
	}
}

// serviceOfHost returns namespace/service if a host is the Kubernetes name of a
// service in any cluster domain, or "".
func serviceOfHost(host string) string {
	words := strings.SplitN(host, ".", 4)
	if len(words) == 2 || len(words) > 2 && words[2] == "svc" {
		return words[1] + "/" + words[0]
	}
	return ""
}

func outboundPortKey(o *intent.OutboundSpec, namespace string, opaque bool) string {
	key := namespace + "/" + strconv.Itoa(o.Port)
	if opaque {
		return key + "/opaque"
	}
	return key + "/named"
}

// checkOutboundOrResource checks an outbound or Istio resource against the other
// objects.
func (tx *txn) checkOutboundOrResource(o *intent.Object) error {
	if o.Kind() == intent.KindOutbound {
		return tx.checkOutbound(o)
	}
	return tx.checkResource(o)
}

// checkOutbound requires that an outside host has one meaning per namespace and
// cluster, and is not a name inside the mesh.
//
// Outbounds of the same host share one ServiceEntry. Istiod merges several only
// if they are alike, and of several DestinationRules it uses the policy of one.
// So outbounds of one host must have different ports and be the same otherwise.
func (tx *txn) checkOutbound(o *intent.Object) error {
	spec := o.Spec.(*intent.OutboundSpec)
	var v field.Violations
	at := v.In("spec").In("externalServiceName")
	host := spec.ExternalServiceName
	for other := range tx.next.lookup(byHost, host) {
		at.Add("host %q is the global name of %s: call that as its client", host, other)
	}
	if service := serviceOfHost(host); service != "" {
		for other := range tx.next.lookup(byService, service) {
			at.Add("host %q is the Kubernetes name of the service of %s: call that as its client", host, other)
		}
	}
	tx.checkAddresses(spec.Endpoints, v.In("spec").In("endpoints"))
	clusters := tx.next.OutboundClusters(o)
	for other := range tx.next.lookup(byEntryHost, host) {
		theirs := tx.next.SelectClusters(tx.next.Get(other).Spec.(*intent.IstioResourceSpec).Clusters)
		if shared := firstCommon(clusters, theirs); shared != "" {
			at.Add("host %q on cluster %s is claimed by the ServiceEntry in %s", host, shared.ClusterName(), other)
		}
	}
	for other := range tx.next.OutboundsWithSameHost(o) {
		if other.Path == o.Path {
			continue
		}
		if shared := firstCommon(clusters, tx.next.OutboundClusters(other)); shared != "" {
			checkSharedEntry(spec, v.In("spec"), other, shared)
		}
	}
	tx.checkOutboundPort(v.In("spec").In("port"), o, clusters)
	return conflictError(&v, "it conflicts with another intent")
}

// checkSharedEntry compares the spec with another outbound of the same host in
// the same namespace and cluster.
func checkSharedEntry(o *intent.OutboundSpec, v *field.Violations, other *intent.Object, cluster intent.Path) {
	theirs := other.Spec.(*intent.OutboundSpec)
	const together = "outbound intents of one host in one namespace share its ServiceEntry"
	if o.Port == theirs.Port {
		v.In("port").Add("port %d of %s on cluster %s is claimed by %s", o.Port, o.ExternalServiceName, cluster.ClusterName(), other.Path)
	}
	if o.Resolution != theirs.Resolution {
		v.In("resolution").Add("%s has %s on cluster %s: %s", other.Path, theirs.Resolution, cluster.ClusterName(), together)
	}
	if !slices.Equal(o.Endpoints, theirs.Endpoints) {
		v.In("endpoints").Add("%s has others on cluster %s: %s", other.Path, cluster.ClusterName(), together)
	}
	if o.EgressGateway != theirs.EgressGateway {
		v.In("egressGateway").Add("%s has %t on cluster %s: %s", other.Path, theirs.EgressGateway, cluster.ClusterName(), together)
	}
}

// checkOutboundPort refuses services on the same port of a namespace if proxies
// can't distinguish their calls.
func (tx *txn) checkOutboundPort(v *field.Violations, o *intent.Object, clusters []intent.Path) {
	spec := o.Spec.(*intent.OutboundSpec)
	namespace := tx.next.Namespace(o.Path)
	kinds := []bool{true}
	if spec.IsOpaque() {
		kinds = []bool{true, false}
	}
	for _, opaque := range kinds {
		for p := range tx.next.lookup(byOutboundPort, outboundPortKey(spec, namespace, opaque)) {
			other := tx.next.Get(p)
			theirs := other.Spec.(*intent.OutboundSpec)
			if p == o.Path || theirs.ExternalServiceName == spec.ExternalServiceName || !collidesWith(spec, theirs) {
				continue
			}
			if shared := firstCommon(clusters, tx.next.OutboundClusters(other)); shared != "" {
				v.Add("calls to port %d in namespace %s on cluster %s can't be told from those of %s, as %s names no host: use another port, or resolution STATIC with endpoints of their own for both",
					spec.Port, namespace, shared.ClusterName(), p, opaqueProtocol(spec, theirs))
			}
		}
	}
}

// opaqueProtocol returns the protocol of the two that does not name the called
// host.
func opaqueProtocol(a, b *intent.OutboundSpec) intent.Protocol {
	if a.IsOpaque() {
		return a.Protocol
	}
	return b.Protocol
}

// OutboundClusters returns the clusters from which an outside service is
// called, in path order.
func (s *Set) OutboundClusters(outbound *intent.Object) []intent.Path {
	return s.ClustersOfApp(outbound.Path.Group(), outbound.Spec.(*intent.OutboundSpec).App)
}
