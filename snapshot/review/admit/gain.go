package admit

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// Gain returns a call that the policies next admit and the policies old refuse, or nil if there is none. All policies select
// the same pods on cluster. Its work depends on the rules that differ, and is charged to budget.
//
// If isCertain is false and there is a call, whether it is gained depends on something unknown: an external authorizer, a
// doubtful policy, Istio's release, or a NetworkPolicy in front of the proxy. If there is no call, Gain could not rule one out,
// because the RequestAuthentications or the path filters differ, a policy of another kind is doubtful, or the budget is spent.
func Gain(old, next []Object, cluster *v1.ClusterSpec, budget *Budget) (call *Call, isCertain bool) {
	s := search{budget: budget}
	if !budget.spend(termCost * countTerms(slices.Concat(old, next))) {
		return nil, false
	}
	admitted := proxyFilter(next, cluster)
	found := s.findGain(proxyFilter(old, cluster), admitted)
	if found == nil {
		found = s.findGain(filter{allow: NewNetwork(old).terms}, filter{allow: NewNetwork(next).terms})
	}
	if found == nil {
		return nil, budget.isLeft() && describesAll(old, next, admitted)
	}

	call = newCall(found)
	return call, call.Verdict(old, cluster) == response.VerdictRefused && call.Verdict(next, cluster) == response.VerdictAllowed
}

// describesAll reports whether the filters of two sets of policies describe all that differs between them. admitted is that of next.
func describesAll(old, next []Object, admitted filter) bool {
	isDoubtful := func(o Object) bool { return o.Doubt != "" && o.Type.ID != resource.AuthorizationPolicy }
	areEqual := func(id resource.TypeID) bool {
		return slices.EqualFunc(OfType(old, id), OfType(next, id), func(a, b Object) bool { return proto.Equal(a.Spec, b.Spec) })
	}
	return !slices.ContainsFunc(slices.Concat(old, next), isDoubtful) && areEqual(resource.RequestAuthentication) &&
		(areEqual(resource.EnvoyFilter) || !admitted.tests(pathKey))
}

// A Budget limits the work of all searches that share it. The zero value is a full budget.
type Budget struct{ spent int }

// Work is counted in matches of a plain pattern.
const (
	maxWork  = 20_000_000 // takes about half a second
	termCost = 100        // of building and hashing one term
	globCost = 100        // of matching a pattern that is not plain
)

func (b *Budget) isLeft() bool { return b.spent < maxWork }

// spend reports whether any of the budget is left after work.
func (b *Budget) spend(work int) bool {
	b.spent += work
	return b.isLeft()
}

// A search looks for a call that matches some terms and avoids others. It starts with any call. While a term stands in the way,
// it tries each condition that would settle that term, and changes the call to meet it. A settled term stays settled, so the
// search ends, and it tries every alternative, so it misses no call.
type search struct {
	budget   *Budget
	required [][]term // the call must match a term in each list
	avoided  []term
}

// A candidate is a call, and the conditions that the search has chosen for it, all of which it meets.
type candidate struct {
	chosen     term
	attributes Attributes // an attribute that has no entry is absent
}

// findGain returns the attributes of a call that next admits and old refuses, or nil. It has an entry for each attribute in either.
func (s *search) findGain(old, next filter) Attributes {
	newAllows, liftedDenials := withoutTerms(next.allow, old.allow), withoutTerms(old.deny, next.deny)
	if len(newAllows)+len(liftedDenials) == 0 {
		return nil
	}
	all := slices.Concat(old.allow, old.deny, next.allow, next.deny)
	stillRefused := slices.Concat(next.deny, impossibleCalls)
	start := candidate{attributes: plainCall()}

	s.required, s.avoided = [][]term{newAllows}, slices.Concat(old.allow, stillRefused)
	found := s.find(start)
	if found == nil {
		s.required, s.avoided = [][]term{liftedDenials, next.allow}, stillRefused
		found = s.find(start)
	}
	if found == nil {
		return nil
	}

	for _, t := range all {
		for _, c := range t {
			if found[c.attribute] == nil {
				found[c.attribute] = []string{}
			}
		}
	}
	return found
}

// impossibleCalls match the calls that nobody can make.
var impossibleCalls = append(ruleTerms(resource.RuleForNobody(), "", ""), term{has(ServerNameKey, "*"), hasIdentity.negated(), overHTTP})

// find returns the attributes of a call that meets the conditions of c and of s, or nil.
func (s *search) find(c candidate) Attributes {
	for _, terms := range s.required {
		if s.firstMatch(terms, c) >= 0 {
			continue
		}
		for _, t := range terms {
			if found := s.findWith(c, t...); found != nil {
				return found
			}
		}
		return nil
	}

	i := s.firstMatch(s.avoided, c)
	if i < 0 {
		return c.attributes
	}
	for _, met := range s.avoided[i] {
		if found := s.findWith(c, met.negated()); found != nil {
			return found
		}
		c.chosen = c.chosen.with(met)
	}
	return nil
}

// findWith is like find, after c has been changed to meet further conditions.
func (s *search) findWith(c candidate, more ...condition) Attributes {
	c.chosen = c.chosen.with(more...)
	for _, added := range more {
		if !s.budget.spend(len(c.chosen)) {
			return nil
		}
		if s.holds(added, c.attributes[added.attribute]) {
			continue
		}
		values, isFound := s.findValues(added.attribute, c.chosen)
		if !isFound {
			return nil
		}
		c.attributes = maps.Clone(c.attributes)
		c.attributes[added.attribute] = values
	}
	return s.find(c)
}

// firstMatch returns the index of the first of terms that matches c, or -1.
func (s *search) firstMatch(terms []term, c candidate) int {
	fails := func(next condition) bool { return !s.holds(next, c.attributes[next.attribute]) }
	for i, t := range terms {
		if !slices.ContainsFunc(t, fails) {
			return i
		}
	}
	return -1
}

func (s *search) holds(c condition, values []string) bool {
	work := len(c.patterns)
	for _, pattern := range c.patterns {
		if !isPlain(c.key, pattern) {
			work += globCost
		}
	}
	s.budget.spend(1 + work*len(values))
	return c.holds(values)
}
