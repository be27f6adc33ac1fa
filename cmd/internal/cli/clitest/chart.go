// Package clitest checks commands against the files that describe them.
package clitest

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// settingsSchema matches the "settings" property in a values.schema.json file.
var settingsSchema = regexp.MustCompile(`(?ms)^    "settings": \{$.*?^    \}`)

// CheckChartSettings checks that the schema of the chart in folder lists the flags of command. With -update, it writes
// the schema.
func CheckChartSettings(t *testing.T, folder string, command *cobra.Command) {
	t.Helper()
	var properties []string
	command.Flags().VisitAll(func(f *pflag.Flag) {
		// These flags would make the command read a different settings file, or exit immediately.
		if !slices.Contains([]string{"config", "help"}, f.Name) {
			properties = append(properties, fmt.Sprintf("        %q: %s", f.Name, flagSchema(t, f)))
		}
	})
	want := `    "settings": {
      "$comment": "go test ./cmd/meshwright ./cmd/meshwright-controller -run TestChartSettings -update writes this property.",
      "type": "object",
      "additionalProperties": false,
      "properties": {
` + strings.Join(properties, ",\n") + "\n      }\n    }"
	file := filepath.Join(folder, "values.schema.json")
	text := testfile.Read(t, file)
	if !settingsSchema.MatchString(text) {
		t.Fatalf("%s has no schema for the settings", file)
	}
	golden.Check(t, file, settingsSchema.ReplaceAllLiteralString(text, want))
}

// flagSchema returns the JSON Schema of a flag's values.
func flagSchema(t *testing.T, f *pflag.Flag) string {
	if f.Name == "log-level" {
		return `{ "enum": ["debug", "info", "warn", "error"] }`
	}
	switch f.Value.Type() {
	case "string", "stringSlice":
		return `{ "type": ["string", "integer", "array"] }`
	case "int":
		return `{ "type": "integer" }`
	case "bool":
		return `{ "type": "boolean" }`
	case "duration":
		return `{ "type": "string", "pattern": "^([0-9.]+(ns|us|ms|s|m|h))+$" }`
	}
	t.Fatalf("--%s has the type %s, for which there is no schema yet", f.Name, f.Value.Type())
	return ""
}
