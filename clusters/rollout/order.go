package rollout

import (
	"fmt"
	"maps"
	"slices"

	"gonum.org/v1/gonum/graph/simple"
	"gonum.org/v1/gonum/graph/topo"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/traffic"
)

// An order gives each cluster a wave, and a step in it, that satisfy the dependencies.
type order struct {
	components   []*component // each comes before those that must follow it
	byCluster    map[intent.Path]*component
	dependencies []traffic.Dependency
}

// A component is a strongly connected component of the dependencies: one cluster, or several that
// must each come before the others and so get the change together.
type component struct {
	clusters []string
	after    map[*component]bool // those that must follow it, and whether they are its clients
	before   int                 // how many it must follow

	chosenWave, wave int
	depth            int // its step within the wave
}

// inOrder returns the two clusters in the order in which they must get the change.
func inOrder(d traffic.Dependency) (first, second intent.Path) {
	if d.IsAdded {
		return d.Server, d.Client
	}
	return d.Client, d.Server
}

// newOrder orders clusters, which are in path order, as close to the chosen waves as it can. It
// fails if clusters of different waves depend on each other in a circle.
func newOrder(set *state.Set, clusters []intent.Path, chosen map[intent.Path]int, dependencies []traffic.Dependency) (*order, error) {
	o := &order{byCluster: map[intent.Path]*component{}, dependencies: dependencies}
	o.findComponents(clusters, chosen)
	for _, d := range dependencies {
		first, second := inOrder(d)
		a, b := o.byCluster[first], o.byCluster[second]
		if a == b && chosen[first] != chosen[second] {
			return nil, intent.Errorf(intent.Invalid, "%s and %s are in different waves, and calls to %s would fail whichever gets the change first: "+
				"roll out its additions and then its removals, or put %s into one wave", d.Client.ClusterName(), d.Server.ClusterName(), d.Host, listClusters(set, a.clusters))
		}
		if _, isKnown := a.after[b]; a != b && !isKnown {
			a.after[b] = d.IsAdded
			b.before++
		}
	}
	o.moveComponents()
	return o, nil
}

func (o *order) findComponents(clusters []intent.Path, chosen map[intent.Path]int) {
	g, nodes := simple.NewDirectedGraph(), map[intent.Path]simple.Node{}
	for i, cluster := range clusters {
		nodes[cluster] = simple.Node(i)
		g.AddNode(nodes[cluster])
	}
	for _, d := range o.dependencies {
		first, second := inOrder(d)
		g.SetEdge(simple.Edge{F: nodes[first], T: nodes[second]})
	}
	for _, members := range slices.Backward(topo.TarjanSCC(g)) { // it finds the last ones first
		c := &component{after: map[*component]bool{}}
		for _, node := range members {
			cluster := clusters[node.ID()]
			c.clusters, c.chosenWave, c.wave = append(c.clusters, cluster.ClusterName()), chosen[cluster], chosen[cluster]
			o.byCluster[cluster] = c
		}
		slices.Sort(c.clusters)
		o.components = append(o.components, c)
	}
}

// moveComponents resolves each pair that is in the wrong order. Of the two it moves the one with
// more partners, or else the server: a data center moves, and its hundred shops keep their waves.
func (o *order) moveComponents() {
	for _, c := range slices.Backward(o.components) {
		for next, isClient := range c.after {
			if len(c.after) > next.before || len(c.after) == next.before && isClient {
				c.wave = min(c.wave, next.wave)
			}
		}
	}
	for _, c := range o.components {
		for next := range c.after {
			if next.wave < c.wave || next.wave == c.wave && next.depth <= c.depth {
				next.wave, next.depth = c.wave, c.depth+1
			}
		}
	}
}

func (o *order) steps() []waves.Step {
	byPlace := map[[2]int]*waves.Step{}
	stepOf := func(c *component) *waves.Step {
		place := [2]int{c.wave, c.depth}
		if byPlace[place] == nil {
			byPlace[place] = &waves.Step{Wave: c.wave, Required: map[waves.Phase][]string{}}
		}
		return byPlace[place]
	}
	for _, c := range o.components {
		stepOf(c).Clusters = append(stepOf(c).Clusters, c.clusters...)
	}
	for _, d := range o.dependencies {
		phase := waves.RollingBack
		if d.IsAdded {
			phase = waves.Progressing
		}
		if step := stepOf(o.byCluster[d.Server]); step != stepOf(o.byCluster[d.Client]) {
			step.Required[phase] = append(step.Required[phase], d.Server.ClusterName())
		}
	}
	var out []waves.Step
	for _, place := range slices.SortedFunc(maps.Keys(byPlace), func(a, b [2]int) int { return slices.Compare(a[:], b[:]) }) {
		step := byPlace[place]
		slices.Sort(step.Clusters)
		for phase, servers := range step.Required {
			step.Required[phase] = slices.Compact(slices.Sorted(slices.Values(servers)))
		}
		out = append(out, *step)
	}
	return out
}

// warnings says which clusters are not in the wave that was chosen, and which have no safe order.
func (o *order) warnings(set *state.Set) (out []string) {
	moved := map[int][]string{} // by their new wave
	for _, c := range o.components {
		if c.wave != c.chosenWave {
			moved[c.wave] = append(moved[c.wave], c.clusters...)
		}
		if len(c.clusters) > 1 {
			out = append(out, listClusters(set, c.clusters)+" depend on each other and get the change together: calls between them may fail until all have it")
		}
	}
	for wave, names := range moved {
		slices.Sort(names)
		out = append(out, fmt.Sprintf("wave %d also has %s, so that no client gets ahead of its server", wave, listClusters(set, names)))
	}
	slices.Sort(out)
	return out
}
