package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// A callerLocation describes where calls come from, which decides where they can be
// routed.
type callerLocation struct {
	host                 string // to which routes lead the calls
	namespace            string // of the callers; "" is any namespace
	reachesOtherClusters bool   // from there, the service's endpoints on other clusters can be called
	isShared             bool   // callers of other namespaces see the same routes
	isOutsideMesh        bool   // calls come from outside the mesh, through an ingress gateway
}

// entryLocation returns the location of callers that call the host of an entry. If the entry has
// only the local instances, routes lead to the Kubernetes name, which has the Service's own endpoints.
func entryLocation(p *service, e *Entry) callerLocation {
	l := callerLocation{host: e.Host, namespace: e.VisibleTo, reachesOtherClusters: hasRemoteEndpoint(e.Endpoints)}
	if !l.reachesOtherClusters && !p.usesCalledAddress() {
		l.host = p.KubernetesHost
	}
	return l
}

// usesCalledAddress reports whether proxies send calls for the Kubernetes name to the address that
// the app has called. They must not be routed from one name to the other then.
func (p *service) usesCalledAddress() bool {
	return p.IsHeadless || p.isPassthrough()
}

// hasOwnVirtualService reports whether an Istio resource routes the service's calls on this
// cluster. The service then gets no route that would hide the resource.
func (p *service) hasOwnVirtualService() bool {
	if len(p.rules) > 0 {
		return p.isLeftOut(state.RoutingPart)
	}
	namespaces := []string{p.Namespace}
	for _, c := range p.Callers {
		namespaces = append(namespaces, c.Namespace)
	}
	return p.state.HasVirtualService(p.intent, p.cluster, namespaces)
}

// kubernetesHostLocations returns the locations of callers on this cluster that call the
// service by its Kubernetes name: each namespace from which clients call, then all
// others. If the global name leads to other clusters, too, the calls of clients are routed to
// it. The others reach only the instances on this cluster.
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

// canLeaveKubernetesHost reports whether calls to the Kubernetes name can be routed to the global
// name. It reports those that can't.
func canLeaveKubernetesHost(p *service, out *report) bool {
	stay := func(calls, reason string) {
		out.problem(p.intent.Path, "%s to %s stay on this cluster, because %s: call %s to reach other clusters, too", calls, p.KubernetesHost, reason, p.Host)
	}
	switch {
	case p.usesCalledAddress():
		stay("calls", "they go to the address that the app has chosen")
	case p.needsSimpleTLS():
		stay("calls", "management.tlsType is SIMPLE")
	case p.hasOwnVirtualService():
		stay("calls", "an Istio resource routes them")
	default:
		if connectionRule(p.rules) == defaultRule && slices.ContainsFunc(p.Ports, func(port intent.ServicePort) bool { return port.Protocol.IsTLS() }) {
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
		return callerLocation{host: p.ingressHost(), reachesOtherClusters: true, isOutsideMesh: true}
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

// report returns the report for problems of calls from a location. It discards those
// of callers that no intent declares: any caller outside the mesh, and any
// namespace that happens to see shared routes.
func (l callerLocation) report(out *report) *report {
	if l.isOutsideMesh || l.isShared && l.namespace == "" {
		return nil
	}
	return out
}
