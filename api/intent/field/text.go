package field

import (
	"fmt"
	"regexp"
	"strings"
)

var tokenRE = regexp.MustCompile("^[!#$%&'*+.^_`|~0-9A-Za-z-]+$")

// CheckNotEmpty refuses an empty text.
func CheckNotEmpty(s string) string {
	if s == "" {
		return "must not be empty"
	}
	return ""
}

// CheckRequired refuses a list that is missing or null. The author has to write
// an empty one.
func CheckRequired(list []string, example string) string {
	if list == nil {
		return "is required: write " + example
	}
	return ""
}

// Emptied is the message for an empty list or map where a missing one means
// that there is no limit.
const Emptied = "must not be empty: leave it out if there is no limit"

// CheckNotEmptied refuses an empty list where a missing one means "no limit".
// Its author may have meant that nothing is allowed.
func CheckNotEmptied[E any](list []E) string {
	if list != nil && len(list) == 0 {
		return Emptied
	}
	return ""
}

// CheckText refuses control characters, which can't be in a header.
func CheckText(s string) string {
	if strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r == 0x7f }) {
		return fmt.Sprintf("%q holds a control character", Clip(s))
	}
	return ""
}

// CheckToken is a token of RFC 9110, section 5.6.2: a header's or method's name.
func CheckToken(s string) string {
	if !tokenRE.MatchString(s) {
		return fmt.Sprintf("%q must be a token: letters, digits and !#$%%&'*+-.^_`|~", Clip(s))
	}
	return ""
}

// Clip shortens input that an error message repeats.
func Clip(s string) string {
	if len(s) > 200 {
		return s[:200] + "…"
	}
	return s
}
