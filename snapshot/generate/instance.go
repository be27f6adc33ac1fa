package generate

import (
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addInstances adds the objects for per-cluster names. Each name has its own objects, so that adding a cluster
// does not change the existing objects.
func addInstances(s *plan.Service, out output) {
	for _, instance := range s.Instances {
		own := *s
		own.Addresses = instance.Addresses
		own.Identities = instance.Identities
		own.RoutingRules = nil
		addEntries(&own, instance.Entries, out)
		addEntryRules(&own, instance.Entries, out)
		for _, e := range instance.Entries {
			addForwardingFilter(s, &e, out)
			if e.Routes != nil && len(e.Routes.HTTP) > 0 {
				spec := virtualService(e.Routes)
				spec.ExportTo = []string{"."}
				out.add(resource.VirtualService, e.VisibleTo, entryRole(&e), spec, e.Clients...)
			}
		}
	}
}
