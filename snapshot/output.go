package snapshot

import (
	"cmp"
	"fmt"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// generated holds the objects that one intent makes for one cluster. Such an intent
// is called a unit: an inbound with all that stands below it, an outbound, an Istio
// resource, or a group.
type generated struct {
	objects  []*resource.Resource
	problems []plan.Problem
	owner    intent.Path // the unit that makes the objects which several units share; mostly this one

	// isUnknown says that a defect in a generator kept the objects from being made, and that
	// nobody knows which ones the cluster has.
	isUnknown bool
	isAmbient bool // see [plan.UsesAmbient]

	hash setHash // of the unit's path and all of the above
}

// seal sets the hash. The unit does not change afterwards.
func (g *generated) seal(unit intent.Path) *generated {
	content := fmt.Appendf(nil, "%s %s %t %t %q", unit, g.owner, g.isUnknown, g.isAmbient, g.problems)
	for _, o := range g.objects {
		content = append(content, o.Hash[:]...)
		for _, origin := range o.Origins {
			content = append(append(content, origin...), 0)
		}
	}
	g.hash = hashOf(content)
	return g
}

// nothing is the output of a unit for a cluster that it does not concern.
var nothing generated

func (g *generated) orNothing() *generated { return cmp.Or(g, &nothing) }
