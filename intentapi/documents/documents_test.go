package documents

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/problem"
)

const group = "/v2/projects/p/composite-apps/ca/v1/deployment-intent-groups/g"

func parseText(text string, limits Limits) (Documents, error) {
	return Parse([]document.File{{Name: "in.yaml", Data: []byte(text)}}, limits)
}

// describe returns an error with its violations, or "" for nil.
func describe(err error) string {
	if err == nil {
		return ""
	}
	return fmt.Sprint(err, problem.From(err).Errors)
}

// parse parses one file.
func parse(t *testing.T, text string) Documents {
	t.Helper()
	docs, err := parseText(text, TenantLimits)
	if err != nil {
		t.Fatal(err)
	}
	return docs
}

// plainDocument is a document without its YAML.
type plainDocument struct {
	Action Action
	Path   intent.Path
	Body   string
	Place  string
}

func withoutYAML(docs []Document) []plainDocument {
	var out []plainDocument
	for _, d := range docs {
		out = append(out, plainDocument{d.Action, d.Path, string(d.Body), d.Place.String()})
	}
	return out
}

func TestDocuments(t *testing.T) {
	cluster := intent.Path("/v2/cluster-providers/edge/clusters/c1")
	empty := plainDocument{Put, cluster, `{"metadata":{"name":"c1"},"spec":{}}`, "in.yaml:1 (document 1)"}
	for name, c := range map[string]struct {
		text string
		want []plainDocument
	}{
		"collection":     {"anchor: /v2/cluster-providers/edge/clusters\nmetadata: {name: c1}\nspec: {}\n", []plainDocument{empty}},
		"without /v2":    {"anchor: cluster-providers/edge/clusters\nmetadata: {name: c1}\n", []plainDocument{empty}},
		"item":           {"anchor: /v2/cluster-providers/edge/clusters/c1\n", []plainDocument{empty}},
		"item with name": {"anchor: /v2/cluster-providers/edge/clusters/c1/\nmetadata: {name: c1}\n", []plainDocument{empty}},
		"JSON with tabs": {"{\"anchor\": \"/v2/cluster-providers/edge/clusters/c1\",\n\t\"spec\": {}}", []plainDocument{empty}},
		"stream": {
			"# first\n---\nanchor: " + group + "\n---\nanchor: " + group + "/traffic-group-intent/tg\n",
			[]plainDocument{
				{Put, group, `{"metadata":{"name":"g"},"spec":{}}`, "in.yaml:3 (document 1)"},
				{Put, group + "/traffic-group-intents/tg", `{"metadata":{"name":"tg"},"spec":{}}`, "in.yaml:5 (document 2)"},
			},
		},
		"list": {
			"- anchor: " + group + "\n- anchor: /v2/cluster-providers/edge/clusters/c1\n",
			[]plainDocument{
				{Put, cluster, `{"metadata":{"name":"c1"},"spec":{}}`, "in.yaml:2 (document 2)"},
				{Put, group, `{"metadata":{"name":"g"},"spec":{}}`, "in.yaml:1 (document 1)"},
			},
		},
		"List as kubectl prints it": {
			"kind: List\nitems:\n- anchor: " + group + "\n  metadata: {uid: 1, resourceVersion: x, description: d}\n  status: {}\n",
			[]plainDocument{{Put, group, `{"metadata":{"description":"d","name":"g"},"spec":{}}`, "in.yaml:3 (document 1)"}},
		},
		"words stay words": {
			"anchor: " + group + "\nspec: {a: yes, b: 'no', c: 2024-01-02, d: 12, e: true, f: 1.5, g: ~, 8: x, h: \"7\"}\n",
			[]plainDocument{{Put, group, `{"metadata":{"name":"g"},"spec":{"8":"x","a":"yes","b":"no","c":"2024-01-02","d":12,"e":true,"f":1.5,"g":null,"h":"7"}}`, "in.yaml:1 (document 1)"}},
		},
		"merge keys": {
			"anchor: " + group + "\nmetadata: &m {description: d}\nspec: {<<: *m, x: 1}\n",
			[]plainDocument{{Put, group, `{"metadata":{"description":"d","name":"g"},"spec":{"description":"d","x":1}}`, "in.yaml:1 (document 1)"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(c.want, withoutYAML(parse(t, c.text).Objects)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestInvalidDocuments(t *testing.T) {
	for name, c := range map[string]struct{ text, want string }{
		"only comments":  {"---\n---\n# nothing\n---\n", "the input contains no document"},
		"empty file":     {"", "the input contains no document"},
		"no YAML":        {"a: [", "in.yaml: "},
		"scalar":         {"hello\n", "in.yaml:1 (document 1): must be an object"},
		"unknown field":  {"anchor: " + group + "\nstat: {}\n", `in.yaml:1 (document 1): unknown field "stat"`},
		"no anchor":      {"metadata: {name: x}\n", "in.yaml:1 (document 1): apiVersion and kind are missing"},
		"no such anchor": {"anchor: /v2/nothing\nmetadata: {name: x}\n", `anchor "/v2/nothing" is not the path of an object or a collection`},
		"no name":        {"anchor: /v2/cluster-providers/edge/clusters\n", "is a collection, so metadata.name must name the object"},
		"bad name":       {"anchor: /v2/cluster-providers/edge/clusters\nmetadata: {name: a_}\n", "path segment {cluster}"},
		"number as name": {"anchor: /v2/cluster-providers/edge/clusters\nmetadata: {name: 5}\n", "metadata.name must be a string, got 5"},
		"other name":     {"anchor: " + group + "\nmetadata: {name: h}\n", `metadata.name is "h", but the name in the anchor is "g"`},
		"metadata":       {"anchor: " + group + "\nmetadata: [a]\n", "metadata must be an object"},
		"twice":          {"anchor: " + group + "\n---\nanchor: " + group + "\n", "in.yaml:3 (document 2): group p/ca/v1/g is already described at in.yaml:1 (document 1)"},
		"same key twice": {"anchor: " + group + "\nanchor: " + group + "\n", `line 2: "anchor" is already defined at line 1`},
		"key no text":    {"anchor: " + group + "\nspec: {[a]: b}\n", "line 2: a key must be a string"},
		"too deep":       {"anchor: " + group + "\nspec: " + strings.Repeat("[", 200) + strings.Repeat("]", 200), "nested more than 64 levels deep"},
		"no list":        {"anchor: " + group + "\nspec: {resource: {items: 1}}\n", "spec.resource.items must be a list of objects"},
		"list item":      {"anchor: " + group + "\nspec: {resource: {items: [{kind: A}]}}\n", "spec.resource.items[0] must have a kind and a metadata.name"},
		"no JSON number": {"anchor: " + group + "\nspec: {a: .inf}\n", "line 2: .inf is not a valid JSON number"},
		"all are named":  {"anchor: a\n---\nanchor: b\n", "in.yaml:3 (document 2)"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := parseText(c.text, TenantLimits)
			if got := describe(err); !strings.Contains(got, c.want) {
				t.Errorf("got %v, want %q", got, c.want)
			}
		})
	}
}

func TestSeparateHTTPRules(t *testing.T) {
	const rejected = "in.yaml:3 (document 2): spec.allow[0]: requires HTTP, but service default/default/s has no protocol and defaults to TCP; set protocol in the service's document"
	for _, test := range []struct{ service, allow, want string }{
		{"port: 80", "GET /", rejected},
		{"port: 80, protocol: HTTP, ports: [{port: 81}]", "GET /", rejected},
		{"port: 80", "", ""},
		{"port: 80, protocol: HTTP", "GET /", ""},
		{"port: 80, routes: [{name: r, timeout: 1s}]", "GET /", ""},
	} {
		_, err := parseText("{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: s}, spec: {"+test.service+"}}\n---\n"+
			"{apiVersion: meshwright.io/v1, kind: Client, metadata: {name: c, service: s}, spec: {allow: ["+test.allow+"]}}", TenantLimits)
		got := ""
		if err != nil {
			got = problem.From(err).Errors[0].String()
		}
		if got != test.want {
			t.Errorf("%s with [%s]: got %q, want %q", test.service, test.allow, got, test.want)
		}
	}
}

func TestLocateField(t *testing.T) {
	d := parse(t, "anchor: "+group+"\nmetadata:\n  name: g\nspec:\n  ports:\n    - port: 1\n    - port: 2\n      a/b: 3\n").Objects[0]
	for pointer, want := range map[string]string{
		"/spec/ports/1/port":   "in.yaml:7 (document 1): spec.ports[1].port",
		"/spec/ports/1/a~1b":   "in.yaml:8 (document 1): spec.ports[1].a/b",
		"/spec/ports/1/absent": "in.yaml:7 (document 1): spec.ports[1].absent",
		"/spec/absent":         "in.yaml:4 (document 1): spec.absent",
		"/metadata/name":       "in.yaml:3 (document 1): metadata.name",
		"":                     "in.yaml:1 (document 1)",
	} {
		if got := d.Place.Violation(pointer, "").String(); got != want {
			t.Errorf("%s: %s, want %s", pointer, got, want)
		}
	}
}

// TestResourceList parses a List of Kubernetes objects, as kubectl get prints it.
func TestResourceList(t *testing.T) {
	const text = `anchor: ` + group + `/traffic-group-intents/tg/istio-resources
spec:
  clusters: {selector: {matchLabels: {a: b}}}
  resource:
    apiVersion: v1
    kind: List
    metadata: {resourceVersion: ""}
    items:
    - kind: VirtualService
      metadata: {name: x}
    - kind: DestinationRule
      metadata:
        name: x
`
	objects := parse(t, text).Objects
	want := []plainDocument{
		{Put, group + "/traffic-group-intents/tg/istio-resources/virtualservice-x", `{"metadata":{"name":"virtualservice-x"},"spec":{"clusters":{"selector":{"matchLabels":{"a":"b"}}},"resource":{"kind":"VirtualService","metadata":{"name":"x"}}}}`, "in.yaml:1 (document 1)"},
		{Put, group + "/traffic-group-intents/tg/istio-resources/destinationrule-x", `{"metadata":{"name":"destinationrule-x"},"spec":{"clusters":{"selector":{"matchLabels":{"a":"b"}}},"resource":{"kind":"DestinationRule","metadata":{"name":"x"}}}}`, "in.yaml:1 (document 1)"},
	}
	if diff := cmp.Diff(want, withoutYAML(objects)); diff != "" {
		t.Error(diff)
	}
	if place := objects[1].Place.Violation("/spec/resource/metadata/name", "").Position.String(); place != "in.yaml:13 (document 1)" {
		t.Errorf("the name of the second object is at %s", place)
	}
}

// FuzzDocuments parses arbitrary files. The parser must not panic, and the name of an accepted object must
// match its path.
func FuzzDocuments(f *testing.F) {
	f.Add("anchor: " + group + "\nmetadata: {name: g}\nspec: {a: [yes, 1, ~]}\n---\n[]\n")
	f.Add("version: emco/v2\nresourceContext: {anchor: projects/p/composite-apps/ca/v1/deployment-intent-groups}\nmetadata: {name: g}\nspec: {namespace: n}\n")
	f.Add("version: emco/v2\nresourceContext: {anchor: cluster-providers/p/clusters/c/kv-pairs}\nspec: {kv: [{istioingressgatewayport: 1}]}\n")
	f.Add("a: &a [*a]\n")
	f.Add("{\"anchor\":\t\"/v2\"}")
	f.Fuzz(func(t *testing.T, text string) {
		docs, err := parseText(text, TenantLimits)
		if err != nil {
			return
		}
		for _, d := range docs.Objects {
			path, _, err := intent.ParsePath(string(d.Path))
			if err != nil || path != d.Path {
				t.Errorf("path %q: %v", d.Path, err)
			}
			var body struct {
				Metadata struct{ Name string }
			}
			if err := json.Unmarshal(d.Body, &body); err != nil {
				t.Errorf("body %s: %v", d.Body, err)
			}
			if d.Part == "" && body.Metadata.Name != path.Name() {
				t.Errorf("name %q of %s", body.Metadata.Name, path)
			}
			d.Place.Violation("/spec/a/0", "")
		}
	})
}
