package protection

import (
	"cmp"
	"context"
	"maps"
	"slices"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// routingTypes admit nobody by themselves if Meshwright generates them. The intents decide what a gateway exposes.
var routingTypes = []resource.TypeID{
	resource.Namespace, resource.Secret, resource.Service, resource.EndpointSlice, resource.ServiceEntry, resource.WorkloadEntry,
	resource.DestinationRule, resource.Gateway, resource.VirtualService, resource.Sidecar, resource.EnvoyFilter,
	resource.HTTPRoute, resource.GRPCRoute, resource.DNSEndpoint,
}

// checkObjects judges the changed objects of the protected units, in whichever namespace they are. It finds what harmless changes
// cause together with the rest of the fleet, such as a route that moves the policies to a waypoint.
func (f *finder) checkObjects(ctx context.Context, d *diff.Diff, units []intent.Path) error {
	effects, err := d.Effects(ctx)
	for _, e := range effects {
		cluster := cmp.Or(d.New.Get(e.Clusters[0]), d.Old.Get(e.Clusters[0])).ClusterSpec()
		for _, c := range e.Objects {
			o := cmp.Or(c.New, c.Old)
			origins := slices.Concat(o.Origins, cmp.Or(c.Old, o).Origins)
			i := slices.IndexFunc(units, func(unit intent.Path) bool {
				return slices.ContainsFunc(origins, func(origin intent.Path) bool { return origin.IsWithin(unit) })
			})
			isRaw := slices.ContainsFunc(origins, func(p intent.Path) bool { return p.Kind() == intent.KindIstioResource })
			if i >= 0 && (isRaw || !(slices.Contains(routingTypes, o.Type.ID) || f.onlyNarrows(c, cluster))) {
				f.add(units[i], "its "+o.Type.Kind+" may admit more", f.namespacesOf(units[i])...)
			}
		}
	}
	return err
}

// onlyNarrows reports whether c changes a policy, and is certain to admit no further call, whatever other policies apply.
func (f *finder) onlyNarrows(c resource.Change, cluster *v1.ClusterSpec) bool {
	old, next := policiesOf(c.Old), policiesOf(c.New)
	switch id := cmp.Or(c.New, c.Old).Type.ID; {
	case id != resource.AuthorizationPolicy && id != resource.PeerAuthentication && id != resource.NetworkPolicy:
		return false
	case len(old)+len(next) == 0:
		return true
	case len(old) == 0: // only a DENY policy narrows by existing
		return id == resource.AuthorizationPolicy && admit.ActionOf(next[0]) == security.AuthorizationPolicy_DENY
	case len(next) == 0, c.Old.Workloads != c.New.Workloads, !maps.Equal(c.Old.Labels, c.New.Labels):
		return false
	case id == resource.AuthorizationPolicy && admit.ActionOf(old[0]) != admit.ActionOf(next[0]):
		return false
	}
	call, isCertain := admit.Gain(old, next, cluster, &f.budget)
	return call == nil && isCertain
}

// policiesOf returns o as a list of one policy. The list is empty if o is nil or only a dry run.
func policiesOf(o *resource.Resource) []admit.Object {
	if o == nil || o.Annotations[resource.DryRunAnnotation] != "" {
		return nil
	}
	spec, _ := o.Spec() // it has just been encoded
	return []admit.Object{{Config: &resource.Config{Type: o.Type, Namespace: o.Namespace, Name: o.Name, Spec: spec}}}
}
