package facts

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
)

// FuzzDecodePage checks that a truncated page is never accepted as complete, and that any pod can be
// summarized. TestFacts in test/kubernetes reads from a real API server.
func FuzzDecodePage(f *testing.F) {
	f.Add([]byte(`{"kind":"PodList","metadata":{"continue":"next"},"items":[{"metadata":{"labels":{"app":"a"}},"spec":{"containers":[{"name":"discovery","args":["--domain"]}]}}]}`))
	f.Add([]byte(`{"items":null}`))
	f.Fuzz(func(t *testing.T, page []byte) {
		visit := func(p *podObject) { p.summary(); p.istiodFacts() }
		d := json.NewDecoder(bytes.NewReader(page))
		if _, err := decodePage(d, visit); err != nil || !bytes.HasPrefix(page, []byte("{")) {
			return
		}
		if _, err := decodePage(json.NewDecoder(bytes.NewReader(page[:d.InputOffset()-1])), visit); err == nil {
			t.Error("a page without its end is accepted")
		}
	})
}

// TestEncodeLimit checks that the hub accepts the facts of a cluster with too many large workloads.
func TestEncodeLimit(t *testing.T) {
	k := &intent.KubernetesFacts{}
	for i := range intent.MaxFactWorkloads {
		k.Workloads = append(k.Workloads, intent.WorkloadFacts{Workload: intent.Workload{Service: fmt.Sprint(i), Selector: strings.Repeat("x", 300)}})
	}
	text, err := Encode(&intent.ClusterFacts{Kubernetes: k})
	if err != nil {
		t.Fatal(err)
	}
	if got, err := intent.DecodeClusterFacts(text); err != nil || len(got.Kubernetes.Workloads) != 729 {
		t.Errorf("the hub gets %d workloads: %v", len(k.Workloads), err)
	}
}
