package traffic

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// callKey identifies a call.
type callKey struct {
	from, to string
	identity string // of the callers, see [response.Call]
	host     string
	port     int
	paths    string // the path prefix of a service that shares its host with other services
}

// callWays holds a call's [response.Way] for each calling cluster.
type callWays struct {
	intent   intent.Path
	protocol v1.Protocol
	caller   caller                  // if the key has an identity
	ways     map[string]response.Way // keyed by the representative of the caller's cluster, or "" if the caller doesn't run on a cluster
}

// graph returns all collected calls, omitting the ways for which leaveOut returns true. A called app's clusters are
// the clusters that serversOf returns.
func (s *graphBuilder) graph(serversOf func(*response.Way) []string, leaveOut func(key callKey, cluster string, way *response.Way) bool) *response.Traffic {
	g := &response.Traffic{Nodes: []response.TrafficNode{}, Calls: []response.Call{}}
	groups := newClusterGroups(s.fleet, nil)
	kinds := map[string]map[string]bool{} // the representatives of each node's clusters
	for _, key := range slices.SortedFunc(maps.Keys(s.calls), callKey.compare) {
		call, byText := s.calls[key], map[string]*response.Way{}
		var ways []*response.Way
		for _, cluster := range sortedKeys(call.ways) {
			way := call.ways[cluster]
			if from := s.nodes[key.from]; isUndeclared(&from) && !mayBePossible(&way) || leaveOut(key, cluster, &way) {
				continue
			}
			for _, node := range []string{key.from, key.to} {
				if kinds[node] == nil {
					kinds[node] = map[string]bool{}
				}
			}
			for _, server := range serversOf(&way) {
				kinds[key.to][cmp.Or(s.representative[server], server)] = true
			}
			shown := viewpoint{groups, cluster}.show(way)
			text := string(mustMarshal(shown))
			if byText[text] == nil {
				byText[text], ways = shown, append(ways, shown)
			}
			if cluster != "" {
				byText[text].Clusters, kinds[key.from][cluster] = append(byText[text].Clusters, cluster), true
			}
		}
		if len(ways) == 0 {
			continue
		}
		out := response.Call{From: key.from, Identity: key.identity, To: key.to, Host: key.host, Port: key.port, Protocol: call.protocol, Intent: call.intent}
		for _, way := range ways {
			way.Clusters = groups.ofKinds(way.Clusters)
			out.Ways = append(out.Ways, *way)
		}
		g.Calls = append(g.Calls, out)
	}
	for _, id := range sortedKeys(kinds) {
		node := s.nodes[id]
		if node.Kind == response.NodeApp && len(kinds[id]) > 0 {
			node.Clusters = groups.ofKinds(sortedKeys(kinds[id]))
		}
		g.Nodes = append(g.Nodes, node)
	}
	g.ClusterGroups = groups.usedIn(g)
	return g
}

// firstChoice returns the clusters that serve w's calls when no instance has failed.
func firstChoice(w *response.Way) []string {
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
	// Cluster limits the graph to the calls that a cluster makes, and the calls that it serves when no instance
	// has failed.
	Cluster intent.Path
	// Alternatives are other States that some clusters use. The graph also contains the calls that only these allow.
	Alternatives []*state.State
	// CanSee reports whether the user may see the effect of intents on cluster. If nil, the user sees
	// everything.
	CanSee func(cluster intent.Path, intents ...intent.Path) bool
}

// NewGraph returns who may call whom.
func NewGraph(ctx context.Context, st *state.State, q Query) (*response.Traffic, error) {
	q.Alternatives = slices.DeleteFunc(slices.Compact(slices.Clone(q.Alternatives)), func(other *state.State) bool { return other == st })
	return newGraph(ctx, newFleet(q.CanSee, append([]*state.State{st}, q.Alternatives...)...), q)
}

func newGraph(ctx context.Context, f *fleet, q Query) (*response.Traffic, error) {
	var units []intent.Path
	var clusters clusterLists
	for _, st := range slices.Concat(f.states[:1], q.Alternatives) {
		if q.Cluster != "" {
			units, f.apart[q.Cluster] = append(units, plan.ClusterUnits(st, q.Cluster)...), true
			clusters.addCallers(st, servicesOf(st, units), q.Cluster)
		} else {
			units = append(units, unitsWithin(st, q.Path)...)
			clusters.addUnits(st, units)
		}
	}
	f.choose(units, clusters.Union())

	s := newGraphBuilder(f.states[0], f)
	if err := s.addUnits(ctx, units); err != nil {
		return nil, err
	}
	for _, st := range q.Alternatives {
		other := newGraphBuilder(st, f)
		other.nodes, other.calls = s.nodes, s.calls // a way that is already possible is kept
		if err := other.addUnits(ctx, units); err != nil {
			return nil, err
		}
	}
	isWithin := func(id string) bool { return q.Path == "" || isNodeWithin(s.nodes[id], q.Path) }
	serversOf := allChoices
	if q.Cluster != "" {
		serversOf = firstChoice
	}
	return s.graph(serversOf, func(key callKey, cluster string, way *response.Way) bool {
		isRequested := q.Path == "" || s.calls[key].intent.IsWithin(q.Path) || isWithin(key.from) || isWithin(key.to)
		isHere := q.Cluster == "" || cluster == q.Cluster.ClusterName() || slices.Contains(firstChoice(way), q.Cluster.ClusterName())
		return !isRequested || !isHere
	}), nil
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
	if unit := p.Document(); unit != p || st.Get(p) != nil && (p.Kind() == intent.KindService || p.Kind() == intent.KindExternalService) {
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
