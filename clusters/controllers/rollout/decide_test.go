package rollout

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
)

func TestDecide(t *testing.T) {
	acknowledged, refused := ClusterState{State: response.StateInSync, Evidence: response.EvidenceProxies}, ClusterState{State: response.StateRejected, Message: "no"}
	reconnecting, absent, gone := ClusterState{State: response.StateDisconnected}, ClusterState{State: response.StateDisconnected, For: 3 * time.Minute}, ClusterState{State: response.StateDisconnected, For: time.Hour}
	neverSeen := func(lasted time.Duration) ClusterState {
		return ClusterState{State: response.StateNeverSeen, For: lasted}
	}
	for _, tc := range []struct {
		strategy string
		a, b     ClusterState
		want     string
	}{
		{`{}`, acknowledged, acknowledged, "{promote a, b acknowledged the change (evidence: proxies)}"},
		{`{}`, acknowledged, ClusterState{State: response.StateInSync, Evidence: response.EvidenceIstiod}, "{promote a, b acknowledged the change (evidence: istiod on b; proxies on a)}"},
		{`{"absentAfter":"2h"}`, acknowledged, gone, "{ waiting for b}"},
		{`{}`, acknowledged, refused, "{abort b in wave 1 rejected the change: no}"},
		{`{}`, acknowledged, ClusterState{State: response.StatePending, Message: "it is mute", For: time.Hour}, "{abort b in wave 1 has not acknowledged the change within 10m: it is mute}"},
		{`{}`, acknowledged, ClusterState{State: response.StateUnverified, Message: "no istiod", For: time.Minute}, "{ waiting for b}"},
		{`{}`, acknowledged, ClusterState{State: response.StateUnverified, Message: "no istiod", For: time.Hour}, "{abort b in wave 1 has not acknowledged the change within 10m: no istiod}"},
		{`{"maxFailures":1}`, acknowledged, refused, "{promote wave 1 continues without b (evidence: proxies on a)}"},
		{`{"maxFailures":2}`, refused, refused, "{abort no cluster has acknowledged the change, and a rejected the change: no}"},
		{`{}`, acknowledged, absent, "{promote wave 1 continues without b (evidence: proxies on a)}"},
		{`{}`, acknowledged, reconnecting, "{ waiting for b}"},
		{`{}`, gone, gone, "{ waiting for a, b}"},

		// A cluster that has never connected is absent, like a disconnected cluster. A pending cluster is not.
		{`{}`, acknowledged, neverSeen(3 * time.Minute), "{promote wave 1 continues without b (evidence: proxies on a)}"},
		{`{}`, acknowledged, neverSeen(0), "{ waiting for b}"},
		{`{}`, neverSeen(time.Hour), neverSeen(time.Hour), "{ waiting for a, b}"},
		{`{}`, acknowledged, ClusterState{State: response.StatePending, For: 3 * time.Minute}, "{ waiting for b}"},
	} {
		r := &intent.RolloutSpec{Progress: waves.Progress{Phase: waves.Progressing, Reached: 1, Steps: []waves.Step{{Wave: 1, Clusters: []string{"a", "b"}}}}}
		if err := json.Unmarshal([]byte(tc.strategy), &r.Strategy); err != nil {
			t.Fatal(err)
		}
		r.Strategy.Normalize()
		if got := fmt.Sprint(Decide(nil, r, map[string]ClusterState{"a": tc.a, "b": tc.b}, time.Time{})); got != tc.want {
			t.Errorf("%s with %v and %v: got %s, want %s", tc.strategy, tc.a, tc.b, got, tc.want)
		}
	}
}
