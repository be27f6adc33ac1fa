// Package protection finds the parts of a write that may give access to pods in a protected namespace. Whatever it doesn't list
// as harmless counts, so a new field or kind needs an approver until somebody lists it. See docs/design/access.md.
//
// Start with [Gains].
package protection

import (
	"cmp"
	"context"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/affected"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/guard"
)

// A Gain is one way in which a write may give access.
type Gain struct {
	Namespace string      // the protected namespace, or "" if the write may reach into any namespace
	Intent    intent.Path // the client or document that may give the access
	Reason    string      // how it may do so, if the change alone doesn't show that; otherwise ""
}

// IsInUse reports whether any namespace is protected.
func IsInUse(st *state.State) bool { return st.HasValues(state.ByProtectedNamespace) }

// Gains returns the ways in which d may give access to the namespaces that d.Old protects, today or on a future cluster, in order.
// isConfined is true if the author is bound by the grants of a project. It fails only if ctx is done.
func Gains(ctx context.Context, d *diff.Diff, isConfined bool) ([]Gain, error) {
	f := &finder{old: d.Old, next: d.New, protected: slices.Collect(d.Old.Values(state.ByProtectedNamespace)), isConfined: isConfined}
	if len(f.protected) == 0 {
		return nil, nil
	}
	for _, c := range inGroups(rules.WithoutRevocations(d.Old, d.New, d.Changes)) {
		f.checkChange(c)
	}

	// What remains after the true revocations can open a call, even if it looks like one.
	if revoked, paths := rules.WithRevokingPart(d.Old, d.New, inGroups(d.Changes), guard.FindGains); len(paths) > 0 {
		d = diff.New(revoked, d.New, revoked.ChangesTo(d.New, append(paths, state.ChangedPaths(d.Changes)...)))
	}
	units, _ := affected.Units(d.Old, d.New, inGroups(d.Changes))
	units = slices.DeleteFunc(units, func(unit intent.Path) bool { return len(f.namespacesOf(unit)) == 0 })
	for _, unit := range units {
		f.checkPeers(unit)
	}
	units = slices.DeleteFunc(units, f.isOpened) // the intents explain a gain better, and cost less
	if len(units) > 0 {
		if err := f.checkObjects(ctx, d, units); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(f.gains, func(a, b Gain) int {
		return cmp.Or(cmp.Compare(a.Intent, b.Intent), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(b.Reason, a.Reason))
	})
	return slices.CompactFunc(f.gains, func(a, b Gain) bool { return a.Intent == b.Intent && a.Namespace == b.Namespace }), nil
}

// inGroups returns the changes to the specs in groups. Only admins, and those whom they have allowed, write outside of groups.
func inGroups(changes []state.Change) []state.Change {
	return slices.DeleteFunc(slices.Clone(changes), func(c state.Change) bool {
		hasSameSpec := c.Old != nil && c.New != nil && intent.IsSameEncoded(c.Old.Spec, c.New.Spec)
		return hasSameSpec || !rules.CanHold(c)
	})
}

// A finder collects the gains of one write.
type finder struct {
	old, next  *state.State
	protected  []string
	isConfined bool
	budget     admit.Budget
	gains      []Gain
}

// namespacesOf returns the protected namespaces of the group that is or contains p, before and after the write.
func (f *finder) namespacesOf(p intent.Path) []string {
	return f.onlyProtected(f.old.Namespace(p), f.next.Namespace(p))
}

func (f *finder) onlyProtected(namespaces ...string) []string {
	return slices.DeleteFunc(slices.Clone(namespaces), func(namespace string) bool { return !slices.Contains(f.protected, namespace) })
}

// isOpened reports whether a gain was found for each protected namespace of unit.
func (f *finder) isOpened(unit intent.Path) bool {
	return !slices.ContainsFunc(f.namespacesOf(unit), func(namespace string) bool {
		return !slices.ContainsFunc(f.gains, func(g Gain) bool { return g.Namespace == namespace })
	})
}

// add records that the object at p may give access to namespaces. reason is as in [Gain].
func (f *finder) add(p intent.Path, reason string, namespaces ...string) {
	if p.Kind() == intent.KindClientRule {
		p = p.Parent()
	}
	for _, namespace := range namespaces {
		f.gains = append(f.gains, Gain{Namespace: namespace, Intent: p, Reason: reason})
	}
}
