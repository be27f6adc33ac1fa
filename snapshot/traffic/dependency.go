package traffic

import (
	"cmp"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A Dependency says that calls between two clusters fail unless these get a change in some order.
type Dependency struct {
	Client, Server intent.Path
	Host           string // of one of the services that is the reason

	// IsAdded is true if the client starts to use something that the server gets with the change,
	// so that the server comes first. Otherwise the change takes something from the server that the
	// client used, and the client comes first.
	IsAdded bool
	// IsFailover is true if the client uses it only while nearer instances fail.
	IsFailover bool
}

// An entrance is something that a cluster must have for calls from other clusters: a filter chain
// of its gateway, or a policy that lets a caller in.
type entrance struct {
	server            intent.Path
	host, subset      string
	port, gatewayPort int
	caller            identity // zero for a filter chain
}

// entrances has the clusters that use each entrance, and whether they do so while nothing fails.
type entrances map[entrance]map[intent.Path]bool

func (all entrances) add(e entrance, client intent.Path, isFirstChoice bool) {
	if all[e] == nil {
		all[e] = map[intent.Path]bool{}
	}
	all[e][client] = all[e][client] || isFirstChoice
}

// Dependencies returns in which order clusters must get the changes between two Sets, sorted by
// client and server. units are those that the changes affect. The error is [ErrTooLarge].
func Dependencies(old, next *state.Set, units []intent.Path) ([]Dependency, error) {
	before, err := findEntrances(old, units)
	if err != nil {
		return nil, err
	}
	after, err := findEntrances(next, units)
	if err != nil {
		return nil, err
	}
	out := append(after.missingIn(before, true), before.missingIn(after, false)...)
	slices.SortStableFunc(out, func(a, b Dependency) int {
		return cmp.Or(cmp.Compare(a.Client, b.Client), cmp.Compare(a.Server, b.Server), cmp.Compare(a.Host, b.Host))
	})
	return out, nil
}

// missingIn returns a dependency for each pair of clusters with an entrance that the others lack.
func (all entrances) missingIn(others entrances, isAdded bool) []Dependency {
	byPair := map[[2]intent.Path]Dependency{}
	for e, clients := range all {
		if others[e] != nil {
			continue
		}
		for client, isFirstChoice := range clients {
			d := Dependency{Client: client, Server: e.server, Host: e.host, IsAdded: isAdded, IsFailover: !isFirstChoice}
			pair := [2]intent.Path{client, e.server}
			if known, ok := byPair[pair]; !ok || known.IsFailover && isFirstChoice || known.IsFailover == d.IsFailover && d.Host < known.Host {
				byPair[pair] = d
			}
		}
	}
	return slices.Collect(maps.Values(byPair))
}

// findEntrances finds the entrances that the clients of some units use on other clusters.
func findEntrances(set *state.Set, units []intent.Path) (entrances, error) {
	s, out := newSurvey(set, nil), entrances{}
	for _, path := range units {
		inbound := set.Get(path)
		if inbound == nil || inbound.Kind() != intent.KindInbound {
			continue
		}
		c := s.newServiceCalls(inbound)
		for client := range set.List(intent.KindClient, path) {
			callers := c.callersOf(client)
			for _, cluster := range set.ClientClusters(client) {
				if s.work > maxWork {
					return nil, ErrTooLarge
				}
				for _, from := range callers {
					for _, port := range inbound.Spec.(*intent.InboundSpec).AllPorts() {
						c.addEntrances(out, from, cluster, port)
					}
				}
			}
		}
	}
	return out, nil
}

// addEntrances adds the entrances of a client's calls from one cluster to one port.
func (c *serviceCalls) addEntrances(out entrances, from caller, cluster intent.Path, port intent.ServicePort) {
	r := c.from(cluster)
	gatewayPorts := r.GatewayPorts()
	id := from.identityOn(c.set, cluster)
	for _, route := range r.OfCaller(from.Caller, port) {
		for _, share := range route.Shares {
			for priority, servers := range share.Clusters {
				for _, server := range servers {
					if server == cluster {
						continue
					}
					for _, at := range gatewayPorts[server] {
						out.add(entrance{server: server, host: r.Host, port: port.Port, gatewayPort: at}, cluster, priority == 0)
					}
					out.add(entrance{server: server, host: r.Host, port: port.Port}, cluster, priority == 0) // a gateway has it along with any subset
					out.add(entrance{server: server, host: r.Host, port: port.Port, subset: share.Subset}, cluster, priority == 0)
					if len(c.verdictAt(r, server, port, id, from.Client).Allow) > 0 {
						out.add(entrance{server: server, host: r.Host, port: port.Port, caller: id}, cluster, priority == 0)
					}
				}
			}
		}
	}
}
