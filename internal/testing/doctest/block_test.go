package doctest

import (
	"slices"
	"testing"
)

const markedPage = "<!-- run by: TestMarkedBlocks -->\n```yaml\nhost: hub.example\n```\n" +
	"<!-- run by: TestMarkedBlocks -->\n```console\n$ grep -c real.test settings.yaml\n1\n" +
	"$ echo $GREETING $PREFIXED \\\nhub.example\nhello yes hub.example\n```\n"

// TestMarkedBlocks runs a page's marked code blocks in the same way as a system test.
func TestMarkedBlocks(t *testing.T) {
	p, err := parsePage("page.md", markedPage)
	if err != nil {
		t.Fatal(err)
	}
	if len(p.steps) > 0 {
		t.Errorf("TestDocs would run the marked blocks: %v", p.steps)
	}
	checkOmissions := func(want ...string) {
		t.Helper()
		if got := slices.Concat(p.Blocks[0].omissions(), p.Blocks[1].omissions()); !slices.Equal(got, want) {
			t.Errorf("omissions are %q, want %q", got, want)
		}
	}
	const last = "page.md:9: echo $GREETING $PREFIXED \\\nhub.example"
	checkOmissions("page.md:2", "page.md:7: grep -c real.test settings.yaml", last)

	s := NewSession(t, Config{Env: []string{"GREETING=hello"}, Prefix: []string{"env", "PREFIXED=yes"}})
	s.Replace("hub.example", "real.test")
	s.Save(t, "settings.yaml", p.Blocks[0].Content())
	s.Run(t, p.Blocks[1].Commands[0])
	checkOmissions(last)
	s.Retry(t, p.Blocks[1].Commands[1])
	checkOmissions()
}
