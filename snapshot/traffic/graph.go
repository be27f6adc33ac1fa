package traffic

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// callKey identifies a call.
type callKey struct {
	from, to string
	identity string // of the callers, see [response.Call]
	host     string
	port     int
	paths    string // the prefix of a service that has only a part of the host
}

// callWays has the way of a call from each cluster.
type callWays struct {
	intent   intent.Path
	protocol intent.Protocol
	caller   caller                  // if the key has an identity
	ways     map[string]response.Way // by the representative of the caller's cluster, "" if it runs on none
}

// graph returns everything that was surveyed, except for the ways that leave out drops.
func (s *graphBuilder) graph(leaveOut func(key callKey, cluster string, way *response.Way) bool) *response.Traffic {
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
			for _, server := range firstChoice(&way) {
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

// firstChoice lists the clusters that answer while no instance fails.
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

// Query says which calls are requested.
type Query struct {
	// Path is a group or anything above it or below it: only calls from and to its apps, or "" for all.
	Path intent.Path
	// Cluster limits the graph to calls from a cluster, and those that it answers while no instance fails.
	Cluster intent.Path
	// CanSee reports whether the reader may know the effect of some intents on a cluster. If nil, the reader sees everything.
	CanSee func(cluster intent.Path, intents ...intent.Path) bool
}

// NewGraph returns who may call whom.
func NewGraph(ctx context.Context, st *state.State, q Query) (*response.Traffic, error) {
	return newGraph(ctx, newFleet(q.CanSee, st), q)
}

func newGraph(ctx context.Context, f *fleet, q Query) (*response.Traffic, error) {
	st := f.states[0]
	var units []intent.Path
	var clusters clusterLists
	if q.Cluster != "" {
		units, f.apart[q.Cluster] = plan.ClusterUnits(st, q.Cluster), true
		clusters.addCallers(st, servicesOf(st, units), q.Cluster)
	} else {
		units = unitsWithin(st, q.Path)
		clusters.addUnits(st, units)
	}
	f.choose(units, clusters.Union())
	s := newGraphBuilder(st, f)
	if err := s.addUnits(ctx, units); err != nil {
		return nil, err
	}
	isWithin := func(id string) bool { return q.Path == "" || isNodeWithin(s.nodes[id], q.Path) }
	return s.graph(func(key callKey, cluster string, way *response.Way) bool {
		isRequested := q.Path == "" || s.calls[key].intent.IsWithin(q.Path) || isWithin(key.from) || isWithin(key.to)
		isHere := q.Cluster == "" || cluster == q.Cluster.ClusterName() || slices.Contains(firstChoice(way), q.Cluster.ClusterName())
		return !isRequested || !isHere
	}), nil
}

func isNodeWithin(n response.TrafficNode, p intent.Path) bool {
	return n.Group != "" && n.Group.IsWithin(p)
}

// unitsWithin lists the services at or below a path, and those of other groups that its apps call.
func unitsWithin(st *state.State, p intent.Path) []intent.Path {
	var out []intent.Path
	for _, kind := range []intent.Kind{intent.KindService, intent.KindExternalService} {
		for o := range st.List(kind, p) {
			out = append(out, o.Path)
		}
	}
	if unit := plan.UnitOf(p); unit != p || st.Get(p) != nil && (p.Kind() == intent.KindService || p.Kind() == intent.KindExternalService) {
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
