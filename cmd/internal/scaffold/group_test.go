package scaffold

import (
	"path/filepath"
	"regexp"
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

// TestGenerate compares the documents for each manifests.yaml in testdata with the out.yaml beside it.
func TestGenerate(t *testing.T) {
	clusters := []string{"shop-1"}
	for name, options := range map[string]Options{
		"databases": {Namespace: "shop", Group: "prod", Clusters: clusters},
		"versions":  {},
		"helm":      {Namespace: "shop", Clusters: clusters},
		"live":      {Clusters: clusters},
		"unusual":   {Namespace: "shop", Clusters: clusters},
		"audit":     {Namespace: "shop", Clusters: clusters, AuditLog: strings.NewReader(testfile.Read(t, "testdata/audit/log.txt"))},
	} {
		t.Run(name, func(t *testing.T) {
			options.Project = "shop"
			got, warnings, err := Generate(parseManifests(t, testfile.Read(t, filepath.Join("testdata", name, "manifests.yaml"))), options)
			if err != nil {
				t.Fatal(err)
			}
			golden.Check(t, filepath.Join("testdata", name, "out.yaml"), string(got))

			skipped := regexp.MustCompile(`# TODO: Service \S+ was skipped`).FindAll(got, -1)
			if len(warnings) != len(skipped) {
				t.Errorf("got the warnings %q, want one for each of %q", warnings, skipped)
			}
		})
	}
}

func TestGenerateErrors(t *testing.T) {
	const pod = "{apiVersion: v1, kind: Pod, metadata: {name: web, namespace: shop}}\n---\n"
	for _, c := range []struct {
		manifests string
		options   Options
		want      string
	}{
		{pod + strings.Replace(pod, "shop", "bank", 1), Options{}, `the manifests contain the namespaces "shop" and "bank": choose one with --namespace`},
		{pod, Options{Namespace: "bank"}, "no workloads found in the namespace: include its Deployments, StatefulSets or pods"},
		{pod, Options{AuditLog: strings.NewReader(strings.Repeat("x", maxLogLine+1))}, "read the audit log: bufio.Scanner: token too long"},
		{"{apiVersion: v1, kind: Service, metadata: {name: web}, spec: 1}", Options{}, `Service "web": json: cannot unmarshal number into Go struct field Service.spec of type v1.ServiceSpec`},
	} {
		if _, _, err := Generate(parseManifests(t, c.manifests), c.options); err == nil || err.Error() != c.want {
			t.Errorf("got the error %v, want %s", err, c.want)
		}
	}
}
