package snapshot

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// A unitOutput holds the objects that one intent makes for one cluster. Such an intent
// is called a unit: a service with all that stands below it, an external service, an Istio
// resource, or a group. It has an element for each of the outputParts, which is nil
// if the cluster doesn't receive the part, or if the part was not requested.
type unitOutput [len(outputParts)]*generated

var outputParts = [...]plan.Parts{plan.RoutingPart, plan.AccessPart}

// owner returns the unit that makes the objects which several units share.
func (u unitOutput) owner() intent.Path { return u[0].orNothing().owner }

// objects returns the objects of all parts, sorted by type, namespace and name.
func (u unitOutput) objects() (all []*resource.Resource) {
	for _, part := range u {
		all = append(all, part.orNothing().objects...)
	}
	slices.SortFunc(all, func(a, b *resource.Resource) int {
		return cmp.Or(cmp.Compare(a.Type.ID, b.Type.ID), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	return all
}

// problems returns the problems of all parts, in order.
func (u unitOutput) problems() (all []plan.Problem) {
	for _, part := range u {
		all = append(all, part.orNothing().problems...)
	}
	plan.SortProblems(all)
	return slices.Compact(all)
}

// afterPanic returns an output with the same objects, in which the first of some parts reports an internal error.
func (u unitOutput) afterPanic(unit intent.Path, parts plan.Parts) unitOutput {
	i := slices.IndexFunc(outputParts[:], parts.Has)
	failed := &generated{objects: u[i].orNothing().objects, isUnknown: u[i].orNothing().isUnknown}
	failed.problems = []plan.Problem{{Intent: unit, Message: "an internal error kept this intent from being generated: see the server's log"}}
	u[i] = failed.seal(unit, outputParts[i])
	return u
}

// generated holds one part of a [unitOutput].
type generated struct {
	objects  []*resource.Resource
	problems []plan.Problem
	owner    intent.Path // the unit that makes the objects which several units share; mostly this one

	// isUnknown says that a defect in a generator kept the objects from being made, and that
	// nobody knows which ones the cluster has.
	isUnknown bool
	isAmbient bool // see [plan.UsesAmbient]

	hash setHash // of the unit's path, the part, and all of the above
}

// seal sets the hash. The unit does not change afterwards.
func (g *generated) seal(unit intent.Path, part plan.Parts) *generated {
	content := fmt.Appendf(nil, "%s %d %s %t %t %q", unit, part, g.owner, g.isUnknown, g.isAmbient, g.problems)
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
