package intentapi_test

import (
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestAmbientStatus checks that nothing looks delivered to an ambient cluster before it is in the API server,
// and that the status compares the data plane with what the relay sees.
func TestAmbientStatus(t *testing.T) {
	s := start(t)
	s.fleet()
	path, at := intent.ClusterPath("acme", "edge-1"), time.Now()
	warns := func(text string) bool { return strings.Contains(s.must(200, "GET", edge1+"/status", "").body, text) }
	relaySees := func(plane intent.DataPlane) {
		at = at.Add(time.Second)
		report := intent.Acknowledgment{Cluster: path, Type: intent.RelayType, At: at, Relay: &intent.RelayReport{DataPlane: plane}}
		if _, err := s.store.Propose(t.Context(), state.Command{Kind: state.Acknowledge, At: at, Acknowledgments: []intent.Acknowledgment{report}}); err != nil {
			t.Fatal(err)
		}
	}
	relaySees(intent.Mixed)
	diff(t, "an undeclared ztunnel", true, warns("ztunnel runs there"))

	s.must(200, "PUT", edge1, `{"metadata":{"name":"edge-1"},"spec":{"network":"n1","dataPlane":"mixed","gateways":[{"name":"eastwestgateway","role":"eastwest","addresses":["192.0.2.1"]}]}}`)
	snap, edge := s.snapshots.Build(s.store.Set(), path), s.tracker.Connect(path, response.Peer{Protocol: "sotw"})
	for _, typ := range resource.XDSTypes {
		edge.Sent(typ.GroupKind(), snap.Resources(typ.ID).Version(), snap.Revision)
		edge.Acknowledged(typ.GroupKind(), snap.Resources(typ.ID).Version())
	}
	state := func() []any {
		return []any{s.states(inboundPath)["acme/edge-1"], warns("no installer has reported"), warns("ztunnel runs there")}
	}
	diff(t, "after xDS alone", []any{"Pending", true, false}, state())

	bundle := s.must(200, "GET", edge1+"/bundle?channel=bundle-only", "", "Accept: application/yaml")
	diff(t, "the installer gets policies", true, strings.Contains(bundle.body, "kind: PeerAuthentication"))
	s.must(204, "POST", edge1+"/reports", `{"revision":`+bundle.header.Get("Meshwright-Revision")+`,"hash":`+bundle.header.Get("ETag")+`}`)
	diff(t, "after the installer", []any{"InSync", false, false}, state())

	relaySees(intent.Sidecar)
	diff(t, "a missing ztunnel", true, warns("no ztunnel is connected"))
}
