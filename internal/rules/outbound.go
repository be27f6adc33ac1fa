package rules

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
)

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
	for other := range tx.next.InboundsClaiming(host) {
		at.Add("host %q is the global name of %s: call that as its client", host, other)
	}
	if service := state.ServiceOfHost(host); service != "" {
		for other := range tx.next.Lookup(state.ByService, service) {
			at.Add("host %q is the Kubernetes name of the service of %s: call that as its client", host, other)
		}
	}
	tx.checkAddresses(spec.Endpoints, v.In("spec").In("endpoints"))
	return tx.checkConflicts(o, &v)
}
