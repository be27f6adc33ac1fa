// Package sorted puts lists into the canonical order that deterministic output needs.
package sorted

import "slices"

// Unique returns the elements of a list, each once, in order. It does not change the list.
func Unique[S ~string](s []S) []S {
	if len(s) == 0 {
		return nil
	}
	s = slices.Clone(s)
	slices.Sort(s)
	return slices.Compact(s)
}
