package admission

import (
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// warners find legal but unwise settings of a unit, one function for each
// matter. They look at the intents, for all clusters together. A part that can't be generated
// for one cluster is a problem of that cluster, which its plan reports.
//
// A warning must name the fix. A fleet that works as its author meant it to
// has no warnings.
var warners = map[intent.Kind][]func(set *state.Set, unit *intent.Object) []plan.Problem{
	intent.KindInbound: {
		unplacedServiceWarnings,
		clientPlacementWarnings,
		clientIdentityWarnings,
		longListWarnings,
		missingClientWarnings,
		accessPointWarnings,
		overlappingSelectorWarnings,
		targetPortWarnings,
		ambientWarnings,
		enforcementWarnings,
		routeWarnings,
		sidecarlessWarnings,
		publicNameWarnings,
		podSettingWarnings,
		failoverPortWarnings,
		idleTimeoutWarnings,
	},
	intent.KindOutbound:      {outboundPlacementWarnings, egressCallerWarnings, egressWaypointWarnings, ambientNeighborWarnings},
	intent.KindGroup:         {sidecarScopeWarnings},
	intent.KindIstioResource: {istioResourceWarnings, sharedAddressWarnings, wasmPluginWarnings, addresslessEntryWarnings, limitationWarnings, ownPolicyWarnings},
}

// UnitWarnings lists the warnings about a unit, in the order of the intents that they
// are about. It is pure, like [plan.Build].
func UnitWarnings(set *state.Set, unit *intent.Object) []plan.Problem {
	var out []plan.Problem
	for _, warn := range warners[unit.Kind()] {
		out = append(out, warn(set, unit)...)
	}
	plan.SortProblems(out)
	return slices.Compact(out)
}

// Warnings lists the warnings about an intent, about anything below it, and about the
// intents above it.
func Warnings(set *state.Set, p intent.Path) []plan.Problem {
	var out []plan.Problem
	for _, unit := range plan.UnitsAt(set, p) {
		for _, w := range UnitWarnings(set, unit) {
			if w.Intent.IsWithin(p) || p.IsWithin(w.Intent) {
				out = append(out, w)
			}
		}
	}
	plan.SortProblems(out)
	return out
}

// warnByCluster returns each message about a unit once, with the clusters that have it.
func warnByCluster(set *state.Set, unit *intent.Object, messagesOf func(cluster *intent.Object) []string) (out []plan.Problem) {
	clusters := map[string][]string{}
	for _, path := range plan.UnitClusters(set, unit) {
		for _, message := range sorted.Unique(messagesOf(set.Get(path))) {
			clusters[message] = append(clusters[message], path.ClusterName())
		}
	}
	for message, names := range clusters { // UnitWarnings sorts them
		out = append(out, plan.NewProblem(unit.Path, "on %s, %s", clusterList(names), message))
	}
	return out
}

// warnWhere returns one message about a unit, with those of its clusters to which it applies.
func warnWhere(set *state.Set, unit *intent.Object, message string, appliesTo func(cluster *intent.Object) bool) []plan.Problem {
	return warnByCluster(set, unit, func(cluster *intent.Object) []string {
		if !appliesTo(cluster) {
			return nil
		}
		return []string{message}
	})
}

// clusterList lists clusters for a message: the first three, and how many more there are.
func clusterList(names []string) string {
	const most = 3
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more clusters", strings.Join(names[:most], ", "), len(names)-most)
}
