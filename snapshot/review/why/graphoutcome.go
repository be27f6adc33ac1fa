package why

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// minTracesPerWay is the number of cluster groups that are evaluated for each way, however large the graph is.
const minTracesPerWay = 4

// AddOutcomes sets [response.Way.Outcomes] for each way in g to what [Explain] reports without a method and a
// path. The calls from cluster, which may be "", are always evaluated individually. Other clusters are evaluated
// in groups, and any that exceed the limit receive an unknown outcome.
func AddOutcomes(ctx context.Context, sources QueryContext, g *response.Traffic, cluster intent.Path) error {
	x := &graphExplainer{
		callQuery: newCallQuery(sources),
		graph:     g,
		own:       cluster,
		nodes:     map[string]*response.TrafficNode{},
		lists:     map[string]*callerList{},
	}
	for i := range g.Nodes {
		x.nodes[g.Nodes[i].ID] = &g.Nodes[i]
	}
	x.isList = true
	x.loadLists()

	var ways []tracedWay
	for i := range g.Calls {
		if err := ctx.Err(); err != nil {
			return err
		}
		call := &g.Calls[i]
		s := x.subjectOf(call)
		for j := range call.Ways {
			if way := &call.Ways[j]; s == nil || len(way.Clusters) == 0 {
				way.Outcomes = []response.ClusterOutcome{{Clusters: way.Clusters, Outcome: untracedOutcome(way)}}
			} else {
				ways = append(ways, tracedWay{way, s, x.classesOf(x.lists[listKeyOf(way)], s.servicePath())})
			}
		}
	}

	limit := limitPerWay(ways)
	for _, way := range ways {
		if err := ctx.Err(); err != nil {
			return err
		}
		way.Outcomes = x.explainWay(way, limit)
	}
	return nil
}

// A tracedWay is a way whose calls a trace can follow.
type tracedWay struct {
	*response.Way
	call    *subject
	callers *callerClasses
}

// limitPerWay returns the number of classes that are evaluated for each way. The ways with few classes leave their share
// of maxCallerTraces to the other ways.
func limitPerWay(ways []tracedWay) int {
	counts := make([]int, len(ways))
	for i, way := range ways {
		counts[i] = len(way.callers.classes)
	}
	slices.Sort(counts)

	traces := maxCallerTraces
	for i, count := range counts {
		if share := traces / (len(counts) - i); count > share {
			return max(minTracesPerWay, share)
		}
		traces -= count
	}
	return maxCallerTraces
}

// A graphExplainer explains the calls of one graph.
type graphExplainer struct {
	*callQuery
	graph *response.Traffic
	own   intent.Path
	nodes map[string]*response.TrafficNode
	lists map[string]*callerList // by listKeyOf
}

// A callerList holds the calling clusters of a way. Most ways share their list with other ways, so each list is
// divided only once for all services that divide clusters in the same way.
type callerList struct {
	hasOwn  bool     // the list contains the cluster that is evaluated individually
	cohorts []cohort // the other clusters, without rest
	rest    []intent.Path
	divided map[string]*callerClasses // by the IDs of the divisions
}

// callerClasses holds the classes of a [callerList].
type callerClasses struct {
	list    *callerList
	classes [][]intent.Path
	names   map[string][]string // the names of a selection of classes, keyed by their first clusters
}

func listKeyOf(way *response.Way) string { return strings.Join(way.Clusters, "\n") }

// loadLists fills in x.lists.
func (x *graphExplainer) loadLists() {
	var all clusterclass.Lists
	callers := map[*callerList][]intent.Path{}
	for _, call := range x.graph.Calls {
		for _, way := range call.Ways {
			if x.lists[listKeyOf(&way)] != nil {
				continue
			}
			list := &callerList{divided: map[string]*callerClasses{}}
			var clusters []intent.Path
			for _, name := range response.ExpandClusters(way.Clusters, x.graph.ClusterGroups) {
				// The graph of a cluster that is behind may contain callers that have been deleted since.
				if cluster := intent.ParseClusterName(name); x.latest.Get(cluster) == nil {
					list.rest = append(list.rest, cluster)
				} else {
					clusters = append(clusters, cluster)
				}
			}
			slices.Sort(clusters)
			all.Add(clusters)
			callers[list] = clusters
			x.lists[listKeyOf(&way)] = list
		}
	}

	// Each lookup may query the other nodes.
	x.loadRevisions(all.Union()...)
	x.loadFactKeys(all.Union())
	for list, clusters := range callers {
		others := slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool { return cluster == x.own })
		cohorts, tooOld := x.cohortsOf(others)
		list.hasOwn = len(others) < len(clusters)
		list.cohorts = cohorts
		list.rest = append(list.rest, tooOld...)
	}
}

// classesOf divides list for the calls to callee.
func (x *graphExplainer) classesOf(list *callerList, callee intent.Path) *callerClasses {
	var key string
	for _, c := range list.cohorts {
		if len(c.clusters) >= clusterclass.MinClassSize { // a service may have had another scope in the cohort's State
			key += fmt.Sprintln(x.divisionFor(c.state, callee).ID, x.divisionFor(x.latest, callee).ID)
		}
	}

	if list.divided[key] == nil {
		classes := x.divideByFacts(x.divideCohorts(callee, list.cohorts))
		list.divided[key] = &callerClasses{list: list, classes: classes, names: map[string][]string{}}
	}
	return list.divided[key]
}

// subjectOf returns the subject of call, without a cluster. It returns nil if [Explain] can't be asked about the
// call.
func (x *graphExplainer) subjectOf(call *response.Call) *subject {
	from := x.nodes[call.From]
	isFromApp := from.Kind == response.NodeApp || from.Kind == response.NodeAnyApp
	if !isFromApp {
		return nil
	}

	var app workload
	if from.Kind == response.NodeApp {
		app.group = from.Group
		app.name = from.Name
	}
	s, err := x.findService(&Question{Client: app.fullName(), Service: call.Intent, Port: call.Port})
	if err != nil {
		return nil
	}

	// An app has a call for each identity that its clients declare.
	if namespace, account, hasIdentity := strings.Cut(call.Identity, "/"); hasIdentity {
		app = app.withIdentity(namespace, strings.TrimPrefix(account, plan.AnyAccount))
	}
	s.app = app
	if !strings.HasPrefix(call.Host, response.AnyInstance) {
		return s
	}

	s.names = perClusterNames
	if topology.VisibilityOf(s.known, s.service).HasCenters() || areLimited(app.clientsIn(s.known, s.service)) {
		return s
	}
	return nil // thousands of clusters may each call all of the others
}

// untracedOutcome returns the outcome of calls that a trace can't follow, such as calls from outside the mesh.
func untracedOutcome(way *response.Way) response.Outcome {
	if !traffic.MayBePossible(way) {
		return refused("", "", "", "%s", cmp.Or(strings.Join(way.Problems, "; "), "the intents allow no such call"))
	}
	return unknown(response.CauseNotEvaluated, "", "",
		"such calls are evaluated only against the intents, and not against the clusters' facts")
}

// explainWay returns the distinct outcomes of the calls from the way's clusters, the worst first.
// It evaluates at most limit classes, apart from x.own.
func (x *graphExplainer) explainWay(way tracedWay, limit int) (out []response.ClusterOutcome) {
	evaluated, tooMany := keepLargest(way.callers.classes, limit)
	if way.callers.list.hasOwn {
		evaluated = append([][]intent.Path{{x.own}}, evaluated...)
	}

	var order []response.Outcome
	classes := map[response.Outcome][][]intent.Path{}
	add := func(o response.Outcome, class []intent.Path) {
		if classes[o] == nil {
			order = append(order, o)
		}
		classes[o] = append(classes[o], class)
	}
	for _, class := range evaluated {
		s := *way.call
		s.cluster = class[0]
		x.describeApp(&s)
		if s.isExternal() {
			x.findExternalService(&s)
		}
		o := x.outcomeOf(&s)
		if x.isForeign(&s) {
			o = redactOutcome(o)
		}
		add(o, class)
	}
	if rest := slices.Concat(way.callers.list.rest, tooMany); len(rest) > 0 {
		add(tooManyClusters, rest)
	}

	if len(order) == 1 {
		return []response.ClusterOutcome{{Clusters: way.Clusters, Outcome: order[0]}}
	}
	slices.SortStableFunc(order, func(a, b response.Outcome) int { return cmp.Compare(b.Severity(), a.Severity()) })
	for _, o := range order {
		out = append(out, response.ClusterOutcome{Clusters: x.nameClasses(way.callers, classes[o]), Outcome: o})
	}
	return out
}

// nameClasses returns the names of the clusters in classes, which belong to list.
func (x *graphExplainer) nameClasses(list *callerClasses, classes [][]intent.Path) []string {
	var key strings.Builder
	for _, class := range classes {
		key.WriteString(string(class[0]))
	}
	if list.names[key.String()] == nil {
		clusters := sorted.Unique(slices.Concat(classes...))
		list.names[key.String()] = topology.NameClusters(x.latest, &x.graph.ClusterGroups, clusters)
	}
	return list.names[key.String()]
}
