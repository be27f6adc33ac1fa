package ambient

import (
	"google.golang.org/protobuf/proto"
	apitype "istio.io/api/type/v1beta1"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Istio's labels and annotations: https://istio.io/latest/docs/reference/config/labels/
const (
	UseWaypointLabel        = "istio.io/use-waypoint"
	IngressUseWaypointLabel = "istio.io/ingress-use-waypoint"
	AllocateAddressLabel    = "networking.istio.io/enable-autoallocate-ip"

	ServiceAccountAnnotation = "gateway.istio.io/service-account"

	// NoWaypoint, as the value of UseWaypointLabel, overrides the waypoint of the namespace.
	NoWaypoint = "none"
)

const hbonePort = 15008

// Waypoint returns the spec of a Gateway that makes istiod deploy a waypoint. The waypoint's service account is
// named after the Gateway, and only services in the same namespace can use the waypoint.
func Waypoint() proto.Message {
	return kubernetes.NewSpec(&gatewayv1.Gateway{Spec: gatewayv1.GatewaySpec{
		GatewayClassName: "istio-waypoint",
		Listeners:        []gatewayv1.Listener{{Name: "mesh", Port: hbonePort, Protocol: "HBONE"}},
	}})
}

// Target returns the reference that attaches a policy to a Service or ServiceEntry at its waypoint.
func Target(id resource.TypeID, name string) *apitype.PolicyTargetReference {
	return &apitype.PolicyTargetReference{Group: resource.Types[id].Group, Kind: resource.Types[id].Kind, Name: name}
}

// Route returns the spec of an HTTPRoute for calls to the given port of the targets.
func Route(targets []*apitype.PolicyTargetReference, port int, rules []gatewayv1.HTTPRouteRule) proto.Message {
	spec := gatewayv1.HTTPRouteSpec{Rules: rules}
	for _, t := range targets {
		spec.ParentRefs = append(spec.ParentRefs, gatewayv1.ParentReference{
			Group: new(gatewayv1.Group(t.Group)),
			Kind:  new(gatewayv1.Kind(t.Kind)),
			Name:  gatewayv1.ObjectName(t.Name),
			Port:  new(gatewayv1.PortNumber(port)),
		})
	}
	return kubernetes.NewSpec(&gatewayv1.HTTPRoute{Spec: spec})
}
