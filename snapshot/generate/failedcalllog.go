package generate

import (
	"slices"

	networking "istio.io/api/networking/v1alpha3"
)

// outgoingLogs returns the access logs of a sidecar's outgoing listeners, which have no policies and terminate no TLS.
// A sidecar has such a listener for each HTTP port and each TCP service, so every byte here counts many times.
func outgoingLogs() []*networking.EnvoyFilter_EnvoyConfigObjectPatch {
	const context = networking.EnvoyFilter_SIDECAR_OUTBOUND
	attributes := slices.Concat(callAttributes, upstreamAttributes)
	return []*networking.EnvoyFilter_EnvoyConfigObjectPatch{
		networkFilterPatch(context, "http_connection_manager", "HttpConnectionManager",
			agentLog(matchAny(matchFailedRequests()...), slices.Concat(attributes, requestAttributes, []logAttribute{hostAttribute}))),
		// The listener's log sees what a TCP proxy's log would, and istiod adds it without decoding each filter chain.
		listenerPatch(context, agentLog(matchFailedConnections(), attributes)),
	}
}

// incomingLogs returns the access logs of the listeners that terminate TLS and enforce policies: those of a gateway, or a
// sidecar's incoming listener.
func incomingLogs(context networking.EnvoyFilter_PatchContext) []*networking.EnvoyFilter_EnvoyConfigObjectPatch {
	const (
		httpRBAC    = "envoy.filters.http.rbac"
		networkRBAC = "envoy.filters.network.rbac"
		isDenied    = "connection.termination_details.startsWith('rbac_access_denied')"
		// Envoy also sets a failure reason for a plaintext connection that it accepts, which starts with "TLS_error|",
		// and for a reset, which doesn't mention OpenSSL's routines.
		isTLSError = "(connection.transport_failure_reason.startsWith('TLS_error:') && connection.transport_failure_reason.contains('SSL routines'))" +
			" || connection.transport_failure_reason.endsWith('SDS')" // a gateway's "Secret is not supplied by SDS"
	)
	// Callers can't set this address with X-Forwarded-For.
	ofListener := slices.Concat(callAttributes, []logAttribute{{"src", "%DOWNSTREAM_DIRECT_REMOTE_ADDRESS_WITHOUT_PORT%"}})
	ofCall := []logAttribute{{"caller", "%DOWNSTREAM_PEER_URI_SAN%"}}
	ofRequest := requestAttributes
	if context == networking.EnvoyFilter_GATEWAY { // a sidecar forwards only to its own app
		ofListener = append(ofListener, logAttribute{"sni", "%REQUESTED_SERVER_NAME%"})
		ofCall = append(ofCall, upstreamAttributes...)
		ofRequest = append(slices.Clip(ofRequest), hostAttribute)
	}

	denials := append([]any{matchDenial(httpRBAC, "enforced_engine_result")}, matchDryRunDenials(httpRBAC)...)
	requests := agentLog(
		matchAny(append(matchFailedRequests(), denials...)...),
		slices.Concat(ofListener, ofCall, ofRequest, auditAttributes(httpRBAC)))
	connections := agentLog(
		matchAny(append([]any{matchFailedConnections(), matchExpression(isDenied)}, matchDryRunDenials(networkRBAC)...)...),
		slices.Concat(ofListener, ofCall, []logAttribute{{"details", "%CONNECTION_TERMINATION_DETAILS%"}}, auditAttributes(networkRBAC)))
	connections["access_log_options"] = logOpenConnections()
	// These connections reach no network filter, because they match no filter chain or their TLS handshake fails.
	handshakes := agentLog(
		matchAny(matchFlags("NR"), matchExpression(isTLSError)),
		slices.Concat(ofListener, []logAttribute{{"handshake", "%DOWNSTREAM_TRANSPORT_FAILURE_REASON%"}}))

	return []*networking.EnvoyFilter_EnvoyConfigObjectPatch{
		networkFilterPatch(context, "http_connection_manager", "HttpConnectionManager", requests),
		networkFilterPatch(context, "tcp_proxy", "TcpProxy", connections),
		listenerPatch(context, handshakes),
	}
}

// listenerPatch merges fields into the listeners of context.
func listenerPatch(context networking.EnvoyFilter_PatchContext, fields object) *networking.EnvoyFilter_EnvoyConfigObjectPatch {
	return &networking.EnvoyFilter_EnvoyConfigObjectPatch{
		ApplyTo: networking.EnvoyFilter_LISTENER,
		Match:   &networking.EnvoyFilter_EnvoyConfigObjectMatch{Context: context},
		Patch:   &networking.EnvoyFilter_Patch{Operation: networking.EnvoyFilter_Patch_MERGE, Value: newStruct(fields)},
	}
}

// A logAttribute is an attribute of the log records. The agent finds it by its key, so older agents need the same keys.
type logAttribute struct{ key, format string }

var (
	callAttributes     = []logAttribute{{"dst", "%DOWNSTREAM_LOCAL_ADDRESS%"}, {"flags", "%RESPONSE_FLAGS%"}}
	upstreamAttributes = []logAttribute{{"cluster", "%UPSTREAM_CLUSTER_RAW%"}, {"failure", "%UPSTREAM_TRANSPORT_FAILURE_REASON%"}}
	requestAttributes  = []logAttribute{
		{"details", "%RESPONSE_CODE_DETAILS%"},
		{"method", "%REQ(:METHOD):10%"},
		{"path", "%PATH(NQ):100%"}, // without the query, which may contain secrets
	}
	hostAttribute = logAttribute{"host", "%REQ(:AUTHORITY):100%"}
)

// auditAttributes returns the attributes with the results of the dry-run policies.
func auditAttributes(rbacFilter string) []logAttribute {
	return []logAttribute{
		{"audit", "%DYNAMIC_METADATA(" + rbacFilter + ":" + dryRunAllowResult + ")%"},
		{"auditDeny", "%DYNAMIC_METADATA(" + rbacFilter + ":" + dryRunDenyResult + ")%"},
	}
}

// agentLog returns the access_log field that sends a record to the agent if filter matches. The log has no name, because Envoy
// finds an extension by its type.
func agentLog(filter object, attributes []logAttribute) object {
	var values []any
	for _, a := range attributes {
		values = append(values, object{"key": a.key, "value": object{"string_value": a.format}})
	}
	return object{"access_log": []any{object{
		"filter": filter,
		"typed_config": object{
			"@type": "type.googleapis.com/envoy.extensions.access_loggers.open_telemetry.v3.OpenTelemetryAccessLogConfig",
			"common_config": object{
				"log_name":              "meshwright",
				"transport_api_version": "V3",
				"grpc_service":          object{"envoy_grpc": object{"cluster_name": agentCluster}},
			},
			"attributes": object{"values": values},
		},
	}}}
}

// matchFailedRequests returns the access log filters for HTTP and gRPC requests that a proxy fails. They omit the errors that the
// app itself returns, and the requests that the caller cancels.
func matchFailedRequests() []any {
	isError := object{
		"status_code_filter": object{
			"comparison": object{"op": "GE", "value": object{"default_value": 400, "runtime_key": "meshwright.unset"}},
		},
	}
	return []any{
		// The status is tested first, so that a successful request evaluates no CEL expression.
		object{"and_filter": object{"filters": []any{isError, matchExpression("response.code_details != 'via_upstream'")}}},
		// Envoy's own response to a gRPC request has the status 200.
		matchFlags("UH", "UF", "UC", "UO", "UT", "NR", "NC"),
	}
}

// matchFailedConnections returns the access log filter for TCP connections that a proxy can't forward.
func matchFailedConnections() object { return matchFlags("UH", "UF", "UO", "NR", "NC") }

// matchAny returns an access log filter that matches if any of two or more filters does.
func matchAny(filters ...any) object { return object{"or_filter": object{"filters": filters}} }

// matchFlags returns an access log filter that matches any of Envoy's response flags in flags.
func matchFlags(flags ...any) object { return object{"response_flag_filter": object{"flags": flags}} }

// matchExpression returns an access log filter that evaluates a CEL expression.
func matchExpression(expression string) object {
	return object{"extension_filter": object{
		"typed_config": object{
			"@type":      "type.googleapis.com/envoy.extensions.access_loggers.filters.cel.v3.ExpressionFilter",
			"expression": expression,
		},
	}}
}
