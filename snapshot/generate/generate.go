package generate

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Configs returns the objects of a plan, sorted by type, namespace and name, and the problems
// that kept some from being generated.
func Configs(u *plan.Unit) ([]resource.Config, []plan.Problem) {
	out := newOutput(u)
	addUnit(u, out)
	for i := range out.configs {
		r := &out.configs[i]
		if err := check.ValidateRelease(r.Type, r.Spec, u.Cluster.Record); err != nil {
			out.problem(u.Path, "%s: it has no effect there", err)
		}
		if err := check.ValidateSize(r); err != nil {
			out.problem(u.Path, "this cluster may reject its %s, because the intent %s", r.Type.Kind, err)
		}
	}
	slices.SortFunc(out.configs, func(a, b resource.Config) int {
		return cmp.Or(cmp.Compare(a.Type.ID, b.Type.ID), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	plan.SortProblems(out.problems)
	return out.configs, slices.Compact(out.problems)
}

func addUnit(u *plan.Unit, out output) {
	if u.Group != nil {
		addGroup(u.Group, out)
	}
	if u.Service != nil {
		addService(u.Service, out.of(u.Service.Source))
	}
	if u.Inbound != nil {
		addInbound(u.Inbound, out)
	}
	if u.External != nil {
		addExternalService(u.External, out)
	}
	for _, raw := range u.RawObjects {
		addRawObject(raw, out)
	}
	for _, in := range u.Retained {
		addRetainedInbound(in, out)
	}
}

// addGroup adds the objects that a group's namespace needs once.
func addGroup(g *plan.Group, out output) {
	if g.OwnsNamespace {
		addNamespace(g, out)
	}
	if g.SidecarScope != nil {
		addSidecar(g, out)
	}
	if g.Waypoint != "" {
		addWaypointGateway(g, out)
	}
}

// addService adds the objects that a service has once, however many service intents describe it.
func addService(s *plan.Service, out output) {
	if !s.IsInMesh { // all objects are of Kubernetes' own kinds
		addKubernetesService(s, out)
		addEndpointSlices(s, out)
		return
	}
	addServiceEntries(s, out)
	addDestinationRules(s, out)
	addInstances(s, out)
	addClusterFilters(s, out)
	addVirtualServices(s, out)
	addEastWestGateway(s, out)
	if s.Ambient.IsServed() {
		addServiceLabels(s, out)
		addWaypointPolicies(s, out)
		addWaypointRoutes(s, out)
	}
}

// addInbound adds the policies and exposures of one service intent.
func addInbound(in *plan.Inbound, out output) {
	if in.MutualTLS != nil {
		addPeerAuthentication(in, out)
	}
	addRequestAuthentication(in, out)
	addPathFilter(in, out)
	addAuthorizationPolicies(in, out)
	addAuditLog(in, out)
	if in.Ingress != nil {
		addIngress(in.Ingress, out.of(in.Ingress.Source))
	}
	if in.NetworkPolicy != nil {
		addNetworkPolicy(in, out)
	}
}
