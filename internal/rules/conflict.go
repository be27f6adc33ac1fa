package rules

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
)

// checkConflicts returns an error with the violations in v, and those of the conflicts that a
// transaction gives an intent. Existing conflicts pass, so that they never block a revocation.
// The conflicts of a migration also pass.
func (tx *txn) checkConflicts(o *intent.Object, v *field.Violations) error {
	violations := v.All()
	if conflicts := tx.next.FindConflicts(o); len(conflicts) > 0 {
		existing := tx.base.FindConflicts(tx.base.Get(o.Path))
		for _, c := range conflicts {
			if !c.IsMigration && !slices.ContainsFunc(existing, func(other state.Conflict) bool { return isWithin(c, other) }) {
				violations = append(violations, c.Violations...)
			}
		}
	}
	if len(violations) == 0 {
		return nil
	}
	return &intent.Error{Kind: intent.Conflict, Detail: "it conflicts with another intent", Violations: violations}
}

// isWithin reports whether another conflict is the same, on at least the same clusters.
func isWithin(c, other state.Conflict) bool {
	isSame := c.Other == other.Other && c.Field() == other.Field()
	return isSame && len(state.CommonClusters(c.Clusters, other.Clusters)) == len(c.Clusters)
}
