package traffic

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// serviceCalls surveys the calls of one inbound.
type serviceCalls struct {
	*survey
	inbound *intent.Object
	to      string // the node of the serving app
	servers []intent.Path
	routes  map[intent.Path]*plan.CallerRoutes // by the caller's cluster
}

func (s *survey) newServiceCalls(inbound *intent.Object) *serviceCalls {
	return &serviceCalls{survey: s, inbound: inbound, servers: s.set.ServerClusters(inbound), routes: map[intent.Path]*plan.CallerRoutes{}}
}

// from returns the routes from a cluster.
func (c *serviceCalls) from(cluster intent.Path) *plan.CallerRoutes {
	if c.routes[cluster] == nil {
		c.work += 1 + len(c.servers)
		c.routes[cluster] = plan.RoutesFrom(c.set, c.inbound, c.set.Get(cluster))
	}
	return c.routes[cluster]
}

func (c *serviceCalls) addClient(client *intent.Object, ports []intent.ServicePort) {
	from := c.appNode(intent.ClientGroup(client), client.Spec.(*intent.ClientSpec).App)
	clusters := c.set.ClientClusters(client)
	if len(clusters) == 0 && c.canSee("", c.inbound.Path, client.Path) {
		for _, port := range ports {
			c.add(callKey{from, c.to, c.set.Host(c.inbound), port.Port}, c.inbound.Path, port.Protocol, "", c.wayFromAddresses(client, port))
		}
	}
	for _, cluster := range clusters {
		if c.work > maxWork || !c.canSee(cluster, c.inbound.Path, client.Path) {
			continue
		}
		r := c.from(cluster)
		namespace, account := r.Identity(client.Path)
		id := identity{trustDomain: trustDomain(c.set, cluster), namespace: namespace, account: account}
		for _, port := range ports {
			way := c.newWay(r, r.OfClient(client.Path, port), port, cluster, id, client.Path)
			c.add(callKey{from, c.to, r.Host, port.Port}, c.inbound.Path, port.Protocol, cluster, way)
		}
	}
}

// wayFromAddresses returns the way of a client that runs on no cluster. It may run outside the mesh, and be
// recognized by its addresses, if the service accepts calls without an identity.
func (c *serviceCalls) wayFromAddresses(client *intent.Object, port intent.ServicePort) response.Way {
	spec := client.Spec.(*intent.ClientSpec)
	if len(spec.CIDRs) == 0 || len(spec.Namespaces) > 0 || len(c.servers) == 0 || c.inbound.Spec.(*intent.InboundSpec).TLSMode() == intent.TLSMutual {
		return response.Way{Problems: []string{"the calling app runs on no cluster"}}
	}
	r := c.from(c.servers[0])
	return c.newWay(r, r.OfOthers(port), port, c.servers[0], identity{}, client.Path)
}

// addOthers adds the calls of apps that are not declared as clients, if they may call the service.
func (c *serviceCalls) addOthers(ports []intent.ServicePort) {
	for _, cluster := range c.servers {
		if c.work > maxWork || !c.canSee(cluster, c.inbound.Path) {
			continue
		}
		r := c.from(cluster)
		id := identity{trustDomain: trustDomain(c.set, cluster)}
		for _, port := range ports {
			if way := c.newWay(r, r.OfOthers(port), port, cluster, id, ""); way.Possible {
				from := c.otherNode(response.NodeAnyApp, "any app")
				c.add(callKey{from, c.to, r.OwnHost, port.Port}, c.inbound.Path, port.Protocol, cluster, way)
			}
		}
	}
}

// addIngress adds the calls that arrive at ingress gateways.
func (c *serviceCalls) addIngress() {
	for _, cluster := range c.servers {
		if c.work > maxWork || !c.canSee(cluster, c.inbound.Path) {
			continue
		}
		r := c.from(cluster)
		for _, in := range r.Ingresses() {
			id := identity{trustDomain: trustDomain(c.set, cluster), namespace: in.Gateway.Namespace}
			way := c.newWay(r, r.OfIngress(in.Service), in.Service, cluster, id, "")
			way.Gateways = []string{string(intent.Ingress)}
			from := c.otherNode(response.NodeOutside, "outside the mesh")
			c.add(callKey{from, c.to, in.Host, in.Port}, c.inbound.Path, in.Service.Protocol, cluster, way)
		}
	}
}

// newWay returns the way of calls from a cluster to a port.
func (c *serviceCalls) newWay(r *plan.CallerRoutes, routes []plan.CallRoute, port intent.ServicePort, cluster intent.Path, id identity, client intent.Path) response.Way {
	if len(routes) == 0 {
		if len(r.Problems) == 0 {
			return response.Way{Problems: []string{"the service can't be reached from this cluster"}}
		}
		return response.Way{Problems: r.Problems}
	}
	way := response.Way{}
	leaves, accesses := false, map[intent.Path]response.Access{} // by the cluster of the service
	for _, route := range routes {
		out := response.Route{Rule: route.Rule, Redirect: route.IsRedirect}
		for _, m := range route.Match {
			out.When = append(out.When, describeMatch(m))
		}
		for _, share := range route.Shares {
			to := response.Share{Weight: share.Weight, Version: share.Version, TLS: share.TLSMode, Refused: true}
			for _, together := range share.Clusters {
				names := []string{}
				for _, server := range together {
					names = append(names, server.ClusterName())
					leaves = leaves || server != cluster
					access := c.accessAt(r, server, port, id.over(share.TLSMode), client)
					if _, isKnown := accesses[server]; !isKnown || share.TLSMode == intent.TLSMutual {
						accesses[server] = access
					}
					to.Refused = to.Refused && len(access.Allow) == 0
				}
				to.Clusters = append(to.Clusters, names)
			}
			out.Shares = append(out.Shares, to)
		}
		way.Routes = append(way.Routes, out)
		way.Possible = way.Possible || route.IsRedirect
	}
	for _, server := range sortedKeys(accesses) {
		addAccess(&way, accesses[server], server)
	}
	switch {
	case !leaves:
	case r.Service.IsInMesh():
		way.Gateways = []string{string(intent.EastWest)}
	default:
		way.Gateways = []string{string(intent.Ingress)}
	}
	finishAccess(&way)
	return way
}

func trustDomain(set *state.Set, cluster intent.Path) string {
	return set.Get(cluster).Spec.(*intent.ClusterSpec).TrustDomain
}
