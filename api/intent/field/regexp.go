package field

import (
	"regexp"
	"regexp/syntax"
	"strings"
	"unicode/utf8"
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

// ignoresCase finds the flag with which the parser visits each character of a range.
var ignoresCase = regexp.MustCompile(`\(\?[msU-]*i`)

// RegexpSteps estimates the work to compile a regular expression, in steps of about 5 ns. Its own work
// is limited: it does not parse an expression that is costly to parse.
func RegexpSteps(expression string) int {
	const most, mostToParse = 1 << 28, 1 << 22
	if expression == "" {
		return 0
	}
	count := func(text string) int64 { return int64(strings.Count(expression, text)) }
	classes := count(`\p`) + count(`\P`)
	steps := 500 + 40*int64(len(expression)) + 20_000*classes
	if ignoresCase.MatchString(expression) {
		steps += 100_000*classes + 3000*count("-")
		if count(`\x{`) > 0 || utf8.RuneCountInString(expression) < len(expression) {
			steps += 1_500_000 * count("-")
		}
	}
	if steps > mostToParse {
		return most
	}
	if parsed, err := syntax.Parse(expression, syntax.Perl); err == nil {
		steps += 80 * expandedSize(parsed)
	}
	return int(min(2*steps, most))
}

// expandedSize returns the size of an expression with its repetitions written out.
func expandedSize(re *syntax.Regexp) int64 {
	size := int64(1 + len(re.Rune))
	if re.Op == syntax.OpCharClass {
		size = int64(1 + len(re.Rune)/8)
	}
	for _, sub := range re.Sub {
		size += expandedSize(sub)
	}
	return size * int64(max(1, re.Min, re.Max))
}
