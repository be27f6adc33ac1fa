package rules

import (
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// checkExternalServiceOrResource checks an external service or Istio resource against the other
// objects.
func (tx *txn) checkExternalServiceOrResource(o *intent.Object) error {
	if o.Kind() == intent.KindExternalService {
		return tx.checkExternalService(o)
	}
	return tx.checkResource(o)
}

// checkExternalService checks that an external host has only one definition per namespace and cluster, and is
// not a name inside the mesh.
//
// External services with the same host share one ServiceEntry. istiod merges ServiceEntries only if they are
// compatible, and uses the policy of only one DestinationRule per host. External services with the same host
// may therefore differ only in their apps, ports and credentials.
func (tx *txn) checkExternalService(o *intent.Object) error {
	spec := o.ExternalServiceSpec()
	var v field.Violations
	at := v.In("spec").In("host")
	host := spec.Host
	for other := range topology.ServicesOwningHost(tx.next, host) {
		at.Add("host %q is the global name of %s: add the app as a client of that service instead", host, document.Mention(other))
	}
	if service := state.ServiceOfHost(host); service != "" {
		for other := range tx.next.Lookup(state.ByService, service) {
			at.Add("host %q is the Kubernetes name of %s: add the app as a client of that service instead", host, document.Mention(other))
		}
	}
	tx.checkAddresses(o, v.In("spec").In("endpoints"))
	return tx.checkConflicts(o, &v)
}
