package generate

import (
	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addZtunnelEntries makes the service's virtual address lead to other clusters. The entry has the
// Kubernetes name, because ztunnel asks their gateways for its host. The client's own mutual TLS goes
// through the gateway to the waypoint or the pod, so these see who calls.
func addZtunnelEntries(s *plan.Service, out output) {
	if len(s.Ambient.Callers) == 0 {
		return
	}
	spec := newServiceEntry(s, s.KubernetesHost)
	spec.ExportTo, spec.SubjectAltNames = exportToNone, spiffeIDs(s.Ambient.Identities)
	for i, e := range s.Ambient.Endpoints {
		spec.Endpoints = append(spec.Endpoints, &networking.WorkloadEntry{Address: ambient.RemoteAddress(i), Network: e.Network, Locality: e.Locality, Weight: uint32(e.Weight)})
		gateway := out.add(resource.KubernetesGateway, e.Gateway.Namespace, naming.Role(e.Network), ambient.RemoteGateway(e.Addresses, e.Port))
		gateway.Labels[ambient.NetworkLabel], gateway.Annotations[ambient.ServiceAccountAnnotation] = e.Network, e.Gateway.Name
	}
	for _, c := range s.Ambient.Callers {
		entry := out.add(resource.ServiceEntry, c.Namespace, roleZtunnel, spec, c.Clients...)
		entry.Labels[ambient.UseWaypointLabel] = ambient.NoWaypoint // it would hide the client's identity
		if s.Locality.Mode == "local-first" && len(spec.Endpoints) > 1 {
			entry.Annotations[ambient.TrafficDistributionAnnotation] = "PreferClose"
		}
	}
}
