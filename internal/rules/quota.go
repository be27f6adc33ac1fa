package rules

import (
	"cmp"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// Defaults for a project's quota. The default address quota is a fraction of the store's address range.
const (
	defaultIntents     = 10_000
	defaultIntentBytes = 32 << 20
	defaultKeySets     = 256

	projectsPerRange = 64
	adminsPartOfVIPs = 8 // tenants leave an eighth of the range free
)

// checkQuotas rejects a tenant's transaction that grows a project beyond its quota. If an admin has already
// taken a project over its quota, tenants may keep its usage unchanged or reduce it.
//
// A revocation can need more space, as when it adds a DENY rule. So that a full project can still revoke access,
// revocations may use up to twice the quota.
func (tx *txn) checkQuotas(isRevocation bool) error {
	factor := 1
	if isRevocation {
		factor = 2
	}
	growth := tx.UsageGrowth()
	size := int(state.VIPRangeSize(tx.next.Settings()))
	for _, project := range slices.Sorted(maps.Keys(growth)) {
		quota := cmp.Or(tx.next.Project(project), &v1.ProjectSpec{}).Quota
		more := growth[project]
		if max(more.Intents, more.Bytes, more.Addresses, more.KeySets) <= 0 {
			continue
		}
		used := tx.base.Usage(project)
		maxAddresses := cmp.Or(quota.Addresses, size/projectsPerRange, 1)
		for _, m := range []struct {
			noun, field       string
			used, more, limit int
		}{
			{"intents", "intents", used.Intents, more.Intents, cmp.Or(quota.Intents, defaultIntents)},
			{"bytes of intents", "intentBytes", used.Bytes, more.Bytes, cmp.Or(quota.IntentBytes, defaultIntentBytes)},
			{"intents with a virtual address", "addresses", used.Addresses, more.Addresses, maxAddresses},
			{"jwt entries with a jwksUri", "keySets", used.KeySets, more.KeySets, cmp.Or(quota.KeySets, defaultKeySets)},
		} {
			if m.more > 0 && m.used+m.more > factor*m.limit {
				return intent.Errorf(intent.Invalid,
					"project %s would have %d %s, which exceeds its quota.%s of %d: delete some intents, or ask an admin for a larger quota",
					project.Name(), m.used+m.more, m.noun, m.field, m.limit)
			}
		}
	}
	if taken := tx.next.TakenVIPs(); taken > size-size/adminsPartOfVIPs && taken > tx.base.TakenVIPs() {
		return intent.Errorf(intent.Invalid,
			"the last %d virtual addresses in %s are reserved for admins: delete some intents, or ask an admin for a larger range",
			size/adminsPartOfVIPs, tx.next.Settings().VIPv4)
	}
	const tenantsBlocks = state.MaxBlocks - state.MaxBlocks/adminsPartOfVIPs
	if used := usedBlocks(tx.next); used > tenantsBlocks && used > usedBlocks(tx.base) {
		return intent.Errorf(intent.Invalid,
			"the hub has %d services with perClusterNames and a TCP or TLS port, and only admins may add more: delete one, or ask an admin",
			tenantsBlocks)
	}
	return nil
}

const (
	defaultRolloutQuota = 32  // active tenant rollouts per project
	maxEndedOfTenants   = 20  // ended rollouts kept per project, and for all installers combined
	maxEndedOfOthers    = 100 // ended rollouts kept for all authors who may edit all projects, combined
)

// makeRoomForRollout rejects a tenant's rollout that would exceed a project's quota, and deletes the oldest
// ended rollouts. It touches only the shares (see [state.RolloutShares]) that the new rollout counts against.
func (tx *txn) makeRoomForRollout(r *intent.RolloutSpec) error {
	for _, share := range state.RolloutShares(r) {
		all := tx.next.RolloutsInShare(share)
		ended := slices.DeleteFunc(slices.Clone(all), state.IsActiveRollout)
		kept := maxEndedOfOthers
		if r.Confined {
			kept = maxEndedOfTenants
		}
		if share.Kind() == intent.KindProject {
			quota := cmp.Or(cmp.Or(tx.next.Project(share), &v1.ProjectSpec{}).Quota.Rollouts, defaultRolloutQuota)
			if len(all)-len(ended) >= quota {
				return intent.Errorf(intent.Invalid,
					"project %s has reached its quota.rollouts of %d active rollouts: wait for a rollout to end, abort one, or ask an admin to raise the quota",
					share.Name(), quota)
			}
		}

		// The two kinds are counted separately, so that other changes don't lift the block on an aborted change.
		isBlocking := func(o *intent.Object) bool { return o.RolloutSpec().Aborted != nil }
		newer := map[bool]int{}
		for _, o := range slices.Backward(ended) {
			newer[isBlocking(o)]++
			if newer[isBlocking(o)] > kept {
				tx.Delete(o.Path)
			}
		}
	}
	return nil
}
