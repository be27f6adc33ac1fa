package protection

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// checkChange judges a change by the intents alone, which also covers the clusters that don't exist yet.
func (f *finder) checkChange(c state.Change) {
	switch c.Path.Kind() {
	case intent.KindIstioResource:
		f.checkResource(c.Path)
		return
	case intent.KindGroup:
		f.checkDependents(c.Path)
	case intent.KindService:
		f.checkSharedHosts(c.Path, c.Old)
	}
	if namespaces := f.namespacesOf(c.Path); len(namespaces) > 0 && !f.isHarmless(c) {
		f.add(c.Path, f.explainDeletion(c), namespaces...)
	}
}

// isHarmless reports whether a change in a protected namespace, other than a revocation, is certain to give no access.
func (f *finder) isHarmless(c state.Change) bool {
	switch c.Path.Kind() {
	case intent.KindTrafficGroup:
		return true
	case intent.KindExternalService:
		return c.New == nil
	case intent.KindClient, intent.KindClientRule: // the service's own change counts if it was deleted, or no longer enforces
		service := f.next.Get(c.Path.Service())
		return service == nil || (c.New == nil && !intent.RestrictsCallers(service))
	case intent.KindRoute:
		return f.isHarmlessRoute(c)
	case intent.KindService:
		return c.Old != nil && c.New != nil && isServiceWithin(*c.New.ServiceSpec(), c.Old.ServiceSpec())
	case intent.KindGroup:
		if c.New == nil { // its services are changes of their own
			return !c.Old.ClosesNamespace()
		}
		return c.Old != nil && f.isGroupWithin(c)
	}
	return false
}

// explainDeletion says how the deletion in c may give access. It returns "" for other changes.
func (f *finder) explainDeletion(c state.Change) string {
	switch kind := c.Path.Kind(); {
	case c.New != nil:
		return ""
	case kind == intent.KindClient, kind == intent.KindClientRule && f.next.Get(c.Path.Parent()) == nil:
		return "without it, its callers may be admitted in another way: keep it as it is, but with `allow: []`"
	case kind == intent.KindClientRule:
		return "without one of its rules, a refused call may pass"
	case kind == intent.KindRoute:
		return "without it, a request may pass that a route has blocked or altered"
	}
	return "its pods may keep running without its policies"
}

// isHarmlessRoute judges the change of a route. The order and the matches of all routes decide which requests a risky one gets.
func (f *finder) isHarmlessRoute(c state.Change) bool {
	if c.Old != nil && c.New != nil {
		before, rest := c.Old.RouteSpec(), *c.New.RouteSpec()
		rest.Split, rest.Timeout, rest.Retries = before.Split, before.Timeout, before.Retries
		if intent.IsSameEncoded(&rest, before) {
			return true
		}
	}
	has := func(st *state.State, isRisky func(*v1.RouteSpec) bool) bool {
		routes := slices.Collect(st.List(intent.KindRoute, c.Path.Service()))
		return slices.ContainsFunc(routes, func(route *intent.Object) bool { return isRisky(route.RouteSpec()) })
	}
	return !has(f.old, blocksRequests) && !has(f.old, altersRequests) && !has(f.next, altersRequests)
}

// blocksRequests reports whether a route aborts all requests that it matches.
func blocksRequests(route *v1.RouteSpec) bool {
	return route.Fault != nil && route.Fault.Abort != nil && route.Fault.Abort.Percent >= 100
}

// altersRequests reports whether a route can alter or copy a request. A rewrite escapes a gateway's pathPrefix, and a header meets
// a rule's condition.
func altersRequests(route *v1.RouteSpec) bool {
	rest := *route
	rest.Priority, rest.Match, rest.Split, rest.Timeout, rest.Retries, rest.Fault = 0, nil, nil, "", nil, nil
	return !intent.IsSameEncoded(&rest, &v1.RouteSpec{})
}

// isServiceWithin reports whether spec differs from before only in its traffic policy, or by admitting fewer callers.
func isServiceWithin(spec v1.ServiceSpec, before *v1.ServiceSpec) bool {
	spec.TrafficPolicy = before.TrafficPolicy
	spec.Expose = cmp.Or(spec.Expose, before.Expose)
	if sets.New(before.OpenPorts...).HasAll(spec.OpenPorts...) {
		spec.OpenPorts = before.OpenPorts
	}
	if spec.OutsideCallers == v1.OutsideCIDRs {
		spec.OutsideCallers = before.OutsideCallers
	}
	if spec.CallsBetweenReplicas == v1.ReplicasDeny {
		spec.CallsBetweenReplicas = before.CallsBetweenReplicas
	}
	return intent.IsSameEncoded(&spec, before)
}

// checkPeers finds a service whose pods may newly call each other, which other apps and clients can cause.
func (f *finder) checkPeers(unit intent.Path) {
	before, after := f.old.Get(unit), f.next.Get(unit)
	if unit.Kind() != intent.KindService || before == nil || after == nil {
		return
	}
	if topology.PeerAccessOf(f.next, after).IsAllowed && !topology.PeerAccessOf(f.old, before).IsAllowed {
		f.add(unit, "its pods could call each other on all ports", f.namespacesOf(unit)...)
	}
}

// checkSharedHosts finds the protected services that would receive the outside requests which service, which may be nil, no longer
// takes. by is the changed document.
func (f *finder) checkSharedHosts(by intent.Path, service *intent.Object) {
	if service == nil || !service.ServiceSpec().IsExposed() {
		return
	}
	if after := f.next.Get(service.Path); after != nil && f.keepsExposure(service, after) {
		return
	}
	for _, host := range f.old.ExternalHosts(service) {
		claims := []string{host}
		for _, domain := range state.DomainsAbove(host) {
			claims = append(claims, "*."+domain)
		}
		for _, claim := range claims {
			for other := range f.next.Lookup(state.ByExternal, claim) {
				if other != service.Path {
					f.add(by, "another service would receive its outside requests", f.namespacesOf(other)...)
				}
			}
		}
	}
}

func (f *finder) keepsExposure(before, after *intent.Object) bool {
	was, now := before.ServiceSpec(), after.ServiceSpec()
	group := before.Path.Group()
	return was.PathPrefix() == now.PathPrefix() &&
		sets.New(f.next.ExternalHosts(after)...).HasAll(f.old.ExternalHosts(before)...) &&
		isSelectorWithin(topology.Placement(f.old, group, was.App), topology.Placement(f.next, group, now.App))
}

// checkResource judges a raw object, which is never harmless where it can have an effect. Only a tenant's grants keep it from
// reaching into other namespaces.
func (f *finder) checkResource(p intent.Path) {
	for _, st := range []*state.State{f.old, f.next} {
		switch o := st.Get(p); {
		case o == nil:
		case !f.isConfined || isMeshNamespace(st, st.ResourceNamespace(o)):
			f.add(p, "", "")
		default:
			f.add(p, "", f.onlyProtected(st.ResourceNamespace(o))...)
			if project := st.Get(p.Project()); project != nil { // the object may name the hosts of any granted namespace
				f.add(p, "", f.onlyProtected(project.ProjectSpec().Namespaces...)...)
			}
		}
	}
}

// isMeshNamespace reports whether namespace is Istio's root namespace or a gateway's, on any cluster.
func isMeshNamespace(st *state.State, namespace string) bool {
	for cluster := range st.List(intent.KindCluster, "") {
		spec := cluster.ClusterSpec()
		hasGateway := slices.ContainsFunc(spec.Gateways, func(g v1.Gateway) bool { return g.Namespace == namespace })
		if hasGateway || namespace == spec.RootNamespace() {
			return true
		}
	}
	return namespace == (&v1.ClusterSpec{}).RootNamespace()
}
