package rules

import (
	"net/netip"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// checkResource checks that an Istio resource is unique on each of its clusters, and that it neither claims a
// service's global name nor replaces a generated Sidecar.
func (tx *txn) checkResource(o *intent.Object) error {
	spec := o.IstioResourceSpec()
	var v field.Violations
	tx.checkAddresses(o, v.In("spec").In("resource").In("spec").In("addresses"))
	for i, h := range state.EntryHosts(&spec.Resource) {
		for other := range topology.ServicesOwningHost(tx.next, h) {
			v.In("spec").In("resource").In("spec").In("hosts").At(i).Add("host %q is claimed by %s", h, document.Mention(other))
		}
	}
	for _, h := range state.RuleHosts(&spec.Resource) {
		for other := range tx.next.Lookup(state.ByHost, h) {
			v.In("spec").In("resource").In("spec").In("host").Add("%q is the global name of %s, and istiod would use only the older of the two DestinationRules: "+
				"set trafficPolicy on that service, or add a workloadSelector to this rule", h, document.Mention(other))
		}
	}
	return tx.checkConflicts(o, &v)
}

// checkAddresses rejects addresses in a ServiceEntry or external service that overlap the virtual address ranges of global and
// per-cluster names. Otherwise proxies would send calls for those names to the wrong destination. A stored address may stay.
func (tx *txn) checkAddresses(o *intent.Object, v *field.Violations) {
	settings := tx.next.Settings()
	stored := addressesOf(tx.base.Get(o.Path))
	for i, text := range addressesOf(o) {
		prefix, ok := state.PrefixOf(text)
		if !ok || slices.Contains(stored, text) {
			continue
		}
		global := []netip.Prefix{settings.VIPv4, settings.VIPv6}
		perCluster := []netip.Prefix{state.InstanceAddressesV4, state.InstanceAddressesV6}
		if j := slices.IndexFunc(global, prefix.Overlaps); j >= 0 {
			v.At(i).Add("%s is in %s, which is reserved for the addresses of global names", text, global[j])
		} else if j := slices.IndexFunc(perCluster, prefix.Overlaps); j >= 0 {
			v.At(i).Add("%s is in %s, which is reserved for the addresses of per-cluster names", text, perCluster[j])
		}
	}
}

// addressesOf returns the addresses of an Istio resource, or the endpoints of an external service. o may be nil.
func addressesOf(o *intent.Object) []string {
	switch {
	case o == nil:
		return nil
	case o.Kind() == intent.KindExternalService:
		return o.ExternalServiceSpec().Endpoints
	}
	return state.EntryAddresses(&o.IstioResourceSpec().Resource)
}
