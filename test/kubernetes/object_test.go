package kubernetes

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/test/meshwright"
)

// object is a Kubernetes object decoded from JSON.
type object map[string]any

// readBundle returns the objects of a cluster's bundle.
func readBundle(t *testing.T, node *meshwright.Node, cluster string) []object {
	t.Helper()
	var list struct{ Items []object }
	node.Get(t, intent.Path(cluster).URL()+"/bundle", &list)
	return list.Items
}

// readYAML returns a bundle as YAML for kubectl.
func readYAML(t *testing.T, node *meshwright.Node, path string) string {
	t.Helper()
	r := process.MustSend(t, http.DefaultClient, http.MethodGet, node.URL()+path, "", "Accept: application/yaml")
	if r.Status != http.StatusOK {
		t.Fatalf("GET %s: %d %s", path, r.Status, r.Body)
	}
	return r.Body
}

// metadata returns a string field of the object's metadata.
func (o object) metadata(field string) string {
	metadata, _ := o["metadata"].(map[string]any)
	text, _ := metadata[field].(string)
	return text
}

func (o object) id() string {
	return fmt.Sprintf("%s %s/%s", o["kind"], o.metadata("namespace"), o.metadata("name"))
}

// collection returns the API path that lists all objects of o's type.
func (o object) collection() string {
	version, plural := o["apiVersion"].(string), strings.ToLower(o["kind"].(string))
	if before, endsInY := strings.CutSuffix(plural, "y"); endsInY && !strings.HasSuffix(before, "a") {
		plural = before + "ie"
	}
	if version == "v1" {
		return "/api/v1/" + plural + "s"
	}
	return "/apis/" + version + "/" + plural + "s"
}

// createNamespaces creates the namespaces that objects need but that the bundle does not contain, such as
// gateway namespaces. It reports whether the bundle contains Namespaces that do not exist yet.
func (c *Cluster) createNamespaces(t *testing.T, objects []object) (missing bool) {
	t.Helper()
	needed, brought := map[string]bool{}, map[string]bool{}
	for _, o := range objects {
		needed[o.metadata("namespace")] = true
		if o["kind"] == "Namespace" {
			brought[o.metadata("name")] = true
			status, _ := c.do(t, http.MethodGet, "/api/v1/namespaces/"+o.metadata("name"), "")
			missing = missing || status == http.StatusNotFound
		}
	}
	for name := range needed {
		if name == "" || brought[name] {
			continue
		}
		status, answer := c.do(t, http.MethodPost, "/api/v1/namespaces", "{metadata: {name: "+name+"}}")
		if status != http.StatusCreated && status != http.StatusConflict {
			t.Fatalf("create namespace %s: %d %s", name, status, answer)
		}
	}
	return missing
}

// deleteServices deletes each Service that is headless in the cluster but not in the bundle, or vice versa,
// because Kubernetes cannot change that in place.
func (c *Cluster) deleteServices(t *testing.T, objects []object) {
	t.Helper()
	isHeadless := func(o object) bool {
		spec, _ := o["spec"].(map[string]any)
		return spec["clusterIP"] == "None"
	}
	for _, o := range objects {
		if o["kind"] != "Service" {
			continue
		}
		path := "/api/v1/namespaces/" + o.metadata("namespace") + "/services/" + o.metadata("name")
		var old object
		if status, answer := c.do(t, http.MethodGet, path, ""); status == http.StatusNotFound {
			continue
		} else if err := json.Unmarshal(answer, &old); err != nil {
			t.Fatal(err)
		}
		if isHeadless(old) != isHeadless(o) {
			if status, answer := c.do(t, http.MethodDelete, path, ""); status != http.StatusOK {
				t.Fatalf("delete %s: %d %s", path, status, answer)
			}
		}
	}
}

// checker compares the objects in a cluster with bundles.
type checker struct {
	cluster     *Cluster
	selector    string            // label selector that matches all installed objects
	collections map[string]string // maps each collection seen in any bundle so far to its kind
}

// check fails the test unless the cluster contains exactly the bundle's objects, with all of their fields. The
// API server may add fields, such as defaults.
func (c *checker) check(t *testing.T, name string, bundle []object) {
	t.Helper()
	want := map[string]object{}
	for _, o := range bundle {
		if o["kind"] != "Namespace" { // Namespaces are never deleted
			want[o.id()] = o
			if c.collections == nil {
				c.collections = map[string]string{}
			}
			c.collections[o.collection()] = o["kind"].(string)
		}
	}
	got := map[string]object{}
	for collection, kind := range c.collections {
		var list struct{ Items []object }
		c.cluster.Get(t, collection+"?labelSelector="+url.QueryEscape(c.selector), &list)
		for _, o := range list.Items {
			o["kind"], o["apiVersion"] = kind, nil // list items may omit these fields
			got[o.id()] = o
		}
	}
	if diff := cmp.Diff(slices.Sorted(maps.Keys(want)), slices.Sorted(maps.Keys(got))); diff != "" {
		t.Errorf("%s: objects in the cluster (-bundle +cluster):\n%s", name, diff)
		return
	}
	for id, o := range want {
		if labels, ok := got[id]["metadata"].(map[string]any)["labels"].(map[string]any); ok && labels["app.kubernetes.io/managed-by"] == "Helm" {
			labels["app.kubernetes.io/managed-by"] = "meshwright" // Helm always writes its own name
		}
		for _, field := range []string{"metadata", "spec", "data", "type", "endpoints", "ports", "addressType"} {
			if diff := cmp.Diff(o[field], common(o[field], got[id][field])); diff != "" {
				t.Errorf("%s: %s of %s (-bundle +cluster):\n%s", name, field, id, diff)
			}
		}
	}
}

// common returns got without the fields that want does not have.
func common(want, got any) any {
	switch want := want.(type) {
	case map[string]any:
		if got, ok := got.(map[string]any); ok {
			out := map[string]any{}
			for k, w := range want {
				if list, isList := w.([]any); isList && len(list) == 0 { // the API server omits an empty list
					out[k] = w
				}
			}
			for k, v := range got {
				if w, isWanted := want[k]; isWanted {
					out[k] = common(w, v)
				}
			}
			return out
		}
	case []any:
		if got, ok := got.([]any); ok && len(got) == len(want) {
			out := make([]any, len(got))
			for i := range got {
				out[i] = common(want[i], got[i])
			}
			return out
		}
	}
	return got
}
