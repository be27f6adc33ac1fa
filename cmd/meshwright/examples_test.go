package main

import (
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// exampleFindings lists the expected warnings and errors of the examples in each file, by a part of their text.
var exampleFindings = map[string][]string{
	// EMCO's format has no service accounts, and the file shows a skipped document.
	"deploy/example/emco.yaml": {"[ClientIdentifiedByNamespace ", "[DocumentSkipped "},

	// These pages show a mistake, and the warning or error that it causes.
	"docs/reference/intents.md":   {"[IstioAnalysisError istioresource/shop/prod/ratings]"},
	"docs/tasks/expose.md":        {"[OutsideCallersUnrestricted service/shop/prod/catalog]"},
	"docs/tasks/projects.md":      {"[GrantExceeded group/games/prod]"},
	"docs/tasks/pull-requests.md": {"[AppNotPlaced client/shop/prod/cart/fronted]", "[ClientIdentifiedByNamespace client/shop/staging/cart/kiosk]"},
	"docs/tasks/light-shop.md": {
		"these apps need sidecars",
		"cluster dc not found in the files", // a hidden command creates the cluster
	},

	// A hidden command removes the old service from fleet.yaml.
	"docs/tasks/move.md": {"is claimed by service shop/prod/catalog"},
}

// exampleRE matches the parts of a page that affect which documents are stored: a YAML block, the name of an example
// file, and the start of a new session.
var exampleRE = regexp.MustCompile("(?ms)^( *)```yaml\n(.*?)^ *```$|(deploy/example/[a-z]+\\.yaml)|<!-- new session -->")

// TestExamplesAreStrictlyValid runs validate --strict on each YAML block with Meshwright's documents. A document causes
// few warnings without its group and clusters, so a block is also validated together with the page's earlier documents.
func TestExamplesAreStrictlyValid(t *testing.T) {
	t.Parallel()
	root := os.DirFS(repository.Path(t, ""))
	pages, _ := fs.Glob(root, "docs/*/*.md")
	files, _ := fs.Glob(root, "deploy/example/*.yaml")
	if len(pages) == 0 || len(files) == 0 {
		t.Fatalf("found %d pages and %d example files", len(pages), len(files))
	}
	read := func(file string) string { return testfile.Read(t, repository.Path(t, file)) }

	got := map[string][]string{}
	for _, file := range files {
		got[file] = strictFindings(t, read(file))
	}
	for _, page := range append(pages, "README.md") {
		stored := map[documentID]string{}
		for _, match := range exampleRE.FindAllStringSubmatch(read(page), -1) {
			indent, block, file := match[1], match[2], match[3]
			switch {
			case file != "":
				maps.Copy(stored, splitDocuments(read(file)))
			case block == "":
				clear(stored)
			default:
				shown := splitDocuments(strings.ReplaceAll("\n"+block, "\n"+indent, "\n"))
				if len(shown) > 0 {
					maps.Copy(stored, shown)
					got[page] = slices.Concat(got[page], strictFindings(t, joinDocuments(shown)), strictFindings(t, joinDocuments(stored)))
				}
			}
		}
	}

	for file, expected := range exampleFindings {
		for _, text := range expected {
			count := len(got[file])
			got[file] = slices.DeleteFunc(got[file], func(finding string) bool { return strings.Contains(finding, text) })
			if len(got[file]) == count {
				t.Errorf("%s does not cause %q: remove it from exampleFindings", file, text)
			}
		}
	}
	for file, findings := range got {
		for _, finding := range findings {
			t.Errorf("%s: %s: correct the example or the warning, or list it in exampleFindings with a reason", file, finding)
		}
	}
}

// documentID identifies the object that a document describes.
type documentID struct {
	Kind     string
	Metadata struct{ Name, Project, Group string }
}

// splitDocuments returns Meshwright's documents in text. It skips IntentSets, which are Kubernetes objects.
func splitDocuments(text string) map[documentID]string {
	documents := map[documentID]string{}
	for document := range strings.SplitSeq(text, "\n---\n") {
		if !strings.Contains(document, "apiVersion: meshwright.io/v1") || strings.Contains(document, "kind: IntentSet") {
			continue
		}
		var id documentID
		_ = yaml.Unmarshal([]byte(document), &id) // validate reports the error
		documents[id] = document
	}
	return documents
}

func joinDocuments(documents map[documentID]string) string {
	return strings.Join(slices.Sorted(maps.Values(documents)), "\n---\n")
}

// strictFindings returns the errors of validate --strict.
func strictFindings(t *testing.T, documents string) (findings []string) {
	t.Helper()
	got := meshwright(documents, nil, "validate", "--strict", "-f", "-")
	for line := range strings.SplitSeq(got.Stdout, "\n") {
		if finding, isError := strings.CutPrefix(line, "error: "); isError {
			findings = append(findings, finding)
		}
	}
	if got.Code != cli.ExitOK && len(findings) == 0 {
		t.Fatalf("validate failed without a finding: %+v", got)
	}
	return findings
}
