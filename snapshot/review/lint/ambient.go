package lint

import (
	"slices"

	security "istio.io/api/security/v1beta1"
	apitype "istio.io/api/type/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// ambientFailoverWarnings warns of callers that would fail over with sidecars, and don't in ambient mode.
func ambientFailoverWarnings(st *state.State, service *intent.Object) []plan.Problem {
	visibility := topology.VisibilityOf(st, service)
	if scope := visibility.Scope(); !st.MayUseAmbient() || scope == v1.ScopeDefault || scope == v1.ScopeCluster {
		return nil
	}

	clients := slices.Collect(st.List(intent.KindClient, service.Path))
	var called []intent.Path
	for _, cluster := range st.RecordsOf(topology.ServerClusters(st, service)) {
		runsHere := func(c *intent.Object) bool {
			return topology.IsAppOnCluster(st, intent.ClientGroup(c), c.ClientSpec().App, cluster)
		}
		lacksFailover := plan.ServedPlane(st, service, cluster).HasZtunnel() && len(visibility.BalancedServersFor(cluster.Path)) > 1
		if lacksFailover && slices.ContainsFunc(clients, runsHere) {
			called = append(called, cluster.Path)
		}
	}
	if len(called) == 0 {
		return nil
	}
	return []plan.Problem{
		plan.NewProblem(warning.AmbientFailoverUnsupported, service.Path,
			"on %s, clients reach only the instances in their own cluster, because of ambient mode: use sidecars for the service and its clients if calls must fail over",
			topology.DescribeClusters(st, called)).CausedBy(called[0]),
	}
}

// remoteCallerWarnings warns about a service that is migrating to ambient mode while other clusters call it.
func remoteCallerWarnings(st *state.State, service *intent.Object) clusterWarner {
	if !st.MayUseAmbient() {
		return nil
	}
	group := service.Path.Group()
	app := service.ServiceSpec().App
	message := "clients or ingress gateways in other clusters can call only the pods that have sidecars, so their calls fail as the pods move to ambient mode: " +
		"set dataPlane to sidecar for app " + app + ", or run the service in its callers' clusters"
	return warnWhere(warning.AmbientRemoteCallsUnsupported, message, func(cluster *intent.Object) bool {
		if !topology.IsAppOnCluster(st, group, app, cluster) || topology.DataPlane(st, group, app, cluster) != v1.Mixed {
			return false
		}
		s := diff.Generate(st, topology.IntentsOfService(st, service)[0], cluster).Plan.Service
		return s != nil && s.EastWestGateway != nil
	})
}

// isServedByZtunnel reports whether a service has ambient pods or clients in any of its clusters.
func isServedByZtunnel(st *state.State, service *intent.Object) bool {
	return st.MayUseAmbient() && slices.ContainsFunc(st.RecordsOf(topology.ServerClusters(st, service)), func(cluster *intent.Object) bool {
		return plan.ServedPlane(st, service, cluster).HasZtunnel()
	})
}

// enforcementWarnings warns about clusters where ambient mode admits different callers to service than sidecars
// would.
func enforcementWarnings(st *state.State, service *intent.Object) clusterWarner {
	if !st.MayUseAmbient() {
		return nil
	}
	spec := service.ServiceSpec()
	group := service.Path.Group()
	return func(cluster *intent.Object) (out []clusterWarning) {
		if !topology.IsAppOnCluster(st, group, spec.App, cluster) {
			return nil
		}
		if !plan.HasKnownPodPorts(spec) && plan.ServedPlane(st, service, cluster).HasZtunnel() { // caused by a change to the cluster record
			out = append(out, clusterWarning{warning.TargetPortUnknown, plan.AmbientNeedsTargetPort})
		}

		plane := topology.DataPlane(st, group, spec.App, cluster)
		switch {
		case !spec.IsInMesh() && plane.HasZtunnel():
			return []clusterWarning{
				{
					warning.ZtunnelBlocked,
					"the service's NetworkPolicy blocks ztunnel's tunnels: label the pods istio.io/dataplane-mode=none, and set dataPlane: sidecar for app " +
						spec.App,
				},
			}
		case !spec.HasSidecar() && plan.NeedsL7(st, service) && plan.HasAmbientClient(st, service, cluster):
			return []clusterWarning{{warning.WaypointMissing, "routes and the traffic policy have no effect on ambient clients, because a service with mesh: no-proxy has no waypoint: remove that setting"}}
		case plan.WaypointOf(st, service, cluster) == "":
			return out
		case len(spec.JWT) > 0 && !intent.RestrictsCallers(service) && plane == v1.Ambient:
			out = append(out, clusterWarning{warning.WaypointRequired, "callers with sidecars or outside the mesh are refused, because only the waypoint checks tokens: move them to ambient mode"})
		case len(spec.JWT) > 0 && !intent.RestrictsCallers(service) && plane == v1.Mixed:
			out = append(out, clusterWarning{warning.WaypointTokenBypass, "tokens are not validated for calls that reach an ambient pod without passing the waypoint: set authorization to clients, or finish the migration soon"})
		}

		for other := range st.List(intent.KindService, group) {
			if maySharePods(st, service, other) && plan.WaypointOf(st, other, cluster) != "" {
				out = append(out, clusterWarning{warning.WaypointPodsShared, "pods that also match the labels of service " + other.Path.Name() + " can be called through either service, and the waypoint applies only the called service's policies: if such pods exist, use the same labels for both services"})
			}
		}

		t := resource.Types[resource.AuthorizationPolicy]
		for _, namespace := range []string{st.Namespace(group), cluster.ClusterSpec().RootNamespace()} {
			for o := range topology.ResourcesIn(st, t.Group, t.Kind, namespace) {
				r, violation := generate.Decode(plan.IstioResource(st, o))
				isDelivered := violation == nil && o.IstioResourceSpec().Clusters.Includes(cluster)
				if isDelivered && appliesToPods(r, st.PodLabels(service)) {
					out = append(out, clusterWarning{
						warning.WaypointHidesCaller,
						"an IstioResource with an AuthorizationPolicy in namespace " + namespace + " " + seesWaypoint,
					})
				}
			}
		}
		return out
	}
}

const seesWaypoint = "sees the waypoint's identity instead of the caller's, so it may allow or refuse all callers: declare clients instead, or use targetRefs"

// maySharePods reports whether a and b have different labels but may route to the same port of the same pod.
func maySharePods(st *state.State, a, b *intent.Object) bool {
	ours, theirs := st.PodLabels(a), st.PodLabels(b)
	if ours == theirs {
		return false
	}
	return intent.AreCompatibleLabels(plan.Labels(ours), plan.Labels(theirs)) && intent.HaveCommonPort(a, b)
}

// appliesToPods reports whether r is an AuthorizationPolicy that has rules and may select pods with the given
// labels.
func appliesToPods(r *resource.Config, labels string) bool {
	policy, _ := r.Spec.(*security.AuthorizationPolicy)
	hasRulesForPods := len(policy.GetRules()) > 0 && len(policy.TargetRefs) == 0
	return hasRulesForPods && intent.AreCompatibleLabels(policy.Selector.GetMatchLabels(), plan.Labels(labels))
}

// ownPolicyWarnings warns about a policy in an IstioResource that does not work as expected with the services'
// waypoints.
func ownPolicyWarnings(st *state.State, unit *intent.Object) clusterWarner {
	if !st.MayUseAmbient() {
		return nil
	}
	r, violation := generate.Decode(plan.IstioResource(st, unit))
	if violation != nil || (r.Type.ID != resource.AuthorizationPolicy && len(ambient.Targets(r.Spec)) == 0) {
		return nil
	}

	targets := func(name string) bool {
		return slices.ContainsFunc(ambient.Targets(r.Spec), func(t *apitype.PolicyTargetReference) bool { return t.Name == name })
	}
	return func(cluster *intent.Object) (out []clusterWarning) {
		for _, path := range plan.ClusterUnits(st, cluster.Path) {
			spec, isService := st.Get(path).Spec.(*v1.ServiceSpec)
			if !isService {
				continue
			}
			if r.Namespace != st.Namespace(path) && r.Namespace != cluster.ClusterSpec().RootNamespace() {
				continue
			}

			switch hasWaypoint := plan.WaypointOf(st, st.Get(path), cluster) != ""; {
			case hasWaypoint && appliesToPods(r, st.PodLabels(st.Get(path))):
				out = append(out, clusterWarning{
					warning.WaypointHidesCaller,
					"on the pods of a service with a waypoint, this policy " + seesWaypoint,
				})
			case !targets(spec.ServiceName):
			case !hasWaypoint:
				out = append(out, clusterWarning{warning.WaypointMissing, "this policy is not enforced, because service " + spec.ServiceName + " has no waypoint: add a route, or a client with allow rules, to the service"})
			case !targets(naming.Object(topology.IntentsOfService(st, st.Get(path))[0].Path, naming.Main)):
				out = append(out, clusterWarning{
					warning.WaypointNameBypass,
					"this policy does not apply to calls that use the global name of service " +
						spec.ServiceName + ": add the global name's ServiceEntry to targetRefs",
				})
			}
		}
		return out
	}
}

// limitationWarnings warns of an Istio resource that does not work for the ambient pods of its namespace.
func limitationWarnings(st *state.State, unit *intent.Object) clusterWarner {
	if !st.MayUseAmbient() {
		return nil
	}
	r, violation := generate.Decode(plan.IstioResource(st, unit))
	if violation != nil {
		return nil
	}
	limitation := ambient.Limitation(r.Spec)
	if limitation == "" {
		return nil
	}
	return warnWhere(warning.AmbientResourceUnsupported, limitation, func(cluster *intent.Object) bool {
		record := cluster.ClusterSpec()
		groups := topology.GroupsInNamespace(st, r.Namespace, cluster.Path)
		isDefault := len(groups) == 0 && record.DataPlane.HasZtunnel()
		if r.Namespace == record.RootNamespace() { // it applies to all namespaces
			groups = slices.Collect(topology.SelectingCluster(st, cluster.Path))
		}
		return isDefault || slices.ContainsFunc(groups, func(g *intent.Object) bool { return plan.UsesAmbient(st, g, cluster) })
	})
}

// sidecarScopeWarnings warns about a group that sets sidecarScope but has ambient pods, which ignore the
// setting.
func sidecarScopeWarnings(st *state.State, group *intent.Object) clusterWarner {
	if !st.MayUseAmbient() || !group.GroupSpec().SidecarScope {
		return nil
	}
	return warnWhere(warning.SidecarScopeIgnored, "sidecarScope has no effect on ambient pods: turn it off when the last sidecar is gone",
		func(cluster *intent.Object) bool {
			return plan.UsesAmbient(st, group, cluster)
		})
}
