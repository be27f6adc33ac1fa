package generate

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/validation"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

var update = flag.Bool("update", false, "rewrite the goldens in testdata")

// TestGolden generates the objects for the fleet of each testdata/CASE/in.yaml. It
// compares the objects of each cluster with out.PROVIDER.CLUSTER.yaml, the problems of
// each cluster with out.PROVIDER.CLUSTER.problems, and the warnings about the intents with
// out.warnings.
func TestGolden(t *testing.T) {
	cases, err := filepath.Glob("testdata/*/in.yaml")
	if err != nil || len(cases) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	for _, in := range cases {
		dir := filepath.Dir(in)
		t.Run(filepath.Base(dir), func(t *testing.T) {
			set := fleettest.ReadFleet(t, in)
			checkFleet(t, set)
			got := map[string]string{}
			if text := allWarnings(set); text != "" {
				got[filepath.Join(dir, "out.warnings")] = text
			}
			for cluster := range set.List(intent.KindCluster, "") {
				manifests, problems := clusterGolden(t, set, cluster)
				name := filepath.Join(dir, "out."+cluster.Path.Segment(2)+"."+cluster.Path.Segment(4))
				if manifests != "" {
					got[name+".yaml"] = manifests
				}
				if problems != "" {
					got[name+".problems"] = problems
				}
			}
			if *update {
				writeGoldens(t, dir, got)
			}
			if diff := cmp.Diff(readGoldens(t, dir), got); diff != "" {
				t.Errorf("goldens differ (-want +got); after reading the difference, go test -update ./snapshot/generate:\n%s", diff)
			}
		})
	}
}

// allUnits lists all units.
func allUnits(set *intent.Set) []*intent.Object {
	var units []*intent.Object
	for _, kind := range unitKinds {
		units = slices.AppendSeq(units, set.List(kind, ""))
	}
	return units
}

// clusterObjects returns all objects and problems of a cluster.
func clusterObjects(set *intent.Set, cluster *intent.Object) (resources []resource.Config, problems []resource.Problem) {
	for _, unit := range allUnits(set) {
		if slices.Contains(UnitClusters(set, unit), cluster.Path) {
			r, p := Configs(set, unit, cluster)
			resources, problems = append(resources, r...), append(problems, p...)
		}
	}
	return resources, problems
}

// clusterGolden returns the objects and problems of a cluster, as its goldens have them.
func clusterGolden(t testing.TB, set *intent.Set, cluster *intent.Object) (manifests, problems string) {
	t.Helper()
	resources, found := clusterObjects(set, cluster)
	var docs []string
	for _, manifest := range manifestsOf(t, resources) {
		text, err := yaml.Marshal(manifest)
		if err != nil {
			t.Fatal(err)
		}
		docs = append(docs, string(text))
	}
	for _, p := range found {
		problems += fmt.Sprintf("%s: %s\n", p.Intent, p.Message)
	}
	return strings.Join(docs, "---\n"), problems
}

// manifestsOf returns the manifests of generated objects.
func manifestsOf(t testing.TB, resources []resource.Config) []map[string]any {
	t.Helper()
	var out []map[string]any
	for i := range resources {
		o, err := resource.NewResource(&resources[i])
		if err != nil {
			t.Fatal(err)
		}
		manifest, err := o.Manifest()
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, manifest)
	}
	return out
}

// allWarnings returns the warnings about all units, as a golden has them.
func allWarnings(set *intent.Set) (text string) {
	for _, unit := range allUnits(set) {
		for _, w := range UnitWarnings(set, unit) {
			text += fmt.Sprintf("%s: %s\n", w.Intent, w.Message)
		}
	}
	return text
}

// writeGoldens replaces the goldens of a case.
func writeGoldens(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name := range readGoldens(t, dir) {
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
	for name, text := range files {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// readGoldens returns the goldens of a case, by file name.
func readGoldens(t *testing.T, dir string) map[string]string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "out.*"))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		files[name] = string(text)
	}
	return files
}

// TestAnnotationsAreLimited checks that Kubernetes accepts the annotations of an object
// with very many origins.
func TestAnnotationsAreLimited(t *testing.T) {
	const clients = 1000
	long := strings.Repeat("x", 63)
	group := intent.Path(fmt.Sprintf("/v2/projects/%s/composite-apps/%[1]s/%[1]s/deployment-intent-groups/%[1]s", long))
	tg := group + "/traffic-group-intents/" + intent.Path(long)
	in := tg + "/inbound-intents/" + intent.Path(long)
	m := fleettest.Fleet(t, 2)
	m.MustApply(t, fleettest.PutOp(t, group, fleettest.GroupSpec("long", 0, 1)), fleettest.PutOp(t, tg, &intent.TrafficGroupSpec{}), fleettest.PutOp(t, in, fleettest.InboundSpec(0)))
	var ops []intent.Op
	for i := range clients {
		ops = append(ops, fleettest.PutOp(t, in+"/clients/"+intent.Path(fmt.Sprint("c", i)), fleettest.ClientSpec()))
	}
	m.MustApply(t, ops...)
	set := m.Set()
	mostOrigins := 0
	for _, cluster := range UnitClusters(set, set.Get(in)) {
		resources, problems := Configs(set, set.Get(in), set.Get(cluster))
		if len(problems) > 0 {
			t.Error(problems)
		}
		for _, r := range resources {
			if err := validation.ValidateAnnotationsSize(r.Annotations); err != nil {
				t.Errorf("%s on %s: %v", r.Name, cluster, err)
			}
			mostOrigins = max(mostOrigins, len(r.Origins))
		}
	}
	if mostOrigins <= clients {
		t.Errorf("no object has more than %d origins", mostOrigins)
	}
}

// TestValidateIstioResource checks which Istio resources are refused, and that the error
// names the field.
func TestValidateIstioResource(t *testing.T) {
	const (
		group = "/v2/projects/p/composite-apps/a/v1/deployment-intent-groups/g"
		tg    = group + "/traffic-group-intents/tg"
	)
	set := intent.NewSet()
	set = fleettest.PutJSON(t, set, 0, "/v2/cluster-providers/edge/clusters/one", []byte(`{"spec":{}}`))
	set = fleettest.PutJSON(t, set, 1, group, []byte(`{"spec":{"namespace":"shop"}}`))
	set = fleettest.PutJSON(t, set, 2, tg, []byte(`{"spec":{}}`))
	resource := func(text string) *intent.Object {
		body := `{"spec":{"clusters":{"clusters":[{"clusterProvider":"edge","cluster":"one"}]},"resource":` + text + `}}`
		return fleettest.PutJSON(t, set, 3, tg+"/istio-resources/r", []byte(body)).Get(tg + "/istio-resources/r")
	}
	for _, test := range []struct {
		name, resource, field, message string
	}{
		{"good", `{"apiVersion":"networking.istio.io/v1beta1","kind":"ServiceEntry","metadata":{"name":"a"},"spec":{"hosts":["a.example.com"],"resolution":"DNS","ports":[{"number":80,"name":"http","protocol":"HTTP"}]}}`, "", ""},
		{"Gateway API", `{"apiVersion":"gateway.networking.k8s.io/v1","kind":"HTTPRoute","metadata":{"name":"a"},"spec":{"hostnames":["a.example"]}}`, "", ""},
		{"Gateway API's older version", `{"apiVersion":"gateway.networking.k8s.io/v1alpha2","kind":"TCPRoute","metadata":{"name":"a"}}`, "", ""},
		{"Gateway API's unknown version", `{"apiVersion":"gateway.networking.k8s.io/v2","kind":"TCPRoute","metadata":{"name":"a"},"spec":{"rules":[]}}`, "/spec/resource/apiVersion", "use gateway.networking.k8s.io/v1 or gateway.networking.k8s.io/v1alpha2"},
		{"Gateway API's unknown field", `{"apiVersion":"gateway.networking.k8s.io/v1","kind":"HTTPRoute","metadata":{"name":"a"},"spec":{"hosts":["a.example"]}}`, "/spec/resource/spec", `unknown field "spec.hosts"`},
		{"Secret", `{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a"},"spec":{}}`, "/spec/resource/kind", "can't be delivered by this release"},
		{"another kind", `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"a"},"spec":{}}`, "/spec/resource/kind", "can't be delivered by this release"},
		{"another group", `{"apiVersion":"v1","kind":"Gateway","metadata":{"name":"a"},"spec":{}}`, "/spec/resource/kind", "can't be delivered by this release"},
		{"unknown field", `{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"a"},"spec":{"hostz":["a.example.com"]}}`, "/spec/resource/spec", `unknown field "hostz"`},
		{"wrong type", `{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"a"},"spec":{"hosts":"a.example.com"}}`, "/spec/resource/spec", "can't be read as the spec of kind ServiceEntry"},
		{"refused by Istio", `{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"a"},"spec":{"hosts":["a.example.com","b.example.com"],"resolution":"STATIC","ports":[{"number":80,"name":"tcp","protocol":"TCP"}]}}`, "/spec/resource/spec", "multiple hosts provided with non-HTTP, non-TLS ports"},
		{"no spec", `{"apiVersion":"networking.istio.io/v1","kind":"DestinationRule","metadata":{"name":"a"}}`, "/spec/resource/spec", "is refused by Istio"},
		{"a generated object's name", `{"apiVersion":"networking.istio.io/v1","kind":"ServiceEntry","metadata":{"name":"mw-p-g"},"spec":{"hosts":["a.example.com"]}}`, "/spec/resource/metadata/name", "kept for generated objects"},
	} {
		t.Run(test.name, func(t *testing.T) {
			err := validateIstioResource(set, resource(test.resource))
			if test.field == "" {
				if err != nil {
					t.Fatal(err)
				}
				return
			}
			var refusal *intent.Error
			if !errors.As(err, &refusal) || refusal.Kind != intent.Invalid || len(refusal.Violations) != 1 {
				t.Fatalf("error is %v, want one violation", err)
			}
			v := refusal.Violations[0]
			if v.Field != test.field || !strings.Contains(v.Message, test.message) || strings.ContainsAny(v.Message, "\n\u00a0") {
				t.Errorf("violation is %+v, want %s: %s", v, test.field, test.message)
			}
		})
	}
}
