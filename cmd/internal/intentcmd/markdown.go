package intentcmd

import (
	"fmt"
	"io"
	"math"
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

// maxDocumentBytes is the part of maxPlanBytes that is set aside for the documents, so that a long diff displaces no call.
const maxDocumentBytes = 20_000

// planSection is one section of a plan. Its text is rendered as a code block.
type planSection struct {
	title    string
	language string
	isFolded bool
	ownRoom  int // in bytes; 0 if the section shares the rest of the plan with the others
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
	approvals := &planSection{title: "Needs an approver"}
	losses := &planSection{title: "Needs confirmation"}
	warnings := &planSection{title: "Warnings"}
	calls := &planSection{title: "Calls", language: "diff"}
	waves := &planSection{title: "Waves", isFolded: true}
	documents := &planSection{title: "Documents", language: "diff", ownRoom: maxDocumentBytes}
	addLines(&approvals.text, p.NeedsApproval)
	addLines(&losses.text, p.NeedsConfirmation)
	addLines(&warnings.text, warning.Strings(p.Warnings))
	cli.PrintSteps(&waves.text, p)

	text, err := cli.FormatDocumentChanges(p.Documents, math.MaxInt)
	if err != nil {
		return err
	}
	addUnindented(&documents.text, text)
	text, isSummary := cli.FormatCalls(p, cli.ScreenLines)
	addUnindented(&calls.text, strings.TrimPrefix(text, "calls\n"))
	if isSummary {
		calls.text.WriteString("This is a summary. To see each call, run `meshwright apply --dry-run -o wide`.\n")
	}
	_, err = io.WriteString(w, formatPlan(summarizePlan(p), approvals, losses, warnings, documents, calls, waves))
	return err
}

// addUnindented adds the lines of text without their indentation, because diff highlighting requires the sign in the first column.
func addUnindented(b *strings.Builder, text string) {
	for line := range strings.Lines(text) {
		b.WriteString(strings.TrimPrefix(line, "  "))
	}
}

func addLines(b *strings.Builder, lines []string) {
	for _, line := range lines {
		b.WriteString(line + "\n")
	}
}

// summarizePlan returns a summary with the number of changes. The counts are complete even if sections are
// truncated.
func summarizePlan(p *response.Preview) string {
	summary := cli.CountChanges(p)
	if p.IsIncomplete() {
		summary += " **The plan is incomplete**, because the change is too large to compare all calls."
	}
	if n := len(p.Warnings); n > 0 {
		summary += " The plan has " + cli.Count(n, "warning") + "."
	}
	if len(p.NeedsApproval) > 0 {
		summary += " **An approver must apply this change before it is merged.**"
	}
	if len(p.NeedsConfirmation) > 0 {
		summary += " **Some effects require confirmation.**"
	}
	return summary
}

// formatPlan formats the summary and the non-empty sections. The sections without their own room share the rest of maxPlanBytes
// equally, and space that a short section doesn't use goes to the others.
func formatPlan(summary string, sections ...*planSection) string {
	head := "### Meshwright plan\n\n" + summary + "\n"
	room := maxPlanBytes - len(head)
	formatted := map[*planSection]string{}
	var sharing []*planSection
	for _, s := range sections {
		room -= s.ownRoom
		switch {
		case s.text.Len() == 0:
		case s.ownRoom > 0:
			formatted[s] = s.format(s.ownRoom)
		default:
			sharing = append(sharing, s)
		}
	}
	slices.SortStableFunc(sharing, func(a, b *planSection) int { return a.text.Len() - b.text.Len() })
	for i, s := range sharing {
		formatted[s] = s.format(room / (len(sharing) - i))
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
			cli.Count(leftOut, "line"))
	}
	if s.isFolded {
		return "\n<details><summary>" + s.title + "</summary>\n\n" + body + "\n</details>\n"
	}
	return "\n#### " + s.title + "\n\n" + body
}
