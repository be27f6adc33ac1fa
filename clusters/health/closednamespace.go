package health

import (
	"fmt"
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// checkNamespaces reports the undeclared Services in each namespace of the cluster's groups, and the effects of closing it.
func (e *checks) checkNamespaces() {
	st := e.state.ForCluster(e.cluster)
	groups := map[string][]intent.Path{} // by namespace
	for i, a := range e.apps {
		if group := a.name.group; i == 0 || group != e.apps[i-1].name.group {
			groups[st.Namespace(group)] = append(groups[st.Namespace(group)], group)
		}
	}
	for _, namespace := range slices.Sorted(maps.Keys(groups)) {
		e.checkNamespace(st, namespace, groups[namespace])
	}
}

func (e *checks) checkNamespace(st *state.State, namespace string, groups []intent.Path) {
	services := traffic.ListNames(traffic.UndeclaredServices(st, namespace, e.cluster))
	// Each group has a finding, so that the readers of each project see it. A report lists equal messages once.
	add := func(level response.Level, fix, format string) {
		for _, group := range groups {
			if services != "" {
				e.add(level, checkUndeclared, &workload{group: group, intents: [][]intent.Path{}}, fix, format, namespace, services)
			}
		}
	}

	record := st.Get(e.cluster)
	if !plan.IsClosed(st, namespace, record) {
		fix := "Describe them with `meshwright init`."
		if services != "" && canClose(st, groups, record) && !e.hasGatewayIn(namespace) {
			fix += " When all services enforce their clients, you can close the namespace: see `meshwright help tasks/close-namespace`."
		}
		add(response.LevelWarning, fix,
			"No intent describes these Services in namespace %s, so anyone in the cluster may be able to call them: %s.")
		return
	}

	e.checkClosedCapture(namespace)
	add(response.LevelInfo, "If they have callers, describe them with `meshwright init`.",
		"Namespace %s is closed, so these undeclared Services refuse the calls that no other policy allows, unless their pods have no sidecar: %s.")
	for _, gateway := range traffic.UnadmittedGateways(st, namespace, e.cluster) {
		for _, group := range groups {
			e.add(response.LevelError, checkClosedNamespace, &workload{group: group, intents: [][]intent.Path{{group}}},
				"Remove `undeclared: deny`, move the Gateway to another namespace, or add an ALLOW policy for the gateway's ports.",
				"Namespace %s is closed, so gateway %s refuses all calls from outside.", namespace, gateway).detail = gateway
		}
	}
	for service := range topology.ServicesInNamespace(st, namespace) {
		if plan.IsShutOff(st, service, record) {
			pods := intent.Workload{Namespace: namespace, Selector: st.PodLabels(service), Service: service.ServiceSpec().ServiceName}
			w := &workload{Workload: pods, group: service.Path.Group(), intents: [][]intent.Path{{service.Path}}}
			e.add(response.LevelError, checkClosedNamespace, w, "Set `authorization: clients` in the service, or remove `undeclared: deny`.",
				"Namespace %s is closed, so it refuses the calls to %s, which is open or audited.", namespace, document.Name(service.Path))
		}
	}
}

// canClose reports whether the hub would let groups close their common namespace on a cluster.
func canClose(st *state.State, groups []intent.Path, cluster *intent.Object) bool {
	hasObstacle := func(group intent.Path) bool { return plan.NamespaceObstacle(st, st.Get(group), cluster) != "" }
	return !slices.ContainsFunc(groups, hasObstacle)
}

// hasGatewayIn reports whether istiod has deployed a gateway in namespace.
func (e *checks) hasGatewayIn(namespace string) bool {
	return slices.ContainsFunc(e.facts.Kubernetes.Gateways, func(g intent.GatewayFacts) bool { return g.Namespace == namespace })
}

// UndeclaredWarnings names the Services that no intent describes, on the clusters where a group's namespace is open.
func UndeclaredWarnings(st *state.State, group *intent.Object) []warning.Warning {
	namespace := group.GroupSpec().Namespace
	clusters := slices.DeleteFunc(slices.Clone(plan.GroupClusters(st, group)), func(cluster intent.Path) bool {
		return len(traffic.UndeclaredServices(st, namespace, cluster)) == 0 ||
			plan.IsClosed(st.ForCluster(cluster), namespace, st.Get(cluster))
	})
	if len(clusters) == 0 {
		return nil
	}
	return []warning.Warning{warning.About(warning.ServicesUndeclared, group.Path, fmt.Sprintf(
		"no intent describes these Services in namespace %s on %s, so anyone there may be able to call them: %s; see `meshwright help tasks/init`",
		namespace, topology.DescribeClusters(st, clusters), traffic.ListNames(traffic.UndeclaredServices(st, namespace, clusters...))))}
}
