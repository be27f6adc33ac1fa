package snapshot

import (
	"crypto/sha256"
	"slices"
	"sync"

	"github.com/tidwall/btree"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// resourcePool interns objects, resource sets, views and summaries, so that equal values share one pointer.
// Values that no cluster references are garbage collected.
type resourcePool struct {
	empty *view // the initial view of every new cluster

	objects   weakMap[[sha256.Size]byte, resource.Resource]
	sets      weakMap[setKey, ResourceSet]
	views     weakMap[setHash, view]
	summaries weakMap[setHash, viewSummary]

	copying sync.Mutex // held while a view's tree is copied, because copying writes to the original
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
		p.empty.types[id] = p.getOrCreate(t, setHash{}, func() *ResourceSet {
			return &ResourceSet{objects: &btree.Map[string, *resource.Resource]{}}
		})
	}
	return p
}

// intern returns the pooled object that equals o, adding o to the pool if there is none. The result always has
// o's origins.
func (p *resourcePool) intern(o *resource.Resource) *resource.Resource {
	pooled := p.objects.getOrCreate(o.Hash, func() *resource.Resource { return o })
	if slices.Equal(pooled.Origins, o.Origins) {
		return pooled
	}
	own := *pooled
	own.Origins = o.Origins
	return &own
}

// apply returns the set that results from applying changes to from. The order of the changes does not matter,
// even if one removes an object and another adds an object with the same name.
func (p *resourcePool) apply(from *ResourceSet, changes []resource.Change) *ResourceSet {
	return p.derive(from, changes, nil)
}

// derive is like apply, but also records target in the result's delta. RetainFrom passes from as the target;
// other callers pass nil.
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

// getOrCreate returns the pooled set with hash sum, and calls build if there is none.
func (p *resourcePool) getOrCreate(t *resource.Type, sum setHash, build func() *ResourceSet) *ResourceSet {
	return p.sets.getOrCreate(setKey{t.ID, sum}, func() *ResourceSet {
		set := build()
		set.Type = t
		set.hash = sum
		set.version = sum.version(t)
		set.pool = p
		set.encoded = map[messageKey]sharedBytes{}
		return set
	})
}
