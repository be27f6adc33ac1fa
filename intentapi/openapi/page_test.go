package openapi

import (
	"regexp"
	"strings"
	"testing"
)

// TestPage checks that the page lists every operation and schema, has no broken links, and loads no external
// resources.
func TestPage(t *testing.T) {
	document, err := Load()
	if err != nil {
		t.Fatal(err)
	}
	text, err := document.Page()
	if err != nil {
		t.Fatal(err)
	}
	page := string(text)
	ids := map[string]bool{}
	for _, found := range regexp.MustCompile(` id="([^"]+)"`).FindAllStringSubmatch(page, -1) {
		if ids[found[1]] {
			t.Errorf("two elements have the id %s", found[1])
		}
		ids[found[1]] = true
	}
	for _, found := range regexp.MustCompile(`href="([^"]*)"`).FindAllStringSubmatch(page, -1) {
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
	for _, unwanted := range []string{"<script", "src=", "url(", "style=", "ZgotmplZ", "%!", "&lt;nil&gt;", "<no value>", "map["} {
		if i := strings.Index(page, unwanted); i >= 0 {
			t.Errorf("the page has %q: %s", unwanted, page[max(0, i-100):i+100])
		}
	}
	if !strings.Contains(page, "<style>"+pageStyle+"</style>") {
		t.Error("the policy forbids the style, because it is not written as it is")
	}
}
