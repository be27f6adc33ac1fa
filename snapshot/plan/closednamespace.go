package plan

import (
	"encoding/json"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// See docs/design/authorization.md#closed-namespaces.

// ClosingGroups returns the groups whose closing policies for namespace a cluster receives. cluster may be nil.
func ClosingGroups(st *state.State, namespace string, cluster *intent.Object) (groups []*intent.Object) {
	for group := range topology.GroupsClosing(st, namespace) {
		if Concerns(st, group, cluster) && ClosingObstacle(st, group, cluster) == "" {
			groups = append(groups, group)
		}
	}
	return groups
}

// IsClosed reports whether the sidecars in a namespace refuse the calls that no policy allows. cluster may be nil.
func IsClosed(st *state.State, namespace string, cluster *intent.Object) bool {
	return len(ClosingGroups(st, namespace, cluster)) > 0
}

// ClosingObstacle returns a clause that says why a group can't close its namespace on a cluster. It returns "" if the group can,
// or if unit is not a group that closes its namespace.
func ClosingObstacle(st *state.State, unit, cluster *intent.Object) string {
	if !unit.ClosesNamespace() {
		return ""
	}
	return NamespaceObstacle(st, unit, cluster)
}

// NamespaceObstacle is like [ClosingObstacle], for a group that may not have tried to close its namespace yet.
func NamespaceObstacle(st *state.State, group, cluster *intent.Object) string {
	namespace := group.GroupSpec().Namespace
	record := cluster.ClusterSpec()
	switch {
	case namespace == record.RootNamespace():
		return "it is Istio's root namespace, whose policies apply to the whole mesh"
	case slices.ContainsFunc(record.Gateways, func(g v1.Gateway) bool { return g.Namespace == namespace }):
		return "it contains a gateway, which would refuse all calls"
	case ConfiguresZtunnel(st, group, cluster):
		return "the cluster or the group uses ambient mode"
	}
	return ""
}

// MayBeShutOff reports whether unit is an open or audited service with sidecars, in a namespace that a group closes on some cluster.
// unit may be nil.
func MayBeShutOff(st *state.State, unit *intent.Object) bool {
	if unit == nil || unit.Kind() != intent.KindService {
		return false
	}
	return unit.ServiceSpec().HasSidecar() && AdmitsAnyIdentity(unit) && topology.MayBeClosed(st, st.Namespace(unit.Path))
}

// IsShutOff reports whether unit is an open or audited service whose sidecars on a cluster refuse its calls, because their namespace
// is closed. unit and cluster may be nil, and cluster may come from another State.
func IsShutOff(st *state.State, unit, cluster *intent.Object) bool {
	return MayBeShutOff(st, unit) &&
		IsClosed(st, st.Namespace(unit.Path), cluster) &&
		topology.Placement(st, unit.Path.Group(), unit.ServiceSpec().App).Includes(cluster)
}

// ShutOffClusters returns the clusters for which [IsShutOff] is true, in path order.
func ShutOffClusters(st *state.State, unit *intent.Object) []intent.Path {
	if !MayBeShutOff(st, unit) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(topology.ServerClusters(st, unit)), func(cluster intent.Path) bool {
		return !IsClosed(st, st.Namespace(unit.Path), st.Get(cluster))
	})
}

// withClosure refines the classes of a group or a service by the effect that closing its namespace has on the unit.
func (classOf ClassFunc) withClosure(st *state.State, unit *intent.Object) ClassFunc {
	var effectOn func(cluster *intent.Object) classKey
	switch {
	case unit.ClosesNamespace():
		effectOn = func(cluster *intent.Object) classKey { return classKey(ClosingObstacle(st, unit, cluster)) }
	case MayBeShutOff(st, unit):
		effectOn = func(cluster *intent.Object) classKey { return classKey(nil).addBool(IsShutOff(st, unit, cluster)) }
	default:
		return classOf
	}
	return func(cluster *intent.Object) ClusterClass {
		class := classOf(cluster)
		if class.IsShared() {
			class.key += string(effectOn(cluster))
		}
		return class
	}
}

// An AllowPolicy describes an enforced ALLOW policy for pods.
type AllowPolicy struct {
	Author   intent.Path
	Selector map[string]string // empty for all pods
	HasRules bool

	hasRevision bool // only the proxies of one Istio revision receive the policy
}

// SelectsAll reports whether the policy certainly applies to all pods with labels, in the form of [intent.FormatLabels].
func (p AllowPolicy) SelectsAll(labels string) bool {
	return !p.hasRevision && intent.ContainsLabels(labels, intent.FormatLabels(p.Selector))
}

// RawAllowPolicies returns the ALLOW policies of IstioResources and generators that may select a service's pods on a cluster.
func RawAllowPolicies(st *state.State, svc, cluster *intent.Object) (policies []AllowPolicy) {
	namespaces := slices.Compact([]string{st.Namespace(svc.Path), cluster.ClusterSpec().RootNamespace()})
	var objects []RawObject
	for _, namespace := range namespaces {
		for unit := range topology.ResourcesIn(st, rawPolicyKinds["AuthorizationPolicy"], "AuthorizationPolicy", namespace) {
			if Concerns(st, unit, cluster) {
				objects = append(objects, IstioResource(st, unit))
			}
		}
	}
	for result := range topology.GeneratorResults(st, cluster.Path) {
		objects = append(objects, slices.DeleteFunc(GeneratedObjects(result), func(o RawObject) bool {
			return !slices.Contains(namespaces, o.Namespace) || topology.OwnerOf(st, result, o.Object) != ""
		})...)
	}

	for _, o := range objects {
		if policy, ok := o.AsAllowPolicy(); ok && intent.AreCompatibleLabels(policy.Selector, Labels(st.PodLabels(svc))) {
			policies = append(policies, policy)
		}
	}
	return policies
}

// AsAllowPolicy returns false unless the object is an AuthorizationPolicy that sidecars enforce with the action ALLOW.
func (o RawObject) AsAllowPolicy() (_ AllowPolicy, ok bool) {
	if o.Object.Kind != "AuthorizationPolicy" {
		return AllowPolicy{}, false
	}
	var spec struct { // the JSON form of Protocol Buffers has two spellings for each field, and for each enum value
		Action   any
		Selector struct {
			MatchLabels      map[string]string
			MatchLabelsProto map[string]string `json:"match_labels"`
		}
		TargetRef  any
		TargetRefs []any
		Rules      []struct{}
	}
	_ = json.Unmarshal(o.Object.Spec, &spec) // Istio has validated the spec, which may be absent

	metadata := o.Object.Metadata
	policy := AllowPolicy{
		Author:      o.Author,
		Selector:    spec.Selector.MatchLabels,
		HasRules:    len(spec.Rules) > 0,
		hasRevision: metadata.Labels["istio.io/rev"] != "",
	}
	if policy.Selector == nil {
		policy.Selector = spec.Selector.MatchLabelsProto
	}
	isAllow := spec.Action == nil || spec.Action == "ALLOW" || spec.Action == 0.0
	isForPods := spec.TargetRef == nil && len(spec.TargetRefs) == 0
	isDryRun, _ := strconv.ParseBool(metadata.Annotations["istio.io/dry-run"])
	return policy, isAllow && isForPods && !isDryRun
}
