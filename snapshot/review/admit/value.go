package admit

import (
	"math"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/internal/sorted"
)

// usualValues lists values for the attributes that every call has. A gained call has the first that suits it.
var usualValues = Attributes{
	portKey:          {"8080"},
	methodKey:        {"GET", "POST", "PUT", "DELETE", "PATCH", "OPTIONS", "HEAD"},
	pathKey:          {"/"},
	hostKey:          {"example.com"},
	sourceIPKey:      usualAddresses,
	remoteIPKey:      usualAddresses,
	destinationIPKey: usualAddresses,
	transportKey:     {string(corev1.ProtocolTCP), string(corev1.ProtocolUDP), string(corev1.ProtocolSCTP)},
}

// usualAddresses ends with the first address of each family, which completes [addressesAround].
var usualAddresses = []string{"192.0.2.1", "2001:db8::1", "0.0.0.0", "::"}

// plainCall returns the attributes of a GET request without an identity or a token.
func plainCall() Attributes {
	call := Attributes{httpKey: {"true"}}
	for attribute, values := range usualValues {
		call[attribute] = values[:1]
	}
	return call
}

// forms holds the form that each value of an attribute has. Other attributes can have any text that is not empty.
var forms = map[string]glob{
	principalKey:  joinGlobs("*/ns/*/sa/*", atLeastOnce(anySegment)),
	userKey:       slices.Concat(atLeastOnce(anyText), literal("/"), atLeastOnce(anySegment)),
	methodKey:     atLeastOnce(glob{{bytes: upperCase + digits + templateSymbols, isRepeated: true}}),
	pathKey:       append(literal("/"), anyText...),
	ServerNameKey: slices.Concat(anyText, glob{{bytes: ".", isInverted: true}}),
	hostKey:       atLeastOnce(glob{{bytes: upperCase, isInverted: true, isRepeated: true}}),
}

// findValues returns values for attribute that meet all conditions on it in chosen.
func (s *search) findValues(attribute string, chosen term) (values []string, isFound bool) {
	var required, excluded term
	for _, c := range chosen {
		switch {
		case c.attribute != attribute:
		case c.isNegated:
			excluded = append(excluded, c)
		default:
			required = append(required, c)
		}
	}
	if len(required) == 0 && usualValues[attribute] == nil {
		return nil, true
	}

	parts := []term{required}
	if isList(attribute) { // each condition can have a value of its own
		parts = slices.Collect(slices.Chunk(required, 1))
	}
	for _, part := range parts {
		value, isFound := s.findValue(attribute, withoutExcludedPatterns(part, excluded), excluded)
		if !isFound {
			return nil, false
		}
		values = append(values, value)
	}
	return sorted.Unique(values), true
}

// withoutExcludedPatterns drops the patterns from required that excluded repeats. A changed rule keeps most of its patterns,
// and may have one for each of thousands of clusters.
func withoutExcludedPatterns(required, excluded term) term {
	required = slices.Clone(required)
	for i := range required {
		c := &required[i]
		for _, other := range excluded {
			if other.key == c.key {
				c.patterns = slices.DeleteFunc(slices.Clone(c.patterns), sets.New(other.patterns...).Has)
			}
		}
	}
	return required
}

// findValue returns a single value that meets all conditions in required, none of which is negated, and in excluded, all of which are.
func (s *search) findValue(attribute string, required, excluded term) (value string, isFound bool) {
	all := slices.Concat(required, excluded)
	form, hasForm := forms[attribute]
	for _, value := range slices.Concat(usualValues[attribute], namedValues(attribute, required, all)) {
		fails := func(c condition) bool { return !s.holds(c, []string{value}) }
		if !slices.ContainsFunc(all, fails) && (!hasForm || form.matches(value)) {
			return value, true
		}
		if !s.budget.isLeft() {
			return "", false
		}
	}
	if isAddress(attribute) || attribute == portKey || attribute == transportKey {
		return "", false
	}

	// No value that a pattern names will do, so only the patterns with wildcards remain.
	if !hasForm {
		form = atLeastOnce(anyText)
	}
	wanted := [][]glob{{form}}
	for _, c := range required {
		c.patterns = slices.DeleteFunc(slices.Clone(c.patterns), func(pattern string) bool { return isExact(c.key, pattern) })
		if len(c.patterns) == 0 {
			return "", false
		}
		wanted = append(wanted, s.globsOf(c))
	}
	return findText(wanted, s.globsOf(excluded...), s.budget)
}

// isExact reports whether pattern matches only its own text.
func isExact(key, pattern string) bool {
	return isPlain(key, pattern) && !strings.HasPrefix(pattern, "*") && !strings.HasSuffix(pattern, "*")
}

func (s *search) globsOf(conditions ...condition) (globs []glob) {
	for _, c := range conditions {
		for _, pattern := range c.patterns {
			globs = append(globs, globOf(c.key, pattern))
			s.budget.spend(len(pattern))
		}
	}
	return globs
}

// namedValues returns the values that conditions single out. required is a part of all. For addresses and ports, the result has a
// value from each interval in which no condition changes its result.
func namedValues(attribute string, required, all term) (values []string) {
	switch {
	case isAddress(attribute):
		for _, c := range all {
			for _, pattern := range c.patterns {
				values = append(values, addressesAround(rangeOf(pattern))...)
			}
		}
	case attribute == portKey:
		for _, c := range all {
			for _, pattern := range c.patterns {
				first, last := portRange(pattern)
				values = append(values, strconv.Itoa(first), strconv.Itoa(last%math.MaxUint16+1))
			}
		}
		values = append(values, "1")
	default:
		for _, c := range required {
			for _, pattern := range c.patterns {
				if attribute == hostKey {
					pattern = strings.ToLower(pattern)
				}
				if isExact(c.key, pattern) {
					values = append(values, pattern)
				}
			}
		}
	}
	return values
}

// addressesAround returns the first address of a range, and the first address after it.
func addressesAround(p netip.Prefix) []string {
	if !p.IsValid() {
		return nil
	}
	last := p.Addr().AsSlice()
	for bit := p.Bits(); bit < 8*len(last); bit++ {
		last[bit/8] |= 0x80 >> (bit % 8)
	}
	if end, _ := netip.AddrFromSlice(last); end.Next().IsValid() {
		return []string{p.Addr().String(), end.Next().String()}
	}
	return []string{p.Addr().String()}
}
