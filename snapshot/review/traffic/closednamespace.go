package traffic

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// UndeclaredServices returns the sorted names of the Kubernetes Services in a namespace that the agents of clusters
// have reported, and that no intent describes there. It omits the Services of Istio and of the API server.
func UndeclaredServices(st *state.State, namespace string, clusters ...intent.Path) (names []string) {
	for _, cluster := range clusters {
		record := st.Get(cluster)
		facts := kubernetesFacts(st, cluster)
		hasIstiod := slices.ContainsFunc(facts.Istiods, func(i intent.IstiodFacts) bool { return i.Namespace == namespace })
		if record == nil || namespace == rootOf(record) || hasIstiod {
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
	return joinWith(names, " and ")
}

// closingPolicies returns the policies that close a namespace on a cluster.
func closingPolicies(st *state.State, namespace string, cluster *intent.Object) (out []object) {
	for _, group := range plan.ClosingGroups(st, namespace, cluster) {
		out = append(out, object{Config: generate.ClosingPolicy(group)})
	}
	return out
}

// servicesClosedOnlyIn returns the services, of any group, whose pods on some cluster receive a group's closing policy in st but not
// in other.
func servicesClosedOnlyIn(st, other *state.State, path intent.Path) (services []intent.Path) {
	group := st.Get(path)
	if !group.ClosesNamespace() || group == other.Get(path) {
		return nil
	}
	namespace := group.GroupSpec().Namespace
	hasPolicy := func(in *state.State, cluster intent.Path) bool {
		return slices.Contains(plan.ClosingGroups(in, namespace, in.Get(cluster)), in.Get(path))
	}
	var clusters []*intent.Object
	for _, cluster := range plan.GroupClusters(st, group) {
		if hasPolicy(st, cluster) && !hasPolicy(other, cluster) {
			clusters = append(clusters, st.Get(cluster))
		}
	}
	for service := range topology.ServicesInNamespace(st, namespace) {
		servers := topology.Placement(st, service.Path.Group(), service.ServiceSpec().App)
		if slices.ContainsFunc(clusters, servers.Includes) {
			services = append(services, service.Path)
		}
	}
	return services
}

func (o object) closesNamespace() bool {
	return !o.isRaw() && o.Labels[resource.ClosingPolicyLabel] != ""
}

// areAllClosing reports whether there are ALLOW policies, and all of them only close the namespace.
func areAllClosing(allows []object) bool {
	return len(allows) > 0 && !slices.ContainsFunc(allows, func(o object) bool { return !o.closesNamespace() })
}

// isShutOff reports whether the pods accept no calls, because their closed namespace has no other ALLOW policy for them.
func (p *protection) isShutOff() bool {
	return areAllClosing(p.withAction(security.AuthorizationPolicy_ALLOW))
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

// closureLosses returns the clusters on which a change opens or closes the namespace of unit. Extending a closed namespace to
// more clusters is a loss only if their agents report something that it affects.
func closureLosses(old, next *state.State, unit intent.Path) map[loss][]intent.Path {
	if unit.Kind() != intent.KindGroup {
		return shutOffLosses(old, next, unit)
	}
	out := map[loss][]intent.Path{}
	if opened := ClosedOnlyIn(old, next, unit); len(opened) > 0 {
		text := "namespace " + old.Namespace(unit) + " would no longer be closed, so anyone could call its undeclared pods"
		out[loss{opening: text}] = opened
	}
	closed := ClosedOnlyIn(next, old, unit)
	if len(closed) == 0 {
		return out
	}

	namespace := next.Namespace(unit)
	services := UndeclaredServices(next, namespace, closed...)
	reported := "agents report no undeclared Service"
	if len(services) > 0 {
		reported = "agents report the Services " + ListNames(services)
	}
	wasSet := old.Get(unit).ClosesNamespace() && old.Namespace(unit) == namespace
	if !wasSet || len(services) > 0 {
		out[loss{opening: "the undeclared pods in namespace " + namespace + " would refuse all calls, if they have a sidecar: " + reported +
			", but they can't report pods without a Service, or clusters without a connected agent"}] = closed
	}
	if gateways := UnadmittedGateways(next, namespace, closed...); len(gateways) > 0 {
		text := "these gateways in namespace " + namespace + " would refuse all calls from outside: " + ListNames(gateways)
		out[loss{opening: text}] = closed
	}
	return out
}

// shutOffLosses returns the clusters on which an open or audited service newly meets a closed namespace.
func shutOffLosses(old, next *state.State, unit intent.Path) map[loss][]intent.Path {
	clusters := withoutClusters(plan.ShutOffClusters(next, next.Get(unit)), plan.ShutOffClusters(old, old.Get(unit)))
	if len(clusters) == 0 {
		return nil
	}
	text := fmt.Sprintf("the closed namespace %s would refuse the calls to %s, which is open or audited",
		next.Namespace(unit), document.Name(unit))
	return map[loss][]intent.Path{{opening: text}: clusters}
}

// voidedClosings returns the groups that keep closing the namespace of t on a cluster, while a policy starts to allow all calls
// to all of its pods.
func (c *policyDiff) voidedClosings(t *target, cluster intent.Path) (groups []intent.Path) {
	if len(t.labels) > 0 || !plan.IsClosed(c.old, t.namespace, c.old.Get(cluster)) {
		return nil
	}
	refusesStrangers := func(st *state.State) bool {
		p := c.protectionOf(st, t, cluster)
		p.policies = append(p.policies, closingPolicies(st, t.namespace, st.Get(cluster))...)
		return p.stateAt(otherPort).refusesMesh
	}
	for _, group := range plan.ClosingGroups(c.next, t.namespace, c.next.Get(cluster)) {
		if refusesStrangers(c.old) && !refusesStrangers(c.next) {
			groups = append(groups, group.Path)
		}
	}
	return groups
}

// closureNotes describes the namespaces that a write opens or closes.
func (c *comparison) closureNotes() (out []string) {
	add := func(st, other *state.State, unit intent.Path, effect string) {
		if clusters := ClosedOnlyIn(st, other, unit); len(clusters) > 0 && c.after.canSee("", unit) {
			out = append(out, "the undeclared pods in "+st.Namespace(unit)+" on "+topology.DescribeClusters(st, clusters)+" "+effect)
		}
	}
	for _, unit := range c.units {
		add(c.before.state, c.after.state, unit, "are open to every caller")
		add(c.after.state, c.before.state, unit, "refuse all calls, if they have a sidecar")
	}
	return out
}

// checkUndeclared returns an error if a cluster reports an undeclared Service with the given name, in the namespace of a group that
// the reader may read. If name has no namespace, or cluster is "", any will do.
func (in *callQuery) checkUndeclared(name kubernetesName, cluster intent.Path) error {
	st := in.State
	for group := range st.List(intent.KindGroup, "") {
		namespace := group.GroupSpec().Namespace
		if cmp.Or(name.namespace, namespace) != namespace || !in.canRead(group.Path) {
			continue
		}
		clusters := slices.DeleteFunc(slices.Clone(plan.GroupClusters(st, group)), func(other intent.Path) bool {
			return cmp.Or(cluster, other) != other || !slices.Contains(UndeclaredServices(st, namespace, other), name.service)
		})
		if len(clusters) == 0 {
			continue
		}
		effect := "its closed namespace refuses the calls that no other policy allows, if its pods have sidecars"
		if slices.ContainsFunc(clusters, func(c intent.Path) bool { return !plan.IsClosed(st.ForCluster(c), namespace, st.Get(c)) }) {
			effect = "anyone in the cluster may be able to call it"
		}
		return intent.Errorf(intent.Invalid, "the Service %s/%s on %s is undeclared, so %s: add a Service document to %s",
			namespace, name.service, topology.DescribeClusters(st, clusters), effect, document.Name(group.Path))
	}
	return nil
}
