package field

import (
	"fmt"
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode"
)

// maxProgram limits the number of instructions in a compiled regular expression. If an expression is too large,
// Envoy rejects the whole route configuration, including other tenants' routes. Istio's proxies accept up to
// 32768 instructions.
const maxProgram = 16384

// CheckRegexp checks that expression is an RE2 regular expression that proxies can compile.
func CheckRegexp(expression string) string {
	size, err := programSize(expression)
	switch {
	case err != nil:
		return "is not a regular expression (RE2): " + Clip(err.Error())
	case size > maxProgram:
		return "is too large for proxies: use smaller repetition counts or character classes"
	}
	for _, token := range regexpTokenRE.FindAllString(expression, -1) {
		if !isPortable(token) {
			return fmt.Sprintf("contains %s, which proxies don't support because they match bytes: use ASCII, or escapes up to \\xFF",
				Clip(token))
		}
	}
	return ""
}

// regexpTokenRE matches the escape sequences and non-ASCII characters in a regular expression.
var regexpTokenRE = regexp.MustCompile(`\\[pPx]\{[^}]*\}|\\[pP].|\\[4-7][0-7]{2}|\\[[:ascii:]]|[[:^ascii:]]`)

// isPortable reports whether Envoy's RE2 supports a match of regexpTokenRE. Go also accepts
// code points above 255, and more names of Unicode classes.
func isPortable(token string) bool {
	kind := token[:2]
	argument := strings.Trim(token[2:], "{^}")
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
			return "the combined size of the regular expressions is too large for proxies: use fewer expressions or smaller repetition counts"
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
