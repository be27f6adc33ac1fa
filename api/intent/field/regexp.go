package field

import (
	"fmt"
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode"
)

// maxProgram limits the size of a compiled regular expression. If one is too
// large, Envoy refuses it together with all other routes, even those of other
// tenants. Istio's proxies accept up to 32768 instructions.
const maxProgram = 16384

// CheckRegexp checks a regular expression that a proxy matches texts with.
func CheckRegexp(expression string) string {
	size, err := programSize(expression)
	switch {
	case err != nil:
		return "is not a regular expression (RE2): " + Clip(err.Error())
	case size > maxProgram:
		return "is too large for proxies: repeat less, or name fewer characters"
	}
	for _, token := range regexpTokenRE.FindAllString(expression, -1) {
		if !isPortable(token) {
			return fmt.Sprintf("contains %s, which proxies don't support because they match bytes: use ASCII, or escapes up to \\xFF", Clip(token))
		}
	}
	return ""
}

// regexpTokenRE finds the escapes of a regular expression, and its characters outside ASCII.
var regexpTokenRE = regexp.MustCompile(`\\[pPx]\{[^}]*\}|\\[pP].|\\[4-7][0-7]{2}|\\[[:ascii:]]|[[:^ascii:]]`)

// isPortable reports whether Envoy's RE2 supports a match of regexpTokenRE. Go also accepts
// code points above 255, and more names of Unicode classes.
func isPortable(token string) bool {
	kind, argument := token[:2], strings.Trim(token[2:], "{^}")
	switch kind {
	case `\p`, `\P`:
		return unicode.Categories[argument] != nil && argument != "Cn" && argument != "LC"
	case `\x`:
		return len(strings.TrimLeft(argument, "0")) <= 2
	}
	return token[0] == '\\' && argument == ""
}

// CheckRegexpTotal limits the combined size of regular expressions, because each proxy that receives them
// compiles them all. It ignores expressions that are too large by themselves, which [CheckRegexp] reports.
func CheckRegexpTotal(expressions []string) string {
	total := 0
	for _, expression := range expressions {
		if size, _ := programSize(expression); size <= maxProgram {
			total += size
		}
		if total > 2*maxProgram {
			return "its regular expressions together are too large for proxies: use fewer, or repeat less"
		}
	}
	return ""
}

// programSize estimates how many instructions a proxy needs for a regular
// expression. Proxies match bytes, so a character class needs several
// instructions for each range outside ASCII.
func programSize(expression string) (int, error) {
	parsed, err := syntax.Parse(expression, syntax.Perl)
	if err != nil {
		return 0, err
	}
	program, err := syntax.Compile(parsed.Simplify())
	if err != nil {
		return 0, err
	}
	const perRange = 2
	size := 0
	for _, inst := range program.Inst {
		switch inst.Op {
		case syntax.InstRuneAny, syntax.InstRuneAnyNotNL:
			size += 6 * perRange
		case syntax.InstRune:
			size += max(1, perRange*len(inst.Rune)/2)
		default:
			size++
		}
	}
	return size, nil
}
