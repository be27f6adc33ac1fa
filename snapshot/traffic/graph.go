package traffic

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/internal/intent"
)

// Graph has callers and services, and the calls between them.
type Graph struct {
	Nodes []Node `json:"nodes"`
	Calls []Call `json:"calls"`
}

// NodeKind says what calls or is called.
type NodeKind string

// The kinds of nodes.
const (
	App     NodeKind = "app"     // an app of a deployment intent group, with its services
	AnyApp  NodeKind = "anyApp"  // all apps that are not declared as clients of the service that they call
	Outside NodeKind = "outside" // callers outside the mesh
	Host    NodeKind = "host"    // a service outside the mesh
)

// Node calls or is called.
type Node struct {
	ID       string      `json:"id"`
	Kind     NodeKind    `json:"kind"`
	Name     string      `json:"name"`
	Group    intent.Path `json:"group,omitempty"`    // of an app
	Clusters []string    `json:"clusters,omitempty"` // from which the app calls, or on which it is called
}

// Call says how one node calls a port of another.
type Call struct {
	From     string          `json:"from"` // the id of a node
	To       string          `json:"to"`
	Host     string          `json:"host"` // the name that callers use
	Port     int             `json:"port"`
	Protocol intent.Protocol `json:"protocol"`
	Intent   intent.Path     `json:"intent"` // that describes the service: an inbound or an outbound
	Ways     []Way           `json:"ways"`   // callers on different clusters may have different ones
}

// Way says how callers on some clusters call a service.
type Way struct {
	Clusters []string `json:"clusters"` // of the callers; none if the caller runs on no cluster
	Possible bool     `json:"possible"`
	Summary  []string `json:"summary"`            // the rest in words, such as "may GET /items"
	Problems []string `json:"problems,omitempty"` // that keep calls from the service
	Access   []Access `json:"access,omitempty"`   // has more than one element if it depends on the cluster
	Routes   []Route  `json:"routes,omitempty"`   // in the order in which proxies try them
	Gateways []string `json:"gateways,omitempty"` // the roles of the gateways that calls may pass: eastwest, ingress, egress
}

// Route says where the calls go that match it, and no route before it.
type Route struct {
	Rule     intent.Path `json:"rule,omitempty"` // the routing rule that decides
	When     []string    `json:"when,omitempty"` // a call has to match one of them
	Redirect bool        `json:"redirect,omitempty"`
	Shares   []Share     `json:"shares,omitempty"`
}

// Share is the part of a route's calls that goes to some instances.
type Share struct {
	Weight   int               `json:"weight"`            // of 100
	Version  map[string]string `json:"version,omitempty"` // labels of the instances
	Clusters [][]string        `json:"clusters"`          // the next element is used when all instances of those before it fail; see [OwnCluster]
	More     int               `json:"more,omitempty"`    // how many clusters are left out at the end
	TLS      string            `json:"tls"`               // MUTUAL, SIMPLE or NONE
	Refused  bool              `json:"refused,omitempty"` // the service refuses these calls, and accepts others: they have no identity
}

// OwnCluster stands for the cluster of the caller in a [Share] of a [Graph], so that callers on several clusters
// have the same one.
const OwnCluster = "own"

// maxListed bounds the clusters in a Share. With thousands of clusters, each caller has a list of them.
const maxListed = 20

// callKey identifies a call.
type callKey struct {
	from, to string
	host     string
	port     int
}

// callWays has the way of a call from each cluster.
type callWays struct {
	intent   intent.Path
	protocol intent.Protocol
	ways     map[string]Way // by the caller's cluster, "" if it runs on none
}

// graph returns everything that was surveyed, except for the ways that leave out drops.
func (s *survey) graph(leaveOut func(key callKey, cluster string, way *Way) bool) *Graph {
	g := &Graph{Nodes: []Node{}, Calls: []Call{}}
	clusters := map[string]map[string]bool{} // by node
	for key, call := range s.calls {
		byWay := map[string]*Way{}
		for _, cluster := range slices.Sorted(maps.Keys(call.ways)) {
			way := call.ways[cluster]
			if leaveOut(key, cluster, &way) {
				continue
			}
			for _, node := range []string{key.from, key.to} {
				if clusters[node] == nil {
					clusters[node] = map[string]bool{}
				}
			}
			for _, server := range way.firstChoice() {
				clusters[key.to][server] = true
			}
			way.Summary = way.summarize(cluster)
			shown := way.shownTo(cluster)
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
		out := Call{From: key.from, To: key.to, Host: key.host, Port: key.port, Protocol: call.protocol, Intent: call.intent}
		for _, way := range byWay {
			out.Ways = append(out.Ways, *way)
		}
		slices.SortFunc(out.Ways, func(a, b Way) int { return slices.Compare(a.Clusters, b.Clusters) })
		g.Calls = append(g.Calls, out)
	}
	slices.SortFunc(g.Calls, func(a, b Call) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To), cmp.Compare(a.Host, b.Host), cmp.Compare(a.Port, b.Port))
	})
	for _, id := range slices.Sorted(maps.Keys(clusters)) {
		node := s.nodes[id]
		if node.Kind == App {
			node.Clusters = slices.Sorted(maps.Keys(clusters[id]))
		}
		g.Nodes = append(g.Nodes, node)
	}
	return g
}

// firstChoice lists the clusters that answer while no instance fails.
func (w *Way) firstChoice() []string {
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

// shownTo returns a copy for callers on a cluster, with at most maxListed clusters in each share.
func (w Way) shownTo(caller string) *Way {
	w.Routes = slices.Clone(w.Routes)
	for i := range w.Routes {
		w.Routes[i].Shares = slices.Clone(w.Routes[i].Shares)
		for j := range w.Routes[i].Shares {
			w.Routes[i].Shares[j].showTo(caller)
		}
	}
	return &w
}

func (s *Share) showTo(caller string) {
	room := maxListed
	shown := [][]string{}
	for _, together := range s.Clusters {
		listed := slices.Clone(together[:min(room, len(together))])
		room -= len(listed)
		s.More += len(together) - len(listed)
		if i := slices.Index(listed, caller); i >= 0 {
			listed[i] = OwnCluster
		}
		if len(listed) > 0 {
			shown = append(shown, listed)
		}
	}
	s.Clusters = shown
}
