package generate_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestNetworkPolicyAdmitsIngressGateway checks that the NetworkPolicy of a service with
// external clients admits the ingress gateway.
func TestNetworkPolicyAdmitsIngressGateway(t *testing.T) {
	m := fleettest.NewMemoryStore()
	record := fleettest.ClusterSpec(0)
	record.Gateways = []v1.Gateway{{Name: "in", Role: v1.Ingress, Namespace: "edge", Selector: map[string]string{"istio": "in"}}}
	m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(0), record), fleettest.PutOp(t, fleettest.GroupPath(0), fleettest.GroupSpec("shop", 0, 0)))
	spec := fleettest.ServiceSpec(0)
	spec.Mesh, spec.Authorization = v1.MeshNoProxy, v1.AuthorizeClients
	op := fleettest.PutOp(t, fleettest.ServicePath(0, 0), spec)
	op.Object.ServiceSpec().Expose = &v1.Expose{}
	client := fleettest.ServicePath(0, 0) + "/clients/c"
	m.MustApply(t, op, fleettest.PutOp(t, client, fleettest.ClientSpec()))
	m.MustApply(t, fleettest.RemoveOp(client))
	resources, _ := generate.Configs(plan.Build(m.State(), m.State().Get(fleettest.ServicePath(0, 0)), m.State().Get(fleettest.ClusterPath(0))))
	i := slices.IndexFunc(resources, func(r resource.Config) bool { return r.Type.ID == resource.NetworkPolicy })
	if i < 0 {
		t.Fatal("there is no NetworkPolicy")
	}
	want := map[string]any{"spec": map[string]any{
		"podSelector": map[string]any{"matchLabels": map[string]any{"app": "server0"}},
		"policyTypes": []any{"Ingress"},
		"ingress": []any{map[string]any{
			"from": []any{map[string]any{
				"namespaceSelector": map[string]any{"matchLabels": map[string]any{"kubernetes.io/metadata.name": "edge"}},
				"podSelector":       map[string]any{"matchLabels": map[string]any{"istio": "in"}},
			}},
			"ports": []any{map[string]any{"port": 8080.0, "protocol": "TCP"}},
		}},
	}}
	if diff := cmp.Diff(want, resources[i].Spec.(*structpb.Struct).AsMap()); diff != "" {
		t.Errorf("policy (-want +got):\n%s", diff)
	}
}

// checkNetworkPolicy checks that every rule specifies peers and ports. A rule without peers would allow every
// caller, and a rule without ports would open every port. Only the selected pods themselves may reach all
// ports.
func checkNetworkPolicy(t testing.TB, r *resource.Config) {
	t.Helper()
	spec := r.Spec.(*structpb.Struct).AsMap()["spec"].(map[string]any)
	if types := spec["policyTypes"]; !reflect.DeepEqual(types, []any{"Ingress"}) {
		t.Errorf("%s has the policy types %v", r.Name, types)
	}
	if selector, _ := spec["podSelector"].(map[string]any); selector["matchLabels"] == nil {
		t.Errorf("%s selects every pod", r.Name)
	}
	ownPods := []any{map[string]any{
		"namespaceSelector": map[string]any{"matchLabels": map[string]any{"kubernetes.io/metadata.name": r.Namespace}},
		"podSelector":       spec["podSelector"],
	}}
	rules, _ := spec["ingress"].([]any)
	for _, rule := range rules {
		fields := rule.(map[string]any)
		if from, _ := fields["from"].([]any); len(from) == 0 {
			t.Errorf("%s accepts everybody: %v", r.Name, rule)
		}
		ports, _ := fields["ports"].([]any)
		if len(ports) == 0 && !reflect.DeepEqual(fields["from"], ownPods) {
			t.Errorf("%s opens every port: %v", r.Name, rule)
		}
		for _, port := range ports {
			if port := port.(map[string]any); port["port"] == nil || port["protocol"] == nil {
				t.Errorf("%s opens every port or protocol: %v", r.Name, port)
			}
		}
	}
}
