package snapshot

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// recordUnit takes the place of a unit's path for the object that the cluster record itself generates, which is the
// filter that reports failed calls. The cluster's own path would keep equivalent clusters from sharing a view.
const recordUnit = intent.ClusterProvidersPath

// recordOutput returns the output of [recordUnit] for a cluster record, which may be nil.
func (b *builder) recordOutput(cluster *intent.Object) unitOutput {
	key := sharedKey{reports: plan.FailedCallReportsOf(cluster)}
	if key == (sharedKey{}) {
		return unitOutput{}
	}
	made := b.shared.get(key)
	if made == (unitOutput{}) {
		out := &generated{objects: []*resource.Resource{b.pool.intern(diff.FailedCallFilter(key.reports))}}
		made[0] = out.seal(recordUnit, outputParts[0])
		b.shared.put(key, made)
	}
	return made
}

// updateRecordOutput appends to d the change of [recordUnit] that brings snap up to date with a cluster record.
func (b *builder) updateRecordOutput(d *clusterDelta, snap *Snapshot, cluster *intent.Object) {
	before, _ := snap.units.Get(recordUnit)
	d.add(recordUnit, plan.AllParts, before, b.recordOutput(cluster))
}

// HasObjectsOfIntents reports whether the snapshot has any object other than the filter that reports failed calls.
func (s *Snapshot) HasObjectsOfIntents() bool {
	for o := range s.Objects() {
		if o.Type.ID != resource.EnvoyFilter || o.Name != resource.FailedCallFilterName {
			return true
		}
	}
	return false
}
