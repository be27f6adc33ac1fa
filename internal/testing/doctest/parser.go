package doctest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// fence matches the line that opens a fenced block. It captures the indentation, the fence and the language.
var fence = regexp.MustCompile("^( *)(```+|~~~+) *([a-z]*)")

// directive matches an HTML comment that is a doctest directive. It captures the keyword and the text.
var directive = regexp.MustCompile(`(?s)^<!-- *(not run|run by|run|file|varies|new session)(?:: *(.*?))?\s*-->$`)

// parsePage parses the blocks and steps of a Markdown file. Errors start with the line number.
func parsePage(file, text string) (*Page, error) {
	p := &Page{file: file, lines: strings.Split(text, "\n")}
	marks := map[string]string{} // the directives for the next block, by keyword
	for i := 0; i < len(p.lines); i++ {
		var err error
		if strings.HasPrefix(strings.TrimSpace(p.lines[i]), "<!--") {
			i, err = p.parseComment(i, marks)
		} else if fence.MatchString(p.lines[i]) {
			i, err = p.parseBlock(i, marks)
			clear(marks)
		}
		if err != nil {
			return nil, err
		}
	}
	return p, nil
}

// parseComment parses the comment that starts at line index first, and returns the index of its last line.
func (p *Page) parseComment(first int, marks map[string]string) (last int, err error) {
	last = first
	for !strings.Contains(p.lines[last], "-->") {
		last++
		if last == len(p.lines) {
			return 0, fmt.Errorf("%d: the HTML comment is never closed", first+1)
		}
	}
	found := directive.FindStringSubmatch(strings.TrimSpace(strings.Join(p.lines[first:last+1], "\n")))
	if found == nil {
		return last, nil
	}
	keyword := found[1]
	text := found[2]
	switch {
	case keyword == "new session":
		p.steps = append(p.steps, step{kind: newShell})
	case text == "":
		return 0, fmt.Errorf("%d: the directive has no text: write <!-- %s: ... -->", first+1, keyword)
	case keyword == "run":
		p.steps = append(p.steps, step{kind: runHidden, text: text})
	default:
		marks[keyword] = text
	}
	return last, nil
}

// parseBlock parses the fenced block that starts at line index first, and returns the index of its last line.
func (p *Page) parseBlock(first int, marks map[string]string) (last int, err error) {
	opening := fence.FindStringSubmatch(p.lines[first])
	indent := opening[1]
	language := opening[3]
	b := &Block{file: p.file, line: first + 1, RunBy: marks["run by"], NotRun: marks["not run"]}
	for last = first + 1; last < len(p.lines) && strings.TrimSpace(p.lines[last]) != opening[2]; last++ {
		b.content += strings.TrimPrefix(p.lines[last], indent) + "\n"
	}
	switch {
	case last == len(p.lines):
		return 0, fmt.Errorf("%d: the code block is never closed", b.line)
	case marks["file"] != "":
		p.steps = append(p.steps, step{kind: saveBlock, text: marks["file"], block: b})
	case slices.Contains([]string{"sh", "bash", "shell", "zsh"}, language):
		return 0, fmt.Errorf("%d: a block that is tagged %q is not tested: tag it \"console\", and start each command with \"$ \" (see internal/testing/doctest/doc.go)",
			b.line, language)
	case language == "console":
		if err := b.parseCommands(indent, strings.Fields(marks["varies"])); err != nil {
			return 0, err
		}
		if b.RunBy == "" && b.NotRun == "" {
			p.steps = append(p.steps, step{kind: runBlock, block: b})
		}
	case len(marks) == 0:
		return last, nil
	}
	p.Blocks = append(p.Blocks, b)
	return last, nil
}

// parseCommands splits the content of a console block into commands and their outputs.
func (b *Block) parseCommands(indent string, varies []string) error {
	number := b.line
	var c *Command
	for line := range strings.Lines(b.content) {
		line = strings.TrimSuffix(line, "\n")
		number++
		text, hasPrompt := strings.CutPrefix(line, "$ ")
		switch {
		case c != nil && len(c.Output) == 0 && strings.HasPrefix(line, "> "):
			return fmt.Errorf("%d: a pasted \"> \" prompt redirects the output: remove it, and continue the command with a backslash or <<EOF",
				number)
		case c != nil && isUnfinished(c.Text):
			c.Text += "\n" + line
			c.first = number
		case hasPrompt:
			c = &Command{Text: text, block: b, varies: varies, line: number, first: number, indent: indent}
			b.Commands = append(b.Commands, c)
		case c == nil:
			return fmt.Errorf("%d: the first line of a console block must be a command that starts with \"$ \"", number)
		case strings.HasSuffix(c.Text, "|") || strings.HasSuffix(c.Text, "&&"):
			return fmt.Errorf("%d: end the line with a backslash to continue the command", c.first)
		default:
			c.Output = append(c.Output, line)
		}
		c.last = number
	}
	if c != nil && isUnfinished(c.Text) {
		return fmt.Errorf("%d: the block ends within the command: remove the last backslash, or add the line EOF", c.line)
	}
	return nil
}

// isUnfinished reports whether command continues on the next line. The site's copy button follows the same rule: see
// tools/site/hooks.py.
func isUnfinished(command string) bool {
	if strings.Contains(command, "<<EOF") || strings.Contains(command, "<<'EOF'") {
		return !strings.HasSuffix(command, "\nEOF")
	}
	return strings.HasSuffix(command, `\`)
}
