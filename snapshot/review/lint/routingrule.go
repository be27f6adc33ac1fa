package lint

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// routeWarnings finds routing rules that no call can reach, because an earlier rule
// matches every call that they match. It also returns each rule's [matchWarnings].
func routeWarnings(st *state.State, service *intent.Object) []plan.Problem {
	services := topology.IntentsOfService(st, service)
	rules := plan.RoutingRules(st, services)
	// On non-HTTP ports, connections follow the first catch-all rule that has a split, so a rule without a
	// split does not shadow it.
	connections := slices.ContainsFunc(intent.MergeServiceSpecs(services).AllPorts(), func(p v1.ServicePort) bool {
		return !p.Protocol.IsHTTP()
	})
	var out []plan.Problem
	for i, r := range rules {
		out = append(out, matchWarnings(r)...)
		for _, before := range rules[:i] {
			divides := len(r.Spec.Match) == 0 && len(r.Spec.Split) > 0 && len(before.Spec.Split) == 0
			if coversRule(before.Spec, r.Spec) && !(connections && divides) {
				out = append(out, plan.NewProblem(warning.RouteUnreachable, r.Path,
					"this route is unreachable: %s comes first and matches all of the same calls. Raise this route's priority, or make the other route more specific",
					before.Path))
				break
			}
		}
	}
	return slices.DeleteFunc(out, func(p plan.Problem) bool { return !p.Intent.IsWithin(service.Path) })
}

// unpinnedVersions finds a service whose routes choose a version for some calls or copies, while the other calls reach any version.
func unpinnedVersions(st *state.State, service *intent.Object) (out []fault) {
	if topology.RoutesAllCallsToVersions(st, service) {
		return nil
	}
	for route := range topology.RoutingRules(st, service.Path) {
		spec := route.RouteSpec()
		mirrorsToOwnVersion := spec.Mirror != nil && spec.Mirror.Version != nil && spec.Mirror.Service == ""
		if mirrorsToOwnVersion || slices.ContainsFunc(spec.Split, func(share v1.Split) bool { return share.Version != nil }) {
			return []fault{{Problem: plan.NewProblem(warning.VersionUnpinned, route.Path,
				"this route names a version, but ordinary calls reach that version too: give the service a route without match, in whose split each share names a version, such as the current one")}}
		}
	}
	return nil
}

// matchWarnings warns of methods in r that match fewer calls than they seem to.
func matchWarnings(r plan.RoutingRule) (out []plan.Problem) {
	for _, m := range r.Spec.Match {
		out = append(out, methodWarnings(r.Path, m.Methods)...)
	}
	return out
}

// coversRule reports whether wide is certain to match every call that narrow matches, that is, whether each
// match block of narrow is within a match block of wide.
func coversRule(wide, narrow *v1.RouteSpec) bool {
	return allWithin(narrow.Match, wide.Match, matchWithin)
}

// matchWithin reports whether wide is certain to match every call that narrow matches.
func matchWithin(narrow, wide v1.Match) bool {
	if wide.Path != nil && (narrow.Path == nil || !coversString(*wide.Path, *narrow.Path)) {
		return false
	}
	return coversStrings(lowerKeys(wide.Headers), lowerKeys(narrow.Headers)) &&
		coversStrings(wide.QueryParams, narrow.QueryParams) &&
		allWithin(narrow.Methods, wide.Methods, equal) &&
		allWithin(narrow.Clients, wide.Clients, equal)
}

func coversString(wide, narrow v1.StringMatch) bool {
	if wide.Prefix != "" && narrow.Regex == "" {
		return strings.HasPrefix(narrow.Exact+narrow.Prefix, wide.Prefix) // one of them is ""
	}
	return wide == narrow
}

func coversStrings(wide, narrow map[string]v1.StringMatch) bool {
	for name, w := range wide {
		if n, ok := narrow[name]; !ok || !coversString(w, n) {
			return false
		}
	}
	return true
}

// lowerKeys returns a copy of headers with lowercase header names.
func lowerKeys(headers map[string]v1.StringMatch) map[string]v1.StringMatch {
	out := map[string]v1.StringMatch{}
	for name, value := range headers {
		out[strings.ToLower(name)] = value
	}
	return out
}
