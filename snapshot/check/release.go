package check

import (
	"fmt"
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// firstRelease is the minor release, 1.x, in which Istio's API got a field, an
// enum value or a kind. It holds the additions after Istio 1.29. After an update of
// istio.io/api, TestFirstReleases prints the lines to add.
var firstRelease = map[protoreflect.FullName]int{
	"istio.extensions.v1alpha1.TrafficExtension":                   30,
	"istio.security.v1beta1.Source.not_trust_domains":              30,
	"istio.security.v1beta1.Source.trust_domains":                  30,
	"istio.telemetry.v1alpha1.Tracing.disable_context_propagation": 30,

	"istio.networking.v1alpha3.ConnectionPoolSettings.HTTPSettings.http2_keep_alive": 31,
	"istio.networking.v1alpha3.EnvoyFilter.Patch.MERGE_AND_REPLACE_LIST":             31,
	"istio.networking.v1alpha3.HTTPRedirect.prefix_rewrite":                          31,
	"istio.networking.v1alpha3.LoadBalancerSettings.zone_aware_lb_setting":           31,
	"istio.networking.v1alpha3.OutlierDetection.outlier_detection_http_error_codes":  31,
	"istio.networking.v1alpha3.ServerTLSSettings.insecure_skip_verify":               31,
	"istio.networking.v1alpha3.TrafficPolicy.RetryBudget.budget_interval":            31,

	"istio.networking.v1alpha3.ClientTLSSettings.ca_cert_credential_name":                   32,
	"istio.networking.v1alpha3.EnvoyFilter.ListenerMatch.FilterChainMatch.transport_socket": 32,
	"istio.networking.v1alpha3.LoadBalancerSettings.backend_utilization":                    32,
	"istio.networking.v1alpha3.OutlierDetection.failure_percentage_threshold":               32,
	"istio.networking.v1alpha3.ServerTLSSettings.alpn_protocols":                            32,
	"istio.networking.v1alpha3.ServerTLSSettings.ecdh_curves":                               32,
	"istio.security.v1beta1.JWTRule.presence":                                               32,
}

// ValidateRelease refuses a spec that has a field that the Istio of a cluster does not
// know. Its istiod would ignore that part and keep the rest, which may then mean
// something else.
func ValidateRelease(t *resource.Type, spec proto.Message, cluster *intent.Object) error {
	release := plan.ReleaseOf(cluster)
	m := spec.ProtoReflect()
	if newestWithin()[m.Descriptor().FullName()] <= release {
		return nil
	}
	path, since := firstUnknown(m, release, t.Kind)
	if path == "" {
		return nil
	}
	return fmt.Errorf("%s needs Istio 1.%d or later, and the cluster runs %s", path, since, cluster.ClusterSpec().Istio.Version)
}

// firstUnknown finds the first field or enum value in a message that an Istio
// release does not know: its path, and the release that knows it.
func firstUnknown(m protoreflect.Message, release int, at string) (path string, since int) {
	if since := firstRelease[m.Descriptor().FullName()]; since > release {
		return at, since
	}
	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		if !m.Has(field) {
			continue
		}
		path := at + "." + field.JSONName()
		if since := firstRelease[field.FullName()]; since > release {
			return path, since
		}
		if path, since := firstUnknownIn(field, m.Get(field), release, path); path != "" {
			return path, since
		}
	}
	return "", 0
}

// firstUnknownIn is firstUnknown for the value of a field.
func firstUnknownIn(field protoreflect.FieldDescriptor, value protoreflect.Value, release int, at string) (path string, since int) {
	switch {
	case field.Enum() != nil && !field.IsList():
		if v := field.Enum().Values().ByNumber(value.Enum()); v != nil && firstRelease[v.FullName()] > release {
			return at + "=" + string(v.Name()), firstRelease[v.FullName()]
		}
	case field.Message() == nil || newestWithin()[field.Message().FullName()] <= release:
	case field.IsList():
		for i := range value.List().Len() {
			if path, since := firstUnknown(value.List().Get(i).Message(), release, fmt.Sprintf("%s[%d]", at, i)); path != "" {
				return path, since
			}
		}
	case field.IsMap():
		value.Map().Range(func(key protoreflect.MapKey, v protoreflect.Value) bool {
			p, s := firstUnknown(v.Message(), release, at+"."+key.String())
			if p != "" && (path == "" || p < path) {
				path, since = p, s
			}
			return true
		})
	default:
		return firstUnknown(value.Message(), release, at)
	}
	return path, since
}

// newestWithin returns the newest release that a spec of each message type may need, 0 if
// every release knows the whole type. Most objects need no search then, because few types
// have changed.
var newestWithin = sync.OnceValue(func() map[protoreflect.FullName]int {
	newest := map[protoreflect.FullName]int{}
	var visit func(m protoreflect.MessageDescriptor) int
	visit = func(m protoreflect.MessageDescriptor) int {
		if known, ok := newest[m.FullName()]; ok {
			return known // 0 within itself
		}
		newest[m.FullName()] = 0
		most := firstRelease[m.FullName()]
		for i := range m.Fields().Len() {
			field := m.Fields().Get(i)
			most = max(most, firstRelease[field.FullName()])
			if field.Message() != nil {
				most = max(most, visit(field.Message()))
			} else if field.Enum() != nil {
				for i := range field.Enum().Values().Len() {
					most = max(most, firstRelease[field.Enum().Values().Get(i).FullName()])
				}
			}
		}
		newest[m.FullName()] = most
		return most
	}
	for _, t := range resource.XDSTypes {
		visit(t.NewSpec().ProtoReflect().Descriptor())
	}
	return newest
})
