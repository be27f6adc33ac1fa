package doctest

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestMultilineCommands(t *testing.T) {
	// Each command is followed by the lines of its output.
	for block, want := range map[string][][]string{
		"$ a \\\n  b | \\\n  c\n  out\n$ d":  {{"a \\\n  b | \\\n  c", "  out"}, {"d"}},
		"$ a <<EOF\nb\n\n$ c\nEOF\nout":      {{"a <<EOF\nb\n\n$ c\nEOF", "out"}},
		"$ a \\\n  <<'EOF' | b\nc\nEOF\n$ d": {{"a \\\n  <<'EOF' | b\nc\nEOF"}, {"d"}},
		"$ diff a b\n0a1\n> out \\\n$ c":     {{"diff a b", "0a1", "> out \\"}, {"c"}},
	} {
		text := "```console\n" + block + "\n```\n"
		p, err := parsePage("page.md", text)
		if err != nil {
			t.Fatalf("%q: %v", block, err)
		}
		var got [][]string
		for _, c := range p.Blocks[0].Commands {
			got = append(got, append([]string{c.Text}, c.Output...))
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("commands of %q (-want +got):\n%s", block, diff)
		}
		if p.text() != text {
			t.Errorf("-update would change %q to %q", text, p.text())
		}
	}
}

func TestInvalidCommands(t *testing.T) {
	const (
		prompt     = `3: a pasted "> " prompt redirects the output: remove it, and continue the command with a backslash or <<EOF`
		unfinished = "2: the block ends within the command: remove the last backslash, or add the line EOF"
	)
	for block, want := range map[string]string{
		"$ a \\\n>   --set b":   prompt,
		"$ a 'b\n> c'":          prompt,
		"$ a <<EOF\n> b\n> EOF": prompt,
		"$ a \\":                unfinished,
		"$ a <<EOF\nb":          unfinished,
		"$ a |\n  b":            "2: end the line with a backslash to continue the command",
		"a":                     `2: the first line of a console block must be a command that starts with "$ "`,
	} {
		if _, err := parsePage("page.md", "```console\n"+block+"\n```\n"); err == nil || err.Error() != want {
			t.Errorf("%q: got error %v, want %s", block, err, want)
		}
	}
}
