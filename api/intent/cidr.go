package intent

import (
	"net/netip"
	"slices"
)

// CommonCIDRs returns the address ranges that both lists contain, in the order of a. The CIDRs must be valid.
func CommonCIDRs(a, b []string) (common []string) {
	for _, first := range a {
		outer := netip.MustParsePrefix(first)
		var within []string
		for _, second := range b {
			other := netip.MustParsePrefix(second)
			if !outer.Overlaps(other) {
				continue
			}
			if other.Bits() <= outer.Bits() {
				within = []string{first}
				break
			}
			within = append(within, second)
		}
		common = append(common, within...)
	}
	return slices.Compact(common)
}

// CoversCIDRs reports whether each range of inner is within a range of outer. A text that is not a CIDR covers only itself.
func CoversCIDRs(outer, inner []string) bool {
	return !slices.ContainsFunc(inner, func(text string) bool {
		return !slices.ContainsFunc(outer, func(other string) bool { return coversCIDR(other, text) })
	})
}

func coversCIDR(outer, inner string) bool {
	large, _ := netip.ParsePrefix(outer) // an invalid prefix overlaps nothing
	small, _ := netip.ParsePrefix(inner)
	isMapped := small.Addr().Is4In6() // a proxy or a network plugin may read it as an IPv4 range
	return outer == inner || (!isMapped && large.Overlaps(small) && large.Bits() <= small.Bits())
}
