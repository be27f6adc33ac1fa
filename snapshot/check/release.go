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

// firstRelease maps each field, enum value and kind added to Istio's API after Istio 1.29 to the minor release
// (the x in 1.x) that introduced it. After istio.io/api is updated, TestFirstReleases prints the lines to add.
var firstRelease = map[protoreflect.FullName]int{
	"istio.extensions.v1alpha1.TrafficExtension":                   30,
	"istio.security.v1beta1.Source.not_trust_domains":              30,
	"istio.security.v1beta1.Source.trust_domains":                  30,
	"istio.telemetry.v1alpha1.Tracing.disable_context_propagation": 30,

	"istio.networking.v1alpha3.ConnectionPoolSettings.HTTPSettings.http2_keep_alive": 31,
	"istio.networking.v1alpha3.EnvoyFilter.Patch.MERGE_AND_REPLACE_LIST":             31,
	"istio.networking.v1alpha3.HTTPRedirect.prefix_rewrite":                          31,
	"istio.networking.v1alpha3.LoadBalancerSettings.zone_aware_lb_setting":           31,
	"istio.networking.v1alpha3.ServerTLSSettings.insecure_skip_verify":               31,
	"istio.networking.v1alpha3.TrafficPolicy.RetryBudget.budget_interval":            31,

	"istio.networking.v1alpha3.EnvoyFilter.ListenerMatch.FilterChainMatch.transport_socket": 32,
	"istio.networking.v1alpha3.LoadBalancerSettings.backend_utilization":                    32,
	"istio.networking.v1alpha3.OutlierDetection.failure_percentage_threshold":               32,
	"istio.networking.v1alpha3.OutlierDetection.outlier_detection_http_error_codes":         32, // in the 1.31 API, but its istiod ignores it
	"istio.networking.v1alpha3.ServerTLSSettings.alpn_protocols":                            32,
	"istio.networking.v1alpha3.ServerTLSSettings.ecdh_curves":                               32,
	"istio.security.v1beta1.JWTRule.presence":                                               32,

	"istio.networking.v1alpha3.ClientTLSSettings.ca_cert_credential_name": 33, // in the 1.32 API, but its istiod ignores it
}

// ValidateRelease returns an error if spec uses a field that the cluster's Istio release does not support.
// istiod would ignore that field and apply the rest of the spec, which could change its meaning.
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
	return fmt.Errorf("%s requires Istio 1.%d or later, but the cluster runs %s", path, since, cluster.ClusterSpec().Istio.Version)
}

// firstUnknown finds the first field or enum value in m that the given Istio release does not support. It
// returns the field's path and the release that introduced it.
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

// firstUnknownIn is like firstUnknown, but searches a field's value.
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
				path = p
				since = s
			}
			return true
		})
	default:
		return firstUnknown(value.Message(), release, at)
	}
	return path, since
}

// newestWithin returns, for each message type, the newest release that a spec of that type can require, or 0 if
// every release supports the whole type. Few types have changed, so this lets most objects skip the search.
var newestWithin = sync.OnceValue(func() map[protoreflect.FullName]int {
	newest := map[protoreflect.FullName]int{}
	var visit func(m protoreflect.MessageDescriptor) int
	visit = func(m protoreflect.MessageDescriptor) int {
		if known, ok := newest[m.FullName()]; ok {
			return known // 0 for a recursive reference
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
