package scaffold

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	security "istio.io/api/security/v1beta1"
	"k8s.io/apimachinery/pkg/labels"
	"pgregory.net/rapid"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// storeManifests has an app with two versions, and everything but a policy that could give access to it. Port 8080 of
// the Service leads to another pod port than 8080.
const storeManifests = `
{apiVersion: v1, kind: Pod, metadata: {name: store-1, labels: {app: store, color: blue, version: v1}}, spec: {serviceAccountName: store}}
---
{apiVersion: v1, kind: Pod, metadata: {name: store-2, labels: {app: store, color: blue, version: v2}}, spec: {serviceAccountName: store}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}}, spec: {serviceAccountName: web}}
---
{apiVersion: v1, kind: Service, metadata: {name: store}, spec: {selector: {app: store},
  ports: [{name: http, port: 80, targetPort: 8080}, {name: http-admin, port: 8080, targetPort: 8081}, {name: tcp, port: 5432}]}}
---
{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: store}, spec: {gateways: [in], http: [{route: [{destination: {host: store}}]}]}}
---
{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.example.com}, spec: {service: {name: store, port: 8080}}}
`

const secondService = `---
{apiVersion: v1, kind: Service, metadata: {name: store-peers}, spec: {selector: {app: store}, ports: [{name: tcp, port: 7000}]}}
`

const auditOfWeb = "[2026-03-01T14:00:00.000Z] meshwright audit: would refuse spiffe://cluster.local/ns/shop/sa/web from 10.0.0.1 to shop/store at port 8080"

func policyManifest(namespace, name, spec string) string {
	return fmt.Sprintf("---\n{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: %s, namespace: %s}, spec: %s}\n", name, namespace, spec)
}

func endAudit(documents string) string {
	return strings.ReplaceAll(documents, "authorization: audit", "authorization: clients")
}

// generatedPolicies returns the policies that cluster a enforces for documents. Cluster b has another trust domain.
func generatedPolicies(t *testing.T, documents string) (policies []*security.AuthorizationPolicy) {
	const gateways = "gateways: [{name: in, role: ingress, addresses: [192.0.2.1]}, {name: east, role: eastwest, addresses: [192.0.2.2]}]"
	st := fleettest.ApplyDocuments(t, state.New(), fleettest.FormatDocument("Cluster", "name: a", "trustDomain: cluster.local, network: a", gateways)+
		fleettest.FormatDocument("Cluster", "name: b", "trustDomain: b.example, network: b")+"\n---\n"+documents)
	cluster := intent.ClusterPath(intent.DefaultProvider, "a")
	for _, unit := range plan.ClusterUnits(st, cluster) {
		for _, c := range diff.Generate(st, st.Get(unit), st.Get(cluster)).Configs {
			if policy, ok := c.Spec.(*security.AuthorizationPolicy); ok && c.Annotations[resource.DryRunAnnotation] == "" {
				policies = append(policies, policy)
			}
		}
	}
	return policies
}

// A request is a call to a pod of the store. It has no method on a TCP port. The version "next" is a later release, which
// has other labels, and "other" is a future pod of another app with the store's color.
type request struct{ version, principal, port, method, path string }

func allRequests() (all []request) {
	for _, version := range []string{"v1", "v2", "next", "other"} {
		for _, principal := range []string{
			"", "cluster.local/ns/shop/sa/web", "cluster.local/ns/shop/sa/store", "cluster.local/ns/shop/sa/job", "cluster.local/ns/bank/sa/web",
			"cluster.local/ns/shop/sa/bank-web", "cluster.local/ns/istio-system/sa/in", "cluster.local/ns/istio-system/sa/other", "b.example/ns/shop/sa/web",
		} {
			for _, port := range []string{"5432", "7000"} {
				all = append(all, request{version, principal, port, "", ""})
			}
			for _, port := range []string{"8080", "8081", "9999"} {
				for _, call := range []string{"GET /items", "GET /items/1", "GET /admin", "POST /items", "DELETE /admin"} {
					method, path, _ := strings.Cut(call, " ")
					all = append(all, request{version, principal, port, method, path})
				}
			}
		}
	}
	return all
}

// evaluate applies ALLOW policies as a sidecar does, for the fields that drawPolicy and the generated policies use. It shares no code with
// the product. TestAdoption checks the conversion with real sidecars.
func (r request) evaluate(policies []*security.AuthorizationPolicy) (isAllowed, isSelected bool) {
	pod := labels.Set{"app": "store", "color": "blue", "version": r.version, "security.istio.io/tlsMode": "istio"}
	switch r.version {
	case "next":
		pod["color"] = "green"
	case "other":
		pod["app"] = "other"
	}
	for _, p := range policies {
		if labels.SelectorFromValidatedSet(p.Selector.GetMatchLabels()).Matches(pod) {
			isSelected = true
			isAllowed = isAllowed || slices.ContainsFunc(p.Rules, r.matches)
		}
	}
	return isAllowed || !isSelected, isSelected
}

func (r request) matches(rule *security.Rule) bool {
	listed := func(patterns []string, value string) bool {
		return value != "" && slices.ContainsFunc(patterns, func(p string) bool {
			return p == value || (p[0] == '*' && strings.HasSuffix(value, p[1:])) || (p[len(p)-1] == '*' && strings.HasPrefix(value, p[:len(p)-1]))
		})
	}
	match := func(patterns, excluded []string, value string) bool {
		return (len(patterns) == 0 || listed(patterns, value)) && !listed(excluded, value)
	}
	namespace := strings.Split(r.principal+"//", "/")[2]
	hasSource, hasOperation := len(rule.From) == 0, len(rule.To) == 0
	for _, from := range rule.From {
		s := from.Source
		hasAccount := match(s.ServiceAccounts, nil, namespace+"/"+r.principal[strings.LastIndexByte(r.principal, '/')+1:])
		hasSource = hasSource || (match(s.Principals, s.NotPrincipals, r.principal) && match(s.Namespaces, s.NotNamespaces, namespace) && hasAccount)
	}
	for _, to := range rule.To {
		op := to.Operation
		if r.method == "" && len(op.Methods)+len(op.Paths)+len(op.NotPaths) > 0 {
			return false
		}
		hasOperation = hasOperation || (match(op.Methods, nil, r.method) && match(op.Paths, op.NotPaths, r.path) && match(op.Ports, op.NotPorts, r.port))
	}
	return hasSource && hasOperation && len(rule.When) == 0
}

// drawPolicy returns the spec of an ALLOW policy. Most of its rules can be converted.
func drawPolicy(rt *rapid.T) string {
	one := func(values ...string) string { return rapid.SampledFrom(values).Draw(rt, "field") }
	list := func(least int, element func() string) string {
		var elements []string
		for range rapid.IntRange(least, 2).Draw(rt, "length") {
			elements = append(elements, element())
		}
		return "[" + strings.Join(elements, ", ") + "]"
	}
	source := func() string {
		return "{source: {" + one("principals: [cluster.local/ns/shop/sa/web]", "principals: [cluster.local/ns/shop/sa/store]", "namespaces: [shop]",
			"principals: [cluster.local/ns/bank/sa/web, cluster.local/ns/shop/sa/job]", "principals: [cluster.local/ns/istio-system/sa/in]", "namespaces: [bank]",
			one("serviceAccounts: [shop/web, bank/web]", `principals: ["cluster.local/ns/bank/sa/*"]`, "namespaces: [shop, bank], principals: [cluster.local/ns/bank/sa/web]"),
			one("principals: [b.example/ns/shop/sa/web]", `principals: ["*/sa/web"]`, "namespaces: [shop], notPrincipals: [cluster.local/ns/shop/sa/web]",
				"namespaces: [shop], principals: [cluster.local/ns/bank/sa/web]")) + "}}"
	}
	operation := func() string {
		return "{operation: {" + one("methods: [GET]", `ports: ["8080"]`, `methods: [GET, POST], paths: ["/items*"]`, `methods: ["*"]`, "paths: [/items]",
			`ports: ["8081"], methods: [POST]`, `ports: ["5432", "7000"]`, `ports: ["5432"]`, `paths: ["*"]`,
			one("methods: [get]", `ports: ["80"]`, `ports: ["9999"]`, `ports: ["5432"], methods: [GET]`, "notPaths: [/admin]")) + "}}"
	}
	rule := func() string {
		from, to := "from: "+list(1, source), "to: "+list(1, operation)
		return "{" + one(from+", "+to, from+", "+to, from, one(to, from+`, when: [{key: "request.headers[a]", values: [b]}]`)) + "}"
	}
	selector := one("app: store", "app: store", "app: store", "app: store, color: blue", "color: blue", "app: store, version: next",
		"", "version: v1", "security.istio.io/tlsMode: istio")
	return "{selector: {matchLabels: {" + selector + "}}, rules: " + list(0, rule) + "}"
}

// TestConversionKeepsVerdicts follows docs/tasks/init.md with random policies. No refused call may become allowed. A call that a policy has
// allowed must stay allowed, if it comes from the cluster's own mesh and goes to a Service's port.
func TestConversionKeepsVerdicts(t *testing.T) {
	requests := allRequests()
	replacedRules := 0
	rapid.Check(t, func(rt *rapid.T) {
		manifests := storeManifests + rapid.SampledFrom([]string{"", secondService}).Draw(rt, "second Service")
		selector := rapid.SampledFrom([]string{"app: store", "app: store, color: blue"}).Draw(rt, "the Services' selector")
		manifests = strings.ReplaceAll(manifests, "selector: {app: store}", "selector: {"+selector+"}")
		var originals []*security.AuthorizationPolicy
		for i := range rapid.IntRange(1, 3).Draw(rt, "policies") {
			spec := drawPolicy(rt)
			manifests += policyManifest(rapid.SampledFrom([]string{"shop", "shop", "istio-system"}).Draw(rt, "namespace"), fmt.Sprint("p", i), spec)
			originals = append(originals, &security.AuthorizationPolicy{})
			if err := yaml.Unmarshal([]byte(spec), originals[i]); err != nil {
				rt.Fatal(err)
			}
		}
		clusters := rapid.SampledFrom([][]string{{"a"}, {"a", "b"}}).Draw(rt, "clusters")
		documents := string(generate(t, manifests, Options{Namespace: "shop", Clusters: clusters, AuditLog: strings.NewReader(auditOfWeb)}).Documents)

		var kept []*security.AuthorizationPolicy
		for i, p := range originals {
			rest := &security.AuthorizationPolicy{Selector: p.Selector, Rules: p.Rules}
			says := func(text string) bool {
				return strings.Contains(strings.ReplaceAll(documents, "\n#", ""), fmt.Sprintf("shop/p%d is %s", i, text))
			}
			for n := range p.Rules {
				if says(fmt.Sprintf("partly converted. After the clients are enforced wherever it is installed, remove its converted rules (%d)", n+1)) {
					rest.Rules = slices.Delete(slices.Clone(p.Rules), n, n+1)
				}
			}
			if says("covered") {
				replacedRules += len(p.Rules)
			} else {
				kept = append(kept, rest)
			}

			// The list must accept exactly what stays of the policy, unless no pod in the manifests has its labels.
			text, _ := protojson.Marshal(rest)
			digest, _ := resource.PolicyRules(text)
			isListed := regexp.MustCompile(fmt.Sprintf(`name: p%d, action: ALLOW, (namespace: istio-system}|digest: "?%s)`, i, digest)).MatchString(documents)
			selectsToday := p.Selector.GetMatchLabels()["security.istio.io/tlsMode"] == "" && p.Selector.GetMatchLabels()["version"] != "next"
			mustBeListed := !says("covered") && len(rest.Rules) > 0 && selectsToday
			if isListed != mustBeListed {
				rt.Fatalf("p%d is listed with the digest %s: %t\n%s---\n%s", i, digest, isListed, manifests, documents)
			}
			if !says("covered") && !says("partly") && regexp.MustCompile(fmt.Sprintf(`clients come from \S+ \S+/p%d`, i)).MatchString(documents) {
				rt.Fatalf("p%d stays, but has clients:\n%s---\n%s", i, manifests, documents)
			}
		}

		enforced := generatedPolicies(t, endAudit(documents))
		for step, policies := range [][]*security.AuthorizationPolicy{
			slices.Concat(originals, generatedPolicies(t, documents)), slices.Concat(originals, enforced), slices.Concat(kept, enforced),
		} {
			for _, r := range requests {
				before, isSelected := r.evaluate(originals)
				after, _ := r.evaluate(policies)
				isServicePort := r.port != "9999" && (r.port != "7000" || strings.Contains(manifests, secondService))
				mustStay := step == 0 || (isSelected && isServicePort && strings.HasPrefix(r.principal, "cluster.local/"))
				if after != before && (after || mustStay) {
					rt.Fatalf("after step %d, %+v is allowed: %t\n%s---\n%s", step+1, r, after, manifests, documents)
				}
			}
		}
	})
	if replacedRules == 0 {
		t.Error("no policy with a rule was covered")
	}
}

// TestShorterSelector has a Service with Helm's two labels, and policies that name only one of them.
func TestShorterSelector(t *testing.T) {
	pod := func(name, labels string) string {
		return fmt.Sprintf("---\n{apiVersion: v1, kind: Pod, metadata: {name: %s, labels: {%s}}, spec: {serviceAccountName: %[1]s}}\n", name, labels)
	}
	admit := func(account, selector string) string {
		return policyManifest("shop", account,
			"{selector: {matchLabels: {"+selector+"}}, rules: [{from: [{source: {principals: [cluster.local/ns/shop/sa/"+account+"]}}]}]}")
	}
	const both = "name: api, instance: prod"
	chart := pod("api", both) + "---\n{apiVersion: v1, kind: Service, metadata: {name: api}, spec: {selector: {" + both + "}, ports: [{name: http, port: 80}]}}\n"
	group := fleettest.FormatDocument("Group", "name: shop", "namespace: shop", "apps: {api: {labels: {"+both+"}}}")

	var got string
	for _, test := range []struct{ name, input string }{
		{"the same pods", admit("web", "name: api")},
		{"another release", admit("web", "name: api") + pod("staging", "name: api, instance: staging")},
		{"a policy with both labels", admit("web", "name: api") + admit("job", both)},
		{"an existing app", admit("web", "name: api") + group},
		{"a DENY policy", strings.Replace(admit("web", "name: api"), "rules:", "action: DENY, rules:", 1)},
	} {
		got += "--- # " + test.name + "\n" + describe(generate(t, chart+test.input, Options{Namespace: "shop", Clusters: []string{"a"}}))
	}
	golden.Check(t, "testdata/policies/shorter-selector.yaml", got)
}

// TestPolicyBesideDocuments passes documents whose client was revoked, with a policy that still has it, and a new Service for the same pods.
func TestPolicyBesideDocuments(t *testing.T) {
	options := Options{Namespace: "shop", Clusters: []string{"a"}}
	withRules := func(rules string) string {
		return storeManifests + policyManifest("shop", "store", "{selector: {matchLabels: {app: store}}, rules: ["+rules+"]}")
	}
	documents := endAudit(string(generate(t, withRules(""), options).Documents))
	manifests := withRules("{from: [{source: {principals: [cluster.local/ns/shop/sa/web, cluster.local/ns/shop/sa/job]}}]}") + secondService
	options.AuditLog = strings.NewReader(auditOfWeb)
	golden.Check(t, "testdata/policies/revoked.yaml", describe(generate(t, manifests+"---\n"+documents, options)))
}

// TestGatewayOutsideApp has Gateways with the labels of an app, whose pods the app's Service nevertheless doesn't select.
func TestGatewayOutsideApp(t *testing.T) {
	for _, fields := range []string{
		"metadata: {name: door, labels: {app: store}}, spec: {gatewayClassName: istio, infrastructure: {labels: {app: door}}}",
		"metadata: {name: door, labels: {app: store}, namespace: edge}, spec: {gatewayClassName: istio}",
		"metadata: {name: door, labels: {app: store}}, spec: {gatewayClassName: other}",
	} {
		gateway := "{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, " + fields + "}\n---"
		if result := generate(t, gateway+storeManifests, Options{}); len(result.Warnings) > 0 {
			t.Errorf("%s: %q", fields, result.Warnings)
		}
	}
}

// TestSurroundingsGiveNoAccess has the inputs in which something beside a policy would widen its access, or depends on the policy.
func TestSurroundingsGiveNoAccess(t *testing.T) {
	pod := func(name, labels, account string) string {
		return fmt.Sprintf("---\n{apiVersion: v1, kind: Pod, metadata: {name: %s, labels: {%s}}, spec: {serviceAccountName: %s, containers: [{name: a}]}}\n", name, labels, account)
	}
	service := func(name string, port int) string {
		return fmt.Sprintf("---\n{apiVersion: v1, kind: Service, metadata: {name: %s}, spec: {selector: {app: api}, ports: [{name: http, port: %d}]}}\n", name, port)
	}
	admit := func(selector, account string) string {
		return policyManifest("shop", "p", "{selector: {matchLabels: {"+selector+"}}, rules: [{from: [{source: {principals: [cluster.local/ns/shop/sa/"+account+"]}}]}]}")
	}
	group := func(name, apiLabels, webAccount string, spec ...string) string {
		return fleettest.FormatDocument("Group", "name: "+name, append(spec, "namespace: shop",
			"apps: {api: {labels: {"+apiLabels+"}}, web: {serviceAccount: "+webAccount+"}}, placements: [{apps: [api, web, mon], clusters: [a]}]")...)
	}
	ofAPI, ofPart := admit("app: api", "web"), admit("part: shop", "web")
	onlyGET := strings.Replace(ofAPI, "{from:", "{to: [{operation: {methods: [GET]}}], from:", 1)
	enforced := service("admin", 90) + group("shop", "app: api", "web") + fleettest.FormatDocument("Service", "name: api, group: shop", "port: 80, targetPort: 80, protocol: HTTP, callsBetweenReplicas: deny")
	const ingress = "---\n{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: in}, spec: {ingressClassName: istio, defaultBackend: {service: {name: admin}}}}\n"

	for name, test := range map[string]struct {
		input   string
		options Options
	}{
		"gateway":      {input: ofPart + "---\n{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: door, labels: {part: shop}}, spec: {gatewayClassName: istio}}"},
		"waypoint-pod": {input: ofPart + pod("waypoint", "part: shop, gateway.istio.io/managed: istio.io-mesh-controller", "waypoint")},
		"unknown-kind": {input: ofPart + "---\n{apiVersion: apps.kruise.io/v1alpha1, kind: CloneSet, metadata: {name: db}, spec: {template: {metadata: {labels: {part: shop}}}}}"},

		"unknown-kind-in-app": {input: admit("role: admin", "web") + ingress + service("admin", 90) +
			"---\n{apiVersion: apps.kruise.io/v1alpha1, kind: CloneSet, metadata: {name: db}, spec: {template: {metadata: {labels: {app: api, role: admin}}}}}"},
		"gateway-in-app":         {input: "---\n{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: door, labels: {app: api}}, spec: {gatewayClassName: istio}}"},
		"running-gateway-in-app": {input: pod("door", "app: api, gateway.istio.io/managed: istio.io-gateway-controller, gateway.networking.k8s.io/gateway-name: door", "door-istio")},
		"ambient-namespace":      {input: onlyGET + "---\n{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {istio.io/dataplane-mode: ambient}}}"},
		"ambient-pod":            {input: onlyGET + pod("api-2", "app: api, istio.io/dataplane-mode: ambient", "api")},

		"narrower-labels": {input: ofAPI + pod("api-2", "app: api", "api") + group("shop", "app: api, part: shop", "web")},
		"wider-labels":    {input: ofAPI + pod("db", "part: shop", "db") + group("shop", "part: shop", "web")},
		"any-account":     {input: ofAPI + group("shop", "app: api", `"*"`)},
		"group-client":    {input: ofAPI + group("shop", "app: api", "web", "clients: [web, mon]")},
		"enforced-pods":   {input: ingress + enforced},
		"other-group":     {ofAPI + enforced + group("other", "app: api", "web"), Options{Group: "other"}},

		"future-pods": {input: ofPart},
		"sources": {input: policyManifest("shop", "p", `{selector: {matchLabels: {app: api}}, rules: [
			{from: [{source: {namespaces: [edge], principals: [cluster.local/ns/edge/sa/proxy]}}]}, {from: [{source: {serviceAccounts: [web, bank/till]}}]},
			{from: [{source: {principals: ["cluster.local/ns/jobs/sa/*"]}}]}, {from: [{source: {namespaces: [edge], principals: [cluster.local/ns/shop/sa/web]}}]}]}`)},
		"own-gateway": {input: `---
{apiVersion: v1, kind: Pod, metadata: {name: door, labels: {istio: door}, annotations: {inject.istio.io/templates: gateway}},
  spec: {serviceAccountName: door, containers: [{name: istio-proxy, ports: [{containerPort: 15090}]}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: door}, spec: {type: LoadBalancer, selector: {istio: door}, ports: [{name: http, port: 80}]}}
---
{apiVersion: networking.istio.io/v1, kind: Gateway, metadata: {name: door}, spec: {selector: {istio: door}}}
---
{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: api}, spec: {gateways: [door], http: [{route: [{destination: {host: api}}]}]}}`},

		"patch-into-policy":   {admit("app: api", "job") + pod("job", "app: job", "default"), Options{WantsPatch: true}},
		"patch-out-of-policy": {admit("app: api", "default") + pod("job", "app: job", "default"), Options{WantsPatch: true}},
	} {
		test.options.Namespace, test.options.Clusters = "shop", []string{"a"}
		manifests := pod("api", "app: api, part: shop", "api") + pod("web", "app: web", "web") + service("api", 80) + test.input
		golden.Check(t, "testdata/policies/"+name+".yaml", describe(generate(t, manifests, test.options)))
	}
}

// TestNextVersionOfKeptPolicies passes the documents together with a chart whose kept policies have changed.
func TestNextVersionOfKeptPolicies(t *testing.T) {
	options := Options{Namespace: "shop", Clusters: []string{"a"}}
	chart := func(path string) string {
		rules := "rules: [{to: [{operation: {paths: [" + path + "]}}]}]"
		return storeManifests + policyManifest("shop", "everyone", "{rules: [{from: [{source: {namespaces: [bank]}}], to: [{operation: {paths: ["+path+"]}}]}]}") +
			policyManifest("shop", "no-admin", "{action: DENY, "+rules+"}") + policyManifest("istio-system", "opa", "{action: CUSTOM, provider: {name: opa}, "+rules+"}")
	}
	documents := "---\n" + endAudit(string(generate(t, chart("/admin"), options).Documents))
	if same := generate(t, chart("/admin")+documents, options); len(same.Documents)+len(same.Warnings) > 0 {
		t.Errorf("with the same chart, the result is:\n%s", describe(same))
	}
	golden.Check(t, "testdata/policies/kept.yaml", documents+describe(generate(t, chart("/debug")+documents, options)))

	lowercase := strings.ReplaceAll(documents, "action: DENY", "action: deny")
	if same := generate(t, chart("/admin")+lowercase, options); len(same.Warnings) > 0 {
		t.Errorf("with an action in lowercase, the warnings are %q", same.Warnings)
	}
	golden.Check(t, "testdata/policies/dropped.yaml", describe(generate(t, storeManifests+documents, options)))
}

// TestPartlyConvertedAgain passes the documents together with a policy that still has its converted rule. No offered entry may accept that rule.
func TestPartlyConvertedAgain(t *testing.T) {
	options := Options{Namespace: "shop", Clusters: []string{"a"}}
	chart := func(path string) string {
		return storeManifests + policyManifest("shop", "store", "{selector: {matchLabels: {app: store}}, rules: [{to: [{operation: {paths: ["+path+"]}}]},"+
			"{from: [{source: {principals: [cluster.local/ns/shop/sa/web]}}]}]}") +
			"---\n{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: plain}, spec: {selector: {matchLabels: {app: store}}, mtls: {mode: PERMISSIVE}}}\n"
	}
	documents := "---\n" + string(generate(t, chart("/metrics"), options).Documents)
	golden.Check(t, "testdata/policies/partly.yaml",
		documents+describe(generate(t, chart("/metrics")+documents, options))+describe(generate(t, chart("/stats")+documents, options)))
}

func TestOtherRootNamespace(t *testing.T) {
	istiod := func(namespace string) string {
		return "---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: istiod, namespace: " + namespace + "}, spec: {template: {metadata: {labels: {app: istiod}}}}}\n"
	}
	config := func(root string) string {
		return "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: istio, namespace: istio-system}, data: {mesh: 'rootNamespace: " + root + "'}}\n"
	}
	documents := string(generate(t, storeManifests, Options{Namespace: "shop"}).Documents)
	const refusal = ` suggests that Istio's root namespace is "mesh", and not "istio-system": specify it with --root-namespace`
	for _, c := range []struct{ input, flag, want string }{
		{istiod("istio-system"), "", "<nil>"},
		{istiod("mesh"), "", `Deployment "istiod"` + refusal},
		{istiod("mesh"), "mesh", "<nil>"},
		{istiod("mesh"), "istio-system", "<nil>"},
		{istiod("mesh") + config("istio-system"), "", "<nil>"},
		{istiod("istio-system") + config("mesh"), "", `ConfigMap "istio"` + refusal},
		{"---\n{apiVersion: install.istio.io/v1alpha1, kind: IstioOperator, metadata: {name: a}, spec: {meshConfig: {rootNamespace: mesh}}}", "", `IstioOperator "a"` + refusal},
		{"---\n" + documents + "---\n{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: a}, spec: {istio: {rootNamespace: mesh}}}", "", `Cluster "a"` + refusal},
	} {
		if _, err := Generate(parseManifests(t, storeManifests+c.input), Options{Namespace: "shop", RootNamespace: c.flag}); fmt.Sprint(err) != c.want {
			t.Errorf("with --root-namespace %q and\n%sgot %v, want %s", c.flag, c.input, err, c.want)
		}
	}
}

// TestPortWithoutProtocol has a rule with methods and paths, and a Service whose port for health checks declares no protocol.
func TestPortWithoutProtocol(t *testing.T) {
	const manifests = `
{apiVersion: v1, kind: Pod, metadata: {name: api, labels: {app: api}}, spec: {serviceAccountName: api}}
---
{apiVersion: v1, kind: Service, metadata: {name: api},
  spec: {selector: {app: api}, ports: [{name: http, port: 8080}, {name: health, port: 8001}]}}
`
	const fromWeb = "from: [{source: {principals: [cluster.local/ns/shop/sa/web]}}]"
	const post = `{operation: {methods: [POST], paths: [/], ports: ["8080"]}}`

	var got string
	for _, test := range []struct{ name, operations string }{
		{"the rule names only the other port", post},
		{"another operation names the port", post + `, {operation: {ports: ["8001"]}}`},
		{"the rule names no port", "{operation: {methods: [POST]}}"},
	} {
		policy := policyManifest("shop", "api",
			"{selector: {matchLabels: {app: api}}, rules: [{"+fromWeb+", to: ["+test.operations+"]}]}")
		result := generate(t, manifests+policy, Options{Namespace: "shop", Clusters: []string{"a"}})
		generatedPolicies(t, string(result.Documents)) // the hub must accept the documents
		got += "--- # " + test.name + "\n" + describe(result)
	}
	golden.Check(t, "testdata/policies/undeclared-protocol.yaml", got)
}
