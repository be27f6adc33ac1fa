package main

import (
	"html"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestDocs runs the commands on each documentation page. Package doctest describes how to write a page.
func TestDocs(t *testing.T) {
	root := os.DirFS(repository.Path(t, ""))
	files, err := fs.Glob(root, "docs/*/*.md")
	if len(files) == 0 {
		t.Fatalf("found no pages: %v", err)
	}
	tests := readFiles(t, func(file string) bool { return strings.HasSuffix(file, "_test.go") })
	for _, file := range append(files, "README.md") {
		name := strings.TrimSuffix(path.Base(file), ".md")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			page := doctest.ReadPage(t, file)
			if len(page.Blocks) == 0 && strings.Contains(testfile.Read(t, repository.Path(t, file)), "```console") {
				t.Fatal("found none of the page's blocks")
			}
			for _, b := range page.Blocks {
				runsBlock := func(f textFile) bool {
					namesPage := strings.Contains(f.text, strconv.Quote(file))
					return namesPage && strings.Contains(f.text, "\nfunc "+b.RunBy+"(t *testing.T)") && strings.Contains(f.text, "doctest.Blocks(")
				}
				if b.RunBy != "" && !slices.ContainsFunc(tests, runsBlock) {
					t.Errorf("%s is marked as run by %s, but no file declares this test and calls doctest.Blocks for this page", b, b.RunBy)
				}
				if b.NotRun != "" && !strings.Contains(b.NotRun, "systemd") && !strings.Contains(b.NotRun, "registry") {
					t.Errorf("%s is marked as not run, but needs neither systemd nor a registry: run it in a system test, and mark it with <!-- run by: TestName -->", b)
				}
			}
			page.Run(t, *golden.Update)
		})
	}
}

// TestProtectedPipeline runs the script of docs/tasks/pull-requests.md with `until`, a protected namespace, a paused rollout and an abort.
func TestProtectedPipeline(t *testing.T) {
	t.Parallel()
	doctest.ReadPage(t, "cmd/meshwright/testdata/protected-pipeline.md").Run(t, *golden.Update)
}

// textFile is a file of the repository.
type textFile struct{ path, text string }

// readFiles reads the repository's files for which isSelected returns true. It skips the folders that contain
// test data, build output and installed packages.
func readFiles(t *testing.T, isSelected func(file string) bool) []textFile {
	t.Helper()
	root := os.DirFS(repository.Path(t, ""))
	var files []textFile
	err := fs.WalkDir(root, ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "bin", "data", "node_modules", "testdata"}, entry.Name()):
			return fs.SkipDir
		case entry.IsDir() || !isSelected(file):
			return nil
		}
		text, err := fs.ReadFile(root, file)
		files = append(files, textFile{file, string(text)})
		return err
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("read %d files: %v", len(files), err)
	}
	return files
}

// TestExampleStopsOnSIGTERM sends SIGTERM to every process of `make run` at once, as timeout and editors do.
func TestExampleStopsOnSIGTERM(t *testing.T) {
	t.Parallel()
	shell := doctest.NewPageSession(t)
	shell.Exec(t, "set -m") // gives the example its own process group
	shell.Exec(t, "make run")
	shell.Exec(t, "set +m")

	// A suspended agent is still running when the example starts to stop it.
	shell.Exec(t, "agent=$(cat data/example/shop-1.pid) && kill -STOP $agent && kill -TERM -- -$!")
	shell.Exec(t, "until ! meshwright status >/dev/null 2>&1; do :; done; kill -CONT $agent")
	shell.Exec(t, "wait $!")
}

// TestAPIPage runs the commands with which the page /docs opens.
func TestAPIPage(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("the commands need curl")
	}
	shell := doctest.NewPageSession(t)
	shell.Exec(t, "meshwright server")
	page := shell.Exec(t, "hub=$MESHWRIGHT_SERVER; curl -s $hub/docs")
	commands := regexp.MustCompile(`(?s)<pre tabindex="0">(.*?)</pre>`).FindAllStringSubmatch(page, -1)
	for i, want := range []string{`/services/catalog","effect":"created"`, `"reason":"NeverSeen"`, "kind: AuthorizationPolicy"} {
		if got := shell.Exec(t, html.UnescapeString(commands[i][1])); !strings.Contains(got, want) {
			t.Errorf("%s prints %s, want %s", commands[i][1], got, want)
		}
	}
}
