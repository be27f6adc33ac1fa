package diff

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// FailedCallFilter returns the encoded result of [generate.FailedCallFilter]. reports must not be empty.
func FailedCallFilter(reports plan.FailedCallReports) *resource.Resource {
	o, err := resource.NewResource(generate.FailedCallFilter(reports))
	if err != nil {
		panic(err) // unreachable: apart from validated names, the object is constant
	}
	return o
}

// changedFailedCallFilters returns the clusters whose filter for failed calls differs. Clusters with the same
// difference have the same pair.
func (d *Diff) changedFailedCallFilters() map[intent.Path]classPair {
	classes := map[plan.FailedCallReports]*Class{{}: nil}
	classOf := func(reports plan.FailedCallReports) *Class {
		if _, isKnown := classes[reports]; !isKnown {
			classes[reports] = &Class{resources: []*resource.Resource{FailedCallFilter(reports)}}
		}
		return classes[reports]
	}

	out := map[intent.Path]classPair{}
	for cluster := range d.WrittenClusters() {
		before := plan.FailedCallReportsOf(d.Old.Get(cluster))
		after := plan.FailedCallReportsOf(d.New.Get(cluster))
		if before != after && d.Includes(cluster) {
			out[cluster] = classPair{classOf(before), classOf(after)}
		}
	}
	return out
}
