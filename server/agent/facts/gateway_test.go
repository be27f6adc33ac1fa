package facts

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/server/agent/istiod"
)

func TestGateways(t *testing.T) {
	const labels = "labels: {gateway.networking.k8s.io/gateway-name: door, gateway.istio.io/managed: istio.io-gateway-controller}"
	v := serveLists(t, map[string][]string{
		"/api/v1/services": {"{metadata: {namespace: shop, name: door-istio, " + labels + "}, spec: {ports: [{targetPort: 15021}, {targetPort: 80}]}}"},
		"/api/v1/pods": {
			"{metadata: {namespace: shop, name: a, " + labels + "}, spec: {serviceAccountName: porter}}",
			"{metadata: {namespace: zoo, name: b, " + labels + "}, spec: {serviceAccountName: zookeeper}}",
		},
	})
	allow := func(hasRules bool, ports ...int) intent.PolicyFacts {
		return intent.PolicyFacts{Namespace: "shop", Action: "ALLOW", HasRules: hasRules, Ports: ports}
	}
	for name, test := range map[string]struct {
		policy istiod.Policy
		want   bool
	}{
		"without rules":     {istiod.Policy{PolicyFacts: allow(false)}, false},
		"for other ports":   {istiod.Policy{PolicyFacts: allow(true, 9090, 15021)}, false},
		"for other pods":    {istiod.Policy{PolicyFacts: allow(true), Selector: map[string]string{"app": "web"}}, false},
		"for the namespace": {istiod.Policy{PolicyFacts: allow(true, 80)}, true},
		"for the Gateway":   {istiod.Policy{PolicyFacts: allow(true), TargetRefs: []istiod.TargetRef{{Kind: "Gateway", Name: "door"}}}, true},
	} {
		policies := []istiod.Policy{test.policy}
		for _, seen := range []istiod.Observation{{ForeignPolicies: policies}, {ManagedAllows: policies}} {
			got, err := v.readGateways(t.Context(), seen)
			want := []intent.GatewayFacts{{Namespace: "shop", Name: "door", Service: "door-istio", ServiceAccount: "porter", HasAllowRule: test.want}}
			if diff := cmp.Diff(want, got); diff != "" || err != nil {
				t.Errorf("a policy %s: %v (-want +got):\n%s", name, err, diff)
			}
		}
	}

	var k intent.KubernetesFacts
	if err := v.addUnplaced(t.Context(), &k, &cluster{}, nil); err != nil || len(k.OtherServices) > 0 {
		t.Errorf("the other Services are %v: %v", k.OtherServices, err)
	}
}

func TestForeignWaypoint(t *testing.T) {
	for _, test := range []struct{ service, namespace, pod, want string }{
		{},
		{namespace: "own", want: "own"},
		{service: "own", want: "own"},
		{pod: "own", want: "own"},
		{service: "mw-waypoint"},
		{service: "mw-waypoint", namespace: "own", want: "own"},
		{service: "none", namespace: "own"},
	} {
		pods := []*pod{{labels: newSelector(map[string]string{"app": "web", waypointLabel: test.pod}).labelSet()}}
		if got := foreignWaypoint(test.service, test.namespace, pods); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}
