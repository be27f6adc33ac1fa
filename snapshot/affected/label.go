package affected

import (
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// WithoutUnusedLabels returns a copy of changes without the updates of cluster records that affect no unit. Such an
// update changes only metadata, and neither the result of a selector nor the scope of a service.
func WithoutUnusedLabels(old, next *state.State, changes []state.Change) []state.Change {
	return slices.DeleteFunc(slices.Clone(changes), func(c state.Change) bool {
		if c.Path.Kind() != intent.KindCluster || !changesOnlyMetadata(c) {
			return false
		}
		return !changesLabels(c) || (!usesChangedLabels(old, c) && !usesChangedLabels(next, c))
	})
}

// changesOnlyMetadata reports whether c updates a cluster record, and keeps its spec and its standing in the fleet.
func changesOnlyMetadata(c state.Change) bool {
	if c.Effect() != intent.Updated {
		return false
	}
	keepsStanding := !c.ChangesShutOut() && c.Old.IsQuarantined() == c.New.IsQuarantined()
	return keepsStanding && reflect.DeepEqual(c.Old.Spec, c.New.Spec)
}

// changesLabels reports whether c creates, deletes or relabels a cluster record.
func changesLabels(c state.Change) bool {
	return c.Old == nil || c.New == nil || !maps.Equal(c.Old.Metadata.Labels, c.New.Metadata.Labels)
}

// usesChangedLabels reports whether an intent in st can tell the two versions of a cluster record apart by their labels.
func usesChangedLabels(st *state.State, c state.Change) bool {
	for range st.SelectingDifferently(c) {
		return true
	}
	return len(rescopedServices(st, c)) > 0
}

// rescopedServices returns the services whose scope is a label that differs between the two versions of a cluster record.
func rescopedServices(st *state.State, c state.Change) (services []intent.Path) {
	before, after := c.Old.Metadata.Labels, c.New.Metadata.Labels
	for key := range sets.KeySet(before).Union(sets.KeySet(after)) {
		oldValue, hadLabel := before[key]
		newValue, hasLabel := after[key]
		if hadLabel != hasLabel || oldValue != newValue {
			services = slices.AppendSeq(services, st.ServicesScopedByLabel(key))
		}
	}
	return services
}
