package field

import "regexp/syntax"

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
