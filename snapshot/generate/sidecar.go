package generate

import (
	"slices"
	"strings"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addSidecar adds a Sidecar that limits the proxy configuration in a group's namespace to the services that the
// namespace's apps may call on this cluster. It has no workloadSelector and does not set
// outboundTrafficPolicy, so it limits which hosts proxies are configured with, not which hosts they may call.
func addSidecar(g *plan.Group, out output) {
	hosts := slices.Clone(g.SidecarScope.Hosts)
	for _, raw := range g.SidecarScope.ServiceEntries {
		entry, violation := Decode(raw)
		if violation != nil {
			continue
		}
		for _, host := range entry.Spec.(*networking.ServiceEntry).Hosts {
			if !strings.Contains(host, ".") { // a Sidecar does not accept a short name
				out.problem(warning.SidecarScopeHidesHost, raw.Author,
					"sidecarScope prevents proxies in namespace %s from seeing host %q; use a fully qualified name such as %s.example",
					g.Namespace, host, host)
				continue
			}
			hosts = append(hosts, "./"+strings.ToLower(host))
		}
	}
	spec := &networking.Sidecar{Egress: []*networking.IstioEgressListener{{Hosts: sorted.Unique(hosts)}}}
	out.add(resource.Sidecar, g.Namespace, roleMain, spec, g.SidecarScope.Origins...)
}
