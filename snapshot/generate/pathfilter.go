package generate

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// passthroughChain is Istio's inbound filter chain for HTTP on ports that no Service targets.
const passthroughChain = "virtualInbound-catchall-http"

// addPathFilter adds the EnvoyFilter for a [plan.PathFilter]. Istio's own path normalization setting is not
// used, because it applies to the whole mesh.
//
// The name depends on the pods and ports, so a filter is replaced rather than modified. This lets the old
// filter remain for as long as the old policies do.
func addPathFilter(in *plan.ServerConfig, out output) {
	if in.PathFilter == nil {
		return
	}
	spec := &networking.EnvoyFilter{WorkloadSelector: &networking.WorkloadSelector{Labels: in.Pods.Labels}}
	otherChains := ""
	for _, text := range in.PathFilter.Ports {
		port, _ := strconv.Atoi(text) // the plan formatted it from an integer
		spec.ConfigPatches = append(spec.ConfigPatches, pathPatch(port, ""))
		otherChains = passthroughChain // a port has its own chain only while a Service selects the pod
	}
	spec.ConfigPatches = append(spec.ConfigPatches, pathPatch(0, otherChains))

	name := naming.Variant(out.name(rolePaths), fmt.Sprint(in.Pods.Labels, in.PathFilter.Ports))
	out.addNamed(resource.EnvoyFilter, in.Pods.Namespace, name, spec).Labels[resource.PolicyFilterLabel] = "true"
}

// pathPatch returns a patch for the inbound HTTP filter chains with the given port and chain name. Zero values
// match all chains.
func pathPatch(port int, chain string) *networking.EnvoyFilter_EnvoyConfigObjectPatch {
	patch := networkFilterPatch(networking.EnvoyFilter_SIDECAR_INBOUND, "http_connection_manager", "HttpConnectionManager", map[string]any{
		"normalize_path": true, "merge_slashes": true, "path_with_escaped_slashes_action": "REJECT_REQUEST",
	})
	listener := patch.Match.GetListener()
	listener.PortNumber = uint32(port)
	listener.FilterChain.Name = chain
	return patch
}

// FiltersPaths reports whether c is a generated path filter that covers the given pod port.
func FiltersPaths(c *resource.Config, port int) bool {
	if c.Labels[resource.PolicyFilterLabel] == "" {
		return false
	}
	spec, _ := c.Spec.(*networking.EnvoyFilter)
	return slices.ContainsFunc(spec.GetConfigPatches(), func(p *networking.EnvoyFilter_EnvoyConfigObjectPatch) bool {
		listener := p.Match.GetListener()
		return listener.FilterChain.Name == "" && cmp.Or(int(listener.PortNumber), port) == port
	})
}
