package openapi

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"path"
	"strings"
	"text/template"

	"go.yaml.in/yaml/v3"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/intentapi/emco/paths"
)

// The sources of the document.
var (
	//go:embed paths.yaml.tmpl
	pathsTemplate string
	//go:embed openapi.yaml
	baseYAML string
	//go:embed documents.yaml
	documentsYAML string
	//go:embed responses.yaml
	responsesYAML string
)

// generatedPlaceholder is the line of openapi.yaml that the generated schemas replace.
const generatedPlaceholder = "    # The schemas in documents.yaml and responses.yaml are inserted here.\n"

// indentSchemas indents YAML to the level of the entries in components/schemas.
func indentSchemas(text string) string {
	var indented strings.Builder
	for line := range strings.Lines(text) {
		indented.WriteString("    " + line)
	}
	return indented.String()
}

// expandSources returns the document as YAML, without the derived schemas.
func expandSources() ([]byte, error) {
	t, err := template.New("paths.yaml.tmpl").Funcs(template.FuncMap{
		"parameters": formatParameters,
		"headers":    formatHeaders,
		"problems":   formatProblems,
		"rolesOf":    func(kind string) intent.KindRoles { return intent.Kind(kind).Roles() },
		"kind":       func(name string) intent.Kind { return intent.Kind(name) },
		"nouns":      func() []document.Noun { return document.Nouns },
		"roles":      formatRoles,
		"dir":        path.Dir,
		"table":      parseTable,
	}).Parse(pathsTemplate + paths.Template)
	if err != nil {
		return nil, err
	}
	_, base, _ := strings.Cut(baseYAML, "\n") // the first line of each file is a comment for editors
	_, documents, _ := strings.Cut(documentsYAML, "\n")
	_, responses, _ := strings.Cut(responsesYAML, "\n")
	out := bytes.NewBufferString(strings.Replace(base, generatedPlaceholder, indentSchemas(documents+responses), 1))
	err = t.Execute(out, nil)
	return out.Bytes(), err
}

// formatParameters formats an operation's parameters. A string argument is either a list of names in
// components/parameters, or a path whose variables are the parameters. Other arguments are ignored, so that
// (and CONDITION "name") includes a parameter conditionally.
func formatParameters(arguments ...any) string {
	out := "parameters:"
	add := func(name string) { out += "\n        - { $ref: '#/components/parameters/" + name + "' }" }
	for _, argument := range arguments {
		text, _ := argument.(string)
		for word := range strings.FieldsSeq(strings.ReplaceAll(text, "/", " ")) {
			if !strings.HasPrefix(text, "/") || strings.HasPrefix(word, "{") {
				add(strings.Trim(word, "{}"))
			}
		}
	}
	return out
}

// formatRoles formats the roles that may call an operation.
func formatRoles(roles []v1.Role) (string, error) {
	if len(roles) == 0 {
		return "", errors.New("no role allows the operation: add it to kindRoles in package api/intent")
	}
	names := make([]string, len(roles))
	for i, role := range roles {
		names[i] = string(role)
	}
	return "x-roles: [" + strings.Join(names, ", ") + "]", nil
}

// formatHeaders writes the headers of a response: the named ones, and the two that every response has.
func formatHeaders(names ...string) string {
	out := "headers:"
	for _, name := range append(names, "Meshwright-Revision", "X-Request-Id") {
		out += "\n            " + name + ": { $ref: '#/components/headers/" + name + "' }"
	}
	return out
}

// problemNames maps HTTP statuses to their names in components/responses.
var problemNames = map[int]string{
	400: "Malformed", 401: "Unauthorized", 403: "Forbidden", 404: "NotFound", 406: "NotAcceptable",
	409: "Conflict", 410: "Gone", 412: "PreconditionFailed", 413: "TooLarge", 415: "UnsupportedMediaType",
	422: "Invalid", 429: "TooManyRequests", 500: "Internal", 503: "Unavailable", 504: "Timeout",
}

// formatProblems writes the error responses of an operation.
func formatProblems(statuses ...int) (string, error) {
	var lines []string
	for _, status := range statuses {
		if problemNames[status] == "" {
			return "", fmt.Errorf("status %d is not in problemNames", status)
		}
		lines = append(lines, fmt.Sprintf("'%d': { $ref: '#/components/responses/%s' }", status, problemNames[status]))
	}
	return strings.Join(lines, "\n        "), nil
}

// parseTable reads a YAML list, over whose rows the template ranges.
func parseTable(text string) (rows []map[string]any, err error) {
	err = yaml.Unmarshal([]byte(text), &rows)
	return rows, err
}
