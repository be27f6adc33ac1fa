package traffic

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
)

// HidingGroup returns the group whose Sidecar hides the Kubernetes name of a service from the proxies in namespace. It
// returns "" if they know the name.
func (s *Builder) HidingGroup(cluster *intent.Object, namespace string, service *intent.Object) intent.Path {
	group := topology.SidecarScopeGroup(s.State, namespace, cluster.Path)
	if group == nil || !hidesService(s.State, s.GroupPlan(group, cluster).Group, cluster, service) {
		return ""
	}
	return group.Path
}

// hidesService reports whether the Sidecar in a group's plan for cluster omits the Kubernetes name of a service. g may be nil.
func hidesService(st *state.State, g *plan.Group, cluster, service *intent.Object) bool {
	if g == nil || g.SidecarScope == nil {
		return false
	}

	namespace := st.Namespace(service.Path)
	host := service.ServiceSpec().ServiceName + "." + namespace + ".svc." + cluster.ClusterSpec().ClusterDomain
	for _, entry := range g.SidecarScope.Hosts {
		in, name, _ := strings.Cut(entry, "/")
		coversNamespace := in == "*" || in == namespace || (in == "." && g.Namespace == namespace)
		if coversNamespace && applied.MatchesHost(host, name) {
			return false
		}
	}
	return true
}

// A ScopeChange describes clusters on which a namespace has a generated Sidecar in only one of two States.
type ScopeChange struct {
	Clusters []intent.Path // in path order
	Hidden   []intent.Path // the open and audited services that the Sidecar hides on each of them
}

// ScopedOnlyIn returns where the group at p generates a Sidecar in st, while its namespace has none in other. It omits the clusters that
// other lacks, and is empty if neither the group nor the clusters' records differ.
func ScopedOnlyIn(st, other *state.State, p intent.Path) (changes []ScopeChange) {
	group := st.Get(p)
	if group == nil || p.Kind() != intent.KindGroup || !group.GroupSpec().SidecarScope {
		return nil
	}

	namespace := group.GroupSpec().Namespace
	clusters := slices.DeleteFunc(slices.Clone(plan.GroupClusters(st, group)), func(cluster intent.Path) bool {
		otherRecord := other.Get(cluster)
		if isUnchanged := st.Get(cluster) == otherRecord && group == other.Get(p); isUnchanged {
			return true
		}
		isInService := otherRecord != nil && !otherRecord.IsShutOut()
		return !isInService || topology.SidecarScopeGroup(other, namespace, cluster) != nil
	})
	if len(clusters) == 0 {
		return nil
	}

	for _, class := range plan.ClassesOf(st, group, plan.AllParts).Partition(st, clusters) {
		cluster := st.Get(class[0])
		planned := plan.Build(st, group, cluster).Group
		if planned == nil || planned.SidecarScope == nil {
			continue
		}
		var hidden []intent.Path
		for _, service := range plan.ServicesOn(st, cluster, st.LookupPrefix(state.ByOpenService, "")) {
			if service.ServiceSpec().HasSidecar() && hidesService(st, planned, cluster, service) {
				hidden = append(hidden, service.Path)
			}
		}
		hidden = sorted.Unique(hidden)

		i := slices.IndexFunc(changes, func(c ScopeChange) bool { return slices.Equal(c.Hidden, hidden) })
		if i < 0 {
			i = len(changes)
			changes = append(changes, ScopeChange{Hidden: hidden})
		}
		changes[i].Clusters = state.UniteClusters(changes[i].Clusters, class)
	}
	return changes
}

// DescribeHidden names the hidden services for a user, who may not see all of them.
func (c ScopeChange) DescribeHidden(canSee func(cluster intent.Path, intents ...intent.Path) bool) string {
	const subject = "other projects' open and audited services"
	var names []string
	for _, service := range c.Hidden {
		if !canSee("", service) {
			return subject
		}
		names = append(names, document.FullName(service))
	}
	return subject + " (" + ListNames(names) + ")"
}
