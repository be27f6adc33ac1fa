package facts

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/server/agent/istiod"
)

func TestForeignPolicies(t *testing.T) {
	target := policyTarget{
		Workload: intent.Workload{Namespace: "shop", Selector: "app=web", Service: "web"}, waypoint: "waypoint",
		pods: summarize[podObject](t, "metadata: {labels: {app: web, version: v10}}"),
	}
	for policy, want := range map[string]bool{
		"namespace: shop":                                                           true,
		"namespace: root":                                                           true,
		"namespace: other":                                                          false,
		"namespace: shop, selector: {version: v10}":                                 true,
		"namespace: shop, selector: {version: v1}":                                  false,
		"namespace: root, selector: {app: web}":                                     true,
		"namespace: root, selector: {app: web}, kind: PeerAuthentication":           false,
		"namespace: shop, targetRefs: [{kind: Service, name: web}]":                 true,
		"namespace: shop, targetRefs: [{kind: Service, name: cart}]":                false,
		"namespace: shop, targetRefs: [{kind: Gateway, name: waypoint}]":            true,
		"namespace: root, targetRefs: [{kind: Gateway, name: waypoint}]":            false,
		"namespace: root, targetRefs: [{kind: GatewayClass, name: istio-waypoint}]": true,
	} {
		seen := istiod.Observation{Meshes: []istiod.MeshConfig{{RootNamespace: "root"}}}
		if err := yaml.UnmarshalStrict([]byte("[{"+policy+"}]"), &seen.ForeignPolicies); err != nil {
			t.Fatal(err)
		}
		if got, _ := target.foreignPolicies(seen); len(got) > 0 != want {
			t.Errorf("%s: got %v, want applies to be %t", policy, got, want)
		}

		seen.ManagedAllows, seen.ForeignPolicies = seen.ForeignPolicies, []istiod.Policy{{PolicyFacts: intent.PolicyFacts{Namespace: "root", Action: "ALLOW"}}}
		if _, got := target.foreignPolicies(seen); got != want {
			t.Errorf("%s: as a managed policy, applies is %t, want %t", policy, got, want)
		}
	}
}

func TestMTLSDisabledBy(t *testing.T) {
	const inRoot, inShop = "{namespace: root, name: a, namespaceMode: ", "{namespace: shop, name: b, namespaceMode: "
	for policies, want := range map[string]string{
		inRoot + "DISABLE}":                         "root/a",
		inRoot + "STRICT}, " + inShop + "DISABLE}":  "shop/b",
		inShop + "STRICT}, " + inRoot + "DISABLE}":  "",
		"{namespace: bank, namespaceMode: DISABLE}": "",
	} {
		seen := istiod.Observation{Meshes: []istiod.MeshConfig{{RootNamespace: "root"}}}
		if err := yaml.UnmarshalStrict([]byte("["+policies+"]"), &seen.ForeignPolicies); err != nil {
			t.Fatal(err)
		}
		if got := mtlsDisabledBy("shop", seen); got != want {
			t.Errorf("%s: got %q, want %q", policies, got, want)
		}
	}
}

func TestPartialPolicy(t *testing.T) {
	target := policyTarget{
		Workload: intent.Workload{Namespace: "shop", Selector: "app=web", Service: "web"},
		pods: slices.Concat(summarize[podObject](t, "metadata: {labels: {app: web, version: v1}}"),
			summarize[podObject](t, "metadata: {labels: {app: web, version: v2}}")),
	}
	for key, value := range map[string]string{"app": "web", "version": "v1"} {
		policy := istiod.Policy{PolicyFacts: intent.PolicyFacts{Namespace: "shop", Action: "DENY"}, Selector: map[string]string{key: value}}
		if got, _ := target.foreignPolicies(istiod.Observation{ForeignPolicies: []istiod.Policy{policy}}); got[0].IsPartial != (key == "version") {
			t.Errorf("with the selector %v, got %+v", policy.Selector, got)
		}
	}
}

// TestRulesFacts checks that rules are sent once, only for the workloads, and within the limits.
func TestRulesFacts(t *testing.T) {
	var seen istiod.Observation
	var applying []intent.PolicyFacts
	for i, size := range append([]int{1, intent.MaxRulesBytes + 1}, slices.Repeat([]int{intent.MaxRulesBytes}, 10)...) {
		p := istiod.Policy{PolicyFacts: intent.PolicyFacts{Digest: strconv.Itoa(i)}, Rules: make([]byte, size)}
		seen.ForeignPolicies = append(seen.ForeignPolicies, p)
		applying = append(applying, p.PolicyFacts)
	}
	k := &intent.KubernetesFacts{Workloads: []intent.WorkloadFacts{{ForeignPolicies: applying[1:3]}, {ForeignPolicies: applying[2:]}}}
	k.Rules = rulesFacts(k.Workloads, seen)
	var digests string
	for _, r := range k.Rules {
		digests += r.Digest
	}
	if digests != "23456789" {
		t.Errorf("the rules have the digests %s", digests)
	}

	// Health needs the other facts, and not the rules.
	k.OtherServices = slices.Repeat([]string{strings.Repeat("x", 200)}, intent.MaxFactWorkloads)
	if _, err := Encode(&intent.ClusterFacts{Kubernetes: k}); err != nil || k.Rules != nil || k.OmitsServices {
		t.Errorf("a large report has %d rules and %d Services: %v", len(k.Rules), len(k.OtherServices), err)
	}
}

func TestAwaitsPolicies(t *testing.T) {
	start := time.Now()
	at := func(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }
	var known installTimes
	for _, step := range []struct {
		name        string
		createdAt   []int
		readAt, now int
		want        bool
	}{
		{"the agent starts beside old pods", []int{-600, 0}, 0, 0, false},
		{"the pods are replaced", []int{19}, 10, 20, false},
		{"the chart is removed", nil, 20, 30, false},
		{"the chart is installed", []int{38}, 30, 40, true},
		{"istiod is read too early", []int{38}, 40, 45, true},
		{"istiod is read again", []int{38}, 50, 50, false},
		{"the chart is removed again", nil, 60, 60, false},
		{"a pod is from the future", []int{9000}, 60, 70, true},
		{"its wait still ends", []int{9000}, 80, 80, false},
	} {
		target, next := policyTarget{}, installTimes{}
		for _, seconds := range step.createdAt {
			target.pods = append(target.pods, &pod{createdAt: at(seconds)})
		}
		if got := known.awaitsPolicies(next, target, istiod.Observation{ReadAt: at(step.readAt)}, at(step.now)); got != step.want {
			t.Errorf("when %s, got %t", step.name, got)
		}
		known = next
	}
}
