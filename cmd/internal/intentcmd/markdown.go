package intentcmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// A plan is a comment for a pull request. The author of that request chooses names and descriptions, and must not be
// able to forge an approval, mention people or load images. So only this file's own words and numbers are Markdown, and all
// other text is in code blocks.

const formatMarkdown cli.Format = "markdown"

// maxPlanBytes leaves room for a few lines of the CI job in a comment on GitHub, which takes 65,536 characters.
const maxPlanBytes = 60_000

// markdownPlan collects the answers to the dry runs of one command.
type markdownPlan struct {
	previews  []*response.Preview
	documents strings.Builder // their unified diffs
}

// printPlan is run for a dry run with -o markdown. It reports whether any document differs.
func (a *applier) printPlan(cmd *cobra.Command, conn *cli.Connection) (differs bool, err error) {
	var plan markdownPlan
	differences := comparison{oldName: "stored", newName: "given"}
	a.show = func(p *response.Preview) error {
		plan.previews, differences.changes = append(plan.previews, p), append(differences.changes, p.Objects...)
		return nil
	}
	if err = a.run(cmd, conn); err == nil {
		differences.client = a.client
		differs, err = differences.print(cmd.Context(), &plan.documents)
	}
	return differs, plan.print(cmd.OutOrStdout(), err)
}

// planSection is a part of a plan, with a code block.
type planSection struct {
	title    string
	language string
	isFolded bool
	text     strings.Builder
}

// print writes the plan, and returns the error of the command. A failed command has a plan, too: otherwise the pull
// request would keep the comment on an earlier commit.
func (m *markdownPlan) print(w io.Writer, failure error) error {
	if failure != nil {
		rejection := &planSection{title: "Error"}
		rejection.text.WriteString(document.Reword(failure.Error()))
		_, _ = io.WriteString(w, formatPlan("**There is no plan, because the dry run has failed.**", rejection)) // the failure matters more
		return failure
	}
	losses, warnings := &planSection{title: "Needs `--confirm`"}, &planSection{title: "Warnings"}
	calls, waves := &planSection{title: "Calls", language: "diff"}, &planSection{title: "Waves", isFolded: true}
	objects, clusters := &planSection{title: "Documents", language: "diff", isFolded: true}, &planSection{title: "Clusters", isFolded: true}
	objects.text.WriteString(m.documents.String())
	for _, p := range m.previews {
		addLines(&losses.text, p.NeedsConfirmation)
		addLines(&warnings.text, p.Warnings)
		for i, step := range p.Steps {
			fmt.Fprintf(&waves.text, "wave %d, step %d: %s\n", step.Wave, i+1, strings.Join(step.Clusters, ", "))
		}
		var effects strings.Builder
		if err := cli.PrintEffects(&effects, &response.Preview{Traffic: p.Traffic, Drains: p.Drains, Notes: p.Notes}); err != nil {
			return err
		}
		for line := range strings.Lines(strings.TrimPrefix(effects.String(), "calls\n")) {
			calls.text.WriteString(strings.TrimPrefix(line, "  ")) // a sign in the first column gets a color
		}
		if err := cli.PrintEffects(&clusters.text, &response.Preview{Clusters: p.Clusters, ClusterGroups: p.ClusterGroups}); err != nil {
			return err
		}
	}
	_, err := io.WriteString(w, formatPlan(m.summarize(), losses, warnings, calls, objects, waves, clusters))
	return err
}

func addLines(b *strings.Builder, lines []string) {
	for _, line := range lines {
		b.WriteString(document.ReplacePaths(line) + "\n")
	}
}

// summarize counts the changes. The counts are complete even if the sections are cut.
func (m *markdownPlan) summarize() string {
	var objects, calls, warnings, losses int
	clusters, isIncomplete := map[string]bool{}, false
	for _, p := range m.previews {
		objects, calls, warnings, losses = objects+len(p.Objects), calls+len(p.Traffic), warnings+len(p.Warnings), losses+len(p.NeedsConfirmation)
		isIncomplete = isIncomplete || p.IsIncomplete()
		members := map[string][]string{}
		for _, g := range p.ClusterGroups {
			members[g.Name] = g.Clusters
		}
		for _, c := range p.Clusters {
			if members[c.Cluster] == nil {
				clusters[c.Cluster] = true
			}
			for _, name := range members[c.Cluster] {
				clusters[name] = true
			}
		}
	}
	summary := fmt.Sprintf("This changes %s, %s and %s.", count(objects, "object"), count(calls, "call"), count(len(clusters), "cluster"))
	switch {
	case isIncomplete:
		summary = fmt.Sprintf("This changes %s. **The plan is incomplete**, because the change is too large to compare all calls and clusters.", count(objects, "object"))
	case objects+calls+len(clusters) == 0:
		summary = "Nothing changes."
	}
	if warnings > 0 {
		summary += " It has " + count(warnings, "warning") + "."
	}
	if losses > 0 {
		summary += " **It takes protection or routes from a cluster, so it needs `--confirm`.**"
	}
	if len(m.previews) > 1 {
		summary += fmt.Sprintf(" It needs %d requests, and each was judged without the others.", len(m.previews))
	}
	return summary
}

// formatPlan writes the sections that have a text. They share the room equally, and a short one leaves its rest to the others.
func formatPlan(summary string, sections ...*planSection) string {
	sections = slices.DeleteFunc(sections, func(s *planSection) bool { return s.text.Len() == 0 })
	head := "### Meshwright plan\n\n" + summary + "\n"
	bySize := slices.SortedStableFunc(slices.Values(sections), func(a, b *planSection) int { return a.text.Len() - b.text.Len() })
	room, formatted := maxPlanBytes-len(head), map[*planSection]string{}
	for i, s := range bySize {
		formatted[s] = s.format(room / (len(bySize) - i))
		room -= len(formatted[s])
	}
	parts := []string{head}
	for _, s := range sections {
		parts = append(parts, formatted[s])
	}
	return strings.Join(parts, "")
}

// format writes a section in at most some bytes.
func (s *planSection) format(room int) string {
	const frameBytes = 300 // of the title, the tags and the note
	var code strings.Builder
	fence, leftOut := "```", 0
	for line := range strings.Lines(s.text.String()) {
		if leftOut > 0 {
			leftOut++
			continue
		}
		line = cleanLine(line)
		longer := fence
		for strings.Contains(line, longer) { // only a run of at least the same length ends a block
			longer += "`"
		}
		if frameBytes+2*len(longer)+code.Len()+len(line) > room {
			leftOut++
			continue
		}
		fence = longer
		code.WriteString(line + "\n")
	}
	body := fence + s.language + "\n" + code.String() + fence + "\n"
	if leftOut > 0 {
		body += fmt.Sprintf("\n**This leaves out %s.** The same command without `-o markdown` prints more.\n", count(leftOut, "line"))
	}
	if s.isFolded {
		return "\n<details><summary>" + s.title + "</summary>\n\n" + body + "\n</details>\n"
	}
	return "\n#### " + s.title + "\n\n" + body
}
