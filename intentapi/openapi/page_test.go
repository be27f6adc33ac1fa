package openapi

import (
	"crypto/sha256"
	"encoding/base64"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/testfile"
)

func loadPage(t *testing.T) (*Document, string) {
	t.Helper()
	document, err := Load()
	if err != nil {
		t.Fatal(err)
	}
	page, err := document.Page()
	if err != nil {
		t.Fatal(err)
	}
	return document, string(page)
}

// findAll returns the first group of each match of pattern.
func findAll(pattern, text string) []string {
	var groups []string
	for _, found := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		groups = append(groups, found[1])
	}
	return groups
}

// TestPage checks that the page lists every operation and schema, has no broken links, and loads no external
// resources.
func TestPage(t *testing.T) {
	document, page := loadPage(t)
	ids := map[string]bool{}
	for _, found := range testfile.FindAll(t, ` id="([^"]+)"`, page) {
		if ids[found[1]] {
			t.Errorf("two elements have the id %s", found[1])
		}
		ids[found[1]] = true
	}
	for _, found := range testfile.FindAll(t, `href="([^"]*)"`, page) {
		target, isLocal := strings.CutPrefix(found[1], "#")
		if isLocal && !ids[target] || !isLocal && !strings.HasPrefix(target, "openapi.") {
			t.Errorf("a link leads to %s", found[1])
		}
	}
	for name := range document.schemas {
		if !ids[name] {
			t.Errorf("the page lacks the schema %s", name)
		}
	}
	for operation := range document.operations {
		method, path, _ := strings.Cut(operation, " ")
		if !strings.Contains(page, method+"</b> <code>"+path+"</code>") {
			t.Errorf("the page lacks %s", operation)
		}
	}
	for _, unwanted := range []string{"src=", "url(", "style=", "ZgotmplZ", "%!", "&lt;nil&gt;", "<no value>", "map["} {
		if i := strings.Index(page, unwanted); i >= 0 {
			t.Errorf("the page has %q: %s", unwanted, page[max(0, i-100):i+100])
		}
	}
}

// TestPagePolicy checks that the policy allows the style and the script as they are rendered, and nothing else.
func TestPagePolicy(t *testing.T) {
	_, page := loadPage(t)
	want := "default-src 'none'; "
	for _, element := range []string{"style", "script"} {
		contents := findAll("(?s)<"+element+">(.*?)</"+element+">", page)
		if len(contents) != 1 {
			t.Fatalf("the page has %d %s elements, want 1", len(contents), element)
		}
		sum := sha256.Sum256([]byte(contents[0]))
		want += element + "-src 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'; "
	}
	want += "base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
	if PagePolicy != want {
		t.Errorf("the policy is %q, want %q", PagePolicy, want)
	}
}

// TestPageOrder checks that the page starts with documents, and mentions EMCO's paths only after all other paths.
func TestPageOrder(t *testing.T) {
	_, page := loadPage(t)
	beforeEMCO, fromEMCO, found := strings.Cut(page, `<h2 id="tag-emco">EMCO compatibility</h2>`)
	if !found {
		t.Fatal("the page lacks the EMCO section")
	}

	tags := findAll(`<h2 id="tag-(\w+)"`, beforeEMCO)
	if want := []string{"documents", "status", "traffic", "history", "rollouts"}; !slices.Equal(tags[:len(want)], want) {
		t.Errorf("the sections are %q, want %q first", tags, want)
	}
	if later := findAll(`<h2 id="tag-(\w+)"`, fromEMCO); len(later) > 0 {
		t.Errorf("the sections %q follow the EMCO section", later)
	}

	paths := findAll(`</b> <code>(/[^<]*)</code>`, beforeEMCO)
	if want := []string{"/v2/apply", "/v2/clusters", "/v2/clusters/{cluster}"}; !slices.Equal(paths[:len(want)], want) {
		t.Errorf("the first paths are %q, want %q", paths[:len(want)], want)
	}
	if words := findAll(`(composite-apps|[a-z-]+-intents|kv-pairs|/v2/transactions)`, beforeEMCO); len(words) > 0 {
		t.Errorf("the page mentions %q before the EMCO section", words)
	}

	if words := len(strings.Fields(findAll(`(?s)</h1>(.*?)<h2`, page)[0])); words > 100 {
		t.Errorf("the introduction has %d words, want at most 100", words)
	}
}

// TestPageSearch checks that the page has the elements that page.js needs.
func TestPageSearch(t *testing.T) {
	document, page := loadPage(t)
	for _, match := range testfile.FindAll(t, `getElementById\("(\w+)"\)`, pageScript) {
		id := match[1]
		if !strings.Contains(page, ` id="`+id+`"`) {
			t.Errorf("the page lacks the element %s", id)
		}
	}
	if got, want := strings.Count(page, `<details class="entry"`), len(document.operations); got != want {
		t.Errorf("the search covers %d operations, want %d", got, want)
	}
	schemas := findAll(`<div class="entry">\s*<h3 id="(\w+)"`, page)
	for name := range document.schemas {
		if !slices.Contains(schemas, name) {
			t.Errorf("the search does not cover the schema %s", name)
		}
	}
}
