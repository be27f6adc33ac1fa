package generate

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	security "istio.io/api/security/v1beta1"
	apitype "istio.io/api/type/v1beta1"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addPeerAuthentications adds the policy that says whether the serving workload requires
// mutual TLS.
func addPeerAuthentications(p *servicePlan, out *output) {
	if !p.serves || !p.spec.HasSidecar() {
		return
	}
	if p.inRootNamespace() {
		out.problem(p.inbound.Path, "namespace %s is the root namespace of Istio on this cluster, where policies would match workloads of every namespace: it gets no PeerAuthentication, no RequestAuthentication and no AuthorizationPolicy", p.namespace)
		return
	}
	spec, origins := p.peerAuthentication(out)
	out.configs = append(out.configs, p.newConfig(resource.PeerAuthentication, p.namespace, p.inbound.Path, roleMain, spec, origins...))
}

// workload returns the selector of the serving pods.
func (p *servicePlan) workload() *apitype.WorkloadSelector {
	key, value := intent.SplitLabel(p.spec.AppLabel)
	return &apitype.WorkloadSelector{MatchLabels: map[string]string{key: value}}
}

// inRootNamespace reports whether the service runs in the root namespace of Istio on
// this cluster. Policies there apply to matching pods in all namespaces, so none is
// generated: it would affect other workloads.
func (p *servicePlan) inRootNamespace() bool { return p.namespace == rootNamespace(p.clusterSpec) }

// addRequestAuthentications adds the policy that says whose end-user tokens the serving
// workload accepts. It refuses a call with any other token. A call without a token
// passes: access points with users are what requires one.
func addRequestAuthentications(p *servicePlan, out *output) {
	if !p.serves || len(p.spec.JWT) == 0 || p.inRootNamespace() {
		return
	}
	spec := &security.RequestAuthentication{Selector: p.workload()}
	for _, j := range p.spec.JWT {
		spec.JwtRules = append(spec.JwtRules, &security.JWTRule{
			Issuer: j.Issuer, JwksUri: j.JWKSURI, Jwks: j.JWKS,
			Audiences: j.Audiences, ForwardOriginalToken: j.ForwardOriginalToken,
		})
	}
	out.configs = append(out.configs, p.newConfig(resource.RequestAuthentication, p.namespace, p.inbound.Path, roleMain, spec))
}

// Several inbounds of one namespace may select the same pods. Istio applies policies
// to pods, not to services: it adds up the AuthorizationPolicies of all these
// inbounds, and uses the oldest of their PeerAuthentications. So each inbound's
// AuthorizationPolicies are limited to its own ports, and all these inbounds have
// the same PeerAuthentication.

// overlappingInbounds lists the other inbounds that select the same pods on a cluster.
func overlappingInbounds(set *intent.Set, inbound *intent.Object, cluster intent.Path) []*intent.Object {
	var out []*intent.Object
	for other := range set.InboundsWithSamePods(inbound) {
		if slices.Contains(set.ServerClusters(other), cluster) {
			out = append(out, other)
		}
	}
	return out
}

// ownPorts returns the pods' ports that the service has.
func (p *servicePlan) ownPorts() []string { return targetPorts(p.ports) }

// foreignPorts returns the pods' ports that only other inbounds have.
func (p *servicePlan) foreignPorts() []string {
	var out []string
	for _, other := range p.overlapping {
		out = append(out, targetPorts(other.Spec.(*intent.InboundSpec).AllPorts())...)
	}
	own := p.ownPorts()
	return slices.DeleteFunc(sortedUnique(out), func(port string) bool { return slices.Contains(own, port) })
}

func targetPorts(ports []intent.ServicePort) []string {
	var out []string
	for _, port := range ports {
		out = append(out, strconv.Itoa(targetPort(port)))
	}
	return sortedUnique(out)
}

// restrictToOwnPorts takes the ports of other inbounds out of the scopes of a client. ALLOW
// applies to the service's own ports, and to ports that the access point names and
// no other inbound has. DENY applies to all ports except those of other inbounds.
// Without other inbounds on the same pods, the scopes stay as they are.
func (p *servicePlan) restrictToOwnPorts(action security.AuthorizationPolicy_Action, c *client, scopes []accessScope, out *output) []accessScope {
	foreign := p.foreignPorts()
	if len(p.overlapping) == 0 || action == security.AuthorizationPolicy_DENY && len(foreign) == 0 {
		return scopes
	}
	var kept []accessScope
	for _, s := range scopes {
		if len(s.to) == 0 {
			s.to = []*security.Rule_To{{Operation: &security.Operation{}}}
		}
		var to []*security.Rule_To
		for _, t := range s.to {
			if op := p.withoutPorts(foreign, action, t.Operation); op != nil {
				to = append(to, &security.Rule_To{Operation: op})
				continue
			}
			for _, other := range p.overlapping {
				if theirs := commonPorts(t.Operation.Ports, other); len(theirs) > 0 {
					out.problem(c.path, "its access points have no effect on ports %s of the pods, which belong to %s", strings.Join(theirs, ", "), other.Path)
				}
			}
		}
		if s.to = to; len(to) > 0 {
			kept = append(kept, s)
		}
	}
	return kept
}

// withoutPorts returns an operation without foreign ports, or nil when it names only
// foreign ones.
func (p *servicePlan) withoutPorts(foreign []string, action security.AuthorizationPolicy_Action, op *security.Operation) *security.Operation {
	kept := &security.Operation{Methods: op.Methods, Paths: op.Paths, Ports: op.Ports, NotPorts: op.NotPorts}
	switch {
	case len(op.Ports) > 0:
		kept.Ports = slices.DeleteFunc(slices.Clone(op.Ports), func(port string) bool { return slices.Contains(foreign, port) })
		if len(kept.Ports) == 0 {
			return nil
		}
	case action == security.AuthorizationPolicy_ALLOW:
		kept.Ports = p.ownPorts()
	default:
		kept.NotPorts = sortedUnique(slices.Concat(op.NotPorts, foreign))
	}
	return kept
}

// allowEverybody lets everybody call an open service when another inbound limits the
// callers of the same pods. Istio refuses every call that no policy allows as soon
// as one ALLOW policy exists. The ports of the other inbound are left to it.
func (p *servicePlan) allowEverybody(out *output) {
	var limited []intent.Path
	var theirs []string
	for _, other := range p.overlapping {
		if otherSpec := other.Spec.(*intent.InboundSpec); otherSpec.HasSidecar() && p.set.RestrictsCallers(other) {
			limited = append(limited, other.Path)
			theirs = append(theirs, targetPorts(otherSpec.AllPorts())...)
		}
	}
	ports := slices.DeleteFunc(p.ownPorts(), func(port string) bool { return slices.Contains(theirs, port) })
	if len(limited) == 0 || len(ports) == 0 {
		return
	}
	everybody := []*security.Rule{{To: authorizationOperations(nil, nil, ports, nil)}}
	out.configs = append(out.configs, p.authorizationPolicy(p.inbound.Path, roleAllow, security.AuthorizationPolicy_ALLOW, everybody, limited...))
}

// commonPorts returns the ports that another inbound has, too.
func commonPorts(ports []string, other *intent.Object) []string {
	theirs := targetPorts(other.Spec.(*intent.InboundSpec).AllPorts())
	return slices.DeleteFunc(slices.Clone(ports), func(port string) bool { return !slices.Contains(theirs, port) })
}

// peerAuthentication returns whether the serving pods require mutual TLS or also accept plain
// text. If the inbounds that select the pods differ, it has the ports that accept
// plain text. All these inbounds get the same result, so it does not matter whose
// policy Istio uses. A port requires mutual TLS if one of its inbounds does, or if
// no inbound has it. The origins are the inbounds with a sidecar.
func (p *servicePlan) peerAuthentication(out *output) (spec *security.PeerAuthentication, origins []intent.Path) {
	const strict, permissive = security.PeerAuthentication_MutualTLS_STRICT, security.PeerAuthentication_MutualTLS_PERMISSIVE
	closed, open := []string{}, []string{}
	for _, o := range append([]*intent.Object{p.inbound}, p.overlapping...) {
		otherSpec := o.Spec.(*intent.InboundSpec)
		if !otherSpec.HasSidecar() {
			continue
		}
		origins = append(origins, o.Path)
		if ports := targetPorts(otherSpec.AllPorts()); otherSpec.TLSMode() == intent.TLSMutual {
			closed = append(closed, ports...)
		} else {
			open = append(open, ports...)
		}
	}
	spec = &security.PeerAuthentication{Selector: p.workload(), Mtls: &security.PeerAuthentication_MutualTLS{Mode: strict}}
	if len(closed) == 0 {
		spec.Mtls.Mode = permissive
		return spec, origins
	}
	for _, port := range open {
		number, _ := strconv.Atoi(port) // written by targetPorts
		if !slices.Contains(closed, port) {
			if spec.PortLevelMtls == nil {
				spec.PortLevelMtls = map[uint32]*security.PeerAuthentication_MutualTLS{}
			}
			spec.PortLevelMtls[uint32(number)] = &security.PeerAuthentication_MutualTLS{Mode: permissive}
		} else if p.spec.TLSMode() != intent.TLSMutual && slices.Contains(p.ownPorts(), port) {
			out.problem(p.inbound.Path, "port %s of its pods requires mutual TLS, because another inbound intent with the same pods and port does", port)
		}
	}
	return spec, origins
}

// overlappingSelectorWarnings finds inbounds whose policies affect each other, because they
// select the same pods.
func overlappingSelectorWarnings(set *intent.Set, inbound *intent.Object) []resource.Problem {
	spec := inbound.Spec.(*intent.InboundSpec)
	servers := set.ServerClusters(inbound)
	var out []resource.Problem
	for other := range set.InboundsWithSamePods(inbound) {
		theirs := other.Spec.(*intent.InboundSpec)
		together := slices.ContainsFunc(set.ServerClusters(other), func(c intent.Path) bool { return slices.Contains(servers, c) })
		if !together || !spec.HasSidecar() || !theirs.HasSidecar() {
			continue
		}
		limits, limited := set.RestrictsCallers(inbound), set.RestrictsCallers(other)
		shared := commonPorts(targetPorts(spec.AllPorts()), other)
		if set.IsSameService(inbound, other) {
			if spec.TLSMode() == intent.TLSNone && !spec.ExternalSupport && theirs.TLSMode() == intent.TLSMutual && len(shared) > 0 {
				out = append(out, resource.NewProblem(inbound.Path, "management.tlsType %s has no effect on ports %s: %s describes the same service and requires mutual TLS there", intent.TLSNone, strings.Join(shared, ", "), other.Path))
			}
			continue
		}
		if !limited || len(shared) == 0 {
			continue
		}
		if limits {
			out = append(out, resource.NewProblem(inbound.Path, "%s has the same pods (namespace and appLabel) and ports %s: on these ports, a client of either may call both, and a DENY of either applies to both", other.Path, strings.Join(shared, ", ")))
		} else {
			out = append(out, resource.NewProblem(inbound.Path, "%s has the same pods (namespace and appLabel) and ports %s, and limits who may call: on these ports, the limit applies to this service, too", other.Path, strings.Join(shared, ", ")))
		}
	}
	return out
}

// enforcementWarnings says where ambient mode lets other callers reach a service than sidecars would.
func enforcementWarnings(set *intent.Set, inbound *intent.Object) []resource.Problem {
	if !set.MayUseAmbient() {
		return nil
	}
	spec, group := inbound.Spec.(*intent.InboundSpec), inbound.Path.Group()
	return warnByCluster(set, inbound, func(cluster *intent.Object) (out []string) {
		if !set.IsAppOnCluster(group, spec.App, cluster) {
			return nil
		}
		plane := set.DataPlane(group, spec.App, cluster)
		switch {
		case !spec.IsInMesh() && plane.HasZtunnel():
			return []string{"its NetworkPolicy blocks the tunnels of ztunnel: label its pods istio.io/dataplane-mode=none, and set dataPlane sidecar for app " + spec.App}
		case !spec.HasSidecar() && needsL7(set, inbound) && hasAmbientClient(set, inbound, cluster):
			return []string{"routing rules and traffic policy have no effect on ambient clients, because a service with management.sidecarProxy no gets no waypoint: remove that setting"}
		case waypointOf(set, inbound, cluster) == "":
			return nil
		case len(spec.JWT) > 0 && !set.RestrictsCallers(inbound) && plane == intent.Ambient:
			out = append(out, "callers with sidecars or outside the mesh are refused, because only the waypoint checks tokens: move them to ambient mode")
		case len(spec.JWT) > 0 && !set.RestrictsCallers(inbound) && plane == intent.Mixed:
			out = append(out, "nobody checks the tokens of calls that reach an ambient pod without the waypoint: declare its clients, or end the migration soon")
		}
		for other := range set.List(intent.KindInbound, group) {
			if maySharePods(spec, other.Spec.(*intent.InboundSpec)) && waypointOf(set, other, cluster) != "" {
				out = append(out, "pods that also have the label of inbound intent "+other.Path.Name()+" can be called by either service, and the waypoint applies only the policies of the one that is called: give both the same appLabel if there are such pods")
			}
		}
		t := resource.Types[resource.AuthorizationPolicy]
		for _, namespace := range []string{set.Namespace(group), rootNamespace(cluster.Spec.(*intent.ClusterSpec))} {
			for o := range set.ResourcesIn(t.Group, t.Kind, namespace) {
				if r, violation := readIstioResource(set, o); violation == nil && o.Spec.(*intent.IstioResourceSpec).Clusters.Includes(cluster) && judgesPodsOf(r, spec) {
					out = append(out, "an AuthorizationPolicy among the Istio resources of namespace "+namespace+" "+seesWaypoint)
				}
			}
		}
		return out
	})
}

const seesWaypoint = "sees the waypoint instead of the caller, and so may let in or refuse everybody: declare clients instead, or use targetRefs"

// maySharePods reports whether two services with different labels may lead to the same port of a pod.
func maySharePods(a, b *intent.InboundSpec) bool {
	keyA, _ := intent.SplitLabel(a.AppLabel)
	keyB, _ := intent.SplitLabel(b.AppLabel)
	return keyA != keyB && slices.ContainsFunc(a.AllPorts(), func(x intent.ServicePort) bool {
		return slices.ContainsFunc(b.AllPorts(), func(y intent.ServicePort) bool { return targetPort(x) == targetPort(y) })
	})
}

// judgesPodsOf reports whether an object is an AuthorizationPolicy with rules that may select the pods of a service.
func judgesPodsOf(r *resource.Config, service *intent.InboundSpec) bool {
	policy, _ := r.Spec.(*security.AuthorizationPolicy)
	key, value := intent.SplitLabel(service.AppLabel)
	return len(policy.GetRules()) > 0 && len(policy.TargetRefs) == 0 && cmp.Or(policy.Selector.GetMatchLabels()[key], value) == value
}

// ownPolicyWarnings warns of a policy among the Istio resources that does not fit the waypoints of the services.
func ownPolicyWarnings(set *intent.Set, unit *intent.Object) []resource.Problem {
	if !set.MayUseAmbient() {
		return nil
	}
	r, violation := readIstioResource(set, unit)
	if violation != nil || r.Type.ID != resource.AuthorizationPolicy && len(ambient.Targets(r.Spec)) == 0 {
		return nil
	}
	targets := func(name string) bool {
		return slices.ContainsFunc(ambient.Targets(r.Spec), func(t *apitype.PolicyTargetReference) bool { return t.Name == name })
	}
	return warnByCluster(set, unit, func(cluster *intent.Object) (out []string) {
		for _, path := range ClusterUnits(set, cluster.Path) {
			spec, isInbound := set.Get(path).Spec.(*intent.InboundSpec)
			if !isInbound || r.Namespace != set.Namespace(path) && r.Namespace != rootNamespace(cluster.Spec.(*intent.ClusterSpec)) {
				continue
			}
			switch hasWaypoint := waypointOf(set, set.Get(path), cluster) != ""; {
			case hasWaypoint && judgesPodsOf(r, spec):
				out = append(out, "at the pods of a service with a waypoint it "+seesWaypoint)
			case !targets(spec.ServiceName):
			case !hasWaypoint:
				out = append(out, "nothing enforces it, because service "+spec.ServiceName+" has no waypoint: give its inbound intent an access point or a routing rule")
			case !targets(objectName(set.InboundsOfService(set.Get(path))[0].Path, roleMain)):
				out = append(out, "it does not apply to calls by the global name of service "+spec.ServiceName+": add the ServiceEntry of that name to its targetRefs")
			}
		}
		return out
	})
}
