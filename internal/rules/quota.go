package rules

import (
	"cmp"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// The defaults of a project's quota. That of the addresses is a part of the store's range.
const (
	defaultIntents     = 10_000
	defaultIntentBytes = 32 << 20
	defaultKeySets     = 256

	projectsPerRange = 64
	adminsPartOfVIPs = 8 // tenants leave an eighth of the range free
)

// checkQuotas refuses a tenant's transaction by which a project grows beyond its quota. A project that an
// admin has taken beyond it may stay there, or shrink.
func (tx *txn) checkQuotas() error {
	growth := state.UsageGrowth(tx.Changes())
	size := int(state.VIPRangeSize(tx.next.Settings()))
	for _, project := range slices.Sorted(maps.Keys(growth)) {
		quota, more := cmp.Or(tx.next.Project(project), &intent.ProjectSpec{}).Quota, growth[project]
		if max(more.Intents, more.Bytes, more.Addresses, more.KeySets) <= 0 {
			continue
		}
		used := tx.base.Usage(project)
		for _, m := range []struct {
			noun, field       string
			used, more, limit int
		}{
			{"intents", "intents", used.Intents, more.Intents, cmp.Or(quota.Intents, defaultIntents)},
			{"bytes of intents", "intentBytes", used.Bytes, more.Bytes, cmp.Or(quota.IntentBytes, defaultIntentBytes)},
			{"intents with a virtual address", "addresses", used.Addresses, more.Addresses, cmp.Or(quota.Addresses, size/projectsPerRange, 1)},
			{"jwt entries with a jwksUri", "keySets", used.KeySets, more.KeySets, cmp.Or(quota.KeySets, defaultKeySets)},
		} {
			if m.more > 0 && m.used+m.more > m.limit {
				return intent.Errorf(intent.Invalid, "project %s would have %d %s, and its quota.%s is %d: delete some intents, or ask an admin for a larger quota",
					project.Name(), m.used+m.more, m.noun, m.field, m.limit)
			}
		}
	}
	if taken := tx.next.TakenVIPs(); taken > size-size/adminsPartOfVIPs && taken > tx.base.TakenVIPs() {
		return intent.Errorf(intent.Invalid, "the last %d virtual addresses in %s are reserved for admins: delete some intents, or ask an admin for a larger range",
			size/adminsPartOfVIPs, tx.next.Settings().VIPv4)
	}
	return nil
}

const (
	defaultRolloutQuota = 4   // active rollouts of the tenants of a project
	maxEndedOfTenants   = 20  // for each project, and for all installers together
	maxEndedOfOthers    = 100 // for all authors who may edit all projects
)

// makeRoomForRollout refuses a tenant's rollout beyond the quota of a project, and deletes the oldest
// rollouts that have ended. It touches no other share than those of the new rollout.
func (tx *txn) makeRoomForRollout(r *intent.RolloutSpec) error {
	for _, share := range state.RolloutShares(r) {
		all := tx.next.RolloutsInShare(share)
		ended, kept := slices.DeleteFunc(slices.Clone(all), state.IsActiveRollout), maxEndedOfOthers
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
			tx.Delete(o.Path)
		}
	}
	return nil
}
