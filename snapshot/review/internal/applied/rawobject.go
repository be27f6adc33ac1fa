package applied

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
)

// IsDelivered reports whether a cluster receives the objects of an Istio resource or a generator.
func IsDelivered(st *state.State, unit, cluster *intent.Object) bool {
	return plan.Concerns(st, unit, cluster) && !topology.IsLeftOut(st, unit, topology.WholeIntent, cluster.Path)
}

// rawObjects returns the objects that cluster receives from the IstioResources in resources and from all
// generators.
func (s *Finder) rawObjects(cluster intent.Path, resources []*intent.Object) (out []admit.Object) {
	record := s.State.Get(cluster)
	for _, unit := range slices.AppendSeq(resources, topology.GeneratorResults(s.State, cluster)) {
		if !IsDelivered(s.State, unit, record) {
			continue
		}
		key := rawKey{unit.Path, record.ClusterSpec().ClusterDomain}
		configs, isKnown := s.raw[key]
		if !isKnown {
			configs = diff.Generate(s.State, unit, record).Configs
			s.raw[key] = configs
		}
		for i := range configs {
			out = append(out, admit.Object{Config: &configs[i], Unit: unit.Path, IsHidden: !s.CanSee(cluster, configs[i].Origins...)})
		}
	}
	return out
}

// HasRawObjects reports whether any cluster may have a raw object.
func (s *Finder) HasRawObjects() bool {
	return s.State.Len(intent.KindIstioResource)+s.State.Len(intent.KindGeneratorResult) > 0
}

// rawObjectsIn returns the raw objects of the given types that cluster receives in namespaces.
func (s *Finder) rawObjectsIn(cluster intent.Path, namespaces []string, types ...resource.TypeID) []admit.Object {
	if !s.HasRawObjects() {
		return nil
	}
	var resources []*intent.Object
	for _, namespace := range sorted.Unique(namespaces) {
		for _, id := range types {
			t := resource.Types[id]
			resources = slices.AppendSeq(resources, topology.ResourcesIn(s.State, t.Group, t.Kind, namespace))
		}
	}
	return slices.DeleteFunc(s.rawObjects(cluster, resources), func(o admit.Object) bool {
		return !slices.Contains(types, o.Type.ID) || !slices.Contains(namespaces, o.Namespace)
	})
}

// RawObjectsOf returns the raw objects of the given types that apply, or may apply, to p. They are in p's
// namespace or in the root namespace.
func (s *Finder) RawObjectsOf(p Pods, types ...resource.TypeID) (out []admit.Object) {
	if !s.HasRawObjects() {
		return nil
	}
	record := s.State.Get(p.Cluster).ClusterSpec()
	for _, o := range s.rawObjectsIn(p.Cluster, []string{p.Namespace, record.RootNamespace()}, types...) {
		if isSelected, doubt := p.isSelectedBy(o, record); isSelected {
			o.Doubt = doubt
			out = append(out, o)
		}
	}
	return out
}

// rawKey identifies a unit's objects, which are the same on all clusters with the same cluster domain.
type rawKey struct {
	unit          intent.Path
	clusterDomain string
}
