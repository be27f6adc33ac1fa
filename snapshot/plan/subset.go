package plan

import (
	"maps"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
)

// A Subset selects some endpoints of a host. One without selectors has them all.
type Subset struct {
	Name     string
	Version  map[string]string // selects the pods with these labels
	Cluster  string            // selects the gateway of provider/cluster
	IsLocal  bool              // it has no gateways
	IsRemote bool              // its calls go to gateways, and only if all of them fail to pods
}

// A subsetSelector selects the instances for a share of a routing rule: those of a version,
// of a cluster, or of a version on a cluster.
type subsetSelector struct {
	version *routing.Version
	cluster string // provider/cluster
}

// name returns the subset's name, or "" when every instance is selected.
func (s subsetSelector) name() string { return naming.Subset(s.version, s.cluster) }

// subsetSelectors lists the selectors of the routing rules and of the locality's weights, each
// once, in the order of the subset names.
func subsetSelectors(p *service) []subsetSelector {
	byName := map[string]subsetSelector{}
	for _, r := range append(slices.Clip(p.rules), defaultRule) {
		for _, subset := range r.Spec.Subsets(p.Locality.Mode == "weighted" && p.knowsPodPorts()) {
			selector := subsetSelector{subset.Version, subset.Cluster}
			byName[selector.name()] = selector
		}
	}
	var out []subsetSelector
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		out = append(out, byName[name])
	}
	return out
}

// gatewaySelectors lists the selectors that clients on any cluster may ask for, also if their cluster lacks a change.
func gatewaySelectors(p *service) []subsetSelector {
	return append(subsetSelectors(p), p.retained.subsets...)
}

// selectsVersions reports whether any of the [gatewaySelectors] selects instances by version.
func selectsVersions(p *service) bool {
	return slices.ContainsFunc(gatewaySelectors(p), func(selector subsetSelector) bool { return selector.version != nil })
}

// serviceSubsets returns the subsets of the Kubernetes name, which select the pods of
// each version. If the global name is the Kubernetes name, gateways also make their
// filter chains from them.
func serviceSubsets(p *service) []Subset {
	selectors := map[string]subsetSelector{}
	for _, selector := range subsetSelectors(p) {
		if selector.version != nil {
			selectors[naming.Subset(selector.version, "")] = subsetSelector{version: selector.version}
		}
	}
	if p.HasKubernetesHost() {
		for _, selector := range gatewaySelectors(p) {
			selectors[selector.name()] = selector
		}
	}
	return instanceSubsets(selectors)
}

// gatewaySubsets returns the subsets of the global name for an east-west gateway: every
// subset that a client on any cluster may ask for.
func gatewaySubsets(p *service) []Subset {
	selectors := map[string]subsetSelector{}
	for _, selector := range gatewaySelectors(p) {
		selectors[selector.name()] = selector
	}
	return instanceSubsets(selectors)
}

// instanceSubsets returns subsets for a cluster on which the instances run. They
// have only the version's labels: a call that names a cluster has already arrived
// there.
func instanceSubsets(selectors map[string]subsetSelector) []Subset {
	var out []Subset
	for _, name := range slices.Sorted(maps.Keys(selectors)) {
		s := Subset{Name: name}
		if version := selectors[name].version; version != nil {
			s.Version = version.Labels
		}
		out = append(out, s)
	}
	return out
}

// callerSubsets returns the subsets of an entry's host that the routes of its callers can name.
func callerSubsets(p *service, e *Entry) []Subset {
	caller, selectors, isNamed := entryLocation(p, e), subsetSelectors(p), map[string]bool{}
	for _, selector := range append(selectors, subsetSelector{}) {
		for _, to := range reachableDestinations(p, caller, selector.version, selector.cluster) {
			isNamed[to.Subset] = isNamed[to.Subset] || to.Host == e.Host
		}
	}
	var out []Subset
	for _, selector := range selectors {
		if isNamed[selector.name()] {
			out = append(out, callerSubset(p, e, selector))
		}
	}
	return out
}

// callerSubset returns the subset of an entry's host for a selector. Only pods are selected by
// their version: a gateway learns it from the subset's name.
func callerSubset(p *service, e *Entry, selector subsetSelector) Subset {
	s := Subset{Name: selector.name(), IsRemote: selector.cluster == intent.OtherClusters}
	switch selector.cluster {
	case p.cluster.Path.ClusterName():
		s.Version, s.IsLocal = map[string]string{}, true
		if selector.version != nil {
			maps.Copy(s.Version, selector.version.Labels)
		}
		maps.Copy(s.Version, p.Pods.Labels)
	case "", intent.OtherClusters:
		if selector.version != nil && e.SelectsPods {
			s.Version = selector.version.Labels
		} else if hasLocalEndpoint(e.Endpoints) && !e.SelectsPods {
			s.IsRemote = true // the ClusterIP leads to all versions
		}
	default:
		s.Cluster = selector.cluster
	}
	return s
}

// selectorOf returns the selector of a subset. The subsets of the Kubernetes name select only a version.
func selectorOf(p *service, subset string) subsetSelector {
	selectors := subsetSelectors(p)
	i := slices.IndexFunc(selectors, func(s subsetSelector) bool { return s.name() == subset })
	if i < 0 {
		i = slices.IndexFunc(selectors, func(s subsetSelector) bool { return naming.Subset(s.version, "") == subset })
	}
	if i < 0 || subset == "" {
		return subsetSelector{}
	}
	return selectors[i]
}
