package intentcmd

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/intentapi/openapi"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/repository"
)

const fieldReferenceHeader = `<!-- Generated from the types in api/v1. To update this page, run: make generate -->
# Fields

This page describes every field of every kind of [document](documents.md). ` + "`meshwright explain`" + ` prints the same text.

`

// TestFieldReference checks that the field reference matches the schema that `meshwright explain` uses.
func TestFieldReference(t *testing.T) {
	var index, sections strings.Builder
	index.WriteString("| Kind | Description |\n|---|---|\n")

	for _, noun := range document.Nouns {
		kind, err := findField(noun.Singular)
		if err != nil {
			t.Fatal(err)
		}
		metadata, spec := kind.schema.Properties["metadata"], kind.schema.Properties["spec"]
		fmt.Fprintf(&index, "| [%s](#%s) | %s |\n", kind.kind, noun.Singular, kind.schema.Description)
		fmt.Fprintf(&sections, "\n## %s\n\n%s\n", kind.kind, joinLines(spec.Description))

		children := document.FormOf(noun.Kind).Children()
		writeFieldList(&sections, "metadata", metadata, nil)
		writeFieldList(&sections, "spec", spec, children)
	}
	golden.Check(t, repository.Path(t, "docs/reference/fields.md"), fieldReferenceHeader+index.String()+sections.String())
}

// writeFieldList writes a Markdown list item for each field below parent, recursively. A field that lists objects of
// one of the children's kinds links to that kind instead.
func writeFieldList(w *strings.Builder, parent string, s *openapi.Schema, children []*document.Form) {
	for _, p := range listProperties(s) {
		path := parent + "." + p.name
		fmt.Fprintf(w, "\n- **`%s`** (`%s`", path, formatType(p.schema))
		if p.isRequired {
			w.WriteString(", required")
		}
		w.WriteString(")\n\n")

		description := joinLines(descriptionOf(p.schema))
		child := slices.IndexFunc(children, func(f *document.Form) bool { return f.List == p.name })
		if child >= 0 {
			kind := children[child].Name
			description += fmt.Sprintf("\n\nEach entry has a `name` and the `spec` fields of [%s](#%s).", kind, strings.ToLower(kind))
		}
		printWrapped(w, strings.TrimSpace(description+"\n"+describeValues(p.schema)), "  ")
		if child < 0 {
			writeFieldList(w, path, p.schema, nil)
		}
	}
}
