package generate

import (
	"slices"

	"google.golang.org/protobuf/types/known/structpb"
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// The level and the name of the socket option TCP_USER_TIMEOUT on Linux.
const (
	protocolTCP    = 6
	tcpUserTimeout = 18
)

// addUserTimeouts makes callers that can fail over close a connection whose data is not
// acknowledged in time. Keepalive probes only a connection without such data: a call that is sent
// into a link that drops packets would wait while Linux retransmits it, for a quarter of an hour.
//
// A DestinationRule has no field for the socket option. Its http2KeepAlive needs Istio 1.31, does
// nothing for TCP, and would put all calls of a proxy on one connection, and so on one pod.
func addUserTimeouts(s *plan.Service, out output) {
	for _, e := range slices.Concat(s.Entries, s.IngressEntries) {
		if !e.CanFailOver() {
			continue
		}
		context := networking.EnvoyFilter_SIDECAR_OUTBOUND
		if e.IsForIngress {
			context = networking.EnvoyFilter_GATEWAY
		}
		option := map[string]any{
			"description": "TCP_USER_TIMEOUT", "level": protocolTCP, "name": tcpUserTimeout, "int_value": e.Keepalive.Timeout().Milliseconds(),
		}
		cluster, err := structpb.NewStruct(map[string]any{"upstream_bind_config": map[string]any{"socket_options": []any{option}}})
		if err != nil {
			panic(err) // it takes all these types
		}
		spec := &networking.EnvoyFilter{ConfigPatches: []*networking.EnvoyFilter_EnvoyConfigObjectPatch{{
			ApplyTo: networking.EnvoyFilter_CLUSTER,
			Match: &networking.EnvoyFilter_EnvoyConfigObjectMatch{
				Context:     context,
				ObjectTypes: &networking.EnvoyFilter_EnvoyConfigObjectMatch_Cluster{Cluster: &networking.EnvoyFilter_ClusterMatch{Service: e.Host}},
			},
			Patch: &networking.EnvoyFilter_Patch{Operation: networking.EnvoyFilter_Patch_MERGE, Value: cluster},
		}}}
		out.add(resource.EnvoyFilter, e.VisibleTo, entryRole(&e), spec, e.Clients...)
	}
}
