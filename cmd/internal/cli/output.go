package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
	"unicode"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
)

// Format is the value of -o.
type Format string

// These are the formats.
const (
	FormatYAML  Format = "yaml"
	FormatJSON  Format = "json"
	FormatTable Format = "table"
)

// formatFlag is the flag -o of one command.
type formatFlag struct {
	format *Format
	names  []string
}

// String is the flag's value.
func (f formatFlag) String() string { return string(*f.format) }

// Type is the name of the value in help.
func (f formatFlag) Type() string { return strings.Join(f.names, "|") }

// Set takes one of the formats.
func (f formatFlag) Set(s string) error {
	if last := len(f.names) - 1; !slices.Contains(f.names, s) {
		return fmt.Errorf("must be %s or %s", strings.Join(f.names[:last], ", "), f.names[last])
	}
	*f.format = Format(s)
	return nil
}

// AddOutputFlag gives a command -o with the usual formats, and with some more. *f holds the default.
func AddOutputFlag(cmd *cobra.Command, f *Format, usage string, more ...Format) {
	AddFormatFlag(cmd, f, usage, append([]Format{FormatYAML, FormatJSON, FormatTable}, more...)...)
}

// AddFormatFlag gives a command -o with exactly these formats. *f holds the default.
func AddFormatFlag(cmd *cobra.Command, f *Format, usage string, formats ...Format) {
	flag := formatFlag{format: f}
	for _, format := range formats {
		flag.names = append(flag.names, string(format))
	}
	cmd.Flags().VarP(flag, "output", "o", usage)
	// The only error is that the flag does not exist.
	_ = cmd.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(flag.names, cobra.ShellCompDirectiveNoFileComp))
}

// PrintValue prints a value in a format. A list becomes a stream of YAML documents.
// writeRows writes the rows of the table, with [WriteRow].
func PrintValue(w io.Writer, f Format, value any, writeRows func(w io.Writer)) error {
	switch f {
	case FormatTable:
		return printTable(w, writeRows)
	case FormatJSON:
		var out bytes.Buffer
		encoder := json.NewEncoder(&out)
		encoder.SetEscapeHTML(false)
		encoder.SetIndent("", "  ")
		if err := encoder.Encode(value); err != nil {
			return fmt.Errorf("write the answer as JSON: %w", err)
		}
		_, err := out.WriteTo(w)
		return err
	}
	values, isList := value.([]map[string]any)
	if !isList {
		return printYAML(w, value)
	}
	for i, v := range values {
		if i > 0 {
			fmt.Fprintln(w, "---")
		}
		if err := printYAML(w, v); err != nil {
			return err
		}
	}
	return nil
}

func printYAML(w io.Writer, value any) error {
	out, err := yaml.Marshal(value)
	if err != nil {
		return fmt.Errorf("write the answer as YAML: %w", err)
	}
	_, err = w.Write(out)
	return err
}

func printTable(w io.Writer, writeRows func(w io.Writer)) error {
	table := tabwriter.NewWriter(w, 0, 0, 3, ' ', 0)
	writeRows(table)
	return table.Flush()
}

// WriteRow writes the cells of one row. An empty cell becomes "-", and an [intent.Path] the name of its object. Control
// characters become spaces: a cell may hold text that others chose, such as an
// istiod's name, and it must not command the terminal.
func WriteRow(w io.Writer, cells ...any) {
	texts := make([]string, len(cells))
	for i, c := range cells {
		if p, ok := c.(intent.Path); ok {
			c = document.Name(p)
		}
		texts[i] = Printable(fmt.Sprint(c))
		if texts[i] == "" || c == nil {
			texts[i] = "-"
		}
	}
	fmt.Fprintln(w, strings.Join(texts, "\t"))
}

// Printable replaces control characters with spaces.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
}

// FormatTime is a time as a cell, "" for the zero time.
func FormatTime(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(time.RFC3339)
}

// PrintWarnings prints warnings of the server.
func PrintWarnings(stderr io.Writer, warnings []string) {
	for _, w := range warnings {
		fmt.Fprintln(stderr, "warning:", w)
	}
}

// Indent puts a text before each line.
func Indent(text, by string) string {
	return by + strings.ReplaceAll(strings.TrimSuffix(text, "\n"), "\n", "\n"+by)
}
