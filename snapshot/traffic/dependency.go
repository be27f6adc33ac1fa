package traffic

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A Dependency says that calls between clusters fail unless these get a change in some order.
type Dependency struct {
	// Each of Clients depends on each of Servers but itself. Both are one cluster, or like clusters in path
	// order. Any two such lists are equal or have no cluster in common, and callers must not modify them.
	Clients, Servers []intent.Path

	Host string // of one of the services that is the reason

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
	server            string // the representative of its kind
	host, subset      string
	port, gatewayPort int
	caller            identity // zero for a filter chain
}

// entrances has the representatives of the clusters that use each entrance, and whether they do so while nothing fails.
type entrances map[entrance]map[string]bool

func (all entrances) add(e entrance, client string, isFirstChoice bool) {
	if all[e] == nil {
		all[e] = map[string]bool{}
	}
	all[e][client] = all[e][client] || isFirstChoice
}

// Dependencies returns in which order clusters must get the changes between two States, sorted by
// client and server. units are those that the changes affect. The error is [ErrTooLarge] or that of ctx.
func Dependencies(ctx context.Context, old, next *state.State, units []intent.Path) ([]Dependency, error) {
	return findDependencies(ctx, newFleet(nil, old, next), units)
}

func findDependencies(ctx context.Context, f *fleet, units []intent.Path) ([]Dependency, error) {
	var clusters clusterLists
	for _, st := range f.states {
		clusters.addUnits(st, units)
	}
	f.choose(units, clusters.Union())
	before, err := findEntrances(ctx, newGraphBuilder(f.states[0], f), units)
	if err != nil {
		return nil, err
	}
	after, err := findEntrances(ctx, newGraphBuilder(f.states[1], f), units)
	if err != nil {
		return nil, err
	}
	out := append(after.missingIn(before, f, true), before.missingIn(after, f, false)...)
	slices.SortStableFunc(out, func(a, b Dependency) int {
		return cmp.Or(cmp.Compare(a.Clients[0], b.Clients[0]), cmp.Compare(a.Servers[0], b.Servers[0]), cmp.Compare(a.Host, b.Host))
	})
	return out, nil
}

// missingIn returns a dependency for each pair of kinds with an entrance that the others lack.
func (all entrances) missingIn(others entrances, f *fleet, isAdded bool) []Dependency {
	byPair := map[[2]string]Dependency{}
	for e, clients := range all {
		if others[e] != nil {
			continue
		}
		for client, isFirstChoice := range clients {
			d := Dependency{Clients: f.members[client], Servers: f.members[e.server], Host: e.host, IsAdded: isAdded, IsFailover: !isFirstChoice}
			pair := [2]string{client, e.server}
			if known, ok := byPair[pair]; !ok || known.IsFailover && isFirstChoice || known.IsFailover == d.IsFailover && d.Host < known.Host {
				byPair[pair] = d
			}
		}
	}
	return slices.Collect(maps.Values(byPair))
}

// findEntrances finds the entrances that the clients of some units use on other clusters.
func findEntrances(ctx context.Context, s *graphBuilder, units []intent.Path) (entrances, error) {
	out := entrances{}
	for _, service := range servicesOf(s.state, units) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		c := s.newServiceCalls(service)
		for client := range s.state.List(intent.KindClient, service.Path) {
			callers := c.callersOf(client)
			for _, cluster := range s.among(s.state.ClientClusters(client)) {
				if s.work > maxWork {
					return nil, ErrTooLarge
				}
				for _, from := range callers {
					for _, port := range service.ServiceSpec().AllPorts() {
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
	id := from.identityOn(c.state, cluster)
	_, byName := routesByName(r, from, cluster)
	for _, route := range append(r.OfCaller(from.Caller, port), byName...) {
		for _, share := range route.Shares {
			for priority, servers := range share.Clusters {
				isAdded := map[string]bool{}
				for _, server := range servers {
					kind := c.representative[server.ClusterName()]
					if server == cluster || isAdded[kind] {
						continue
					}
					isAdded[kind] = true
					add := func(e entrance) {
						e.server, e.host, e.port = kind, r.Host, port.Port
						out.add(e, cluster.ClusterName(), priority == 0)
					}
					add(entrance{gatewayPort: gatewayPorts[server]})
					add(entrance{}) // a gateway has it along with any subset
					add(entrance{subset: share.Subset})
					if len(c.verdictAt(r, c.representativeOf(cluster, server), port, id, from.Caller).Allow) > 0 {
						add(entrance{caller: id})
					}
				}
			}
		}
	}
}
