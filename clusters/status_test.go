package clusters

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
)

func TestStatusOfOneConnection(t *testing.T) {
	tr := newTracker(newStore(t, map[string][]string{"a": nil}))
	none := response.XDSStatus{Connectivity: response.NeverSeen, Connections: []response.ConnectionStatus{}, Types: []response.TypeStatus{}}
	diff(t, "status before", none, tr.Status(clusterA))

	c := tr.Connect(clusterA, response.Peer{Address: "192.0.2.1:4000", Protocol: "sotw", Authority: "a.example:15010"}) // at second 1
	c.Identify("sidecar~1.2.3.4~istiod-0.istio-system~x", "canary")
	c.Sent(virtualServices, "v1", 4)                      // at second 2
	c.Acknowledged(virtualServices, "v1")                 // at second 3
	c.Sent(virtualServices, "v2", 7)                      // at second 4
	c.Acknowledged(virtualServices, "v1")                 // stale: v2 has already been sent
	c.Sent(serviceEntries, "s1", 7)                       // at second 5
	c.Rejected(serviceEntries, "s1", "it is no \xff use") // at second 6
	types := []response.TypeStatus{
		{Type: serviceEntries, Sent: &response.VersionAt{Version: "s1", Revision: 7, At: at(5)}, Rejected: &response.Rejection{Version: "s1", Message: "it is no � use", At: at(6)}},
		{Type: virtualServices, Sent: &response.VersionAt{Version: "v2", Revision: 7, At: at(4)}, Acknowledged: &response.VersionAt{Version: "v1", Revision: 4, At: at(3)}},
	}
	want := response.XDSStatus{
		Connectivity: response.Connected, Since: at(1),
		Connections: []response.ConnectionStatus{{
			Peer: response.Peer{
				Address: "192.0.2.1:4000", Protocol: "sotw", Authority: "a.example:15010",
				Node: "sidecar~1.2.3.4~istiod-0.istio-system~x", Revision: "canary",
			},
			Member: "hub-0", Since: at(1), Types: types,
		}},
		Types: types,
	}
	diff(t, "status while connected", want, tr.Status(clusterA))

	c.Acknowledged(serviceEntries, "s1") // at second 7, after the rejection
	c.Close()                            // at second 8
	diff(t, "status afterwards", response.XDSStatus{
		Connectivity: response.Disconnected, Since: at(8), Connections: []response.ConnectionStatus{},
		Types: []response.TypeStatus{
			{Type: serviceEntries, Acknowledged: &response.VersionAt{Version: "s1", Revision: 7, At: at(7)}},
			{Type: virtualServices, Acknowledged: &response.VersionAt{Version: "v1", Revision: 4, At: at(3)}},
		},
	}, tr.Status(clusterA))
}

func TestStatusJSON(t *testing.T) {
	tr := newTracker(newStore(t, map[string][]string{"a": nil}))
	c := tr.Connect(clusterA, response.Peer{Address: "192.0.2.1:4000", Protocol: "delta", SNI: "a.example"})
	c.Sent(virtualServices, "v1", 4)
	c.Acknowledged(virtualServices, "v1")
	got, err := json.MarshalIndent(tr.Status(clusterA), "", " ")
	if err != nil {
		t.Fatal(err)
	}
	const types = `[
  {
   "type": "networking.istio.io/VirtualService",
   "sent": {
    "version": "v1",
    "revision": 4,
    "at": "2026-01-02T03:04:07Z"
   },
   "acknowledged": {
    "version": "v1",
    "revision": 4,
    "at": "2026-01-02T03:04:08Z"
   }
  }
 ]`
	want := `{
 "connectivity": "Connected",
 "since": "2026-01-02T03:04:06Z",
 "connections": [
  {
   "address": "192.0.2.1:4000",
   "protocol": "delta",
   "sni": "a.example",
   "member": "hub-0",
   "since": "2026-01-02T03:04:06Z",
   "types": ` + strings.ReplaceAll(types, "\n", "\n  ") + `
  }
 ],
 "types": ` + types + `
}`
	diff(t, "JSON", want, string(got))
}

// TestStatusAfterAnotherNodeRestarts checks that a node doesn't report its own disconnection if the cluster has
// acknowledged a version on another node since.
func TestStatusAfterAnotherNodeRestarts(t *testing.T) {
	m := newStore(t, map[string][]string{"a": nil})
	clock := newClock()
	here := NewTracker(TrackerConfig{Store: m, Now: clock})
	there := NewTracker(TrackerConfig{Store: m, Now: clock})
	here.Connect(clusterA, response.Peer{}).Close() // at second 2
	c := there.Connect(clusterA, response.Peer{})
	c.Sent(virtualServices, "v1", 4)
	c.Acknowledged(virtualServices, "v1") // at second 5
	storeAcknowledgments(t, m, there.TakeAcknowledgments())

	diff(t, "status", response.XDSStatus{
		Connectivity: response.Disconnected, Since: at(5), IsSinceEstimated: true, Connections: []response.ConnectionStatus{},
		Types: []response.TypeStatus{{Type: virtualServices, Acknowledged: &response.VersionAt{Version: "v1", Revision: 4, At: at(5)}}},
	}, here.Status(clusterA))
}
