// Package sorted puts lists into the canonical order that deterministic output needs.
package sorted

import (
	"cmp"
	"maps"
	"slices"
)

// Unique returns a sorted copy of s without duplicates.
func Unique[S ~string](s []S) []S {
	if len(s) == 0 {
		return nil
	}
	s = slices.Clone(s)
	slices.Sort(s)
	return slices.Compact(s)
}

// Lists collects slices, most of which are expected to be the very same slice, and stores each distinct slice
// once. The zero value is empty.
type Lists[S ~string] struct {
	byAddress map[listKey[S]][]S
}

type listKey[S any] struct {
	first  *S
	length int
}

// Add adds a list, which must not be modified afterward.
func (l *Lists[S]) Add(list []S) {
	if l.byAddress == nil {
		l.byAddress = map[listKey[S]][]S{}
	}
	if len(list) > 0 {
		l.byAddress[listKey[S]{&list[0], len(list)}] = list
	}
}

// Union returns the elements of all lists, sorted and without duplicates.
func (l *Lists[S]) Union() []S {
	return Unique(slices.Concat(slices.Collect(maps.Values(l.byAddress))...))
}

// Contains reports whether the sorted list contains element.
func Contains[S ~string](list []S, element S) bool {
	_, isFound := slices.BinarySearch(list, element)
	return isFound
}

// Without returns the elements of list that are not in others. Both lists must be sorted.
func Without[T cmp.Ordered](list, others []T) []T {
	if slices.Equal(list, others) {
		return nil
	}
	var out []T
	for _, element := range list {
		for len(others) > 0 && others[0] < element {
			others = others[1:]
		}
		if len(others) == 0 || others[0] != element {
			out = append(out, element)
		}
	}
	return out
}

// Keys returns the keys of a map, in order.
func Keys[K ~string, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }
