package facts

import (
	"testing"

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
