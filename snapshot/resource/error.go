package resource

import "strings"

// OneLine returns a message without line breaks and repeated spaces. It also replaces the
// no-break spaces that protobuf randomly puts into its messages.
func OneLine(s string) string {
	return strings.Join(strings.Fields(strings.ReplaceAll(s, "\u00a0", " ")), " ")
}
