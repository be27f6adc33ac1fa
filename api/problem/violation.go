package problem

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

var pointerEscapes = strings.NewReplacer("~", "~0", "/", "~1")

// EscapePointer escapes the name of a member for a JSON pointer.
func EscapePointer(member string) string { return pointerEscapes.Replace(member) }

// maxMember bounds how much of a member's name a pointer shows: each violation
// below the member repeats it.
const maxMember = 256

// PrefixFields moves the fields of violations into a member: /port becomes
// /spec/port.
func PrefixFields(violations []field.Violation, member string) {
	if len(violations) > 0 && len(member) > maxMember {
		member = strings.ToValidUTF8(member[:maxMember], "") + "…"
	}
	for i := range violations {
		violations[i].Field = "/" + EscapePointer(member) + violations[i].Field
	}
}

// SortViolations sorts violations by field, and keeps the order of those of one
// field.
func SortViolations(violations []field.Violation) {
	slices.SortStableFunc(violations, func(a, b field.Violation) int { return strings.Compare(a.Field, b.Field) })
}
