package openapi

import (
	"bytes"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html/template"
	"path"
	"regexp"
	"slices"
	"strings"
)

//go:embed page.html
var pageTemplate string

//go:embed page.css
var pageStyle string

//go:embed page.js
var pageScript string

// PagePolicy is the page's Content-Security-Policy, which allows only the page's own inline style and script.
var PagePolicy = "default-src 'none'; style-src " + hashSource(pageStyle) + "; script-src " + hashSource(pageScript) +
	"; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// hashSource returns the Content-Security-Policy source that allows an inline element with the given content.
func hashSource(content string) string {
	sum := sha256.Sum256([]byte(content))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// Page returns the document as a web page. It loads nothing, and needs its script only for the search box.
func (d *Document) Page() ([]byte, error) { return d.page() }

func (d *Document) renderPage() ([]byte, error) {
	t, err := template.New("page").Funcs(template.FuncMap{
		"style":    func() template.CSS { return template.CSS(pageStyle) },
		"script":   func() template.JS { return template.JS(pageScript) },
		"name":     func(ref any) string { return path.Base(fmt.Sprint(ref)) },
		"upper":    strings.ToUpper,
		"text":     formatText,
		"line":     formatLine,
		"words":    joinWords,
		"contains": containsWord,
		"entries":  entriesOf,
		"split":    splitIntroduction,
	}).Parse(pageTemplate)
	if err != nil {
		return nil, fmt.Errorf("parse the template of the API's page: %w", err)
	}
	document, err := d.JSON()
	if err != nil {
		return nil, err
	}
	var tree map[string]any
	if err := json.Unmarshal(document, &tree); err != nil {
		return nil, err
	}
	var page bytes.Buffer
	if err := t.Execute(&page, tree); err != nil {
		return nil, fmt.Errorf("write the API's page: %w", err)
	}
	return page.Bytes(), nil
}

// description is the description of the whole API, in the two parts that the page shows separately.
type description struct{ Introduction, Conventions string }

// splitIntroduction splits the API's description after its first paragraph.
func splitIntroduction(text string) description {
	introduction, conventions, _ := strings.Cut(text, "\n\n")
	return description{introduction, conventions}
}

// joinWords lists the values of an array, or returns a single value.
func joinWords(value any) string {
	list, ok := value.([]any)
	if !ok {
		return fmt.Sprint(value)
	}
	return strings.Trim(strings.ReplaceAll(fmt.Sprint(list), " ", ", "), "[]")
}

func containsWord(list any, word string) bool {
	items, _ := list.([]any)
	return slices.Contains(items, any(word))
}

// entriesOf returns the schema of a map's values, or nil if schema does not describe a map.
func entriesOf(schema map[string]any) any {
	entries, _ := schema["additionalProperties"].(map[string]any)
	if len(entries) == 0 {
		return nil
	}
	return entries
}

// These are the only two Markdown constructs that the document uses.
var (
	codeMark = regexp.MustCompile("`([^`]+)`")
	boldMark = regexp.MustCompile(`\*\*([^*]+)\*\*`)
)

// formatText converts a description from the document to HTML paragraphs.
func formatText(text any) template.HTML {
	if text == nil {
		return ""
	}
	return "<p>" + template.HTML(strings.ReplaceAll(string(formatLine(text)), "\n\n", "</p>\n<p>")) + "</p>"
}

// formatLine converts a description from the document to inline HTML.
func formatLine(text any) template.HTML {
	s, _ := text.(string)
	s = template.HTMLEscapeString(strings.TrimSpace(s))
	return template.HTML(boldMark.ReplaceAllString(codeMark.ReplaceAllString(s, "<code>$1</code>"), "<b>$1</b>"))
}
