package doctest

import (
	"fmt"
	"slices"
	"testing"
)

// Block is a fenced code block in a documentation page.
type Block struct {
	// Commands holds the commands of a console block. It is empty for blocks in other languages.
	Commands []*Command
	// RunBy is the name of the test that runs the block in place of TestDocs.
	RunBy string
	// NotRun is the reason why no test runs the block.
	NotRun string

	file    string
	line    int
	content string
	isRead  bool
}

// String returns the block's position as file:line.
func (b *Block) String() string { return fmt.Sprintf("%s:%d", b.file, b.line) }

// Content returns the text of the block. A block without commands, such as a
// configuration file, counts as run once a test has read it.
func (b *Block) Content() string {
	b.isRead = true
	return b.content
}

func (b *Block) showsOutput() bool {
	return slices.ContainsFunc(b.Commands, func(c *Command) bool { return len(c.Output) > 0 })
}

// omissions returns descriptions of the parts of the block that have not been run.
func (b *Block) omissions() []string {
	if len(b.Commands) == 0 && !b.isRead {
		return []string{b.String()}
	}
	var omissions []string
	for _, c := range b.Commands {
		if !c.hasRun {
			omissions = append(omissions, c.String())
		}
	}
	return omissions
}

// Command is a command with the output that the page shows for it.
type Command struct {
	Text   string
	Output []string

	block  *Block
	varies []string // words that are interchangeable in the output
	line   int      // line number of the command
	first  int      // index of the output's first line in the page
	last   int      // index just past the output's last line
	indent string
	hasRun bool
}

// String returns the position and the text of the command.
func (c *Command) String() string { return fmt.Sprintf("%s:%d: %s", c.block.file, c.line, c.Text) }

// Blocks returns, in order, the blocks of a page that are marked as run by t, which must not be a subtest. file
// is relative to the repository root. The test fails during cleanup unless a Session has run every command in
// these blocks.
func Blocks(t *testing.T, file string) []*Block {
	t.Helper()
	blocks := slices.DeleteFunc(ReadPage(t, file).Blocks, func(b *Block) bool { return b.RunBy != t.Name() })
	if len(blocks) == 0 {
		t.Fatalf("%s has no block that is marked with <!-- run by: %s -->", file, t.Name())
	}
	t.Cleanup(func() {
		if t.Failed() || t.Skipped() {
			return
		}
		for _, b := range blocks {
			for _, omission := range b.omissions() {
				t.Errorf("%s\nis marked as run by this test, which has not run it", omission)
			}
		}
	})
	return blocks
}
