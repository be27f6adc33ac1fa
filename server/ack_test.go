package server

import (
	"testing"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	rpcstatus "google.golang.org/genproto/googleapis/rpc/status"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestACKAndNACK checks how ACKs, NACKs, and requests with stale or invented nonces appear in the cluster's
// status.
func TestACKAndNACK(t *testing.T) {
	m := newStore(t)
	m.apply(t, route(t, "r", "one", "a"))
	h := startServer(t, m)
	c := h.connect(t, "a.example:15010")
	c.Ask(virtualServices)
	first := c.Next()
	c.Ack(first)
	wait.True(t, "the first version is acknowledged", func() bool {
		types := h.tracker.Status(clusterPath("a")).Types
		return len(types) == 1 && types[0].Acknowledged != nil && types[0].Acknowledged.Version == first.VersionInfo
	})
	m.apply(t, route(t, "r", "two", "a"))
	second := c.Next()
	c.Ack(first) // stale: the second response has already been sent
	c.Send(&discovery.DiscoveryRequest{TypeUrl: virtualServices, VersionInfo: second.VersionInfo, ResponseNonce: "never sent"})
	c.Send(&discovery.DiscoveryRequest{TypeUrl: virtualServices, ResponseNonce: "never sent", ErrorDetail: &rpcstatus.Status{Code: 3, Message: "made up"}})
	c.Send(&discovery.DiscoveryRequest{
		TypeUrl: virtualServices, VersionInfo: first.VersionInfo, ResponseNonce: second.Nonce,
		ErrorDetail: &rpcstatus.Status{Code: 3, Message: "no such host"},
	})
	var got response.XDSStatus
	wait.True(t, "the second version is rejected", func() bool {
		got = h.tracker.Status(clusterPath("a"))
		return got.Types[0].Rejected != nil
	})
	peer := got.Connections[0].Peer
	peer.Address = ""
	diff(t, "peer", response.Peer{
		Protocol: "sotw", Authority: "a.example:15010",
		Node: "sidecar~10.0.0.1~istiod-0.istio-system~istio-system.svc.cluster.local", Revision: "canary",
	}, peer)
	at := got.Types[0]
	for _, mark := range []*response.VersionAt{at.Sent, at.Acknowledged} {
		mark.At = time.Time{}
	}
	at.Rejected.At = time.Time{}
	revision := m.State().Revision()
	diff(t, "status", response.TypeStatus{
		Type:         "networking.istio.io/VirtualService",
		Sent:         &response.VersionAt{Version: second.VersionInfo, Revision: revision},
		Acknowledged: &response.VersionAt{Version: first.VersionInfo, Revision: revision - 1},
		Rejected:     &response.Rejection{Version: second.VersionInfo, Message: "no such host"},
	}, at)
	// The rejected version is not sent again, but the next version is.
	m.apply(t, route(t, "r", "three", "a"))
	c.Ack(c.Next())
	wait.True(t, "the third version is acknowledged", func() bool {
		types := h.tracker.Status(clusterPath("a")).Types
		return types[0].Rejected == nil && types[0].Acknowledged.Revision == m.State().Revision()
	})
	for answer, want := range map[string]float64{"ack": 2, "nack": 1, "stale": 3} {
		if got := h.metric(t, "acks_total", answer); got != want {
			t.Errorf("%v answers counted as %s, want %v", got, answer, want)
		}
	}
}
