package generate

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// agentCluster is the name of the Envoy cluster through which proxies reach the agent.
const agentCluster = "meshwright-agent"

// FailedCallFilter returns the EnvoyFilter that makes all sidecars and gateways send an OpenTelemetry log record
// to the agent for each call that fails, is refused, or would be refused by a dry-run policy. reports must not
// be empty. istiod does not apply the filter to waypoints, ztunnel or proxyless gRPC workloads.
//
// It applies only to [v1.ReportingProxies]. A filter that protects must have no such limit, or it would drop out silently.
//
// A Telemetry can't be used for this, because it would compete with the user's own Telemetry.
//
// Any change to the filter replaces every listener in the cluster, which closes all open TCP connections. The
// filter therefore depends on no intent.
func FailedCallFilter(reports plan.FailedCallReports) *resource.Config {
	patches := slices.Concat(
		[]*networking.EnvoyFilter_EnvoyConfigObjectPatch{agentClusterPatch(reports)},
		outgoingLogs(),
		incomingLogs(networking.EnvoyFilter_SIDECAR_INBOUND),
		incomingLogs(networking.EnvoyFilter_GATEWAY),
	)
	for _, p := range patches {
		p.Match = cmp.Or(p.Match, &networking.EnvoyFilter_EnvoyConfigObjectMatch{})
		p.Match.Proxy = &networking.EnvoyFilter_ProxyMatch{ProxyVersion: v1.ReportingProxies.String()}
	}
	return &resource.Config{
		Type: resource.Types[resource.EnvoyFilter], Namespace: reports.RootNamespace, Name: resource.FailedCallFilterName,
		Labels: labelsFor(nil), Annotations: annotationsFor(intent.ClusterProvidersPath, nil),
		// istiod applies filters in order of creation, and would replace the zero time with the current time
		CreatedAt: time.Unix(0, 0).UTC(),
		Spec:      &networking.EnvoyFilter{ConfigPatches: patches},
	}
}

// agentClusterPatch adds the Envoy cluster for the agent. Istio's own cluster for the agent's Service would be
// subject to Sidecars and DestinationRules.
func agentClusterPatch(reports plan.FailedCallReports) *networking.EnvoyFilter_EnvoyConfigObjectPatch {
	const httpOptions = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions"
	address := object{"socket_address": object{"address": reports.Host, "port_value": reports.Port}}
	cluster := object{
		"name":            agentCluster,
		"type":            "STATIC",
		"connect_timeout": "2s",
		"load_assignment": object{
			"cluster_name": agentCluster,
			"endpoints":    []any{object{"lb_endpoints": []any{object{"endpoint": object{"address": address}}}}},
		},
		// These limits bound the proxy's memory while the agent doesn't respond.
		"circuit_breakers": object{"thresholds": []any{object{"max_requests": 32, "max_pending_requests": 32}}},
		"typed_extension_protocol_options": object{httpOptions: object{
			"@type": "type.googleapis.com/" + httpOptions,
			"explicit_http_config": object{
				"http2_protocol_options": object{"connection_keepalive": object{"interval": "60s", "timeout": "10s"}},
			},
		}},
	}
	if _, err := netip.ParseAddr(reports.Host); err != nil {
		cluster["type"] = "STRICT_DNS"
		cluster["dns_refresh_rate"] = "60s"
		cluster["dns_lookup_family"] = "V4_PREFERRED"
		cluster["wait_for_warm_on_init"] = false // otherwise a DNS outage would keep the proxy from starting
	}
	return &networking.EnvoyFilter_EnvoyConfigObjectPatch{
		ApplyTo: networking.EnvoyFilter_CLUSTER,
		Patch:   &networking.EnvoyFilter_Patch{Operation: networking.EnvoyFilter_Patch_ADD, Value: newStruct(cluster)},
	}
}
