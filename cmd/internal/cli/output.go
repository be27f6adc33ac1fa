package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
	"unicode"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/abbrev"
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// Format is the value of -o.
type Format string

// Supported output formats.
const (
	FormatYAML  Format = "yaml"
	FormatJSON  Format = "json"
	FormatTable Format = "table"
	FormatWide  Format = "wide" // a table that summarizes nothing
)

// IsTable reports whether f is meant for people rather than programs.
func (f Format) IsTable() bool { return f == FormatTable || f == FormatWide }

// formatFlag implements a command's -o flag.
type formatFlag struct {
	format *Format
	names  []string
}

// String returns the flag's value.
func (f formatFlag) String() string { return string(*f.format) }

// Type returns the value's placeholder in help.
func (f formatFlag) Type() string { return strings.Join(f.names, "|") }

// Set sets the format. It returns an error if the command does not support s.
func (f formatFlag) Set(s string) error {
	if last := len(f.names) - 1; !slices.Contains(f.names, s) {
		return fmt.Errorf("must be %s or %s", strings.Join(f.names[:last], ", "), f.names[last])
	}
	*f.format = Format(s)
	return nil
}

// AddOutputFlag adds the -o flag to cmd, with the formats yaml, json and table plus those in more. *f holds the
// default.
func AddOutputFlag(cmd *cobra.Command, f *Format, usage string, more ...Format) {
	AddFormatFlag(cmd, f, usage, append([]Format{FormatYAML, FormatJSON, FormatTable}, more...)...)
}

// AddFormatFlag adds the -o flag to cmd, with only the given formats. *f holds the default.
func AddFormatFlag(cmd *cobra.Command, f *Format, usage string, formats ...Format) {
	flag := formatFlag{format: f}
	for _, format := range formats {
		flag.names = append(flag.names, string(format))
	}
	cmd.Flags().VarP(flag, "output", "o", usage)
	// This fails only if the flag does not exist.
	_ = cmd.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(flag.names, cobra.ShellCompDirectiveNoFileComp))
}

// PrintValue prints value in format f. A list of documents is printed as a stream in YAML, and as a List in JSON. Any other
// list is printed as the items of an object, as in the REST API. For a table, PrintValue calls writeRows, which should use [WriteRow].
func PrintValue(w io.Writer, f Format, value any, writeRows func(w io.Writer)) error {
	switch f {
	case FormatTable, FormatWide:
		return printTable(w, writeRows)
	case FormatJSON:
		var out bytes.Buffer
		encoder := json.NewEncoder(&out)
		encoder.SetEscapeHTML(false)
		encoder.SetIndent("", "  ")
		if err := encoder.Encode(asObject(value)); err != nil {
			return fmt.Errorf("encode the response as JSON: %w", err)
		}
		_, err := out.WriteTo(w)
		return err
	}
	values, isList := value.([]map[string]any)
	if !isList {
		return printYAML(w, asObject(value))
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

// asObject wraps a list in an object, and returns other values unchanged.
func asObject(value any) any {
	switch value := value.(type) {
	case json.RawMessage:
		return value
	case []map[string]any:
		return response.DocumentList{Kind: "List", Items: response.ListOf(value).Items}
	}
	list := reflect.ValueOf(value)
	if list.Kind() != reflect.Slice {
		return value
	}
	var items []any
	for _, item := range list.Seq2() {
		items = append(items, item.Interface())
	}
	return response.ListOf(items)
}

func printYAML(w io.Writer, value any) error {
	out, err := yaml.Marshal(value)
	if err != nil {
		return fmt.Errorf("encode the response as YAML: %w", err)
	}
	_, err = w.Write(out)
	return err
}

func printTable(w io.Writer, writeRows func(w io.Writer)) error {
	table := tabwriter.NewWriter(w, 0, 0, 3, ' ', 0)
	writeRows(table)
	return table.Flush()
}

// WriteMore ends a table with the number of omitted rows and hint, if any rows were omitted.
func WriteMore(w io.Writer, omitted int, hint string) {
	if omitted > 0 {
		fmt.Fprintln(w, abbrev.More(omitted)+hint)
	}
}

// WriteRow writes one table row. An empty cell is printed as "-", and an [intent.Path] as the object's name.
// Control characters are replaced with spaces, because a cell may contain untrusted text, such as an istiod's
// name, that must not inject terminal escape sequences.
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

// FormatTime formats t for a table cell. It returns "" for the zero time.
func FormatTime(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(time.RFC3339)
}

// Indent prefixes each line of text with by.
func Indent(text, by string) string {
	return by + strings.ReplaceAll(strings.TrimSuffix(text, "\n"), "\n", "\n"+by)
}
