package effect

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// A Dependency records that cross-cluster calls fail unless the clusters receive a change in a particular
// order.
type Dependency struct {
	// Clients are the clusters that make the calls, and Servers are the clusters that receive them. The dependency
	// applies to every pair of a client cluster and a different server cluster.
	//
	// Each list contains a single cluster, or a set of equivalent clusters sorted by path. Any two such lists are
	// either equal or disjoint. The lists are shared, and must not be modified.
	Clients, Servers []intent.Path

	Host string // the host of one of the services that cause the dependency

	// IsAdded is true if the client clusters start to use a gateway route or a permission that the change adds to
	// the server clusters, so the server clusters must be updated first. It is false if the change removes a route
	// or permission that the client clusters used, so the client clusters must be updated first.
	IsAdded bool
	// Need is the strongest need of the calls that cause the dependency.
	Need Need
}

// Need says how much a call depends on the order of clusters.
type Need int

// Valid values of [Need], weakest first.
const (
	UntilWithdrawn Need = iota + 1 // the call is no longer declared, so it will fail in any order
	OnFailover                     // the call reaches the server clusters only when nearer instances of the service fail
	ByName                         // the service runs on several clusters, and its callers select one by its per-cluster name
	Always
)

// An entrance is a piece of configuration that a server cluster needs in order to accept calls from other
// clusters. It is either a route (an Envoy filter chain) on the cluster's east-west gateway, or an authorization
// policy that allows a caller.
type entrance struct {
	server            string // the name of the cluster that represents a set of equivalent server clusters
	host, subset      string
	port, gatewayPort int
	caller            admit.Identity // the caller that the policy allows; zero for a gateway route
}

// entrances maps each entrance to the names of the client clusters that use it. A set of equivalent clusters is
// listed only by its representative (see [clusterclass.Fleet]).
type entrances map[entrance]map[string]Need

func (all entrances) add(e entrance, client string, need Need) {
	if all[e] == nil {
		all[e] = map[string]Need{}
	}
	all[e][client] = max(all[e][client], need)
}

// Dependencies returns the constraints on the order in which clusters receive the changes between old and next,
// sorted by client and server. units contains the paths of the objects that the changes affect. Only the services
// among them can cause dependencies. On failure, Dependencies returns [traffic.ErrTooLarge] or ctx's error.
func Dependencies(ctx context.Context, old, next *state.State, units []intent.Path) ([]Dependency, error) {
	return findDependencies(ctx, clusterclass.NewFleet(nil, old, next), units)
}

func findDependencies(ctx context.Context, f *clusterclass.Fleet, units []intent.Path) ([]Dependency, error) {
	var clusters clusterclass.Lists
	for _, st := range f.States {
		clusters.AddUnits(st, units)
	}
	f.Choose(units, clusters.Union())
	f.UseOneDivision()
	before, err := findEntrances(ctx, traffic.NewBuilder(f.States[0], f), f.States[1], units)
	if err != nil {
		return nil, err
	}
	after, err := findEntrances(ctx, traffic.NewBuilder(f.States[1], f), f.States[1], units)
	if err != nil {
		return nil, err
	}
	out := append(after.missingIn(before, f.FinestDivision(), true), before.missingIn(after, f.FinestDivision(), false)...)
	slices.SortStableFunc(out, func(a, b Dependency) int {
		return cmp.Or(cmp.Compare(a.Clients[0], b.Clients[0]), cmp.Compare(a.Servers[0], b.Servers[0]), cmp.Compare(a.Host, b.Host))
	})
	return out, nil
}

// missingIn finds the entrances that are in all but not in others. It returns one dependency for each pair of a
// representative client cluster and server cluster that uses any of these entrances.
func (all entrances) missingIn(others entrances, classes *clusterclass.Division, isAdded bool) []Dependency {
	type clusterPair struct{ client, server string }
	byPair := map[clusterPair]Dependency{}
	for e, clients := range all {
		if others[e] != nil {
			continue
		}
		for client, need := range clients {
			d := Dependency{
				Clients: classes.Members[client], Servers: classes.Members[e.server], Host: e.host, IsAdded: isAdded, Need: need,
			}
			pair := clusterPair{client, e.server}
			if known := byPair[pair]; need > known.Need || (need == known.Need && d.Host < known.Host) {
				byPair[pair] = d
			}
		}
	}
	return slices.Collect(maps.Values(byPair))
}

// findEntrances returns the gateway routes and authorization policies (see [entrance]) that clients need in other
// clusters in order to call the services whose paths are in units. next is the State after the change.
func findEntrances(ctx context.Context, s *traffic.Builder, next *state.State, units []intent.Path) (entrances, error) {
	out := entrances{}
	for _, service := range clusterclass.ServicesOf(s.State, units) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		c := s.NewServiceCalls(service)
		remaining := map[string]bool{}
		if successor := topology.Successor(next, s.State, service); successor != nil {
			for _, client := range traffic.ClientsOfService(next, successor) {
				remaining[client.ClientSpec().App] = true
			}
		}
		for client := range s.State.List(intent.KindClient, service.Path) {
			callers := c.CallersOf(client)
			need := UntilWithdrawn
			if remaining[client.ClientSpec().App] {
				need = Always
			}
			for _, cluster := range c.Among(topology.ClientClusters(s.State, client)) {
				if s.Work > traffic.MaxWork {
					return nil, traffic.ErrTooLarge
				}
				for _, from := range callers {
					for _, port := range service.ServiceSpec().AllPorts() {
						addEntrances(c, out, from, cluster, port, need)
					}
				}
			}
		}
	}
	return out, nil
}

// addEntrances adds to out the gateway routes and authorization policies that other clusters need in order to
// accept the calls that the caller from, running in cluster, makes to port.
func addEntrances(c *traffic.ServiceCalls, out entrances, from traffic.Caller, cluster intent.Path, port v1.ServicePort, need Need) {
	r := c.From(cluster)
	gatewayPorts := r.GatewayPorts()
	id := from.IdentityOn(c.State, cluster)
	_, byName := traffic.RoutesByName(r, from, cluster)
	if len(byName) > 0 && len(topology.ServerClusters(c.State, c.Service)) > 1 {
		need = min(need, ByName)
	}
	for _, route := range append(r.OfCaller(from.Caller, port), byName...) {
		for _, share := range route.Shares {
			for priority, servers := range share.Clusters {
				isAdded := map[string]bool{}
				need := need
				if priority > 0 {
					need = min(need, OnFailover)
				}
				for _, server := range servers {
					representative := c.Representative[server.ClusterName()]
					if server == cluster || isAdded[representative] {
						continue
					}
					isAdded[representative] = true
					add := func(e entrance) {
						e.server = representative
						e.host = r.Host
						e.port = port.Port
						out.add(e, cluster.ClusterName(), need)
					}
					add(entrance{gatewayPort: gatewayPorts[server]})
					add(entrance{}) // a gateway with a route for any subset also has a route for the whole host
					add(entrance{subset: share.Subset})
					if len(c.VerdictAt(r, c.RepresentativeOf(cluster, server), port, id, from.Caller).Allow) > 0 {
						add(entrance{caller: id})
					}
				}
			}
		}
	}
}
