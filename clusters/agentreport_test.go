package clusters

import (
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// TestAgentReports checks which agent reports are stored, and when: a changed report immediately, a report in
// which only proxy counts changed after a minute, and an unchanged report after an hour.
func TestAgentReports(t *testing.T) {
	m, now := newStore(t, map[string][]string{"a": nil}), fleettest.Epoch
	tr := NewTracker(TrackerConfig{Store: m, Now: func() time.Time { return now }})
	report := func(proxies, used int) *intent.AgentReport {
		r := &intent.AgentReport{Version: "1", Istiods: []intent.Istiod{{Name: "i", Version: "1.29.6", Proxies: proxies, SyncedProxies: proxies}}, Objects: 2, Used: used}
		if used < 2 {
			r.Unused = []intent.UnusedObject{{FailedObject: intent.FailedObject{Kind: "Gateway", Name: "g"}, State: intent.Dropped}}
		}
		return r
	}
	stored := 0
	take := func() *intent.AgentReport {
		taken := tr.TakeAcknowledgments()
		if len(taken) > 0 {
			storeAcknowledgments(t, m, taken)
			stored++
		}
		return m.State().AgentStatus(clusterA).Report
	}
	for i, step := range []struct {
		proxies, used int
		after         time.Duration // time since the previous step
		stored        int           // total number of reports stored so far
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
	failing := func(text string) *intent.AgentReport {
		r := report(6, 1)
		r.ReadError = text
		return r
	}
	for _, text := range []string{"reset from port 1", "reset from port 2"} {
		tr.RecordReport(clusterA, "hash", 3, failing(text))
		diff(t, "an error is news, and another text is not", failing("reset from port 1"), take())
	}
	m.MustApply(t, fleettest.RemoveOp(clusterA))
	tr.RecordReport(clusterA, "hash", 3, report(1, 1))
	take()
	if len(tr.pending) != 0 {
		t.Errorf("%d reports of deleted clusters are kept", len(tr.pending))
	}
}
