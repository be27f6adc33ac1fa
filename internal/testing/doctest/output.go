package doctest

import (
	"regexp"
	"strings"
)

const (
	timePattern       = `\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)`
	identifierPattern = `[0-9a-f]{16,}`
	anyLines          = `(?:.*\n)*?`
)

// varying returns a pattern for the parts of the output that may differ from the page: timestamps, identifiers,
// words that the page declares as varying, and "...".
func varying(words string) *regexp.Regexp {
	return regexp.MustCompile(`(` + timePattern + `)|(` + identifierPattern + `)|(` + words + `)|\.\.\.`)
}

// columnGap matches the space between two columns of a table.
var columnGap = regexp.MustCompile(` {2,}`)

// matches reports whether output matches the output that the page shows for c. It also records the real values
// of the page's identifiers.
func (s *Session) matches(c *Command, output string) bool {
	words := `\b\B` // matches nothing
	if len(c.varies) > 0 {
		words = `\b(?:` + strings.Join(c.varies, "|") + `)\b`
	}
	pattern := "^"
	var shown []string // the page's identifiers, one per capture group in pattern
	for _, line := range c.Output {
		text, ids := linePattern(strings.TrimRight(line, " "), words)
		pattern += text
		shown = append(shown, ids...)
	}
	if isServer(c.Text) {
		pattern += anyLines // a server keeps logging
	}
	if output != "" && !strings.HasSuffix(output, "\n") {
		output += "\n"
	}
	found := regexp.MustCompile(pattern + "$").FindStringSubmatch(output)
	if found == nil {
		return false
	}
	for i, id := range shown {
		if real, known := s.ids[id]; known && real != found[i+1] {
			return false
		}
		s.ids[id] = found[i+1]
	}
	return true
}

// linePattern returns the regular expression for one output line of the page, with a capture group for each
// identifier in the line.
func linePattern(line, words string) (pattern string, ids []string) {
	if strings.TrimSpace(line) == "..." {
		return anyLines, nil
	}
	done := 0
	for _, at := range varying(words).FindAllStringSubmatchIndex(line, -1) {
		pattern += regexp.QuoteMeta(line[done:at[0]])
		done = at[1]
		switch {
		case at[2] >= 0:
			pattern += timePattern
		case at[4] >= 0:
			pattern += `(` + identifierPattern + `)`
			ids = append(ids, line[at[0]:at[1]])
		case at[6] >= 0:
			pattern += words
		default:
			pattern += `.*?`
		}
	}
	pattern += regexp.QuoteMeta(line[done:])
	body := strings.TrimLeft(pattern, " ")
	indent := pattern[:len(pattern)-len(body)]
	return indent + columnGap.ReplaceAllString(body, " {2,}") + ` *\n`, ids
}

// newOutput returns the output that the page will show for a command. It keeps the
// identifiers that the page already shows.
func (s *Session) newOutput(c *Command, output string) []string {
	identifier := regexp.MustCompile(identifierPattern)
	shown := identifier.FindAllString(strings.Join(c.Output, "\n"), -1)
	real := identifier.FindAllString(output, -1)
	if len(shown) == len(real) {
		for i := range shown {
			s.ids[shown[i]] = real[i]
		}
	}
	for shown, real := range s.ids {
		output = strings.ReplaceAll(output, real, shown)
	}
	return strings.Split(strings.TrimSuffix(output, "\n"), "\n")
}
