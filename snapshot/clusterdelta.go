package snapshot

import (
	"slices"

	"github.com/tidwall/btree"

	"github.com/meshwright/meshwright/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// clusterDelta collects the changes for one cluster.
type clusterDelta struct {
	units    map[intent.Path]*generated // what changed units make now; nil: nothing any more
	types    map[resource.TypeID][]objectChange
	problems int // how many more problems there are
	unknown  int // how many more units have unknown objects
	ambient  int // how many more groups have ambient pods
}

func newClusterDelta() *clusterDelta {
	return &clusterDelta{units: map[intent.Path]*generated{}, types: map[resource.TypeID][]objectChange{}}
}

// add adds the difference between what a unit made for the cluster before and what it
// makes now.
func (d *clusterDelta) add(unit intent.Path, was, is *generated) {
	if was == is || was != nil && is != nil && was.owner == is.owner && was.isUnknown == is.isUnknown && was.isAmbient == is.isAmbient &&
		slices.EqualFunc(was.objects, is.objects, sameObject) && slices.Equal(was.problems, is.problems) {
		return
	}
	d.units[unit] = is
	type name struct {
		id              resource.TypeID
		namespace, name string
	}
	pairs := map[name]*objectChange{}
	order := []name{}
	note := func(o *resource.Resource) *objectChange {
		key := name{o.Type.ID, o.Namespace, o.Name}
		if pairs[key] == nil {
			pairs[key] = &objectChange{}
			order = append(order, key)
		}
		return pairs[key]
	}
	if was != nil {
		d.count(was, -1)
		for _, o := range was.objects {
			note(o).old = o
		}
	}
	if is != nil {
		d.count(is, 1)
		for _, o := range is.objects {
			note(o).new = o
		}
	}
	for _, key := range order {
		if r := pairs[key]; !sameObject(r.old, r.new) {
			d.types[key.id] = append(d.types[key.id], *r)
		}
	}
}

// count adds a unit to the counters, or with the sign -1 subtracts it.
func (d *clusterDelta) count(g *generated, sign int) {
	d.problems += sign * len(g.problems)
	if g.isUnknown {
		d.unknown += sign
	}
	if g.isAmbient {
		d.ambient += sign
	}
}

// emptySnapshot returns the snapshot of a cluster that no intent concerns.
func (p *resourcePool) emptySnapshot(cluster *intent.Object) *Snapshot {
	return &Snapshot{
		Cluster: cluster.Path, Delivery: cluster.Spec.(*intent.ClusterSpec).Delivery,
		types: p.empty, empty: p.empty, units: &btree.Map[intent.Path, *generated]{},
	}
}

// apply returns the snapshot with a delta applied.
func (s *Snapshot) apply(d *clusterDelta, pool *resourcePool) *Snapshot {
	next := *s
	next.problems += d.problems
	next.unknown += d.unknown
	next.ambient += d.ambient
	for id, changes := range d.types {
		next.types[id] = pool.apply(s.types[id], changes)
	}
	if len(d.units) > 0 {
		next.units = s.units.Copy()
	}
	for unit, made := range d.units {
		if made == nil {
			next.units.Delete(unit)
		} else {
			next.units.Set(unit, made)
		}
	}
	return &next
}
