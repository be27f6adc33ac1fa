package intentcmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// A plan is a dry run's result formatted as a pull request comment. The pull request's author controls names
// and descriptions, and must not be able to forge an approval, mention people or load images. Therefore only
// this file's own words and numbers are rendered as Markdown, and all other text is placed in code blocks.

const formatMarkdown cli.Format = "markdown"

// maxPlanBytes keeps a plan below GitHub's limit of 65,536 characters per comment, with room for a few lines
// from the CI job.
const maxPlanBytes = 60_000

// maxFoldedLines is the length above which the clusters' objects are summarized, so that one long patch doesn't
// displace the other clusters.
const maxFoldedLines = 200

// planSection is one section of a plan. Its text is rendered as a code block.
type planSection struct {
	title    string
	language string
	isFolded bool
	text     strings.Builder
}

// printPlan writes the plan and returns the command's error. It writes a plan even if the command failed,
// because otherwise the pull request would keep the comment from an earlier commit.
func printPlan(w io.Writer, p *response.Preview, failure error) error {
	if failure != nil {
		rejection := &planSection{title: "Error"}
		rejection.text.WriteString(failure.Error())
		_, _ = io.WriteString(w, formatPlan("**The dry run failed, so no plan is available.**", rejection)) // the failure matters more
		return failure
	}
	losses := &planSection{title: "Needs confirmation"}
	warnings := &planSection{title: "Warnings"}
	calls := &planSection{title: "Calls", language: "diff"}
	waves := &planSection{title: "Waves", isFolded: true}
	objects := &planSection{title: "Documents", language: "diff", isFolded: true}
	clusters := &planSection{title: "Clusters", isFolded: true}
	if err := printPatch(&objects.text, "stored", "given", p.Documents); err != nil {
		return err
	}
	addLines(&losses.text, p.NeedsConfirmation)
	addLines(&warnings.text, warning.Strings(p.Warnings))
	cli.PrintSteps(&waves.text, p)

	callsOnly := &response.Preview{
		Objects:       p.Objects,
		Traffic:       p.Traffic,
		Drains:        p.Drains,
		Notes:         p.Notes,
		ClusterGroups: p.ClusterGroups,
	}
	effects, err := formatEffects(callsOnly, cli.ScreenLines)
	if err != nil {
		return err
	}
	for line := range strings.Lines(strings.TrimPrefix(effects, "calls\n")) {
		calls.text.WriteString(strings.TrimPrefix(line, "  ")) // diff highlighting requires the sign in the first column
	}
	clustersOnly := &response.Preview{Clusters: p.Clusters, ClusterGroups: p.ClusterGroups}
	if effects, err = formatEffects(clustersOnly, maxFoldedLines); err != nil {
		return err
	}
	clusters.text.WriteString(effects)
	_, err = io.WriteString(w, formatPlan(summarizePlan(p), losses, warnings, calls, objects, waves, clusters))
	return err
}

// formatEffects is like [cli.FormatEffects], but a summary says where to find the details.
func formatEffects(p *response.Preview, maxLines int) (string, error) {
	text, isSummary, err := cli.FormatEffects(p, maxLines)
	if isSummary {
		text += "This is a summary. To see the details, run `meshwright apply --dry-run -o wide`.\n"
	}
	return text, err
}

func addLines(b *strings.Builder, lines []string) {
	for _, line := range lines {
		b.WriteString(line + "\n")
	}
}

// summarizePlan returns a summary with the number of changes. The counts are complete even if sections are
// truncated.
func summarizePlan(p *response.Preview) string {
	objects := len(p.Objects)
	calls := len(p.Traffic)
	warnings := len(p.Warnings)
	losses := len(p.NeedsConfirmation)
	clusters := map[string]bool{}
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
	summary := fmt.Sprintf("This changes %s, %s and %s.", count(objects, "object"), count(calls, "call"), count(len(clusters), "cluster"))
	switch {
	case p.IsIncomplete():
		summary = fmt.Sprintf("This changes %s. **The plan is incomplete**, because the change is too large to compare all calls and clusters.",
			count(objects, "object"))
	case objects+calls+len(clusters) == 0:
		summary = "Nothing changes."
	}
	if warnings > 0 {
		summary += " It has " + count(warnings, "warning") + "."
	}
	if losses > 0 {
		summary += " **It has effects that require confirmation.**"
	}
	return summary
}

// formatPlan formats the summary and the non-empty sections. The sections share maxPlanBytes equally, and space
// that a short section doesn't use goes to the others.
func formatPlan(summary string, sections ...*planSection) string {
	sections = slices.DeleteFunc(sections, func(s *planSection) bool { return s.text.Len() == 0 })
	head := "### Meshwright plan\n\n" + summary + "\n"
	bySize := slices.SortedStableFunc(slices.Values(sections), func(a, b *planSection) int { return a.text.Len() - b.text.Len() })
	room := maxPlanBytes - len(head)
	formatted := map[*planSection]string{}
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

// format returns the section as Markdown, truncated to at most room bytes.
func (s *planSection) format(room int) string {
	const frameBytes = 300 // reserved for the title, the tags and the note
	var code strings.Builder
	fence := "```"
	leftOut := 0
	for line := range strings.Lines(s.text.String()) {
		if leftOut > 0 {
			leftOut++
			continue
		}
		line = cleanLine(line)
		longer := fence
		for strings.Contains(line, longer) { // only a backtick run at least as long as the fence closes the block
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
		body += fmt.Sprintf("\n**%s omitted.** To see more, run `meshwright diff` or `meshwright apply --dry-run -o wide`.\n",
			count(leftOut, "line"))
	}
	if s.isFolded {
		return "\n<details><summary>" + s.title + "</summary>\n\n" + body + "\n</details>\n"
	}
	return "\n#### " + s.title + "\n\n" + body
}
