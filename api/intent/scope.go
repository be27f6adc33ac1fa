package intent

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent/field"
)

// A Scope says which instances of a service a caller may reach. The instance on the caller's
// own cluster is in every scope.
type Scope string

// The scopes. There is also one for each key of the clusters' labels, see [Scope.Label].
const (
	ScopeDefault Scope = ""        // the caller's cluster if the service runs there, and else all clusters
	ScopeCluster Scope = "cluster" // the caller's cluster
	ScopeZone    Scope = "zone"    // the clusters with the caller's region and zone
	ScopeRegion  Scope = "region"  // the clusters with the caller's region
	ScopeFleet   Scope = "fleet"   // all clusters
)

// Label returns the KEY of the scope label:KEY, which has the clusters with the caller's value
// of that label. It returns "" for other scopes.
func (s Scope) Label() string {
	if key, ok := strings.CutPrefix(string(s), "label:"); ok {
		return key
	}
	return ""
}

// IsShared reports whether the scope is a zone, a region or a label, which divide the fleet.
func (s Scope) IsShared() bool { return s == ScopeZone || s == ScopeRegion || s.Label() != "" }

// ValueOf returns the value that the clusters of one shared scope have in common. It is false if
// the cluster has none, or if the scope is not shared.
func (s Scope) ValueOf(cluster *Object) (value string, ok bool) {
	switch spec := cluster.ClusterSpec(); {
	case s == ScopeRegion:
		return spec.Region, spec.Region != ""
	case s == ScopeZone: // several regions may have a zone of the same name
		return spec.Region + "/" + spec.Zone, spec.Zone != ""
	case s.Label() != "":
		value, ok = cluster.Metadata.Labels[s.Label()]
	}
	return value, ok
}

func (s Scope) validate(v *field.Violations) {
	if key := s.Label(); key != "" {
		v.Check(field.CheckLabelKey(key))
	} else if !slices.Contains([]Scope{ScopeDefault, ScopeCluster, ScopeZone, ScopeRegion, ScopeFleet}, s) {
		v.Add("%q is not one of cluster, zone, region, label:KEY, fleet", field.Clip(string(s)))
	}
}

// HasLocality reports whether the service has a policy for the selector between clusters.
func (s *ServiceSpec) HasLocality() bool {
	return s.TrafficPolicy != nil && s.TrafficPolicy.Locality != nil
}

// validateScope refuses the fields that contradict the scope, and per-cluster names that no proxy could follow.
func (s *ServiceSpec) validateScope(v *field.Violations) {
	if s.Scope == ScopeCluster && s.HasLocality() {
		v.In("trafficPolicy").In("locality").Add("chooses between clusters, and with scope cluster no call leaves its own: remove it, or widen the scope")
	}
	switch at := v.In("perClusterNames"); {
	case !s.PerClusterNames:
	case s.Scope == ScopeCluster:
		at.Add("names the instances on other clusters, and with scope cluster no call reaches them: leave the scope out, which also keeps calls in a cluster that runs the service")
	case !s.HasSidecar():
		at.Add("needs a sidecar at the service, because calls between clusters use mutual TLS: use serviceMesh istio, and leave management.sidecarProxy out")
	case slices.ContainsFunc(s.AllPorts(), func(p ServicePort) bool { return !p.Protocol.IsHTTP() }):
		at.Add("needs HTTP or gRPC on all ports, because the names share an address and only requests carry the name: give the other ports a service of their own")
	}
}
