// These tests check the structure of the repository: which package may import which, and that the links in the
// documentation are valid.
package meshwright_test

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

const module = "github.com/meshwright/meshwright"

// folders maps each top-level folder to the folders that its packages may import. Imports point downward, from
// the command to the API.
var folders = map[string][]string{
	"cmd":       {"intentapi", "server", "raftstore", "clusters", "snapshot", "internal", "api", "deploy", "docs"},
	"intentapi": {"clusters", "snapshot", "internal", "api", "deploy"},
	"server":    {"clusters", "snapshot", "internal", "api"},
	"clusters":  {"snapshot", "internal", "api"},
	"snapshot":  {"internal", "api"},
	"raftstore": {"internal", "api"},
	"internal":  {"api"},
	"api":       {},
	"deploy":    {},
	"docs":      {},
}

// soleImporters maps a module to the only packages (including their subpackages) that may import it.
var soleImporters = map[string][]string{
	"github.com/hashicorp/raft":      {"raftstore"},
	"go.etcd.io/bbolt":               {"raftstore/internal/logstore"},
	"github.com/cenkalti/backoff":    {"internal/backoff"},
	"github.com/gin-gonic/gin":       {"intentapi"},
	"sigs.k8s.io/controller-runtime": {"cmd/meshwright-controller"},
	"istio.io/istio":                 {"snapshot/check", "snapshot/review/analysis"},
}

// purePackages and their subpackages must compute the same result from the same input on every node, regardless
// of the environment. They must not import impurePackages.
var (
	purePackages   = []string{"api/intent", "api/document", "internal/state", "internal/topology", "internal/rules", "internal/timeline", "snapshot/plan", "snapshot/generate", "snapshot/affected", "snapshot/diff", "snapshot/review/admission", "snapshot/review/lint", "snapshot/review/protection", "clusters/health"}
	impurePackages = []string{"os", "math/rand", "math/rand/v2", "crypto/rand", "log", "log/slog", "net/http"}
)

// forbiddenImports keeps the plan as the boundary between intents and generated objects: the plan must not use
// Istio or Kubernetes types, and renderers must not read the store.
var forbiddenImports = map[string][]string{
	"snapshot/plan":             {"istio.io", "k8s.io", "sigs.k8s.io", "google.golang.org/protobuf", module + "/snapshot/resource"},
	"snapshot/generate":         {module + "/internal/state", module + "/internal/topology"},
	"snapshot/kubernetes":       {module + "/internal/state", module + "/internal/topology"},
	"snapshot/internal/ambient": {module + "/internal/state", module + "/internal/topology"},
}

// reviewLayers orders the packages under snapshot/review that judge calls, from the bottom up. Each may import only those before it.
var reviewLayers = []string{"admit", "internal/clusterclass", "internal/applied", "wording", "traffic", "effect", "guard", "why"}

// listedPackage is a package as go list prints it.
type listedPackage struct {
	ImportPath string
	Doc        string
	GoFiles    []string
	Imports    []string
	Deps       []string // also the indirect imports
	Error      *struct{ Err string }
}

// listPackages returns the packages of this module, keyed by folder.
func listPackages(t *testing.T) map[string]listedPackage {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "list", "-e", "-json=ImportPath,Doc,GoFiles,Imports,Deps,Error", "./...")
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	packages := map[string]listedPackage{}
	for dec := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p listedPackage
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			if len(packages) == 0 {
				t.Fatal("found no packages")
			}
			return packages
		} else if err != nil {
			t.Fatal(err)
		}
		if p.ImportPath != module {
			packages[strings.TrimPrefix(p.ImportPath, module+"/")] = p
		}
	}
}

// isWithin reports whether path is folder or is below folder.
func isWithin(path, folder string) bool { return strings.HasPrefix(path+"/", folder+"/") }

func isWithinAny(path string, folders []string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return isWithin(path, folder) })
}

// TestImports checks the import rules in folders, soleImporters and purePackages.
func TestImports(t *testing.T) {
	for name, p := range listPackages(t) {
		folder, _, _ := strings.Cut(name, "/")
		allowed, isKnown := folders[folder]
		if !isKnown {
			t.Errorf("%s is in a new top-level folder: move it into one of %v", name, slices.Sorted(maps.Keys(folders)))
			continue
		}
		isPure := isWithinAny(name, purePackages)
		for _, path := range p.Imports {
			ours, isOurs := strings.CutPrefix(path, module+"/")
			if other, _, _ := strings.Cut(ours, "/"); isOurs && other != folder && !slices.Contains(allowed, other) {
				t.Errorf("%s must not import %s: the packages in %s may import those in %v", name, ours, folder, allowed)
			}
			for prefix, sole := range soleImporters {
				if isWithin(path, prefix) && !isWithinAny(name, sole) {
					t.Errorf("%s must not import %s: only %s may", name, path, sole)
				}
			}
			if isWithinAny(path, forbiddenImports[name]) {
				t.Errorf("%s must not import %s: plans are plain data, and renderers read only plans", name, path)
			}
			if isPure && slices.Contains(impurePackages, path) {
				t.Errorf("%s must not import %s: its result must depend only on its input", name, path)
			}
		}
	}
}

// TestHubDoesNotImportAgent checks that the code that runs at the edge is used only by the commands that run there, or
// that read a cluster with a kubeconfig.
func TestHubDoesNotImportAgent(t *testing.T) {
	for name, p := range listPackages(t) {
		if name == "cmd/meshwright" || isWithinAny(name, []string{"server/agent", "cmd/internal"}) {
			continue
		}
		if i := slices.IndexFunc(p.Deps, func(path string) bool { return isWithin(path, module+"/server/agent") }); i >= 0 {
			t.Errorf("%s must not depend on %s: move what the hub and the agent share out of server/agent", name, p.Deps[i])
		}
	}
}

// TestEngineImportsNoReviewer checks that the code that stores, generates and delivers configuration can be understood without
// the code that explains and judges it.
func TestEngineImportsNoReviewer(t *testing.T) {
	reviewers := []string{"snapshot/review", "clusters/health", "clusters/delivery", "clusters/controllers", "intentapi"}
	engine := []string{"raftstore", "internal/rules", "internal/state", "internal/topology", "snapshot", "server"}
	for name, p := range listPackages(t) {
		if !isWithinAny(name, engine) || isWithinAny(name, reviewers) {
			continue
		}
		for _, path := range p.Deps {
			if ours, isOurs := strings.CutPrefix(path, module+"/"); isOurs && isWithinAny(ours, reviewers) {
				t.Errorf("%s must not depend on %s, not even indirectly: pass in what it needs through its configuration", name, ours)
			}
		}
	}
}

// TestReviewLayers checks the order in reviewLayers, and that the model of a pod's policies reads no State.
func TestReviewLayers(t *testing.T) {
	const review = "snapshot/review/"
	packages := listPackages(t)
	for i, name := range reviewLayers {
		p, exists := packages[review+name]
		if !exists {
			t.Errorf("package %s not found", review+name)
		}
		for _, higher := range reviewLayers[i+1:] {
			if slices.Contains(p.Deps, module+"/"+review+higher) {
				t.Errorf("%s must not depend on %s: move what both need into the lower package", name, higher)
			}
		}
	}
	if slices.Contains(packages[review+"admit"].Imports, module+"/internal/state") {
		t.Error("admit must not import internal/state: it judges generated objects, and not documents")
	}
}

// TestStoreKnowsNoRules checks that replaying a log can't depend on the rules of a release, even indirectly.
func TestStoreKnowsNoRules(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "./raftstore/...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	if slices.Contains(strings.Fields(string(out)), module+"/internal/rules") {
		t.Error("raftstore must not depend on internal/rules: see docs/design/write-path.md")
	}
}

// TestPackageComments checks that every package states its purpose.
func TestPackageComments(t *testing.T) {
	for name, p := range listPackages(t) {
		if p.Error != nil {
			t.Errorf("%s: %s", name, p.Error.Err)
		}
		if len(p.Doc) < 20 {
			t.Errorf("package %s has no comment: state its purpose above a package clause", name)
		}
	}
}

// TestLinks checks that the Markdown files link only to files and headings that exist. Go files that they
// mention must also exist, relative to either the repository root or the Markdown file's folder.
func TestLinks(t *testing.T) {
	link, goFile := regexp.MustCompile(`\]\(([^)#:]*)(?:#([^)]*))?\)`), regexp.MustCompile("`([a-z/]+\\.go)`")
	var links, goFiles int
	for _, file := range listFiles(t, ".md") {
		text := testfile.Read(t, file)
		// A list type in a code span, such as `[](string or object)`, is not a link.
		for _, m := range link.FindAllStringSubmatch(strings.ReplaceAll(text, "`[](", "`("), -1) {
			links++
			target := file
			if m[1] != "" {
				target = filepath.Join(filepath.Dir(file), m[1])
			}
			checkReference(t, file, target, m[2])
		}
		for _, m := range goFile.FindAllStringSubmatch(text, -1) {
			goFiles++
			if !exists(m[1]) && !exists(filepath.Join(filepath.Dir(file), m[1])) {
				t.Errorf("%s names %s, which does not exist", file, m[1])
			}
		}
	}
	if links == 0 || goFiles == 0 {
		t.Errorf("found %d links and %d names of Go files", links, goFiles)
	}
}

// TestPagesThatTheCodeNames checks that the documentation pages referenced by messages, comments, charts and
// alerts exist.
func TestPagesThatTheCodeNames(t *testing.T) {
	page := regexp.MustCompile(`\b(docs/[a-z/-]+\.md)(?:#([a-z0-9-]+))?`)
	references := 0
	for _, file := range listFiles(t, ".go", ".html", ".js", ".json", ".service", ".sh", ".tpl", ".txt", ".yaml") {
		for _, m := range page.FindAllStringSubmatch(testfile.Read(t, file), -1) {
			references++
			checkReference(t, file, m[1], m[2])
		}
	}
	if references == 0 {
		t.Error("found no references to pages")
	}
}

// TestDocsIndex checks that docs/README.md links to every page, and the index of the design notes to every note.
func TestDocsIndex(t *testing.T) {
	index := testfile.Read(t, "docs/README.md") + strings.ReplaceAll(testfile.Read(t, "docs/design/README.md"), "](", "](design/")
	for _, file := range listFiles(t, ".md") {
		if page, ok := strings.CutPrefix(filepath.ToSlash(file), "docs/"); ok && page != "README.md" && !strings.Contains(index, "]("+page+")") {
			t.Errorf("docs/README.md has no link to %s", page)
		}
	}
}

// The most words that the handwritten pages for users may have, in all and in the first month. A commit that adds a
// feature may raise these numbers, and says why.
const (
	maxManualWords     = 93_500
	maxFirstMonthWords = 11_200
)

// TestManualIsShort counts the words as wc does, so the examples count too.
func TestManualIsShort(t *testing.T) {
	uncounted := []string{"commands.md", "fields.md", "metrics.md", "warnings.md"} // lists for look-up
	_, index, _ := strings.Cut(testfile.Read(t, "docs/README.md"), "\n## Your first month\n")
	firstMonth, _, _ := strings.Cut(index, "\n## ")

	var all, inFirstMonth int
	for _, file := range listFiles(t, ".md") {
		page, isInDocs := strings.CutPrefix(filepath.ToSlash(file), "docs/")
		if !isInDocs || strings.HasPrefix(page, "design/") || slices.Contains(uncounted, filepath.Base(file)) {
			continue
		}
		words := len(strings.Fields(testfile.Read(t, file)))
		all += words
		if strings.Contains(firstMonth, "]("+page+")") {
			inFirstMonth += words
		}
	}
	if all > maxManualWords || inFirstMonth > maxFirstMonthWords || inFirstMonth == 0 {
		t.Errorf("the manual has %d words, and its first month %d, but the limits are %d and %d: cut what an error, a dry run or doctor says",
			all, inFirstMonth, maxManualWords, maxFirstMonthWords)
	}
}

// TestConflictsRecordTheirMentions checks that the packages that detect conflicts name objects with
// document.Mention. Otherwise, a message that names an object would not be hidden from tenants of other
// projects.
func TestConflictsRecordTheirMentions(t *testing.T) {
	plainName := regexp.MustCompile(`document\.(Full|Qualified)?Name\(|Errorf\(.*\.Error\(\)`)
	packages := listPackages(t)
	for _, folder := range []string{"internal/rules", "internal/state", "internal/topology"} {
		if len(packages[folder].GoFiles) == 0 {
			t.Errorf("found no files in %s", folder)
		}
		for _, name := range packages[folder].GoFiles {
			if file := filepath.Join(folder, name); plainName.MatchString(testfile.Read(t, file)) {
				t.Errorf("%s names an object without document.Mention, or formats the text of an error instead of the error", file)
			}
		}
	}
}

// TestTextIsReadInOneWay checks that a new reader of users' files decodes them with internal/textfile.
func TestTextIsReadInOneWay(t *testing.T) {
	readsBytes := regexp.MustCompile(`\b(os\.ReadFile|os\.Open|tls\.LoadX509KeyPair)\b`)
	exceptions := []string{
		"internal/textfile", "internal/testing", "deploy/pack",
		// binary or signed files
		"cmd/internal/admincmd/restore.go", "cmd/internal/clustercmd/bundledirectory.go", "cmd/internal/clustercmd/bundleverify.go",
		// the data directories
		"internal/atomicfile", "raftstore/archive/snapshotstore.go", "raftstore/lastbackup.go", "server/agent/storage.go",
		// These pass what they read to textfile.
		"cmd/internal/cli/directory.go", "cmd/internal/input/input.go", "cmd/internal/intentcmd/init.go", "internal/access/issuerkeys.go",
	}
	for folder, p := range listPackages(t) {
		for _, name := range p.GoFiles {
			file := folder + "/" + name
			if call := readsBytes.FindString(testfile.Read(t, file)); call != "" && !isWithinAny(file, exceptions) {
				t.Errorf("%s calls %s: use textfile.Read for a user's text file, or add an exception to this test", file, call)
			}
		}
	}
}

// TestPagesHaveNoRESTPaths checks that only the pages about the REST API contain REST paths. Users should not
// need to know the storage layout for everyday tasks.
func TestPagesHaveNoRESTPaths(t *testing.T) {
	pages := testfile.Glob(t, "docs/*/*.md")
	apiPages := []string{"docs/reference/rest.md", "docs/design/documents.md", "docs/integrations/emco.md"}
	restPath := regexp.MustCompile(`.*(/v2/|anchor:|composite-apps/).*`)
	for _, page := range pages {
		if line := restPath.FindString(testfile.Read(t, page)); line != "" && !slices.Contains(apiPages, page) {
			t.Errorf("%s has a REST path: use a kind and a name, or move it to docs/reference/rest.md:\n%s", page, line)
		}
	}
}

var (
	fencedBlock = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	heading     = regexp.MustCompile(`(?m)^#+ (.*)$`)
	punctuation = regexp.MustCompile(`[^a-z0-9 _-]`)
)

// checkReference checks that target exists and, if anchor is not empty, that it has a heading with that anchor.
func checkReference(t *testing.T, file, target, anchor string) {
	t.Helper()
	if !exists(target) {
		t.Errorf("%s refers to %s, which does not exist", file, target)
		return
	}
	if anchor == "" {
		return
	}
	for _, m := range heading.FindAllStringSubmatch(fencedBlock.ReplaceAllString(testfile.Read(t, target), ""), -1) {
		if strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-") == anchor {
			return
		}
	}
	t.Errorf("%s refers to #%s, but %s has no such heading", file, anchor, target)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// listFiles returns the files of the repository that have one of the extensions.
func listFiles(t *testing.T, extensions ...string) []string {
	t.Helper()
	var files []string
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "bin", "data", "node_modules"}, entry.Name()):
			return filepath.SkipDir
		case !entry.IsDir() && slices.Contains(extensions, filepath.Ext(path)):
			files = append(files, path)
		}
		return nil
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d files with the extensions %v: %v", len(files), extensions, err)
	}
	return files
}

// TestModulesShareVersions checks that the system tests and the benchmarks use the product's versions
// of its dependencies. Otherwise they would test other code, and compile all of it again.
func TestModulesShareVersions(t *testing.T) {
	requirements := func(file string) map[string]string {
		versions := map[string]string{}
		for _, match := range testfile.FindAll(t, `(?m)^\t(\S+) (v\S+)`, testfile.Read(t, file)) {
			versions[match[1]] = match[2]
		}
		return versions
	}
	product := requirements("go.mod")
	for _, file := range []string{"test/go.mod", "test/bench/go.mod"} {
		for dependency, version := range requirements(file) {
			if want, ok := product[dependency]; ok && version != want {
				t.Errorf("%s has %s %s, but go.mod has %s", file, dependency, version, want)
			}
		}
	}
}

// TestClientIsLight checks that an installer that uses the Go client doesn't link the hub's telemetry and authentication.
func TestClientIsLight(t *testing.T) {
	heavy := []string{"github.com/prometheus", "go.opentelemetry.io", "github.com/spiffe", "istio.io"}
	for _, path := range listPackages(t)["intentapi/client"].Deps {
		if isWithinAny(path, heavy) {
			t.Errorf("intentapi/client must not depend on %s", path)
		}
	}
}
