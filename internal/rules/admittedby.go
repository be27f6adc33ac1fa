package rules

import (
	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// checkAdmittingClusters rejects a client's new reference to a cluster that does not exist.
func (tx *txn) checkAdmittingClusters(client *intent.Object) error {
	only := client.ClientSpec().AdmittedBy
	if only == nil {
		return nil
	}
	var v field.Violations
	at := v.In("spec").In("admittedBy").In("clusters")
	for i, ref := range only.Clusters {
		if tx.isUnknownCluster(ref.Path(), state.ByAdmittedBy, client.Path) {
			at.At(i).AddMissing(string(ref.Path()), "cluster %s not found", ref.Path().ShortClusterName())
		}
	}
	return conflictError(&v, "the client names a cluster that does not exist: register the cluster first")
}

// checkLimitedClients rejects the settings of a service that contradict the admittedBy of one of its clients.
func (tx *txn) checkLimitedClients(in *intent.Object) error {
	for _, part := range topology.IntentsOfService(tx.next, in) {
		for client := range tx.next.ListStored(intent.KindClient, part.Path) {
			if client.ClientSpec().AdmittedBy == nil {
				continue
			}
			if obstacle := limitObstacle(tx.next, part); obstacle != "" {
				return intent.Errorf(intent.Conflict, "%s can't have `admittedBy`, because %s", document.Mention(client.Path), obstacle)
			}
			break
		}
	}
	return nil
}

// limitObstacle returns the reason why a service's clients can't have admittedBy, and the remedy, or "".
func limitObstacle(st *state.State, service *intent.Object) string {
	merged := intent.MergeServiceSpecs(topology.IntentsOfService(st, service))
	switch {
	case !service.ServiceSpec().HasSidecar():
		return "the service's pods have no proxy: set `mesh: full`"
	case !intent.RestrictsCallers(service):
		return "the service doesn't enforce its clients: set `authorization: clients`"
	case merged.HasLocality() && merged.TrafficPolicy.Locality.Mode == "weighted":
		return "locality weights would send its calls to other clusters: remove the weights"
	case topology.RuleSplittingByCluster(st, service) != "":
		return "a split by cluster would send its calls to other clusters: remove the clusters from the split"
	}
	return ""
}
