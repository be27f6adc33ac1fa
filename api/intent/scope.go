package intent

import (
	v1 "github.com/meshwright/meshwright/api/v1"
)

// ScopeValue returns the cluster's zone, region or label value, which determines its partition in a shared scope.
// ok is false if the cluster has no such value or the scope is not shared.
func ScopeValue(s v1.Scope, cluster *Object) (value string, ok bool) {
	switch spec := cluster.ClusterSpec(); {
	case s == v1.ScopeRegion:
		return spec.Region, spec.Region != ""
	case s == v1.ScopeZone: // zone names are unique only within a region
		return spec.Region + "/" + spec.Zone, spec.Zone != ""
	case s.Label() != "":
		value, ok = cluster.Metadata.Labels[s.Label()]
	}
	return value, ok
}
