package topology

import (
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

// PeerAccessOf evaluates a service's callsBetweenReplicas. Sidecars identify peers by their service account, so by
// default peers are allowed only if that would not also allow another app.
func PeerAccessOf(s *state.State, svc *intent.Object) PeerAccess {
	spec := svc.ServiceSpec()
	account := ServerAccount(s, svc)
	isRecognizable := account.Name != "" || !spec.HasSidecar() // a NetworkPolicy selects pods by label
	switch {
	case spec.CallsBetweenReplicas == v1.ReplicasAllow && isRecognizable:
		return PeerAccess{IsAllowed: true}
	case spec.CallsBetweenReplicas != v1.ReplicasAllow && limitsPeers(s, svc):
		return PeerAccess{}
	case account.Name == "":
		return PeerAccess{Obstacle: "the service account of app " + spec.App + " is unknown"}
	case account.Name == "default" || isAccountShared(s, svc, account):
		return PeerAccess{Obstacle: "other apps may also use the service account " + account.Name}
	}
	return PeerAccess{IsAllowed: true}
}

// limitsPeers reports whether any service in the group that shares pods with svc denies peers or declares its
// own app as a client. Default peer access covers all of the pods' ports, so it would bypass that restriction.
func limitsPeers(s *state.State, svc *intent.Object) bool {
	for _, other := range append(slices.Collect(ServicesWithCommonPods(s, svc)), svc) {
		if other.Path.Group() != svc.Path.Group() {
			continue
		}
		if other.ServiceSpec().CallsBetweenReplicas == v1.ReplicasDeny {
			return true
		}
		for client := range s.List(intent.KindClient, other.Path) {
			if IsOwnApp(other, client) {
				return true
			}
		}
	}
	return false
}

// IsOwnApp reports whether client is the app that runs svc.
func IsOwnApp(svc, client *intent.Object) bool {
	return client.ClientSpec().App == svc.ServiceSpec().App && intent.ClientGroup(client) == svc.Path.Group()
}

// isAccountShared reports whether another app of the project, or a client from any project, uses a service's account.
func isAccountShared(s *state.State, svc *intent.Object, account state.AppAccount) bool {
	for client := range s.List(intent.KindClient, svc.Path) {
		for _, theirs := range s.ClientAccounts(client) {
			if theirs.Namespace == account.Namespace && theirs.Name == account.Name {
				return true
			}
		}
	}
	return len(s.AppsSharing(account)) > 0
}
