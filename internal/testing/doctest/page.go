package doctest

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// Page is a Markdown file.
type Page struct {
	// Blocks are the console blocks, and all others that a comment marks.
	Blocks []*Block

	file  string // relative to the repository
	lines []string
	steps []step
}

// step is an action of Page.Run.
type step struct {
	kind  stepKind
	text  string // of the comment that asks for it
	block *Block
}

type stepKind int

const (
	runBlock stepKind = iota
	runHidden
	saveBlock
	newShell
)

// ReadPage reads a Markdown file, whose path is relative to the repository.
func ReadPage(t *testing.T, file string) *Page {
	t.Helper()
	p, err := parsePage(file, testfile.Read(t, repository.Path(t, file)))
	if err != nil {
		t.Fatalf("%s:%v", file, err)
	}
	return p
}

// Run runs the page's commands in order, except for the blocks that are marked as run by
// another test or as not run. With update, it writes the outputs that differ into the
// file instead of failing.
func (p *Page) Run(t *testing.T, update bool) {
	s := startSession(t, p.steps)
	for i, step := range p.steps {
		switch step.kind {
		case newShell:
			s.close(t)
			s = startSession(t, p.steps[i+1:])
		case saveBlock:
			s.Save(t, step.text, step.block.content)
		case runHidden:
			s.Exec(t, step.text)
		case runBlock:
			if !update || !step.block.showsOutput() {
				s.Run(t, step.block.Commands...)
				continue
			}
			for _, c := range step.block.Commands {
				if output, _ := s.runCommand(t, c, converges.MatchString(c.Text)); !s.matches(c, output) {
					c.Output = s.newOutput(c, output)
				}
			}
		}
	}
	if update {
		if err := os.WriteFile(repository.Path(t, p.file), []byte(p.text()), 0o644); err != nil {
			t.Error(err)
		}
	}
}

// NewPageSession starts a shell in which free ports replace the default ports of Meshwright and of the example.
func NewPageSession(t *testing.T) *Session {
	t.Helper()
	s := NewSession(t, Config{})
	s.ports = newPortMap()
	s.Exec(t, `export MESHWRIGHT_SERVER=http://127.0.0.1:9018 MESHWRIGHT_REST_ADDR=127.0.0.1:9018 \
		MESHWRIGHT_RAFT_ADDR=127.0.0.1:9019 MESHWRIGHT_XDS_ADDR=127.0.0.1:15010 \
		MESHWRIGHT_XDS_TLS_ADDR=127.0.0.1:15012 MESHWRIGHT_HTTP_ADDR=127.0.0.1:15020 \
		SHOP_1_XDS_ADDR=127.0.0.1:15031 SHOP_1_ISTIOD_ADDR=127.0.0.1:15041 \
		SHOP_2_XDS_ADDR=127.0.0.1:15032 SHOP_2_ISTIOD_ADDR=127.0.0.1:15042`)
	return s
}

// startSession starts the shell for steps, up to the next new session. It also starts a server, unless those steps do.
func startSession(t *testing.T, steps []step) *Session {
	if end := slices.IndexFunc(steps, func(s step) bool { return s.kind == newShell }); end >= 0 {
		steps = steps[:end]
	}
	s := NewPageSession(t)
	if len(steps) > 0 && !hasOwnServer(steps) {
		s.Exec(t, "meshwright server")
	}
	return s
}

func hasOwnServer(steps []step) bool {
	return slices.ContainsFunc(steps, func(s step) bool {
		if s.kind == runHidden {
			return strings.Contains(s.text, "meshwright server") || isServer(s.text)
		}
		return s.kind == runBlock && slices.ContainsFunc(s.block.Commands, func(c *Command) bool { return isServer(c.Text) })
	})
}

// text returns the page with the current outputs of its commands.
func (p *Page) text() string {
	lines := slices.Clone(p.lines)
	for _, b := range slices.Backward(p.Blocks) {
		for _, c := range slices.Backward(b.Commands) {
			var output []string
			for _, line := range c.Output {
				output = append(output, strings.TrimRight(c.indent+line, " "))
			}
			lines = slices.Replace(lines, c.first, c.last, output...)
		}
	}
	return strings.Join(lines, "\n")
}
