package status

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/intentapi/pipeline"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// unplacedIntents returns the value of [response.IntentStatus.Unplaced].
func (r *request) unplacedIntents(status *response.IntentStatus) []intent.Path {
	switch p := status.Path; {
	case p.Kind() == intent.KindExternalService && len(status.Clusters) == 0:
		return []intent.Path{p}
	case p.Group() != "" && p.Kind() != intent.KindGroup:
		return unplacedDocuments(r.State, p.Document())
	}
	var documents []intent.Path
	for _, kind := range []intent.Kind{intent.KindService, intent.KindIstioResource} {
		for o := range r.State.List(kind, status.Path) {
			if r.CanRead(o.Path) {
				documents = append(documents, o.Path)
			}
		}
	}
	return unplacedDocuments(r.State, documents...)
}

// unplacedDocuments returns the services and Istio resources among documents that are on no cluster. The clusters of such a
// service's clients may be in sync, but nothing protects its pods.
func unplacedDocuments(st *state.State, documents ...intent.Path) []intent.Path {
	return slices.DeleteFunc(slices.Clone(documents), func(p intent.Path) bool {
		switch p.Kind() {
		case intent.KindService:
			return len(topology.ServerClusters(st, st.Get(p))) > 0
		case intent.KindIstioResource:
			return len(plan.UnitClusters(st, st.Get(p))) > 0
		}
		return true
	})
}

// describeUnplaced says that intents are in effect nowhere, and why.
func describeUnplaced(st *state.State, unplaced []intent.Path) string {
	const most = 5
	first := st.Get(unplaced[0])
	cause := "no registered cluster matches its clusters or its selector"
	switch spec := first.Spec.(type) {
	case *v1.ServiceSpec:
		cause = explainMissingClusters(st, first.Path.Group(), spec.App)
	case *v1.ExternalServiceSpec:
		cause = explainMissingClusters(st, first.Path.Group(), spec.App)
	}
	if len(unplaced) == 1 {
		return document.Name(first.Path) + " is in effect on no cluster, because " + cause
	}
	return pipeline.JoinNames(unplaced, most) + " are in effect on no cluster, the first because " + cause
}

// explainMissingClusters says why an app of a group runs on no cluster, and what to do.
func explainMissingClusters(st *state.State, group intent.Path, app string) string {
	if topology.HasPlacement(st, group, app) {
		return fmt.Sprintf(
			"the placement of app %s selects no cluster: check its selector, and whether its clusters are quarantined or retired", app)
	}
	return fmt.Sprintf("app %s is not placed on any registered cluster: add it to its group's placements", app)
}

// explainNoEffect returns why the intent with the given status, or a service in it, generates no configuration, or else "".
func explainNoEffect(st *state.State, status *response.IntentStatus) string {
	o := st.Get(status.Path)
	isAppClient := status.Path.Kind() == intent.KindClient && !o.ClientSpec().IngressGateway
	switch {
	case len(status.Unplaced) > 0:
		return describeUnplaced(st, status.Unplaced)
	case isAppClient && len(topology.ClientClusters(st, o)) == 0:
		return "no configuration is generated for the client's calls, because " +
			explainMissingClusters(st, intent.ClientGroup(o), o.ClientSpec().App)
	case len(status.Clusters) > 0:
		return ""
	case status.Path.Kind() == intent.KindGenerator:
		return "the generator has not returned objects for any cluster yet"
	}
	return "no cluster is affected: the apps are not placed on any registered cluster, or the object contains no intents yet"
}
