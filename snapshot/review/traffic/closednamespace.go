package traffic

import (
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// UndeclaredServices returns the sorted names of the Kubernetes Services in a namespace that the agents of clusters
// have reported, and that no intent describes there. It omits the Services of Istio and of the API server.
func UndeclaredServices(st *state.State, namespace string, clusters ...intent.Path) (names []string) {
	for _, cluster := range clusters {
		record := st.Get(cluster)
		facts := kubernetesFacts(st, cluster)
		hasIstiod := slices.ContainsFunc(facts.Istiods, func(i intent.IstiodFacts) bool { return i.Namespace == namespace })
		if record == nil || namespace == record.ClusterSpec().RootNamespace() || hasIstiod {
			continue
		}
		for _, fullName := range facts.OtherServices {
			place, name, _ := strings.Cut(fullName, "/")
			if place != namespace || fullName == "default/kubernetes" {
				continue
			}
			isGateway := func(g v1.Gateway) bool { return g.Namespace == namespace && g.Name == name }
			if !slices.ContainsFunc(record.ClusterSpec().Gateways, isGateway) && !isDescribed(st, fullName, record) {
				names = append(names, name)
			}
		}
	}
	return sorted.Unique(names)
}

// UnadmittedGateways returns the sorted names of the Gateways in a namespace that refuse all calls if it is closed, as the agents of
// clusters report them.
func UnadmittedGateways(st *state.State, namespace string, clusters ...intent.Path) (names []string) {
	for _, cluster := range clusters {
		for _, g := range kubernetesFacts(st, cluster).Gateways {
			if g.Namespace == namespace && !g.HasAllowRule {
				names = append(names, g.Name)
			}
		}
	}
	return sorted.Unique(names)
}

// kubernetesFacts returns an empty value if the facts are unknown.
func kubernetesFacts(st *state.State, cluster intent.Path) *intent.KubernetesFacts {
	if facts := st.Untracked().Facts(cluster).Facts; facts != nil && facts.Kubernetes != nil {
		return facts.Kubernetes
	}
	return &intent.KubernetesFacts{}
}

// isDescribed reports whether a cluster has the policies of an intent for the Service NAMESPACE/NAME.
func isDescribed(st *state.State, fullName string, cluster *intent.Object) bool {
	for p := range st.Lookup(state.ByService, fullName) {
		service := st.Get(p)
		if topology.IsAppOnCluster(st, p.Group(), service.ServiceSpec().App, cluster) || plan.IsRetainedOn(st, service, cluster) {
			return true
		}
	}
	return false
}

// ListNames joins the names of Services for a message. It abbreviates a long list.
func ListNames(names []string) string {
	const most = 20
	if more := len(names) - most; more > 0 {
		names = append(names[:most:most], strconv.Itoa(more)+" more")
	}
	return wording.JoinWith(names, " and ")
}

// ClosedOnlyIn returns the clusters on which unit closes its namespace in st, while the namespace is open in other. It omits
// the clusters that other lacks.
func ClosedOnlyIn(st, other *state.State, unit intent.Path) []intent.Path {
	group := st.Get(unit)
	if !group.ClosesNamespace() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(plan.GroupClusters(st, group)), func(cluster intent.Path) bool {
		record, otherRecord := st.Get(cluster), other.Get(cluster)
		if isUnchanged := record == otherRecord && group == other.Get(unit); isUnchanged {
			return true
		}
		isInService := otherRecord != nil && !otherRecord.IsShutOut()
		return !isInService ||
			plan.ClosingObstacle(st, group, record) != "" ||
			plan.IsClosed(other, group.GroupSpec().Namespace, otherRecord)
	})
}
