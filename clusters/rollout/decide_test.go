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
	for _, tc := range []struct {
		strategy string
		a, b     ClusterState
		want     string
	}{
		{`{}`, acknowledged, acknowledged, "{promote a, b confirmed the change (evidence: proxies)}"},
		{`{}`, acknowledged, ClusterState{State: response.StateInSync, Evidence: response.EvidenceIstiod}, "{promote a, b confirmed the change (evidence: istiod on b; proxies on a)}"},
		{`{}`, acknowledged, gone, "{ it waits for b}"},
		{`{}`, acknowledged, refused, "{abort b in wave 1 rejects the change: no}"},
		{`{}`, acknowledged, ClusterState{State: response.StatePending, Message: "it is mute", For: time.Hour}, "{abort b in wave 1 has not confirmed the change within 10m: it is mute}"},
		{`{}`, acknowledged, ClusterState{State: response.StateUnverified, Message: "no istiod", For: time.Minute}, "{ it waits for b}"},
		{`{}`, acknowledged, ClusterState{State: response.StateUnverified, Message: "no istiod", For: time.Hour}, "{abort b in wave 1 has not confirmed the change within 10m: no istiod}"},
		{`{"maxFailures":1}`, acknowledged, refused, "{promote wave 1 goes on without b (evidence: proxies on a)}"},
		{`{"maxFailures":2}`, refused, refused, "{abort no cluster has confirmed the change, and a rejects the change: no}"},
		{`{"absent":{"waitFor":1}}`, acknowledged, absent, "{promote wave 1 goes on without b (evidence: proxies on a)}"},
		{`{"absent":{"waitFor":2}}`, acknowledged, absent, "{ it waits for b}"},
		{`{"absent":{"policy":"skip"}}`, acknowledged, absent, "{promote wave 1 goes on without b (evidence: proxies on a)}"},
		{`{"absent":{"policy":"skip"}}`, acknowledged, reconnecting, "{ it waits for b}"},
		{`{"absent":{"policy":"skip"}}`, gone, gone, "{ it waits for a, b}"},
		{`{"absent":{"policy":"late"}}`, acknowledged, absent, "{ it waits for b}"},
		{`{"absent":{"policy":"late"}}`, acknowledged, gone, "{abort b in wave 1 has been disconnected for 10m}"},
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
