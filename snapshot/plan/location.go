package plan

import (
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/topology"
)

// A callerLocation describes where calls come from, which determines where they can be routed.
type callerLocation struct {
	host                 string // the host that routes send the calls to
	namespace            string // the callers' namespace; "" means any namespace
	reachesOtherClusters bool   // the callers can reach the service's endpoints on other clusters
	isShared             bool   // callers in other namespaces see the same routes
	isOutsideMesh        bool   // calls come from outside the mesh, through an ingress gateway
}

// entryLocation returns the location of the callers of an entry's host. If the entry has only local instances,
// routes send calls to the Kubernetes name, which uses the Service's own endpoints.
func entryLocation(p *service, e *Entry) callerLocation {
	l := callerLocation{host: e.Host, namespace: e.VisibleTo, reachesOtherClusters: hasRemoteEndpoint(e.Endpoints)}
	if !l.reachesOtherClusters && !p.usesCalledAddress() {
		l.host = p.KubernetesHost
	}
	return l
}

// usesCalledAddress reports whether proxies send calls for the Kubernetes name to the original destination
// address. If so, calls must not be routed between the Kubernetes name and the global name.
func (p *service) usesCalledAddress() bool {
	return p.IsHeadless || p.IsPassthrough()
}

// hasOwnVirtualService reports whether an IstioResource routes the service's calls on this cluster. If so, no
// route that would shadow the IstioResource is generated.
func (p *service) hasOwnVirtualService() bool {
	if len(p.rules) > 0 {
		return p.isLeftOut(topology.RoutingPart)
	}
	namespaces := []string{p.Namespace}
	for _, c := range p.Callers {
		namespaces = append(namespaces, c.Namespace)
	}
	return topology.HasVirtualService(p.state, p.intent, p.cluster, namespaces)
}

// kubernetesHostLocations returns the locations of the callers on this cluster that call the service by its
// Kubernetes name: one for each namespace with declared clients, then one for all other namespaces. If the
// global name also reaches other clusters, the clients' calls are routed to it. Other callers reach only the
// instances on this cluster.
func kubernetesHostLocations(p *service, out *report) []callerLocation {
	visibility := map[string]bool{}
	for _, e := range p.Entries {
		visibility[e.VisibleTo] = hasRemoteEndpoint(e.Endpoints)
	}
	var locations []callerLocation
	for _, c := range p.Callers {
		l := callerLocation{host: p.KubernetesHost, namespace: c.Namespace, reachesOtherClusters: visibility[c.Namespace], isShared: true}
		if l.reachesOtherClusters && canLeaveKubernetesHost(p, out) {
			l.host = p.Host
		}
		locations = append(locations, l)
	}
	return append(locations, callerLocation{host: p.KubernetesHost, isShared: true})
}

// canLeaveKubernetesHost reports whether calls to the Kubernetes name can be routed to the global name. It adds
// a problem to out for any calls that can't.
func canLeaveKubernetesHost(p *service, out *report) bool {
	stay := func(calls, reason string) {
		name := warning.KubernetesNameStaysLocal
		if p.Locality.Mode == "weighted" || topology.RuleSplittingByCluster(p.state, p.intent) != "" {
			name = warning.KubernetesNameUnweighted
		}
		out.problem(name, p.intent.Path,
			"%s to %s stay on this cluster, because %s: call %s to reach other clusters as well",
			calls, p.KubernetesHost, reason, p.Host)
	}
	switch {
	case p.usesCalledAddress():
		stay("calls", "they are sent to the address that the app dialed")
	case p.needsSimpleTLS():
		stay("calls", "tlsMode is SIMPLE")
	case p.hasOwnVirtualService():
		stay("calls", "an IstioResource routes them")
	default:
		if connectionRule(p.rules) == defaultRule && hasTLSPort(p.Ports) {
			stay("TLS connections", "a route would refuse unknown server names")
		}
		return true
	}
	return false
}

// ingressLocation returns the location of calls through an ingress gateway of this
// cluster. They come from no declared client.
func ingressLocation(p *service) callerLocation {
	if p.ingressReachesOtherClusters() {
		return callerLocation{host: IngressHost(p.Name, p.Namespace), reachesOtherClusters: true, isOutsideMesh: true}
	}
	return callerLocation{host: p.KubernetesHost, isOutsideMesh: true}
}

// sourceNamespace returns the namespace to which a route must be limited, or "".
func (l callerLocation) sourceNamespace() string {
	if l.isShared {
		return l.namespace
	}
	return ""
}

// report returns the report that should receive problems with calls from l. It returns nil, which discards
// problems, for undeclared callers: callers outside the mesh, and namespaces that merely see shared routes.
func (l callerLocation) report(out *report) *report {
	if l.isOutsideMesh || (l.isShared && l.namespace == "") {
		return nil
	}
	return out
}
