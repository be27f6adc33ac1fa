package intentcmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/mitchellh/go-wordwrap"
	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/intent"
)

const explainLong = `Print what a field means, its type, and the values that it takes. Without FIELD, print the kinds of objects.

No server is needed: this is the documentation of the release that the command belongs to.`

func newExplain() *cobra.Command {
	var isRecursive bool
	cmd := &cobra.Command{
		Use:   "explain [KIND[.FIELD]...]",
		Short: "Print what the fields of an object mean",
		Long:  explainLong,
		Example: "  meshwright explain inbound.spec.trafficPolicy\n" +
			"  meshwright explain cluster --recursive",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeField,
		RunE: func(cmd *cobra.Command, args []string) error {
			schemas, err := readSchemas()
			if err != nil {
				return err
			}
			w := cmd.OutOrStdout()
			if len(args) == 0 {
				return cli.PrintValue(w, cli.FormatTable, nil, writeKinds)
			}
			at, err := schemas.find(args[0])
			if err != nil {
				return cli.Usagef("%w", err)
			}
			at.print(w, isRecursive)
			return nil
		},
	}
	cmd.Flags().BoolVar(&isRecursive, "recursive", false, "Print all fields below, without their descriptions.")
	return cmd
}

// explainedKinds are the kinds that users write.
var explainedKinds = append(slices.Clone(intent.Kinds), intent.KindRelayAuthority)

// shortName is how users call a kind: inbound, access-point, group.
func shortName(k intent.Kind) string {
	words := slices.DeleteFunc(strings.Fields(strings.ToLower(k.Noun())), func(word string) bool { return word == "intent" || word == "deployment" })
	return strings.Join(words, "-")
}

// findKind returns the kind of a name: the short one, or that in the REST tree or in the
// OpenAPI document.
func findKind(name string) (intent.Kind, bool) {
	normalize := func(s string) string {
		return strings.TrimSuffix(strings.ReplaceAll(strings.ToLower(s), "-", ""), "s")
	}
	for _, k := range explainedKinds {
		if want := normalize(name); want == normalize(shortName(k)) || want == normalize(string(k)) {
			return k, true
		}
	}
	return "", false
}

func writeKinds(w io.Writer) {
	cli.WriteRow(w, "KIND", "PATH")
	for _, k := range explainedKinds {
		cli.WriteRow(w, shortName(k), k.Template())
	}
}

// completeField completes the name of a kind, and then those of its fields.
func completeField(_ *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	const directive = cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	var out []string
	dot := strings.LastIndexByte(typed, '.')
	if dot < 0 {
		for _, k := range explainedKinds {
			out = append(out, shortName(k))
		}
		return out, directive
	}
	schemas, err := readSchemas()
	if err != nil {
		return nil, directive
	}
	at, err := schemas.find(typed[:dot])
	if err != nil {
		return nil, directive
	}
	for _, p := range at.schema.properties() {
		out = append(out, typed[:dot+1]+p.name)
	}
	return out, directive
}

// explainWidth is the column at which descriptions are wrapped.
const explainWidth = 100

// print describes a field and those directly below it, or the names of all below it.
func (f field) print(w io.Writer, isRecursive bool) {
	fmt.Fprintf(w, "KIND:   %s\nPATH:   %s\n", f.kind, f.kind.Template())
	if f.path != "" {
		fmt.Fprintf(w, "FIELD:  %s <%s>\n", f.path, f.schema.typeName())
	}
	printDescription(w, f.schema, "")
	if len(f.schema.properties()) == 0 {
		return
	}
	fmt.Fprint(w, "\nFIELDS:\n")
	if isRecursive {
		printTree(w, f.schema, "  ")
		return
	}
	for i, p := range f.schema.properties() {
		if i > 0 {
			fmt.Fprintln(w)
		}
		fmt.Fprintf(w, "  %s\n", p.title())
		printDescription(w, p.schema, "    ")
	}
}

func printTree(w io.Writer, s *schema, indent string) {
	for _, p := range s.properties() {
		fmt.Fprintf(w, "%s%s\n", indent, p.title())
		printTree(w, p.schema, indent+"  ")
	}
}

// title is a field's name and type.
func (p property) title() string {
	title := p.name + " <" + p.schema.typeName() + ">"
	if p.isRequired {
		title += " (required)"
	}
	return title
}

func printDescription(w io.Writer, s *schema, indent string) {
	text := strings.TrimSpace(s.text())
	if values := s.values(); values != "" {
		text = strings.TrimSpace(text + "\n" + values)
	}
	if text == "" {
		return
	}
	if indent == "" {
		fmt.Fprintln(w)
	}
	for line := range strings.SplitSeq(wordwrap.WrapString(joinLines(text), uint(explainWidth-len(indent))), "\n") {
		fmt.Fprintln(w, strings.TrimRight(indent+line, " "))
	}
}

// joinLines joins the lines of each paragraph. A line that begins with a dash or a bar starts
// an item of a list or a row of a table, and stays on its own.
func joinLines(text string) string {
	var out strings.Builder
	last := ""
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		startsItem := strings.HasPrefix(line, "- ") || strings.HasPrefix(line, "|") || strings.HasPrefix(line, "Values: ")
		switch {
		case i == 0:
		case line == "" || last == "" || startsItem:
			out.WriteByte('\n')
		default:
			out.WriteByte(' ')
		}
		out.WriteString(line)
		last = line
	}
	return out.String()
}
