package facts

import (
	"cmp"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/server/agent/istiod"
)

var epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// TestProxyProblems observes one proxy every ten seconds. A "+" marks a change of the configuration.
func TestProxyProblems(t *testing.T) {
	statuses := map[string]istiod.ProxyStatus{"synced": {IsSynced: true}, "behind": {}, "nack": {Rejection: "bad route"}}
	ready := pod{isReady: true}
	for name, test := range map[string]struct {
		pod         pod
		steps, want string
	}{
		"a change":                    {ready, "synced +behind synced", "- Pending -"},
		"a reconnect":                 {ready, "synced gone gone synced gone", "- - - - -"},
		"endpoint pushes":             {ready, "synced behind synced behind", "- - - -"},
		"a restart of istiod":         {ready, "synced gone error error gone synced", "- - - - - -"},
		"a lost connection":           {ready, "synced gone +gone gone error gone synced", "- - Pending Absent - Absent -"},
		"a silent connection":         {ready, "synced +behind behind behind gone", "- Pending Pending Stale Absent"},
		"a rejection":                 {ready, "synced nack nack nack +nack +synced", "- Pending Pending Rejecting Rejecting -"},
		"a restart of the agent":      {ready, "gone gone gone", "Pending Pending Absent"},
		"a reboot":                    {ready, "down down gone synced down", "Pending Pending Pending - -"},
		"an istiod that stays down":   {ready, strings.Repeat("down ", 31), strings.Repeat("Pending ", 30) + "-"},
		"disabled debug pages":        {ready, "error error", "- -"},
		"a pod that can't start":      {pod{}, "gone +gone gone", "- - Absent"},
		"a pod from after the change": {pod{isReady: true, proxyStartedAt: epoch.Add(time.Second)}, "behind synced +behind", "- - Pending"},
	} {
		t.Run(name, func(t *testing.T) {
			tracker, version, now := proxyTracker{records: map[string]*proxyRecord{}}, "v", epoch
			test.pod.id = "web.shop"
			var got []string
			for step := range strings.FieldsSeq(test.steps) {
				step, isChange := strings.CutPrefix(step, "+")
				if isChange {
					version += "+"
				}
				seen := istiod.Observation{Version: version}
				if status, ok := statuses[step]; ok {
					seen.Proxies = map[string]istiod.ProxyStatus{test.pod.id: status}
				} else if step == "error" || step == "down" {
					seen.Err, seen.IsUnreachable = errors.New("istiod is down"), step == "down"
				}
				tracker.observe(seen, now)
				got = append(got, cmp.Or(string(tracker.check(&test.pod, seen, now).State), "-"))
				tracker.prune(now)
				now = now.Add(10 * time.Second)
			}
			if got := strings.Join(got, " "); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}
