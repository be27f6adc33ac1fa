package rules

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// checkConflicts returns an error that contains the violations in v and any new conflicts that the transaction
// causes for the intent o. Existing conflicts are allowed, so that they never block revoking access. Conflicts
// that are part of a migration are also allowed.
func (tx *txn) checkConflicts(o *intent.Object, v *field.Violations) error {
	violations := v.All()
	if conflicts := topology.FindConflicts(tx.next, o); len(conflicts) > 0 {
		existing := topology.FindConflicts(tx.base, tx.base.Get(o.Path))
		for _, c := range conflicts {
			if !c.IsMigration && !slices.ContainsFunc(existing, func(other topology.Conflict) bool { return isWithin(c, other) }) {
				violations = append(violations, c.Violations...)
			}
		}
	}
	if len(violations) == 0 {
		return nil
	}
	return &intent.Error{Kind: intent.Conflict, Detail: "the object conflicts with another intent", Violations: violations}
}

// isWithin reports whether other is the same conflict as c and covers all of c's clusters.
func isWithin(c, other topology.Conflict) bool {
	isSame := c.Other == other.Other && c.Field() == other.Field()
	return isSame && len(state.CommonClusters(c.Clusters, other.Clusters)) == len(c.Clusters)
}
