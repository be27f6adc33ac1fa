package clusters

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

const virtualServices, serviceEntries = "networking.istio.io/VirtualService", "networking.istio.io/ServiceEntry"

var clusterA = intent.ClusterPath("edge", "a")

// newClock returns a clock that advances by one second on each call.
func newClock() func() time.Time {
	now := fleettest.Epoch
	return func() time.Time {
		now = now.Add(time.Second)
		return now
	}
}

func at(second int) time.Time { return fleettest.Epoch.Add(time.Duration(second) * time.Second) }

func newTracker(m *fleettest.MemoryStore) *Tracker {
	return NewTracker(TrackerConfig{Store: m, Member: "hub-0", Now: newClock()})
}

func storeAcknowledgments(t *testing.T, m *fleettest.MemoryStore, taken []intent.ClusterStatus) {
	t.Helper()
	if err := m.Run(rules.Command{Kind: rules.Acknowledge, At: fleettest.Epoch, Acknowledgments: taken}); err != nil {
		t.Fatal(err)
	}
}

func diff(t *testing.T, what string, want, got any) {
	t.Helper()
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("%s (-want +got):\n%s", what, d)
	}
}

// TestDeletedClustersAreForgotten checks that the tracker keeps no state for deleted clusters.
func TestDeletedClustersAreForgotten(t *testing.T) {
	names := map[string][]string{"keep": nil}
	for i := range 20 {
		names[fmt.Sprint("c", i)] = nil
	}
	m := newStore(t, names)
	tr := newTracker(m)
	keep := tr.Connect(intent.ClusterPath("edge", "keep"), response.Peer{})
	defer keep.Close()
	for i := range 20 {
		c := tr.Connect(fleettest.ClusterPath(i), response.Peer{})
		c.Sent(virtualServices, "v1", 1)
		c.Acknowledged(virtualServices, "v1")
		if i%2 == 0 { // the connection closes before the cluster is deleted
			c.Close()
			m.MustApply(t, fleettest.RemoveOp(fleettest.ClusterPath(i)))
		} else {
			m.MustApply(t, fleettest.RemoveOp(fleettest.ClusterPath(i)))
			c.Close()
		}
	}
	diff(t, "acknowledgments of deleted clusters", []intent.ClusterStatus(nil), tr.TakeAcknowledgments())
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if len(tr.clusters) != 1 || len(tr.pending) != 0 {
		t.Errorf("%d records and %d acknowledgments are left, want 1 and 0", len(tr.clusters), len(tr.pending))
	}
}
