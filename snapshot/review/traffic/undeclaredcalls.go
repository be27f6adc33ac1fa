package traffic

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// addOthers adds the calls of workloads that are not declared as clients. On clusters that run the service,
// they call its Kubernetes name. On other clusters, they can use the global name if they share a namespace with
// a client.
func (c *serviceCalls) addOthers(ports []v1.ServicePort) {
	servers := slices.DeleteFunc(c.amongCallers(c.service, c.servers), func(cluster intent.Path) bool { return !c.mayAdmitOthers(cluster) })
	mayAdmitAny := len(servers) > 0 || c.mayAdmitNeighbors()
	if !mayAdmitAny && len(c.gatewayNamespaces()) == 0 {
		return
	}
	node := c.otherNode(response.NodeAnyApp, "any app")
	for _, cluster := range servers {
		if c.work > maxWork || !c.canSee(cluster, c.service.Path) {
			continue
		}
		r := c.from(cluster)
		for _, port := range ports {
			routes := r.OfOthers("", port)
			way := c.newWay(r, routes, port, cluster, caller{}.identityOn(c.state, cluster), plan.Caller{})
			if mayBePossible(&way) {
				c.addRawRoutes(&way, r, pods{cluster: cluster}, r.OwnHost, routes)
			}
			key := callKey{from: node, to: c.to, host: r.OwnHost, port: port.Port}
			c.add(key, c.service.Path, port.Protocol, cluster, way)
		}
		c.addPlaintext(cluster, ports)
	}
	c.addNeighbors(node, ports, mayAdmitAny)
}

// addPlaintext adds the calls of workloads without a sidecar to the pods on cluster.
func (c *serviceCalls) addPlaintext(cluster intent.Path, ports []v1.ServicePort) {
	r := c.from(cluster)
	if !r.Service.HasSidecar() {
		return
	}
	from := c.otherNode(response.NodePlaintext, "callers without a sidecar")
	for _, port := range ports {
		key := callKey{from: from, to: c.to, host: r.OwnHost, port: port.Port}
		c.add(key, c.service.Path, port.Protocol, cluster, c.plaintextWay(cluster, port, ""))
	}
}

// addNeighbors adds the calls of other workloads in the clients' namespaces, from clusters where the service
// does not run, or where only calls to its global name may carry an identity. It skips namespaces that are
// admitted as a whole, because all of their workloads are clients.
//
// Workloads that share their namespace with an admitted ingress gateway are added on every cluster. Unless mayAdmitAny
// is set, no others are added.
func (c *serviceCalls) addNeighbors(node string, ports []v1.ServicePort, mayAdmitAny bool) {
	var clients []plan.Client
	var whole []string
	isMutual := c.service.ServiceSpec().EffectiveTLSMode() == v1.TLSIstioMutual
	for o := range c.state.List(intent.KindClient, c.service.Path) {
		if client := plan.NewClient(c.state, o); client.ServiceAccount == "" {
			whole = append(whole, client.Namespaces...)
		} else {
			clients = append(clients, client)
		}
	}

	gatewayNamespaces := c.gatewayNamespaces()
	for _, client := range clients {
		for _, cluster := range c.amongCallers(c.service, topology.ClientClusters(c.state, c.state.Get(client.Path))) {
			if c.work > maxWork || !c.canSee(cluster, c.service.Path, client.Path) {
				continue
			}
			servesMutualTLS := contains(c.servers, cluster) && isMutual
			for _, namespace := range client.Namespaces {
				isBesideGateway := gatewayNamespaces.Has(namespace) && c.reachesGatewayIn(namespace, cluster)
				mayBeAdmitted := isBesideGateway || (mayAdmitAny && !servesMutualTLS)
				if mayBeAdmitted && !slices.Contains(whole, namespace) {
					c.addCaller(node, caller{Caller: plan.Caller{Namespace: namespace}}, cluster, ports)
				}
			}
		}
	}
}

// gatewayNamespaces returns the namespaces that the service's policies may admit as a whole on any of its clusters,
// because they contain an ingress gateway. The result must not be modified.
func (c *serviceCalls) gatewayNamespaces() sets.Set[string] {
	admitsGateways := c.service.ServiceSpec().IsExposed() || topology.GatewayClient(c.state, c.service.Path) != nil
	if !admitsGateways || !intent.RestrictsCallers(c.service) {
		return nil
	}

	type key struct{}
	servers := topology.Placement(c.state, c.service.Path.Group(), c.service.ServiceSpec().App)
	return state.SummarizeClusters(c.state.Untracked(), servers, key{}, func(clusters []*intent.Object) sets.Set[string] {
		namespaces := sets.New[string]()
		for _, o := range clusters {
			namespaces.Insert(plan.WholeGatewayNamespaces(o.ClusterSpec())...)
		}
		return namespaces
	})
}

// reachesGatewayIn reports whether calls from cluster may reach a serving cluster with an ingress gateway in namespace.
func (c *serviceCalls) reachesGatewayIn(namespace string, cluster intent.Path) bool {
	return slices.ContainsFunc(c.visibility.ServersFor(cluster), func(server intent.Path) bool {
		return slices.Contains(plan.WholeGatewayNamespaces(clusterSpec(c.state, server)), namespace)
	})
}

// mayAdmitNeighbors is like mayAdmitOthers, but checks the serving clusters that the evaluated clusters can
// reach, which may not be evaluated themselves.
func (c *serviceCalls) mayAdmitNeighbors() bool {
	if !c.hasRawObjects() && !c.isInAnyRootNamespace() { // all serving clusters are equivalent
		return len(c.servers) > 0 && c.mayAdmitOthers(c.servers[0])
	}
	var reached clusterLists
	for client := range c.state.List(intent.KindClient, c.service.Path) {
		for _, cluster := range c.amongCallers(c.service, topology.ClientClusters(c.state, client)) {
			reached.Add(c.visibility.ServersFor(cluster))
		}
	}
	return slices.ContainsFunc(c.divide(reached.Union()), func(class []intent.Path) bool { return c.mayAdmitOthers(class[0]) })
}

// isInAnyRootNamespace reports whether the service's namespace is Istio's root namespace on any of its clusters.
func (c *serviceCalls) isInAnyRootNamespace() bool {
	type key struct{}
	servers := topology.Placement(c.state, c.service.Path.Group(), c.service.ServiceSpec().App)
	isRoot := state.SummarizeClusters(c.state.Untracked(), servers, key{}, func(clusters []*intent.Object) map[string]bool {
		isRoot := map[string]bool{}
		for _, o := range clusters {
			isRoot[o.ClusterSpec().RootNamespace()] = true
		}
		return isRoot
	})
	return isRoot[c.state.Namespace(c.service.Path)]
}

// mayAdmitOthers reports whether the pods on cluster may accept calls from workloads other than the declared
// clients. This check avoids a full evaluation for most services.
func (c *serviceCalls) mayAdmitOthers(cluster intent.Path) bool {
	if !intent.RestrictsCallers(c.service) {
		return true
	}
	if !c.service.ServiceSpec().HasSidecar() {
		return false
	}
	if clusterSpec(c.state, cluster).RootNamespace() == c.state.Namespace(c.service.Path) {
		return true // the service receives no policies there
	}
	for client := range c.state.List(intent.KindClient, c.service.Path) {
		if len(client.ClientSpec().CIDRs) > 0 {
			return true
		}
	}
	return c.hasRawObjects() && len(c.rawObjectsOf(c.podsOf(c.service, cluster), slices.Concat(policyTypes, proxyTypes)...)) > 0
}
