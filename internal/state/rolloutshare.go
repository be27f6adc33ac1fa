package state

import (
	"cmp"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

const (
	defaultRolloutQuota = 4   // active rollouts of the tenants of a project
	maxEndedOfTenants   = 20  // for each project, and for all installers together
	maxEndedOfOthers    = 100 // for all authors who may edit all projects
)

// shareKeys returns the index values of the shares that a rollout counts against: the projects of a
// tenant's rollout, and otherwise one share for all authors who may edit all projects.
func shareKeys(r *intent.RolloutSpec) []intent.Path {
	if r.Confined {
		return r.Projects
	}
	return []intent.Path{intent.AllProjects}
}

// makeRoomForRollout refuses a tenant's rollout beyond the quota of a project, and deletes the oldest
// rollouts that have ended. It touches no other share than those of the new rollout.
func (tx *txn) makeRoomForRollout(r *intent.RolloutSpec) error {
	for _, share := range shareKeys(r) {
		all := slices.SortedFunc(tx.next.objectsAt(tx.next.lookup(byRolloutShare, string(share))), compareRollouts)
		ended, kept := slices.DeleteFunc(slices.Clone(all), isActiveRollout), maxEndedOfOthers
		if r.Confined {
			kept = maxEndedOfTenants
		}
		if share.Kind() == intent.KindProject {
			quota := cmp.Or(cmp.Or(tx.next.Project(share), &intent.ProjectSpec{}).Quota.Rollouts, defaultRolloutQuota)
			if len(all)-len(ended) >= quota {
				return intent.Errorf(intent.Invalid, "the project %s has reached its quota.rollouts of %d active rollouts: wait for one to end, abort one, or ask an admin to raise the quota", share.Name(), quota)
			}
		}
		for _, o := range ended[:max(0, len(ended)-kept)] {
			tx.replace(o.Path, o, nil)
		}
	}
	return nil
}
