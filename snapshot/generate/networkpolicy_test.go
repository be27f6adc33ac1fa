package generate

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// TestSidecarlessWarnings checks the warnings about services without a sidecar or a mesh.
func TestSidecarlessWarnings(t *testing.T) {
	in := fleettest.InboundPath(0, 0)
	client := fleettest.ClientSpec()
	client.CIDRs = []string{"10.0.0.0/8", "0.0.0.0/0", "::/0"}
	everything := &intent.AccessPointSpec{Action: intent.Allow, URL: []string{"*"}, Access: []string{"*"}, Ports: []int{8080}}
	const onlyPorts = "methods, paths, users and when can't be checked without a sidecar: only ports are"
	for _, test := range []struct {
		name string
		set  func(*intent.InboundSpec)
		want []resource.Problem
	}{
		{"with a proxy", func(*intent.InboundSpec) {}, nil},
		{"without a sidecar", func(s *intent.InboundSpec) {
			s.Management = &intent.Management{SidecarProxy: "no"}
			s.TrafficPolicy, s.GlobalName = &routing.TrafficPolicy{}, "svc.example"
		}, []resource.Problem{
			{Intent: in + "/clients/c", Message: "0.0.0.0/0 accepts every address, and without a sidecar nothing authenticates callers"},
			{Intent: in + "/clients/c", Message: "::/0 accepts every address, and without a sidecar nothing authenticates callers"},
			{Intent: in + "/clients/c/access-points/ap", Message: onlyPorts},
		}},
		{"without a mesh", func(s *intent.InboundSpec) {
			s.ServiceMesh, s.Management = "none", &intent.Management{SidecarProxy: "yes"}
			s.TrafficPolicy, s.GlobalName = &routing.TrafficPolicy{}, "svc.example"
		}, []resource.Problem{
			{Intent: in, Message: "trafficPolicy has no effect without the mesh's proxies"},
			{Intent: in, Message: "globalName has no effect without a mesh: clients call the service as svc0.shop"},
			{Intent: in, Message: "management.sidecarProxy has no effect without a mesh"},
			{Intent: in + "/clients/c", Message: "0.0.0.0/0 accepts every address, and without a sidecar nothing authenticates callers"},
			{Intent: in + "/clients/c", Message: "::/0 accepts every address, and without a sidecar nothing authenticates callers"},
			{Intent: in + "/clients/c/access-points/ap", Message: onlyPorts},
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			m := fleettest.Fleet(t, 2)
			spec := fleettest.InboundSpec(0)
			test.set(spec)
			m.MustApply(t,
				fleettest.PutOp(t, in, spec), fleettest.PutOp(t, in+"/clients/c", client),
				fleettest.PutOp(t, in+"/clients/c/access-points/all", everything),
			)
			set := m.Set()
			if diff := cmp.Diff(test.want, sidecarlessWarnings(set, set.Get(in))); diff != "" {
				t.Errorf("warnings (-want +got):\n%s", diff)
			}
		})
	}
}

// TestNetworkPolicyAdmitsIngressGateway checks that the NetworkPolicy of a service with
// external clients admits the ingress gateway.
func TestNetworkPolicyAdmitsIngressGateway(t *testing.T) {
	m := fleettest.NewMemoryStore()
	record := fleettest.ClusterSpec(0)
	record.Gateways = []intent.Gateway{{Name: "in", Role: intent.Ingress, Namespace: "edge", Selector: map[string]string{"istio": "in"}}}
	m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(0), record), fleettest.PutOp(t, fleettest.GroupPath(0), fleettest.GroupSpec("shop", 0, 0)), fleettest.PutOp(t, fleettest.GroupPath(0)+"/traffic-group-intents/tg", &intent.TrafficGroupSpec{}))
	spec := fleettest.InboundSpec(0)
	spec.Management, spec.Authorization = &intent.Management{SidecarProxy: "no"}, intent.AuthorizeClients
	op := fleettest.PutOp(t, fleettest.InboundPath(0, 0), spec)
	op.Object.Spec.(*intent.InboundSpec).ExternalSupport = true
	client := fleettest.InboundPath(0, 0) + "/clients/c"
	m.MustApply(t, op, fleettest.PutOp(t, client, fleettest.ClientSpec()))
	m.MustApply(t, fleettest.RemoveOp(client))
	resources, _ := Configs(m.Set(), m.Set().Get(fleettest.InboundPath(0, 0)), m.Set().Get(fleettest.ClusterPath(0)))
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
