package state

import (
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// ExternalServicesWithSameHost yields the external services that have the same namespace and host as external,
// including external itself, in path order.
func (s *State) ExternalServicesWithSameHost(external *intent.Object) iter.Seq[*intent.Object] {
	host := s.Namespace(external.Path) + "/" + external.ExternalServiceSpec().Host
	return s.objectsAt(s.Lookup(ByExternalService, host))
}

// addExternalServiceKeys adds the index keys for an external service in namespace.
func addExternalServiceKeys(namespace string, o *v1.ExternalServiceSpec, add func(Index, string)) {
	host := o.Host
	add(ByExternalService, namespace+"/"+host)
	add(ByExternalServiceHost, host)
	add(ByInstanceHost, hostOfInstance(host))
	if address := o.Address(); address != "" {
		add(ByExternalServiceAddress, externalServiceAddressKey(namespace, address, o.Port))
	}
	if o.NeedsVIP() {
		add(ByExternalServiceVIP, host)
	}
	if service := ServiceOfHost(host); service != "" {
		add(ByExternalServiceName, service)
	}
}

// ServiceOfHost returns namespace/service if a host is the Kubernetes name of a
// service in any cluster domain, or "".
func ServiceOfHost(host string) string {
	words := strings.SplitN(host, ".", 4)
	if len(words) == 2 || (len(words) > 2 && words[2] == "svc") {
		return words[1] + "/" + words[0]
	}
	return ""
}

func externalServiceAddressKey(namespace, address string, port int) string {
	return namespace + "/" + address + "/" + strconv.Itoa(port)
}

// findExternalServiceConflicts finds the intents that define an external service's host or addresses
// differently.
func (f *conflictFinder) findExternalServiceConflicts() {
	spec := f.own.ExternalServiceSpec()
	for other := range f.state.objectsAt(f.state.Lookup(ByEntryHost, spec.Host)) {
		f.compare(WholeIntent, other, func(v *field.Violations, cluster string) {
			v.In("host").Add("host %q on cluster %s is claimed by the ServiceEntry in %s",
				spec.Host, cluster, document.Mention(other.Path))
		})
	}
	for other := range f.state.ExternalServicesWithSameHost(f.own) {
		f.compare(WholeIntent, other, func(v *field.Violations, cluster string) { checkSharedEntry(spec, v, other, cluster) })
	}
	f.findSameAddresses(spec)
}

// checkSharedEntry compares the spec with another external service of the same host in
// the same namespace and cluster.
func checkSharedEntry(o *v1.ExternalServiceSpec, v *field.Violations, other *intent.Object, cluster string) {
	theirs := other.ExternalServiceSpec()
	const together = "external services with the same host and namespace share one ServiceEntry"
	if o.Port == theirs.Port {
		checkSharedPort(o, v, other, cluster)
	}
	if o.Resolution != theirs.Resolution {
		v.In("resolution").Add("%s uses resolution %s on cluster %s: %s",
			document.Mention(other.Path), theirs.Resolution, cluster, together)
	}
	if !slices.Equal(o.Endpoints, theirs.Endpoints) {
		v.In("endpoints").Add("%s has different endpoints on cluster %s: %s", document.Mention(other.Path), cluster, together)
	}
	if o.EgressGateway != theirs.EgressGateway {
		v.In("egressGateway").Add("%s sets egressGateway to %t on cluster %s: %s",
			document.Mention(other.Path), theirs.EgressGateway, cluster, together)
	}
}

// checkSharedPort compares o with another external service that has the same host, port, namespace and cluster.
// Proxies can distinguish the two apps only by their labels.
func checkSharedPort(o *v1.ExternalServiceSpec, v *field.Violations, other *intent.Object, cluster string) {
	theirs := other.ExternalServiceSpec()
	// An external service without labels applies only to the pods that no other one selects.
	selectSamePods := (o.Labels == nil) == (theirs.Labels == nil) &&
		intent.AreNestedLabels(intent.FormatLabels(o.Labels), intent.FormatLabels(theirs.Labels))
	switch {
	case o.Protocol != theirs.Protocol:
		v.In("protocol").Add("%s uses %s for port %d on cluster %s: a port can have only one protocol in a namespace",
			document.Mention(other.Path), theirs.Protocol, o.Port, cluster)
	case o.ServerName() != theirs.ServerName():
		v.In("tls").Add("%s has different TLS settings for port %d on cluster %s: external services that share a host and port in a namespace must all originate TLS with the same sni, or all not originate TLS",
			document.Mention(other.Path), o.Port, cluster)
	case selectSamePods && !o.HasSameCredentials(theirs):
		v.In("labels").Add("%s has different credentials for port %d on cluster %s: use different labels for each app",
			document.Mention(other.Path), o.Port, cluster)
	}
}

// findSameAddresses finds other hosts in the namespace whose calls proxies identify by the same address and
// port.
func (f *conflictFinder) findSameAddresses(spec *v1.ExternalServiceSpec) {
	address := spec.Address()
	if address == "" {
		return
	}
	key := externalServiceAddressKey(f.state.Namespace(f.own.Path), address, spec.Port)
	for other := range f.state.objectsAt(f.state.Lookup(ByExternalServiceAddress, key)) {
		if other.ExternalServiceSpec().Host == spec.Host {
			continue
		}
		f.compare(WholeIntent, other, func(v *field.Violations, cluster string) {
			v.In("endpoints").At(0).Add("port %d of %s on cluster %s is already used by another host in %s, and %s carries no host name: use the same host for both",
				spec.Port, address, cluster, document.Mention(other.Path), spec.Protocol)
		})
	}
}

// ExternalServiceClusters returns the clusters from which an external service is called, in path order.
func (s *State) ExternalServiceClusters(external *intent.Object) []intent.Path {
	return s.ClustersOfApp(external.Path.Group(), external.ExternalServiceSpec().App)
}
