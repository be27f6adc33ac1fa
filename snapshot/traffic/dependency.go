package traffic

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A Dependency records that cross-cluster calls fail unless the clusters receive a change in a particular
// order.
type Dependency struct {
	// Each cluster in Clients depends on each cluster in Servers other than itself. Each list is a single
	// cluster, or a set of equivalent clusters sorted by path. Any two such lists are either equal or disjoint.
	// Callers must not modify them.
	Clients, Servers []intent.Path

	Host string // the host of one of the services that cause the dependency

	// IsAdded is true if the client starts to use something that the change adds to the server, so the server
	// must be updated first. Otherwise the change removes something from the server that the client used, so
	// the client must be updated first.
	IsAdded bool
	// IsFailover is true if the client uses the server only when nearer instances fail.
	IsFailover bool
}

// An entrance is something that a cluster needs in order to accept calls from other clusters: a gateway filter
// chain, or a policy that admits a caller.
type entrance struct {
	server            string // a representative cluster
	host, subset      string
	port, gatewayPort int
	caller            identity // zero for a filter chain
}

// entrances maps each entrance to the representative clusters that use it. The value is true if the cluster
// uses the entrance in normal operation, and false if it does so only on failover.
type entrances map[entrance]map[string]bool

func (all entrances) add(e entrance, client string, isFirstChoice bool) {
	if all[e] == nil {
		all[e] = map[string]bool{}
	}
	all[e][client] = all[e][client] || isFirstChoice
}

// Dependencies returns the order in which clusters must receive the changes between old and next, sorted by
// client and server. units lists the affected units. It returns [ErrTooLarge] or ctx's error on failure.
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

// missingIn returns a dependency for each pair of client and server kinds that uses an entrance that is in all
// but not in others.
func (all entrances) missingIn(others entrances, f *fleet, isAdded bool) []Dependency {
	byPair := map[[2]string]Dependency{}
	for e, clients := range all {
		if others[e] != nil {
			continue
		}
		for client, isFirstChoice := range clients {
			d := Dependency{Clients: f.members[client], Servers: f.members[e.server], Host: e.host, IsAdded: isAdded, IsFailover: !isFirstChoice}
			pair := [2]string{client, e.server}
			known, ok := byPair[pair]
			isStronger := known.IsFailover && isFirstChoice
			winsTie := known.IsFailover == d.IsFailover && d.Host < known.Host
			if !ok || isStronger || winsTie {
				byPair[pair] = d
			}
		}
	}
	return slices.Collect(maps.Values(byPair))
}

// findEntrances returns the entrances on other clusters that the clients of units use.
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
					add(entrance{}) // a gateway that has any subset also has the route without a subset
					add(entrance{subset: share.Subset})
					if len(c.verdictAt(r, c.representativeOf(cluster, server), port, id, from.Caller).Allow) > 0 {
						add(entrance{caller: id})
					}
				}
			}
		}
	}
}
