package generate

import (
	"maps"
	"strconv"

	"google.golang.org/protobuf/proto"
	security "istio.io/api/security/v1beta1"
	apitype "istio.io/api/type/v1beta1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addWaypointGateway adds the Gateway that makes istiod deploy a group's waypoint.
func addWaypointGateway(g *plan.Group, out output) {
	gateway := out.addNamed(resource.KubernetesGateway, g.Namespace, g.Waypoint, ambient.Waypoint())
	gateway.Annotations[ambient.ServiceAccountAnnotation] = g.Waypoint
}

// waypointTargets returns references to the Service and to the global name's ServiceEntry.
func waypointTargets(s *plan.Service) []*apitype.PolicyTargetReference {
	out := []*apitype.PolicyTargetReference{ambient.Target(resource.Service, s.Name)}
	if !s.HasKubernetesHost() {
		out = append(out, ambient.Target(resource.ServiceEntry, naming.Object(s.Path, roleMain)))
	}
	return out
}

// addWaypointPolicies renders the access rules for a service's waypoint; see [plan.Waypoint]. Several services
// may select the same pods, so each service gets its own copies of the pods' policies.
func addWaypointPolicies(s *plan.Service, out output) {
	for _, access := range s.Ambient.Waypoint.Access {
		if len(access.JWT) > 0 {
			spec := &security.RequestAuthentication{TargetRefs: waypointTargets(s), JwtRules: jwtRules(access, out)}
			out.addNamed(resource.RequestAuthentication, s.Namespace,
				naming.Copy(naming.Object(access.Service, roleMain), s.Path), spec, access.Service)
		}
		for _, p := range renderPolicies(access, out.cluster.TrustDomain, v1.Allow) {
			p.spec.TargetRefs = waypointTargets(s)
			p.annotate(out.addNamed(resource.AuthorizationPolicy, s.Namespace, naming.Copy(p.name, s.Path), p.spec,
				append(p.origins, access.Service)...))
		}
	}
}

// addWaypointRoutes adds either HTTPRoutes or a VirtualService, never both. While some pods still have
// sidecars, it adds the same VirtualService that those sidecars already use.
func addWaypointRoutes(s *plan.Service, out output) {
	w := &s.Ambient.Waypoint
	rules, ok := waypointRules(s, out.cluster)
	if !ok {
		if w.Routes != nil {
			out.add(resource.VirtualService, s.Namespace, roleService, virtualService(w.Routes), s.RoutingRules...)
		}
		return
	}
	for _, subset := range s.Subsets {
		if subset.IsForGateway {
			continue
		}
		service := out.add(resource.Service, s.Namespace, versionRole(subset), versionService(s, subset), s.RoutingRules...)
		service.Labels[ambient.UseWaypointLabel] = ambient.NoWaypoint
		out.add(resource.DestinationRule, s.Namespace, versionRole(subset),
			podRule(s, service.Name+out.cluster.ServiceDomain(s.Namespace)), s.RoutingRules...)
	}
	for i, port := range w.PortRoutes {
		route := ambient.Route(waypointTargets(s), port.Port, rules[i])
		out.add(resource.HTTPRoute, s.Namespace, naming.Role(strconv.Itoa(port.Port)), route, s.RoutingRules...)
	}
}

// waypointRules returns the HTTPRoute rules for each of the waypoint's ports. ok is false if HTTPRoutes can't
// express the plan's routing exactly.
func waypointRules(s *plan.Service, cluster *plan.Cluster) (rules [][]gatewayv1.HTTPRouteRule, ok bool) {
	if !s.Ambient.Waypoint.HasPortRoutes {
		return nil, false
	}
	t := &kubernetes.Translation{
		Istio: cluster.Istio, Namespace: s.Namespace, Domain: cluster.ServiceDomain(s.Namespace),
		IsForWaypoint: true, Versions: map[string]string{},
	}
	for _, subset := range s.Subsets {
		t.Versions[subset.Name] = naming.Object(s.Path, versionRole(subset))
	}
	for _, port := range s.Ambient.Waypoint.PortRoutes {
		rules = append(rules, t.HTTPRules(port.HTTP))
	}
	return rules, !t.Lossy
}

func versionRole(subset plan.Subset) naming.Role { return naming.Role("to-" + subset.Name) }

// versionService returns a Service that selects the pods of one version, because the Gateway API has no
// subsets.
func versionService(s *plan.Service, subset plan.Subset) proto.Message {
	spec := corev1.ServiceSpec{Selector: map[string]string{}}
	maps.Copy(spec.Selector, subset.Labels)
	maps.Copy(spec.Selector, s.Pods.Labels) // copied last, so that a version can't select another service's pods
	for _, port := range s.Ports {
		if port.Protocol.IsHTTP() {
			spec.Ports = append(spec.Ports, corev1.ServicePort{
				Name:       v1.PortName(port.Protocol, port.Port),
				Protocol:   corev1.ProtocolTCP,
				Port:       int32(port.Port),
				TargetPort: intstr.FromInt(port.PodPort()),
			})
		}
	}
	return kubernetes.NewSpec(&corev1.Service{Spec: spec})
}
