package diagram

import (
	"fmt"
	"strings"

	"github.com/meshwright/meshwright/api/response"
)

// DOT returns the call graph in Graphviz's DOT language.
func DOT(g *response.Traffic) string {
	d := newDiagram(g)
	var out strings.Builder
	out.WriteString("digraph calls {\n  rankdir=LR\n  node [shape=box, style=rounded, fontname=\"Helvetica\"]\n  edge [fontname=\"Helvetica\", fontsize=10]\n")
	quote := func(lines ...string) string {
		text := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", " ").Replace(strings.Join(lines, "\x00"))
		return `"` + strings.ReplaceAll(text, "\x00", `\n`) + `"`
	}
	for i, b := range d.boxes {
		fmt.Fprintf(&out, "  n%d [label=%s]\n", i, quote(b.title, b.subtitle))
	}
	for i, f := range d.frames {
		fmt.Fprintf(&out, "  subgraph cluster_%d { label=%s; fontname=\"Helvetica\"; style=rounded; %s }\n",
			i, quote(f.project, f.clusters), listBoxes(f, "; "))
	}

	styles := map[response.Verdict]string{
		response.VerdictRefused: ", style=dashed, color=red",
		response.VerdictUnknown: ", style=dotted, color=darkorange",
	}
	for _, a := range d.arrows {
		fmt.Fprintf(&out, "  n%d -> n%d [label=%s%s]\n", a.from, a.to, quote(a.lines...), styles[a.verdict()])
	}
	out.WriteString("}\n")
	return out.String()
}

// Mermaid returns the call graph as a Mermaid flowchart, which GitHub and GitLab render in Markdown.
func Mermaid(g *response.Traffic) string {
	d := newDiagram(g)
	var out strings.Builder
	out.WriteString("flowchart LR\n")
	quote := func(lines ...string) string {
		escaper := strings.NewReplacer("&", "#amp;", `"`, "#quot;", "<", "#lt;", ">", "#gt;", "*", "#42;", "\n", " ")
		text := escaper.Replace(strings.Join(lines, "\x00"))
		return `"` + strings.ReplaceAll(text, "\x00", "<br>") + `"`
	}
	for i, b := range d.boxes {
		fmt.Fprintf(&out, "  n%d[%s]\n", i, quote(b.title, b.subtitle))
	}
	for i, f := range d.frames {
		fmt.Fprintf(&out, "  subgraph f%d[%s]\n    %s\n  end\n", i, quote(f.project+" "+f.clusters), listBoxes(f, "\n    "))
	}
	for _, a := range d.arrows {
		line := "-->"
		if a.verdict() != response.VerdictAllowed {
			line = "-.->"
		}
		fmt.Fprintf(&out, "  n%d %s|%s| n%d\n", a.from, line, quote(a.lines...), a.to)
	}
	return out.String()
}

// listBoxes joins the identifiers of a frame's boxes.
func listBoxes(f frame, separator string) string {
	var ids []string
	for _, i := range f.boxes {
		ids = append(ids, fmt.Sprint("n", i))
	}
	return strings.Join(ids, separator)
}
