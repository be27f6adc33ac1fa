package snapshot

import (
	"crypto/sha256"
	"slices"
	"sync"

	"github.com/tidwall/btree"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// resourcePool makes equal objects, resource sets, views and summaries the same pointer. It forgets
// those that no cluster has any more.
type resourcePool struct {
	empty *view // every new cluster starts with it

	objects   weakMap[[sha256.Size]byte, resource.Resource]
	sets      weakMap[setKey, ResourceSet]
	views     weakMap[setHash, view]
	summaries weakMap[setHash, viewSummary]

	copying sync.Mutex // guards the copying of a view's tree, which writes to the original
}

type setKey struct {
	id   resource.TypeID
	hash setHash
}

func newResourcePool() *resourcePool {
	p := &resourcePool{}
	p.empty = p.views.getOrCreate(setHash{}, func() *view {
		return &view{units: &btree.Map[intent.Path, unitOutput]{}, summary: &viewSummary{}, origins: func() originIndex { return nil }}
	})
	for id, t := range resource.Types {
		p.empty.types[id] = p.getOrCreate(t, setHash{}, func() *ResourceSet { return &ResourceSet{objects: &btree.Map[string, *resource.Resource]{}} })
	}
	return p
}

// intern returns the equal object of the pool, or adds the given one. The result has the origins of o.
func (p *resourcePool) intern(o *resource.Resource) *resource.Resource {
	pooled := p.objects.getOrCreate(o.Hash, func() *resource.Resource { return o })
	if slices.Equal(pooled.Origins, o.Origins) {
		return pooled
	}
	own := *pooled
	own.Origins = o.Origins
	return &own
}

// apply returns the set with changes applied, in any order: one change may remove an
// object, and another add one of the same name.
func (p *resourcePool) apply(from *ResourceSet, changes []resource.Change) *ResourceSet {
	return p.derive(from, changes, nil)
}

// derive is like apply. The target is from itself for a result of RetainFrom, else nil.
func (p *resourcePool) derive(from *ResourceSet, changes []resource.Change, target *ResourceSet) *ResourceSet {
	return p.getOrCreate(from.Type, from.hash.after(changes), func() *ResourceSet {
		next := &ResourceSet{objects: from.objects.Copy(), delta: setDelta{from: from.version, target: target}}
		for _, r := range changes {
			if r.New == nil {
				next.objects.Delete(r.Old.FullName())
			}
		}
		for _, r := range changes {
			if r.New != nil {
				next.objects.Set(r.New.FullName(), r.New)
				next.delta.changed = append(next.delta.changed, r.New)
			}
		}
		for _, r := range changes {
			if r.New == nil && next.Get(r.Old.FullName()) == nil {
				next.delta.removed = append(next.delta.removed, r.Old.FullName())
			}
		}
		return next
	})
}

// getOrCreate returns the set with a hash, and builds it if the pool has none.
func (p *resourcePool) getOrCreate(t *resource.Type, sum setHash, build func() *ResourceSet) *ResourceSet {
	return p.sets.getOrCreate(setKey{t.ID, sum}, func() *ResourceSet {
		set := build()
		set.Type, set.hash, set.version, set.pool = t, sum, sum.version(t), p
		set.encoded = map[messageKey]sharedBytes{}
		return set
	})
}
