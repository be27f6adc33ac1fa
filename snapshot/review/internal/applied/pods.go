package applied

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// A PodsKey is equal for [Pods] that have the same policies.
type PodsKey struct {
	cluster           intent.Path
	namespace, labels string
	bypassesWaypoint  bool
}

// Pods are the workloads of an app or a gateway on one cluster, as far as the intents describe them.
type Pods struct {
	Cluster   intent.Path
	Namespace string            // "" if it may be any
	Labels    map[string]string // the known labels; the pods may have more
	IsGateway bool
	IsTarget  bool // objects with targetRefs may apply to their calls

	BypassesWaypoint bool // the pods are ambient, and the calls in question don't pass their waypoint
}

// Key returns the key of p.
func (p Pods) Key() PodsKey {
	return PodsKey{cluster: p.Cluster, namespace: p.Namespace, labels: intent.FormatLabels(p.Labels), bypassesWaypoint: p.BypassesWaypoint}
}

// GatewayPods returns the pods of a gateway on a cluster.
func GatewayPods(cluster intent.Path, g *v1.Gateway) Pods {
	return Pods{Cluster: cluster, Namespace: g.Namespace, Labels: g.Selector, IsGateway: true}
}

// isSelectedBy reports whether o may apply to p. If that is uncertain, doubt explains why.
func (p Pods) isSelectedBy(o admit.Object, cluster *v1.ClusterSpec) (isSelected bool, doubt string) {
	if admit.HasTargets(o) {
		return p.IsTarget, "may apply at the waypoint"
	}

	selector := admit.SelectorOf(o)
	for _, key := range sorted.Keys(selector) {
		if value, isKnown := p.Labels[key]; !isKnown {
			doubt = "selects pods by a label that no intent specifies"
		} else if value != selector[key] {
			return false, ""
		}
	}

	selectsGateway := func(g v1.Gateway) bool {
		differs := func(key string) bool { return selector[key] != g.Selector[key] }
		return len(g.Selector) > 0 && !slices.ContainsFunc(sorted.Keys(g.Selector), differs)
	}
	if doubt != "" && !p.IsGateway && slices.ContainsFunc(cluster.Gateways, selectsGateway) {
		return false, ""
	}
	if chosen := o.Labels[resource.RevisionLabel]; chosen != "" && chosen != cluster.IstioRevision() {
		doubt = "targets a different Istio revision than the cluster record specifies"
	}
	return true, doubt
}

// PodsOf returns the pods of a service on a cluster.
func (s *Finder) PodsOf(service *intent.Object, cluster intent.Path) Pods {
	return Pods{
		Cluster: cluster, Namespace: s.State.Namespace(service.Path), Labels: plan.Labels(s.State.PodLabels(service)),
		IsTarget: plan.WaypointOf(s.State, service, s.State.Get(cluster)) != "",
	}
}

// PodsCalledBy is like [Finder.PodsOf] for one caller. Only ztunnel sends calls through a waypoint.
func (s *Finder) PodsCalledBy(usesZtunnel bool, service *intent.Object, cluster intent.Path) Pods {
	p := s.PodsOf(service, cluster)
	p.BypassesWaypoint = p.IsTarget && !usesZtunnel && plan.ServedPlane(s.State, service, s.State.Get(cluster)) == v1.Ambient
	return p
}
