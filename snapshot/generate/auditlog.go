package generate

import (
	"google.golang.org/protobuf/types/known/structpb"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// auditLine returns the format of an audit log line, which `meshwright init` parses. A caller without mutual
// TLS is logged with the identity "-".
func auditLine(in *plan.ServerConfig) string {
	return "[%START_TIME%] meshwright audit: would refuse %DOWNSTREAM_PEER_URI_SAN% from %DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%" +
		" to " + in.Pods.Namespace + "/" + in.AuditedApp + " at port %DOWNSTREAM_LOCAL_PORT%"
}

// addAuditLog configures the pods' sidecars to log the calls that dry-run policies would refuse. By default
// Envoy only counts these calls, and its debug log also includes all other calls.
//
// A Telemetry can't be used for this, because only one applies to a workload and its log format is a mesh-wide
// setting.
func addAuditLog(in *plan.ServerConfig, out output) {
	if in.AuditedApp == "" {
		return
	}
	out.add(resource.EnvoyFilter, in.Pods.Namespace, roleAudit, &networking.EnvoyFilter{
		WorkloadSelector: &networking.WorkloadSelector{Labels: in.Pods.Labels},
		ConfigPatches: []*networking.EnvoyFilter_EnvoyConfigObjectPatch{
			auditLogPatch("http_connection_manager", "HttpConnectionManager", "envoy.filters.http.rbac",
				auditLine(in)+": %REQ(:METHOD)% %REQ(:PATH)%"),
			auditLogPatch("tcp_proxy", "TcpProxy", "envoy.filters.network.rbac", auditLine(in)),
		},
	})
}

// auditLogPatch returns a patch that adds the access log to the network filter whose configuration has the
// given message type. The log matches on the results that the RBAC filter stores in the dynamic metadata under
// its own name, rbacFilter.
func auditLogPatch(filter, message, rbacFilter, line string) *networking.EnvoyFilter_EnvoyConfigObjectPatch {
	fields := object{
		"access_log": []any{object{
			"name":   "envoy.access_loggers.file",
			"filter": matchAny(matchDryRunDenials(rbacFilter)...),
			"typed_config": object{
				"@type":      "type.googleapis.com/envoy.extensions.access_loggers.file.v3.FileAccessLog",
				"path":       "/dev/stdout",
				"log_format": object{"text_format_source": object{"inline_string": line + "\n"}},
			},
		}},
	}
	if filter == "tcp_proxy" {
		fields["access_log_options"] = logOpenConnections()
	}
	return networkFilterPatch(networking.EnvoyFilter_SIDECAR_INBOUND, filter, message, fields)
}

// logOpenConnections returns the access log options of a TCP proxy. By default a connection is logged when it
// closes, but a pooled connection may never close.
func logOpenConnections() object { return object{"access_log_flush_interval": "30s"} }

// The keys under which an RBAC filter stores the results of dry-run policies in the dynamic metadata.
const (
	dryRunAllowResult = "istio_dry_run_allow_shadow_engine_result"
	dryRunDenyResult  = "istio_dry_run_deny_shadow_engine_result"
)

// matchDryRunDenials returns the access log filters that match the calls that dry-run policies would refuse.
func matchDryRunDenials(rbacFilter string) []any {
	return []any{matchDenial(rbacFilter, dryRunAllowResult), matchDenial(rbacFilter, dryRunDenyResult)}
}

// matchDenial returns an access log filter that matches if the RBAC filter has stored a denial under key.
func matchDenial(rbacFilter, key string) object {
	return object{"metadata_filter": object{
		"match_if_key_not_found": false,
		"matcher": object{
			"filter": rbacFilter,
			"path":   []any{object{"key": key}},
			"value":  object{"string_match": object{"exact": "denied"}},
		},
	}}
}

// networkFilterPatch merges fields into the configuration message of a network filter, in the listeners of context.
func networkFilterPatch(
	context networking.EnvoyFilter_PatchContext,
	filter, message string,
	fields object,
) *networking.EnvoyFilter_EnvoyConfigObjectPatch {
	fields["@type"] = "type.googleapis.com/envoy.extensions.filters.network." + filter + ".v3." + message
	chain := &networking.EnvoyFilter_ListenerMatch_FilterChainMatch{
		Filter: &networking.EnvoyFilter_ListenerMatch_FilterMatch{Name: "envoy.filters.network." + filter},
	}
	return &networking.EnvoyFilter_EnvoyConfigObjectPatch{
		ApplyTo: networking.EnvoyFilter_NETWORK_FILTER,
		Match: &networking.EnvoyFilter_EnvoyConfigObjectMatch{
			Context: context,
			ObjectTypes: &networking.EnvoyFilter_EnvoyConfigObjectMatch_Listener{
				Listener: &networking.EnvoyFilter_ListenerMatch{FilterChain: chain},
			},
		},
		Patch: &networking.EnvoyFilter_Patch{
			Operation: networking.EnvoyFilter_Patch_MERGE,
			Value:     newStruct(object{"typed_config": fields}),
		},
	}
}

// An object is a message of Envoy's API, in its JSON form.
type object = map[string]any

// newStruct returns fields as the value of a patch.
func newStruct(fields object) *structpb.Struct {
	value, err := structpb.NewStruct(fields)
	if err != nil {
		panic(err) // unreachable: structpb supports all these types
	}
	return value
}
