package plan

// A callerLocation describes where calls come from, which decides where they can be
// routed.
type callerLocation struct {
	host                 string // the host name that callers use; calls go there by default
	namespace            string // of the callers; "" is any namespace
	reachesOtherClusters bool   // from there, the global name leads to other clusters
	isShared             bool   // callers of other namespaces see the same routes
	isOutsideMesh        bool   // calls come from outside the mesh, through an ingress gateway
}

// entryLocation returns the location of callers that call the global name.
func entryLocation(p *service, e *Entry) callerLocation {
	return callerLocation{host: p.Host, namespace: e.VisibleTo, reachesOtherClusters: hasRemoteEndpoint(e.Endpoints)}
}

// kubernetesHostLocations returns the locations of callers on this cluster that call the
// service by its Kubernetes name: each namespace from which clients call, then all
// others. The others reach only the instances on this cluster.
func kubernetesHostLocations(p *service) []callerLocation {
	host := p.KubernetesHost
	reach := map[string]bool{}
	for _, e := range p.Entries {
		reach[e.VisibleTo] = len(e.Clients) > 0 && hasRemoteEndpoint(e.Endpoints)
	}
	var out []callerLocation
	for _, c := range p.Callers {
		out = append(out, callerLocation{host: host, namespace: c.Namespace, reachesOtherClusters: reach[c.Namespace], isShared: true})
	}
	return append(out, callerLocation{host: host, isShared: true})
}

// ingressLocation returns the location of calls through an ingress gateway of this
// cluster. They come from no declared client, and go to the instances on this
// cluster.
func ingressLocation(p *service) callerLocation {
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
