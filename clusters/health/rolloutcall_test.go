package health_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// A chain is a data center with the service pay, and 40 shops that call it. All of them report failed calls.
type chain struct {
	t              *testing.T
	store          *fleettest.MemoryStore
	now            time.Time
	connectedSince map[string]time.Time // zero for a disconnected cluster; the default is long ago
}

func yamlDocument(kind, metadata, spec string) string {
	return "---\n{apiVersion: meshwright.io/v1, kind: " + kind + ", metadata: {" + metadata + "}, spec: {" + spec + "}}\n"
}

const payClients = "clients: [{name: till, allow: [GET /prices, GET /api/v1/items/*]}, kiosk, {name: audit, project: bank, group: prod}]"

func payDocument(spec string) string {
	return yamlDocument("Service", "name: pay, project: shop, group: prod", "port: 80, targetPort: 80, protocol: HTTP, "+spec)
}

func shops(count int) (names []string) {
	for i := range count {
		names = append(names, fmt.Sprint("s", i))
	}
	return names
}

func newReportingChain(t *testing.T) *chain {
	c := &chain{t, fleettest.NewMemoryStore(), fleettest.Epoch.Add(10 * time.Minute), map[string]time.Time{}}
	text := yamlDocument("Cluster", "name: dc", "network: dc, reportFailedCalls: true, gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}, {name: entry, role: ingress, addresses: [192.0.2.2]}]")
	for _, name := range shops(40) {
		text += yamlDocument("Cluster", "name: "+name+", labels: {tier: shop}", "reportFailedCalls: true, network: "+name+", trustDomain: "+name+".example")
	}
	text += yamlDocument("Group", "name: prod, project: bank", "namespace: bank, apps: {audit: {labels: {app: audit}}}, placements: [{apps: [audit], selector: {tier: shop}}]") +
		yamlDocument("Group", "name: prod, project: shop", "namespace: shop, apps: {pay: {labels: {app: pay}}, tax: {labels: {app: tax}}, till: {labels: {app: till}}, kiosk: {labels: {app: kiosk}}}, "+
			"placements: [{apps: [pay, tax], clusters: [dc]}, {apps: [till, kiosk], selector: {tier: shop}}]") +
		yamlDocument("Service", "name: tax, project: shop, group: prod", "port: 80, clients: [till]")
	c.store.MustApply(t, slices.Concat(fleettest.ParseWrites(t, text+payDocument(payClients))...)...)
	c.report(nil, append(shops(40), "dc")...)
	return c
}

func (c *chain) report(calls []intent.FailedCallFacts, clusters ...string) {
	for _, name := range clusters {
		c.now = c.now.Add(time.Millisecond)
		acknowledge(c.t, c.store, report(intent.ClusterPath("edge", name), &intent.ClusterFacts{Kubernetes: &intent.KubernetesFacts{}, ReceivesFailedCalls: true, FailedCalls: calls}, c.now)...)
	}
}

func (c *chain) evaluator() *health.Evaluator {
	v := health.NewEvaluator(c.store.State(), c.now, nil)
	v.ConnectedSince = func(cluster intent.Path) (time.Time, bool) {
		since, isSet := c.connectedSince[cluster.Name()]
		return since, !isSet || !since.IsZero()
	}
	return v
}

// rollOut replaces the spec of pay on the given clusters.
func (c *chain) rollOut(spec string, clusters []string) {
	step := waves.Step{Wave: 1}
	for _, name := range slices.Sorted(slices.Values(clusters)) {
		step.Clusters = append(step.Clusters, "edge/"+name)
	}
	ops := fleettest.ParseWrites(c.t, payDocument(spec))[0]
	err := c.store.Run(rules.Command{
		Kind: rules.Transact, At: fleettest.Epoch, Ops: append([]intent.Op{fleettest.RemoveOp(ops[0].Path)}, ops...),
		Rollout: &rules.RolloutPlan{Strategy: waves.Strategy{Soak: "10m"}, Steps: []waves.Step{step}}, HealthProblems: c.evaluator().KnownProblems,
	})
	if err != nil {
		c.t.Fatal(err)
	}
}

func TestRolloutCalls(t *testing.T) {
	type records = []intent.FailedCallFacts
	sent := func(namespace, app, service string, reason intent.FailureReason) records {
		return persistent(intent.FailedCallKey{Reporter: intent.Pods{Namespace: namespace, Selector: "app=" + app}, Reason: reason, Host: service + ".shop.mesh.internal", Port: 80})
	}
	received := func(account, path string, reason intent.FailureReason, isFromMany bool) records {
		calls := persistent(intent.FailedCallKey{
			Reporter: intent.Pods{Namespace: "shop", Selector: "app=pay"}, IsIncoming: true, Reason: reason,
			Caller: intent.Account{Namespace: "shop", Name: account}, Port: 80, Method: "GET", Path: path,
		})
		calls[0].TrustDomain, calls[0].HasOtherTrustDomains = "s0.example", isFromMany
		return calls
	}
	const route = payClients + ", routes: [{name: quick, timeout: 1ms}]"
	edit := func(from, to string) string { return strings.Replace(payClients, from, to, 1) }
	timeout, brief, denial := sent("shop", "till", "pay", "Timeout"), sent("shop", "till", "pay", "Timeout"), received("till", "/prices", "Denied", true)
	brief[0].IsPersistent = false
	otherPath := slices.Clone(timeout)
	otherPath[0].Method, otherPath[0].Path = "GET", "/shops/paris"
	flaky := slices.Clone(brief)
	flaky[0].Rate = usualRate
	yesterday := slices.Clone(brief)
	yesterday[0].Rate = outageRate // of another path
	yesterday[0].LastSeen = fleettest.Epoch.Add(-20 * time.Hour)
	steady := slices.Concat(received("till", "/prices", "Reset", false), received("till", "/api/v1/*", "Reset", true))
	steady[0].Rate, steady[1].Rate = usualRate, usualRate
	lull := slices.Clone(steady)
	lull[1].IsPersistent = false
	dc, canary, typo := []string{"dc"}, shops(1), edit("/prices", "/pirces")

	for name, test := range map[string]struct {
		spec               string
		reached, reporters []string
		calls              records
		prepare            func(*chain)
		want               string
	}{
		"a sole canary":                  {route, canary, canary, timeout, nil, "degrades [edge/s0]"},
		"one shop among many":            {route, shops(40), canary, timeout, nil, "ignored [edge/s0]"},
		"two shops among many":           {route, shops(40), shops(2), timeout, nil, "degrades [edge/s0 edge/s1]"},
		"the callers of a server":        {route, dc, shops(2), sent("shop", "till", "pay", "Reset"), nil, "degrades [edge/s0 edge/s1]"},
		"a shop without the change":      {route, canary, []string{"s1"}, timeout, nil, ""},
		"two paths on one shop":          {route, shops(40), canary, slices.Concat(timeout, otherPath), nil, "ignored [edge/s0]"},
		"a brief failure":                {route, canary, canary, brief, nil, ""},
		"an older failure":               {route, canary, canary, timeout, func(c *chain) { c.report(timeout, "s0") }, ""},
		"an older failure of a caller":   {route, dc, shops(2), timeout, func(c *chain) { c.report(timeout, "s0", "s1") }, ""},
		"an older brief failure":         {route, canary, canary, timeout, func(c *chain) { c.report(brief, "s0") }, "degrades [edge/s0]"},
		"a call that is flaky elsewhere": {route, canary, canary, timeout, func(c *chain) { c.report(flaky, "s39") }, "degrades [edge/s0]"},
		"a stale record":                 {route, canary, canary, yesterday, nil, ""},
		"many callers after a lull":      {route, dc, dc, steady, func(c *chain) { c.report(lull, "dc") }, ""},
		"another service":                {route, canary, canary, sent("shop", "till", "tax", "Timeout"), nil, ""},
		"another client":                 {typo, dc, shops(2), sent("shop", "kiosk", "pay", "Timeout"), nil, ""},
		"another project's caller":       {route, canary, canary, sent("bank", "audit", "pay", "Timeout"), nil, "pauses []"},
		"a disconnected caller":          {route, canary, canary, timeout, func(c *chain) { c.connectedSince["s0"] = time.Time{} }, ""},
		"a disconnected server":          {route, canary, canary, timeout, func(c *chain) { c.connectedSince["dc"] = time.Time{} }, ""},
		"a reboot":                       {route, canary, canary, timeout, func(c *chain) { c.connectedSince["s0"] = c.now }, "delays [edge/s0]"},

		"a mistyped path":           {typo, dc, dc, denial, nil, "pauses [edge/dc]"},
		"a server in the last step": {typo, append(shops(40), "dc"), dc, denial, nil, "pauses [edge/dc]"},
		"a mistyped long path":      {edit("items", "itmes"), dc, dc, received("till", "/api/v1/*", "Denied", true), nil, "pauses [edge/dc]"},
		"a mistyped identity":       {edit("till,", "till, serviceAccount: til,"), dc, dc, denial, nil, "pauses [edge/dc]"},
		"the denials of one shop":   {typo, dc, dc, received("till", "/prices", "Denied", false), nil, "ignored [edge/s0]"},
		"a forbidden request":       {typo, dc, dc, received("till", "/admin/*", "Denied", true), nil, ""},
		"a denial that spreads":     {typo, dc, dc, denial, func(c *chain) { c.report(received("till", "/prices", "Denied", false), "dc") }, "pauses [edge/dc]"},
		"an older denial":           {typo, dc, dc, denial, func(c *chain) { c.report(denial, "dc") }, ""},
		"a stranger":                {route, dc, dc, received("thief", "/prices", "Denied", true), nil, ""},
		"a removed client":          {edit("kiosk", "tax"), dc, dc, received("kiosk", "/", "Denied", true), nil, ""},
		"an audited call":           {typo + ", authorization: audit", dc, dc, received("till", "/prices", "Audited", true), nil, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := newReportingChain(t)
			if test.prepare != nil {
				test.prepare(c)
			}
			c.rollOut(test.spec, test.reached)
			c.report(test.calls, test.reporters...)
			got := ""
			for _, call := range c.evaluator().RolloutCalls(c.store.State().ActiveRollouts()[0], false) {
				got += fmt.Sprint(call.Effect, " ", call.Clusters)
			}
			if got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

// A quarantined cluster runs no apps as far as the hub is concerned, but its ingress gateway is still in its record.
func TestRolloutIgnoresQuarantinedCluster(t *testing.T) {
	c := newReportingChain(t)
	c.rollOut(payClients+", expose: {hosts: [pay.example]}", []string{"dc", "s0"})
	gateway := intent.Pods{Namespace: "istio-system", Selector: "istio=entry"}
	c.report(persistent(intent.FailedCallKey{Reporter: gateway, Reason: intent.FailureTimeout, Host: "pay.shop.svc.cluster.local", Port: 80}), "dc")
	calls := func() int { return len(c.evaluator().RolloutCalls(c.store.State().ActiveRollouts()[0], true)) }
	if calls() != 1 {
		t.Fatal("the report doesn't count even before the quarantine")
	}

	quarantine := &rules.QuarantineChange{Cluster: intent.ClusterPath("edge", "dc")}
	if err := c.store.Run(rules.Command{Kind: rules.Quarantine, At: c.now, Quarantine: quarantine}); err != nil {
		t.Fatal(err)
	}
	if calls() != 0 {
		t.Error("the report still counts")
	}
}

func TestRolloutUsesHubsClock(t *testing.T) {
	for _, skew := range []time.Duration{-20 * time.Hour, 20 * time.Hour} {
		for age, want := range map[time.Duration]int{0: 1, 10 * time.Hour: 0} {
			c := newReportingChain(t)
			c.rollOut(payClients+", routes: [{name: quick, timeout: 1ms}]", shops(1))
			facts := &intent.ClusterFacts{Kubernetes: &intent.KubernetesFacts{}, ReceivesFailedCalls: true, FailedCalls: tillTimeouts()}
			facts.FailedCalls[0].IsPersistent = false
			facts.FailedCalls[0].LastSeen = c.now.Add(skew - age)
			statuses := report(intent.ClusterPath("edge", "s0"), facts, c.now)
			statuses[0].Agent.Report.ClockSkewSeconds = int64(skew.Seconds())
			acknowledge(t, c.store, statuses...)

			if calls := c.evaluator().RolloutCalls(c.store.State().ActiveRollouts()[0], true); len(calls) != want {
				t.Errorf("with a skew of %s and an age of %s: got %+v, want %d calls", skew, age, calls, want)
			}
		}
	}
}

func tillTimeouts() []intent.FailedCallFacts {
	till := intent.Pods{Namespace: "shop", Selector: "app=till"}
	return persistent(intent.FailedCallKey{Reporter: till, Reason: intent.FailureTimeout, Host: "pay.shop.mesh.internal", Port: 80})
}

// control acts on the rollout at the current time.
func (c *chain) control(action waves.Action, accepted ...uint32) {
	control := &rules.RolloutControl{Rollout: c.store.State().ActiveRollouts()[0].Path, Action: action, Accepted: accepted}
	if err := c.store.Run(rules.Command{Kind: rules.ControlRollout, At: c.now, Control: control}); err != nil {
		c.t.Fatal(err)
	}
}

// reportRate reports a persistent failure of a call to pay, on two paths.
func (c *chain) reportRate(cluster string, from intent.Pods, reason intent.FailureReason, rate intent.FailureRate) {
	var calls []intent.FailedCallFacts
	for _, path := range []string{"/a", "/" + c.now.Weekday().String()} {
		key := intent.FailedCallKey{Reporter: from, Reason: reason, Host: "pay.shop.svc.cluster.local", Port: 80, Method: "GET", Path: path}
		calls = append(calls, intent.FailedCallFacts{FailedCallKey: key, LastSeen: c.now, IsPersistent: rate.Recent > 0, Rate: rate})
	}
	c.report(calls, cluster)
}

// expect checks the rollout's whole list of calls, and returns their IDs.
func (c *chain) expect(want string) (ids []uint32) {
	c.t.Helper()
	got := ""
	for _, call := range c.evaluator().RolloutCalls(c.store.State().ActiveRollouts()[0], true) {
		usual, _ := json.Marshal(call.UsualRate)
		got += fmt.Sprintf("%s %s %d %v", call.Effect, usual, call.RecentRate, call.Outages)
		ids = append(ids, call.ID)
	}
	if got != want {
		c.t.Errorf("got %q, want %q", got, want)
	}
	return ids
}

var (
	usualRate  = intent.FailureRate{HasHistory: true, Usual: 60, Recent: 80}
	raisedRate = intent.FailureRate{HasHistory: true, Usual: 60, Recent: 1800, IsRaised: true}
	outageRate = intent.FailureRate{HasHistory: true, Usual: 60, Recent: 1800, IsRaised: true, IsOutage: true}
)

const shortTimeout = ", routes: [{name: quick, timeout: 1ms}]"

func TestRaisedRolloutCalls(t *testing.T) {
	till := intent.Pods{Namespace: "shop", Selector: "app=till"}
	lull := intent.FailureRate{HasHistory: true, Usual: 60}
	rebooted := intent.FailureRate{Recent: 80, IsOutage: true}
	for name, test := range map[string]struct {
		before, after       intent.FailureRate
		soaked, reconnected time.Duration // how long ago; 0 for never
		want                string
	}{
		"steady errors":                {before: usualRate, after: usualRate, want: "usual 60 80 []"},
		"stray errors":                 {before: lull, after: usualRate, want: "usual 60 80 []"},
		"more errors":                  {before: usualRate, after: raisedRate, want: "degrades 60 1800 []"},
		"an outage":                    {before: usualRate, after: outageRate, want: "degrades 60 1800 [edge/s0]"},
		"a server that has rebooted":   {before: usualRate, after: outageRate, reconnected: 5 * time.Minute, want: "degrades 60 1800 []"},
		"steady errors after a reboot": {before: lull, after: rebooted, want: "usual null 80 []"},
		"an outage without a history":  {after: rebooted, want: "degrades null 80 [edge/s0]"},
		"a fix that has not arrived":   {before: outageRate, after: outageRate, want: "ignored 60 1800 []"},
		"a fix that has just arrived":  {before: outageRate, after: outageRate, soaked: time.Minute, want: "delays 60 1800 []"},
		"a fix that has not helped":    {before: outageRate, after: outageRate, soaked: 5 * time.Minute, want: "pauses 60 1800 []"},
		"a fix beside stray errors":    {before: outageRate, after: raisedRate, soaked: 5 * time.Minute, want: "delays 60 1800 []"},
		"a fix that has helped":        {before: outageRate, after: usualRate, soaked: 5 * time.Minute, want: "usual 60 80 []"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newReportingChain(t)
			c.reportRate("s0", till, intent.FailureTimeout, test.before)
			c.rollOut(payClients+shortTimeout, shops(1))
			if test.soaked > 0 {
				c.control(waves.Promote)
				c.now = c.now.Add(test.soaked)
			}
			if test.reconnected > 0 {
				c.connectedSince["dc"] = c.now.Add(-test.reconnected)
			}
			c.reportRate("s0", till, intent.FailureTimeout, test.after)
			c.expect(test.want)
		})
	}
}

func TestIngressRolloutCalls(t *testing.T) {
	const exposed = "expose: {hosts: [pay.example.com]}, " + payClients
	ingress := intent.Pods{Namespace: "istio-system", Selector: "istio=entry"}
	start := func(before, after string, from intent.Pods, reason intent.FailureReason) *chain {
		c := newReportingChain(t)
		c.store.MustApply(t, fleettest.ParseWrites(t, payDocument(before))[0]...)
		c.rollOut(after, []string{"dc"})
		c.reportRate("dc", from, reason, outageRate)
		return c
	}
	start(exposed, exposed+shortTimeout, ingress, intent.FailureNoEndpoint).expect("pauses 60 1800 []")
	start(exposed, exposed+shortTimeout, ingress, intent.FailureNoRoute).expect("")
	start(exposed, exposed+shortTimeout, intent.Pods{Namespace: "istio-system", Selector: "istio=eastwestgateway"}, intent.FailureTimeout).expect("")
	start(exposed, strings.Replace(exposed, "/prices", "/tariffs", 1), ingress, intent.FailureTimeout).expect("")
	start(payClients, payClients+shortTimeout, ingress, intent.FailureTimeout).expect("")

	// The call that has paused the rollout stays on the list, and is then accepted on other paths too.
	c := start(exposed, exposed+shortTimeout, ingress, intent.FailureTimeout)
	c.control(waves.Pause, c.expect("pauses 60 1800 []")...)
	c.reportRate("dc", ingress, intent.FailureTimeout, usualRate)
	c.expect("pauses 60 80 []")
	c.control(waves.Resume)
	c.now = c.now.Add(24 * time.Hour)
	c.reportRate("dc", ingress, intent.FailureTimeout, outageRate)
	c.expect("accepted 60 1800 []")
}
