package state

import (
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// Usage is the amount of the store's resources that a project's intents use, including the versions that
// rollouts hold. It is derived from the objects.
type Usage struct{ Intents, Bytes, Addresses, KeySets int }

// Usage returns the usage of a project.
//
//go:noinline // see tree.go
func (s *State) Usage(project intent.Path) Usage {
	track(s.reads, usageSpace, project)
	u, _ := get(s.usage, project)
	return u
}

func (u Usage) plus(other Usage, sign int) Usage {
	return Usage{
		Intents:   u.Intents + sign*other.Intents,
		Bytes:     u.Bytes + sign*other.Bytes,
		Addresses: u.Addresses + sign*other.Addresses,
		KeySets:   u.KeySets + sign*other.KeySets,
	}
}

// visitUsage calls visit with the usage of o for each project that o counts against. o may be nil.
func visitUsage(p intent.Path, o *intent.Object, visit func(project intent.Path, u Usage)) {
	if o == nil {
		return
	}
	u := Usage{Intents: 1}
	switch spec := o.Spec.(type) {
	case *intent.RolloutSpec:
		for held := range spec.Hold.Objects {
			visitUsage(held.Path, held, visit)
		}
	case *v1.ServiceSpec:
		u.Addresses = 1
		for _, rule := range spec.JWT {
			if rule.HasKeySet() {
				u.KeySets++
			}
		}
	case *v1.ExternalServiceSpec:
		if spec.NeedsVIP() {
			u.Addresses = 1
		}
	}
	if project := p.Project(); project != "" && project != p {
		u.Bytes = sizeOfVersion(o)
		visit(project, u)
	}
}

// addUsage adds to the usage of a project. The tree must be writable.
func (s *State) addUsage(project intent.Path, more Usage) {
	before, _ := open(s.usage).Get(project)
	if now := before.plus(more, 1); now == (Usage{}) {
		open(s.usage).Delete(project)
	} else {
		open(s.usage).Set(project, now)
	}
}

// UsageGrowth returns how much the Txn adds to the usage of each project. The numbers can be negative.
func (tx *Txn) UsageGrowth() map[intent.Path]Usage {
	growth := map[intent.Path]Usage{}
	for _, c := range tx.allChanges() {
		visitUsage(c.Path, c.Old, func(project intent.Path, u Usage) { growth[project] = growth[project].plus(u, -1) })
		visitUsage(c.Path, c.New, func(project intent.Path, u Usage) { growth[project] = growth[project].plus(u, 1) })
	}
	return growth
}

func (tx *Txn) recordUsage() {
	for project, more := range tx.UsageGrowth() {
		if more != (Usage{}) {
			writable(tx, &tx.next.usage)
			tx.next.addUsage(project, more)
		}
	}
}
