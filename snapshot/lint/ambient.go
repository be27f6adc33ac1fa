package lint

import (
	"cmp"
	"slices"

	security "istio.io/api/security/v1beta1"
	apitype "istio.io/api/type/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// ambientFailoverWarnings warns of callers that would fail over with sidecars, and don't in ambient mode.
func ambientFailoverWarnings(set *state.Set, inbound *intent.Object) []plan.Problem {
	reach := set.Reach(inbound)
	if scope := reach.Scope(); !set.MayUseAmbient() || scope == intent.ScopeDefault || scope == intent.ScopeCluster {
		return nil
	}
	clients := slices.Collect(set.List(intent.KindClient, inbound.Path))
	var called []intent.Path
	for _, cluster := range set.RecordsOf(set.ServerClusters(inbound)) {
		runsHere := func(c *intent.Object) bool {
			return set.IsAppOnCluster(intent.ClientGroup(c), c.Spec.(*intent.ClientSpec).App, cluster)
		}
		if plan.ServedPlane(set, inbound, cluster).HasZtunnel() && len(reach.ServersFor(cluster.Path)) > 1 && slices.ContainsFunc(clients, runsHere) {
			called = append(called, cluster.Path)
		}
	}
	if len(called) == 0 {
		return nil
	}
	return []plan.Problem{plan.NewProblem(inbound.Path, "on %s, clients reach only the instances on their own cluster, because of ambient mode: keep the service and its clients on sidecars if calls must fail over", set.DescribeClusters(called))}
}

// waypointRouteWarnings warns of routing rules that a waypoint follows only by an alpha feature.
func waypointRouteWarnings(set *state.Set, inbound *intent.Object) clusterWarner {
	inbounds := set.InboundsOfService(inbound)
	if !set.MayUseAmbient() || len(plan.RoutingRules(set, inbounds)) == 0 {
		return nil
	}
	const message = "its waypoint gets a VirtualService with subsets, which is alpha in Istio, because an HTTPRoute can't express the routing rules: " +
		"do without retries, faults, CORS, rewritten prefixes and splits of TCP, and give more specific matches a higher priority"
	return warnWhere(message, func(cluster *intent.Object) bool {
		return set.IsAppOnCluster(inbound.Path.Group(), inbound.Spec.(*intent.InboundSpec).App, cluster) &&
			plan.ServedPlane(set, inbound, cluster) == intent.Ambient && !generate.HasHTTPRoutes(diff.Generate(set, inbounds[0], cluster).Plan)
	})
}

// enforcementWarnings says where ambient mode lets other callers reach a service than sidecars would.
func enforcementWarnings(set *state.Set, inbound *intent.Object) clusterWarner {
	if !set.MayUseAmbient() {
		return nil
	}
	spec, group := inbound.Spec.(*intent.InboundSpec), inbound.Path.Group()
	return func(cluster *intent.Object) (out []string) {
		if !set.IsAppOnCluster(group, spec.App, cluster) {
			return nil
		}
		plane := set.DataPlane(group, spec.App, cluster)
		switch {
		case !spec.IsInMesh() && plane.HasZtunnel():
			return []string{"its NetworkPolicy blocks the tunnels of ztunnel: label its pods istio.io/dataplane-mode=none, and set dataPlane sidecar for app " + spec.App}
		case !spec.HasSidecar() && plan.NeedsL7(set, inbound) && plan.HasAmbientClient(set, inbound, cluster):
			return []string{"routing rules and traffic policy have no effect on ambient clients, because a service with management.sidecarProxy no gets no waypoint: remove that setting"}
		case plan.WaypointOf(set, inbound, cluster) == "":
			return nil
		case len(spec.JWT) > 0 && !intent.RestrictsCallers(inbound) && plane == intent.Ambient:
			out = append(out, "callers with sidecars or outside the mesh are refused, because only the waypoint checks tokens: move them to ambient mode")
		case len(spec.JWT) > 0 && !intent.RestrictsCallers(inbound) && plane == intent.Mixed:
			out = append(out, "nobody checks the tokens of calls that reach an ambient pod without the waypoint: set authorization to clients, or end the migration soon")
		}
		for other := range set.List(intent.KindInbound, group) {
			if maySharePods(spec, other.Spec.(*intent.InboundSpec)) && plan.WaypointOf(set, other, cluster) != "" {
				out = append(out, "pods that also have the label of inbound intent "+other.Path.Name()+" can be called by either service, and the waypoint applies only the policies of the one that is called: give both the same appLabel if there are such pods")
			}
		}
		t := resource.Types[resource.AuthorizationPolicy]
		for _, namespace := range []string{set.Namespace(group), plan.RootNamespace(cluster.Spec.(*intent.ClusterSpec))} {
			for o := range set.ResourcesIn(t.Group, t.Kind, namespace) {
				if r, violation := generate.Decode(plan.IstioResource(set, o)); violation == nil && o.Spec.(*intent.IstioResourceSpec).Clusters.Includes(cluster) && judgesPodsOf(r, spec) {
					out = append(out, "an AuthorizationPolicy among the Istio resources of namespace "+namespace+" "+seesWaypoint)
				}
			}
		}
		return out
	}
}

const seesWaypoint = "sees the waypoint instead of the caller, and so may let in or refuse everybody: declare clients instead, or use targetRefs"

// maySharePods reports whether two services with different labels may lead to the same port of a pod.
func maySharePods(a, b *intent.InboundSpec) bool {
	keyA, _ := intent.SplitLabel(a.AppLabel)
	keyB, _ := intent.SplitLabel(b.AppLabel)
	return keyA != keyB && slices.ContainsFunc(a.AllPorts(), func(x intent.ServicePort) bool {
		return slices.ContainsFunc(b.AllPorts(), func(y intent.ServicePort) bool { return x.PodPort() == y.PodPort() })
	})
}

// judgesPodsOf reports whether an object is an AuthorizationPolicy with rules that may select the pods of a service.
func judgesPodsOf(r *resource.Config, service *intent.InboundSpec) bool {
	policy, _ := r.Spec.(*security.AuthorizationPolicy)
	key, value := intent.SplitLabel(service.AppLabel)
	return len(policy.GetRules()) > 0 && len(policy.TargetRefs) == 0 && cmp.Or(policy.Selector.GetMatchLabels()[key], value) == value
}

// ownPolicyWarnings warns of a policy among the Istio resources that does not fit the waypoints of the services.
func ownPolicyWarnings(set *state.Set, unit *intent.Object) clusterWarner {
	if !set.MayUseAmbient() {
		return nil
	}
	r, violation := generate.Decode(plan.IstioResource(set, unit))
	if violation != nil || r.Type.ID != resource.AuthorizationPolicy && len(ambient.Targets(r.Spec)) == 0 {
		return nil
	}
	targets := func(name string) bool {
		return slices.ContainsFunc(ambient.Targets(r.Spec), func(t *apitype.PolicyTargetReference) bool { return t.Name == name })
	}
	return func(cluster *intent.Object) (out []string) {
		for _, path := range plan.ClusterUnits(set, cluster.Path) {
			spec, isInbound := set.Get(path).Spec.(*intent.InboundSpec)
			if !isInbound || r.Namespace != set.Namespace(path) && r.Namespace != plan.RootNamespace(cluster.Spec.(*intent.ClusterSpec)) {
				continue
			}
			switch hasWaypoint := plan.WaypointOf(set, set.Get(path), cluster) != ""; {
			case hasWaypoint && judgesPodsOf(r, spec):
				out = append(out, "at the pods of a service with a waypoint it "+seesWaypoint)
			case !targets(spec.ServiceName):
			case !hasWaypoint:
				out = append(out, "nothing enforces it, because service "+spec.ServiceName+" has no waypoint: give its inbound intent an access point or a routing rule")
			case !targets(naming.Object(set.InboundsOfService(set.Get(path))[0].Path, naming.Main)):
				out = append(out, "it does not apply to calls by the global name of service "+spec.ServiceName+": add the ServiceEntry of that name to its targetRefs")
			}
		}
		return out
	}
}

// limitationWarnings warns of an Istio resource that does not work for the ambient pods of its namespace.
func limitationWarnings(set *state.Set, unit *intent.Object) clusterWarner {
	if !set.MayUseAmbient() {
		return nil
	}
	r, violation := generate.Decode(plan.IstioResource(set, unit))
	if violation != nil {
		return nil
	}
	limitation := ambient.Limitation(r.Spec)
	if limitation == "" {
		return nil
	}
	return warnWhere(limitation, func(cluster *intent.Object) bool {
		record, groups := cluster.Spec.(*intent.ClusterSpec), set.GroupsInNamespace(r.Namespace, cluster.Path)
		isDefault := len(groups) == 0 && record.DataPlane.HasZtunnel()
		if r.Namespace == plan.RootNamespace(record) { // it applies to all namespaces
			groups = slices.Collect(set.SelectingCluster(cluster.Path))
		}
		return isDefault || slices.ContainsFunc(groups, func(g *intent.Object) bool { return plan.UsesAmbient(set, g, cluster) })
	})
}

// sidecarScopeWarnings warns of a group whose ambient pods know more than it asks for.
func sidecarScopeWarnings(set *state.Set, group *intent.Object) clusterWarner {
	if !set.MayUseAmbient() || !group.Spec.(*intent.GroupSpec).SidecarScope {
		return nil
	}
	return warnWhere("sidecarScope has no effect on ambient pods: turn it off when the last sidecar is gone", func(cluster *intent.Object) bool {
		return plan.UsesAmbient(set, group, cluster)
	})
}
