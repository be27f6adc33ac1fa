package document

import (
	"maps"
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
)

const (
	clustersSchema = `{"type": "array", "description": "Selects clusters by name, or by provider and EMCO label.", "items": {"description": "PROVIDER/NAME, or just NAME for the default provider (edge).", "anyOf": [
		{"type": "string"},
		{"type": "object", "required": ["clusterProvider", "clusterLabel"], "additionalProperties": false, "description": "All clusters of a provider that have one of EMCO's labels.", "properties": {
			"clusterProvider": {"type": "string", "description": "The name of the provider whose clusters are selected, such as edge."},
			"clusterLabel": {"type": "string", "description": "The EMCO label that the selected clusters must have. An EMCO label is a name without a value."}}}]}}`
	selectorSchema = `{"type": "object", "minProperties": 1, "additionalProperties": {"type": "string"}, "description": "Selects the clusters that have all of these labels."}`
)

// expandSelector converts cluster names into cluster references, and plain labels into a label selector.
func (d *decoder) expandSelector(at string, fields map[string]any) {
	clusters := listOf(fields["clusters"])
	for i, cluster := range clusters {
		if mapOf(cluster)["clusterLabel"] != nil {
			continue
		}
		names, fault := clusterNameScope.split(cluster)
		if mapOf(cluster) != nil {
			fault = "must have the form " + clusterNameScope.syntax
		}
		if fault != "" {
			d.refuse(at+"/clusters/"+strconv.Itoa(i), "%s", fault)
			continue
		}
		clusters[i] = map[string]any{"clusterProvider": names[0], "cluster": names[1]}
	}
	if labels, isPresent := fields["selector"]; isPresent {
		if mapOf(mapOf(labels)["matchLabels"]) != nil {
			d.refuse(at+"/selector/matchLabels", "is not needed: write the labels directly, as in selector: {tier: shop}")
		}
		fields["selector"] = map[string]any{"matchLabels": labels}
	}
}

// shortenSelector is the inverse of expandSelector.
func shortenSelector(fields map[string]any) {
	clusters := listOf(fields["clusters"])
	for i, cluster := range clusters {
		if ref := mapOf(cluster); ref["clusterLabel"] == nil {
			clusters[i] = clusterNameScope.join(textOf(ref["clusterProvider"]), textOf(ref["cluster"]))
		}
	}
	if selector := mapOf(fields["selector"]); selector != nil {
		fields["selector"] = selector["matchLabels"]
	}
}

// expandIstioResource moves the clusters and selector shorthands under the REST field spec.clusters.
func expandIstioResource(d *draft) {
	selector := map[string]any{}
	for _, name := range []string{"clusters", "selector"} {
		if value, isPresent := take(d.Spec, name); isPresent {
			selector[name] = value
		}
	}
	d.expandSelector(d.at, selector)
	d.Spec["clusters"] = selector
	d.sources["/spec/clusters"], d.sources["/spec/clusters/selector/matchLabels"] = d.at, d.at+"/selector"
}

func shortenIstioResource(_ intent.Path, spec map[string]any) {
	selector, _ := take(spec, "clusters")
	shortenSelector(mapOf(selector))
	for name, value := range mapOf(selector) {
		spec[name] = value
	}
}

// shortenGateways removes the gateway fields that have their default values.
func shortenGateways(_ intent.Path, spec map[string]any) {
	for _, item := range listOf(spec["gateways"]) {
		gateway := mapOf(item)
		bare := &intent.ClusterSpec{Gateways: []intent.Gateway{{Name: textOf(gateway["name"]), Role: intent.GatewayRole(textOf(gateway["role"]))}}}
		defaults := mapOf(listOf(serverDefaults(bare)["gateways"])[0])
		delete(defaults, "name")
		delete(defaults, "role")
		dropEqual(gateway, defaults)
		dropEqual(mapOf(gateway["ports"]), mapOf(defaults["ports"]))
	}
}

// withProvider returns value as PROVIDER/NAME if it is a valid cluster name. Any other value is returned
// unchanged.
func withProvider(value any) any {
	if names, fault := clusterNameScope.split(value); fault == "" {
		return names[0] + "/" + names[1]
	}
	return value
}

func expandClusterField(fields map[string]any) {
	if cluster, isPresent := fields["cluster"]; isPresent {
		fields["cluster"] = withProvider(cluster)
	}
}

func expandService(d *draft) {
	weights := mapOf(mapOf(mapOf(d.Spec["trafficPolicy"])["locality"])["weights"])
	for _, name := range slices.Collect(maps.Keys(weights)) {
		if full := textOf(withProvider(name)); weights[full] == nil { // the hub rejects a cluster that is listed under both names
			weights[full], _ = take(weights, name)
		}
	}
}

func expandRoute(d *draft) {
	for _, entry := range listOf(d.Spec["split"]) {
		expandClusterField(mapOf(entry))
	}
}

func expandProject(d *draft) {
	clusters := listOf(d.Spec["clusters"])
	for i, cluster := range clusters {
		clusters[i] = withProvider(cluster)
	}
}
