package field

import (
	"regexp"
	"strings"
	"unicode"
)

// InvalidName replaces a malformed name in a report from a cluster. The report is not rejected, because the
// failure that it describes would then go unnoticed.
const InvalidName = "(invalid)"

// reportedNameRE matches object names, addresses, versions, label selectors and xDS node IDs.
var reportedNameRE = regexp.MustCompile(`^[-\w.:/=,*+~%\[\]]*$`)

// SanitizeName returns a name that a cluster has reported, or [InvalidName] if it contains spaces, quotes,
// control characters or other characters that don't occur in names.
func SanitizeName(name string) string {
	if !reportedNameRE.MatchString(name) {
		return InvalidName
	}
	return name
}

// SanitizeText makes free text from a cluster safe to print. It replaces unprintable characters, and joins
// lines so that the text can't imitate other lines of a command's output.
func SanitizeText(text string) string {
	lines := strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
	return strings.Map(func(r rune) rune {
		switch {
		case unicode.IsGraphic(r):
			return r
		case unicode.IsSpace(r):
			return ' '
		}
		return '?'
	}, strings.Join(lines, "; "))
}
