package rules

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
)

// A rollout is a write that takes time, so its author must be allowed to make it until its end. Otherwise
// it is rolled back: a stop would leave some clusters with a change that nobody may make, and an end at
// once would put clients ahead of their servers. No action leads from a rollback to the change again.

// setAuthor notes the author of a rollout, and the roles that must stay bound to the author.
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
	if !r.Confined { // no project's grants have limited the change
		r.Required = append(r.Required, intent.EditAllProjects)
	}
}

// abortUnauthorizedRollouts rolls back the rollouts whose authors have lost a role.
func (tx *txn) abortUnauthorizedRollouts(c Command) error {
	if c.Kind == Quarantine {
		return nil // it changes no role binding, and must not depend on the rollouts of tenants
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

// lostRole describes a role that the author of a rollout has lost, or returns "". The grants of a
// project are about generated objects, so package clusters/rollout checks them.
func (tx *txn) lostRole(r *intent.RolloutSpec) string {
	for _, q := range r.Required {
		if !tx.next.HasRole(r.By, r.Groups, q) {
			return fmt.Sprintf("its author %s no longer has the role %s", r.By, q)
		}
	}
	return ""
}
