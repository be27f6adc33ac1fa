package traffic

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// graph returns the collected calls that q selects.
func (s *Builder) graph(q *Query) *response.Traffic {
	g := &response.Traffic{Nodes: []response.TrafficNode{}, Calls: []response.Call{}}
	groups := clusterclass.NewNames(s.Fleet, nil)
	clustersOf := map[string]map[clusterclass.Ref]bool{} // the classes of each node's clusters, by node ID
	for _, key := range s.Keys() {
		call := s.calls[key]
		callers := s.selectCallers(q, key)
		if len(callers) == 0 {
			continue
		}
		g.Calls = append(g.Calls, response.Call{
			From: key.From, Identity: key.Identity, To: key.To, Host: key.Host, Port: key.Port,
			Protocol: call.protocol, Intent: call.Intent, GlobalName: globalNameOf(call.Unit), Ways: call.mergeWays(callers, groups),
		})

		for _, id := range []string{key.From, key.To} {
			if clustersOf[id] == nil {
				clustersOf[id] = map[clusterclass.Ref]bool{}
			}
		}
		for _, cluster := range callers {
			if cluster != "" {
				clustersOf[key.From][clusterclass.Ref{Division: call.Division, Representative: cluster}] = true
			}
			for _, server := range q.serversOf(new(call.Ways[cluster])) {
				server = cmp.Or(call.Division.Representative[server], server)
				clustersOf[key.To][clusterclass.Ref{Division: call.Division, Representative: server}] = true
			}
		}
	}

	for _, id := range sorted.Keys(clustersOf) {
		node := s.nodes[id]
		if node.Kind == response.NodeApp && len(clustersOf[id]) > 0 {
			node.Clusters = groups.OfClasses(slices.Collect(maps.Keys(clustersOf[id])))
		}
		g.Nodes = append(g.Nodes, node)
	}
	g.ClusterGroups = groups.UsedIn(graphTexts(g))
	return g
}

// selectCallers returns the sorted calling clusters whose ways belong in the graph.
func (s *Builder) selectCallers(q *Query, key CallKey) []string {
	call := s.calls[key]
	from := s.nodes[key.From]
	isWithinPath := call.Intent.IsWithin(q.Path) || isNodeWithin(from, q.Path) || isNodeWithin(s.nodes[key.To], q.Path)
	if q.Path != "" && !isWithinPath {
		return nil
	}
	return slices.DeleteFunc(sorted.Keys(call.Ways), func(cluster string) bool {
		way := call.Ways[cluster]
		isRefusedAsExpected := IsUndeclared(&from) && !MayBePossible(&way)
		return isRefusedAsExpected || !s.involves(q.Cluster, key, cluster)
	})
}

// mergeWays returns the ways of the calling clusters as a response shows them. Clusters with equal ways share an entry.
func (c *CallWays) mergeWays(callers []string, groups *clusterclass.Names) (ways []response.Way) {
	clusters := map[int][]string{}  // by index in ways
	bySummary := map[string][]int{} // indexes in ways, so that a large fleet's ways aren't compared pair by pair
	for _, cluster := range callers {
		way := wording.ViewpointOf(groups, c.Division, cluster).Show(c.Ways[cluster])
		summary := strings.Join(way.Summary, "\n")

		index := len(ways)
		for _, i := range bySummary[summary] {
			if equality.Semantic.DeepEqual(&ways[i], way) { // unlike reflect.DeepEqual, it equates nil and empty lists
				index = i
				break
			}
		}
		if index == len(ways) {
			ways = append(ways, *way)
			bySummary[summary] = append(bySummary[summary], index)
		}
		if cluster != "" {
			clusters[index] = append(clusters[index], cluster)
		}
	}

	for i := range ways {
		ways[i].Clusters = groups.OfClasses(c.Division.Refs(clusters[i]))
	}
	return ways
}

// FirstChoice returns the clusters that serve w's calls when no instance has failed.
func FirstChoice(w *response.Way) []string {
	var out []string
	for _, r := range w.Routes {
		for _, s := range r.Shares {
			if len(s.Clusters) > 0 {
				out = append(out, s.Clusters[0]...)
			}
		}
	}
	return out
}

// allChoices returns the clusters that serve w's calls, or to which the calls fail over.
func allChoices(w *response.Way) []string {
	var out []string
	for _, r := range w.Routes {
		for _, s := range r.Shares {
			out = append(out, slices.Concat(s.Clusters...)...)
		}
	}
	return out
}

// Query selects the calls to include in a graph.
type Query struct {
	// Path limits the graph to calls from and to the apps under a path: a group, or any ancestor or descendant
	// of a group. "" means all calls.
	Path intent.Path
	// Cluster limits the graph to the calls that a cluster makes, and the calls that it serves or should serve, even if
	// only on failover.
	Cluster intent.Path
	// Alternatives are other States that some clusters use. The graph also contains the calls that only these allow.
	Alternatives []*state.State
	// CanSee reports whether the user may see the effect of intents on cluster. If nil, the user sees
	// everything.
	CanSee func(cluster intent.Path, intents ...intent.Path) bool
}

// involves reports whether cluster makes or serves the calls from the cluster caller. The cluster "" stands for any.
func (s *Builder) involves(cluster intent.Path, key CallKey, caller string) bool {
	call := s.calls[key]
	way := call.Ways[caller]
	switch {
	case cluster == "" || caller == cluster.ClusterName():
		return true
	case call.Unit.Kind() != intent.KindService:
		return false
	case slices.Contains(allChoices(&way), cluster.ClusterName()):
		return true
	case s.nodes[key.From].Kind != response.NodeApp:
		return false
	}

	for _, st := range s.States { // the cluster admits each client in scope, wherever the routes lead
		service := st.Get(call.Intent)
		switch {
		case service == nil:
		case caller == "" && sorted.Contains(topology.ServerClusters(st, service), cluster):
			return true
		case caller != "" && topology.VisibilityOf(st, service).CanReach(intent.ParseClusterName(caller), cluster):
			return true
		}
	}
	return false
}

// serversOf returns the clusters that the graph shows for the called app. The graph of one cluster omits failover to the others.
func (q *Query) serversOf(way *response.Way) []string {
	if q.Cluster == "" {
		return allChoices(way)
	}
	if name := q.Cluster.ClusterName(); slices.Contains(allChoices(way), name) {
		return append(FirstChoice(way), name)
	}
	return FirstChoice(way)
}

// NewGraph returns who may call whom.
func NewGraph(ctx context.Context, st *state.State, q Query) (*response.Traffic, error) {
	return graphOfFleet(ctx, q.newFleet(st), q)
}

// newFleet returns a fleet whose States are st and its distinct alternatives.
func (q *Query) newFleet(st *state.State) *clusterclass.Fleet {
	others := slices.DeleteFunc(slices.Compact(slices.Clone(q.Alternatives)), func(other *state.State) bool { return other == st })
	return clusterclass.NewFleet(q.CanSee, append([]*state.State{st}, others...)...)
}

// graphOfFleet is like [NewGraph] for the States of f.
func graphOfFleet(ctx context.Context, f *clusterclass.Fleet, q Query) (*response.Traffic, error) {
	s, err := collectCalls(ctx, f, &q, (*ServiceCalls).addClient)
	if err != nil {
		return nil, err
	}
	return s.graph(&q), nil
}

// collectCalls collects the calls that q may select, in all of f's States.
func collectCalls(ctx context.Context, f *clusterclass.Fleet, q *Query, collectClient clientCollector) (*Builder, error) {
	var units []intent.Path
	var clusters clusterclass.Lists
	for _, st := range f.States {
		if q.Cluster != "" {
			units = append(units, plan.ClusterUnits(st, q.Cluster)...)
			f.Apart[q.Cluster] = true
			clusters.AddCallers(st, clusterclass.ServicesOf(st, units), q.Cluster)
		} else {
			units = append(units, unitsWithin(st, q.Path)...)
			clusters.AddUnits(st, units)
		}
	}
	f.Choose(units, clusters.Union())

	s := NewBuilder(f.States[0], f)
	for _, st := range f.States {
		other := NewBuilder(st, f)
		other.collectClient = collectClient
		other.nodes = s.nodes
		other.calls = s.calls // a way that is already possible is kept
		if err := other.AddUnits(ctx, units); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func isNodeWithin(n response.TrafficNode, p intent.Path) bool {
	return n.Group != "" && n.Group.IsWithin(p)
}

// unitsWithin returns the services at or below p, and the services in other groups that p's apps call.
func unitsWithin(st *state.State, p intent.Path) []intent.Path {
	var out []intent.Path
	for _, kind := range []intent.Kind{intent.KindService, intent.KindExternalService} {
		for o := range st.List(kind, p) {
			out = append(out, o.Path)
		}
	}
	isService := p.Kind() == intent.KindService || p.Kind() == intent.KindExternalService
	if unit := p.Document(); unit != p || (st.Get(p) != nil && isService) {
		return append(out, unit)
	}
	groups := slices.Collect(st.List(intent.KindGroup, p))
	if g := st.Get(p); g != nil && g.Kind() == intent.KindGroup {
		groups = append(groups, g)
	}
	for _, g := range groups {
		for client := range st.CrossGroupClients(g.Path) {
			out = append(out, client.Service())
		}
	}
	return out
}

// globalNameOf returns the globalName of a service, or "" if it has the default name or is an external service.
func globalNameOf(service *intent.Object) string {
	if service.Kind() != intent.KindService {
		return ""
	}
	return service.ServiceSpec().GlobalName
}

// graphTexts returns the cluster names and sentences in graph that may mention a group.
func graphTexts(graph *response.Traffic) (texts []string) {
	for _, node := range graph.Nodes {
		texts = append(texts, node.Clusters...)
	}
	for _, call := range graph.Calls {
		for i := range call.Ways {
			texts = wording.AppendWayTexts(texts, &call.Ways[i])
		}
	}
	return texts
}
