package admit_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/seeds"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/admit/admittest"
)

var cluster = &v1.ClusterSpec{TrustDomain: admittest.TrustDomain}

// policies returns the objects in namespace shop that a user would write. Each text is "KIND SPEC", and a kind that ends with a
// question mark is doubtful.
func policies(texts ...string) (objects []admit.Object) {
	for _, text := range texts {
		kind, spec, _ := strings.Cut(text, " ")
		kind, isDoubtful := strings.CutSuffix(kind, "?")
		version := "security.istio.io/v1"
		if kind == "NetworkPolicy" {
			version = "networking.k8s.io/v1"
		}
		var written v1.KubernetesObject
		document := fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: own, namespace: shop}, spec: %s}", version, kind, spec)
		if err := yaml.UnmarshalStrict([]byte(document), &written); err != nil {
			panic(err)
		}
		config, violation := generate.Decode(plan.RawObject{Object: &written, Namespace: "shop"})
		if violation != nil {
			panic(violation)
		}
		o := admit.Object{Config: config, Unit: "/v2/projects/p/groups/g/istio-resources/own"}
		if isDoubtful {
			o.Doubt = "may not apply"
		}
		objects = append(objects, o)
	}
	return objects
}

func allow(rules string) string { return "AuthorizationPolicy {rules: [" + rules + "]}" }

func deny(rules string) string { return "AuthorizationPolicy {action: DENY, rules: [" + rules + "]}" }

func paths(list string) string { return "{to: [{operation: {paths: [" + list + "]}}]}" }

func groups(conditions ...string) string {
	for i, c := range conditions {
		conditions[i] = "{key: 'request.auth.claims[groups]', " + c + "}"
	}
	return "{when: [" + strings.Join(conditions, ", ") + "]}"
}

func network(rules string) string { return "NetworkPolicy {podSelector: {}, ingress: [" + rules + "]}" }

func describeGain(old, next []admit.Object) string {
	text := "nothing"
	call, isCertain := admit.Gain(old, next, cluster, new(admit.Budget))
	if call != nil {
		text = call.String()
	}
	if !isCertain {
		return "perhaps " + text
	}
	return text
}

func TestGain(t *testing.T) {
	const (
		web        = "{from: [{source: {principals: [cluster.local/ns/shop/sa/web]}}]}"
		namespace  = "{from: [{source: {namespaces: [shop]}}]}"
		strict     = "PeerAuthentication {mtls: {mode: STRICT}}"
		authorizer = "AuthorizationPolicy {action: CUSTOM, provider: {name: opa}, rules: [{}]}"
		plain      = " to port 8080 without mutual TLS"
	)
	type list = []string
	for name, test := range map[string]struct {
		old, next          list
		want, wantReversed string
	}{
		"a caller becomes its namespace": {list{allow(web)}, list{allow(namespace)}, "GET / to port 8080 from x/ns/shop/sa/x", "nothing"},
		"the last ALLOW policy goes":     {list{allow(web)}, nil, "GET /" + plain, "nothing"},
		"nobody may call":                {list{allow("")}, list{allow("{from: [{source: {principals: [nobody.invalid/ns/none/sa/none]}}]}")}, "nothing", "nothing"},
		"mutual TLS is optional":         {list{strict}, nil, "GET /" + plain, "nothing"},
		"a denial is void":               {list{allow(web), deny("{from: [{source: {namespaces: [bank]}}]}")}, list{allow(web)}, "nothing", "nothing"},
		"a denial closes a TCP port":     {list{deny("{to: [{operation: {methods: [X]}}]}")}, list{deny("{to: [{operation: {methods: [X], ports: ['80']}}]}"), allow("{to: [{operation: {notMethods: [X]}}]}")}, "nothing", "nothing"},
		"one segment becomes many":       {list{allow(paths("'/items/{*}'"))}, list{allow(paths("'/items/{**}'"))}, "GET /items/" + plain, "nothing"},
		"a template becomes a prefix":    {list{allow(paths("'/items/{**}'"))}, list{allow(paths("'/items/*'"))}, "GET /items/[" + plain, "nothing"},
		"two templates cross": {
			list{allow(paths("'/{*}/edit'")), deny(paths("'/users/{**}'"))},
			list{allow(paths("'/{*}/edit'"))},
			"GET /users/edit" + plain, "nothing",
		},
		"two rules cover a third": {
			list{allow("{from: [{source: {ipBlocks: [10.0.0.0/9]}}]}, {from: [{source: {ipBlocks: [10.128.0.0/9]}}]}")},
			list{allow("{from: [{source: {ipBlocks: [10.0.0.0/8]}}]}")},
			"nothing", "nothing",
		},
		"a token has two groups": {
			list{allow(groups("values: [staff]")), deny(groups("values: [interns]"))},
			list{allow(groups("values: [staff]"))},
			"GET /" + plain + ", request.auth.claims[groups]=interns,staff", "nothing",
		},
		"a token has no subject": {
			list{allow("{from: [{source: {requestPrincipals: ['*']}}], " + groups("values: [staff]")[1:])},
			list{allow(groups("values: [staff]"))},
			"GET /" + plain + ", request.auth.claims[groups]=staff", "nothing",
		},
		"a doubtful policy has another target": {
			list{"AuthorizationPolicy? {action: DENY, targetRefs: [{kind: Service, name: a}], rules: [{}]}"},
			list{"AuthorizationPolicy? {action: DENY, targetRefs: [{kind: Service, name: b}], rules: [{}]}"},
			"perhaps GET /" + plain, "perhaps GET /" + plain,
		},
		"a NetworkPolicy is doubtful": {
			list{network("")}, list{"NetworkPolicy? {podSelector: {}, ingress: []}"}, "perhaps nothing", "perhaps nothing",
		},
		"an authorizer stays":  {list{authorizer, allow(web)}, list{authorizer, allow(namespace)}, "perhaps GET / to port 8080 from x/ns/shop/sa/x", "nothing"},
		"an authorizer goes":   {list{authorizer}, nil, "perhaps GET /" + plain, "nothing"},
		"a policy is doubtful": {list{"AuthorizationPolicy? {rules: [" + web + "]}"}, nil, "perhaps GET /" + plain, "nothing"},
		"a method in lower case": {
			list{allow("{to: [{operation: {methods: [get]}}]}")},
			list{allow("{to: [{operation: {methods: [GET]}}]}")},
			"perhaps GET /" + plain, "nothing",
		},
		"another issuer":      {nil, list{"RequestAuthentication {jwtRules: [{issuer: a}]}"}, "perhaps nothing", "perhaps nothing"},
		"a doubtful TLS mode": {list{"PeerAuthentication? {mtls: {mode: STRICT}}"}, list{strict}, "perhaps nothing", "perhaps nothing"},
		"a NetworkPolicy needs fewer labels": {
			list{network("{from: [{podSelector: {matchLabels: {app: web, tier: a}}}]}")},
			list{network("{from: [{podSelector: {matchLabels: {app: web}}}]}")},
			"GET /" + plain + ", source.namespace.labels/kubernetes.io/metadata.name=shop, source.pod.labels/app=web", "nothing",
		},
		"a NetworkPolicy has more ports": {
			list{network("{ports: [{port: 80, endPort: 90}]}")},
			list{network("{ports: [{port: 80, endPort: 91}]}")},
			"GET / to port 91 without mutual TLS", "nothing",
		},
		"a NetworkPolicy admits UDP": {
			list{network("{ports: [{protocol: TCP}]}")}, list{network("{}")}, "GET /" + plain + ", connection.protocol=UDP", "nothing",
		},
		"a NetworkPolicy names a port": {
			list{network("{ports: [{port: http}]}")},
			list{network("{ports: [{port: 8080}]}")},
			"perhaps GET /" + plain, "perhaps GET / to port 8081 without mutual TLS",
		},
	} {
		old, next := policies(test.old...), policies(test.next...)
		if got := describeGain(old, next); got != test.want {
			t.Errorf("%s: gains %s, want %s", name, got, test.want)
		}
		if got := describeGain(next, old); got != test.wantReversed {
			t.Errorf("%s, reversed: gains %s, want %s", name, got, test.wantReversed)
		}
	}
}

// TestGainAgreesWithVerdicts checks that both questions have one answer: a gained call is refused before and admitted
// afterward, and if there is none, then no random call is.
func TestGainAgreesWithVerdicts(t *testing.T) {
	edits := 5000
	if testing.Short() {
		edits = 500
	}
	gains := 0
	for _, seed := range seeds.New(edits) {
		g := admittest.NewGenerator(seed, "shop")
		old := g.Policies()
		next := g.Edit(old)
		call, isCertain := admit.Gain(old, next, cluster, new(admit.Budget))
		if !isCertain { // Gain has asked for the verdicts of its call
			t.Fatalf("RAPID_SEED=%d: the result %v is not certain", seed, call)
		}
		if call != nil {
			gains++
			continue
		}
		for range 100 {
			if c := g.Call(); c.Verdict(next, cluster) != response.VerdictRefused && c.Verdict(old, cluster) != response.VerdictAllowed {
				t.Fatalf("RAPID_SEED=%d: no gain was found, but %v is one", seed, c)
			}
		}
	}
	if gains < edits/5 || gains > edits*4/5 {
		t.Errorf("%d of %d edits gain a call, so the test proves little", gains, edits)
	}
}

// TestGainGivesUp asks whether eleven headers can have different values out of ten, which no search refutes quickly.
func TestGainGivesUp(t *testing.T) {
	values := strings.Split("abcdefghij", "")
	var conditions, clashes []string
	for i := range len(values) + 1 {
		conditions = append(conditions, fmt.Sprintf("{key: 'request.headers[h%d]', values: [%s]}", i, strings.Join(values, ", ")))
		for j := range i {
			for _, value := range values {
				clashes = append(clashes,
					fmt.Sprintf("{when: [{key: 'request.headers[h%d]', values: [%s]}, {key: 'request.headers[h%d]', values: [%[2]s]}]}", i, value, j))
			}
		}
	}
	old, next := policies(allow(strings.Join(clashes, ", "))), policies(allow("{when: ["+strings.Join(conditions, ", ")+"]}"))
	if got := describeGain(old, next); got != "perhaps nothing" {
		t.Errorf("gains %s, want perhaps nothing", got)
	}
}

// TestGainLimitsLargeRules checks that work which precedes the search counts too.
func TestGainLimitsLargeRules(t *testing.T) {
	var from, to []string
	for i := range 500 {
		from = append(from, fmt.Sprintf("{source: {namespaces: [n%d]}}", i))
		to = append(to, fmt.Sprintf("{operation: {paths: [/p%d]}}", i))
	}
	large := policies(allow("{from: [" + strings.Join(from, ", ") + "], to: [" + strings.Join(to, ", ") + "]}"))
	if got := describeGain(large, large); got != "perhaps nothing" {
		t.Errorf("gains %s, want perhaps nothing", got)
	}
}

func TestVerdictOfCallWithUnknownPeer(t *testing.T) {
	call := admit.Call{Port: 8080}
	for policy, want := range map[string]response.Verdict{
		network("{ports: [{port: 8080}]}"):                response.VerdictAllowed,
		network("{ports: [{port: 8080, protocol: UDP}]}"): response.VerdictRefused,
		network("{from: [{podSelector: {}}]}"):            response.VerdictUnknown,
		deny("{to: [{operation: {ports: ['08080']}}]}"):   response.VerdictRefused,
	} {
		if got := call.Verdict(policies(policy), cluster); got != want {
			t.Errorf("%s: got %s, want %s", policy, got, want)
		}
	}
}

// BenchmarkGain narrows or widens one client of a service.
func BenchmarkGain(b *testing.B) {
	rule := func(client int, path string) string {
		return fmt.Sprintf("{from: [{source: {principals: [a/ns/shop/sa/app-%d, b/ns/shop/sa/app-%[1]d]}}], to: [{operation: {paths: ['%s']}}]}", client, path)
	}
	for _, clients := range []int{7, 500} {
		var rules []string
		for i := range clients - 1 {
			rules = append(rules, rule(i, "/items/{*}"))
		}
		wide := policies(allow(strings.Join(append(slices.Clip(rules), rule(clients, "/items/*")), ", ")))
		narrow := policies(allow(strings.Join(append(rules, rule(clients, "/items/{*}/price")), ", ")))
		b.Run(fmt.Sprint(clients, " clients/narrowed"), func(b *testing.B) {
			for b.Loop() {
				admit.Gain(wide, narrow, cluster, new(admit.Budget))
			}
		})
		b.Run(fmt.Sprint(clients, " clients/widened"), func(b *testing.B) {
			for b.Loop() {
				admit.Gain(narrow, wide, cluster, new(admit.Budget))
			}
		})
	}
}
