package scaffold

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/cmd/internal/input"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

func parseManifests(t *testing.T, text string) []unstructured.Unstructured {
	t.Helper()
	objects, _, err := input.ReadManifests(input.Input{Names: []string{"-"}, Stdin: strings.NewReader(text)}, "")
	if err != nil {
		t.Fatal(err)
	}
	return objects
}

// describe returns a result as text, with the warnings and the patch after the documents.
func describe(r *Result) string {
	out := string(r.Documents)
	for _, warning := range r.Warnings {
		out += "# warning: " + warning + "\n"
	}
	for _, name := range slices.Sorted(maps.Keys(r.Patch)) {
		out += "--- # " + name + "\n" + string(r.Patch[name])
	}
	return out
}

func generate(t *testing.T, manifests string, options Options) *Result {
	t.Helper()
	options.Project = "shop"
	result, err := Generate(parseManifests(t, manifests), options)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// TestGenerate compares the result for each manifests.yaml in testdata with the out.yaml beside it. A second run
// that is given the documents must print nothing.
func TestGenerate(t *testing.T) {
	clusters := []string{"shop-1"}
	for name, options := range map[string]Options{
		"databases":  {Namespace: "shop", Group: "prod", Clusters: clusters},
		"versions":   {},
		"helm":       {Namespace: "shop", Clusters: clusters},
		"live":       {Clusters: clusters},
		"unusual":    {Namespace: "shop", Clusters: clusters},
		"audit":      {Namespace: "shop", Clusters: clusters},
		"references": {Namespace: "shop", Clusters: clusters},
		"policies":   {Namespace: "shop", Clusters: clusters},
		"gateways":   {Namespace: "shop", Clusters: clusters},
		"gossip":     {Namespace: "shop", Clusters: clusters},
		"metrics":    {Namespace: "shop", Clusters: clusters},
		"shared":     {Namespace: "shop", Clusters: clusters},
	} {
		t.Run(name, func(t *testing.T) {
			manifests := testfile.Read(t, filepath.Join("testdata", name, "manifests.yaml"))
			run := func(input string) *Result {
				if log, err := os.ReadFile(filepath.Join("testdata", name, "log.txt")); err == nil {
					options.AuditLog = bytes.NewReader(log)
				}
				return generate(t, input, options)
			}
			got := run(manifests)
			golden.Check(t, filepath.Join("testdata", name, "out.yaml"), describe(got))

			if again := run(manifests + "\n---\n" + string(got.Documents)); len(again.Documents) > 0 {
				t.Errorf("a second run prints:\n%s", again.Documents)
			}
		})
	}
}

func TestPatch(t *testing.T) {
	got := generate(t, testfile.Read(t, "testdata/shared/manifests.yaml"), Options{Namespace: "shop", Clusters: []string{"shop-1"}, WantsPatch: true})
	golden.Check(t, "testdata/shared/patched.yaml", describe(got))
}

// TestUpgrade passes documents that a user has edited together with a later version of the chart.
func TestUpgrade(t *testing.T) {
	input := testfile.Read(t, "testdata/upgrade/manifests.yaml") + "---\n" + testfile.Read(t, "testdata/upgrade/documents.yaml")
	got := generate(t, input, Options{Namespace: "shop", AuditLog: strings.NewReader(testfile.Read(t, "testdata/upgrade/log.txt"))})
	golden.Check(t, "testdata/upgrade/out.yaml", describe(got))
}

func TestGenerateErrors(t *testing.T) {
	const pod = "{apiVersion: v1, kind: Pod, metadata: {name: web, namespace: shop}}\n---\n"
	group := func(name string) string {
		return "{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: " + name + "}, spec: {namespace: shop}}\n---\n"
	}
	for _, c := range []struct {
		manifests string
		options   Options
		want      string
	}{
		{pod + strings.Replace(pod, "shop", "bank", 1), Options{}, `the manifests contain the namespaces "shop" and "bank": choose one with --namespace`},
		{pod + group("a") + group("b"), Options{}, `the groups "a" and "b" both have the namespace "shop": choose one with --group`},
		{pod + group("a"), Options{Group: "b"}, `the input has Meshwright documents, but no matching Group for namespace "shop": include the Group document, or check --namespace and --group`},
		{pod, Options{Namespace: "bank"}, "no workloads found in the namespace: include its Deployments, StatefulSets or pods"},
		{pod, Options{AuditLog: strings.NewReader(strings.Repeat("x", maxLogLine+1))}, "read the audit log: bufio.Scanner: token too long"},
		{"{apiVersion: v1, kind: Service, metadata: {name: web}, spec: 1}", Options{}, `Service "web": json: cannot unmarshal number into Go struct field Service.spec of type v1.ServiceSpec`},
	} {
		if _, err := Generate(parseManifests(t, c.manifests), c.options); err == nil || err.Error() != c.want {
			t.Errorf("got the error %v, want %s", err, c.want)
		}
	}
}

func TestMovedWebhookPort(t *testing.T) {
	manifests := func(podPort string) string {
		return `{apiVersion: v1, kind: Pod, metadata: {name: hook, labels: {app: hook}}, spec: {serviceAccountName: hook}}
---
{apiVersion: v1, kind: Service, metadata: {name: hook}, spec: {selector: {app: hook}, ports: [{port: 80}, {port: 443, targetPort: ` + podPort + `}]}}
---
{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.example.com}, spec: {service: {name: hook}}}
---
`
	}
	options := Options{Namespace: "shop", Clusters: []string{"shop-1"}}
	documents := string(generate(t, manifests("10250"), options).Documents)
	golden.Check(t, "testdata/upgrade/moved.yaml", describe(generate(t, manifests("10260")+documents, options)))
}

// TestClosedNamespace adds a webhook to a namespace that its own group, or a neighbor, closes.
func TestClosedNamespace(t *testing.T) {
	const manifests = `{apiVersion: v1, kind: Pod, metadata: {name: hook, labels: {app: hook}}, spec: {serviceAccountName: hook}}
---
{apiVersion: v1, kind: Service, metadata: {name: hook}, spec: {selector: {app: hook}, ports: [{port: 443, targetPort: 10250}]}}
---
{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.example.com}, spec: {service: {name: hook}}}
`
	group := func(name, undeclared string) string {
		return "---\n{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: " + name + "}, spec: {namespace: shop, apps: {hook: {labels: {app: hook}}}, undeclared: " + undeclared + "}}\n"
	}
	for _, documents := range []string{group("prod", "deny"), group("other", "deny") + group("prod", "allow")} {
		golden.Check(t, "testdata/upgrade/closed.yaml", describe(generate(t, manifests+documents, Options{Namespace: "shop", Group: "prod"})))
	}
}

// Kubernetes and Istio accept a label with an empty value, and dropping it would select other pods.
func TestEmptyLabelValue(t *testing.T) {
	const manifests = `{apiVersion: v1, kind: Pod, metadata: {name: store, labels: {app: store, part: ""}}}
---
{apiVersion: v1, kind: Service, metadata: {name: store}, spec: {selector: {app: store, part: ""}, ports: [{name: http, port: 80}]}}`
	policies := generatedPolicies(t, endAudit(string(generate(t, manifests, Options{Namespace: "shop", Clusters: []string{"a"}}).Documents)))
	if len(policies) != 1 || !maps.Equal(policies[0].Selector.MatchLabels, map[string]string{"app": "store", "part": ""}) {
		t.Errorf("got the policies %v", policies)
	}
}
