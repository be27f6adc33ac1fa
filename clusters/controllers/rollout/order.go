package rollout

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gonum.org/v1/gonum/graph/simple"
	"gonum.org/v1/gonum/graph/topo"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/effect"
	"github.com/meshwright/meshwright/snapshot/review/lint"
)

// An order assigns each cluster to a wave, and to a step within that wave, so that the dependencies are
// satisfied.
type order struct {
	components []*component // in topological order
	parts      []*part
	links      []link
}

// A part is a set of clusters with the same dependencies and the same chosen wave. They always end up in the
// same step, so the cost scales with the number of parts rather than the number of cluster pairs.
type part struct {
	node       simple.Node
	clusters   []string // in path order
	chosenWave int
	isCircle   bool // its clusters depend on each other
	component  *component
}

// A link is a dependency between two parts.
type link struct {
	*effect.Dependency
	client, server *part
}

// A component is a strongly connected component of the graph of links: either one part, or several parts that
// depend on each other in a cycle and therefore receive the change together.
type component struct {
	clusters []string
	isCircle bool
	after    map[*component]bool // the components that must come later, and whether each is a client of this component

	// These count the clusters that must come before and after the component. A cycle counts as one.
	predecessors, successors int

	wave  int
	depth int // its step within the wave
}

func (c *component) size() int {
	if c.isCircle {
		return 1
	}
	return len(c.clusters)
}

// inOrder returns the two sides of a dependency in the order in which they must receive the change.
func inOrder[T any](d *effect.Dependency, client, server T) (first, second T) {
	if d.IsAdded {
		return server, client
	}
	return client, server
}

// newOrder orders clusters, which must be in path order, staying as close to the chosen waves as possible. It
// fails if clusters in different waves depend on each other in a cycle.
func newOrder(st *state.State, clusters []intent.Path, chosen map[intent.Path]int, dependencies []effect.Dependency) (*order, error) {
	o := &order{}
	o.findParts(clusters, chosen, dependencies)
	o.findComponents()
	for _, e := range o.links {
		first, second := inOrder(e.Dependency, e.client, e.server)
		a, b := first.component, second.component
		if a == b && first.chosenWave != second.chosenWave {
			return nil, intent.Errorf(intent.Invalid,
				"%s and %s are in different waves, and calls to %s would fail regardless of which cluster receives the change first: "+
					"roll out the additions first and the removals afterward, or put %s in the same wave", e.client.clusters[0],
				e.server.clusters[0], e.Host, topology.DescribeClusterNames(st, a.clusters))
		}
		if _, isKnown := a.after[b]; a != b && !isKnown {
			a.after[b] = e.IsAdded
			a.successors += b.size()
			b.predecessors += a.size()
		}
	}
	o.moveComponents()
	return o, nil
}

// renameError explains how to roll out a change that has no safe order because it renames a service. It returns nil
// if d renames no service. Even within one wave, a rename would cut off the apps that still call the old host.
func renameError(d *diff.Diff) error {
	renames := lint.Renames(d.Old, d.New, d.Changes)
	if len(renames) == 0 {
		return nil
	}
	return intent.Errorf(intent.Invalid,
		"this change renames %s to %s, so calls would fail regardless of which cluster receives it first: "+
			"keep the old service, and add a service for %[2]s with the same app and clients; when that rollout has ended and the callers use the new host, delete the old service",
		renames[0].From, renames[0].To)
}

// findParts splits each dependency's cluster groups, and all remaining clusters, into parts by their chosen
// waves.
func (o *order) findParts(clusters []intent.Path, chosen map[intent.Path]int, dependencies []effect.Dependency) {
	partsOf := map[intent.Path][]*part{} // for each cluster, the parts of its group
	divide := func(group []intent.Path) []*part {
		if partsOf[group[0]] != nil {
			return partsOf[group[0]]
		}
		var parts []*part
		for _, cluster := range group {
			i := slices.IndexFunc(parts, func(p *part) bool { return p.chosenWave == chosen[cluster] })
			if i < 0 {
				i = len(parts)
				parts = append(parts, &part{node: simple.Node(len(o.parts) + len(parts)), chosenWave: chosen[cluster]})
			}
			parts[i].clusters = append(parts[i].clusters, cluster.ClusterName())
		}
		for _, cluster := range group {
			partsOf[cluster] = parts
		}
		o.parts = append(o.parts, parts...)
		return parts
	}
	for i, d := range dependencies {
		for _, client := range divide(d.Clients) {
			for _, server := range divide(d.Servers) {
				if client == server {
					client.isCircle = len(client.clusters) > 1
				} else {
					o.links = append(o.links, link{Dependency: &dependencies[i], client: client, server: server})
				}
			}
		}
	}
	if others := slices.DeleteFunc(slices.Clone(clusters), func(p intent.Path) bool { return partsOf[p] != nil }); len(others) > 0 {
		divide(others)
	}
}

func (o *order) findComponents() {
	g := simple.NewDirectedGraph()
	for _, p := range o.parts {
		g.AddNode(p.node)
	}
	for _, e := range o.links {
		first, second := inOrder(e.Dependency, e.client, e.server)
		g.SetEdge(simple.Edge{F: first.node, T: second.node})
	}

	for _, members := range slices.Backward(topo.TarjanSCC(g)) { // TarjanSCC returns components in reverse topological order
		c := &component{after: map[*component]bool{}}
		for _, node := range members {
			p := o.parts[node.ID()]
			c.clusters = append(c.clusters, p.clusters...)
			c.wave = p.chosenWave
			c.isCircle = len(members) > 1 || p.isCircle
			p.component = c
		}
		slices.Sort(c.clusters)
		o.components = append(o.components, c)
	}
}

// moveComponents fixes each pair of components that is in the wrong order. It moves the component with more
// partners, or the server if there is a tie. For example, a data center moves, and its hundred shops keep their
// waves.
func (o *order) moveComponents() {
	for _, c := range slices.Backward(o.components) {
		for next, isClient := range c.after {
			if c.successors > next.predecessors || (c.successors == next.predecessors && isClient) {
				c.wave = min(c.wave, next.wave)
			}
		}
	}
	for _, c := range o.components {
		for next := range c.after {
			if next.wave < c.wave || (next.wave == c.wave && next.depth <= c.depth) {
				next.wave = c.wave
				next.depth = c.depth + 1
			}
		}
	}
}

func (o *order) steps() []waves.Step {
	type stepKey struct{ wave, depth int }
	byPlace := map[stepKey]*waves.Step{}
	stepOf := func(c *component) *waves.Step {
		place := stepKey{c.wave, c.depth}
		if byPlace[place] == nil {
			byPlace[place] = &waves.Step{Wave: c.wave, Required: map[waves.Phase][]string{}}
		}
		return byPlace[place]
	}
	for _, c := range o.components {
		stepOf(c).Clusters = append(stepOf(c).Clusters, c.clusters...)
	}
	required := map[*part][]waves.Phase{}
	for _, e := range o.links {
		if e.Need == effect.ByName { // these calls fail anyway while their server is offline
			continue
		}
		phase := waves.RollingBack
		if e.IsAdded {
			phase = waves.Progressing
		}
		if step := stepOf(e.server.component); step != stepOf(e.client.component) && !slices.Contains(required[e.server], phase) {
			step.Required[phase] = append(step.Required[phase], e.server.clusters...)
			required[e.server] = append(required[e.server], phase)
		}
	}
	var out []waves.Step

	byWaveAndDepth := func(a, b stepKey) int { return cmp.Or(a.wave-b.wave, a.depth-b.depth) }
	for _, place := range slices.SortedFunc(maps.Keys(byPlace), byWaveAndDepth) {
		step := byPlace[place]
		slices.Sort(step.Clusters)
		for _, servers := range step.Required {
			slices.Sort(servers)
		}
		out = append(out, *step)
	}
	return out
}

// warnings returns warnings about clusters that have no safe order.
func (o *order) warnings(st *state.State) (out []warning.Warning) {
	var circles [][]string
	for _, c := range o.components {
		if c.isCircle {
			circles = append(circles, c.clusters)
		}
	}
	const risk = " and receive the change together: calls between them may fail until all of them have it"
	if len(circles) > response.MaxNamedClusters {
		out = append(out, warning.New(warning.NoSafeOrder, "",
			fmt.Sprintf("%s depend on each other in %d groups,%s",
				topology.DescribeClusterNames(st, slices.Concat(circles...)), len(circles), risk)))
	} else {
		for _, names := range circles {
			out = append(out, warning.New(warning.NoSafeOrder, "", topology.DescribeClusterNames(st, names)+" depend on each other"+risk))
		}
	}
	slices.SortFunc(out, func(a, b warning.Warning) int { return strings.Compare(a.Message, b.Message) })
	return out
}
