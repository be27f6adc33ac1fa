package istiod

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
)

func TestSummarizeRules(t *testing.T) {
	const metrics = "to: [{operation: {ports: ['9090']}}]"
	for text, want := range map[string]intent.PolicyFacts{
		"":                  {},
		"{}":                {IsUnconditional: true},
		"{" + metrics + "}": {Ports: []int{9090}, IsUnconditional: true},
		"{from: [{source: {namespaces: [monitoring]}}], " + metrics + "}":          {Ports: []int{9090}},
		"{to: [{operation: {ports: ['9090', '81'], paths: [/metrics]}}]}":          {Ports: []int{81, 9090}},
		"{when: [{key: destination.port, values: ['9091']}]}, {" + metrics + "}":   {Ports: []int{9090, 9091}},
		"{when: [{key: destination.port, notValues: ['9091']}]}":                   {},
		"{to: [{operation: {notPorts: ['9090']}}]}":                                {},
		"{to: [{operation: {ports: ['9090']}}, {operation: {paths: [/metrics]}}]}": {},
		"{" + metrics + "}, {from: [{source: {namespaces: [monitoring]}}]}":        {},
	} {
		var rules []rule
		if err := yaml.Unmarshal([]byte("["+text+"]"), &rules); err != nil {
			t.Fatal(err)
		}
		var got intent.PolicyFacts
		got.Ports, got.IsUnconditional = summarizeRules(rules)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", text, diff)
		}
	}
}
