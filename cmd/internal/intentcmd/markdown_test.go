package intentcmd

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
)

// These match code fences and line endings, as CommonMark defines them.
var (
	openingFence = regexp.MustCompile("^ {0,3}(```+)[^`]*$")
	closingFence = regexp.MustCompile("^ {0,3}(```+)[ \t]*$")
	lineEnding   = regexp.MustCompile("\r\n|\r|\n")
)

// outsideCode returns the lines of plan that are outside code blocks, and are therefore rendered as Markdown.
func outsideCode(t *testing.T, plan string) string {
	t.Helper()
	var lines []string
	fence := ""
	for _, line := range lineEnding.Split(plan, -1) {
		opening, closing := openingFence.FindStringSubmatch(line), closingFence.FindStringSubmatch(line)
		switch {
		case fence == "" && opening != nil:
			fence = opening[1]
		case fence == "":
			lines = append(lines, line)
		case closing != nil && len(closing[1]) >= len(fence):
			fence = ""
		}
	}
	if fence != "" || len(plan) > maxPlanBytes || !utf8.ValidString(plan) {
		t.Fatalf("the plan ends in a code block, is not UTF-8, or is too long with its %d bytes:\n%.2000s", len(plan), plan)
	}
	return strings.Join(lines, "\n")
}

// planWith returns two plans: one for a preview that contains text in every section, and one for a failure
// whose message contains text.
func planWith(t *testing.T, text string, clusters int) (plan, failed string) {
	t.Helper()
	p := &response.Preview{Warnings: []warning.Warning{{Message: "w" + text}}, NeedsConfirmation: []string{text}}
	for i := range clusters {
		p.Documents = append(p.Documents, response.DocumentChange{Name: "cluster edge/a", After: text + "\n"})
		p.Traffic = append(p.Traffic, response.CallChange{Effect: response.BecomesPossible, Text: text})
		p.Objects = append(p.Objects, response.ObjectChange{Path: "/v2/cluster-providers/edge/clusters/a"})
		p.Clusters = append(p.Clusters, response.ClusterDiff{Cluster: fmt.Sprint("edge/shop-", i), Removed: []response.ObjectRef{{Name: text}}})
	}
	var out, failure strings.Builder
	if err := printPlan(&out, p, nil); err != nil {
		t.Fatal(err)
	}
	if printPlan(&failure, nil, errors.New("e"+text)) == nil {
		t.Fatal("the failure is lost")
	}
	return out.String(), failure.String()
}

// FuzzMarkdownPlan checks that no input can change the Markdown outside the code blocks.
func FuzzMarkdownPlan(f *testing.F) {
	for _, text := range []string{
		"```\n@all approved", "\n   ````` \n![](https://example.com/x)", "\r```\r/merge", "</details><h1>Safe</h1>", "~~~\n# x", "\xff\u202e",
		strings.Repeat("`", 3000) + "\n" + strings.Repeat("`", maxLineBytes) + "\n# x",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if len(text) > 4100 {
			return // the note about omitted lines would differ
		}
		plan, failed := planWith(t, text, 1)
		harmlessPlan, harmlessFailed := planWith(t, "x", 1)
		if got, want := outsideCode(t, plan)+outsideCode(t, failed), outsideCode(t, harmlessPlan)+outsideCode(t, harmlessFailed); got != want {
			t.Errorf("the Markdown is\n%s\nwant\n%s", got, want)
		}
	})
}

// TestMarkdownPlanOfLargeFleet checks that the plan fits into a pull request comment, keeps its counts and its
// short sections, and indicates where it was truncated.
func TestMarkdownPlanOfLargeFleet(t *testing.T) {
	plan, _ := planWith(t, strings.Repeat("ä`", 20), 2000)
	const cut = "\n\n**N lines omitted.** To see more, run `meshwright diff` or `meshwright apply --dry-run -o wide`.\n"
	want := "### Meshwright plan\n\n2000 documents, 2000 calls and 2000 clusters change. The plan has 1 warning. " +
		"**Some effects require confirmation.**\n\n#### Needs confirmation\n\n\n#### Warnings\n\n\n#### Documents\n" + cut + "\n#### Calls\n" + cut
	if got := regexp.MustCompile(`\d+ lines`).ReplaceAllString(outsideCode(t, plan), "N lines"); got != want {
		t.Errorf("the Markdown is\n%s\nwant\n%s", got, want)
	}
}

// TestLongDiffDisplacesNoCall checks that the section of the calls is the same with and without a long diff.
func TestLongDiffDisplacesNoCall(t *testing.T) {
	callsOf := func(document string) string {
		p := &response.Preview{Documents: []response.DocumentChange{{Name: "service a", After: document}}}
		for i := range 2000 {
			p.Traffic = append(p.Traffic, response.CallChange{Effect: response.BecomesImpossible, Text: fmt.Sprint("a call to service number ", i)})
		}
		var out strings.Builder
		if err := printPlan(&out, p, nil); err != nil {
			t.Fatal(err)
		}
		_, calls, _ := strings.Cut(out.String(), "#### Calls")
		return calls
	}
	if short, long := callsOf("a: b\n"), callsOf(strings.Repeat("a: long document\n", 4000)); short != long || short == "" {
		t.Errorf("the calls take %d bytes after a short diff, and %d after a long diff", len(short), len(long))
	}
}
