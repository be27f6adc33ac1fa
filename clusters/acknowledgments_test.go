package clusters

import (
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// TestAcknowledgedByAllConnections checks that a cluster has acknowledged a
// version only when all its connections have.
func TestAcknowledgedByAllConnections(t *testing.T) {
	tr := newTracker(newStore(t, map[string][]string{"a": nil}))
	one, two := tr.Connect(clusterA, response.Peer{Address: "one"}), tr.Connect(clusterA, response.Peer{Address: "two"})
	acknowledged := func() string {
		for _, s := range tr.Status(clusterA).Types {
			if s.Acknowledged != nil {
				return s.Acknowledged.Version
			}
		}
		return ""
	}
	steps := []struct {
		do   func()
		want string
	}{
		{func() { one.Sent(virtualServices, "v1", 1); two.Sent(virtualServices, "v1", 1) }, ""},
		{func() { one.Acknowledged(virtualServices, "v1") }, ""},
		{func() { two.Acknowledged(virtualServices, "v1") }, "v1"},
		{func() {
			one.Sent(virtualServices, "v2", 2)
			two.Sent(virtualServices, "v2", 2)
			one.Acknowledged(virtualServices, "v2")
		}, "v1"},
		{func() { two.Rejected(virtualServices, "v2", "no") }, "v1"},
		{func() { two.Close() }, "v2"},
		{func() { two = tr.Connect(clusterA, response.Peer{Address: "two again"}) }, "v2"},
		{func() { two.Sent(virtualServices, "v2", 3) }, "v2"},
		{func() { one.Sent(virtualServices, "v3", 4); one.Acknowledged(virtualServices, "v3") }, "v2"},
		{func() { two.Sent(virtualServices, "v3", 4); two.Acknowledged(virtualServices, "v3") }, "v3"},
	}
	for i, step := range steps {
		step.do()
		if got := acknowledged(); got != step.want {
			t.Errorf("step %d: the cluster has acknowledged %q, want %q", i, got, step.want)
		}
	}
}

// TestAcknowledgmentsSurviveRestart checks that a new Tracker reads the stored acknowledgments.
func TestAcknowledgmentsSurviveRestart(t *testing.T) {
	m := newStore(t, map[string][]string{"a": nil, "b": nil})
	tr := newTracker(m)
	c := tr.Connect(clusterA, response.Peer{}) // at second 1
	c.Sent(virtualServices, "v1", 4)
	c.Acknowledged(virtualServices, "v1")
	c.Sent(virtualServices, "v2", 5)
	c.Acknowledged(virtualServices, "v2") // at second 5
	c.Sent(serviceEntries, "s2", 5)
	c.Acknowledged(serviceEntries, "s2") // at second 7
	want := []intent.ClusterStatus{{Cluster: clusterA, Types: map[string]intent.Acknowledgment{
		serviceEntries:  {Version: "s2", Revision: 5, At: at(7)},
		virtualServices: {Version: "v2", Revision: 5, At: at(5)},
	}}}
	taken := tr.TakeAcknowledgments()
	diff(t, "acknowledgments", want, taken)
	diff(t, "acknowledgments taken twice", []intent.ClusterStatus(nil), tr.TakeAcknowledgments())

	// Storing the acknowledgments failed, and a newer acknowledgment arrives in the meantime.
	c.Sent(virtualServices, "v3", 6)
	c.Acknowledged(virtualServices, "v3") // at second 9
	tr.ReturnAcknowledgments(taken)
	want[0].Types[virtualServices] = intent.Acknowledgment{Version: "v3", Revision: 6, At: at(9)}
	taken = tr.TakeAcknowledgments()
	diff(t, "acknowledgments after a failure", want, taken)
	storeAcknowledgments(t, m, taken)

	tr = NewTracker(TrackerConfig{Store: m, Now: newClock()})
	diff(t, "status after a restart", response.XDSStatus{
		Connectivity: response.Disconnected, Since: at(9), IsSinceEstimated: true, Connections: []response.ConnectionStatus{},
		Types: []response.TypeStatus{
			{Type: serviceEntries, Acknowledged: &response.VersionAt{Version: "s2", Revision: 5, At: at(7)}},
			{Type: virtualServices, Acknowledged: &response.VersionAt{Version: "v3", Revision: 6, At: at(9)}},
		},
	}, tr.Status(clusterA))

	// istiod reconnects and acknowledges the version that is already stored.
	c = tr.Connect(clusterA, response.Peer{})
	c.Sent(virtualServices, "v3", 6)
	c.Acknowledged(virtualServices, "v3")
	diff(t, "acknowledgments after a restart", []intent.ClusterStatus(nil), tr.TakeAcknowledgments())
	c.Sent(virtualServices, "v4", 7)
	c.Acknowledged(virtualServices, "v4")
	if got := tr.TakeAcknowledgments(); len(got) != 1 || len(got[0].Types) != 1 || got[0].Types[virtualServices].Version != "v4" {
		t.Errorf("acknowledgments after a change = %v, want v4", got)
	}
}
