package analysis

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	networking "istio.io/api/networking/v1alpha3"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// lines formats findings as text, one per line.
func lines(findings []Finding) string {
	var out strings.Builder
	for _, f := range findings {
		fmt.Fprintf(&out, "%s %s %s %s/%s: %s\n", f.Level, f.Code, f.Kind, f.Namespace, f.Name, f.Message)
	}
	return out.String()
}

// virtualService returns the manifest of a VirtualService that routes all calls for host to destination.
func virtualService(namespace, name, host, destination, annotations string) string {
	return fmt.Sprintf(`
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: %s, namespace: %s, annotations: {%s}}
spec: {hosts: [%s], http: [{route: [{destination: {host: %s}}]}]}`, name, namespace, annotations, host, destination)
}

func TestAnalyze(t *testing.T) {
	const shopService = `
---
apiVersion: v1
kind: Service
metadata: {name: cart, namespace: shop}
spec: {ports: [{name: http, port: 80}]}`
	const generatedEntry = `
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata: {name: mw-cart, namespace: front}
spec: {hosts: [cart.shop.mesh.internal], exportTo: ["."], addresses: [240.241.0.1], ports: [{name: http, number: 80, protocol: HTTP}], resolution: STATIC}`
	for _, test := range []struct {
		name, objects string
		knowsServices bool
		want          string
	}{
		{name: "nothing"},
		{name: "a host that may be a Service", objects: virtualService("shop", "a", "a.example", "cart", "") + virtualService("shop", "b", "b.example", "cart.shop.svc.cluster.local", "")},
		{
			name: "a host that is no Service", knowsServices: true, objects: shopService + virtualService("shop", "a", "a.example", "cart", "") + virtualService("front", "b", "b.example", "cart", ""),
			want: `Error IST0101 VirtualService front/b: Referenced host not found: "cart"` + "\n",
		},
		{
			name: "an external host", objects: virtualService("shop", "a", "a.example", "pay.example", ""),
			want: `Error IST0101 VirtualService shop/a: Referenced host not found: "pay.example"` + "\n",
		},
		{name: "a suppressed code", objects: virtualService("shop", "a", "a.example", "pay.example", `galley.istio.io/analyze-suppress: "IST0001, IST0101"`)},
		{name: "a global name of other namespaces", objects: generatedEntry + virtualService("shop", "a", "a.example", "cart.shop.mesh.internal", "")},
		{
			name: "a wildcard that covers the host of a generated object", objects: virtualService("shop", "a", `"*.shop.mesh.internal"`, "cart", "") + virtualService("shop", "mw-b", "x.shop.mesh.internal", "cart", "") + virtualService("shop", "mw-c", "x.other.mesh.internal", "cart", ""),
		},
		{name: "generated objects alone", objects: virtualService("shop", "mw-a", "a.example", "cart", "") + virtualService("shop", "mw-b", "a.example", "cart", "")},
		{
			name: "an object that conflicts with a generated one", objects: virtualService("shop", "a", "a.example", "cart", "") + virtualService("shop", "mw-b", "a.example", "cart", ""),
			want: "Error IST0109 VirtualService shop/a: The VirtualServices shop/a,shop/mw-b associated with mesh gateway define the same host */a.example which can lead to undefined behavior. This can be fixed by merging the conflicting VirtualServices into a single resource.\n" +
				"Error IST0109 VirtualService shop/mw-b: The VirtualServices shop/a,shop/mw-b associated with mesh gateway define the same host */a.example which can lead to undefined behavior. This can be fixed by merging the conflicting VirtualServices into a single resource.\n",
		},
		{
			name: "a subset for an external host from another namespace",
			objects: `
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: pay, namespace: bank}
spec: {host: pay.example, subsets: [{name: v1, labels: {version: v1}}]}
---
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata: {name: pay, namespace: bank}
spec: {hosts: [pay.example], ports: [{name: http, number: 80, protocol: HTTP}], resolution: DNS}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: pay, namespace: shop}
spec: {hosts: [pay.example], http: [{route: [{destination: {host: pay.example, subset: v1}, weight: 50}, {destination: {host: pay.example, subset: v2}, weight: 50}]}]}`,
			want: `Error IST0101 VirtualService shop/pay: Referenced host+subset in destinationrule not found: "pay.example+v2"` + "\n",
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			if diff := cmp.Diff(test.want, lines(Analyze(readStream(t, test.objects), test.knowsServices))); diff != "" {
				t.Errorf("findings (-want +got):\n%s", diff)
			}
		})
	}
}

// TestFindingFor checks that a message names only objects that the reader is allowed to see.
func TestFindingFor(t *testing.T) {
	objects := readStream(t, virtualService("shop", "a", "a.example", "cart", "")+virtualService("bank", "b", "a.example", "cart", ""))
	for i := range objects {
		objects[i].Origins = []intent.Path{intent.Path("/" + objects[i].Namespace)}
	}
	var seen []Finding
	for _, f := range Analyze(objects, false) {
		if f.Namespace == "shop" {
			seen = append(seen, f.For(func(origins ...intent.Path) bool { return origins[0] == "/shop" }))
		}
	}
	want := "Error IST0109 VirtualService shop/a: The VirtualServices (an object that you may not read),shop/a associated with mesh gateway define the same host */a.example which can lead to undefined behavior. This can be fixed by merging the conflicting VirtualServices into a single resource.\n"
	if diff := cmp.Diff(want, lines(seen)); diff != "" {
		t.Errorf("finding (-want +got):\n%s", diff)
	}
}

// TestTooManyHosts checks that objects with very many hosts are not compared, because the comparison would take
// minutes.
func TestTooManyHosts(t *testing.T) {
	hosts := make([]string, 50_000)
	for i := range hosts {
		hosts[i] = fmt.Sprint("h", i, ".example")
	}
	route := &networking.VirtualService{Hosts: hosts, ExportTo: []string{"."}}
	objects := []resource.Config{{Type: resource.Types[resource.VirtualService], Namespace: "shop", Name: "a", Spec: route}}
	want := "Error IST0001  /: The analysis is incomplete: the objects contain too many hosts to compare: 50000 in VirtualServices, 0 in their routes, 0 in ServiceEntries, 0 in Gateways\n"
	if diff := cmp.Diff(want, lines(newCluster(objects, false).analyze())); diff != "" {
		t.Errorf("findings (-want +got):\n%s", diff)
	}
}

// TestGeneratedObjects checks that the analyzers report no findings for generated objects. Findings are allowed
// only for objects that come from IstioResources.
func TestGeneratedObjects(t *testing.T) {
	files := testfile.Glob(t, "../../generate/testdata/*/out.*.yaml")
	for _, file := range files {
		for _, f := range Analyze(readStream(t, testfile.Read(t, file)), false) {
			if f.Name == "" || strings.HasPrefix(f.Name, v1.GeneratedPrefix) {
				t.Errorf("%s: %s", file, lines([]Finding{f}))
			}
		}
	}
}

// istioCase is a test case from Istio's analyzer tests.
type istioCase struct {
	name, analyzer string
	files          []string
	hasMeshConfig  bool
	expected       []string // such as "IST0101 VirtualService default/reviews"
}

// neededFromCluster lists, by analyzer, the messages that require information about the cluster's pods or
// namespaces.
var neededFromCluster = map[string][]string{
	"sidecar.SelectorAnalyzer": {"IST0101", "IST0110", "IST0167"},
}

// TestIstioCases runs Istio's own analyzer test cases, which it reads from the Istio module. It checks the
// messages of every analyzer that this package uses.
func TestIstioCases(t *testing.T) {
	module, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "istio.io/istio").Output()
	if err != nil {
		t.Fatal(err)
	}
	folder := filepath.Join(strings.TrimSpace(string(module)), "pkg", "config", "analysis")
	tested, all := map[string]int{}, append(analyzers, validator)
	for _, test := range readIstioCases(t, folder) {
		i := slices.IndexFunc(all, func(a analyzer) bool {
			return a.Metadata().Name == test.analyzer || fmt.Sprintf("%T", a.Analyzer) == "*"+test.analyzer
		})
		if i < 0 || test.hasMeshConfig || test.name == "conflicting gateways detect by sub selector" { // that case needs pods
			continue
		}
		tested[all[i].Metadata().Name]++
		t.Run(test.name, func(t *testing.T) {
			var objects []resource.Config
			for _, file := range test.files {
				objects = append(objects, readStream(t, testfile.Read(t, filepath.Join(folder, "analyzers", file)))...)
			}
			c := newCluster(objects, true)
			c.run(all[i])
			got := []string{}
			for _, f := range c.sortedFindings() {
				got = append(got, f.Code+" "+f.Kind+" "+strings.TrimPrefix(f.Namespace+"/"+f.Name, "/"))
			}
			want := slices.DeleteFunc(test.expected, func(line string) bool {
				return slices.Contains(neededFromCluster[test.analyzer], line[:len("IST0000")])
			})
			slices.Sort(want)
			slices.Sort(got)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("messages (-Istio +here):\n%s", diff)
			}
		})
	}
	for _, a := range all {
		if tested[a.Metadata().Name] == 0 {
			t.Errorf("Istio has no case for %s: does it have another name there?", a.Metadata().Name)
		}
	}
}

// readIstioCases parses the table of test cases from the source code of Istio's test.
func readIstioCases(t *testing.T, folder string) []istioCase {
	t.Helper()
	messages := testfile.Read(t, filepath.Join(folder, "msg", "messages.gen.go"))
	codes := map[string]string{}
	for _, m := range regexp.MustCompile(`(\w+) = diag\.NewMessageType\(diag\.\w+, "(\w+)"`).FindAllStringSubmatch(messages, -1) {
		codes[m[1]] = m[2]
	}
	file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(folder, "analyzers", "analyzers_test.go"), nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	text := func(e ast.Expr) string {
		s, err := strconv.Unquote(e.(*ast.BasicLit).Value)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	var out []istioCase
	for _, e := range file.Scope.Lookup("testGrid").Decl.(*ast.ValueSpec).Values[0].(*ast.CompositeLit).Elts {
		test := istioCase{expected: []string{}}
		for _, field := range e.(*ast.CompositeLit).Elts {
			value := field.(*ast.KeyValueExpr).Value
			switch field.(*ast.KeyValueExpr).Key.(*ast.Ident).Name {
			case "name":
				test.name = text(value)
			case "inputFiles":
				for _, name := range value.(*ast.CompositeLit).Elts {
					test.files = append(test.files, text(name))
				}
			case "meshConfigFile", "meshNetworksFile":
				test.hasMeshConfig = true
			case "analyzer":
				test.analyzer = analyzerName(value)
			case "expected":
				for _, message := range value.(*ast.CompositeLit).Elts {
					parts := message.(*ast.CompositeLit).Elts
					test.expected = append(test.expected, codes[parts[0].(*ast.SelectorExpr).Sel.Name]+" "+text(parts[1]))
				}
			}
		}
		out = append(out, test)
	}
	return out
}

// analyzerName returns the package-qualified type name of an analyzer in the table.
func analyzerName(e ast.Expr) string {
	pointer, ok := e.(*ast.UnaryExpr)
	if !ok {
		return "schema.ValidationAnalyzer" // this analyzer is created by a function call
	}
	name := pointer.X.(*ast.CompositeLit).Type.(*ast.SelectorExpr)
	return name.X.(*ast.Ident).Name + "." + name.Sel.Name
}

// readStream parses the objects in a YAML stream, including the items of lists.
func readStream(t testing.TB, stream string) []resource.Config {
	t.Helper()
	var out []resource.Config
	for document := range strings.SplitSeq(stream, "\n---") {
		var object map[string]any
		if err := yaml.Unmarshal([]byte(document), &object); err != nil {
			t.Fatal(err)
		}
		objects := []any{object}
		if items, isList := object["items"].([]any); isList {
			objects = items
		}
		for _, o := range objects {
			config, err := resource.ParseManifest(o.(map[string]any))
			if err != nil {
				t.Fatal(err)
			}
			if config != nil {
				out = append(out, *config)
			}
		}
	}
	return out
}
