package traffic

import (
	"slices"

	networking "istio.io/api/networking/v1alpha3"
	apitype "istio.io/api/type/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// An object is an Istio or Kubernetes object that a cluster receives.
type object struct {
	*resource.Config
	unit      intent.Path // the Istio resource or generator result of a raw object; "" for a generated one
	isForeign bool        // a cluster has reported it, and unit is the service to which it applies
	isHidden  bool        // the user may not see its name
	doubt     string      // why it may not apply to the pods in question; "" if it does
}

func (o object) isRaw() bool { return o.unit != "" }

// cause returns the cause of a verdict that a raw policy determines.
func (o object) cause() response.Cause {
	if o.isForeign {
		return response.CauseForeignPolicy
	}
	return response.CauseRawPolicy
}

// title names the object for the reader.
func (o object) title() string {
	if o.isHidden {
		return "another tenant's " + o.Type.Kind
	}
	return o.Type.Kind + " " + o.Namespace + "/" + o.Name
}

// unevaluated reports that o has an effect that can't be evaluated. effect is a phrase such as "routes the
// calls".
func (o object) unevaluated(effect string) response.Unevaluated {
	u := response.Unevaluated{Text: o.title() + " " + effect}
	if !o.isHidden {
		u.Intent = o.unit
	}
	return u
}

// rawKey identifies a unit's objects, which are the same on all clusters with the same cluster domain.
type rawKey struct {
	unit          intent.Path
	clusterDomain string
}

// isDelivered reports whether a cluster receives the objects of an Istio resource or a generator.
func isDelivered(st *state.State, unit, cluster *intent.Object) bool {
	return plan.Concerns(st, unit, cluster) && !topology.IsLeftOut(st, unit, topology.WholeIntent, cluster.Path)
}

// rawObjects returns the objects that cluster receives from the IstioResources in resources and from all
// generators.
func (s *graphBuilder) rawObjects(cluster intent.Path, resources []*intent.Object) (out []object) {
	record := s.state.Get(cluster)
	for _, unit := range slices.AppendSeq(resources, topology.GeneratorResults(s.state, cluster)) {
		if !isDelivered(s.state, unit, record) {
			continue
		}
		key := rawKey{unit.Path, record.ClusterSpec().ClusterDomain}
		configs, isKnown := s.raw[key]
		if !isKnown {
			configs = diff.Generate(s.state, unit, record).Configs
			s.raw[key] = configs
		}
		for i := range configs {
			out = append(out, object{Config: &configs[i], unit: unit.Path, isHidden: !s.canSee(cluster, configs[i].Origins...)})
		}
	}
	return out
}

func (s *graphBuilder) hasRawObjects() bool {
	return s.state.Len(intent.KindIstioResource)+s.state.Len(intent.KindGeneratorResult) > 0
}

// rawObjectsIn returns the raw objects of the given types that cluster receives in namespaces.
func (s *graphBuilder) rawObjectsIn(cluster intent.Path, namespaces []string, types ...resource.TypeID) []object {
	if !s.hasRawObjects() {
		return nil
	}
	var resources []*intent.Object
	for _, namespace := range sorted.Unique(namespaces) {
		for _, id := range types {
			t := resource.Types[id]
			resources = slices.AppendSeq(resources, topology.ResourcesIn(s.state, t.Group, t.Kind, namespace))
		}
	}
	return slices.DeleteFunc(s.rawObjects(cluster, resources), func(o object) bool {
		return !slices.Contains(types, o.Type.ID) || !slices.Contains(namespaces, o.Namespace)
	})
}

// pods are the workloads of an app or a gateway on one cluster, as far as the intents describe them.
type pods struct {
	cluster   intent.Path
	namespace string            // "" if it may be any
	labels    map[string]string // the known labels; the pods may have more
	isGateway bool
	isTarget  bool // objects with targetRefs may apply to their calls

	bypassesWaypoint bool // the pods are ambient, and the calls in question don't pass their waypoint
}

func gatewayPods(cluster intent.Path, g *v1.Gateway) pods {
	return pods{cluster: cluster, namespace: g.Namespace, labels: g.Selector, isGateway: true}
}

// rawObjectsOf returns the raw objects of the given types that apply, or may apply, to p. They are in p's
// namespace or in the root namespace.
func (s *graphBuilder) rawObjectsOf(p pods, types ...resource.TypeID) (out []object) {
	if !s.hasRawObjects() {
		return nil
	}
	record := clusterSpec(s.state, p.cluster)
	for _, o := range s.rawObjectsIn(p.cluster, []string{p.namespace, record.RootNamespace()}, types...) {
		if isSelected, doubt := p.isSelectedBy(o, record); isSelected {
			o.doubt = doubt
			out = append(out, o)
		}
	}
	return out
}

// isSelectedBy reports whether o may apply to p. If that is uncertain, doubt explains why.
func (p pods) isSelectedBy(o object, cluster *v1.ClusterSpec) (isSelected bool, doubt string) {
	if hasTargets(o) {
		return p.isTarget, "may apply at the waypoint"
	}

	selector := selectorOf(o)
	for _, key := range sortedKeys(selector) {
		if value, isKnown := p.labels[key]; !isKnown {
			doubt = "selects pods by a label that no intent specifies"
		} else if value != selector[key] {
			return false, ""
		}
	}

	selectsGateway := func(g v1.Gateway) bool {
		differs := func(key string) bool { return selector[key] != g.Selector[key] }
		return len(g.Selector) > 0 && !slices.ContainsFunc(sortedKeys(g.Selector), differs)
	}
	if doubt != "" && !p.isGateway && slices.ContainsFunc(cluster.Gateways, selectsGateway) {
		return false, ""
	}
	if chosen := o.Labels[resource.RevisionLabel]; chosen != "" && chosen != revisionOf(cluster) {
		doubt = "targets a different Istio revision than the cluster record specifies"
	}
	return true, doubt
}

// hasTargets reports whether an object applies to the waypoints or gateways that it names, and not to pods.
func hasTargets(o object) bool {
	single, ok := o.Spec.(interface {
		GetTargetRef() *apitype.PolicyTargetReference
	})
	return len(ambient.Targets(o.Spec)) > 0 || (ok && single.GetTargetRef() != nil)
}

// selectorOf returns the labels of the pods that o selects. An empty result means all pods.
func selectorOf(o object) map[string]string {
	switch spec := o.Spec.(type) {
	case interface {
		GetSelector() *apitype.WorkloadSelector
	}:
		return spec.GetSelector().GetMatchLabels()
	case interface {
		GetWorkloadSelector() *networking.WorkloadSelector
	}:
		return spec.GetWorkloadSelector().GetLabels()
	case *networking.DestinationRule:
		return spec.GetWorkloadSelector().GetMatchLabels()
	}
	return nil
}
