package document_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

func TestDecodeRefuses(t *testing.T) {
	const call = `must be an uppercase method and a path, such as GET /items/*, or "* /items/*" for any method`
	const noCriteria = `must specify methods, paths, ports, users or when: to match all calls, write "* *"`
	client := func(spec string) string {
		return "kind: Service, metadata: {name: s}, spec: {port: 1, protocol: HTTP, clients: [{name: c, " + spec + "}]}"
	}
	groupSpec := func(spec string) string { return "kind: Group, metadata: {name: g, project: p}, spec: {" + spec + "}" }
	group := func(placement string) string {
		return "kind: Group, metadata: {name: g, project: p}, spec: {placements: [{" + placement + "}]}"
	}
	external := func(spec string) string {
		return "kind: ExternalService, metadata: {name: e}, spec: {port: 443, " + spec + "}"
	}
	for text, want := range map[string]string{
		"kind: Service":                                                      "/metadata/name must not be empty",
		"kind: Service, metadata: {name: 7}":                                 "/metadata/name must be a string: put it in quotes",
		"kind: Service, metadata: {name: s, project: }":                      "/metadata/project must not be empty",
		"kind: Service, metadata: {name: s, group: store/prod}":              `/metadata/group "store/prod" must start and end with a letter or digit and contain only letters, digits, '-', '_' and '.'`,
		"kind: Service, metadata: {name: default~s}":                         `/metadata/name "default~s" has the default prefix: write "s"`,
		"kind: Service, metadata: {name: s, projekt: p}, spec: {port: 1}":    "/metadata/projekt is not a known field: did you mean project?",
		"kind: Cluster, metadata: {name: c, project: p}":                     "/metadata/project is not a known field: valid fields are annotations, description, labels, name",
		"kind: Service, metadata: {name: s}, specs: {}":                      "/specs is not a known field: did you mean spec?",
		"kind: Service, metadata: {name: s}, spec: []":                       "/spec must be an object",
		"kind: Service, metadata: {name: s}, spec: {port: 1, clients: c}":    "/spec/clients must be a list",
		"kind: Service, metadata: {name: s}, spec: {port: 1, routes: [r]}":   "/spec/routes/0 must be an object",
		"kind: Service, metadata: {name: s}, spec: {port: 1, clients: [{}]}": "/spec/clients/0/name is missing",
		"kind: Ingress, metadata: {name: i}":                                 "/kind Ingress is not a kind of meshwright.io/v1: to publish a service, set spec.expose in its Service; see `meshwright help tasks/expose`",
		"kind: Pod, metadata: {name: p}":                                     "/kind must be one of Cluster, Project, Group, Service, ExternalService, IstioResource, RoleBinding, Generator",
		"kind: Client, metadata: {name: c}":                                  "/kind clients are not documents: they are part of their service's document",
		groupSpec("serviceAccounts: {a: b}"):                                 "/spec/serviceAccounts is not a known field: did you mean spec.apps.NAME.serviceAccount? It must be a string",
		groupSpec("owner: a"):                                                "/spec/owner is not a known field: valid fields are apps, clients, dataPlane, gatewayApi, namespace, placements, sidecarScope, undeclared",
		groupSpec("apps: [a]"):                                               "/spec/apps must be an object",
		groupSpec("apps: {a: {label: {k: v}}}"):                              "/spec/apps/a/label is not a known field: did you mean labels?",
		client("alow: [GET /]"):                                              "/spec/clients/0/alow is not a known field: did you mean allow?",
		client("allow: "):                                                    "/spec/clients/0/allow has no value: write a list, or [] for an empty list",
		client("allow: GET /"):                                               "/spec/clients/0/allow must be a list",
		client("allow: [GET]"):                                               "/spec/clients/0/allow/0 " + call,
		client("allow: [/items]"):                                            "/spec/clients/0/allow/0 " + call,
		client("allow: [GET /, ANY /]"):                                      "/spec/clients/0/allow/1 " + call,
		client("allow: [null]"):                                              "/spec/clients/0/allow/0 has no value: write a string or an object, or remove it",
		client("deny: "):                                                     "/spec/clients/0/deny has no value: write a list, or [] for an empty list",
		client("deny: [/admin]"):                                             "/spec/clients/0/deny/0 " + call,
		client("allow: ['']"):                                                "/spec/clients/0/allow/0 " + noCriteria,
		client("allow: [{name: a}]"):                                         "/spec/clients/0/allow/0 " + noCriteria,
		client("allow: [{users: []}]"):                                       "/spec/clients/0/allow/0 " + noCriteria,
		client("allow: [{path: /}]"):                                         "/spec/clients/0/allow/0/path is not a known field: did you mean paths?",
		client("allow: [{methods: [GET], paths: []}]"):                       "/spec/clients/0/allow/0/paths must not be empty: omit this field for no restriction",
		client("allow: [{methods: [], paths: [/]}]"):                         "/spec/clients/0/allow/0/methods must not be empty: omit this field for no restriction",
		client("allow: [], emco: {access: all}"):                             "/spec/clients/0/emco/access conflicts with allow, which limits the client to the listed calls: remove one of the two fields",
		client("emco: {access: listed}"):                                     "/spec/clients/0/emco/access must be implied or all",
		client("allow: [], emco: {ignoredRules: [GET /]}"):                   "/spec/clients/0/emco/ignoredRules requires emco.access: all; to enforce the rules, move them to allow",
		client("group: ''"):                                                  "/spec/clients/0/group must not be empty: write a value, or remove the field to use the default",
		client("Allow: []"):                                                  "/spec/clients/0/Allow is not a known field: did you mean allow?",
		client("deny: [{name: a, methods: [GET], paths: [/], ports: [80.5, '80', 1e99]}]"): "/spec/clients/0/deny/0/ports/0 must be a whole number; " +
			"/spec/clients/0/deny/0/ports/1 must be a whole number, without quotes; /spec/clients/0/deny/0/ports/2 must be a whole number",
		"kind: Service, metadata: {name: s}, spec: {port: 1, routes: [{name: r, timeout: 10}]}": "/spec/routes/0/timeout must be a string: put it in quotes or, if it is a duration, add a unit, as in 10s",

		"kind: Service, metadata: {name: s}, spec: {port: 1, clients: [7]}": "/spec/clients/0 must be a string or an object: put it in quotes",
		"kind: Service, metadata: {name: s}, spec: {port: 1, clients: }":    "/spec/clients has no value: write a list, or [] for an empty list",
		"kind: Cluster, metadata: {name: c}, state: {createdAt: today}":     "/state/createdAt must be a time such as 2030-01-31T14:00:00Z",
		client("project: p"):                                           "/spec/clients/0/project requires group: also specify the group of the client's app",
		group("apps: [a, b]}, {apps: [b]"):                             "/spec/placements/1/apps/0 b is already in placements[0]: an app can have only one placement, which must include all of its clusters",
		group("apps: [], clusters: [a]"):                               "/spec/placements/0/apps must list at least one app, such as [catalog]",
		group("apps: [a], clusters: [a/b/c]"):                          "/spec/placements/0/clusters/0 must have the form NAME or PROVIDER/NAME",
		group("apps: [a], selector: {matchLabels: {tier: shop}}"):      "/spec/placements/0/selector/matchLabels is not needed: write the labels directly, as in selector: {tier: shop}",
		"kind: IstioResource, metadata: {name: r}, spec: {cluster: a}": "/spec/cluster is not a known field: did you mean clusters?; /spec/resource is missing",

		external("app: a, hosts: [a.example]"): "/spec/hosts is not a known field: write one host name in host, and use one ExternalService for each host",
		external("clients: [a]"):               "/spec/clients is not a known field: write the calling app in app, and use one ExternalService for each app",
		groupSpec("client: [a]"):               "/spec/client is not a known field: did you mean clients?",
	} {
		if _, err := parse("{apiVersion: meshwright.io/v1, " + text + "}"); err == nil || err.Error() != "invalid: "+want {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}

// TestWrongGuesses checks the hints for wrong guesses, and that a second try which follows the hint is accepted.
func TestWrongGuesses(t *testing.T) {
	var answers strings.Builder
	for _, c := range []struct{ kind, first, second string }{
		{"Service", "expose: {host: a.example}", "expose: {hosts: [a.example]}"},
		{"Service", "expose: {tls: {secretName: a, httpsRedirect: true}}", "expose: {tls: {credentialName: a}, httpsRedirect: true}"},
		{"Service", "keptPolicies: [{name: a, action: DENY, kind: AuthorizationPolicy}]", "keptPolicies: [{name: a, action: DENY}]"},
		{"Service", "expose: {path: /api}", "expose: {pathPrefix: /api}"},
		{"Service", "ports: [{port: 81}]", ""},
		{"Service", "ports: []", ""},
		{"Service", "expose: {tls: {credentialName: ''}}", "expose: {tls: {credentialName: a}}"},
		{"Service", "expose: true", "expose: {}"},
		{"Service", "hosts: [a.example]", "expose: {hosts: [a.example]}"},
		{"Service", "sidecar: false", "mesh: no-proxy"},
		{"Service", "mesh: false", "mesh: none"},
		{"Service", "mtls: DISABLE", "tlsMode: DISABLE"},
		{"Service", "connectionPool: {maxConnections: 9}", "trafficPolicy: {circuitBreaking: {maxConnections: 9}}"},
		{"Service", "trafficPolicy: {outlierDetection: {consecutive5xxErrors: 5}}", "trafficPolicy: {circuitBreaking: {consecutive5xxErrors: 5}}"},
		{"Service", "loadBalancer: {simple: RANDOM}", "trafficPolicy: {loadBalancing: {type: RANDOM}}"},
		{"Service", "sessionAffinity: {header: a}", "trafficPolicy: {loadBalancing: {consistentHash: {httpHeader: a}}}"},
		{"Service", "timeout: 5s, retries: 3", "routes: [{timeout: 5s, retries: {attempts: 3}}]"},
		{"Service", "routes: [{name: a, attempts: 3}]", "routes: [{name: a, retries: {attempts: 3}}]"},
		{"Service", "split: [{version: v1, weight: 100}]", "routes: [{name: a, split: [{version: {labels: {version: v1}}, weight: 100}]}]"},
		{"Service", "allow: [GET /]", "clients: [{name: a, allow: [GET /]}]"},
		{"Service", "externalSupport: true, externalName: a.example", "expose: {hosts: [a.example]}"},
		{"Service", "external: {clientsOnly: true}", "expose: {}, outsideCallers: cidrs"},
		{"Service", "expose: {clientsOnly: true, externalCerts: {credentialName: a}}", "expose: {tls: {credentialName: a}}, outsideCallers: cidrs"},
		{"Service", "serviceMesh: istio, management: {tlsType: NONE}, peers: deny", "mesh: full, tlsMode: DISABLE, callsBetweenReplicas: deny"},
		{"Service", "routes: [{name: a, retries: {attempts: 1, on: 5xx}, rewrite: {uri: /}}]", "routes: [{name: a, retries: {attempts: 1, retryOn: 5xx}, rewrite: {path: /}}]"},
		{"Service", "trafficPolicy: {loadBalancing: {type: ROUND_ROBIN, warmupSeconds: 9}}", "trafficPolicy: {loadBalancing: {type: ROUND_ROBIN, warmup: 9s}}"},
		{"Service", "subsets: [{name: v1}]", "routes: [{split: [{version: {labels: {version: v1}}, weight: 100}]}]"},
		{"Service", "routes: [{split: [{subset: v1, weight: 100}]}]", "routes: [{split: [{version: {labels: {version: v1}}, weight: 100}]}]"},
		{"Service", "rateLimit: {requests: 9}", "trafficPolicy: {circuitBreaking: {http2MaxRequests: 9}}"},
		{"Service", "headers: {request: {set: {a: b}}}", "routes: [{headers: {request: {set: {a: b}}}}]"},
		{"Service", "headles: true", "headless: true"},
		{"Service", "selector: {matchLabels: {app: a}}", "labels: {app: a}"},
		{"Service", "labels: {matchLabels: {app: a}}", "labels: {app: a}"},
		{"Group", "apps: {a: {selector: {matchLabels: {app: a}}}}", "apps: {a: {labels: {app: a}}}"},
		{"ExternalService", "externalServiceName: a.example", "host: a.example"},
		{"ExternalService", "sni: a.example", "host: a.example, tls: {sni: a.example}"},
		{"Cluster", "authorities: [a.example]", "configSourceHosts: [a.example]"},
		{"Project", "clusterSelector: {matchLabels: {a: b}}", "clusterSelector: {a: b}"},
		{"Group", "serviceAccount: a", "apps: {a: {serviceAccount: a}}"},
	} {
		others := map[string]string{
			"Service":         "port: 80, protocol: HTTP, ",
			"ExternalService": "app: a, port: 80, ",
			"Group":           "namespace: a, placements: [{apps: [a], clusters: [a]}], ",
		}
		try := func(fields string) error {
			_, err := parse("{apiVersion: meshwright.io/v1, kind: " + c.kind + ", metadata: {name: a}, spec: {" + others[c.kind] + fields + "}}")
			return err
		}
		fmt.Fprintf(&answers, "%s\n\t%v\n", c.first, try(c.first))
		if err := try(c.second); err != nil {
			t.Errorf("%s: %v", c.second, err)
		}
	}
	golden.Check(t, "testdata/guesses.txt", answers.String())
}

// FuzzDecode checks that no input crashes the decoder, and that the objects of a valid document survive an
// encode and decode round trip.
func FuzzDecode(f *testing.F) {
	for text := range strings.SplitSeq(testfile.Read(f, "testdata/short.yaml"), "---\n") {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		ops, err := parse(text)
		if err != nil {
			return
		}
		written := marshal(t, ops)
		again, err := parse(written)
		if err != nil {
			t.Fatalf("%v in\n%s", err, written)
		}
		if diff := cmp.Diff(describe(t, objectsOf(ops)), describe(t, objectsOf(again))); diff != "" {
			t.Errorf("(-read +read again):\n%s", diff)
		}
	})
}

func TestGroupClients(t *testing.T) {
	group := func(clients string) string {
		return "{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: g, project: p}, spec: {clients: [" + clients + "]}}"
	}
	text := group("backup, {name: scraper, allow: [GET /metrics]}")
	for range 2 { // the second round reads the output of the first
		ops, err := parse(text)
		if err != nil {
			t.Fatal(err)
		}
		want := []intent.GroupClient{{Name: "backup"}, {Name: "scraper", Allow: []string{"GET /metrics"}}}
		if diff := cmp.Diff(want, ops[0].Object.GroupSpec().Clients); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
		text = marshal(t, ops)
	}

	for _, clients := range []string{"a, a", "{name: a, allow: }", "{name: a, allow: []}", "{name: a, alow: [GET /]}", "{name: a, allow: [/metrics]}", `{name: a, allow: ["GET "]}`} {
		if _, err := parse(group(clients)); err == nil {
			t.Errorf("the clients %s are accepted", clients)
		}
	}
}
