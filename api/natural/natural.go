// Package natural orders names as people expect: shop-2 comes before shop-100.
package natural

import (
	"cmp"
	"slices"
	"strings"
)

// Compare compares a and b byte by byte, except that runs of digits are compared numerically. It returns -1, 0
// or +1, and returns 0 only if a and b are identical.
func Compare[S ~string](a, b S) int {
	x, y := string(a), string(b)
	for x != "" && y != "" {
		m := countDigits(x)
		n := countDigits(y)
		order := 0
		if m == 0 || n == 0 {
			order = cmp.Compare(x[0], y[0])
			m = 1
			n = 1
		} else {
			first, second := strings.TrimLeft(x[:m], "0"), strings.TrimLeft(y[:n], "0")
			order = cmp.Or(cmp.Compare(len(first), len(second)), strings.Compare(first, second))
		}
		if order != 0 {
			return order
		}
		x, y = x[m:], y[n:]
	}
	return cmp.Or(cmp.Compare(len(x), len(y)), cmp.Compare(a, b))
}

// countDigits returns the number of leading digits in s.
func countDigits(s string) (n int) {
	for n < len(s) && '0' <= s[n] && s[n] <= '9' {
		n++
	}
	return n
}

// Sorted returns a copy of names in natural order.
func Sorted[S ~string](names []S) []S {
	names = slices.Clone(names)
	slices.SortFunc(names, Compare)
	return names
}
