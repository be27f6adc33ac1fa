package traffic

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
)

// addOthers adds the calls of workloads that are not declared as clients. On clusters that run the service,
// they call its Kubernetes name. On other clusters, they can use the global name if they share a namespace with
// a client.
func (c *ServiceCalls) addOthers(ports []v1.ServicePort) {
	servers := slices.DeleteFunc(c.AmongCallers(c.Service, c.Servers), func(cluster intent.Path) bool { return !c.MayAdmitOthers(cluster) })
	mayAdmitAny := len(servers) > 0 || c.mayAdmitNeighbors()
	if !mayAdmitAny && len(c.gatewayNamespaces()) == 0 {
		return
	}
	node := c.otherNode(response.NodeAnyApp, "any app")
	for _, cluster := range servers {
		if c.Work > MaxWork || !c.CanSee(cluster, c.Service.Path) {
			continue
		}
		r := c.From(cluster)
		for _, port := range ports {
			routes := r.OfOthers("", port)
			way := c.newWay(r, routes, port, cluster, Caller{}.IdentityOn(c.State, cluster), plan.Caller{})
			if MayBePossible(&way) {
				c.AddRawRoutes(&way, r, applied.Pods{Cluster: cluster}, r.OwnHost, routes)
			}
			key := CallKey{From: node, To: c.To, Host: r.OwnHost, Port: port.Port}
			c.add(key, c.Service.Path, port.Protocol, cluster, way)
		}
		c.AddPlaintext(cluster, ports)
	}
	c.addNeighbors(node, ports, mayAdmitAny)
}

// AddPlaintext adds the calls of workloads without a sidecar to the pods on cluster.
func (c *ServiceCalls) AddPlaintext(cluster intent.Path, ports []v1.ServicePort) {
	r := c.From(cluster)
	if !r.Service.HasSidecar() {
		return
	}
	from := c.otherNode(response.NodePlaintext, "callers without a sidecar")
	for _, port := range ports {
		key := CallKey{From: from, To: c.To, Host: r.OwnHost, Port: port.Port}
		c.add(key, c.Service.Path, port.Protocol, cluster, c.plaintextWay(cluster, port, ""))
	}
}

// addNeighbors adds the calls of other workloads in the clients' namespaces, from clusters where the service
// does not run, or where only calls to its global name may carry an identity. It skips namespaces that are
// admitted as a whole, because all of their workloads are clients.
//
// Workloads that share their namespace with an admitted ingress gateway are added on every cluster. Unless mayAdmitAny
// is set, no others are added.
func (c *ServiceCalls) addNeighbors(node string, ports []v1.ServicePort, mayAdmitAny bool) {
	var clients []plan.Client
	var whole []string
	isMutual := c.Service.ServiceSpec().EffectiveTLSMode() == v1.TLSIstioMutual
	for o := range c.State.List(intent.KindClient, c.Service.Path) {
		if client := plan.NewClient(c.State, o); client.ServiceAccount == "" {
			whole = append(whole, client.Namespaces...)
		} else {
			clients = append(clients, client)
		}
	}

	gatewayNamespaces := c.gatewayNamespaces()
	for _, client := range clients {
		for _, cluster := range c.AmongCallers(c.Service, topology.ClientClusters(c.State, c.State.Get(client.Path))) {
			if c.Work > MaxWork || !c.CanSee(cluster, c.Service.Path, client.Path) {
				continue
			}
			servesMutualTLS := sorted.Contains(c.Servers, cluster) && isMutual
			for _, namespace := range client.Namespaces {
				isBesideGateway := gatewayNamespaces.Has(namespace) && c.reachesGatewayIn(namespace, cluster)
				mayBeAdmitted := isBesideGateway || (mayAdmitAny && !servesMutualTLS)
				if mayBeAdmitted && !slices.Contains(whole, namespace) {
					c.addCaller(node, Caller{Caller: plan.Caller{Namespace: namespace}}, cluster, ports)
				}
			}
		}
	}
}

// gatewayNamespaces returns the namespaces that the service's policies may admit as a whole on any of its clusters,
// because they contain an ingress gateway. The result must not be modified.
func (c *ServiceCalls) gatewayNamespaces() sets.Set[string] {
	admitsGateways := c.Service.ServiceSpec().IsExposed() || topology.GatewayClient(c.State, c.Service.Path) != nil
	if !admitsGateways || !intent.RestrictsCallers(c.Service) {
		return nil
	}

	type key struct{}
	servers := topology.Placement(c.State, c.Service.Path.Group(), c.Service.ServiceSpec().App)
	return state.SummarizeClusters(c.State.Untracked(), servers, key{}, func(clusters []*intent.Object) sets.Set[string] {
		namespaces := sets.New[string]()
		for _, o := range clusters {
			namespaces.Insert(plan.WholeGatewayNamespaces(o.ClusterSpec())...)
		}
		return namespaces
	})
}

// reachesGatewayIn reports whether calls from cluster may reach a serving cluster with an ingress gateway in namespace.
func (c *ServiceCalls) reachesGatewayIn(namespace string, cluster intent.Path) bool {
	return slices.ContainsFunc(c.Visibility.ServersFor(cluster), func(server intent.Path) bool {
		return slices.Contains(plan.WholeGatewayNamespaces(c.State.Get(server).ClusterSpec()), namespace)
	})
}

// mayAdmitNeighbors is like MayAdmitOthers, but checks the serving clusters that the evaluated clusters can
// reach, which may not be evaluated themselves.
func (c *ServiceCalls) mayAdmitNeighbors() bool {
	if !c.HasRawObjects() && !c.isInAnyRootNamespace() { // all serving clusters are equivalent
		return len(c.Servers) > 0 && c.MayAdmitOthers(c.Servers[0])
	}
	var reached clusterclass.Lists
	for client := range c.State.List(intent.KindClient, c.Service.Path) {
		for _, cluster := range c.AmongCallers(c.Service, topology.ClientClusters(c.State, client)) {
			reached.Add(c.Visibility.ServersFor(cluster))
		}
	}
	return slices.ContainsFunc(c.Divide(reached.Union()), func(class []intent.Path) bool { return c.MayAdmitOthers(class[0]) })
}

// isInAnyRootNamespace reports whether the service's namespace is Istio's root namespace on any of its clusters.
func (c *ServiceCalls) isInAnyRootNamespace() bool {
	type key struct{}
	servers := topology.Placement(c.State, c.Service.Path.Group(), c.Service.ServiceSpec().App)
	isRoot := state.SummarizeClusters(c.State.Untracked(), servers, key{}, func(clusters []*intent.Object) map[string]bool {
		isRoot := map[string]bool{}
		for _, o := range clusters {
			isRoot[o.ClusterSpec().RootNamespace()] = true
		}
		return isRoot
	})
	return isRoot[c.State.Namespace(c.Service.Path)]
}

// MayAdmitOthers reports whether the pods on cluster may accept calls from workloads other than the declared
// clients. This check avoids a full evaluation for most services.
func (c *ServiceCalls) MayAdmitOthers(cluster intent.Path) bool {
	if !intent.RestrictsCallers(c.Service) {
		return true
	}
	if !c.Service.ServiceSpec().HasSidecar() {
		return false
	}
	if c.State.Get(cluster).ClusterSpec().RootNamespace() == c.State.Namespace(c.Service.Path) {
		return true // the service receives no policies there
	}
	for client := range c.State.List(intent.KindClient, c.Service.Path) {
		if len(client.ClientSpec().CIDRs) > 0 {
			return true
		}
	}
	if !c.HasRawObjects() {
		return false
	}
	return len(c.RawObjectsOf(c.PodsOf(c.Service, cluster), slices.Concat(applied.PolicyTypes, applied.ProxyTypes)...)) > 0
}
