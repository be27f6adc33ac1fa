package protection

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"
	security "istio.io/api/security/v1beta1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// routingTypes admit nobody by themselves if Meshwright generates them. The intents decide what a gateway exposes.
var routingTypes = []resource.TypeID{
	resource.Namespace, resource.Secret, resource.Service, resource.EndpointSlice, resource.ServiceEntry, resource.WorkloadEntry,
	resource.DestinationRule, resource.Gateway, resource.VirtualService, resource.Sidecar, resource.EnvoyFilter,
	resource.HTTPRoute, resource.GRPCRoute, resource.DNSEndpoint,
}

// checkObjects judges the changed objects of the protected units, in whichever namespace they are. It finds what harmless changes
// cause together with the rest of the fleet, such as a route that moves the policies to a waypoint.
func (f *finder) checkObjects(ctx context.Context, d *diff.Diff, units []intent.Path) error {
	effects, err := d.Effects(ctx)
	for _, e := range effects {
		for _, c := range e.Objects {
			o := cmp.Or(c.New, c.Old)
			origins := slices.Concat(o.Origins, cmp.Or(c.Old, o).Origins)
			i := slices.IndexFunc(units, func(unit intent.Path) bool {
				return slices.ContainsFunc(origins, func(origin intent.Path) bool { return origin.IsWithin(unit) })
			})
			isRaw := slices.ContainsFunc(origins, func(p intent.Path) bool { return p.Kind() == intent.KindIstioResource })
			if i >= 0 && (isRaw || !(slices.Contains(routingTypes, o.Type.ID) || onlyNarrows(c))) {
				f.add(units[i], f.namespacesOf(units[i])...)
			}
		}
	}
	return err
}

// onlyNarrows reports whether c changes an AuthorizationPolicy, and is certain to admit no further call.
func onlyNarrows(c resource.Change) bool {
	if cmp.Or(c.New, c.Old).Type.ID != resource.AuthorizationPolicy {
		return false
	}
	old, next := enforcedPolicy(c.Old), enforcedPolicy(c.New)
	switch {
	case old == nil:
		return next == nil || next.Action == security.AuthorizationPolicy_DENY
	case next == nil, old.Action != next.Action, c.Old.Workloads != c.New.Workloads, !maps.Equal(c.Old.Labels, c.New.Labels):
		return false
	}
	inner, outer := next.Rules, old.Rules
	if old.Action == security.AuthorizationPolicy_DENY {
		inner, outer = outer, inner
	}
	return !slices.ContainsFunc(inner, func(rule *security.Rule) bool {
		isWithin := func(other *security.Rule) bool { return isRuleWithin(rule, other) }
		return !proto.Equal(rule, resource.RuleForNobody()) && !slices.ContainsFunc(outer, isWithin)
	})
}

// enforcedPolicy returns the spec of an AuthorizationPolicy, or nil if o is nil or only a dry run.
func enforcedPolicy(o *resource.Resource) *security.AuthorizationPolicy {
	if o == nil || o.Annotations[resource.DryRunAnnotation] != "" {
		return nil
	}
	spec, _ := o.Spec() // it has just been encoded
	return spec.(*security.AuthorizationPolicy)
}

// isRuleWithin reports whether rule differs from outer only by matching fewer sources, principals, addresses, methods or paths.
func isRuleWithin(rule, outer *security.Rule) bool {
	return slices.EqualFunc(rule.When, outer.When, isConditionWithin) &&
		areWithin(rule.From, outer.From, isSourceWithin) && areWithin(rule.To, outer.To, isOperationWithin)
}

func isConditionWithin(when, outer *security.Condition) bool {
	rest := proto.CloneOf(when)
	if when.Key == "remote.ip" && areAddressesWithin(when.Values, when.NotValues, outer.Values, outer.NotValues) {
		rest.Values, rest.NotValues = outer.Values, outer.NotValues
	}
	return proto.Equal(rest, outer)
}

// areAddressesWithin reports whether the ranges some, without those in except, are within all, without those in allExcept.
// An empty some or all matches every address.
func areAddressesWithin(some, except, all, allExcept []string) bool {
	return (len(all) == 0 || (len(some) > 0 && intent.CoversCIDRs(all, some))) && intent.CoversCIDRs(except, allExcept)
}

// areWithin reports whether each of some is within one of all. An empty list matches everything.
func areWithin[T any](some, all []T, isWithin func(inner, outer T) bool) bool {
	isUncovered := func(inner T) bool {
		return !slices.ContainsFunc(all, func(outer T) bool { return isWithin(inner, outer) })
	}
	return len(all) == 0 || (len(some) > 0 && !slices.ContainsFunc(some, isUncovered))
}

func isSourceWithin(from, outer *security.Rule_From) bool {
	rest, all := proto.CloneOf(from.Source), outer.Source
	if len(rest.Principals) > 0 && sets.New(all.Principals...).HasAll(rest.Principals...) {
		rest.Principals = all.Principals
	}
	if areAddressesWithin(rest.IpBlocks, rest.NotIpBlocks, all.IpBlocks, all.NotIpBlocks) {
		rest.IpBlocks, rest.NotIpBlocks = all.IpBlocks, all.NotIpBlocks
	}
	if areAddressesWithin(rest.RemoteIpBlocks, rest.NotRemoteIpBlocks, all.RemoteIpBlocks, all.NotRemoteIpBlocks) {
		rest.RemoteIpBlocks, rest.NotRemoteIpBlocks = all.RemoteIpBlocks, all.NotRemoteIpBlocks
	}
	return proto.Equal(rest, all)
}

func isOperationWithin(to, outer *security.Rule_To) bool {
	rest, all := proto.CloneOf(to.Operation), outer.Operation
	calls := intent.CallSet{Methods: rest.Methods, Paths: rest.Paths}
	rest.Methods, rest.Paths = all.Methods, all.Paths
	return proto.Equal(rest, all) && intent.Covers([]intent.CallSet{{Methods: all.Methods, Paths: all.Paths}}, calls)
}
