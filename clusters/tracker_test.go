package clusters

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/intent"
)

const virtualServices, serviceEntries = "networking.istio.io/VirtualService", "networking.istio.io/ServiceEntry"

var clusterA = intent.ClusterPath("edge", "a")

// newClock returns a clock that moves on by a second at each call.
func newClock() func() time.Time {
	now := epoch
	return func() time.Time {
		now = now.Add(time.Second)
		return now
	}
}

func at(second int) time.Time { return epoch.Add(time.Duration(second) * time.Second) }

func newTracker(m *memoryStore) *Tracker {
	return NewTracker(TrackerConfig{Store: m, Member: "hub-0", Now: newClock()})
}

func diff(t *testing.T, what string, want, got any) {
	t.Helper()
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("%s (-want +got):\n%s", what, d)
	}
}

func TestStatusOfOneConnection(t *testing.T) {
	tr := newTracker(newStore(t, map[string][]string{"a": nil}))
	none := response.XDSStatus{Connectivity: response.NeverSeen, Connections: []response.ConnectionStatus{}, Types: []response.TypeStatus{}}
	diff(t, "status before", none, tr.Status(clusterA))

	c := tr.Connect(clusterA, response.Peer{Address: "192.0.2.1:4000", Protocol: "sotw", Authority: "a.example:15010"}) // second 1
	c.Identify("sidecar~1.2.3.4~istiod-0.istio-system~x", "canary")
	c.Sent(virtualServices, "v1", 4)                      // 2
	c.Acknowledged(virtualServices, "v1")                 // 3
	c.Sent(virtualServices, "v2", 7)                      // 4
	c.Acknowledged(virtualServices, "v1")                 // stale: v2 was sent meanwhile
	c.Sent(serviceEntries, "s1", 7)                       // 5
	c.Rejected(serviceEntries, "s1", "it is no \xff use") // 6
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

	c.Acknowledged(serviceEntries, "s1") // 7: after the rejection
	c.Close()                            // 8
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

// TestAcknowledgmentsSurviveRestart stores acknowledgments and reads them with a
// new Tracker.
func TestAcknowledgmentsSurviveRestart(t *testing.T) {
	m := newStore(t, map[string][]string{"a": nil, "b": nil})
	tr := newTracker(m)
	c := tr.Connect(clusterA, response.Peer{}) // second 1
	c.Sent(virtualServices, "v1", 4)
	c.Acknowledged(virtualServices, "v1")
	c.Sent(virtualServices, "v2", 5)
	c.Acknowledged(virtualServices, "v2") // 5
	c.Sent(serviceEntries, "s2", 5)
	c.Acknowledged(serviceEntries, "s2") // 7
	want := []intent.Acknowledgment{
		{Cluster: clusterA, Type: serviceEntries, Version: "s2", Revision: 5, At: at(7)},
		{Cluster: clusterA, Type: virtualServices, Version: "v2", Revision: 5, At: at(5)},
	}
	taken := tr.TakeAcknowledgments()
	diff(t, "acknowledgments", want, taken)
	diff(t, "acknowledgments taken twice", []intent.Acknowledgment(nil), tr.TakeAcknowledgments())

	// They could not be stored, and there is a later one meanwhile.
	c.Sent(virtualServices, "v3", 6)
	c.Acknowledged(virtualServices, "v3") // 9
	tr.ReturnAcknowledgments(taken)
	want[1] = intent.Acknowledgment{Cluster: clusterA, Type: virtualServices, Version: "v3", Revision: 6, At: at(9)}
	taken = tr.TakeAcknowledgments()
	diff(t, "acknowledgments after a failure", want, taken)
	m.apply(t, intent.Command{Kind: intent.Acknowledge, Acknowledgments: taken})

	tr = NewTracker(TrackerConfig{Store: m, Now: newClock()})
	diff(t, "status after a restart", response.XDSStatus{
		Connectivity: response.Disconnected, Since: at(9), Connections: []response.ConnectionStatus{},
		Types: []response.TypeStatus{
			{Type: serviceEntries, Acknowledged: &response.VersionAt{Version: "s2", Revision: 5, At: at(7)}},
			{Type: virtualServices, Acknowledged: &response.VersionAt{Version: "v3", Revision: 6, At: at(9)}},
		},
	}, tr.Status(clusterA))

	// The edge reconnects and acknowledges the version that the store has.
	c = tr.Connect(clusterA, response.Peer{})
	c.Sent(virtualServices, "v3", 6)
	c.Acknowledged(virtualServices, "v3")
	diff(t, "acknowledgments after a restart", []intent.Acknowledgment(nil), tr.TakeAcknowledgments())
	c.Sent(virtualServices, "v4", 7)
	c.Acknowledged(virtualServices, "v4")
	if got := tr.TakeAcknowledgments(); len(got) != 1 || got[0].Version != "v4" {
		t.Errorf("acknowledgments after a change = %v, want v4", got)
	}
}

// TestDeletedClustersAreForgotten checks that nothing is kept of deleted clusters.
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
		c := tr.Connect(intent.ClusterPath("edge", fmt.Sprint("c", i)), response.Peer{})
		c.Sent(virtualServices, "v1", 1)
		c.Acknowledged(virtualServices, "v1")
		if i%2 == 0 { // its connection ends before the cluster does
			c.Close()
			m.deleteCluster(t, fmt.Sprint("c", i))
		} else {
			m.deleteCluster(t, fmt.Sprint("c", i))
			c.Close()
		}
	}
	diff(t, "acknowledgments of deleted clusters", []intent.Acknowledgment(nil), tr.TakeAcknowledgments())
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if len(tr.clusters) != 1 || len(tr.pending) != 0 {
		t.Errorf("%d records and %d acknowledgments are left, want 1 and 0", len(tr.clusters), len(tr.pending))
	}
}

func TestLongTextsAreTruncated(t *testing.T) {
	tr := newTracker(newStore(t, map[string][]string{"a": nil}))
	long := strings.Repeat("x", 1<<20)
	c := tr.Connect(clusterA, response.Peer{SNI: long, Authority: long})
	c.Identify(long, long)
	c.Sent(virtualServices, "v1", 1)
	c.Rejected(virtualServices, long, long)
	text, err := json.Marshal(tr.Status(clusterA))
	if err != nil || len(text) > 16<<10 {
		t.Errorf("the status has %d bytes, error %v", len(text), err)
	}
}

// TestRelayReports checks which reports of relays are stored, and when: a change at once,
// other numbers of proxies after a minute, and no news after an hour.
func TestRelayReports(t *testing.T) {
	m, now := newStore(t, map[string][]string{"a": nil}), epoch
	tr := NewTracker(TrackerConfig{Store: m, Now: func() time.Time { return now }})
	report := func(proxies, used int) *intent.RelayReport {
		r := &intent.RelayReport{Version: "1", Istiods: []intent.Istiod{{Name: "i", Version: "1.29.6", Proxies: proxies, SyncedProxies: proxies}}, Objects: 2, Used: used}
		if used < 2 {
			r.Unused = []intent.UnusedObject{{FailedObject: intent.FailedObject{Kind: "Gateway", Name: "g"}, State: intent.Dropped}}
		}
		return r
	}
	stored := 0
	take := func() *intent.RelayReport {
		taken := tr.TakeAcknowledgments()
		if len(taken) > 0 {
			m.apply(t, intent.Command{Kind: intent.Acknowledge, Acknowledgments: taken})
			stored++
		}
		return m.Set().Acknowledged(clusterA)[intent.RelayType].Relay
	}
	for i, step := range []struct {
		proxies, used int
		after         time.Duration // since the step before
		stored        int           // reports so far
	}{
		{1, 2, 0, 1},
		{1, 2, time.Minute, 1},
		{2, 2, 0, 2},
		{3, 2, time.Second, 2},
		{3, 1, 0, 3},
		{4, 1, 59 * time.Second, 3},
		{5, 1, time.Second, 4},
		{5, 1, 59 * time.Minute, 4},
		{5, 1, time.Minute, 5},
	} {
		now = now.Add(step.after)
		tr.RecordReport(clusterA, "hash", 3, report(step.proxies, step.used))
		got := take()
		if stored != step.stored {
			t.Fatalf("step %d: %d reports were stored, want %d: %+v", i, stored, step.stored, got)
		}
	}
	diff(t, "the last report", report(5, 1), take())
	now = now.Add(time.Second)
	tr.RecordReport(clusterA, "hash", 3, report(6, 1))
	take()
	now = now.Add(time.Minute)
	diff(t, "a report that had to wait", report(6, 1), take())
	failing := func(text string) *intent.RelayReport {
		r := report(6, 1)
		r.ReadError = text
		return r
	}
	for _, text := range []string{"reset from port 1", "reset from port 2"} {
		tr.RecordReport(clusterA, "hash", 3, failing(text))
		diff(t, "an error is news, and another text is not", failing("reset from port 1"), take())
	}
	m.deleteCluster(t, "a")
	tr.RecordReport(clusterA, "hash", 3, report(1, 1))
	take()
	if len(tr.pending) != 0 {
		t.Errorf("%d reports of deleted clusters are kept", len(tr.pending))
	}
}

// TestRelayAtOtherMember checks that even the brief report of a member says who acknowledges.
func TestRelayAtOtherMember(t *testing.T) {
	m := newStore(t, map[string][]string{"a": nil})
	for protocol, want := range map[string]bool{RelayProtocol: true, "sotw": false} {
		other := NewTracker(TrackerConfig{Store: m})
		other.Connect(clusterA, response.Peer{Protocol: protocol})
		status := NewTracker(TrackerConfig{Store: m}).Status(clusterA)
		Merge(&status, other.Report(nil)[clusterA])
		diff(t, "a relay with the protocol "+protocol, want, status.ViaRelay)
	}
}
