package resource

import "strings"

// OneLine returns s without line breaks or repeated spaces. It also replaces the no-break spaces that protobuf
// randomly inserts into its error messages.
func OneLine(s string) string {
	return strings.Join(strings.Fields(strings.ReplaceAll(s, "\u00a0", " ")), " ")
}
