package intentapi_test

import (
	"maps"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// fleetWatcher tracks the clusters' states, as a client of the fleet status stream would.
type fleetWatcher struct {
	t      *testing.T
	events <-chan event
	states map[string]string // state and message, by cluster
}

// until applies events until the clusters have the wanted states.
func (w *fleetWatcher) until(want map[string]string) {
	w.t.Helper()
	for !maps.Equal(w.states, want) {
		var e response.FleetEvent
		received := next(w.t, w.events)
		if received.Data == "alive" {
			w.t.Fatalf("the clusters are %v, want %v", w.states, want)
		}
		parseInto(w.t, received.Data, &e)
		if e.All {
			w.states = map[string]string{}
		}
		for _, c := range e.Clusters {
			w.states[c.Cluster] = fleettest.SyncWord(c.Sync) + " " + c.Sync.Message
		}
		for _, name := range e.Removed {
			delete(w.states, name)
		}
	}
}

func TestWatchFleet(t *testing.T) {
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) {
		c.FleetInterval, c.KeepAliveInterval = 5*time.Millisecond, 10*time.Second
	})
	s.fleet()
	w := &fleetWatcher{t: t, events: s.stream(t.Context(), "/v2/status/watch")}
	w.until(map[string]string{"acme/edge-1": "NeverSeen ", "acme/edge-2": "NeverSeen "})

	path := intent.ClusterPath("acme", "edge-1")
	xdsClient := s.tracker.Connect(path, response.Peer{Address: "192.0.2.50:1234", Protocol: "delta"})
	w.until(map[string]string{"acme/edge-1": "Pending ", "acme/edge-2": "NeverSeen "})

	snap := s.snapshots.Build(s.store.State(), path)
	for _, typ := range resource.XDSTypes {
		xdsClient.Sent(typ.GroupKind(), snap.Resources(typ.ID).Version(), snap.Revision)
		xdsClient.Acknowledged(typ.GroupKind(), snap.Resources(typ.ID).Version())
	}
	w.until(map[string]string{"acme/edge-1": "InSync ", "acme/edge-2": "NeverSeen "})

	gateways := resource.Types[resource.Gateway]
	xdsClient.Sent(gateways.GroupKind(), "next", snap.Revision)
	xdsClient.Rejected(gateways.GroupKind(), "next", "no such port")
	w.until(map[string]string{"acme/edge-1": "Rejected no such port", "acme/edge-2": "NeverSeen "})

	xdsClient.Close()
	s.must(200, "DELETE", groupPath+"?cascade=true", "")
	s.must(200, "DELETE", acmePrefix+"edge-2", "")
	w.until(map[string]string{"acme/edge-1": "Disconnected "})

	// A watcher that connects later receives the full state immediately.
	later := &fleetWatcher{t: t, events: s.stream(t.Context(), "/v2/status/watch")}
	later.until(map[string]string{"acme/edge-1": "Disconnected "})
}

// TestWatchFleetEnds checks that a caller who has lost its role receives no more events.
func TestWatchFleetEnds(t *testing.T) {
	s, issuer := startWithAccess(t, func(c *intentapi.Config, _ *raftstore.Config) { c.FleetInterval = 5 * time.Millisecond })
	events := s.withToken(issuer.Token("viewer")).stream(t.Context(), "/v2/status/watch")
	next(t, events)
	s.withToken(issuer.Token("root")).must(200, "DELETE", "/v2/role-bindings/viewer", "")
	wait.True(t, "the stream to end", func() bool {
		select {
		case _, ok := <-events:
			return !ok
		default:
			return false
		}
	})
}
