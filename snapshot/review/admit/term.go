package admit

import (
	"hash/maphash"
	"slices"
)

// A condition holds if one of its patterns matches a value of its attribute. If it is negated, it holds if none does.
type condition struct {
	key, attribute string
	patterns       []string
	isNegated      bool
}

// has returns the condition that one of patterns matches.
func has(key string, patterns ...string) condition {
	return condition{key: key, attribute: attributeOf(key), patterns: patterns}
}

func (c condition) negated() condition {
	c.isNegated = !c.isNegated
	return c
}

// holds reports whether c holds for the values of its attribute.
func (c condition) holds(values []string) bool {
	for _, value := range values {
		for _, pattern := range c.patterns {
			if matches(c.key, pattern, value) {
				return !c.isNegated
			}
		}
	}
	return c.isNegated
}

// assumptionPrefix begins the attributes that stand for something unknown, such as the answer of an external authorizer.
const assumptionPrefix = "assumption: "

// assume returns the condition that a statement is true. [Gain] tries both possibilities, with the same one for both sets of policies.
func assume(statement string) condition { return has(assumptionPrefix+statement, "*") }

// A term matches the calls that meet all of its conditions.
type term []condition

// with returns t with further conditions, and doesn't modify t.
func (t term) with(more ...condition) term { return append(slices.Clip(t), more...) }

// withValues is like with for the values and notValues of a condition in a policy. Either may be empty.
func (t term) withValues(key string, values, notValues []string) term {
	if len(values) > 0 {
		t = t.with(has(key, values...))
	}
	if len(notValues) > 0 {
		t = t.with(has(key, notValues...).negated())
	}
	return t
}

// hash returns the same number for terms that are written alike.
func (t term) hash(seed maphash.Seed) uint64 {
	var h maphash.Hash
	h.SetSeed(seed)
	for _, c := range t {
		maphash.WriteComparable(&h, c.isNegated)
		h.WriteString(c.key)
		for _, pattern := range c.patterns {
			h.WriteByte(0)
			h.WriteString(pattern)
		}
	}
	return h.Sum64()
}

// withoutTerms returns the terms that others doesn't contain.
func withoutTerms(terms, others []term) (rest []term) {
	seed := maphash.MakeSeed()
	byHash := make(map[uint64]term, len(others))
	for _, t := range others {
		byHash[t.hash(seed)] = t
	}
	isSame := func(a, b condition) bool {
		return a.key == b.key && a.isNegated == b.isNegated && slices.Equal(a.patterns, b.patterns)
	}
	for _, t := range terms {
		if other, exists := byHash[t.hash(seed)]; !exists || !slices.EqualFunc(t, other, isSame) {
			rest = append(rest, t)
		}
	}
	return rest
}
