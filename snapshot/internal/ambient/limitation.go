package ambient

import (
	"slices"

	"google.golang.org/protobuf/proto"
	extensions "istio.io/api/extensions/v1alpha1"
	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"
	apitype "istio.io/api/type/v1beta1"
)

// targeted is a spec that can apply to a waypoint.
type targeted interface {
	GetTargetRefs() []*apitype.PolicyTargetReference
}

// Targets returns the targetRefs of an Istio object.
func Targets(spec proto.Message) []*apitype.PolicyTargetReference {
	if t, ok := spec.(targeted); ok {
		return t.GetTargetRefs()
	}
	return nil
}

// Limitation says why an Istio object has another effect on ambient pods than on sidecars, and names
// the fix. It returns "" if the effect is the same.
func Limitation(spec proto.Message) string {
	const remedy = ": attach it to a service with a waypoint, by targetRefs"
	if len(Targets(spec)) > 0 {
		return ""
	}
	switch spec := spec.(type) {
	case *networking.EnvoyFilter:
		return "an EnvoyFilter has no effect on ambient pods: write a TrafficExtension for a waypoint, or keep the app on sidecars"
	case *networking.Sidecar:
		return "a Sidecar has no effect on ambient pods: limit their calls with the clients of each service, or a NetworkPolicy"
	case *networking.VirtualService:
		if len(spec.Gateways) == 0 || slices.Contains(spec.Gateways, "mesh") {
			return "a VirtualService and its subsets have no effect on ambient pods unless the host has a waypoint: write routes, which bring one"
		}
	case *networking.DestinationRule:
		return "a DestinationRule has no effect on ambient pods unless the host has a waypoint: use the trafficPolicy of a service, or keep the app on sidecars"
	case *security.AuthorizationPolicy:
		if !IsL4(spec) {
			return "ztunnel can't see HTTP, so on ambient pods such an ALLOW rule allows nothing, such a DENY rule denies too much or nothing, and CUSTOM and AUDIT do nothing" + remedy
		}
	case *security.PeerAuthentication:
		if spec.GetMtls().GetMode() == security.PeerAuthentication_MutualTLS_DISABLE {
			return "ztunnel ignores the mode DISABLE: use PERMISSIVE to accept plain text"
		}
	case *security.RequestAuthentication:
		return "ztunnel checks no tokens" + remedy
	case *extensions.WasmPlugin, *extensions.TrafficExtension:
		return "ztunnel runs no extensions" + remedy
	}
	return ""
}
