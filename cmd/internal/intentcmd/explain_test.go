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

const emcoSectionHeader = `
## Fields for EMCO

The key ` + "`emco`" + ` holds what [EMCO's API](../integrations/emco.md#use-emcos-rest-paths) has stored and no other field can express, so that
an export loses nothing. You don't need these fields to write a document.
`

// entrySections maps each field that lists the entries of a service to the section that describes the entries.
var entrySections = map[string]string{
	"service.spec.clients":                   "Client",
	"service.spec.clients.allow":             "Rule",
	"service.spec.clients.deny":              "Rule",
	"service.spec.clients.emco.ignoredRules": "Rule",
	"service.spec.routes":                    "Route",
}

// TestFieldReference checks that the field reference matches the schema that `meshwright explain` uses.
func TestFieldReference(t *testing.T) {
	var index, sections, emco strings.Builder
	index.WriteString("| Kind | Description |\n|---|---|\n")

	for _, noun := range document.Nouns {
		kind, err := findField(noun.Singular)
		if err != nil {
			t.Fatal(err)
		}
		if noun.Kind.IsEntry() {
			fmt.Fprintf(&sections, "\n## %s\n\nAn entry in a [Service](#service), such as in `%s`.\n", entrySections["service."+kind.path], kind.path)
			writeFieldList(&sections, &emco, "service."+kind.path, noun.Singular, kind.schema)
			continue
		}
		metadata, spec := kind.schema.Properties["metadata"], kind.schema.Properties["spec"]
		fmt.Fprintf(&index, "| [%s](#%s) | %s |\n", kind.kind, noun.Singular, kind.schema.Description)
		fmt.Fprintf(&sections, "\n## %s\n\n%s\n", kind.kind, joinLines(spec.Description))
		writeFieldList(&sections, &emco, noun.Singular+".metadata", "metadata", metadata)
		writeFieldList(&sections, &emco, noun.Singular+".spec", "spec", spec)
	}
	golden.Check(t, repository.Path(t, "docs/reference/fields.md"), fieldReferenceHeader+index.String()+sections.String()+emcoSectionHeader+emco.String())
}

// writeFieldList writes a Markdown list item for each field of s, recursively. s is the schema of the field fullName, which
// the items call label. The fields below the key emco go to emco, and all others to w. A field that lists the entries of
// a service links to their section instead.
func writeFieldList(w, emco *strings.Builder, fullName, label string, s *openapi.Schema) {
	for _, p := range listProperties(s) {
		name := fullName + "." + p.name
		if p.name == "emco" {
			writeFieldList(emco, emco, name, name, p.schema)
			continue
		}

		fmt.Fprintf(w, "\n- **`%s.%s`** (`%s`", label, p.name, formatType(p.schema))
		if p.isRequired {
			w.WriteString(", required")
		}
		w.WriteString(")\n\n")

		description := joinLines(descriptionOf(p.schema))
		section, isEntryList := entrySections[name]
		if isEntryList {
			description += fmt.Sprintf("\n\nFor the fields of an entry, see [%s](#%s).", section, strings.ToLower(section))
		}
		printWrapped(w, strings.TrimSpace(description+"\n"+describeValues(p.schema)), "  ")
		if !isEntryList {
			writeFieldList(w, emco, name, label+"."+p.name, p.schema)
		}
	}
}
