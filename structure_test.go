// These tests check the structure of the repository: which package may import which,
// and that links in the documentation lead somewhere.
package meshwright_test

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/meshwright/meshwright"

// allowedImports says which packages of this module each package may import. Imports
// lead downward, from the command to the intents. Whoever may import intent may also
// import the packages below it. Add a new package here.
var allowedImports = map[string][]string{
	"intent":         {"intent/field", "intent/routing", "intent/waves"},
	"logging":        {},
	"access":         {"intent"}, // who calls is the same question for REST and xDS
	"clusters":       {"intent"},
	"raftstore":      {"intent", "logging", "raftstore/archive", "raftstore/logstore", "raftstore/transport"},
	"dnsupdate":      {"intent", "snapshot/generate"},
	"snapshot":       {"intent", "snapshot/generate", "snapshot/resource"},
	"xds":            {"intent", "snapshot", "snapshot/resource", "clusters", "access", "logging", "relay/checkpoint", "relay/relaypb"},
	"generators":     {"intent", "snapshot/generate", "snapshot/resource", "intentapi/manifest", "generators/generatorpb"},
	"rollout":        {"intent", "clusters", "snapshot", "snapshot/generate", "snapshot/traffic", "relay/checkpoint"},
	"intentapi":      {"rollout", "orchestrator", "intent", "clusters", "generators", "snapshot", "snapshot/generate", "snapshot/resource", "snapshot/traffic", "access", "dnsupdate", "intentapi/bundle", "intentapi/codec", "intentapi/emco", "intentapi/manifest", "intentapi/openapi", "intentapi/problem", "intentapi/rest"},
	"node":           {"rollout", "relay/checkpoint", "relay/enrollment", "relay/relaypb", "intent", "logging", "clusters", "raftstore", "raftstore/archive", "snapshot", "xds", "intentapi", "intentapi/codec", "access", "dnsupdate", "generators", "orchestrator", "orchestrator/emco", "console"},
	"cmd/meshwright": {"cmd/meshwright/cli", "cmd/meshwright/clustercmd", "cmd/meshwright/intentcmd", "cmd/meshwright/nodecmd", "logging", "node", "relay"},

	"installer": {"intent", "snapshot/resource"}, // runs in the member clusters
	"importer":  {"installer", "intent", "relay/istiod", "snapshot/check/analysis", "snapshot/generate", "snapshot/resource"},

	"deploy/image": {},

	"console": {}, // speaks REST, like any other client

	"orchestrator":                      {"access", "orchestrator/orchestratorpb"},
	"orchestrator/orchestratorpb":       {},
	"orchestrator/emco":                 {"access", "intent", "intentapi/problem", "orchestrator", "orchestrator/orchestratorpb", "orchestrator/emco/contextupdatepb"},
	"orchestrator/emco/contextupdatepb": {},
	"orchestrator/emco/emcotest":        {"access/accesstest", "orchestrator/emco/contextupdatepb"},

	"relay":                   {"access", "clusters", "intent", "orchestrator", "relay/checkpoint", "relay/istiod", "relay/relaypb", "snapshot", "snapshot/resource", "xds"}, // runs in the member clusters
	"relay/relaypb":           {},
	"relay/checkpoint":        {"access", "intent", "relay/relaypb", "snapshot", "snapshot/resource"}, // both ends of the link need them
	"relay/enrollment":        {"access", "intent", "relay/relaypb"},
	"relay/istiod":            {"relay/relaypb", "snapshot", "snapshot/check", "snapshot/resource"},
	"relay/istiod/istiodtest": {"intent", "snapshot", "snapshot/resource"}, // tests of two modules need it

	"generators/generatorpb": {},
	"generators/example":     {"generators/generatorpb"},

	"intent/field":   {},
	"intent/waves":   {"intent/field"},
	"intent/routing": {"intent/field"},

	"intentapi/rest":     {"intent", "access", "intentapi/manifest", "intentapi/openapi", "intentapi/problem"}, // what all requests have in common
	"intentapi/codec":    {"intent", "intentapi/manifest", "intentapi/openapi", "intentapi/problem"},
	"intentapi/bundle":   {"intent", "intentapi/manifest", "snapshot", "snapshot/resource"},
	"intentapi/emco":     {"intent"},
	"intentapi/problem":  {"intent"},
	"intentapi/openapi":  {"intent", "intentapi/problem"},
	"intentapi/manifest": {"intent", "intentapi/problem"},

	"cmd/meshwright/diagram":    {"snapshot/traffic"},
	"cmd/meshwright/intentcmd":  {"cmd/meshwright/cli", "cmd/meshwright/client", "cmd/meshwright/diagram", "snapshot/traffic", "cmd/meshwright/documents", "intent", "intentapi/manifest", "intentapi/openapi"},
	"cmd/meshwright/clustercmd": {"snapshot/traffic", "access", "cmd/meshwright/cli", "cmd/meshwright/client", "cmd/meshwright/documents", "importer", "installer", "intent", "intentapi/manifest", "logging", "relay/istiod", "snapshot/check/analysis", "snapshot/resource"},
	"cmd/meshwright/nodecmd":    {"cmd/meshwright/cli", "cmd/meshwright/client", "intent"},
	"cmd/meshwright/cli":        {"cmd/meshwright/client", "cmd/meshwright/documents", "installer", "intent"},
	"cmd/meshwright/client":     {"access", "intent"},
	"cmd/meshwright/documents":  {"intent", "intentapi/emco", "intentapi/manifest"}, // files are read as the API reads bodies

	"raftstore/transport": {"intent", "logging"},
	"raftstore/archive":   {"intent", "raftstore/logstore"},
	"raftstore/logstore":  {"intent"},

	"snapshot/resource":       {"intent"},
	"snapshot/kubernetes":     {"intent", "snapshot/resource"},
	"snapshot/check":          {"intent", "snapshot/resource", "snapshot/kubernetes"},
	"snapshot/check/analysis": {"intent", "snapshot/check", "snapshot/resource"},
	"snapshot/ambient":        {"snapshot/kubernetes", "snapshot/resource"},
	"snapshot/generate":       {"snapshot/ambient", "intent", "snapshot/resource", "snapshot/kubernetes", "snapshot/check", "snapshot/check/analysis"},
	"snapshot/traffic":        {"intent", "snapshot/generate", "snapshot/resource"},
	"snapshot/fleettest":      {"intent"}, // tests of three packages need fleets

	"access/accesstest": {}, // tests of four packages need credentials
	"node/metricstest":  {}, // the server and the relay each have metrics
	"docs/doctest":      {}, // tests of two modules run the commands of the documentation
}

// soleImporters says which package alone, with the packages below it, may import a
// module.
var soleImporters = map[string]string{
	"github.com/hashicorp/raft": "raftstore",
	"go.etcd.io/bbolt":          "raftstore/logstore",
	"github.com/gin-gonic/gin":  "intentapi",
	"istio.io/istio/":           "snapshot/check",
}

// impurePackages lists packages that intent must not import: all members of a store compute the
// same result from the same command, whatever their environment.
var impurePackages = []string{"os", "math/rand", "math/rand/v2", "crypto/rand", "log", "log/slog", "net/http"}

// listedPackage is a package as go list prints it.
type listedPackage struct {
	ImportPath string
	Doc        string
	GoFiles    []string
	Imports    []string
	Error      *struct{ Err string }
}

// listPackages returns the packages of this module by their folders.
func listPackages(t *testing.T) map[string]listedPackage {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "list", "-e", "-json=ImportPath,Doc,GoFiles,Imports,Error", "./...")
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	packages := map[string]listedPackage{}
	for dec := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p listedPackage
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			return packages
		} else if err != nil {
			t.Fatal(err)
		}
		if p.ImportPath != module {
			packages[strings.TrimPrefix(p.ImportPath, module+"/")] = p
		}
	}
}

// TestImports checks which packages each package imports.
func TestImports(t *testing.T) {
	packages := listPackages(t)
	for name := range allowedImports {
		if _, exists := packages[name]; !exists {
			t.Errorf("package %s does not exist any more: remove it from allowedImports", name)
		}
	}
	for name, p := range packages {
		allowed, isKnown := allowedImports[name]
		if !isKnown {
			t.Errorf("package %s is new: add it to allowedImports, with the packages that it needs", name)
			continue
		}
		for _, path := range p.Imports {
			ours, isOurs := strings.CutPrefix(path, module+"/")
			if isIntent := strings.HasPrefix(ours, "intent/") && slices.Contains(allowed, "intent"); isOurs && !isIntent && !slices.Contains(allowed, ours) {
				t.Errorf("%s must not import %s: it may import %v", name, ours, allowed)
			}
			for prefix, sole := range soleImporters {
				if strings.HasPrefix(path+"/", strings.TrimSuffix(prefix, "/")+"/") && sole != name && !strings.HasPrefix(name, sole+"/") {
					t.Errorf("%s must not import %s: only %s may", name, path, sole)
				}
			}
			if name == "intent" && slices.Contains(impurePackages, path) {
				t.Errorf("%s must not import %s: its result must depend only on its input", name, path)
			}
		}
	}
}

// TestPackageComments checks that every package says what it is for.
func TestPackageComments(t *testing.T) {
	for name, p := range listPackages(t) {
		if p.Error != nil {
			t.Errorf("%s: %s", name, p.Error.Err)
		}
		if len(p.Doc) < 20 {
			t.Errorf("package %s has no comment: say what it is for, above a package clause", name)
		}
	}
}

// TestLinks checks that the Markdown files link only to files that exist. They may also
// name a Go file, by its path in the repository or in their own folder.
func TestLinks(t *testing.T) {
	var files []string
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "bin", "data", "node_modules"}, entry.Name()):
			return filepath.SkipDir
		case filepath.Ext(path) == ".md":
			files = append(files, path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	link, goFile := regexp.MustCompile(`\]\(([^)#:]+)(#[^)]*)?\)`), regexp.MustCompile("`([a-z/]+\\.go)`")
	exists := func(path string) bool { _, err := os.Stat(path); return err == nil }
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range link.FindAllStringSubmatch(string(text), -1) {
			if !exists(filepath.Join(filepath.Dir(file), m[1])) {
				t.Errorf("%s has a link to %s, which does not exist", file, m[1])
			}
		}
		for _, m := range goFile.FindAllStringSubmatch(string(text), -1) {
			if !exists(m[1]) && !exists(filepath.Join(filepath.Dir(file), m[1])) {
				t.Errorf("%s names %s, which does not exist", file, m[1])
			}
		}
	}
}
