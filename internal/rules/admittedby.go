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

// checkLimitedClients rejects the settings of a service that contradict the admittedBy of one of its clients. A stored contradiction
// blocks nothing: an abort can restore such a setting beside an admittedBy, which it keeps as a revocation.
func (tx *txn) checkLimitedClients(in *intent.Object) error {
	for _, part := range topology.IntentsOfService(tx.next, in) {
		client, obstacle := contradictedClient(tx.next, part)
		if _, stored := contradictedClient(tx.base, tx.base.Get(part.Path)); obstacle != "" && obstacle != stored {
			return intent.Errorf(intent.Conflict, "%s can't have `admittedBy`, because %s", document.Mention(client), obstacle)
		}
	}
	return nil
}

// contradictedClient returns the first client of service that has admittedBy, and its [limitObstacle]. service may be nil.
func contradictedClient(st *state.State, service *intent.Object) (client intent.Path, obstacle string) {
	if service == nil {
		return "", ""
	}
	for o := range st.ListStored(intent.KindClient, service.Path) {
		if o.ClientSpec().AdmittedBy != nil {
			return o.Path, limitObstacle(st, service)
		}
	}
	return "", ""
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
