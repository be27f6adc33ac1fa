package admission

import (
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// validateEnds rejects a write after which an agent could not end a client's access by removing its ALLOW rules. A client that
// had an obstacle before the write doesn't reject it, so that nothing blocks a revocation.
func validateEnds(d *diff.Diff, units []intent.Path, canRead func(intent.Path) bool) error {
	if !d.New.HasEndingClients() {
		return nil
	}
	for _, unit := range units {
		if unit.Kind() != intent.KindService {
			continue
		}
		for client := range d.New.ListStored(intent.KindClient, unit) {
			obstacle := endObstacle(d.New, client)
			if obstacle == "" || endObstacle(d.Old, d.Old.Get(client.Path)) != "" {
				continue
			}
			if !canRead(client.Path) {
				return intent.Errorf(intent.Invalid, "with this change, `until` could not be enforced for a client that you may not read: ask an admin")
			}
			return intent.Errorf(intent.Invalid, "`until` of %s can't be enforced, because %s", document.Name(client.Path), obstacle)
		}
	}
	return nil
}

// endObstacle returns the reason why an agent can't end the access of client, which may be nil, and the remedy. It returns ""
// if there is none, or if nothing is left to end.
func endObstacle(st *state.State, client *intent.Object) string {
	if client == nil || client.ClientSpec().Until == "" || topology.HasEnded(st, client) {
		return ""
	}
	const remedy = ", or remove `until` and run `meshwright delete client` at that time"
	service := st.Get(client.Path.Service())
	switch {
	case !service.ServiceSpec().HasSidecar():
		return "the service's pods have no proxy: set `mesh: full`" + remedy
	case !intent.RestrictsCallers(service):
		return "the service doesn't enforce its clients: set `authorization: clients`" + remedy
	case hasAmbientPods(st, service):
		return "the service or one of its clients uses ambient mode: keep them on sidecars" + remedy
	case len(client.ClientSpec().CIDRs) == 0 || client.ClientSpec().Plaintext:
		return ""
	case plan.ChecksAddressesAtGateway(st, service):
		return "the ingress gateways check the cidrs for an exposed port without HTTP: expose only HTTP ports" + remedy
	case plan.IsExposedByAny(st, service) && slices.ContainsFunc(topology.PodServices(st, service), intent.KeepsAllowPolicy):
		return "a kept ALLOW policy may admit the client's cidrs through the ingress gateways: remove that policy" + remedy
	}
	return ""
}

func hasAmbientPods(st *state.State, service *intent.Object) bool {
	return st.MayUseAmbient() && slices.ContainsFunc(st.RecordsOf(topology.ServerClusters(st, service)), func(cluster *intent.Object) bool {
		return plan.ServedPlane(st, service, cluster).HasZtunnel()
	})
}
