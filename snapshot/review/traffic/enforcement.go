package traffic

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// Policies check identities, which contain a trust domain but no cluster name. A caller that merely lacks a
// route can create its own. Its calls then succeed if an admitted cluster shares its trust domain, or if a
// pattern matches its trust domain.

// notEnforced is added to the problems of a call that has no route but that no policy refuses.
const notEnforced = "this is not enforced, because the service still admits the caller's identity"

// admitsIdentity reports whether any instance of the service admits id and is reachable by workloads on
// cluster. The cluster need not be registered.
func (c *serviceCalls) admitsIdentity(id identity, cluster intent.Path, port v1.ServicePort) bool {
	if !c.service.ServiceSpec().HasSidecar() {
		return false
	}
	admits := func(server intent.Path) bool {
		v := c.verdictAt(c.from(server), server, port, id, plan.Caller{})
		return allowsAny(&v.Access)
	}
	return (contains(c.servers, cluster) && admits(cluster)) || slices.ContainsFunc(c.exposedServers(), admits)
}

// exposedServers returns one representative of each class of serving cluster whose east-west gateway routes to
// the service.
func (c *serviceCalls) exposedServers() []intent.Path {
	out, isKnown := c.exposed[c.service.Path]
	if isKnown {
		return out
	}
	// Unless the scope is shared, all servers have the same callers, apart from themselves.
	if c.visibility.Scope().IsShared() || slices.ContainsFunc(c.servers[:min(2, len(c.servers))], c.hasRemoteCallers) {
		for _, class := range c.divide(c.servers) {
			if plan.HasEastWestGateway(c.state.Get(class[0])) && c.hasRemoteCallers(class[0]) {
				out = append(out, class[0])
			}
		}
	}
	c.exposed[c.service.Path] = out
	return out
}

func (c *serviceCalls) hasRemoteCallers(server intent.Path) bool {
	for client := range c.state.List(intent.KindClient, c.service.Path) {
		if slices.ContainsFunc(c.visibility.RemoteCallersOf(client, server), func(caller intent.Path) bool { return caller != server }) {
			return true
		}
	}
	return false
}

// isStillAdmitted reports whether a change removes a client's calls from cluster while the service continues to
// admit the identity that those calls used.
func isStillAdmitted(key callKey, cluster intent.Path, before, after *graphBuilder) bool {
	call := before.calls[key]
	service := after.state.Get(call.intent)
	isFromClient := before.nodes[key.from].Kind == response.NodeApp && key.identity != ""
	if !isFromClient || before.state.Get(cluster) == nil || service == nil {
		return false
	}

	c := after.newServiceCalls(service)
	ports := service.ServiceSpec().AllPorts()
	isSame := func(other caller) bool {
		return other.Namespace == call.caller.Namespace && other.account == call.caller.account
	}
	client := after.state.Get(call.caller.Client)
	isStillPlaced := client != nil && contains(topology.ClientClusters(after.state, client), cluster)
	if isStillPlaced && slices.ContainsFunc(c.callersOf(client), isSame) {
		return false // it is still a client, and has only lost one of the service's names
	}

	i := slices.IndexFunc(ports, func(p v1.ServicePort) bool { return p.Port == key.port })
	return i >= 0 && c.admitsIdentity(call.caller.identityOn(before.state, cluster), cluster, ports[i])
}
