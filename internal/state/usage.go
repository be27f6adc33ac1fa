package state

import (
	"cmp"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
)

// The defaults of a project's quota. That of the addresses is a part of the store's range.
const (
	defaultIntents     = 10_000
	defaultIntentBytes = 32 << 20
	defaultKeySets     = 256

	projectsPerRange = 64
	adminsPartOfVIPs = 8 // tenants leave an eighth of the range free
)

// usage is the part of the store that the intents of a project take. Those of its active rollouts
// count, too. It follows from the objects, and is not stored.
type usage struct{ intents, bytes, addresses, keySets int }

func (u usage) plus(other usage, sign int) usage {
	return usage{u.intents + sign*other.intents, u.bytes + sign*other.bytes, u.addresses + sign*other.addresses, u.keySets + sign*other.keySets}
}

// visitUsage reports the usage of an object, which may be nil, for each project that it counts for.
func visitUsage(p intent.Path, o *intent.Object, visit func(project intent.Path, u usage)) {
	if o == nil {
		return
	}
	u := usage{intents: 1}
	switch spec := o.Spec.(type) {
	case *intent.RolloutSpec:
		for _, op := range spec.Ops {
			visitUsage(op.Path, op.Object, visit)
		}
	case *intent.InboundSpec:
		u.addresses = 1
		for _, rule := range spec.JWT {
			if rule.HasKeySet() {
				u.keySets++
			}
		}
	case *intent.OutboundSpec:
		if spec.NeedsVIP() {
			u.addresses = 1
		}
	}
	if project := p.Project(); project != "" && project != p {
		u.bytes = sizeOfObject(o)
		visit(project, u)
	}
}

// addUsage adds to the usage of a project. The tree must be writable.
func (s *Set) addUsage(project intent.Path, more usage) {
	was, _ := open(s.usage).Get(project)
	if now := was.plus(more, 1); now == (usage{}) {
		open(s.usage).Delete(project)
	} else {
		open(s.usage).Set(project, now)
	}
}

// recordUsage updates the usage after the changes of a command, and returns its growth by project.
func (tx *txn) recordUsage(changes []Change) map[intent.Path]usage {
	growth := map[intent.Path]usage{}
	for _, c := range changes {
		visitUsage(c.Path, c.Old, func(project intent.Path, u usage) { growth[project] = growth[project].plus(u, -1) })
		visitUsage(c.Path, c.New, func(project intent.Path, u usage) { growth[project] = growth[project].plus(u, 1) })
	}
	for project, more := range growth {
		if more != (usage{}) {
			writable(tx, &tx.next.usage)
			tx.next.addUsage(project, more)
		}
	}
	return growth
}

// checkUsage refuses a tenant's transaction by which a project grows beyond its quota. A project that an
// admin has taken beyond it may stay there, or shrink.
func (tx *txn) checkUsage(growth map[intent.Path]usage) error {
	size := int(vipRangeSize(tx.next.settings))
	for _, project := range slices.Sorted(maps.Keys(growth)) {
		quota, more := cmp.Or(tx.next.Project(project), &intent.ProjectSpec{}).Quota, growth[project]
		used, _ := open(tx.next.usage).Get(project)
		for _, m := range []struct {
			noun, field       string
			used, more, limit int
		}{
			{"intents", "intents", used.intents, more.intents, cmp.Or(quota.Intents, defaultIntents)},
			{"bytes of intents", "intentBytes", used.bytes, more.bytes, cmp.Or(quota.IntentBytes, defaultIntentBytes)},
			{"intents with a virtual address", "addresses", used.addresses, more.addresses, cmp.Or(quota.Addresses, size/projectsPerRange, 1)},
			{"jwt entries with a jwksUri", "keySets", used.keySets, more.keySets, cmp.Or(quota.KeySets, defaultKeySets)},
		} {
			if m.more > 0 && m.used > m.limit {
				return intent.Errorf(intent.Invalid, "project %s would have %d %s, and its quota.%s is %d: delete some intents, or ask an admin for a larger quota",
					project.Name(), m.used, m.noun, m.field, m.limit)
			}
		}
	}
	if taken := tx.next.takenVIPs(); taken > size-size/adminsPartOfVIPs && taken > tx.base.takenVIPs() {
		return intent.Errorf(intent.Invalid, "the last %d virtual addresses in %s are reserved for admins: delete some intents, or ask an admin for a larger range",
			size/adminsPartOfVIPs, tx.next.settings.VIPv4)
	}
	return nil
}

// takenVIPs counts the addresses that no new host can get, with the network and the broadcast address.
func (s *Set) takenVIPs() int {
	n := 2 + open(s.vips).Len()
	for _, o := range s.ActiveRollouts() {
		n += len(o.Spec.(*intent.RolloutSpec).ReservedVIPs)
	}
	return n
}
