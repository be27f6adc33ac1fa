package plan

import (
	"maps"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/topology"
)

// peerPolicies returns the policy that lets a service's pods call each other on all ports, except those that
// belong to other services.
func peerPolicies(p *service) []Policy {
	if !topology.PeerAccessOf(p.state, p.intent).IsAllowed {
		return nil
	}
	peers := Callers{Identities: []Identity{{p.ownTrustDomain(), p.Namespace, topology.ServerAccount(p.state, p.intent).Name}}}
	scopes := []Scope{{Operations: operations(nil, nil, nil, p.Pods.ForeignPorts)}}
	return []Policy{{Kind: PeerPolicy, Owner: p.intent.Path, Action: v1.Allow, Rules: []AccessRule{{peers, scopes}}}}
}

// peerRules returns the rule that lets pods without a sidecar connect to each other on all ports.
func peerRules(p *service) []NetworkRule {
	if !topology.PeerAccessOf(p.state, p.intent).IsAllowed {
		return nil
	}
	return []NetworkRule{{Peers: []Peer{{Namespace: p.Namespace, Labels: p.Pods.Labels}}}}
}

// IsNetworkPeer reports whether the NetworkPolicy of a service without a sidecar admits a caller as one of its own pods.
func (r *CallerRoutes) IsNetworkPeer(caller Caller) bool {
	p := r.plan
	isOwnPod := p.IsLocal && caller.Namespace == p.Namespace && maps.Equal(caller.Labels, p.Pods.Labels)
	return isOwnPod && topology.PeerAccessOf(p.state, p.intent).IsAllowed
}
