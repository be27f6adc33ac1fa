package facts

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
)

func TestUnplaced(t *testing.T) {
	services := []string{
		"{metadata: {namespace: shop, name: placed}, spec: {selector: {app: placed}}}", "{metadata: {namespace: shop, name: running}, spec: {selector: {app: running}}}",
		"{metadata: {namespace: shop, name: stub}, spec: {selector: {app: stub, role: server}}}", "{metadata: {namespace: shop, name: ours, annotations: {meshwright.io/intents: x}}}",
		"{metadata: {namespace: shop, name: mail}, spec: {type: ExternalName, externalName: mail.example.com}}",
	}
	v := serveLists(t, map[string][]string{
		"/api/v1/pods": nil, "/api/v1/nodes": nil, "/api/v1/namespaces": nil,
		"/api/v1/services":                 append(slices.Clone(services), "{metadata: {namespace: zoo, name: placed}}"),
		"/api/v1/namespaces/shop/services": services,
		"/api/v1/namespaces/shop/pods": {
			"{metadata: {name: a, labels: {app: placed, tier: web}}}", "{metadata: {name: b, labels: {app: running, tier: web}}}",
			"{metadata: {name: c, labels: {app: stub, job-name: cleanup}}}",
		},
	})
	placed := intent.Workload{Namespace: "shop", Selector: "app=placed", Service: "placed"}
	running := intent.Workload{Namespace: "shop", Selector: "tier=web", Service: "running", IsUnplaced: true}
	workloads := []intent.Workload{placed, running, {Namespace: "shop", Selector: "app=stub", Service: "stub", IsUnplaced: true}}
	c, err := v.readCluster(t.Context(), workloads, nil)
	if err != nil {
		t.Fatal(err)
	}
	var got intent.KubernetesFacts
	if err := v.addUnplaced(t.Context(), &got, c, workloads); err != nil {
		t.Fatal(err)
	}
	want := intent.KubernetesFacts{OtherServices: []string{"shop/running", "zoo/placed", "shop/stub"}, Unplaced: []intent.Workload{running}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}

	// The labels of the unplaced service also match the placed service's pod, but no policy has those labels.
	n := c.namespaces["shop"]
	if diff := cmp.Diff(&intent.ServiceFacts{}, n.workloadFacts(placed, n.podsOf(placed), nil, epoch).Service); diff != "" {
		t.Errorf("the placed service (-want +got):\n%s", diff)
	}
}

// TestTooManyServices checks that a namespace full of Services displaces neither the Services of another namespace
// nor the facts about workloads.
func TestTooManyServices(t *testing.T) {
	services := []string{"{metadata: {namespace: shop, name: web}}"}
	for i := range intent.MaxFactWorkloads {
		services = append(services, fmt.Sprintf("{metadata: {namespace: flood, name: s%062d}}", i))
	}
	k := &intent.KubernetesFacts{Workloads: []intent.WorkloadFacts{{Workload: intent.Workload{Selector: strings.Repeat("x", intent.MaxFactsBytes-10_000)}}}}
	if err := serveLists(t, map[string][]string{"/api/v1/services": services}).addUnplaced(t.Context(), k, nil, nil); err != nil {
		t.Fatal(err)
	}
	if len(k.OtherServices) != intent.MaxFactWorkloads || !k.OmitsServices {
		t.Errorf("the facts have %d Services, and OmitsServices is %t", len(k.OtherServices), k.OmitsServices)
	}

	text, err := Encode(&intent.ClusterFacts{Kubernetes: k})
	if err != nil {
		t.Fatal(err)
	}
	f, err := intent.DecodeClusterFacts(text)
	if err != nil {
		t.Fatal(err)
	}
	got := []any{len(f.Errors), len(f.Kubernetes.Workloads), slices.Contains(f.Kubernetes.OtherServices, "shop/web")}
	if diff := cmp.Diff([]any{0, 1, true}, got); diff != "" {
		t.Errorf("the errors, the workloads, and whether the other namespace is listed (-want +got):\n%s", diff)
	}
}
