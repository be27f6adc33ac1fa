package traffictest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// A ClusterCall is a call from one cluster.
type ClusterCall struct {
	Cluster, From, Identity, Host string
	Port                          int
	Intent                        intent.Path
}

// expandServers expands names into the serving clusters that they represent for calls from the cluster caller.
func expandServers(names []string, caller string, groups []response.ClusterGroup) (out []string) {
	for _, name := range names {
		if name == response.OwnCluster {
			out = append(out, caller)
		} else {
			servers := response.ExpandClusters([]string{name}, groups)
			out = append(out, slices.DeleteFunc(servers, func(server string) bool { return server == caller })...)
		}
	}
	slices.Sort(out)
	return out
}

// ExpandGraph returns the Way of each call from each cluster, with cluster groups expanded to cluster names and
// the descriptive text removed.
func ExpandGraph(g *response.Traffic) map[ClusterCall]response.Way {
	out := map[ClusterCall]response.Way{}
	for _, call := range g.Calls {
		for _, way := range call.Ways {
			callers := response.ExpandClusters(way.Clusters, g.ClusterGroups)
			if len(callers) == 0 {
				callers = []string{""}
			}
			for _, caller := range callers {
				key := ClusterCall{caller, call.From, call.Identity, call.Host, call.Port, call.Intent}
				out[key] = expandWay(way, caller, g.ClusterGroups)
			}
		}
	}
	return out
}

func expandWay(w response.Way, caller string, groups []response.ClusterGroup) response.Way {
	w.Clusters, w.Summary, w.Access, w.Routes = nil, nil, slices.Clone(w.Access), slices.Clone(w.Routes)
	for i := range w.Access {
		w.Access[i].Clusters = expandServers(w.Access[i].Clusters, caller, groups)
	}
	slices.SortFunc(w.Access, func(a, b response.Access) int { return slices.Compare(a.Clusters, b.Clusters) })
	byText := func(a, b response.Unevaluated) int { return strings.Compare(a.Text, b.Text) }
	w.NotEvaluated = slices.SortedFunc(slices.Values(w.NotEvaluated), byText)
	for i := range w.Routes {
		w.Routes[i].Shares = slices.Clone(w.Routes[i].Shares)
		for j, share := range w.Routes[i].Shares {
			var order [][]string
			for _, together := range share.Clusters {
				earlier := slices.Concat(order...)
				isEarlier := func(server string) bool { return slices.Contains(earlier, server) }
				order = append(order, slices.DeleteFunc(expandServers(together, caller, groups), isEarlier))
			}
			w.Routes[i].Shares[j].Clusters = order
		}
	}
	return w
}

// Sentences returns a description of each Way of each call in g.
func Sentences(g *response.Traffic) []string {
	nodes := map[string]response.TrafficNode{}
	for _, n := range g.Nodes {
		nodes[n.ID] = n
	}
	var out []string
	for _, c := range g.Calls {
		from := nodes[c.From]
		for _, w := range c.Ways {
			text := wording.CallerTitle(&from, c.Identity, false)
			if len(w.Clusters) > 0 {
				text += " on " + wording.ListClusters(g.ClusterGroups, w.Clusters)
			}
			if text += " can call "; !w.Possible {
				text = strings.Replace(text, " can call ", " can't call ", 1)
			}
			text += fmt.Sprintf("%s:%d: ", c.Host, c.Port)
			if !w.Possible {
				text += strings.Join(slices.Concat(w.Problems, wording.DecisionWords(&w), wording.UnevaluatedWords(w.NotEvaluated)), "; ")
			} else {
				text += strings.Join(w.Summary, "; ")
			}
			out = append(out, text)
		}
	}
	return out
}
