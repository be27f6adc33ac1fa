package snapshot

import (
	"cmp"
	"crypto/sha256"
	"sync"

	"github.com/tidwall/btree"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A view is the immutable content of a snapshot. Clusters with the same content share one view, so a change is
// applied once per view and each additional cluster costs only a lookup.
type view struct {
	types   [resource.TypeCount]*ResourceSet
	units   *btree.Map[intent.Path, unitOutput] // by the path of the unit
	summary *viewSummary
	origins func() originIndex
}

// originIndex maps the hash of each object in a view to the object's origins.
type originIndex map[[sha256.Size]byte][]intent.Path

func (v *view) indexOrigins() originIndex {
	index := originIndex{}
	for _, made := range v.units.Values() {
		for _, o := range made.objects() {
			index[o.Hash] = o.Origins
		}
	}
	return index
}

// Origins returns the intents that o was generated from in this view. o.Origins may differ, because clusters
// and revisions with equal objects share a [ResourceSet]. For an object that is not in the view, Origins
// returns the root path.
func (v *view) Origins(o *resource.Resource) []intent.Path {
	if origins, ok := v.origins()[o.Hash]; ok {
		return origins
	}
	return []intent.Path{""}
}

// unitChange holds the old and new output of one part of a unit for a cluster. A nil pointer means no output.
type unitChange struct {
	unit     intent.Path
	part     int // an index into outputParts
	old, new *generated
}

// clusterDelta lists the changes for one cluster.
type clusterDelta []unitChange

// add appends a change for each of the given parts of unit whose output differs between before and after.
func (d *clusterDelta) add(unit intent.Path, parts plan.Parts, before, after unitOutput) {
	for i, part := range outputParts {
		if parts.Has(part) && before[i].orNothing().hash != after[i].orNothing().hash {
			*d = append(*d, unitChange{unit: unit, part: i, old: before[i], new: after[i]})
		}
	}
}

// hashAfter returns the hash that a view has after the changes.
func (d clusterDelta) hashAfter(hash setHash) setHash {
	for _, c := range d {
		hash = hash.subtract(c.old.orNothing().hash).add(c.new.orNothing().hash)
	}
	return hash
}

// objectChanges returns the objects that differ, by type.
func (d clusterDelta) objectChanges() (types [resource.TypeCount][]resource.Change) {
	var old, next []*resource.Resource // collected across all units, because a shared object can move from one unit to another
	for _, c := range d {
		old, next = append(old, c.old.orNothing().objects...), append(next, c.new.orNothing().objects...)
	}
	for _, c := range resource.Compare(old, next) {
		id := cmp.Or(c.New, c.Old).Type.ID
		types[id] = append(types[id], c)
	}
	return types
}

// nextView returns a view with a delta applied.
func (p *resourcePool) nextView(from *view, d clusterDelta) *view {
	hash := d.hashAfter(from.summary.hash)
	if known := p.views.get(hash); known != nil {
		return known
	}
	p.copying.Lock()
	next := &view{types: from.types, units: from.units.Copy()}
	p.copying.Unlock()
	for id, changes := range d.objectChanges() {
		if len(changes) > 0 {
			next.types[id] = p.apply(from.types[id], changes)
		}
	}
	for _, c := range d {
		made, _ := next.units.Get(c.unit)
		made[c.part] = c.new
		if made == (unitOutput{}) {
			next.units.Delete(c.unit)
		} else {
			next.units.Set(c.unit, made)
		}
	}
	next.origins = sync.OnceValue(next.indexOrigins)
	next.summary = from.summary.counted(d)
	next.summary.types = next.typeSummaries()
	return p.views.getOrCreate(hash, func() *view { return next })
}

func (v *view) typeSummaries() (types []typeSummary) {
	for id, set := range v.types {
		if set.Len() > 0 {
			types = append(types, typeSummary{resource.TypeID(id), set.Len(), set.hash})
		}
	}
	return types
}
