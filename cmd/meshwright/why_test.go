package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// whyFleet has a data center and two shops. Only the second shop lacks a gateway.
const whyFleet = `
Cluster center: {region: north, zone: a, trustDomain: center.example, gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.1]}]}
Cluster shop-1: {region: north, zone: b, trustDomain: shop-1.example, gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.2]}]}
Cluster shop-2: {region: south, zone: a, trustDomain: shop-2.example}
Group prod: {placements: [{apps: [catalog, admin], clusters: [center]}, {apps: [frontend, till], clusters: [shop-1]}, {apps: [stock], clusters: [shop-2]}]}
Service catalog: {port: 8080, protocol: HTTP, targetPort: 8080, clients: [{name: frontend, allow: [GET /items/*]}]}`

// whyApps describes the apps of the group "prod", unless a test specifies its own.
const whyApps = "apps: {catalog: {labels: {app: catalog}}, admin: {labels: {app: admin}}, frontend: {labels: {app: frontend}}, stock: {labels: {app: stock}}}"

// encodedPEM matches a certificate or a key in base64.
var encodedPEM = regexp.MustCompile(`LS0tLS1CRUdJTi[\w+/=]+`)

var varyingNumbers = regexp.MustCompile(`(request id|revision) [[:xdigit:]]+\b`)

// whySession runs the why command against a dedicated node. When the test ends, it compares the transcript with
// a golden file.
type whySession struct {
	t          *testing.T
	env        cli.Environment
	client     *client.Client
	transcript strings.Builder

	confirmed []string // the clusters that have acknowledged the test's last write
	revision  string   // the store's revision when they acknowledged it
}

func newWhySession(t *testing.T) *whySession {
	s := startWhySession(t)
	t.Cleanup(func() {
		transcript := encodedPEM.ReplaceAllString(varyingNumbers.ReplaceAllString(s.transcript.String(), "$1 N"), "PEM")
		golden.Check(t, "testdata/why/"+strings.TrimPrefix(t.Name(), "TestWhy")+".txt", transcript)
	})
	return s
}

// startWhySession returns a session whose transcript is not checked.
func startWhySession(t *testing.T) *whySession {
	t.Parallel()
	n := mustStart(t)
	s := &whySession{t: t, env: cli.NewEnvironment([]string{"MESHWRIGHT_SERVER=http://" + n.RESTAddr()}), client: newClient(t, n)}
	t.Cleanup(s.client.Close)
	s.write(whyFleet)
	return s
}

// write applies a document for each line "KIND NAME: SPEC". It then adds the lines "Client SERVICE/NAME: SPEC" and
// "Route SERVICE/NAME: SPEC" to the document of their service.
func (s *whySession) write(lines string) {
	s.t.Helper()
	var documents []string
	entries := map[string][]string{}
	for line := range strings.Lines(strings.TrimSpace(lines)) {
		head, spec, _ := strings.Cut(strings.TrimSpace(line), ": ")
		kind, name, _ := strings.Cut(head, " ")
		if service, own, hasService := strings.Cut(name, "/"); hasService {
			entries[service] = append(entries[service], fmt.Sprintf("%ss: [{name: %s, %s]", strings.ToLower(kind), own, spec[1:]))
			continue
		}
		if head == "Group prod" && !strings.HasPrefix(spec, "{apps:") {
			spec = "{" + whyApps + ", " + spec[1:]
		}
		if kind == "Cluster" {
			spec = "{delivery: bundle, " + spec[1:]
		} else {
			name += ", project: shop"
		}
		if kind != "Cluster" && kind != "Group" {
			name += ", group: prod"
		}
		documents = append(documents, fmt.Sprintf("apiVersion: meshwright.io/v1\nkind: %s\nmetadata: {name: %s}\nspec: %s\n", kind, name, spec))
	}
	fmt.Fprintf(&s.transcript, "%s\n\n", cli.Indent(strings.TrimSpace(lines), "# "))
	s.confirmed = nil
	if len(documents) > 0 {
		mustRun(s.t, strings.Join(documents, "---\n"), s.env, "apply", "--confirm", "-f", "-")
	}
	for service, lists := range entries {
		mustRun(s.t, s.withEntries("service/"+service, lists...), s.env, "apply", "--confirm", "-f", "-")
	}
}

// withEntries returns the document of a service with the entries of lists, such as "clients: [{name: till}]". An entry
// replaces the one with the same name.
func (s *whySession) withEntries(service string, lists ...string) string {
	s.t.Helper()
	nameOf := func(entry any) any {
		if fields, isObject := entry.(map[string]any); isObject {
			return fields["name"]
		}
		return entry
	}
	var doc map[string]any
	if err := json.Unmarshal([]byte(mustRun(s.t, "", s.env, "get", service, "-o", "json")), &doc); err != nil {
		s.t.Fatal(err)
	}

	spec := doc["spec"].(map[string]any)
	for _, text := range lists {
		var added map[string][]any
		if err := yaml.Unmarshal([]byte(text), &added); err != nil {
			s.t.Fatal(err)
		}
		for field, entries := range added {
			list, _ := spec[field].([]any)
			spec[field] = append(slices.DeleteFunc(list, func(old any) bool { return nameOf(old) == nameOf(entries[0]) }), entries...)
		}
	}
	text, err := json.Marshal(doc)
	if err != nil {
		s.t.Fatal(err)
	}
	return string(text)
}

// applySuggestion applies the suggestion in e as a user would, without --confirm. It must not remove anything.
func (s *whySession) applySuggestion(e response.Explanation) {
	s.t.Helper()
	text, want := e.Document, "created   externalservice "
	if strings.HasPrefix(text, "clients:") {
		text, want = s.withEntries(string(e.Service), text), "updated   service "
	}
	output := mustRun(s.t, text, s.env, "apply", "-f", "-")
	if change := mustRun(s.t, "", s.env, "history", "project", "shop", "--limit", "1", "-o", "wide"); !strings.HasPrefix(output, want) || strings.Contains(change, "removed") {
		s.t.Errorf("the suggestion\n%shas this effect:\n%s%s", e.Document, output, change)
	}
	s.confirm()
}

func (s *whySession) run(line string) {
	s.t.Helper()
	fmt.Fprintf(&s.transcript, "# meshwright %s\n\n", line)
	s.confirmed = nil
	mustRun(s.t, "", s.env, strings.Fields(line)...)
}

// confirm reports the bundles of the given clusters as installed. Without arguments, it does so for all three
// clusters.
func (s *whySession) confirm(clusters ...string) {
	s.t.Helper()
	if len(clusters) == 0 {
		clusters = []string{"center", "shop-1", "shop-2"}
	}
	s.confirmed, s.revision = append(s.confirmed, clusters...), s.get("/v2/caller").Get("Meshwright-Revision")
	for _, name := range s.confirmed {
		path := "/v2/cluster-providers/edge/clusters/" + name
		bundle := s.get(intent.Path(path).URL() + "/bundle")
		report := fmt.Sprintf(`{"revision":%s,"hash":%q,"objects":[]}`, bundle.Get("Meshwright-Revision"), bundle.Get("ETag"))
		if _, err := s.client.Do(s.t.Context(), client.Request{Method: http.MethodPost, Path: intent.Path(path).URL() + "/reports", Body: []byte(report)}); err != nil {
			s.t.Fatal(err)
		}
	}
}

func (s *whySession) get(path string) http.Header {
	s.t.Helper()
	resp, err := s.client.Send(s.t.Context(), client.Request{Method: http.MethodGet, Path: path})
	if err != nil {
		s.t.Fatal(err)
	}
	defer resp.Body.Close()
	return resp.Header
}

// why runs the why command. The node may remove draining routes at any time, which creates a new revision. In
// that case, the clusters that were up to date acknowledge the new revision, and the command runs again.
func (s *whySession) why(arguments string) result {
	s.t.Helper()
	for {
		got := meshwright("", s.env, strings.Fields("why "+arguments)...)
		if len(s.confirmed) == 0 || s.get("/v2/caller").Get("Meshwright-Revision") == s.revision {
			return got
		}
		s.confirm(s.confirmed[0])
	}
}

// deliver writes documents and acknowledges them for all clusters.
func (s *whySession) deliver(lines string) {
	s.t.Helper()
	s.write(lines)
	s.confirm()
}

// print adds the output of a question to the transcript.
func (s *whySession) print(question string) result {
	got := s.why(question)
	fmt.Fprintf(&s.transcript, "$ meshwright why %s\n%s%s\n", question, got.Stdout, got.Stderr)
	return got
}

func (s *whySession) decode(question string, answer any) result {
	s.t.Helper()
	got := s.why("-o json " + question)
	if err := json.Unmarshal([]byte(got.Stdout), answer); err != nil {
		s.t.Fatalf("why %s: %+v", question, got)
	}
	return got
}

// check runs a question and compares the verdict and cause with want, which has the form "VERDICT CAUSE". It
// also checks the exit code.
func (s *whySession) check(question, want string) (e response.Explanation) {
	s.t.Helper()
	code := s.decode(question, &e).Code
	wantCode := map[response.Verdict]int{"allowed": 0, "refused": 80, "unknown": 81}[e.Verdict]
	if got := fmt.Sprint(e.Verdict, " ", e.Cause); got != want || code != wantCode {
		s.t.Errorf("why %s: %s (%s) with exit code %d, want %s", question, got, e.Message, code, want)
	}
	return e
}

// ask is like check, and also prints the answer.
func (s *whySession) ask(question, want string) response.Explanation {
	s.t.Helper()
	s.print(question)
	return s.check(question, want)
}

// follow applies the suggestion in the answer to question, and checks that the call is then allowed. It returns the
// suggestion.
func (s *whySession) follow(question, want string) string {
	s.t.Helper()
	e := s.ask(question, want)
	s.applySuggestion(e)
	s.check(question, "allowed Client")
	return e.Document
}

// extendAllowList is like follow for a client that already has an allow list. The suggested list must be wantList.
func (s *whySession) extendAllowList(question, wantList string) {
	s.t.Helper()
	if suggested := s.follow(question, "refused NoMatchingRule"); !strings.HasSuffix(suggested, " allow: "+wantList+"\n") {
		s.t.Errorf("the suggestion for %s lacks the allow list %s:\n%s", question, wantList, suggested)
	}
}

// callers prints the table of a service's callers, and checks that each row agrees with the why command's
// answer for that call.
func (s *whySession) callers(service string) {
	s.t.Helper()
	s.print("--callers " + service)
	var table response.Callers
	s.decode("--callers "+service, &table)
	for _, row := range table.Callers {
		for _, cluster := range response.ExpandClusters(row.Clusters, table.ClusterGroups) {
			question := fmt.Sprintf("%s %s --cluster %s --port %d", row.Client, service, cluster, row.Port)
			if e := s.check(question, fmt.Sprint(row.Verdict, " ", row.Cause)); e.Message != row.Message || e.Identity != row.Identity {
				s.t.Errorf("why %s says %+v, and the table %+v", question, e.Outcome, row)
			}
		}
	}
	for _, call := range []string{"admin center", "catalog center", "frontend shop-1", "till shop-1", "stock shop-2"} {
		app, cluster, _ := strings.Cut(call, " ")
		var e response.Explanation
		s.decode(app+" "+service+" --cluster "+cluster, &e)
		if e.Verdict == response.VerdictAllowed && !slices.ContainsFunc(table.Callers, func(row response.CallerAccess) bool { return row.Client == e.Client }) {
			s.t.Errorf("%s may call %s, and the table lacks it", app, service)
		}
	}
}

// raw returns the input line for an IstioResource, in the format that write expects.
func raw(name, apiVersion, kind, spec string) string {
	return fmt.Sprintf("IstioResource %s: {clusters: [center, shop-1], resource: {apiVersion: %s, kind: %s, metadata: {name: %[1]s}, spec: %[4]s}}", name, apiVersion, kind, spec)
}

func rawPolicy(spec string) string {
	return raw("extra", "security.istio.io/v1", "AuthorizationPolicy", spec)
}

// TestWhyOutsideCallers checks that the list of callers mentions each way to a service that needs no app in the mesh.
func TestWhyOutsideCallers(t *testing.T) {
	const (
		catalog = "Service catalog: {port: 8080, protocol: HTTP, targetPort: 8080, "
		office  = "{name: office, cidrs: [10.0.0.0/8], allow: [GET /items]"
	)
	s := newWhySession(t)
	s.deliver(catalog + "clients: [frontend], expose: {hosts: [shop.example]}}")
	s.print("--callers catalog") // without an ingress gateway, nobody can use the host

	s.deliver("Cluster center: {region: north, zone: a, trustDomain: center.example, gateways: [" +
		"{name: eastwest, role: eastwest, addresses: [192.0.2.1]}, {name: ingress, role: ingress, addresses: [192.0.2.9]}]}")
	s.print("--callers catalog")
	s.deliver(catalog + "clients: [frontend, " + office + "}], expose: {hosts: [shop.example, www.shop.example], pathPrefix: /items}}")
	s.print("--callers catalog")
	s.print("--callers catalog --cluster shop-1")
	s.print("office catalog")
	s.print("--callers catalog --from=")

	keys := fleettest.NewKeyPair(1)
	s.deliver(catalog + "clients: [{name: frontend, allow: [GET /items]}], routes: [{name: api, match: [{path: {prefix: /api/}}], rewrite: {path: /}}], " +
		fmt.Sprintf("expose: {hosts: [shop.example], tls: {serverCertificate: %s, serverPrivateKey: %s, caCertificate: %[1]s}}}",
			keys.ServerCertificate, keys.ServerPrivateKey))
	s.print("--callers catalog")
	s.deliver(catalog + "clients: [frontend, " + office + "}], expose: {hosts: [shop.example, www.shop.example], pathPrefix: /items}}")

	s.write(catalog + "clients: [frontend], openPorts: [9090]}") // center has not received this change
	s.print("--callers catalog")
	s.deliver(catalog + "clients: [frontend, " + office + ", plaintext: true}]}")
	s.print("--callers catalog")
	s.deliver(catalog + "clients: [frontend], authorization: audit}")
	s.print("--callers catalog")
	s.deliver(catalog + "clients: [frontend]}")
	s.print("--callers catalog")

	// Another service opens the same port of the pods, and a third opens another port.
	s.deliver(`Service web: {app: catalog, port: 80, protocol: HTTP, targetPort: 8080, expose: {hosts: [web.example]}, openPorts: [9090]}
		Service images: {app: catalog, port: 81, protocol: HTTP, targetPort: 8081, expose: {hosts: [images.example]}}`)
	s.print("--callers catalog")
	s.print("--callers web --port 9090")

	s.deliver("Service admin: {port: 8080, protocol: HTTP, targetPort: 8080, mesh: none, openPorts: [9090], clients: [{name: office, cidrs: [10.0.0.0/8]}]}")
	s.print("--callers admin")
}

// TestWhyOutsideCallersByCluster checks that the list of callers says on which clusters outside callers have which access.
func TestWhyOutsideCallersByCluster(t *testing.T) {
	const ingress = "gateways: [{name: ingress, role: ingress, addresses: [192.0.2.9]}]}"
	s := newWhySession(t)
	s.deliver(`Cluster shop-1: {region: north, zone: b, trustDomain: shop-1.example, ` + ingress + `
		Cluster shop-2: {region: south, zone: a, trustDomain: shop-2.example, ` + ingress + `
		Group prod: {placements: [{apps: [catalog, admin, frontend], clusters: [center]}, {apps: [stock], clusters: [shop-1, shop-2]}]}
		Service stock: {port: 8080, protocol: HTTP, targetPort: 8080, expose: {hosts: [stock.example]}}
		` + rawPolicy("{selector: {matchLabels: {app: stock}}, action: DENY, rules: [{to: [{operation: {paths: [/admin], ports: ['8080']}}]}]}"))
	s.print("--callers stock")
}

// TestWhyCallersBesideKeptAllow checks that the list of callers mentions a kept ALLOW policy wherever a port accepts plaintext.
func TestWhyCallersBesideKeptAllow(t *testing.T) {
	const (
		catalog = "Service catalog: {port: 8080, protocol: HTTP, targetPort: 8080, "
		allow   = "keptPolicies: [{name: metrics, action: ALLOW}]"
		office  = "clients: [frontend, {name: office, cidrs: [10.0.0.0/8], plaintext: true}]"
	)
	s := newWhySession(t)
	s.deliver(catalog + "clients: [frontend], " + allow + "}") // the port requires mutual TLS
	s.print("--callers catalog")
	s.deliver(catalog + office + ", " + allow + "}")
	s.print("--callers catalog")
	s.deliver(catalog + office + ", keptPolicies: [{name: no-admin, action: DENY}]}")
	s.print("--callers catalog")
	s.deliver("Service web: {app: catalog, port: 81, protocol: HTTP, targetPort: 8081, " + allow + "}") // on the same pods
	s.print("--callers catalog")
}

// TestWhyAppInOtherNamespace asks about an app that stands for a service account in another namespace, as `meshwright init` declares it.
func TestWhyAppInOtherNamespace(t *testing.T) {
	const (
		account = "namespaces: [monitoring], serviceAccount: prometheus"
		clients = "[{name: scraper, " + account + "}, {name: admin, " + account + "}]"
	)
	s := newWhySession(t)
	s.deliver(`Group prod: {placements: [{apps: [catalog, admin, stock, scraper], clusters: [center]}]}
		Service catalog: {port: 8080, protocol: HTTP, targetPort: 8080, clients: ` + clients + `}
		Service admin: {port: 8080, protocol: HTTP, targetPort: 8080, authorization: audit}
		Service stock: {port: 8080, protocol: HTTP, targetPort: 8080, clients: [catalog]}`)
	s.callers("admin") // the app admin has pods in the group's namespace, because it runs a service
	s.follow("scraper stock", "refused NotAClient")
}

// TestWhyUnverifiedNotes checks that the table has the notes of the answer, even if no cluster has ever connected.
func TestWhyUnverifiedNotes(t *testing.T) {
	s := startWhySession(t)
	s.write("Service catalog: {port: 8080, protocol: HTTP, targetPort: 8080, clients: [frontend], keptPolicies: [{name: no-admin, action: DENY}]}")
	s.write("Service stock: {port: 5432, protocol: TCP, targetPort: 5432, clients: [admin]}")
	for _, question := range []string{"admin catalog GET /admin", "frontend stock", "admin stock GET /"} {
		var e response.Explanation
		s.decode(question, &e)
		table := s.why(question).Stdout
		if len(e.Notes) == 0 || slices.ContainsFunc(e.Notes, func(note string) bool { return !strings.Contains(table, note) }) {
			t.Errorf("why %s has the notes %q, and prints:\n%s", question, e.Notes, table)
		}
	}
}

// TestWhyNewcomer queries a node to which no cluster has ever connected.
func TestWhyNewcomer(t *testing.T) {
	s := newWhySession(t)
	s.ask("frontend catalog GET /items/7", "unknown NotAcknowledged")
	s.ask("frontend catalog DELETE /items/7", "unknown NotAcknowledged")
	s.callers("catalog")
	for _, mistake := range []string{
		"frontend --port 80", "fronted", "frontend catalog GET", "--callers frontend catalog", "frontend catalgo", "fronted catalog", "frontend catalog --cluster shop-9",
		"frontend catalog --port 81", "frontend catalog GET items", "frontend catalog * /", "test/frontend catalog", "* catalog",
	} {
		if got := s.print(mistake); got.Code != cli.ExitUsage && got.Code != cli.ExitRefused || got.Stdout != "" {
			t.Errorf("why %s: %+v", mistake, got)
		}
	}
	s.confirm("shop-1")
	s.ask("frontend catalog GET /items/7", "unknown NotAcknowledged")
	s.write("Group test: {namespace: test, placements: [{apps: [probe, tool], clusters: [center, shop-1]}]}\nGroup lab: {namespace: lab, placements: [{apps: [tool], clusters: [center]}]}")
	s.print("probe catalog")
	s.print("tool catalog")
	s.confirm()
	s.follow("lab/tool catalog GET /health", "refused NotAClient")
}

func TestWhyAccess(t *testing.T) {
	s := newWhySession(t)
	s.confirm()
	s.ask("frontend catalog GET /items/7?full=1", "allowed Client")
	s.ask("frontend catalog.shop.mesh.internal", "unknown DependsOnRequest")
	s.extendAllowList("frontend catalog GET /orders", "[GET /items/*, GET /orders]") // a second path for a listed method
	s.follow("till catalog POST /sales", "refused NotAClient")
	s.follow("admin catalog", "refused NotAClient")
	s.follow("stock catalog GET /", "refused NotAClient")
	s.check("frontend catalog GET /items/7", "allowed Client")
	s.check("till catalog POST /refunds", "refused NoMatchingRule")
	s.ask("till catalog POST /*", "refused NoMatchingRule")
	s.ask("cart catalog --cluster shop-1", "refused ClientNotPlaced")
	s.callers("catalog")

	s.deliver(`Client catalog/frontend: {allow: [GET /items/*, "GET *.png", "PUT /carts/{*}/lines/{**}", POST /pay], deny: [{name: secret, paths: [/items/secret], methods: [GET]}]}`)
	for request, want := range map[string]string{
		"GET /items": "refused NoMatchingRule", "GET /items/": "allowed Client", "GET /a/b.png": "allowed Client", "get /a.png": "allowed Client",
		"PUT /carts/7/lines/1/2": "allowed Client", "PUT /carts/7/8/lines/1": "refused NoMatchingRule", "PUT /carts/7/lines": "refused NoMatchingRule",
		"POST /pay/": "refused NoMatchingRule", "POST /Pay": "refused NoMatchingRule", "GET /items/../admin": "refused NoMatchingRule",
		"GET /items/secret/1": "refused Denied", "GET /items/secret;x": "refused Denied", "GET /items//%73ecret": "refused Denied", "GET /items/a%2F..%2Fsecret": "refused Denied",
	} {
		s.check("frontend catalog "+request, want)
	}
	s.ask("frontend catalog GET /items/secret", "refused Denied")

	s.deliver(`Group prod: {apps: {catalog: {labels: {app: catalog}}, till: {serviceAccount: frontend}}, placements: [{apps: [catalog, admin], clusters: [center]}, {apps: [frontend, till], clusters: [shop-1]}]}
Service catalog: {port: 8080, targetPort: any, protocol: HTTP, jwt: [{issuer: staff, jwks: '{"keys":[{"kty":"EC","crv":"P-256","x":"f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU","y":"x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0"}]}'}], clients: [{name: frontend, allow: [GET /items/*, {name: staff, paths: [/staff], methods: [GET], users: [{issuer: staff}]}, {name: beta, paths: [/beta], methods: [GET], when: [{key: "request.headers[x-beta]", values: ["1"]}]}]}]}`)
	s.ask("till catalog GET /items/7", "allowed SharedIdentity")
	s.ask("frontend catalog GET /staff", "unknown NeedsToken")
	s.ask("frontend catalog GET /beta", "unknown Condition")
	s.callers("catalog")
}

// TestSuggestionKeepsOtherWriters checks that a suggestion keeps the client's form in an apply set, and does not undo a
// running rollout.
func TestSuggestionKeepsOtherWriters(t *testing.T) {
	t.Parallel()
	env := cli.NewEnvironment([]string{"MESHWRIGHT_SERVER=http://" + mustStart(t).RESTAddr()})
	fleet := testfile.Read(t, repository.Path(t, "deploy/example/fleet.yaml"))
	mustRun(t, fleet, env, "apply", "--set", "shop", "-f", "-")
	suggest := func(method string) string {
		var e response.Explanation
		got := meshwright("", env, "why", "frontend", "catalog", method, "/orders", "-o", "json")
		if err := json.Unmarshal([]byte(got.Stdout), &e); err != nil {
			t.Fatalf("%v: %+v", err, got)
		}
		return e.Document
	}

	if got := suggest("POST"); !strings.Contains(got, "allow: [GET /items, GET /items/*, POST /orders]") {
		t.Errorf("want the client with the extended allow list, got:\n%s", got)
	}

	strategy := testfile.Write(t, filepath.Join(t.TempDir(), "waves.yaml"), "waves: [{clusters: [shop-1]}]")
	mustRun(t, strings.Replace(fleet, "GET /items, ", "GET /stock, ", 1), env, "apply", "--set", "shop", "--rollout", strategy, "-f", "-")
	if got := suggest("GET"); !strings.Contains(got, "allow: [GET /stock, GET /items/*, GET /orders]") {
		t.Errorf("want the client with the rollout's change and the new call, got:\n%s", got)
	}
}

// TestWhySuggestions checks that a suggested client has the form in which the client was written, and that
// applying it leaves the client's other rules in effect.
func TestWhySuggestions(t *testing.T) {
	s := newWhySession(t)
	s.confirm()
	s.extendAllowList("frontend catalog POST /orders", "[GET /items/*, POST /orders]")
	s.check("frontend catalog GET /items/7", "allowed Client")
	s.check("frontend catalog POST /items/7", "refused NoMatchingRule")

	// A client with rules in the long form keeps them.
	s.deliver(`Client catalog/till: {allow: [{name: read-items, paths: [/items/*], methods: [GET]}]}
Client catalog/admin: {allow: [GET /items/*], deny: [{name: secret, paths: [/items/secret], methods: [GET]}]}`)
	for _, app := range []string{"till", "admin"} {
		if suggested := s.follow(app+" catalog GET /orders", "refused NoMatchingRule"); !strings.Contains(suggested, "methods: [GET]\n") {
			t.Errorf("the suggestion for %s lacks its rules:\n%s", app, suggested)
		}
		s.check(app+" catalog GET /items/7", "allowed Client")
	}
	s.check("admin catalog GET /items/secret", "refused Denied")
}

func TestWhyModes(t *testing.T) {
	s := newWhySession(t)
	s.deliver("Service catalog: {port: 8080, targetPort: any, protocol: HTTP, authorization: audit, clients: [{name: frontend, allow: [GET /items/*]}]}")
	s.ask("frontend catalog DELETE /items/7", "allowed Audit")
	s.deliver("Service catalog: {port: 8080, targetPort: any, protocol: HTTP, authorization: open}")
	s.ask("admin catalog", "allowed Open")
	s.callers("catalog")
	s.applySuggestion(s.ask("frontend catalog GET /", "refused NotAClient"))
	s.check("frontend catalog GET /", "allowed Open")
	s.check("admin catalog", "allowed Open")

	s.deliver("Service catalog: {ports: [{port: 8080, targetPort: any, protocol: HTTP}, {port: 5432, targetPort: any, protocol: TCP}], clients: [{name: frontend, allow: [GET /items/*]}]}")
	s.follow("frontend catalog --port 5432 GET /items/7", "refused NoMatchingRule")
	s.check("frontend catalog DELETE /items/7", "refused NoMatchingRule")
	s.callers("catalog")
	s.deliver("Service catalog: {port: 8080, targetPort: any, protocol: HTTP, tlsMode: DISABLE, clients: [admin]}")
	s.ask("admin catalog", "refused TLSMode")

	s.deliver(`Service catalog: {port: 8080, targetPort: any, protocol: HTTP, authorization: open}
Group prod: {sidecarScope: true, placements: [{apps: [catalog, admin], clusters: [center]}, {apps: [frontend, till], clusters: [shop-1]}]}`)
	s.check("admin catalog", "allowed Open")
	mustRun(t, `{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: office, project: office},
  spec: {sidecarScope: true, placements: [{apps: [report], clusters: [center]}]}}`, s.env, "apply", "--confirm", "-f", "-")
	s.confirm()
	s.applySuggestion(s.ask("report catalog", "refused SidecarScope"))
	s.check("report catalog", "allowed Open")

	s.deliver(`Cluster center: {gateways: [{name: ingress, role: ingress, addresses: [192.0.2.9]}]}
Service legacy: {app: catalog, labels: {app: legacy}, port: 80, protocol: HTTP, mesh: none, clients: [frontend]}`)
	s.follow("admin legacy", "refused NotAClient")
	s.ask("frontend legacy", "unknown NotEvaluated")
}

func TestWhyAmbient(t *testing.T) {
	s := newWhySession(t)
	s.deliver("ExternalService bank: {app: frontend, host: bank.example.com, port: 80, protocol: HTTP, tls: {mode: SIMPLE}}")
	s.deliver("Cluster shop-1: {dataPlane: ambient}")
	s.ask("frontend catalog GET /items/7", "refused NoEndpoints")
	s.ask("frontend bank GET /", "refused NoEndpoints")

	s.deliver("Group prod: {dataPlane: ambient, placements: [{apps: [catalog], clusters: [center, shop-1]}, {apps: [admin], clusters: [center]}, {apps: [frontend, till], clusters: [shop-1]}]}")
	s.ask("frontend catalog GET /items/7", "allowed Client")
	s.check("frontend catalog PUT /items/7", "refused NoMatchingRule")
	s.follow("till catalog GET /items/7", "refused NotAClient")
	s.follow("admin catalog GET /items/7", "refused NotAClient")
}

func TestWhySidecarCallsAmbient(t *testing.T) {
	s := newWhySession(t)
	s.deliver("Group prod: {placements: [{apps: [catalog], clusters: [shop-1], dataPlane: ambient}, {apps: [frontend, till], clusters: [shop-1]}]}")
	s.deliver("Service catalog: {port: 8080, protocol: HTTP, targetPort: 8080, clients: [till, {name: frontend, allow: [GET /items/*]}]}")
	s.ask("frontend catalog GET /items/7", "refused BypassesWaypoint")
	s.check("frontend catalog PUT /items/7", "refused NoMatchingRule")
	s.check("till catalog PUT /items/7", "allowed Client")
}

func TestWhyRawObjects(t *testing.T) {
	s := newWhySession(t)
	const call = "frontend catalog GET /items/7"
	s.deliver(rawPolicy("{action: DENY, rules: [{to: [{operation: {notPaths: [/items/1]}}]}]}"))
	s.ask(call, "refused RawPolicy")
	s.check("frontend catalog GET /items/1", "allowed Client")
	s.ask("till catalog GET /items/7", "refused RawPolicy")
	s.deliver(rawPolicy("{rules: [{from: [{source: {namespaces: [shop]}}], to: [{operation: {methods: [HEAD]}}]}]}"))
	s.ask("till catalog HEAD /", "allowed RawPolicy")
	s.deliver(rawPolicy("{action: CUSTOM, provider: {name: opa}, rules: [{to: [{operation: {paths: [/items/7]}}]}]}"))
	s.ask(call, "unknown NotEvaluated")
	s.check("frontend catalog GET /items/8", "allowed Client")
	s.deliver(rawPolicy("{action: DENY, selector: {matchLabels: {version: v2}}, rules: [{}]}"))
	s.ask(call, "unknown NotEvaluated")
	s.deliver(rawPolicy("{action: DENY, selector: {matchLabels: {app: other}}, rules: [{}]}"))
	s.check(call, "allowed Client")
	s.deliver(raw("extra", "networking.istio.io/v1alpha3", "EnvoyFilter", "{workloadSelector: {labels: {app: catalog}}}"))
	s.ask("frontend catalog PUT /items/7", "unknown NotEvaluated")
	s.deliver(raw("extra", "networking.k8s.io/v1", "NetworkPolicy", "{podSelector: {}}"))
	s.ask(call, "unknown NotEvaluated")
	s.deliver(raw("extra", "networking.istio.io/v1", "VirtualService", "{hosts: [catalog.shop.mesh.internal], http: [{directResponse: {status: 500}}]}"))
	s.ask(call, "unknown NotEvaluated")
}

func TestWhyRoutes(t *testing.T) {
	s := newWhySession(t)
	s.deliver(`Route catalog/broken: {match: [{path: {exact: /items/1}}], fault: {abort: {percent: 100, status: 503}}}
Route catalog/flaky: {match: [{queryParams: {flaky: {regex: "y.*"}}}], fault: {abort: {percent: 10, status: 503}}}
Route catalog/moved: {match: [{path: {exact: /items/2}}], redirect: {path: /items/3}}
Route catalog/old: {match: [{path: {prefix: /v1/}}], rewrite: {path: /items/}}
Route catalog/lost: {match: [{path: {exact: /items/4}}], split: [{weight: 100, version: {labels: {app: other}}}]}
Route catalog/beta: {match: [{path: {exact: /items/5}, headers: {x-beta: {exact: "1"}}}], rewrite: {path: /beta}}
Route catalog/canary: {match: [{path: {exact: /items/6}}], split: [{weight: 90, version: {labels: {version: v1}}}, {weight: 10, version: {labels: {version: v2}}}]}
Route catalog/rest: {split: [{weight: 100, version: {labels: {version: v1}}}]}`)
	s.ask("frontend catalog GET /items/1", "refused Aborted")
	s.ask("frontend catalog GET /items/7?flaky=yes", "unknown Aborted")
	s.check("frontend catalog GET /items/7?flaky=no", "allowed Client")
	s.ask("frontend catalog GET /items/2", "refused Redirected")
	s.ask("frontend catalog GET /v1/7", "allowed Client")
	s.ask("frontend catalog GET /items/4", "refused NoEndpoints")
	s.ask("frontend catalog GET /items/5", "unknown NoMatchingRule")
	s.ask("frontend catalog GET /items/6", "allowed Client")

	s.deliver("Service stock: {port: 80, targetPort: any, protocol: HTTP, clients: [frontend]}\nService nowhere: {labels: {app: nowhere}, port: 80, targetPort: any, protocol: HTTP, clients: [frontend]}\nService admin: {port: 80, targetPort: any, protocol: HTTP, scope: region, clients: [frontend, stock]}")
	s.ask("frontend stock", "refused NoGateway")
	s.ask("till stock", "refused NotAClient")
	s.ask("frontend nowhere", "refused ServiceNotPlaced")
	s.ask("stock admin", "refused OutOfScope")
	s.check("frontend admin", "allowed Client")
	s.deliver("Group prod: {placements: [{apps: [admin], clusters: [center, shop-1]}, {apps: [frontend], clusters: [shop-1]}]}")
	s.ask("frontend admin", "allowed Client")
}

// TestWhyKubernetesNames checks that the answer is about the name that the app calls, which doesn't always
// behave like the global name.
func TestWhyKubernetesNames(t *testing.T) {
	s := newWhySession(t)
	s.confirm()
	s.ask("frontend http://catalog.shop:8080/items/7", "allowed Client")
	for question, want := range map[string]string{
		"catalog.shop GET /items/7": "allowed Client", "catalog.shop.svc:8080 GET /items/7": "allowed Client", "Catalog.shop.svc.cluster.local. GET /items/7": "allowed Client",
		"http://catalog:8080/items/7?full=1": "allowed Client", "http://catalog.shop:8080/items/7 DELETE": "refused NoMatchingRule",
		"postgres://user:secret@catalog.shop/items": "unknown DependsOnRequest", "https://pay.example.com/charges": "unknown UndeclaredHost",
	} {
		s.check("frontend "+question, want)
	}
	s.ask("stock catalog.shop", "refused NotAClient")
	s.callers("catalog.shop")
	for _, mistake := range []string{"http://catalog.shop/items", "catalgo.shop.svc", "catalgo:8080", "catalog-0.catalog.shop.svc.cluster.local"} {
		if got := s.print("frontend " + mistake); got.Code != cli.ExitUsage && got.Code != cli.ExitRefused || got.Stdout != "" {
			t.Errorf("why frontend %s: %+v", mistake, got)
		}
	}

	s.deliver("Cluster shop-1: {clusterDomain: shop.internal, trustDomain: shop-1.example}")
	s.ask("frontend catalog.shop.svc.cluster.local GET /items/7", "refused UnknownName")
	s.check("frontend catalog.shop.svc.shop.internal GET /items/7", "allowed Client")
	s.check("frontend catalog.shop.svc GET /items/7", "allowed Client")

	// Calls to the Kubernetes name of a headless service don't fail over.
	s.deliver("Group prod: {placements: [{apps: [catalog], clusters: [center, shop-1]}, {apps: [frontend], clusters: [shop-1]}]}")
	reached := func(name string) (clusters []string) {
		for _, d := range s.check("frontend "+name, "allowed Client").Destinations {
			clusters = append(clusters, d.Cluster)
		}
		return clusters
	}
	s.deliver("Service catalog: {port: 8080, targetPort: any, protocol: HTTP, scope: fleet, clients: [frontend]}")
	got := [][]string{reached("catalog.shop")}
	s.deliver("Service catalog: {port: 8080, protocol: HTTP, scope: fleet, headless: true, clients: [frontend]}")
	got = append(got, reached("catalog.shop"), reached("catalog"))
	if want := "[[edge/shop-1 edge/center] [edge/shop-1] [edge/shop-1 edge/center]]"; fmt.Sprint(got) != want {
		t.Errorf("the calls reach %v, want %s", got, want)
	}

	s.deliver(`Group prod: {placements: [{apps: [catalog], clusters: [center]}, {apps: [frontend], clusters: [shop-1]}]}
Service catalog: {port: 8443, targetPort: any, protocol: TLS, clients: [frontend]}
Route catalog/stable: {split: [{weight: 100, version: {labels: {version: v1}}}]}`)
	s.ask("frontend catalog.shop", "unknown Condition")
	s.check("frontend catalog.shop.svc.shop.internal", "allowed Client")
}

// TestWhyNamesakes has two groups use one Kubernetes name for different services on different clusters.
func TestWhyNamesakes(t *testing.T) {
	s := newWhySession(t)
	s.write("Group lab: {namespace: shop, apps: {mock: {labels: {app: mock}}}, placements: [{apps: [mock, tool], clusters: [shop-2]}]}")
	mustRun(t, `{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: mock, project: shop, group: lab},
		spec: {serviceName: catalog, globalName: mock.example.internal, port: 8080, targetPort: any, protocol: HTTP, clients: [tool]}}`, s.env, "apply", "--confirm", "-f", "-")
	s.confirm()
	got := []string{s.check("tool catalog.shop", "allowed Client").Service.Name(), s.check("frontend catalog.shop GET /items/7", "allowed Client").Service.Name()}
	if want := []string{"mock", "catalog"}; !slices.Equal(got, want) {
		t.Errorf("the name leads to %v, want %v", got, want)
	}
}

// TestWhyApp lists the declared calls of an app.
func TestWhyApp(t *testing.T) {
	s := newWhySession(t)
	list := func(app string, want int) {
		t.Helper()
		if got := s.print(app); got.Code != want {
			t.Errorf("why %s exits with %d, want %d", app, got.Code, want)
		}
	}
	list("frontend", 81)
	s.deliver(`ExternalService maps: {app: frontend, host: maps.example.com, port: 443, protocol: HTTPS}
Service admin: {ports: [{port: 80, targetPort: any, protocol: HTTP}, {port: 5432, targetPort: any, protocol: TCP}], clients: [{name: frontend, allow: [GET /]}]}`)
	list("frontend --cluster shop-1", 0)
	list("catalog", 81)
	s.deliver("Service stock: {port: 80, targetPort: any, protocol: HTTP, clients: [frontend]}")
	list("frontend", 80)

	// shop-1 has not received the revocation.
	s.run("delete client stock/frontend")
	s.run("delete client catalog/frontend --cascade")
	s.confirm("center", "shop-2")
	list("frontend", 80)
}

// TestWhyAppAfterRevocation revokes a client while its cluster is behind. Another client keeps the gateway's route in place.
func TestWhyAppAfterRevocation(t *testing.T) {
	s := newWhySession(t)
	s.deliver("Client catalog/stock: {allow: [GET /items]}")
	s.run("delete client catalog/frontend --cascade")
	s.print("frontend")
	s.confirm("center", "shop-2")
	s.print("frontend")
}

func TestWhyExternalServices(t *testing.T) {
	s := newWhySession(t)
	s.confirm()
	s.follow("frontend pay.example.com", "unknown UndeclaredHost")
	s.ask("till pay.example.com", "allowed SharedIdentity")
	s.deliver("ExternalService maps: {app: frontend, host: maps.example.com, port: 80, protocol: HTTP, egressGateway: true}")
	s.ask("frontend maps", "refused NoGateway")
	s.check("till maps", "unknown UndeclaredHost")
	s.deliver("Cluster shop-1: {gateways: [{name: egress, role: egress}]}")
	s.ask("frontend maps GET /", "allowed Client")
	s.callers("maps")
	s.follow("till maps", "unknown UndeclaredHost")

	s.deliver("ExternalService mq: {app: frontend, host: mq.example.com, port: 5672}")
	s.ask("till https://mq.example.com/", "refused UndeclaredPort")
	s.check("frontend pay.example.com:8443", "unknown UndeclaredHost")
	s.deliver("ExternalService mq-admin: {app: frontend, host: mq.example.com, port: 443}")
	s.check("till https://mq.example.com/", "allowed SharedIdentity")
}

// TestWhySeveralClusters revokes calls that stay inside each of three clusters, while one of them is offline.
func TestWhySeveralClusters(t *testing.T) {
	s := newWhySession(t)
	const read, write = "frontend catalog GET /items/7", "frontend catalog PUT /items/7"
	place := func(clusters string) {
		s.write("Group prod: {placements: [{apps: [catalog, frontend], clusters: [" + clusters + "]}]}")
	}
	place("center, shop-1, shop-2")
	s.ask(read, "unknown NotAcknowledged")
	s.confirm()
	s.ask(read, "allowed Client")
	s.ask("frontend catalog", "unknown DependsOnRequest")
	s.check("frontend http://catalog:8080/items/7", "allowed Client")
	s.check("frontend pay.example:443", "unknown UndeclaredHost")
	s.check(write, "refused NoMatchingRule")

	s.write("Client catalog/frontend: {allow: [PUT /items/*]}")
	s.confirm("center", "shop-1")
	s.ask(read, "unknown DiffersByCluster")
	s.check(read+" --cluster shop-1", "refused NoMatchingRule")
	if e := s.check("frontend catalog", "unknown DependsOnRequest"); e.Message != "the allowed requests differ by cluster" {
		t.Errorf("without a request, the answer is %q", e.Message)
	}

	// The offline cluster still runs both apps, whatever the latest placements say.
	place("center")
	s.confirm("center", "shop-1")
	s.check(read, "unknown DiffersByCluster")
	s.callers("catalog")
	s.run("cluster quarantine shop-2")
	s.check(read, "unknown DiffersByCluster")
	s.callers("catalog")
	s.run("cluster release shop-2")
	s.confirm()
	s.check(read, "refused NoMatchingRule")
	s.callers("catalog")
}

// TestCallersBesideManyOfflineClusters has more revisions among offline shops than one answer evaluates. They must not hide the server,
// which is offline too, and still admits a revoked client.
func TestCallersBesideManyOfflineClusters(t *testing.T) {
	s := startWhySession(t)
	var shops []string
	for i := range 70 {
		shops = append(shops, fmt.Sprint("branch-", i))
	}
	s.write("Cluster " + strings.Join(shops, ": {}\nCluster ") + ": {}")
	placements := "{apps: [catalog], clusters: [center]}, {apps: [frontend, till], clusters: [shop-1]}"
	s.write("Group prod: {placements: [" + placements + ", {apps: [admin], clusters: [" + strings.Join(shops, ", ") + "]}]}")
	s.write("Service admin: {port: 8080, protocol: HTTP, targetPort: 8080}")
	for _, shop := range shops {
		s.write("Cluster " + shop + ": {region: east}")
		s.confirm(shop)
	}
	s.write("Group prod: {placements: [" + placements + "]}")
	s.deliver("Client catalog/till: {allow: [GET /]}")
	s.write("Service catalog: {port: 8080, protocol: HTTP, targetPort: 8080, clients: [frontend]}")

	var table response.Callers
	s.decode("--callers catalog", &table)
	var rows []string
	for _, row := range table.Callers {
		rows = append(rows, row.Client+" "+row.Label())
	}
	want := []string{"shop/prod/catalog allowed", "shop/prod/frontend some requests", "shop/prod/till some requests"}
	if !slices.Equal(rows, want) {
		t.Errorf("the rows are %q, want %q", rows, want)
	}
}

// TestWhyOutdatedClusters covers calls where one of the two clusters has not received a change yet.
func TestWhyOutdatedClusters(t *testing.T) {
	s := newWhySession(t)
	const read, write = "frontend catalog GET /items/7", "frontend catalog PUT /items/7"
	s.confirm()
	s.write("Service catalog: {port: 8080, protocol: HTTP, targetPort: 8080, clients: [till, stock, {name: frontend, allow: [PUT /items/*]}]}")
	s.confirm("shop-1")
	s.ask(read, "allowed Outdated")
	s.ask(write, "refused Outdated")
	s.confirm("center")
	s.check(read, "refused NoMatchingRule")
	s.check(write, "allowed Client")
	s.ask("stock catalog", "refused Outdated")
	s.confirm()

	s.run("delete client catalog/till")
	s.confirm("shop-1")
	s.callers("catalog")
	s.confirm()
	s.write("Route catalog/canary: {split: [{weight: 100, version: {labels: {version: v2}}}]}")
	s.confirm("shop-1")
	s.ask(write, "refused Outdated")
	s.confirm()

	s.write("Cluster center: {region: north, zone: a, trustDomain: center.example, gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.7]}]}")
	s.confirm("center")
	s.ask(write, "unknown Outdated")
	s.confirm()
	s.write("Cluster center: {region: north, zone: a, trustDomain: new.example, gateways: [{name: eastwest, role: eastwest, addresses: [192.0.2.7]}]}")
	s.confirm("center")
	s.ask(write, "unknown Outdated")
	s.confirm()

	// A draining route keeps the service reachable on the cluster that it was moved from.
	s.write("Group prod: {placements: [{apps: [catalog], clusters: [shop-1]}, {apps: [frontend], clusters: [shop-1]}, {apps: [stock], clusters: [shop-2]}]}")
	s.confirm("center", "shop-1")
	s.ask("stock catalog", "allowed Client")
	s.write("Client catalog/stock: {allow: [GET /]}")
	s.confirm("center", "shop-1")
	s.check("stock catalog PUT /", "refused NoMatchingRule")
	s.confirm()

	s.run("delete service catalog --cascade")
	s.ask("stock catalog GET /", "allowed Outdated")
	s.confirm()
	s.ask("stock catalog GET /", "refused UnknownName")
}

func TestWhyQuarantine(t *testing.T) {
	s := newWhySession(t)
	const call = "frontend catalog GET /items/7"
	s.deliver("Client catalog/stock: {}")
	s.run("cluster quarantine shop-1")
	s.ask(call, "allowed Outdated")
	s.confirm("center", "shop-2")
	s.ask(call, "refused Quarantined")
	s.run("cluster quarantine center")
	s.ask("stock catalog", "allowed Outdated")
	s.confirm("shop-2")
	s.ask("stock catalog", "refused Quarantined")
}
