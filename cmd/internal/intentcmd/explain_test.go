package intentcmd

import (
	"fmt"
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
		if noun.Kind.IsEntry() {
			list := kind.path[strings.LastIndexByte(kind.path, '.')+1:]
			fmt.Fprintf(&sections, "\n## %s\n\nAn entry in a [Service](#service)'s `%s`.\n", noun.Kind, kind.path)
			writeFieldList(&sections, "service."+kind.path, list+"[]", kind.schema)
			continue
		}
		metadata, spec := kind.schema.Properties["metadata"], kind.schema.Properties["spec"]
		fmt.Fprintf(&index, "| [%s](#%s) | %s |\n", kind.kind, noun.Singular, kind.schema.Description)
		fmt.Fprintf(&sections, "\n## %s\n\n%s\n", kind.kind, joinLines(spec.Description))
		writeFieldList(&sections, noun.Singular+".metadata", "metadata", metadata)
		writeFieldList(&sections, noun.Singular+".spec", "spec", spec)
	}
	golden.Check(t, repository.Path(t, "docs/reference/fields.md"), fieldReferenceHeader+index.String()+sections.String())
}

// writeFieldList writes a Markdown list item for each field of s, recursively. s is the schema of the field fullName, which
// the items call label. A field that lists the entries of a service links to their section instead.
func writeFieldList(w *strings.Builder, fullName, label string, s *openapi.Schema) {
	for _, p := range listProperties(s) {
		fmt.Fprintf(w, "\n- **`%s.%s`** (`%s`", label, p.name, formatType(p.schema))
		if p.isRequired {
			w.WriteString(", required")
		}
		w.WriteString(")\n\n")

		description, isEntryList := joinLines(descriptionOf(p.schema)), false
		for kind, field := range entryFields {
			if field == fullName+"."+p.name {
				description += fmt.Sprintf("\n\nFor the fields of an entry, see [%s](#%s).", kind, strings.ToLower(string(kind)))
				isEntryList = true
			}
		}
		printWrapped(w, strings.TrimSpace(description+"\n"+describeValues(p.schema)), "  ")
		if !isEntryList {
			writeFieldList(w, fullName+"."+p.name, label+"."+p.name, p.schema)
		}
	}
}
