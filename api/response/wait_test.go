package response

import "testing"

func TestWaitProgress(t *testing.T) {
	on := func(sync, health State) IntentDelivery {
		return IntentDelivery{Sync: Condition{State: sync}, Health: Condition{State: health}}
	}
	healthy, offline := on(StateInSync, StateHealthy), on(StatePending, StateUnknown)
	offline.IsOffline = true
	for name, test := range map[string]struct {
		clusters []IntentDelivery
		deleted  *Deletion
		isFinal  [3]bool // for in-sync, ready and healthy
	}{
		"healthy":                {[]IntentDelivery{healthy}, nil, [3]bool{true, true, true}},
		"unknown":                {[]IntentDelivery{healthy, on(StateInSync, StateUnknown)}, nil, [3]bool{true, true, false}},
		"progressing":            {[]IntentDelivery{on(StateInSync, StateProgressing)}, nil, [3]bool{true, false, false}},
		"degraded":               {[]IntentDelivery{on(StateInSync, StateDegraded)}, nil, [3]bool{true, false, false}},
		"pending":                {[]IntentDelivery{on(StatePending, StateHealthy)}, nil, [3]bool{}},
		"rejected":               {[]IntentDelivery{on(StateFailed, StateHealthy), on(StatePending, StateHealthy)}, nil, [3]bool{true, true, true}},
		"one offline":            {[]IntentDelivery{healthy, offline}, nil, [3]bool{true, true, true}},
		"all offline":            {[]IntentDelivery{offline}, nil, [3]bool{}},
		"deletion rejected":      {[]IntentDelivery{on(StateFailed, StateHealthy)}, &Deletion{}, [3]bool{}},
		"deleted except offline": {[]IntentDelivery{offline}, &Deletion{}, [3]bool{true, true, true}},
	} {
		status := IntentStatus{Clusters: test.clusters, Deleted: test.deleted}
		for i, condition := range WaitConditions {
			if got := status.Progress(condition).IsFinal(); got != test.isFinal[i] {
				t.Errorf("%s: the wait for %s is final: %t, want %t", name, condition, got, test.isFinal[i])
			}
		}
	}
}
