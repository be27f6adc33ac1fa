//go:build !race

// The race detector would make this test take minutes, and it has only one goroutine.

package meshwright_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestPlatforms type-checks this module, its tests and all dependencies for other platforms. Type-checking
// takes seconds per platform, whereas compiling takes minutes. Assembler and linker errors are only found by
// `make release`.
func TestPlatforms(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-long runs this test")
	}
	for _, platform := range []string{"linux/arm64", "darwin/arm64", "windows/amd64"} {
		t.Run(platform, func(t *testing.T) {
			goos, goarch, _ := strings.Cut(platform, "/")
			checked := map[string]*types.Package{"unsafe": types.Unsafe}
			positions := token.NewFileSet()
			for _, p := range listSources(t, goos, goarch) {
				if checked[p.ImportPath] != nil || strings.HasSuffix(p.ImportPath, ".test") { // The main package of a test is generated.
					continue
				}
				config := types.Config{
					IgnoreFuncBodies: p.Standard,
					Sizes:            types.SizesFor("gc", goarch),
					Importer:         importer{p, checked},
					Error:            func(err error) { t.Error(err) },
				}
				path, _, _ := strings.Cut(p.ImportPath, " ") // The import path of a test variant is "path [path.test]".
				checked[p.ImportPath], _ = config.Check(path, positions, p.parse(t, positions), nil)
			}
		})
	}
}

// sourcePackage is a package with the files that one platform compiles.
type sourcePackage struct {
	ImportPath string
	Dir        string
	GoFiles    []string
	ImportMap  map[string]string
	Standard   bool
}

// listSources returns all packages that a platform needs, each one after its dependencies.
func listSources(t *testing.T, goos, goarch string) []sourcePackage {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "list", "-deps", "-test", "-json=ImportPath,Dir,GoFiles,ImportMap,Standard", "./...")
	cmd.Env = append(os.Environ(), "GOOS="+goos, "GOARCH="+goarch, "CGO_ENABLED=0")
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, &stderr)
	}
	var packages []sourcePackage
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var p sourcePackage
		if err := decoder.Decode(&p); err != nil {
			t.Fatal(err)
		}
		packages = append(packages, p)
	}
	return packages
}

func (p sourcePackage) parse(t *testing.T, positions *token.FileSet) []*ast.File {
	t.Helper()
	var files []*ast.File
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(positions, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	return files
}

// importer resolves the imports of one package among the packages that are already checked.
type importer struct {
	from    sourcePackage
	checked map[string]*types.Package
}

func (i importer) Import(path string) (*types.Package, error) {
	return i.checked[cmp.Or(i.from.ImportMap[path], path)], nil
}
