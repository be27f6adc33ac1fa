package guard

import (
	"slices"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// FindGains returns the services whose pods admit a call in next that they refuse in old, on any cluster of both States, now or
// after the clients' times have passed. It is the [rules.GainFinder] of the hub, and its work is limited by one [admit.Budget].
func FindGains(old, next *state.State, changes []state.Change) (gains rules.Gains) {
	d := diff.New(old, next, changes)
	c := newPolicyDiff(d)
	for _, t := range c.targets(d.Units()) {
		for _, class := range c.classesOf(t) {
			if next.Get(class[0]) == nil {
				continue
			}
			before, after := c.protectionOf(old, t, class[0]), c.protectionOf(next, t, class[0])
			before.addClosingPolicies(t.namespace)
			after.addClosingPolicies(t.namespace)
			call, isCertain := before.gainIn(after)
			if call == nil && isCertain {
				continue
			}
			for _, service := range slices.Concat(before.services, after.services) {
				gains.Add(service.Path, call != nil)
			}
		}
	}
	return gains
}

// gainIn is like [admit.Gain], but also considers the policies that the hub can't read, and those that will end.
func (p *protection) gainIn(next *protection) (call *admit.Call, isCertain bool) {
	sides := [][2][]admit.Object{{p.policies, next.policies}}
	if p.keepsAllowPolicy() || next.keepsAllowPolicy() {
		sides = append(sides, [2][]admit.Object{append(slices.Clip(p.policies), allowAll), append(slices.Clip(next.policies), allowAll)})
	}
	if p.hasEndingGrant() {
		sides = append(sides, [2][]admit.Object{p.lastingPolicies(), next.lastingPolicies()})
	}

	isCertain = true
	for _, side := range sides {
		call, isExact := admit.Gain(side[0], side[1], next.cluster, p.budget)
		if call != nil {
			return call, isExact
		}
		isCertain = isCertain && isExact
	}
	return nil, isCertain
}

// allowAll stands for a kept ALLOW policy, whose rules are unknown. allowNothing refuses the calls that no other policy allows.
var (
	allowAll     = allowPolicy(&security.Rule{})
	allowNothing = allowPolicy()
)

func allowPolicy(rules ...*security.Rule) admit.Object {
	spec := &security.AuthorizationPolicy{Rules: rules}
	return admit.Object{Config: &resource.Config{Type: resource.Types[resource.AuthorizationPolicy], Spec: spec}}
}

func (p *protection) keepsAllowPolicy() bool {
	return slices.ContainsFunc(p.services, intent.KeepsAllowPolicy)
}

func (p *protection) hasEndingGrant() bool { return slices.ContainsFunc(p.policies, p.isEndingGrant) }

func (p *protection) isEndingGrant(o admit.Object) bool {
	isAllow := o.Type.ID == resource.AuthorizationPolicy && admit.ActionOf(o) == security.AuthorizationPolicy_ALLOW
	return isAllow && p.grants[clientOf(o)].Until != ""
}

// lastingPolicies returns the policies that remain when all clients with a time have ended.
func (p *protection) lastingPolicies() []admit.Object {
	if !p.hasEndingGrant() {
		return p.policies
	}
	return append(slices.DeleteFunc(slices.Clone(p.policies), p.isEndingGrant), allowNothing)
}

// mayGain reports whether the policies next may admit a call that old refuses. Unknown counts as a gain.
func (p *protection) mayGain(old, next []admit.Object) bool {
	validatesTokens := func(o admit.Object) bool { return o.Type.ID == resource.RequestAuthentication }
	old, next = slices.DeleteFunc(slices.Clone(old), validatesTokens), slices.DeleteFunc(slices.Clone(next), validatesTokens)
	call, isCertain := admit.Gain(old, next, p.cluster, p.budget)
	return call != nil || !isCertain
}

// onlyRemovesClients reports whether changes only delete clients and rules, so that no document states a grant.
func onlyRemovesClients(changes []state.Change) bool {
	return !slices.ContainsFunc(changes, func(c state.Change) bool {
		return c.New != nil || (c.Path.Kind() != intent.KindClient && c.Path.Kind() != intent.KindClientRule)
	})
}
