package rules

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// A rollout is a long-running write, so its author must remain authorized until it ends. Otherwise the rollout
// is rolled back. Pausing it would leave some clusters with an unauthorized change, and ending it immediately
// would update clients before their servers. No action can resume the change once a rollback has started.

// setAuthor records a rollout's author and the roles that the author must keep.
func setAuthor(r *intent.RolloutSpec, c Command) {
	r.By, r.Confined = c.By, c.Confined
	if c.Authorization == nil {
		return
	}
	r.Groups = c.Authorization.Groups
	for _, q := range c.Authorization.Required {
		isKnown := slices.ContainsFunc(r.Required, func(known intent.RoleRequirement) bool { return reflect.DeepEqual(known, q) })
		if !isKnown && (q.Project == "" || slices.Contains(r.Projects, intent.ProjectPath(q.Project))) {
			r.Required = append(r.Required, q)
		}
	}
	if !r.Confined { // the change was not checked against any project's grants
		r.Required = append(r.Required, intent.EditAllProjects)
	}
}

// abortUnauthorizedRollouts rolls back the rollouts whose authors have lost a role.
func (tx *txn) abortUnauthorizedRollouts(c Command) error {
	if c.Kind == Quarantine {
		return nil // a quarantine changes no role bindings, and must not depend on tenants' rollouts
	}
	for _, o := range tx.next.ActiveRollouts() {
		r := o.RolloutSpec()
		if reason := tx.lostRole(r); reason != "" && r.Progress.Phase != waves.RollingBack {
			if err := tx.moveRollout(o.Path, *r, waves.Event{Action: waves.Abort, By: c.By, Reason: reason}); err != nil {
				return err
			}
		}
	}
	return nil
}

// lostRole describes a role that a rollout's author has lost, or returns "". Project grants apply to generated
// objects, so package clusters/rollout checks them instead.
func (tx *txn) lostRole(r *intent.RolloutSpec) string {
	for _, q := range r.Required {
		if !tx.next.HasRole(r.By, r.Groups, q) {
			return fmt.Sprintf("its author %s no longer has the role %s", r.By, q)
		}
	}
	return ""
}
