package traffic

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/natural"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// An arrow stands for all calls from one node to another.
type arrow struct{ from, to string }

// MeasureGraph returns the size of the graph that [NewGraph] would return. It evaluates a call only if the result
// determines whether the graph contains the call.
func MeasureGraph(ctx context.Context, st *state.State, q Query) (*response.GraphSize, error) {
	s, err := collectCalls(ctx, q.newFleet(st), &q, q.addClientArrow)
	if err != nil {
		return nil, err
	}

	arrows := sets.New[arrow]()
	for key := range s.calls {
		if len(s.selectCallers(&q, key)) > 0 {
			arrows.Insert(arrow{key.From, key.To})
		}
	}
	byGroup := map[intent.Path][]arrow{}
	for a := range arrows {
		for _, group := range slices.Compact([]intent.Path{s.nodes[a.from].Group, s.nodes[a.to].Group}) {
			if group != "" && group != q.Path && group.IsWithin(q.Path) {
				byGroup[group] = append(byGroup[group], a)
			}
		}
	}

	size := &response.GraphSize{Boxes: countNodes(arrows.UnsortedList()), Arrows: len(arrows)}
	for _, group := range slices.SortedFunc(maps.Keys(byGroup), natural.Compare) {
		size.Groups = append(size.Groups, response.GroupGraphSize{
			Group:  group,
			Boxes:  countNodes(byGroup[group]),
			Arrows: len(byGroup[group]),
		})
	}
	return size, nil
}

// addClientArrow is a [clientCollector]. A graph shows a declared client's calls whether or not they succeed, so it adds
// them from one cluster, without details.
func (q *Query) addClientArrow(c *ServiceCalls, client *intent.Object, ports []v1.ServicePort) {
	clusters := c.Among(topology.ClientClusters(c.State, client))
	selected := slices.IndexFunc(clusters, func(cluster intent.Path) bool {
		return (q.Cluster == "" || q.Cluster == cluster) && c.CanSee(cluster, c.Service.Path, client.Path)
	})
	namespaces := c.State.ClientNamespaces(client)

	switch {
	case selected >= 0 && len(namespaces) > 0:
		node := c.AppNode(intent.ClientGroup(client), client.ClientSpec().App)
		key := CallKey{From: node, To: c.To, Host: c.State.Host(c.Service)}
		account := plan.ClientAccount(c.State, client)
		for _, namespace := range namespaces {
			key.Identity = admit.Identity{Namespace: namespace, Account: account}.String()
			for _, port := range ports {
				key.Port = port.Port
				c.add(key, c.Service.Path, "", clusters[selected], response.Way{})
			}
		}
	case q.Cluster == "" || sorted.Contains(c.Servers, q.Cluster): // the routes determine whether the cluster serves the calls
		c.addClient(client, ports)
	}
}

func countNodes(arrows []arrow) int {
	nodes := sets.New[string]()
	for _, a := range arrows {
		nodes.Insert(a.from, a.to)
	}
	return len(nodes)
}
