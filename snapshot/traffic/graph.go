package traffic

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// maxListed bounds the clusters in a Share. With thousands of clusters, each caller has a list of them.
const maxListed = 20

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
	ways     map[string]response.Way // by the caller's cluster, "" if it runs on none
}

// graph returns everything that was surveyed, except for the ways that leave out drops.
func (s *survey) graph(leaveOut func(key callKey, cluster string, way *response.Way) bool) *response.Traffic {
	g := &response.Traffic{Nodes: []response.TrafficNode{}, Calls: []response.Call{}}
	clusters := map[string]map[string]bool{} // by node
	for _, key := range slices.SortedFunc(maps.Keys(s.calls), callKey.compare) {
		call, byWay := s.calls[key], map[string]*response.Way{}
		for _, cluster := range slices.Sorted(maps.Keys(call.ways)) {
			way := call.ways[cluster]
			if from := s.nodes[key.from]; isUndeclared(&from) && !mayBePossible(&way) || leaveOut(key, cluster, &way) {
				continue
			}
			for _, node := range []string{key.from, key.to} {
				if clusters[node] == nil {
					clusters[node] = map[string]bool{}
				}
			}
			for _, server := range firstChoice(&way) {
				clusters[key.to][server] = true
			}
			way.Summary = append(summarize(&way, cluster), unevaluatedWords(way.NotEvaluated)...)
			shown := wayShownTo(way, cluster)
			text, err := json.Marshal(shown)
			if err != nil {
				panic("encode a way: " + err.Error()) // it has only texts and numbers
			}
			if byWay[string(text)] == nil {
				shown.Clusters = []string{}
				byWay[string(text)] = shown
			}
			if cluster != "" {
				byWay[string(text)].Clusters = append(byWay[string(text)].Clusters, cluster)
				clusters[key.from][cluster] = true
			}
		}
		if len(byWay) == 0 {
			continue
		}
		out := response.Call{From: key.from, Identity: key.identity, To: key.to, Host: key.host, Port: key.port, Protocol: call.protocol, Intent: call.intent}
		for _, way := range byWay {
			out.Ways = append(out.Ways, *way)
		}
		slices.SortFunc(out.Ways, func(a, b response.Way) int { return slices.Compare(a.Clusters, b.Clusters) })
		g.Calls = append(g.Calls, out)
	}
	for _, id := range slices.Sorted(maps.Keys(clusters)) {
		node := s.nodes[id]
		if node.Kind == response.NodeApp {
			node.Clusters = slices.Sorted(maps.Keys(clusters[id]))
		}
		g.Nodes = append(g.Nodes, node)
	}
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

// wayShownTo returns a copy for callers on a cluster, with at most maxListed clusters in each share.
func wayShownTo(w response.Way, caller string) *response.Way {
	w.Routes = slices.Clone(w.Routes)
	for i := range w.Routes {
		w.Routes[i].Shares = slices.Clone(w.Routes[i].Shares)
		for j := range w.Routes[i].Shares {
			showShareTo(&w.Routes[i].Shares[j], caller)
		}
	}
	return &w
}

func showShareTo(s *response.Share, caller string) {
	room := maxListed
	shown := [][]string{}
	for _, together := range s.Clusters {
		listed := slices.Clone(together[:min(room, len(together))])
		room -= len(listed)
		s.More += len(together) - len(listed)
		if i := slices.Index(listed, caller); i >= 0 {
			listed[i] = response.OwnCluster
		}
		if len(listed) > 0 {
			shown = append(shown, listed)
		}
	}
	s.Clusters = shown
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
func NewGraph(set *state.Set, q Query) (*response.Traffic, error) {
	s := newSurvey(set, q.CanSee)
	var units []intent.Path
	if q.Cluster != "" {
		units = plan.ClusterUnits(set, q.Cluster)
	} else {
		units = unitsWithin(set, q.Path)
	}
	if err := s.addUnits(units); err != nil {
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
func unitsWithin(set *state.Set, p intent.Path) []intent.Path {
	var out []intent.Path
	for _, kind := range []intent.Kind{intent.KindInbound, intent.KindOutbound} {
		for o := range set.List(kind, p) {
			out = append(out, o.Path)
		}
	}
	if unit := plan.UnitOf(p); unit != p || set.Get(p) != nil && (p.Kind() == intent.KindInbound || p.Kind() == intent.KindOutbound) {
		return append(out, unit)
	}
	groups := slices.Collect(set.List(intent.KindGroup, p))
	if g := set.Get(p); g != nil && g.Kind() == intent.KindGroup {
		groups = append(groups, g)
	}
	for _, g := range groups {
		for client := range set.CrossGroupClients(g.Path) {
			out = append(out, client.Inbound())
		}
	}
	return out
}
