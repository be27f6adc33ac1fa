package generate

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"
	apitype "istio.io/api/type/v1beta1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A group has one waypoint on a cluster, if any of its intents needs more there than ztunnel can do. Only
// the services of these intents use it.
//
// Policies are first generated as for sidecars, see [SidecarPolicies]. The waypoint gets a translation of
// those, and the pods keep what callers need who don't pass it.

// waypointOf returns the name of the waypoint that an inbound or an outbound needs on a cluster, or "".
func waypointOf(set *intent.Set, unit, cluster *intent.Object) string {
	group, isNeeded := unit.Path.Group(), false
	switch spec := unit.Spec.(type) {
	case *intent.InboundSpec:
		isNeeded = servedPlane(set, unit, cluster).HasZtunnel() && set.IsAppOnCluster(group, spec.App, cluster) &&
			slices.ContainsFunc(append(overlappingInbounds(set, unit, cluster.Path), unit), func(o *intent.Object) bool { return needsL7(set, o) })
	case *intent.OutboundSpec:
		if set.MayUseAmbient() && set.IsAppOnCluster(group, spec.App, cluster) {
			return newExternalService(set, outbound{unit, spec}, cluster).waypoint
		}
	}
	if !isNeeded {
		return ""
	}
	return objectName(group, roleWaypoint)
}

// needsL7 reports whether an inbound asks for anything that only Envoy can do.
func needsL7(set *intent.Set, inbound *intent.Object) bool {
	spec := inbound.Spec.(*intent.InboundSpec)
	if t := spec.TrafficPolicy; len(spec.JWT) > 0 || spec.TLSMode() == intent.TLSSimple || t != nil && (t.LoadBalancing != nil || t.CircuitBreaking != nil) {
		return true
	}
	for range set.RoutingRules(inbound.Path) {
		return true
	}
	for o := range set.List(intent.KindAccessPoint, inbound.Path) {
		if isL7(o.Spec.(*intent.AccessPointSpec), spec) {
			return set.RestrictsCallers(inbound)
		}
	}
	return false
}

// isL7 reports whether ztunnel can't enforce an access point of a service.
func isL7(ap *intent.AccessPointSpec, service *intent.InboundSpec) bool {
	methods, paths := httpLimits(ap)
	return service.IsHTTP() && len(methods)+len(paths)+len(ap.Users) > 0 ||
		slices.ContainsFunc(ap.When, func(c intent.Condition) bool { return !ambient.IsL4Condition(c.Key) })
}

// addWaypoint adds the waypoint of a group, if it needs one.
func addWaypoint(set *intent.Set, group, cluster *intent.Object, out *output) {
	if !set.MayUseAmbient() {
		return
	}
	name, origins := objectName(group.Path, roleWaypoint), []intent.Path{group.Path}
	if slices.ContainsFunc(unitsAt(set, group.Path), func(unit *intent.Object) bool { return waypointOf(set, unit, cluster) == name }) {
		out.configs = append(out.configs, resource.Config{
			Type: resource.Types[resource.KubernetesGateway], Namespace: set.Namespace(group.Path), Name: name,
			Labels: labelsFor(nil), Annotations: annotationsFor(origins, map[string]string{ambient.ServiceAccountAnnotation: name}),
			Revision: revisionOf(cluster), CreatedAt: group.Metadata.CreatedAt, Spec: ambient.Waypoint(), Origins: origins,
		})
	}
}

// addWaypointGroups adds the groups of affected units that start or cease to need a waypoint somewhere.
func (a *affectedUnits) addWaypointGroups(old, next *intent.Set) {
	if !old.MayUseAmbient() && !next.MayUseAmbient() {
		return
	}
	waypoints := func(set *intent.Set, path intent.Path) map[intent.Path]string {
		out := map[intent.Path]string{}
		if unit := set.Get(path); unit != nil {
			for _, cluster := range UnitClusters(set, unit) {
				if name := waypointOf(set, unit, set.Get(cluster)); name != "" {
					out[cluster] = name
				}
			}
		}
		return out
	}
	for _, unit := range slices.Collect(maps.Keys(a.units)) {
		if !a.units[unit.Group()] && !maps.Equal(waypoints(old, unit), waypoints(next, unit)) {
			a.add(unit.Group())
		}
	}
}

// waypointPrincipal returns the identity that the waypoint of an inbound in the service's namespace has.
func (p *servicePlan) waypointPrincipal(inbound *intent.Object) string {
	return p.clusterSpec.TrustDomain + "/ns/" + p.namespace + "/sa/" + objectName(inbound.Path.Group(), roleWaypoint)
}

// podInbounds returns all inbounds that select the service's pods on this cluster.
func (p *servicePlan) podInbounds() []*intent.Object {
	return append([]*intent.Object{p.inbound}, p.overlapping...)
}

// checksTokens reports whether calls to the pods must have their tokens checked.
func (p *servicePlan) checksTokens() bool {
	return slices.ContainsFunc(p.podInbounds(), func(o *intent.Object) bool { return len(o.Spec.(*intent.InboundSpec).JWT) > 0 })
}

// ingressUsesWaypoint reports whether ingress gateways call the waypoint. They route by themselves, so
// they need it for tokens only.
func (p *servicePlan) ingressUsesWaypoint() bool { return p.ambient.waypoint != "" && p.checksTokens() }

// waypointTargets returns the Service, and the ServiceEntry of the global name.
func (p *servicePlan) waypointTargets() []*apitype.PolicyTargetReference {
	out := []*apitype.PolicyTargetReference{ambient.Target(resource.Service, p.spec.ServiceName)}
	if !p.hasKubernetesHost() {
		out = append(out, ambient.Target(resource.ServiceEntry, objectName(p.inbound.Path, roleMain)))
	}
	return out
}

// SidecarPolicies returns the AuthorizationPolicies and the RequestAuthentication of an inbound on a cluster,
// as sidecars would get them. Other data planes enforce the same.
func SidecarPolicies(set *intent.Set, inbound, cluster *intent.Object) []resource.Config {
	var out output
	p := newServicePlan(set, inbound, cluster, &out).ofInbound()
	if !p.spec.IsInMesh() {
		return nil
	}
	addRequestAuthentications(p, &out)
	addAuthorizationPolicies(p, &out)
	if x := p.newIngressExposure(&out); x != nil {
		p.addIngressAuthorization(x, &out)
	}
	return out.configs
}

// addWaypointPolicies gives the waypoint the policies of all inbounds of the pods, as a sidecar has them.
// Otherwise an open service would be a way around a closed one with the same pods.
func (p *servicePlan) addWaypointPolicies(out *output) {
	ports := ambient.ServicePorts{}
	for _, port := range p.ports {
		target := strconv.Itoa(targetPort(port))
		ports[target] = append(ports[target], strconv.Itoa(port.Port))
	}
	for _, in := range p.podInbounds() {
		for _, c := range SidecarPolicies(p.set, in, p.cluster) {
			switch spec := c.Spec.(type) {
			case *security.RequestAuthentication:
				spec.Selector, spec.TargetRefs = nil, p.waypointTargets()
			case *security.AuthorizationPolicy:
				if spec = ambient.AtWaypoint(spec, p.waypointTargets(), ports); spec == nil {
					continue
				}
				c.Spec = spec
			}
			policy := p.newConfig(c.Type.ID, p.namespace, p.inbound.Path, roleWaypoint, c.Spec, c.Origins...)
			policy.Name = c.Name[:len(c.Name)-hashLength] + nameHash(p.inbound.Path, objectRole(c.Name))
			out.configs = append(out.configs, policy)
		}
	}
}

// lockPods changes the policies that an inbound has for its pods, so that nobody goes around the waypoint.
// While some pods have sidecars it keeps them all, in a form in which ztunnel refuses the calls that it can't judge.
func lockPods(p *servicePlan, out *output) {
	if p.ambient.waypoint == "" || p.inRootNamespace() {
		return
	}
	var waypoints []string
	for _, in := range p.podInbounds() {
		waypoints = append(waypoints, p.waypointPrincipal(in))
	}
	waypoints = sortedUnique(waypoints)
	if p.ambient.plane == intent.Ambient {
		p.dropSidecarPolicies(out)
	}
	for i, c := range out.configs {
		spec, _ := c.Spec.(*security.AuthorizationPolicy)
		switch isDeny := spec.GetAction() == security.AuthorizationPolicy_DENY; {
		case spec.GetSelector() == nil:
		case isDeny && p.ambient.plane == intent.Ambient: // it stays, because the ALLOW policy that it limits may be deleted later
			out.configs[i].Spec = ambient.Except(ambient.WithoutL7(spec), waypoints) // the client may be their whole namespace
		case isDeny:
			out.configs[i].Spec = ambient.Except(ambient.WithPorts(spec), waypoints)
		case p.ambient.plane == intent.Mixed && (p.checksTokens() || p.deniesByL7Condition() && p.isClientPolicy(c.Name)):
			out.configs[i].Spec = ambient.ForSidecarsOnly(spec)
		}
	}
	action, source := security.AuthorizationPolicy_ALLOW, &security.Source{Principals: []string{p.waypointPrincipal(p.inbound)}}
	if !p.hasRestrictedPods() {
		if !p.checksTokens() || p.ambient.plane != intent.Ambient {
			return // the waypoint only routes
		}
		action, source = security.AuthorizationPolicy_DENY, &security.Source{NotPrincipals: waypoints} // other ports stay open
	}
	rule := &security.Rule{From: []*security.Rule_From{{Source: source}}, To: authorizationOperations(nil, nil, p.ownPorts(), nil)}
	out.configs = append(out.configs, p.authorizationPolicy(p.inbound.Path, roleWaypoint, action, []*security.Rule{rule}))
}

// deniesByL7Condition reports whether the pods have a DENY rule that ztunnel never matches.
func (p *servicePlan) deniesByL7Condition() bool {
	return p.hasAccessPoint(func(ap *intent.AccessPointSpec) bool {
		return ap.Action != intent.Allow && slices.ContainsFunc(ap.When, func(c intent.Condition) bool { return !ambient.IsL4Condition(c.Key) })
	})
}

// hasAccessPoint reports whether any inbound of the pods has such an access point.
func (p *servicePlan) hasAccessPoint(is func(*intent.AccessPointSpec) bool) bool {
	for _, in := range p.podInbounds() {
		for o := range p.set.List(intent.KindAccessPoint, in.Path) {
			if is(o.Spec.(*intent.AccessPointSpec)) {
				return true
			}
		}
	}
	return false
}

func (p *servicePlan) isClientPolicy(name string) bool {
	return slices.ContainsFunc(p.clients, func(c client) bool { return objectName(c.path, roleAllow) == name })
}

// hasRestrictedPods reports whether the pods have an ALLOW policy, and so refuse whom none allows.
func (p *servicePlan) hasRestrictedPods() bool {
	return slices.ContainsFunc(p.podInbounds(), func(o *intent.Object) bool {
		return o.Spec.(*intent.InboundSpec).HasSidecar() && p.set.RestrictsCallers(o)
	})
}

// dropSidecarPolicies removes what lets callers in without the waypoint, except for those who can't use one
// and whom ztunnel can judge: sidecars, ingress gateways, and callers outside the mesh.
func (p *servicePlan) dropSidecarPolicies(out *output) {
	usesWaypoint := map[string]bool{} // by the name of a client's ALLOW policy
	for _, c := range p.clients {
		isDirect := len(c.spec.CIDRs) > 0 || c.runsHere && p.planeOf(&c).HasSidecars()
		if isDirect && p.needsWaypointFor(&c) {
			out.problem(c.path, "its calls from sidecars and from outside the mesh are refused, because they don't pass the waypoint that checks requests: move app %s to ambient first, and keep app %s on sidecars until then", c.spec.App, p.spec.App)
		}
		usesWaypoint[objectName(c.path, roleAllow)] = !isDirect || p.needsWaypointFor(&c)
	}
	out.configs = slices.DeleteFunc(out.configs, func(c resource.Config) bool {
		switch spec := c.Spec.(type) {
		case *security.RequestAuthentication:
			return spec.Selector != nil
		case *security.AuthorizationPolicy:
			return spec.Selector != nil && spec.Action == security.AuthorizationPolicy_ALLOW && (usesWaypoint[c.Name] || p.checksTokens())
		}
		return false
	})
}

// needsWaypointFor reports whether ztunnel alone can't judge the calls of a client.
func (p *servicePlan) needsWaypointFor(c *client) bool {
	return p.checksTokens() || p.set.RestrictsCallers(p.set.Get(c.path.Inbound())) && slices.ContainsFunc(c.accessPoints, func(ap accessPoint) bool { return isL7(ap.spec, p.spec) })
}

// addWaypointRoutes adds HTTPRoutes or a VirtualService, never both. While some pods have sidecars it is
// the VirtualService that these have had before.
func (p *servicePlan) addWaypointRoutes(out *output) {
	if len(p.rules) == 0 || p.ambient.plane == intent.Ambient && p.addHTTPRoutes(out) {
		return
	}
	hosts := slices.Compact([]string{p.kubernetesHost(), p.host})
	var from []callerLocation
	for _, c := range append(callerNamespaces(p.clients), callerNamespace{}) {
		from = append(from, callerLocation{host: hosts[0], namespace: c.namespace, isShared: true})
	}
	if spec := p.virtualService(hosts, from, &output{}); spec != nil {
		out.configs = append(out.configs, p.newConfig(resource.VirtualService, p.namespace, p.inbound.Path, roleService, spec, p.rulePaths()...))
	}
}

// addHTTPRoutes adds an HTTPRoute for each port, and a Service for each version. It adds nothing, and
// returns false, if they would not route as the rules say.
func (p *servicePlan) addHTTPRoutes(out *output) bool {
	var added output
	t := &kubernetes.Translation{
		Istio: p.clusterSpec.Istio, Namespace: p.namespace, Domain: "." + p.namespace + ".svc." + p.clusterSpec.ClusterDomain,
		IsForWaypoint: true, Versions: map[string]string{},
	}
	for _, subset := range p.serviceSubsets() {
		service := p.newConfig(resource.Service, p.namespace, p.inbound.Path, objectRole("to-"+subset.Name), p.versionService(subset), p.rulePaths()...)
		service.Labels[ambient.UseWaypointLabel], t.Versions[subset.Name] = ambient.NoWaypoint, service.Name
		rule := &networking.DestinationRule{Host: service.Name + t.Domain, TrafficPolicy: p.podTrafficPolicy()}
		added.configs = append(added.configs, service, p.newConfig(resource.DestinationRule, p.namespace, p.inbound.Path, objectRole("to-"+subset.Name), rule, p.rulePaths()...))
	}
	for _, port := range p.ports {
		if port.Protocol.IsHTTP() { // like an ingress gateway, a waypoint does not route by client
			route := ambient.Route(p.waypointTargets(), port.Port, t.HTTPRules(p.httpRoutes(p.ingressLocation(), port, &output{})))
			added.configs = append(added.configs, p.newConfig(resource.HTTPRoute, p.namespace, p.inbound.Path, objectRole(strconv.Itoa(port.Port)), route, p.rulePaths()...))
		} else if p.connectionRule() != nil {
			return false
		}
	}
	if !t.Lossy {
		out.configs = append(out.configs, added.configs...)
	}
	return !t.Lossy
}

// versionService returns a Service for the pods of one version: the Gateway API has no subsets.
func (p *servicePlan) versionService(subset *networking.Subset) proto.Message {
	spec := corev1.ServiceSpec{Selector: map[string]string{}}
	maps.Copy(spec.Selector, subset.Labels)
	maps.Copy(spec.Selector, p.workload().MatchLabels) // last, so that a version can't lead to other pods
	for _, port := range p.ports {
		if port.Protocol.IsHTTP() {
			spec.Ports = append(spec.Ports, corev1.ServicePort{
				Name: intent.PortName(port.Protocol, port.Port), Protocol: corev1.ProtocolTCP, Port: int32(port.Port), TargetPort: intstr.FromInt(targetPort(port)),
			})
		}
	}
	return kubernetes.NewSpec(&corev1.Service{Spec: spec})
}

// planWaypoint decides how the calls of ambient pods leave the cluster. ztunnel can neither open TLS nor
// call an egress gateway: the waypoint does the first, and stands for the second.
func (e *externalService) planWaypoint(set *intent.Set) {
	hasSidecars, hasZtunnel := false, false
	for _, o := range e.outbounds {
		plane := set.DataPlane(o.Path.Group(), o.spec.App, e.cluster)
		hasSidecars, hasZtunnel = hasSidecars || plane.HasSidecars(), hasZtunnel || plane.HasZtunnel()
	}
	if !hasZtunnel || !slices.ContainsFunc(e.outbounds, func(o outbound) bool { return o.spec.EgressGateway || o.spec.OriginatesTLS() }) {
		return
	}
	if e.strandsAmbient = hasSidecars && e.outbounds[0].spec.EgressGateway; e.strandsAmbient {
		return
	}
	e.waypoint = objectName(e.outbounds[0].Path.Group(), roleWaypoint)
	for i, o := range e.outbounds {
		direct := *o.spec
		direct.EgressGateway, e.outbounds[i].spec = false, &direct
	}
}

// addEgressWaypoint has the waypoint call the service, with the credentials of the outbounds. It limits who
// may call, because ztunnel shows the service to all namespaces.
func (e *externalService) addEgressWaypoint(set *intent.Set, out *output) {
	first := &e.outbounds[0]
	policy := &security.AuthorizationPolicy{TargetRefs: []*apitype.PolicyTargetReference{ambient.Target(resource.ServiceEntry, objectName(first.Path, roleMain))}}
	for _, o := range e.outbounds {
		account := "*"
		if o.spec.HasCredentials() {
			if account = serviceAccountOf(set, o.Path.Group(), o.spec.App); account == "" {
				out.problem(o.Path, "calls of ambient pods are refused, because the waypoint can't tell by a label who may use the credentials: add app %s to the serviceAccounts of its group", o.spec.App)
				continue
			}
		}
		source := &security.Source{Principals: []string{e.clusterSpec.TrustDomain + "/ns/" + e.namespace + "/sa/" + account}}
		policy.Rules = append(policy.Rules, &security.Rule{From: []*security.Rule_From{{Source: source}}, To: authorizationOperations(nil, nil, []string{strconv.Itoa(o.spec.Port)}, nil)})
	}
	out.configs = append(out.configs, e.newConfig(resource.AuthorizationPolicy, e.namespace, first, roleWaypoint, policy, e.outbounds...))
	if e.hasCredentials() {
		// A sidecar that followed the waypoint's rule would get no Secret, and send plain text. It follows
		// the oldest rule that selects it, so this one is younger than those with credentials.
		rule := e.newConfig(resource.DestinationRule, e.namespace, first, roleSidecars, e.tlsOriginationRule(sidecarLabel), e.outbounds...)
		youngest := slices.MaxFunc(e.outbounds, func(a, b outbound) int { return a.Metadata.CreatedAt.Compare(b.Metadata.CreatedAt) })
		rule.CreatedAt = youngest.Metadata.CreatedAt.Add(time.Second)
		out.configs = append(out.configs, rule)
	}
}

// sidecarLabel is on every pod into which Istio has injected a sidecar.
const sidecarLabel = "security.istio.io/tlsMode=istio"
