package clusterclass

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A Division holds the classes of a fleet's clusters for the calls with one [relevance]. Only the first cluster of each
// class is evaluated, and the result applies to the whole class. That cluster is called the class's representative. A
// cluster that is not grouped with others is its own representative.
type Division struct {
	fleet     *Fleet
	ID        int // unique in the fleet
	relevance relevance

	representatives []intent.Path // sorted by path
	Members         map[string][]intent.Path
	Representative  map[string]string // maps a cluster's name to its representative's name, the key in Members
	standIns        map[int][]intent.Path

	ids    map[classKey]int // by the narrowed key
	merged map[int]int      // the ID for each class of the [classifier]
}

// newDivision divides the clusters that f has chosen.
func newDivision(f *Fleet, r relevance) *Division {
	d := &Division{
		fleet: f, ID: len(f.divisions), relevance: r,
		Members: map[string][]intent.Path{}, Representative: map[string]string{}, standIns: map[int][]intent.Path{},
		ids: map[classKey]int{}, merged: map[int]int{},
	}
	for _, class := range d.Divide(f.chosen) {
		first := class[0].ClusterName()
		d.representatives = append(d.representatives, class[0])
		d.Members[first] = class
		for _, cluster := range class {
			d.Representative[cluster.ClusterName()] = first
		}
	}
	slices.Sort(d.representatives)
	return d
}

// idOf returns an ID that is equal for clusters that differ in nothing relevant.
func (d *Division) idOf(cluster intent.Path) int {
	class := d.fleet.classOf(cluster)
	if _, isKnown := d.merged[class]; !isKnown {
		key := d.fleet.keys[class]
		key.before = d.relevance.narrow(key.before)
		key.after = d.relevance.narrow(key.after)
		if _, isKnown := d.ids[key]; !isKnown {
			d.ids[key] = class
		}
		d.merged[class] = d.ids[key]
	}
	return d.merged[class]
}

// Divide groups equivalent clusters, preserving their order within each class. A cluster forms a class of its own
// if the fleet keeps it apart, or if its class would have fewer than MinClassSize members.
func (d *Division) Divide(clusters []intent.Path) (classes [][]intent.Path) {
	byClass := map[int][]intent.Path{}
	for _, cluster := range clusters {
		if len(clusters) < d.fleet.MinClassSize || d.fleet.Apart[cluster] {
			classes = append(classes, []intent.Path{cluster})
		} else {
			id := d.idOf(cluster)
			byClass[id] = append(byClass[id], cluster)
		}
	}
	for _, class := range byClass {
		if len(class) < d.fleet.MinClassSize {
			classes = slices.AppendSeq(classes, slices.Chunk(class, 1))
		} else {
			classes = append(classes, slices.Clip(class))
		}
	}
	return classes
}

// Among filters the given list of clusters, and returns only the representatives: the clusters that are evaluated
// on behalf of their classes. The list must be sorted by path.
func (d *Division) Among(clusters []intent.Path) []intent.Path {
	return slices.Clone(state.CommonClusters(d.representatives, clusters))
}

// AmongCallers is like [Division.Among], but also omits the clusters whose calls to service need no evaluation.
func (d *Division) AmongCallers(service *intent.Object, clusters []intent.Path) []intent.Path {
	nearby, isLimited := d.fleet.Nearby[CalleeOf(service)]
	return slices.DeleteFunc(d.Among(clusters), func(cluster intent.Path) bool {
		return isLimited && !state.HaveCommonCluster(nearby, d.Members[cluster.ClusterName()])
	})
}

// StandIn returns the cluster whose policies are evaluated for calls from the caller cluster to the server
// cluster. The result is either server itself, or an equivalent cluster other than caller that an earlier call to
// StandIn returned, so that equivalent servers don't each have to be evaluated.
func (d *Division) StandIn(caller, server intent.Path) intent.Path {
	if server == caller || d.fleet.Apart[server] {
		return server
	}
	id := d.idOf(server)
	for _, cluster := range d.standIns[id] {
		if cluster != caller {
			return cluster
		}
	}
	d.standIns[id] = append(d.standIns[id], server)
	return server
}

// A Ref refers to a class. Its representative may also be a cluster that the fleet has not chosen.
type Ref struct {
	Division       *Division
	Representative string
}

// Refs returns the classes of the given representatives.
func (d *Division) Refs(representatives []string) []Ref {
	classes := make([]Ref, len(representatives))
	for i, name := range representatives {
		classes[i] = Ref{d, name}
	}
	return classes
}
