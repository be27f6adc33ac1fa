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
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// istioCase is one of the cases with which Istio tests its analyzers.
type istioCase struct {
	name, analyzer string
	files          []string
	hasMeshConfig  bool
	expected       []string // such as "IST0101 VirtualService default/reviews"
}

// neededFromCluster lists the messages that an analyzer only gives if it knows the pods or the
// namespaces of the cluster.
var neededFromCluster = map[string][]string{
	"sidecar.SelectorAnalyzer": {"IST0101", "IST0110", "IST0167"},
}

// TestIstioCases runs the cases of Istio's own tests, which are read from Istio's module. It
// compares the messages of every analyzer that is used here.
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
		if i < 0 || test.hasMeshConfig || test.name == "conflicting gateways detect by sub selector" { // that needs pods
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

// readIstioCases reads the table of cases out of the source of Istio's test.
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

// analyzerName returns the type of an analyzer in the table, with its package.
func analyzerName(e ast.Expr) string {
	pointer, ok := e.(*ast.UnaryExpr)
	if !ok {
		return "schema.ValidationAnalyzer" // a function makes it
	}
	name := pointer.X.(*ast.CompositeLit).Type.(*ast.SelectorExpr)
	return name.X.(*ast.Ident).Name + "." + name.Sel.Name
}

// readStream reads the objects of a YAML stream, those in lists included.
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
