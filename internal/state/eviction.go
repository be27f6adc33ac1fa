package state

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
)

// An Eviction lets a transaction remove the tenants' objects that contradict it. The store finds them while
// it applies the command, so a tenant can't put new ones in the way after the proposer has looked.
type Eviction struct {
	// Invalid are units that the proposer has found in the way: their generated objects would be invalid.
	Invalid []intent.Path `json:"invalid,omitempty"`
}

// CanEvict reports whether a transaction may evict an object. The object must be in a project with
// grants, because only these have tenants, and the operations must not be about it.
func (s *Set) CanEvict(p intent.Path, ops []intent.Op) bool {
	owner := p
	if o := s.Get(p); o != nil && o.Kind() == intent.KindRetention {
		owner = o.Spec.(*intent.RetentionSpec).Pods.Group
	}
	return owner.Group() != "" && s.Project(owner) != nil && !slices.ContainsFunc(ops, func(op intent.Op) bool {
		return op.Object != nil && op.Path.Group() != "" && (op.Path.IsWithin(p) || p.IsWithin(op.Path))
	})
}

// noteObstacles remembers the other objects that some violations name.
func (tx *txn) noteObstacles(v *field.Violations) {
	for _, arg := range v.Arguments() {
		if p, ok := arg.(intent.Path); ok {
			tx.noteObstacle(p)
		}
	}
}

// noteObstacle remembers another object as the reason of a refusal, and returns its path.
func (tx *txn) noteObstacle(p intent.Path) intent.Path {
	tx.obstacles = append(tx.obstacles, p)
	return p
}

// checkOrEvict runs a check of the object at a path. With an eviction it removes that object, or else the
// obstacles, until the check passes. A removal never makes an earlier check fail.
func (tx *txn) checkOrEvict(p intent.Path, ops []intent.Op, check func() error) error {
	canEvict := func(p intent.Path) bool { return tx.next.Get(p) != nil && tx.base.CanEvict(p, ops) }
	for tx.evicted[p] != intent.Deleted {
		tx.obstacles = nil
		err := check()
		if err == nil || tx.eviction == nil {
			return err
		}
		obstacles := tx.obstacles
		if canEvict(p) {
			obstacles = []intent.Path{p}
		}
		if !slices.ContainsFunc(obstacles, canEvict) {
			return err
		}
		for _, obstacle := range obstacles { // all at once, because each check lists them all
			if !canEvict(obstacle) {
				continue
			}
			if err := tx.evict(obstacle, p, ops); err != nil {
				return err
			}
		}
	}
	return nil
}

// evict removes an object's references to another one. If that is not possible, it deletes the object,
// everything below it, and the objects that refer to it.
func (tx *txn) evict(p, cause intent.Path, ops []intent.Op) error {
	if tx.evicted == nil {
		tx.evicted = map[intent.Path]intent.Effect{}
	}
	o := tx.next.Get(p)
	if spec := tx.next.withoutReferences(o, cause.Kind()); spec != nil {
		tx.put(intent.Op{Path: p, Object: &intent.Object{Metadata: o.Metadata, Spec: spec}}, o)
		tx.evicted[p] = intent.Replaced
		return nil
	}
	deleted := slices.AppendSeq([]*intent.Object{o}, tx.next.Children(p))
	for _, o := range slices.Backward(deleted) {
		tx.replace(o.Path, o, nil)
	}
	if err := tx.checkOrEvict(p, ops, func() error { return tx.checkUnreferenced(Change{Path: p, Old: o}) }); err != nil {
		return err
	}
	for _, o := range deleted {
		tx.evicted[o.Path] = intent.Deleted
	}
	return nil
}

// writeEvictedLimits writes the limits that evicted clients have implied.
func (tx *txn) writeEvictedLimits(ops []intent.Op) {
	if len(tx.evicted) == 0 {
		return
	}
	for _, p := range tx.writeLimits(ops) {
		tx.evicted[p] = intent.Replaced
	}
}

// evictInvalid evicts the units that the proposer has found, unless their tenants have deleted them since.
func (tx *txn) evictInvalid(ops []intent.Op) error {
	if tx.eviction == nil {
		return nil
	}
	for _, p := range tx.eviction.Invalid {
		if tx.next.Get(p) == nil {
			continue
		}
		if err := tx.evict(p, p, ops); err != nil {
			return err
		}
	}
	return nil
}

// withoutReferences returns the spec of an object that no longer names any deleted cluster, or its logical
// cloud. It returns nil if the object can't do without them, or if the target is of another kind.
func (s *Set) withoutReferences(o *intent.Object, target intent.Kind) intent.Spec {
	without := func(refs []intent.ClusterRef) []intent.ClusterRef {
		refs = slices.DeleteFunc(slices.Clone(refs), func(r intent.ClusterRef) bool { return r.ClusterLabel == "" && s.Get(r.Path()) == nil })
		return append([]intent.ClusterRef(nil), refs...) // an empty list is nil after a restart
	}
	switch spec := o.Spec.(type) {
	case *intent.GroupSpec:
		group := *spec
		switch target {
		case intent.KindLogicalCloud:
			group.LogicalCloud = "" // it keeps the namespace
			return &group
		case intent.KindCluster:
			group.Placements = nil
			for _, p := range spec.Placements {
				if p.Clusters = without(p.Clusters); len(p.Clusters) > 0 || p.Selector != nil {
					group.Placements = append(group.Placements, p)
				}
			}
			return &group
		}
	case *intent.IstioResourceSpec:
		resource := *spec
		resource.Clusters.Clusters = without(spec.Clusters.Clusters)
		if target == intent.KindCluster && (len(resource.Clusters.Clusters) > 0 || resource.Clusters.Selector != nil) {
			return &resource
		}
	}
	return nil
}
