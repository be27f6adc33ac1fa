package effect

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

// TestRawObjects makes writes that affect a service on c0 with a client on c1, and compares the description of
// each write's effects with testdata/raw.txt.
func TestRawObjects(t *testing.T) {
	const (
		selector = "selector: {matchLabels: {app: server0}}"
		global   = "svc0.shop.mesh.internal"
		toGlobal = "http: [{route: [{destination: {host: " + global + "}}]}]"
	)
	in := fleettest.ServicePath(0, 0)
	policy := func(name, spec string) intent.Op {
		return traffictest.PutRaw(t, resource.AuthorizationPolicy, name, "spec: {"+spec+"}")
	}
	mode := func(name, spec string) intent.Op {
		return traffictest.PutRaw(t, resource.PeerAuthentication, name, "spec: {"+spec+"}")
	}
	service, client := fleettest.PutOp(t, in, fleettest.ServiceSpec(0)), fleettest.PutOp(t, in+"/clients/c", fleettest.ClientSpec())
	open := fleettest.ServiceSpec(0)
	open.Authorization = v1.AuthorizeOpen
	openAtFirst := fleettest.PutOp(t, in, open)
	tcp := fleettest.ServiceSpec(0)
	tcp.Ports[0].Protocol = "TCP"
	rule := fleettest.PutOp(t, in+"/routes/r", &v1.RouteSpec{Timeout: "1s"})
	var got strings.Builder
	for _, test := range []struct {
		name          string
		before, steps []intent.Op
	}{
		{"older policies admit everybody", []intent.Op{
			mode("shop/old-tls", selector+", mtls: {mode: PERMISSIVE}"), policy("shop/old", selector+", rules: [{}]"),
		}, []intent.Op{openAtFirst, client, service, fleettest.PutOp(t, in+"/clients/c/rules/ap", fleettest.ClientRuleSpec("GET")), fleettest.RemoveOp(traffictest.RawPath("old"))}},
		{"a younger PeerAuthentication, and one of the namespace, have no effect", []intent.Op{service, client}, []intent.Op{
			mode("shop/young", selector+", mtls: {mode: DISABLE}"), mode("shop/all", "mtls: {mode: DISABLE}"),
		}},
		{"an older PeerAuthentication inherits its mode", []intent.Op{mode("shop/old", selector), service, client}, []intent.Op{
			mode("istio-system/mesh", "mtls: {mode: DISABLE}"), mode("shop/all", "mtls: {mode: STRICT}"),
			mode("shop/old", selector+", portLevelMtls: {8080: {mode: DISABLE}}"),
		}},
		{"the root namespace denies", []intent.Op{service, client}, []intent.Op{
			policy("istio-system/stop", "action: DENY, rules: [{}]"), policy("istio-system/stop", "action: DENY, rules: [{to: [{operation: {methods: [DELETE]}}]}]"),
			policy("istio-system/stop", "action: DENY, rules: [{from: [{source: {notServiceAccounts: [shop/client]}}]}]"),
		}},
		{"the root namespace allows nothing", []intent.Op{openAtFirst}, []intent.Op{policy("istio-system/nothing", "")}},
		{"policies for other pods, and those that only log", []intent.Op{service, client}, []intent.Op{
			policy("bank/a", "action: DENY, rules: [{}]"), policy("shop/b", "selector: {matchLabels: {app: other}}, action: DENY, rules: [{}]"),
			policy("shop/c", "action: AUDIT, rules: [{}]"),
			traffictest.PutRaw(t, resource.AuthorizationPolicy, "shop/d", `metadata: {annotations: {istio.io/dry-run: "true"}}, spec: {action: DENY, rules: [{}]}`),
		}},
		{"a policy admits a workload that is no client", []intent.Op{service, client}, []intent.Op{
			policy("shop/monitor", "rules: [{from: [{source: {namespaces: [monitoring]}}], to: [{operation: {paths: [/metrics]}}]}]"),
		}},
		{"an ALLOW rule with a path admits no TCP connection", []intent.Op{fleettest.PutOp(t, in, tcp), client}, []intent.Op{
			policy("shop/a", `rules: [{to: [{operation: {ports: ["8080"]}}, {operation: {ports: ["80"], paths: [/]}}]}]`),
		}},
		{"policies that can't be judged", []intent.Op{service, client}, []intent.Op{
			policy("shop/a", "selector: {matchLabels: {version: v2}}, action: DENY, rules: [{}]"),
			policy("shop/a", "action: CUSTOM, provider: {name: opa}, rules: [{}]"),
			policy("shop/a", "action: CUSTOM, provider: {name: other}, rules: [{}]"),
			fleettest.RemoveOp(traffictest.RawPath("a")),
			traffictest.PutRaw(t, resource.EnvoyFilter, "istio-system/lua", "spec: {}"),
		}},
		{"raw routes, until a routing rule precedes them", []intent.Op{service, client}, []intent.Op{
			traffictest.PutRaw(t, resource.VirtualService, "bank/a", "spec: {hosts: ["+global+"], exportTo: [.], "+toGlobal+"}"),
			traffictest.PutRaw(t, resource.VirtualService, "bank/a", "spec: {hosts: ["+global+"], "+toGlobal+"}"),
			rule,
		}},
		{"raw DestinationRules", []intent.Op{service, client}, []intent.Op{
			traffictest.PutRaw(t, resource.DestinationRule, "shop/a", `spec: {host: "*.mesh.internal"}`),
			traffictest.PutRaw(t, resource.DestinationRule, "shop/b", "spec: {host: "+global+", workloadSelector: {matchLabels: {app: other}}}"),
			traffictest.PutRaw(t, resource.DestinationRule, "shop/b", "spec: {host: "+global+", workloadSelector: {matchLabels: {app: client}}}"),
		}},
	} {
		store := fleettest.Clusters(t, 2)
		store.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 1))...)
		st := store.State()
		fmt.Fprintln(&got, test.name)
		for i, op := range slices.Concat(test.before, test.steps) {
			old := st
			if st = fleettest.MustTransact(t, old, fleettest.Epoch.Add(time.Duration(i)*time.Second), op); i < len(test.before) {
				continue
			}
			calls, err := Compare(t.Context(), old, st, old.ChangesTo(st, []intent.Path{op.Path}), nil)
			if err != nil {
				t.Fatal(err)
			}
			fmt.Fprintf(&got, "  %s %s\n", op.Path.Kind().Noun(), op.Path.Name())
			for _, c := range calls {
				fmt.Fprintf(&got, "    %s: %s\n", c.Effect, c.Text)
			}
		}
	}
	golden.Check(t, "testdata/raw.txt", got.String())
}
