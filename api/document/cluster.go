package document

import (
	"maps"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// expandSelector returns the stored form of the selector whose fields are at the JSON pointer at.
func (d *decoder) expandSelector(at string, selector v1.ClusterSelector, emco v1.EMCOSelector) (out intent.ClusterSelector) {
	for i, cluster := range selector.Clusters {
		if names, fault := clusterNameScope.split(cluster); fault != "" {
			d.refuse(at+"/clusters/"+strconv.Itoa(i), "%s", fault)
		} else {
			out.Clusters = append(out.Clusters, intent.ClusterRef{ClusterProvider: names[0], Cluster: names[1]})
		}
	}
	for _, ref := range emco.Clusters {
		out.Clusters = append(out.Clusters, intent.ClusterRef(ref))
	}
	if selector.Selector != nil {
		out.Selector = &v1.Selector{MatchLabels: selector.Selector}
	}
	return out
}

// addSelectorSources records that the stored selector at pointer comes from the document's fields at the pointer at.
func (d *Decoded) addSelectorSources(pointer, at string, selector v1.ClusterSelector, emco v1.EMCOSelector) {
	d.sources[pointer] = at
	d.sources[pointer+"/selector/matchLabels"] = at + "/selector"
	for i := range emco.Clusters {
		d.sources[pointer+"/clusters/"+strconv.Itoa(len(selector.Clusters)+i)] = at + "/emco/clusters/" + strconv.Itoa(i)
	}
}

// shortenSelector is the inverse of expandSelector. To preserve the order of the references, the names that follow one
// of EMCO's labels also stay in EMCO's format.
func shortenSelector(selector intent.ClusterSelector) (out v1.ClusterSelector, emco v1.EMCOSelector) {
	for _, ref := range selector.Clusters {
		if ref.ClusterLabel != "" || emco.Clusters != nil {
			emco.Clusters = append(emco.Clusters, v1.EMCOClusterReference(ref))
		} else {
			out.Clusters = append(out.Clusters, ref.Path().ShortClusterName())
		}
	}
	if selector.Selector != nil {
		out.Selector = selector.Selector.MatchLabels
	}
	return out, emco
}

// shortenCluster returns a cluster record without the fields that have their default values.
func shortenCluster(record *v1.ClusterSpec, isRetired bool) v1.ClusterSpec {
	var defaults v1.ClusterSpec
	for _, g := range record.Gateways {
		defaults.Gateways = append(defaults.Gateways, v1.Gateway{Name: g.Name})
	}
	if record.IsTrustDomainAssumed {
		defaults.TrustDomain = record.TrustDomain
	}
	defaults.Normalize()

	spec := withoutDefaults(*record, defaults)
	spec.Retired = spec.Retired || isRetired
	spec.Gateways = nil
	for i, g := range record.Gateways {
		usual := defaults.Gateways[i]
		usual.Name = ""
		g = withoutDefaults(g, usual)
		if g.Ports != nil {
			g.Ports = new(withoutDefaults(*g.Ports, *usual.Ports))
		}
		spec.Gateways = append(spec.Gateways, g)
	}
	return spec
}

// addProviders changes the cluster names in spec to the form PROVIDER/NAME.
func addProviders(spec intent.Spec) {
	switch spec := spec.(type) {
	case *v1.ProjectSpec:
		for i, cluster := range spec.Clusters {
			spec.Clusters[i] = withProvider(cluster)
		}
	case *v1.RoleBindingSpec:
		spec.Cluster = withProvider(spec.Cluster)
	case *v1.RouteSpec:
		for i, split := range spec.Split {
			spec.Split[i].Cluster = withProvider(split.Cluster)
		}
	case *v1.ServiceSpec:
		if !spec.HasLocality() {
			return
		}
		weights := spec.TrafficPolicy.Locality.Weights
		for name, weight := range maps.Clone(weights) {
			if _, isListed := weights[withProvider(name)]; !isListed { // validation rejects a cluster that is listed under both names
				weights[withProvider(name)] = weight
				delete(weights, name)
			}
		}
	}
}

// withProvider returns name as PROVIDER/NAME if it is a valid cluster name, and otherwise unchanged.
func withProvider(name string) string {
	if names, fault := clusterNameScope.split(name); fault == "" {
		return names[0] + "/" + names[1]
	}
	return name
}
