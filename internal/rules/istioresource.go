package rules

import (
	"net/netip"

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
	tx.checkAddresses(state.EntryAddresses(&spec.Resource), v.In("spec").In("resource").In("spec").In("addresses"))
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

// checkAddresses rejects addresses in a ServiceEntry or external service that overlap the virtual address
// ranges of global names. Otherwise proxies would send calls for those names to the wrong destination.
func (tx *txn) checkAddresses(addresses []string, v *field.Violations) {
	for i, text := range addresses {
		for _, kept := range []netip.Prefix{tx.next.Settings().VIPv4, tx.next.Settings().VIPv6} {
			if prefix, ok := state.PrefixOf(text); ok && prefix.Overlaps(kept) {
				v.At(i).Add("%s is in %s, which is reserved for the addresses of global names", text, kept)
			}
		}
	}
}
