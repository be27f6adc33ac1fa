package traffic

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/test/mesh"
)

// randomFleet writes random intents and IstioResources for the pods of TestPlan. Unlike the fleets from package
// fleettest, they match a small set of running pods.
type randomFleet struct {
	mesh  *mesh.Mesh
	dice  *rand.Rand
	specs map[string]string // keyed by path relative to the group

	hasNames map[string]bool // the services with perClusterNames, which have no TCP port
}

const (
	randomGroup = "/v2/projects/plan/groups/prod"
	onClusterA  = "a"
	onClusterB  = "b"
	onBoth      = onClusterA + ", " + onClusterB
)

func newRandomFleet(t *testing.T, m *mesh.Mesh, dice *rand.Rand) *randomFleet {
	f := &randomFleet{mesh: m, dice: dice, specs: map[string]string{}, hasNames: map[string]bool{}}
	f.setGroup(t, "allow")
	return f
}

func (f *randomFleet) setGroup(t *testing.T, undeclared string) {
	f.specs[""] = fmt.Sprintf(`namespace: plan, undeclared: %[4]s,
  apps: {orders: &any {serviceAccount: "*"}, web: *any, stock: *any, report: *any},
  placements: [{apps: [orders], clusters: [%[1]s]}, {apps: [web], clusters: [%[1]s]},
  {apps: [stock], clusters: [%s]}, {apps: [report], clusters: [%s]}]`, onBoth, onClusterA, onClusterB, undeclared)
	f.mesh.Apply(t, intentDoc(randomGroup, f.specs[""]), "--confirm")
}

// String lists the intents.
func (f *randomFleet) String() string {
	var out strings.Builder
	for _, path := range slices.Sorted(maps.Keys(f.specs)) {
		fmt.Fprintf(&out, "%s: {%s}\n", path, f.specs[path])
	}
	return out.String()
}

func (f *randomFleet) one(of ...string) string { return of[f.dice.IntN(len(of))] }

// sometimes returns text with probability 1/n, and "" otherwise.
func (f *randomFleet) sometimes(n int, text string) string {
	if f.dice.IntN(n) > 0 {
		return ""
	}
	return text
}

// set writes an intent whose spec has the YAML fields in spec, or deletes the intent if spec is empty.
func (f *randomFleet) set(t *testing.T, path, spec string) {
	t.Helper()
	if f.specs[path] == spec {
		return
	}
	if spec == "" {
		f.mesh.Hub.Delete(t, randomGroup+path)
		delete(f.specs, path)
		return
	}
	body := "{" + spec + "}"
	if !intent.Path(randomGroup + path).IsEntry() {
		body = f.mesh.Hub.Compose(t, intentDoc(randomGroup+path, spec))
	}
	// Only the group's name confirms a route to a version, while the other calls reach any version.
	status, answer, err := f.mesh.Hub.Send(http.MethodPut, randomGroup+path+"?confirm=group/plan/prod", body)
	if err != nil || status >= http.StatusMultipleChoices {
		t.Fatalf("PUT %s: %d %s %v", path, status, answer, err)
	}
	f.specs[path] = spec
}

// setRaw writes an IstioResource for random clusters, or deletes it if spec is empty.
func (f *randomFleet) setRaw(t *testing.T, kind, name, metadata, spec string) {
	t.Helper()
	group := "networking"
	if kind == "AuthorizationPolicy" || kind == "PeerAuthentication" {
		group = "security"
	}
	if spec != "" {
		spec = fmt.Sprintf("clusters: [%s], resource: {apiVersion: %s.istio.io/v1, kind: %s, metadata: {name: %s, %s}, spec: {%s}}",
			f.one(onBoth, onBoth, onClusterA, onClusterB), group, kind, name, metadata, spec)
	}
	f.set(t, "/istio-resources/"+name, spec)
}

// change randomizes all intents and IstioResources again.
func (f *randomFleet) change(t *testing.T) {
	t.Helper()
	mode := func() string {
		return "{mode: " + f.one("STRICT", "PERMISSIVE", "PERMISSIVE", "PERMISSIVE", "UNSET", "DISABLE") + "}"
	}
	selector := func(apps ...string) string { return "selector: {matchLabels: {app: " + f.one(apps...) + "}}, " }
	// This PeerAuthentication is written first and never deleted, so it is older than the generated
	// PeerAuthentications.
	f.setRaw(t, "PeerAuthentication", "older", "namespace: plan", selector("orders", "stock", "none")+"mtls: "+mode()+f.sometimes(3, ", portLevelMtls: {9090: "+mode()+"}"))
	undeclared := f.one("allow", "deny")
	f.setGroup(t, "allow")
	f.changeService(t, "orders")
	f.changeService(t, "stock")
	if strings.Count(f.String(), "authorization: clients") == 2 { // otherwise the namespace can't be closed
		f.setGroup(t, undeclared)
	}
	f.setRaw(t, "PeerAuthentication", "younger", "namespace: plan", f.sometimes(3, selector("orders", "stock")+"mtls: "+mode()))
	f.setRaw(t, "PeerAuthentication", "default", "namespace: "+f.one("plan", "istio-system"), f.sometimes(2, "mtls: "+mode()))
	for _, name := range []string{"first", "second", "third"} {
		pods := f.one("", "", selector("orders", "stock"), selector("orders", "stock"), f.sometimes(3, "selector: {matchLabels: {version: v1}}, "))
		action := f.one("ALLOW", "ALLOW", "ALLOW", "DENY", "DENY", f.one("AUDIT", "CUSTOM, provider: {name: missing}"))
		rule := f.authorizationRule(!strings.HasPrefix(action, "CUSTOM"))
		metadata := "namespace: " + f.one("plan", "plan", "istio-system")
		if action == "ALLOW" || action == "DENY" {
			metadata += f.sometimes(8, `, annotations: {istio.io/dry-run: "true"}`)
		}
		f.setRaw(t, "AuthorizationPolicy", name, metadata, f.sometimes(2, pods+"action: "+action+", rules: ["+rule+"]"))
	}
	host := f.one("orders", "stock") + f.one(".plan.mesh.internal", ".plan.svc.cluster.local")
	f.setRaw(t, "VirtualService", "teapot", "namespace: guests",
		f.sometimes(4, "hosts: ["+host+"], exportTo: ["+f.one(".", `"*"`)+"], http: [{directResponse: {status: 418}}]"))
	f.setRaw(t, "DestinationRule", "plaintext", "namespace: "+f.one("guests", "office", "istio-system"),
		f.sometimes(4, `host: "`+f.one("*.mesh.internal", "*.plan.svc.cluster.local")+`", trafficPolicy: {tls: {mode: DISABLE}}`))
}

func (f *randomFleet) authorizationRule(hasSource bool) string {
	source := f.one("namespaces: [guests]", "namespaces: [office, plan]", "notNamespaces: [plan]", `principals: ["*"]`, `principals: ["*/sa/web"]`,
		"principals: [cluster.local/ns/guests/sa/guest]", "notPrincipals: [cluster.local/ns/plan/sa/web]", "serviceAccounts: [office/report]")
	operation := f.one("methods: [DELETE]", "notMethods: [GET]", "paths: [/metrics]", `paths: ["/items/*"], methods: [GET, PUT]`, `notPaths: ["/admin*"]`,
		`ports: ["9090"]`, `ports: ["8080"], methods: [POST]`)
	from, to := "from: [{source: {"+source+"}}]", "to: [{operation: {"+operation+"}}]"
	if !hasSource {
		return "{" + to + "}"
	}
	return "{" + f.one(from, to, from+", "+to, from+", "+to, f.sometimes(2, from)) + "}"
}

// changeService randomizes a service and its clients, client rules and routing rules.
func (f *randomFleet) changeService(t *testing.T, app string) {
	t.Helper()
	in := "/services/" + app
	// Disable outlier detection, because an ejected endpoint would stay ejected in later rounds.
	policy := "circuitBreaking: {consecutive5xxErrors: 0}"
	// The clusters are in one region, and in two zones.
	scope := f.one("", "", "fleet", "region", "zone", "cluster")
	isWide := scope != "cluster" // only then may policies and splits refer to clusters
	if app == "orders" && isWide {
		policy += f.one("", "", ", locality: {mode: none}", ", locality: {mode: weighted, weights: {edge/a: 30, edge/b: 70}}")
	}
	ports := "ports: [{port: 8080, protocol: HTTP, targetPort: 8080}, {name: tcp, port: 9090, targetPort: 9090, protocol: TCP}]"
	if f.hasNames[app] = isWide && f.dice.IntN(4) == 0; f.hasNames[app] {
		ports = "port: 8080, protocol: HTTP, targetPort: 8080, perClusterNames: true"
	}
	f.set(t, in+"/routes/some", "") // the rule may refer to a client or a cluster
	f.set(t, in+"/routes/all", "")
	f.set(t, in, fmt.Sprintf("app: %s, labels: {app: %[1]s}, serviceName: %[1]s, "+
		"%s, scope: %q, authorization: %s, trafficPolicy: {%s}%s",
		app, ports, scope, f.one("clients", "clients", "clients", "open", "audit"), policy, f.sometimes(6, ", tlsMode: DISABLE")))
	var clients []string
	for _, client := range []struct{ app, namespace string }{{"web", "plan"}, {"report", "office"}} {
		path := in + "/clients/" + client.app
		if f.dice.IntN(5) == 0 {
			f.set(t, path, "")
			continue
		}
		clients = append(clients, client.app)
		fields := fmt.Sprintf("app: %s, labels: {app: %[1]s}, namespaces: [%s], serviceAccount: %q",
			client.app, client.namespace, f.one(client.app, client.app, ""))
		isLimited := f.dice.IntN(4) < 3
		allow := f.one(`paths: [/items, "/items/*"], methods: [GET, PUT]`, `paths: ["*"], methods: [GET, POST]`,
			`paths: ["*"], methods: ["*"]`, `paths: ["*"], methods: ["*"], ports: [9090]`, `paths: ["/items/{*}", "/admin*"], methods: ["*"]`)
		if isLimited {
			fields += ", allow: [{name: allow, " + allow + "}]"
		}
		deny := f.one(`paths: [/admin], methods: ["*"]`, `paths: ["*"], methods: [DELETE]`)
		f.set(t, path, fields+f.sometimes(3, ", deny: [{name: deny, "+deny+"}]"))
	}
	version := "split: [{weight: 100, version: {labels: {version: v1}}}]"
	onA, onB, halves := "split: [{weight: 100, cluster: edge/a}]", "split: [{weight: 100, cluster: edge/b}]", "split: [{weight: 50, cluster: edge/a}, {weight: 50, cluster: edge/b}]"
	if !isWide {
		onA, onB, halves = version, version, version
	}
	match := f.one("path: {prefix: /items}", "path: {exact: /old}", "methods: [PUT]")
	if len(clients) > 0 {
		match += f.sometimes(2, ", clients: ["+f.one(clients...)+"]")
	}
	f.set(t, in+"/routes/some", f.sometimes(2, "match: [{"+match+"}], "+f.one("redirect: {path: /new}", version, onA, onB)))
	f.set(t, in+"/routes/all", f.sometimes(4, f.one(version, onA, halves)))
}
