package plan

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// PeerAccess describes whether the pods of a service that restricts its callers may call each other.
type PeerAccess struct {
	IsAllowed bool
	Obstacle  string // the reason why they may not; empty if they may, or if the intents explicitly deny it
}

// PeerAccessOf evaluates a service's peers field. Sidecars identify peers by their service account, so by
// default peers are allowed only if that would not also allow another app.
func PeerAccessOf(st *state.State, svc *intent.Object) PeerAccess {
	spec := svc.ServiceSpec()
	account := st.ServerAccount(svc)
	isRecognizable := account.Name != "" || !spec.HasSidecar() // a NetworkPolicy selects pods by label
	switch {
	case spec.CallsBetweenReplicas == v1.ReplicasAllow && isRecognizable:
		return PeerAccess{IsAllowed: true}
	case spec.CallsBetweenReplicas != v1.ReplicasAllow && limitsPeers(st, svc):
		return PeerAccess{}
	case account.Name == "":
		return PeerAccess{Obstacle: "the service account of app " + spec.App + " is unknown"}
	case account.Name == "default" || isAccountShared(st, svc, account):
		return PeerAccess{Obstacle: "other apps may also use the service account " + account.Name}
	}
	return PeerAccess{IsAllowed: true}
}

// limitsPeers reports whether any service in the group that shares pods with svc denies peers or declares its
// own app as a client. Default peer access covers all of the pods' ports, so it would bypass that restriction.
func limitsPeers(st *state.State, svc *intent.Object) bool {
	for _, other := range append(slices.Collect(st.ServicesWithCommonPods(svc)), svc) {
		if other.Path.Group() != svc.Path.Group() {
			continue
		}
		if other.ServiceSpec().CallsBetweenReplicas == v1.ReplicasDeny {
			return true
		}
		for client := range st.List(intent.KindClient, other.Path) {
			if isOwnApp(other, client) {
				return true
			}
		}
	}
	return false
}

// isOwnApp reports whether client is the app that runs svc.
func isOwnApp(svc, client *intent.Object) bool {
	return client.ClientSpec().App == svc.ServiceSpec().App && intent.ClientGroup(client) == svc.Path.Group()
}

// isAccountShared reports whether another app of the project, or a client from any project, uses a service's account.
func isAccountShared(st *state.State, svc *intent.Object, account state.AppAccount) bool {
	for client := range st.List(intent.KindClient, svc.Path) {
		for _, theirs := range st.ClientAccounts(client) {
			if theirs.Namespace == account.Namespace && theirs.Name == account.Name {
				return true
			}
		}
	}
	return len(st.AppsSharing(account)) > 0
}

// peerPolicies returns the policy that lets a service's pods call each other on all ports, except those that
// belong to other services.
func peerPolicies(p *service) []Policy {
	if !PeerAccessOf(p.state, p.intent).IsAllowed {
		return nil
	}
	peers := Callers{Identities: []Identity{{p.ownTrustDomain(), p.Namespace, p.state.ServerAccount(p.intent).Name}}}
	scopes := []Scope{{Operations: operations(nil, nil, nil, p.Pods.ForeignPorts)}}
	return []Policy{{Kind: PeerPolicy, Owner: p.intent.Path, Action: v1.Allow, Rules: []AccessRule{{peers, scopes}}}}
}

// peerRules returns the rule that lets pods without a sidecar connect to each other on all ports.
func peerRules(p *service) []NetworkRule {
	if !PeerAccessOf(p.state, p.intent).IsAllowed {
		return nil
	}
	return []NetworkRule{{Peers: []Peer{{Namespace: p.Namespace, Labels: p.Pods.Labels}}}}
}

// IsNetworkPeer reports whether the NetworkPolicy of a service without a sidecar admits a caller as one of its own pods.
func (r *CallerRoutes) IsNetworkPeer(caller Caller) bool {
	p := r.plan
	isOwnPod := p.IsLocal && caller.Namespace == p.Namespace && maps.Equal(caller.Labels, p.Pods.Labels)
	return isOwnPod && PeerAccessOf(p.state, p.intent).IsAllowed
}
