package topology

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
)

// RoutesAllCallsToVersions reports whether each share of a service's route without match names a version.
func RoutesAllCallsToVersions(s *state.State, service *intent.Object) bool {
	route := CatchAllRoute(s, IntentsOfService(s, service))
	if route == nil {
		return false
	}
	split := route.RouteSpec().Split
	return len(split) > 0 && !slices.ContainsFunc(split, func(share v1.Split) bool { return share.Version == nil })
}

// RoutedVersions returns the labels of the versions to which a service's routes send or mirror calls.
func RoutedVersions(s *state.State, service *intent.Object) sets.Set[string] {
	versions := sets.New[string]()
	for route := range RulesOfService(s, service) {
		spec := route.RouteSpec()
		for _, share := range spec.Split {
			if share.Version != nil {
				versions.Insert(intent.FormatLabels(share.Version.Labels))
			}
		}
		if m := spec.Mirror; m != nil && m.Version != nil {
			versions.Insert(intent.FormatLabels(m.Version.Labels))
		}
	}
	return versions
}
