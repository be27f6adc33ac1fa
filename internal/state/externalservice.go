package state

import (
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// ExternalServicesWithSameHost yields the external services in the same namespace for the same
// outside host, in path order. It includes the given one.
func (s *State) ExternalServicesWithSameHost(external *intent.Object) iter.Seq[*intent.Object] {
	host := s.Namespace(external.Path) + "/" + external.ExternalServiceSpec().ExternalServiceName
	return s.objectsAt(s.Lookup(ByExternalService, host))
}

// addExternalServiceKeys adds the keys of an external service in its namespace.
func addExternalServiceKeys(namespace string, o *intent.ExternalServiceSpec, add func(Index, string)) {
	host := o.ExternalServiceName
	add(ByExternalService, namespace+"/"+host)
	add(ByExternalServiceHost, host)
	add(ByInstanceHost, hostOfInstance(host))
	for _, address := range o.Addresses() {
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
	if len(words) == 2 || len(words) > 2 && words[2] == "svc" {
		return words[1] + "/" + words[0]
	}
	return ""
}

func externalServiceAddressKey(namespace, address string, port int) string {
	return namespace + "/" + address + "/" + strconv.Itoa(port)
}

// findExternalServiceConflicts finds the intents that give an external service's host or addresses another meaning.
func (f *conflictFinder) findExternalServiceConflicts() {
	spec := f.own.ExternalServiceSpec()
	for other := range f.state.objectsAt(f.state.Lookup(ByEntryHost, spec.ExternalServiceName)) {
		f.compare(WholeIntent, other, func(v *field.Violations, cluster string) {
			v.In("externalServiceName").Add("host %q on cluster %s is claimed by the ServiceEntry in %s", spec.ExternalServiceName, cluster, document.Mention(other.Path))
		})
	}
	for other := range f.state.ExternalServicesWithSameHost(f.own) {
		f.compare(WholeIntent, other, func(v *field.Violations, cluster string) { checkSharedEntry(spec, v, other, cluster) })
	}
	f.findSameAddresses(spec)
}

// checkSharedEntry compares the spec with another external service of the same host in
// the same namespace and cluster.
func checkSharedEntry(o *intent.ExternalServiceSpec, v *field.Violations, other *intent.Object, cluster string) {
	theirs := other.ExternalServiceSpec()
	const together = "external services of one host in one namespace share its ServiceEntry"
	if o.Port == theirs.Port {
		checkSharedPort(o, v, other, cluster)
	}
	if o.Resolution != theirs.Resolution {
		v.In("resolution").Add("%s has %s on cluster %s: %s", document.Mention(other.Path), theirs.Resolution, cluster, together)
	}
	if !slices.Equal(o.Endpoints, theirs.Endpoints) {
		v.In("endpoints").Add("%s has others on cluster %s: %s", document.Mention(other.Path), cluster, together)
	}
	if o.EgressGateway != theirs.EgressGateway {
		v.In("egressGateway").Add("%s has %t on cluster %s: %s", document.Mention(other.Path), theirs.EgressGateway, cluster, together)
	}
}

// checkSharedPort compares the spec with another external service of the same host and port in the same
// namespace and cluster. Proxies tell the apps apart only by their labels.
func checkSharedPort(o *intent.ExternalServiceSpec, v *field.Violations, other *intent.Object, cluster string) {
	theirs := other.ExternalServiceSpec()
	switch {
	case o.Protocol != theirs.Protocol:
		v.In("protocol").Add("%s has %s for port %d on cluster %s: a port has one protocol in a namespace", document.Mention(other.Path), theirs.Protocol, o.Port, cluster)
	case o.ServerName() != theirs.ServerName():
		v.In("tls").Add("%s has other TLS for port %d on cluster %s: in a namespace, all external services of a port originate TLS with the same sni, or none does", document.Mention(other.Path), o.Port, cluster)
	case o.AppLabel == theirs.AppLabel && !o.HasSameCredentials(theirs):
		v.In("appLabel").Add("%s has other credentials for port %d on cluster %s: give each app a label of its own", document.Mention(other.Path), o.Port, cluster)
	}
}

// findSameAddresses finds two hosts of a namespace whose calls proxies recognize by the same
// address and port.
func (f *conflictFinder) findSameAddresses(spec *intent.ExternalServiceSpec) {
	for i, address := range spec.Addresses() {
		for other := range f.state.objectsAt(f.state.Lookup(ByExternalServiceAddress, externalServiceAddressKey(f.state.Namespace(f.own.Path), address, spec.Port))) {
			if other.ExternalServiceSpec().ExternalServiceName == spec.ExternalServiceName {
				continue
			}
			f.compare(WholeIntent, other, func(v *field.Violations, cluster string) {
				v.In("endpoints").At(i).Add("port %d of %s on cluster %s belongs to another host in %s, and %s names no host: use the same externalServiceName for both",
					spec.Port, address, cluster, document.Mention(other.Path), spec.Protocol)
			})
		}
	}
}

// ExternalServiceClusters returns the clusters from which an outside service is
// called, in path order.
func (s *State) ExternalServiceClusters(external *intent.Object) []intent.Path {
	return s.ClustersOfApp(external.Path.Group(), external.ExternalServiceSpec().App)
}
