package traffic

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// putRaw returns the operation that stores an IstioResource for clusters c0 and c1. name is namespace/name, and
// body contains the object's other fields in YAML.
func putRaw(t *testing.T, id resource.TypeID, name, body string) intent.Op {
	t.Helper()
	spec := fleettest.IstioResourceSpec("", 0, 1)
	spec.Resource = v1.KubernetesObject{APIVersion: resource.Types[id].APIVersion(), Kind: resource.Types[id].Kind}
	if err := yaml.UnmarshalStrict([]byte("{"+body+"}"), &spec.Resource); err != nil {
		t.Fatal(err)
	}
	spec.Resource.Metadata.Namespace, spec.Resource.Metadata.Name, _ = strings.Cut(name, "/")
	return fleettest.PutOp(t, rawPath(spec.Resource.Metadata.Name), spec)
}

func rawPath(name string) intent.Path {
	return fleettest.IstioResourcePath(0, 0).Parent() + "/istio-resources/" + intent.Path(name)
}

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
		return putRaw(t, resource.AuthorizationPolicy, name, "spec: {"+spec+"}")
	}
	mode := func(name, spec string) intent.Op {
		return putRaw(t, resource.PeerAuthentication, name, "spec: {"+spec+"}")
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
		}, []intent.Op{openAtFirst, client, service, fleettest.PutOp(t, in+"/clients/c/rules/ap", fleettest.ClientRuleSpec("GET")), fleettest.RemoveOp(rawPath("old"))}},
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
			putRaw(t, resource.AuthorizationPolicy, "shop/d", `metadata: {annotations: {istio.io/dry-run: "true"}}, spec: {action: DENY, rules: [{}]}`),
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
			fleettest.RemoveOp(rawPath("a")),
			putRaw(t, resource.EnvoyFilter, "istio-system/lua", "spec: {}"),
		}},
		{"raw routes, until a routing rule precedes them", []intent.Op{service, client}, []intent.Op{
			putRaw(t, resource.VirtualService, "bank/a", "spec: {hosts: ["+global+"], exportTo: [.], "+toGlobal+"}"),
			putRaw(t, resource.VirtualService, "bank/a", "spec: {hosts: ["+global+"], "+toGlobal+"}"),
			rule,
		}},
		{"raw DestinationRules", []intent.Op{service, client}, []intent.Op{
			putRaw(t, resource.DestinationRule, "shop/a", `spec: {host: "*.mesh.internal"}`),
			putRaw(t, resource.DestinationRule, "shop/b", "spec: {host: "+global+", workloadSelector: {matchLabels: {app: other}}}"),
			putRaw(t, resource.DestinationRule, "shop/b", "spec: {host: "+global+", workloadSelector: {matchLabels: {app: client}}}"),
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

// TestHiddenRawObjects checks that the graph does not name an object that the reader may not read.
func TestHiddenRawObjects(t *testing.T) {
	store := fleettest.Fleet(t, 2)
	store.MustApply(t, putRaw(t, resource.EnvoyFilter, "istio-system/secret", "spec: {}"),
		putRaw(t, resource.AuthorizationPolicy, "istio-system/secret-too", "spec: {action: DENY, rules: [{}]}"))
	g, err := NewGraph(t.Context(), store.State(), Query{CanSee: func(_ intent.Path, intents ...intent.Path) bool { return intents[0].Kind() != intent.KindIstioResource }})
	if err != nil {
		t.Fatal(err)
	}
	text := fmt.Sprint(g)
	if strings.Contains(text, "secret") || !strings.Contains(text, "another tenant's EnvoyFilter") || !strings.Contains(text, "another tenant's AuthorizationPolicy") {
		t.Errorf("the graph is %s", text)
	}
}
