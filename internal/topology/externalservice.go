package topology

import (
	"iter"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// ExternalServicesWithSameHost yields the external services that have the same namespace and host as external,
// including external itself, in path order.
func ExternalServicesWithSameHost(s *state.State, external *intent.Object) iter.Seq[*intent.Object] {
	host := s.Namespace(external.Path) + "/" + external.ExternalServiceSpec().Host
	return s.ObjectsAt(s.Lookup(state.ByExternalService, host))
}

// findExternalServiceConflicts finds the intents that define an external service's host or addresses
// differently.
func (f *conflictFinder) findExternalServiceConflicts() {
	spec := f.own.ExternalServiceSpec()
	for other := range f.state.ObjectsAt(f.state.Lookup(state.ByEntryHost, spec.Host)) {
		f.compare(WholeIntent, other, func(v *field.Violations, cluster string) {
			v.In("host").Add("host %q on cluster %s is claimed by the ServiceEntry in %s",
				spec.Host, cluster, document.Mention(other.Path))
		})
	}
	for other := range ExternalServicesWithSameHost(f.state, f.own) {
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
	key := state.ExternalServiceAddressKey(f.state.Namespace(f.own.Path), address, spec.Port)
	for other := range f.state.ObjectsAt(f.state.Lookup(state.ByExternalServiceAddress, key)) {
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
func ExternalServiceClusters(s *state.State, external *intent.Object) []intent.Path {
	return ClustersOfApp(s, external.Path.Group(), external.ExternalServiceSpec().App)
}
