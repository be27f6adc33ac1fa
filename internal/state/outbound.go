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

// addOutboundKeys adds the keys of an outbound in its namespace.
func addOutboundKeys(namespace string, o *intent.OutboundSpec, add func(indexClass, string)) {
	host := o.ExternalServiceName
	add(byOutbound, namespace+"/"+host)
	add(byOutboundHost, host)
	add(byInstanceHost, hostOfInstance(host))
	for _, address := range o.Addresses() {
		add(byOutboundAddress, outboundAddressKey(namespace, address, o.Port))
	}
	if o.NeedsVIP() {
		add(byOutboundVIP, host)
	}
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

func outboundAddressKey(namespace, address string, port int) string {
	return namespace + "/" + address + "/" + strconv.Itoa(port)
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
// So outbounds of one host may differ only in their apps, ports and credentials.
func (tx *txn) checkOutbound(o *intent.Object) error {
	spec := o.Spec.(*intent.OutboundSpec)
	var v field.Violations
	at := v.In("spec").In("externalServiceName")
	host := spec.ExternalServiceName
	for other := range tx.next.inboundsClaiming(host) {
		at.Add("host %q is the global name of %s: call that as its client", host, other)
	}
	if service := serviceOfHost(host); service != "" {
		for other := range tx.next.lookup(byService, service) {
			at.Add("host %q is the Kubernetes name of the service of %s: call that as its client", host, other)
		}
	}
	tx.checkAddresses(spec.Endpoints, v.In("spec").In("endpoints"))
	return tx.checkConflicts(o, &v)
}

// findOutboundConflicts finds the intents that give an outbound's host or addresses another meaning.
func (f *conflictFinder) findOutboundConflicts() {
	spec := f.own.Spec.(*intent.OutboundSpec)
	for other := range f.set.objectsAt(f.set.lookup(byEntryHost, spec.ExternalServiceName)) {
		f.compare(WholeIntent, other, func(v *field.Violations, cluster string) {
			v.In("externalServiceName").Add("host %q on cluster %s is claimed by the ServiceEntry in %s", spec.ExternalServiceName, cluster, other.Path)
		})
	}
	for other := range f.set.OutboundsWithSameHost(f.own) {
		f.compare(WholeIntent, other, func(v *field.Violations, cluster string) { checkSharedEntry(spec, v, other, cluster) })
	}
	f.findSameAddresses(spec)
}

// checkSharedEntry compares the spec with another outbound of the same host in
// the same namespace and cluster.
func checkSharedEntry(o *intent.OutboundSpec, v *field.Violations, other *intent.Object, cluster string) {
	theirs := other.Spec.(*intent.OutboundSpec)
	const together = "outbound intents of one host in one namespace share its ServiceEntry"
	if o.Port == theirs.Port {
		checkSharedPort(o, v, other, cluster)
	}
	if o.Resolution != theirs.Resolution {
		v.In("resolution").Add("%s has %s on cluster %s: %s", other.Path, theirs.Resolution, cluster, together)
	}
	if !slices.Equal(o.Endpoints, theirs.Endpoints) {
		v.In("endpoints").Add("%s has others on cluster %s: %s", other.Path, cluster, together)
	}
	if o.EgressGateway != theirs.EgressGateway {
		v.In("egressGateway").Add("%s has %t on cluster %s: %s", other.Path, theirs.EgressGateway, cluster, together)
	}
}

// checkSharedPort compares the spec with another outbound of the same host and port in the same
// namespace and cluster. Proxies tell the apps apart only by their labels.
func checkSharedPort(o *intent.OutboundSpec, v *field.Violations, other *intent.Object, cluster string) {
	theirs := other.Spec.(*intent.OutboundSpec)
	switch {
	case o.Protocol != theirs.Protocol:
		v.In("protocol").Add("%s has %s for port %d on cluster %s: a port has one protocol in a namespace", other.Path, theirs.Protocol, o.Port, cluster)
	case o.ServerName() != theirs.ServerName():
		v.In("tls").Add("%s has other TLS for port %d on cluster %s: in a namespace, all outbound intents of a port originate TLS with the same sni, or none does", other.Path, o.Port, cluster)
	case o.AppLabel == theirs.AppLabel && !o.HasSameCredentials(theirs):
		v.In("appLabel").Add("%s has other credentials for port %d on cluster %s: give each app a label of its own", other.Path, o.Port, cluster)
	}
}

// findSameAddresses finds two hosts of a namespace whose calls proxies recognize by the same
// address and port.
func (f *conflictFinder) findSameAddresses(spec *intent.OutboundSpec) {
	for i, address := range spec.Addresses() {
		for other := range f.set.objectsAt(f.set.lookup(byOutboundAddress, outboundAddressKey(f.set.Namespace(f.own.Path), address, spec.Port))) {
			if other.Spec.(*intent.OutboundSpec).ExternalServiceName == spec.ExternalServiceName {
				continue
			}
			f.compare(WholeIntent, other, func(v *field.Violations, cluster string) {
				v.In("endpoints").At(i).Add("port %d of %s on cluster %s belongs to another host in %s, and %s names no host: use the same externalServiceName for both",
					spec.Port, address, cluster, other.Path, spec.Protocol)
			})
		}
	}
}

// OutboundClusters returns the clusters from which an outside service is
// called, in path order.
func (s *Set) OutboundClusters(outbound *intent.Object) []intent.Path {
	return s.ClustersOfApp(outbound.Path.Group(), outbound.Spec.(*intent.OutboundSpec).App)
}
