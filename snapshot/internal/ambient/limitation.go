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

// Limitation returns a message that explains why an Istio object affects ambient pods differently than
// sidecars, and how to fix it. It returns "" if the effect is the same.
func Limitation(spec proto.Message) string {
	const remedy = ": use targetRefs to attach the object to a service that has a waypoint"
	if len(Targets(spec)) > 0 {
		return ""
	}
	switch spec := spec.(type) {
	case *networking.EnvoyFilter:
		return "an EnvoyFilter has no effect on ambient pods: write a TrafficExtension for a waypoint, or keep the app on sidecars"
	case *networking.Sidecar:
		return "a Sidecar has no effect on ambient pods: restrict their calls by declaring each service's clients, or use a NetworkPolicy"
	case *networking.VirtualService:
		if len(spec.Gateways) == 0 || slices.Contains(spec.Gateways, "mesh") {
			return "a VirtualService and its subsets have no effect on ambient pods unless the host has a waypoint: define routes on the service instead, which creates a waypoint"
		}
	case *networking.DestinationRule:
		return "a DestinationRule has no effect on ambient pods unless the host has a waypoint: use the service's trafficPolicy, or keep the app on sidecars"
	case *security.AuthorizationPolicy:
		if !IsL4(spec) {
			return "ztunnel can't inspect HTTP, so on ambient pods an ALLOW rule with HTTP fields allows nothing, a DENY rule with HTTP fields denies too much or nothing, and CUSTOM and AUDIT policies have no effect" +
				remedy
		}
	case *security.PeerAuthentication:
		if spec.GetMtls().GetMode() == security.PeerAuthentication_MutualTLS_DISABLE {
			return "ztunnel ignores mode DISABLE: use PERMISSIVE to accept plaintext"
		}
	case *security.RequestAuthentication:
		return "ztunnel does not validate tokens" + remedy
	case *extensions.WasmPlugin, *extensions.TrafficExtension:
		return "ztunnel does not run extensions" + remedy
	}
	return ""
}
