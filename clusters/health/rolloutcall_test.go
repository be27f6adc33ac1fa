package health_test

import (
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
	text := yamlDocument("Cluster", "name: dc", "network: dc, reportFailedCalls: true, gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}]")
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
		Rollout: &rules.RolloutPlan{Steps: []waves.Step{step}}, HealthProblems: c.evaluator().KnownProblems,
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
	dc, canary, typo := []string{"dc"}, shops(1), edit("/prices", "/pirces")

	for name, test := range map[string]struct {
		spec               string
		reached, reporters []string
		calls              records
		prepare            func(*chain)
		want               string
	}{
		"a sole canary":                {route, canary, canary, timeout, nil, "degrades 9 [edge/s0]"},
		"one shop among many":          {route, shops(40), canary, timeout, nil, "ignored 9 [edge/s0]"},
		"two shops among many":         {route, shops(40), shops(2), timeout, nil, "degrades 18 [edge/s0 edge/s1]"},
		"the callers of a server":      {route, dc, shops(2), sent("shop", "till", "pay", "Reset"), nil, "degrades 18 [edge/s0 edge/s1]"},
		"a shop without the change":    {route, canary, []string{"s1"}, timeout, nil, ""},
		"two paths on one shop":        {route, shops(40), canary, slices.Concat(timeout, otherPath), nil, "ignored 18 [edge/s0]"},
		"a brief failure":              {route, canary, canary, brief, nil, ""},
		"an older failure":             {route, canary, canary, timeout, func(c *chain) { c.report(timeout, "s0") }, ""},
		"an older failure of a caller": {route, dc, shops(2), timeout, func(c *chain) { c.report(timeout, "s0", "s1") }, ""},
		"an older brief failure":       {route, canary, canary, timeout, func(c *chain) { c.report(brief, "s0") }, "degrades 9 [edge/s0]"},
		"another service":              {route, canary, canary, sent("shop", "till", "tax", "Timeout"), nil, ""},
		"another client":               {typo, dc, shops(2), sent("shop", "kiosk", "pay", "Timeout"), nil, ""},
		"another project's caller":     {route, canary, canary, sent("bank", "audit", "pay", "Timeout"), nil, "pauses 9 []"},
		"a disconnected caller":        {route, canary, canary, timeout, func(c *chain) { c.connectedSince["s0"] = time.Time{} }, ""},
		"a disconnected server":        {route, canary, canary, timeout, func(c *chain) { c.connectedSince["dc"] = time.Time{} }, ""},
		"a reboot":                     {route, canary, canary, timeout, func(c *chain) { c.connectedSince["s0"] = c.now }, "delays 9 [edge/s0]"},

		"a mistyped path":           {typo, dc, dc, denial, nil, "pauses 9 [edge/dc]"},
		"a server in the last step": {typo, append(shops(40), "dc"), dc, denial, nil, "pauses 9 [edge/dc]"},
		"a mistyped long path":      {edit("items", "itmes"), dc, dc, received("till", "/api/v1/*", "Denied", true), nil, "pauses 9 [edge/dc]"},
		"a mistyped identity":       {edit("till,", "till, serviceAccount: til,"), dc, dc, denial, nil, "pauses 9 [edge/dc]"},
		"the denials of one shop":   {typo, dc, dc, received("till", "/prices", "Denied", false), nil, "ignored 9 [edge/s0]"},
		"a forbidden request":       {typo, dc, dc, received("till", "/admin/*", "Denied", true), nil, ""},
		"a denial that spreads":     {typo, dc, dc, denial, func(c *chain) { c.report(received("till", "/prices", "Denied", false), "dc") }, "pauses 9 [edge/dc]"},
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
			for _, call := range c.evaluator().RolloutCalls(c.store.State().ActiveRollouts()[0]) {
				got += fmt.Sprint(call.Effect, " ", call.Count, call.Clusters)
			}
			if got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}
