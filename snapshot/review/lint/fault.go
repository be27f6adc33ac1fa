package lint

import (
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// A fault is a setting that is certainly void, or wider than it says. The hub refuses the write that introduces one, like
// the validation ratcheting of Kubernetes. A stored fault keeps its meaning, and is only a warning.
type fault struct {
	plan.Problem

	// A fault is not new if the service already had faults with the same name and subject, and these cover its calls and
	// its callers' addresses.
	subject string
	calls   []intent.CallSet
	cidrs   []string

	isGuess bool // the setting may be what its author means, so it is only a warning

	// isExcused marks a setting that is in order, but that may turn into this fault without being refused. For example, a
	// document may lose a word that an export has added, and a client may lose its placement.
	isExcused bool
}

type faultFinder func(st *state.State, service *intent.Object) []fault

// faultFinders find the faults of a service that don't depend on a cluster.
var faultFinders = []faultFinder{
	omittedTargetPorts,
	omittedAudiences,
	tokenlessRules,
	cancelledTokens,
	cancelledLimits,
	voidRules,
	voidDeniedPorts,
	rewrittenRules,
	voidRoutes,
	unpinnedVersions,
	unplacedClients,
	asFaults(clientLabelWarnings, warning.ClientLabelsUnknown),
	asFaults(skippedClientWarnings, warning.GroupClientSkipped),
	asFaults(sharedIdentityWarnings, warning.IdentitiesShared),
	overlappingApps,
}

// asFaults makes faults of the warnings with the given name.
func asFaults(warn func(*state.State, *intent.Object) []plan.Problem, name warning.Name) faultFinder {
	return func(st *state.State, service *intent.Object) (out []fault) {
		for _, p := range warn(st, service) {
			if p.Name == name {
				out = append(out, fault{Problem: p, subject: p.Message})
			}
		}
		return out
	}
}

// asWarnings returns a warner for the faults that find returns.
func asWarnings(find faultFinder) func(*state.State, *intent.Object) []plan.Problem {
	return func(st *state.State, service *intent.Object) (out []plan.Problem) {
		for _, f := range find(st, service) {
			if !f.isExcused {
				out = append(out, f.Problem)
			}
		}
		return out
	}
}

// faults returns all faults of a service, which may be nil.
func (f *fleet) faults(service *intent.Object) (out []fault) {
	if service == nil {
		return nil
	}
	for _, find := range faultFinders {
		out = append(out, find(f.state, service)...)
	}
	if !limitsOutsideCallers(f.state, service) {
		return out
	}
	for _, clusters := range f.classOf.Partition(f.state, topology.ServerClusters(f.state, service)) {
		for _, p := range plan.GatewayFaults(f.state, service, f.state.Get(clusters[0])) {
			out = append(out, fault{Problem: p, subject: string(p.Intent)})
		}
	}
	return out
}

// NewFaults returns the faults that d introduces into services, sorted by intent. It fails only if ctx is done.
func NewFaults(ctx context.Context, d *diff.Diff) ([]plan.Problem, error) {
	old, next := newFleet(d.Old), newFleet(d.New)
	var introduced []plan.Problem
	for _, unit := range d.Units() {
		if unit.Kind() != intent.KindService || ctx.Err() != nil {
			continue
		}
		found := slices.DeleteFunc(next.faults(d.New.Get(unit)), func(f fault) bool {
			return f.isExcused || f.isGuess || isInheritedUnchanged(d, f.Intent)
		})
		if len(found) == 0 {
			continue
		}
		stored := old.faults(d.Old.Get(unit))
		for _, f := range found {
			if !f.isAmong(stored) {
				introduced = append(introduced, f.Problem)
			}
		}
	}
	plan.SortProblems(introduced)
	return slices.Compact(introduced), ctx.Err()
}

func (f *fault) isAmong(stored []fault) bool {
	isStored := false
	var calls []intent.CallSet
	for _, other := range stored {
		if other.Name == f.Name && other.subject == f.subject && intent.CoversCIDRs(other.cidrs, f.cidrs) {
			isStored = true
			calls = append(calls, other.calls...)
		}
	}
	return isStored && intent.Covers(calls, f.calls...)
}

// isInheritedUnchanged reports whether the client or rule at p comes from an entry of its group that d leaves alone. A
// stored fault in that entry must not block the group's new services.
func isInheritedUnchanged(d *diff.Diff, p intent.Path) bool {
	if !d.New.IsInherited(p) || d.Old.Get(p.Group()) == nil {
		return false
	}
	if p.Kind() == intent.KindClientRule {
		p = p.Parent()
	}
	entryIn := func(st *state.State) []intent.GroupClient {
		clients := slices.Clone(st.Get(p.Group()).GroupSpec().Clients)
		return slices.DeleteFunc(clients, func(c intent.GroupClient) bool { return c.Name != p.Name() })
	}
	return intent.IsSameEncoded(entryIn(d.Old), entryIn(d.New))
}
