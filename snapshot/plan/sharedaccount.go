package plan

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// A SharedAccount is a service account that a service allows and that other apps also use.
type SharedAccount struct {
	state.AppAccount
	AdmittedBy intent.Path // the client that the account is allowed for, or the service itself for peer access
	Others     []state.App // the other placed apps that gain access as a result
}

// SharedAccounts returns the service accounts through which svc allows more apps than its intents declare.
func SharedAccounts(st *state.State, svc *intent.Object) (shared []SharedAccount) {
	if !intent.RestrictsCallers(svc) || !svc.ServiceSpec().HasSidecar() {
		return nil
	}
	hasFullAccess := map[state.App]bool{}
	add := func(account state.AppAccount, admittedBy intent.Path) {
		others := slices.DeleteFunc(st.AppsSharing(account), func(app state.App) bool {
			return hasFullAccess[app] || !shareTrustDomain(st, account.App, app)
		})
		if len(others) > 0 {
			shared = append(shared, SharedAccount{account, admittedBy, others})
		}
	}

	if topology.PeerAccessOf(st, svc).IsAllowed {
		add(topology.ServerAccount(st, svc), svc.Path)
		hasFullAccess[topology.ServerAccount(st, svc).App] = true
	}
	var clients []*intent.Object // the clients that may make at least some calls
	for client := range st.List(intent.KindClient, svc.Path) {
		if topology.RestrictsClient(st, client) {
			if len(topology.RulesOfClient(st, client.Path, v1.Allow)) == 0 {
				continue
			}
		} else if client.ClientSpec().AdmittedBy == nil {
			hasFullAccess[state.App{Group: intent.ClientGroup(client), Name: client.ClientSpec().App}] = true
		}
		clients = append(clients, client)
	}
	for _, client := range clients {
		for _, account := range st.ClientAccounts(client) {
			add(account, client.Path)
		}
	}
	return shared
}

// shareTrustDomain reports whether two apps are placed in a common trust domain.
func shareTrustDomain(st *state.State, a, b state.App) bool {
	ours, theirs := topology.ClustersOfApp(st, a.Group, a.Name), topology.ClustersOfApp(st, b.Group, b.Name)
	if state.HaveCommonCluster(ours, theirs) {
		return true
	}
	domains := trustDomains(st, ours)
	return slices.ContainsFunc(trustDomains(st, theirs), func(domain string) bool {
		_, isCommon := slices.BinarySearch(domains, domain)
		return isCommon
	})
}
