package lint

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// A fleet remembers which clusters of a Set are equal, while one request is judged.
type fleet struct {
	set      *state.Set
	classify plan.VariantFunc
	variants map[*intent.Object]plan.Variant
	units    map[plan.Variant][]intent.Path
}

func newFleet(set *state.Set) *fleet {
	return &fleet{set, plan.ClusterVariants(set), map[*intent.Object]plan.Variant{}, map[plan.Variant][]intent.Path{}}
}

// variantOf returns a cluster's variant in [plan.ClusterVariants].
func (f *fleet) variantOf(cluster *intent.Object) plan.Variant {
	variant, isKnown := f.variants[cluster]
	if !isKnown {
		variant = f.classify(cluster)
		f.variants[cluster] = variant
	}
	return variant
}

// unitsOf returns the [plan.ClusterUnits] of an existing cluster. Callers must not modify them.
func (f *fleet) unitsOf(cluster intent.Path) []intent.Path {
	variant := f.variantOf(f.set.Get(cluster))
	units, isKnown := f.units[variant]
	if !isKnown {
		units = slices.Clip(plan.ClusterUnits(f.set, cluster))
		f.units[variant] = units
	}
	return units
}
