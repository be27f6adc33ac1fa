package kubernetes

import (
	"encoding/json"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/intentapi/emco"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/meshwright"
)

// goldenCase is a fleet from snapshot/generate/testdata. Together, the cases use every kind of intent and
// generate every kind of object.
type goldenCase struct {
	name     string
	writes   []write  // in order
	clusters []string // paths of the case's clusters
}

// write is a request to one of EMCO's URLs that stores an object, or deletes it if there is no body.
type write struct{ path, body string }

// goldenCases returns the cases that can be applied to an empty cluster. It omits the ambient-mode cases, which
// label the apps' existing Services.
func goldenCases(t *testing.T) []goldenCase {
	return slices.DeleteFunc(allGoldenCases(t), goldenCase.isAmbient)
}

func (c goldenCase) isAmbient() bool {
	return strings.HasPrefix(c.name, "plane-") && c.name != "plane-sidecar"
}

func allGoldenCases(t *testing.T) (cases []goldenCase) {
	t.Helper()
	files := testfile.Glob(t, "../../snapshot/generate/testdata/*/in.yaml")
	for _, file := range files {
		text := testfile.Read(t, file)
		c := goldenCase{name: filepath.Base(filepath.Dir(file))}
		for document := range strings.SplitSeq(text, "\n---\n") {
			if err := c.addWrite(document); err != nil {
				t.Fatalf("%s: %v", file, err)
			}
		}
		cases = append(cases, c)
	}
	return cases
}

// addWrite adds the write that a document of a case describes.
func (c *goldenCase) addWrite(document string) error {
	var object struct {
		Anchor   intent.Path    `json:"anchor"`
		Metadata map[string]any `json:"metadata"`
		Spec     map[string]any `json:"spec"`
		Deleted  bool           `json:"deleted"`
	}
	if err := yaml.UnmarshalStrict([]byte(document), &object); err != nil {
		return err
	}
	url := emco.URLOf(object.Anchor)
	if object.Deleted {
		c.writes = append(c.writes, write{path: url})
		return nil
	}
	if object.Anchor.Kind() == intent.KindCluster && !slices.Contains(c.clusters, url) {
		c.clusters = append(c.clusters, url)
	}
	if parent := emco.ParentOf(object.Anchor); parent.Kind() == intent.KindTrafficGroup { // EMCO's URLs require it
		if w := (write{emco.URLOf(parent), "{}"}); !slices.Contains(c.writes, w) {
			c.writes = append(c.writes, w)
		}
	}

	metadata := map[string]any{"name": object.Anchor.BaseName()}
	maps.Copy(metadata, object.Metadata)
	spec := map[string]any{}
	maps.Copy(spec, object.Spec)
	if object.Anchor == istiodCluster {
		spec["authorities"] = []string{"127.0.0.2"}
	}
	body, err := json.Marshal(map[string]any{"metadata": metadata, "spec": spec})
	c.writes = append(c.writes, write{url, string(body)})
	return err
}

// istiodCluster is the cluster of an istiod that connects to XDSAddr(2). Nearly all cases include this cluster,
// usually as their first.
const istiodCluster = "/v2/cluster-providers/edge/clusters/a"

// refusedIntent is an IstioResource that contains a Deployment, which Meshwright does not deliver. The golden
// cases include it to test the problem that package generate reports.
const refusedIntent = "/v2/projects/shop/composite-apps/default/v1/deployment-intent-groups/prod/traffic-group-intents/default/istio-resources/app"

// store writes the case to a node, which must accept every write except refusedIntent.
func (c *goldenCase) store(t *testing.T, node *meshwright.Node) {
	t.Helper()
	for _, w := range c.writes {
		method, query := http.MethodPut, "?confirm=true" // a case replaces the previous case's clusters, and may leave its own pods unprotected
		if w.body == "" {
			method, query = http.MethodDelete, ""
		}
		status, answer, err := node.Send(method, w.path+query, w.body)
		if isRefused := status == http.StatusUnprocessableEntity; err != nil || status >= 300 && !(isRefused && w.path == refusedIntent) {
			t.Fatalf("%s: %s %s: %d %s (%v)", c.name, method, w.path, status, answer, err)
		}
	}
}

// remove deletes the case from a node in reverse order. It keeps istiodCluster, because deleting that cluster
// would disconnect the istiod.
func (c *goldenCase) remove(t *testing.T, node *meshwright.Node) {
	t.Helper()
	for _, w := range slices.Backward(c.writes) {
		if w.path == istiodCluster {
			continue
		}
		status, answer, err := node.Send(http.MethodDelete, w.path, "")
		if err != nil || status != http.StatusNoContent && status != http.StatusNotFound {
			t.Fatalf("%s: DELETE %s: %d %s (%v)", c.name, w.path, status, answer, err)
		}
	}
}
