// Package abbrev shortens long texts and lists for messages.
package abbrev

import (
	"fmt"
	"slices"
	"strings"
)

// Bytes returns text, or its first limit bytes followed by "…". It never cuts a UTF-8 character.
func Bytes(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "…"
}

// Width returns text, or its start followed by "…", in at most width characters.
func Width(text string, width int) string {
	if r := []rune(text); len(r) > width {
		return string(r[:width-1]) + "…"
	}
	return text
}

// List returns items, or a new list of the first limit items followed by "and N more" and hint.
func List(items []string, limit int, hint string) []string {
	if len(items) <= limit {
		return items
	}
	return append(slices.Clip(items[:limit]), More(len(items)-limit)+hint)
}

// Join names the first limit items and counts the others, as in "a, b and 3 more".
func Join(items []string, limit int) string {
	if len(items) <= limit {
		return strings.Join(items, ", ")
	}
	return WithMore(strings.Join(items[:limit], ", "), len(items)-limit)
}

// More returns "and N more".
func More(omitted int) string { return fmt.Sprintf("and %d more", omitted) }

// WithMore returns listed, followed by "and N more" if any items were omitted.
func WithMore(listed string, omitted int) string {
	if omitted <= 0 {
		return listed
	}
	return listed + " " + More(omitted)
}
