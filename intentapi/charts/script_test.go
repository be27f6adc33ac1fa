package charts

import (
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/golden"
)

// TestAgentValuesMatchSchema validates the values as Helm does before it installs the agent's chart.
func TestAgentValuesMatchSchema(t *testing.T) {
	schema, err := jsonschema.NewCompiler().Compile("../../deploy/helm/meshwright-agent/values.schema.json")
	if err != nil {
		t.Fatal(err)
	}
	for name, record := range map[string]*v1.ClusterSpec{
		"default":  {},
		"revision": {Istio: &v1.IstioInstall{Revision: "canary"}},
		"bundle":   {Delivery: v1.DeliverBundle},
		"ambient":  {DataPlane: v1.Ambient},
	} {
		var values any
		if err := yaml.Unmarshal([]byte(agentValues(record, []string{"hub.example:15012"}).yaml()), &values); err != nil {
			t.Fatal(err)
		}
		if err := schema.Validate(values); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestScriptWithRevision(t *testing.T) {
	cluster := &intent.Object{Path: intent.ClusterPath("edge", "depot"), Metadata: intent.Metadata{Name: "depot"}, Spec: &v1.ClusterSpec{
		TrustDomain: "depot.example",
		Istio:       &v1.IstioInstall{Revision: "canary"},
		Gateways:    []v1.Gateway{{Name: "eastwestgateway", Role: v1.EastWest}},
	}}
	cluster.Normalize()
	text, err := Script(cluster, Invitation{Token: "TOKEN", Hubs: []string{"hub.example:15012"}, MeshRoots: "ROOTS\n"})
	if err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "testdata/revision.sh", text)
}
