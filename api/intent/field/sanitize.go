package field

import (
	"strings"
	"unicode"
)

// InvalidName replaces a malformed name in a report from a cluster. The report is not rejected, because the
// failure that it describes would then go unnoticed.
const InvalidName = "(invalid)"

// isNameCharacter reports whether r occurs in object names, addresses, versions, label selectors or xDS node IDs.
func isNameCharacter(r rune) bool {
	isLetter := ('a' <= r && r <= 'z') || ('A' <= r && r <= 'Z')
	isDigit := '0' <= r && r <= '9'
	return isLetter || isDigit || strings.ContainsRune("-_.:/=,*+~%[]", r)
}

// SanitizeName returns a name that a cluster has reported, or [InvalidName] if it contains spaces, quotes,
// control characters or other characters that don't occur in names.
func SanitizeName(name string) string {
	if strings.TrimLeftFunc(name, isNameCharacter) != "" {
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
