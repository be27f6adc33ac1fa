package health

import (
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// maxSampledCallers limits the number of clusters that are searched for a running pod of a client.
const maxSampledCallers = 32

// An unplacedService is a service whose Kubernetes Service exists in a cluster where its app is not placed.
type unplacedService struct {
	intent.Workload
	object *intent.Object
}

// unplacedServices looks up the Services that a cluster has reported, so its cost does not depend on the size of
// the fleet. For each Service, it returns at most one intent of each project that may use the cluster.
func unplacedServices(st *state.State, cluster intent.Path, facts *intent.ClusterFacts) (out []unplacedService) {
	st = st.ForCluster(cluster)
	record := st.Get(cluster)
	hasFacts := facts != nil && facts.Kubernetes != nil
	if !hasFacts || record == nil || record.IsShutOut() {
		return nil
	}

	isListed := map[string]bool{} // a stolen agent could repeat a name that many groups use
	for _, name := range facts.Kubernetes.OtherServices {
		if isListed[name] {
			continue
		}
		isListed[name] = true

		var found []unplacedService
		isSeen := map[intent.Path]bool{}
		for p := range st.Lookup(state.ByService, name) {
			service := st.Get(p)
			namespace := st.Namespace(p)
			spec := service.ServiceSpec()
			if topology.IsAppOnCluster(st, p.Group(), spec.App, record) || plan.IsRetainedOn(st, service, record) {
				found = nil // the pods have this intent's policies
				break
			}
			if !isSeen[p.Project()] && isGranted(st.Project(p), record, namespace) {
				isSeen[p.Project()] = true
				found = append(found, unplacedService{
					intent.Workload{Namespace: namespace, Selector: st.PodLabels(service), Service: spec.ServiceName, IsUnplaced: true},
					service,
				})
			}
		}
		out = append(out, found...)
	}
	return out
}

// isGranted reports whether a project may use a namespace of a cluster. A project without grants has no tenants.
func isGranted(project *v1.ProjectSpec, cluster *intent.Object, namespace string) bool {
	if project == nil {
		return true
	}
	isListed := slices.Contains(project.Clusters, v1.AllClusters) || slices.Contains(project.Clusters, cluster.Path.ClusterName())
	grantsCluster := isListed || project.SelectsCluster(cluster.Metadata.Labels)
	return grantsCluster && slices.Contains(project.Namespaces, namespace)
}

// checkUnplacedApps looks for the pods and the Kubernetes Services of apps that are placed only on other clusters.
func (e *checks) checkUnplacedApps(k *intent.KubernetesFacts) {
	isRunning := map[string]bool{}
	for _, s := range unplacedServices(e.state, e.cluster, e.facts) {
		if !slices.Contains(k.Unplaced, s.Workload) {
			continue
		}
		name := s.Namespace + "/" + s.Service
		group := s.object.Path.Group()
		app := s.object.ServiceSpec().App
		isRunning[name] = true
		w := &workload{Workload: s.Workload, intents: [][]intent.Path{{s.object.Path}}, group: group}
		effect := "no policy protects its pods"
		if st := e.state.ForCluster(e.cluster); plan.IsClosed(st, s.Namespace, st.Get(e.cluster)) {
			effect = "its closed namespace refuses its calls"
		}
		e.add(errorIf(intent.RestrictsCallers(s.object)), checkPlacement, w, e.placementFix(group, app),
			"App %s runs in this cluster behind Service %s, but is not placed here, so %s.", app, name, effect)
	}

	for _, name := range k.OtherServices {
		namespace, service, _ := strings.Cut(name, "/")
		for _, a := range e.apps {
			if client := a.called[serviceKey{namespace, service}]; client != "" && !isRunning[name] {
				e.add(response.LevelWarning, checkPlacement,
					&workload{intents: [][]intent.Path{{client}}, group: client.Group()},
					"Place the app on this cluster, or delete the Service.",
					"Service %s exists in this cluster, but its app is not placed here, so calls to its Kubernetes name may stay in this cluster.",
					name)
			}
		}
	}
	if k.OmitsServices {
		e.add(response.LevelInfo, checkPlacement, nil, "",
			"The cluster has too many Services to report, so an undeclared Service, or an app that runs here without a placement, may go unnoticed.")
	}
}

// placementFix explains how to place an app on the cluster.
func (e *checks) placementFix(group intent.Path, app string) string {
	const orDelete = " If the app shouldn't run here, delete its pods and its Service."
	st := e.state.ForCluster(e.cluster)
	cluster := e.cluster.ShortClusterName()
	switch placement := topology.Placement(st, group, app); {
	case !topology.HasPlacement(st, group, app):
		return fmt.Sprintf("Add `{apps: [%s], clusters: [%s]}` to the placements of %s.", app, cluster, document.Name(group)) + orDelete
	case placement.Selector != nil:
		return fmt.Sprintf("Give the cluster the labels %s, by which %s places app %s, or add %s to the clusters of that placement.",
			intent.FormatLabels(placement.Selector.MatchLabels), document.Name(group), app, cluster) + orDelete
	}
	return fmt.Sprintf("Add %s to the clusters in the placement of app %s in %s.", cluster, app, document.Name(group)) + orDelete
}

// checkUndeployedApps reports the services that are placed on the cluster but not deployed, once a client runs.
func (e *checks) checkUndeployedApps(st *state.State) {
	for _, w := range e.undeployed {
		st := st.ForCluster(e.cluster)
		if service := st.Get(w.intents[0][0]); hasRunningClient(st, service, e.cluster) {
			app := service.ServiceSpec().App
			e.add(response.LevelError, checkPlacement, w,
				fmt.Sprintf("Deploy the app, or remove %s from its placement in %s.", e.cluster.ShortClusterName(), document.Name(w.group)),
				"App %s is placed on this cluster and its clients are running, but it has no pods here and Service %s/%s does not exist, so the calls that are sent here fail.",
				app, w.Namespace, w.Service)
		}
	}
}

// hasRunningClient reports whether a client that may call a service's instance on the cluster server has pods.
func hasRunningClient(st *state.State, service *intent.Object, server intent.Path) bool {
	visibility := topology.VisibilityOf(st, service)
	for client := range st.List(intent.KindClient, service.Path) {
		remote := visibility.RemoteCallersOf(client, server)
		for _, cluster := range append([]intent.Path{server}, remote[:min(len(remote), maxSampledCallers)]...) {
			for _, namespace := range st.ClientNamespaces(client) {
				if len(podsOf(st.Facts(cluster).Facts, intent.Workload{Namespace: namespace, Selector: st.PodLabels(client)})) > 0 {
					return true
				}
			}
		}
	}
	return false
}
