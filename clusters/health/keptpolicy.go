package health

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// A listing says how a workload's keptPolicies relate to a policy in the cluster. See docs/design/authorization.md#kept-policies.
type listing int

const (
	unlisted listing = iota
	listed           // an entry accepts this version
	changed          // the entries accept only other versions
)

func (w *workload) listingOf(p intent.PolicyFacts) listing {
	switch policy := p.Entry(); {
	case slices.ContainsFunc(w.kept, func(entry v1.KeptPolicy) bool { return entry.Accepts(policy, w.Namespace) }):
		return listed
	case p.Digest != "" && slices.ContainsFunc(w.kept, func(entry v1.KeptPolicy) bool { return entry.Names(policy, w.Namespace) }):
		return changed
	}
	return unlisted
}

// describeList names the workload's keptPolicies in a message.
func (w *workload) describeList() string {
	if w.gateway != nil {
		return "the keptPolicies of gateway " + w.gateway.Name + " in the cluster record"
	}
	return "the keptPolicies of service " + w.intents[0][0].Name()
}

// adviseOnListing says how to accept an AuthorizationPolicy that is not listed in its version.
func (w *workload) adviseOnListing(p intent.PolicyFacts) string {
	entry := p.Entry().For(w.Namespace)
	advice := "To keep it, review it, and add `%s` to %s."
	if w.listingOf(p) == changed {
		entry.Digest = p.Digest
		advice = "If this version is intended, review it, and add `%s` to %s."
	}
	return fmt.Sprintf(advice, entry, w.describeList())
}

// checkKeptPolicies reports the listed policies that apply in no listed version. A chart brings its policies together with its pods, so
// a workload without pods lacks none.
func (e *checks) checkKeptPolicies(w *workload, f *intent.WorkloadFacts) {
	hasAllPolicies := len(e.facts.Meshes) > 0 && len(e.facts.Errors) == 0 && len(f.ForeignPolicies) < intent.MaxFactValues
	if len(f.Pods) == 0 || !hasAllPolicies {
		return
	}
	if f.AwaitsPolicies && len(w.kept) > 0 {
		e.add(response.LevelProgressing, checkKeptPolicy, w, "Try again in a minute.",
			"The pods with the label %s are new, and the agent has not read their policies yet.", describePods(w.Workload))
		return
	}

	isAmbient := slices.ContainsFunc(f.Pods, func(p intent.PodFacts) bool { return p.DataPlane == v1.Ambient })
	mayHaveTarget := w.gateway != nil || isAmbient // agents report each policy with targetRefs as partial
	for i, entry := range w.kept {
		entry.Namespace = cmp.Or(entry.Namespace, w.Namespace)
		if slices.ContainsFunc(w.kept[:i], func(earlier v1.KeptPolicy) bool { return earlier.Names(entry, w.Namespace) }) {
			continue
		}
		name := fmt.Sprintf("%s policy %s/%s", entry.Action, entry.Namespace, entry.Name)
		versions := slices.DeleteFunc(slices.Clone(f.ForeignPolicies), func(p intent.PolicyFacts) bool {
			return !entry.Names(p.Entry(), w.Namespace)
		})

		switch j := slices.IndexFunc(versions, func(p intent.PolicyFacts) bool { return w.listingOf(p) == changed }); {
		case len(versions) == 0:
			level := errorIf(!entry.Allows() || !w.isEnforced) // enforced pods refuse the calls of a missing ALLOW policy
			e.add(level, checkKeptPolicy, w, "Restore the policy from its chart, or remove it from "+w.describeList()+".",
				"The kept %s does not apply to the pods with the label %s.", name, describePods(w.Workload)).detail = name
		case j >= 0:
			// checkForeignPolicies judges what a changed ALLOW policy admits. A partly converted one differs during the whole audit.
			e.add(errorIf(!entry.Allows()), checkKeptPolicy, w, w.adviseOnChange(versions[j]),
				"The kept %s for the pods with the label %s has other rules than those that were accepted.",
				name, describePods(w.Workload)).detail = name
		case !entry.Allows() && versions[0].IsPartial && !mayHaveTarget:
			fix := "Give the policy a selector that matches all of these pods and no revision label, or remove it from " +
				w.describeList() + "."
			e.add(response.LevelUnknown, checkKeptPolicy, w, fix,
				"The kept %s may not apply to all pods with the label %s.", name, describePods(w.Workload)).detail = name
		}
	}
}

// adviseOnChange says what to do about a changed policy. Accepting an ALLOW policy that still has its converted rules would make
// their clients irrevocable.
func (w *workload) adviseOnChange(p intent.PolicyFacts) string {
	advice := "Restore the policy from its chart. "
	if p.Entry().Allows() && w.gateway == nil {
		advice = "If `meshwright init` has converted some of its rules, remove them from the chart once the clients are enforced. " +
			"Otherwise, restore the policy. "
	}
	return advice + w.adviseOnListing(p)
}
