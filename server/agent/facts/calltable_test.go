package facts

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/server/agent/istiod"
)

// A tableRun feeds a callTable on a virtual clock.
type tableRun struct {
	table   callTable
	now     time.Time
	summary []intent.FailedCallFacts
}

// advance calls each every three seconds, and returns the number of summaries that the hub would store.
func (r *tableRun) advance(d time.Duration, each func()) (writes int) {
	for end := r.now.Add(d); r.now.Before(end); r.now = r.now.Add(3 * time.Second) {
		each()
		if next := r.table.summarize(r.now); !slices.Equal(next, r.summary) {
			r.summary, writes = next, writes+1
		}
	}
	return writes
}

func (r *tableRun) describe(k intent.FailedCallKey) string {
	i := slices.IndexFunc(r.summary, func(f intent.FailedCallFacts) bool { return f.FailedCallKey == k })
	switch {
	case i < 0:
		return "absent"
	case r.summary[i].IsPersistent:
		return "persistent"
	}
	return "listed"
}

var (
	noEndpoint = intent.FailedCallKey{Reporter: webPods, Reason: intent.FailureNoEndpoint, Host: "db.shop", Port: 80}
	denied     = intent.FailedCallKey{Reporter: webPods, Reason: intent.FailureDenied, IsIncoming: true, Caller: intent.Account{Namespace: "shop", Name: "till"}, Port: 80}
)

func TestPersistence(t *testing.T) {
	r := &tableRun{now: epoch.Add(59 * time.Second)}
	fail := func() { r.table.add(noEndpoint, "", r.now); r.table.add(denied, "", r.now) }
	idle := func() {}
	var got []string
	for _, step := range []struct {
		duration time.Duration
		each     func()
	}{
		{3 * time.Second, fail}, {110 * time.Second, fail}, {10 * time.Minute, idle}, // a restart
		{3 * time.Minute, fail}, {3 * time.Second, func() { r.table.restartDenials(func(string) bool { return true }) }}, {4 * time.Minute, idle}, {24 * time.Hour, idle},
	} {
		writes := r.advance(step.duration, step.each)
		got = append(got, fmt.Sprint(r.describe(noEndpoint), " ", r.describe(denied), " ", writes))
	}
	want := []string{
		"listed listed 1", "listed listed 0", "listed listed 0",
		"persistent persistent 1", "persistent listed 1", "listed listed 1", "absent absent 1",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the states and the writes (-want +got):\n%s", diff)
	}
}

// TestFrequency gives the failures in each minute, and lists the minutes at whose end the call is reported as frequent.
func TestFrequency(t *testing.T) {
	for name, c := range map[string]struct {
		key          intent.FailedCallKey
		counts, want string
	}{
		"an outage":             {noEndpoint, "999990000", "--FFFFF--"},
		"one failure a minute":  {noEndpoint, "111111111", "---------"},
		"just below the floor":  {noEndpoint, "444444444", "---------"},
		"around the floor":      {noEndpoint, "556434523", "--FFFFFFF"},
		"a trickle remains":     {noEndpoint, "999111111", "--FFF----"},
		"two bursts":            {noEndpoint, "990099000", "---------"},
		"a stranger is refused": {denied, "999999999", "---------"},
	} {
		r, got := &tableRun{now: epoch}, ""
		for _, digit := range c.counts {
			for range digit - '0' {
				r.table.add(c.key, "", r.now)
			}
			r.advance(time.Minute, func() {})
			got += map[bool]string{true: "F", false: "-"}[r.summary[0].Rate.IsFrequent]
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

// TestPeriodicFailure checks that a call that fails every other minute does not keep changing the summary.
func TestPeriodicFailure(t *testing.T) {
	r := &tableRun{now: epoch}
	writes := r.advance(time.Hour, func() {
		if r.now.Sub(epoch)%(2*time.Minute) == 0 {
			r.table.add(noEndpoint, "", r.now)
		}
	})
	if got, want := fmt.Sprint(r.describe(noEndpoint), " ", writes), "persistent 5"; got != want {
		t.Errorf("the state and the writes are %q, want %q", got, want)
	}
}

// TestFlood checks that a flood of different refusals causes few writes, and hides no call that really fails.
func TestFlood(t *testing.T) {
	for _, workloads := range []int{1, 20} {
		r, n := &tableRun{now: epoch}, 0
		flood := func() {
			for range 100 {
				n++
				k := denied
				k.Method, k.Path, k.Port = "GET", fmt.Sprint("/", n), n%1000
				if i := n % workloads; i > 0 {
					k.Reporter.Namespace = fmt.Sprint(i)
				}
				r.table.add(k, "", r.now)
			}
		}
		writes := r.advance(50*time.Minute, flood)
		t.Logf("%d refusals at %d workloads cause %d writes", n, workloads, writes)
		if writes > 7 || len(r.summary) > min(workloads*maxCallsPerWorkload, intent.MaxFailedCalls) {
			t.Errorf("%d workloads: %d writes and %d entries", workloads, writes, len(r.summary))
		}

		elsewhere := noEndpoint
		elsewhere.Reporter = dbPods
		r.advance(4*time.Minute, func() { flood(); r.table.add(noEndpoint, "", r.now); r.table.add(elsewhere, "", r.now) })
		if got := r.describe(noEndpoint) + " " + r.describe(elsewhere); got != "persistent persistent" {
			t.Errorf("%d workloads: the calls that fail are %s", workloads, got)
		}
	}
}

// TestPolicyChangeElsewhere checks that another team's edits don't hide a call that keeps being denied.
func TestPolicyChangeElsewhere(t *testing.T) {
	seen := istiod.Observation{Meshes: make([]istiod.MeshConfig, 1)}
	seen.Meshes[0].RootNamespace = "istio-system"
	for change, want := range map[PolicyChange]bool{
		{Namespace: "bank"}: true, {Namespace: "shop"}: false,
		{Namespace: "istio-system"}: false, {Namespace: "istio-system", IsForOneWorkload: true}: true,
	} {
		r, err := NewReader(nil, &testfile.Memory{})
		if err != nil {
			t.Fatal(err)
		}
		now := time.Unix(1e9, 0)
		for range 6 {
			now = now.Add(time.Minute)
			r.NotePolicyChange(change, seen)
			r.receiver.calls.add(intent.FailedCallKey{Reporter: intent.Pods{Namespace: "shop"}, Reason: intent.FailureDenied}, "", now)
		}
		if got := r.receiver.calls.summarize(now)[0].IsPersistent; got != want {
			t.Errorf("with the change %+v, the denial is persistent: %t", change, got)
		}
	}
}

// TestOutageThatGrows checks that the hub learns at once when an outage reaches the rate that affects health.
func TestOutageThatGrows(t *testing.T) {
	r := &tableRun{now: epoch}
	timeout := noEndpoint
	timeout.Reason = intent.FailureTimeout
	fail := func() { r.table.add(timeout, "", r.now) }

	r.advance(20*time.Minute, func() {})
	for range 3 * (intent.OutageMinutes + 1) {
		fail()
		r.advance(21*time.Second, func() {})
	}
	if rate := r.summary[0].Rate; !rate.IsOutage || rate.IsSevereOutage() {
		t.Errorf("three failures a minute are reported as %+v", rate)
	}
	r.advance(3*time.Minute, fail)
	if rate := r.summary[0].Rate; !rate.IsSevereOutage() {
		t.Errorf("twenty failures a minute are reported as %+v", rate)
	}
}
