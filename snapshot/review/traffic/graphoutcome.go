package traffic

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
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
	x.divideAll()

	for i := range g.Calls {
		call := &g.Calls[i]
		s := x.subjectOf(call)
		for j := range call.Ways {
			if err := ctx.Err(); err != nil {
				return err
			}
			if way := &call.Ways[j]; s == nil || len(way.Clusters) == 0 {
				way.Outcomes = []response.ClusterOutcome{{Clusters: way.Clusters, Outcome: untracedOutcome(way)}}
			} else {
				way.Outcomes = x.explainWay(s, way)
			}
		}
	}
	return nil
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
// divided only once.
type callerList struct {
	clusters []intent.Path
	classes  [][]intent.Path
	rest     []intent.Path       // the clusters that are not evaluated
	names    map[string][]string // the names of a selection of classes, keyed by their first clusters
}

func listKeyOf(way *response.Way) string { return strings.Join(way.Clusters, "\n") }

// divideAll fills in x.lists.
func (x *graphExplainer) divideAll() {
	var all clusterLists
	ways := 0
	for _, call := range x.graph.Calls {
		for _, way := range call.Ways {
			ways++
			if x.lists[listKeyOf(&way)] != nil {
				continue
			}
			list := &callerList{names: map[string][]string{}}
			for _, name := range response.ExpandClusters(way.Clusters, x.graph.ClusterGroups) {
				// The graph of a cluster that is behind may contain callers that have been deleted since.
				if cluster := intent.ParseClusterName(name); x.latest.Get(cluster) == nil {
					list.rest = append(list.rest, cluster)
				} else {
					list.clusters = append(list.clusters, cluster)
				}
			}
			slices.Sort(list.clusters)
			all.Add(list.clusters)
			x.lists[listKeyOf(&way)] = list
		}
	}

	// Each lookup may query the other nodes.
	x.loadRevisions(all.Union()...)
	x.loadFactKeys(all.Union())
	for _, list := range x.lists {
		others := slices.DeleteFunc(slices.Clone(list.clusters), func(cluster intent.Path) bool { return cluster == x.own })
		classes, tooOld := x.divideByAcknowledged(others)
		classes, tooMany := x.divideByFacts(classes, max(minTracesPerWay, maxCallerTraces/ways))
		if len(others) < len(list.clusters) {
			classes = slices.Insert(classes, 0, []intent.Path{x.own})
		}
		list.classes = classes
		list.rest = slices.Concat(list.rest, tooOld, tooMany)
	}
}

// subjectOf returns the subject of call, without a cluster. It returns nil if [Explain] can't be asked about the
// call.
func (x *graphExplainer) subjectOf(call *response.Call) *subject {
	from := x.nodes[call.From]
	isFromApp := from.Kind == response.NodeApp || from.Kind == response.NodeAnyApp
	if !isFromApp || strings.HasPrefix(call.Host, response.AnyInstance) {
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
		app.namespace = namespace
		for client := range s.known.List(intent.KindClient, s.service.Path) {
			isInNamespace := slices.Contains(s.known.ClientNamespaces(client), namespace)
			if !app.isAppOf(client) || !isInNamespace {
				continue
			}
			if cmp.Or(plan.NewClient(s.known, client).ServiceAccount, plan.AnyAccount) == account {
				app.client = client.Path
				break // as in [workload.clientIn]
			}
		}
	}
	s.app = app
	return s
}

// untracedOutcome returns the outcome of calls that a trace can't follow, such as calls from outside the mesh.
func untracedOutcome(way *response.Way) response.Outcome {
	if !mayBePossible(way) {
		return refused("", "", "", "%s", cmp.Or(strings.Join(way.Problems, "; "), "the intents allow no such call"))
	}
	return unknown(response.CauseNotEvaluated, "", "",
		"such calls are evaluated only against the intents, and not against the clusters' facts")
}

// explainWay returns the distinct outcomes of the calls from the way's clusters, the worst first.
func (x *graphExplainer) explainWay(call *subject, way *response.Way) (out []response.ClusterOutcome) {
	list := x.lists[listKeyOf(way)]
	var order []response.Outcome
	classes := map[response.Outcome][][]intent.Path{}
	add := func(o response.Outcome, class []intent.Path) {
		if classes[o] == nil {
			order = append(order, o)
		}
		classes[o] = append(classes[o], class)
	}
	for _, class := range list.classes {
		s := *call
		s.cluster = class[0]
		x.describeApp(&s)
		if s.isExternal() {
			x.findExternalService(&s)
		}
		e, _ := x.explain(&s)
		if x.isForeign(&s) {
			e.Outcome = redactOutcome(e.Outcome)
		}
		add(e.Outcome, class)
	}
	if len(list.rest) > 0 {
		add(tooManyClusters, list.rest)
	}

	if len(order) == 1 {
		return []response.ClusterOutcome{{Clusters: way.Clusters, Outcome: order[0]}}
	}
	slices.SortStableFunc(order, func(a, b response.Outcome) int { return cmp.Compare(b.Severity(), a.Severity()) })
	for _, o := range order {
		out = append(out, response.ClusterOutcome{Clusters: x.nameClasses(list, classes[o]), Outcome: o})
	}
	return out
}

// nameClasses returns the names of the clusters in classes, which belong to list.
func (x *graphExplainer) nameClasses(list *callerList, classes [][]intent.Path) []string {
	var key strings.Builder
	for _, class := range classes {
		key.WriteString(string(class[0]))
	}
	if list.names[key.String()] == nil {
		clusters := sorted.Unique(slices.Concat(classes...))
		list.names[key.String()] = x.latest.NameClusters(&x.graph.ClusterGroups, clusters)
	}
	return list.names[key.String()]
}
