package generate

import (
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// addEndpointSlices adds the endpoints of a selectorless Service on a cluster that runs clients but not the
// service itself. The endpoints are the ingress gateways of the clusters that run the service. Kubernetes
// requires a separate slice for each IP family.
func addEndpointSlices(s *plan.Service, out output) {
	if s.IsLocal || len(s.Endpoints) == 0 || s.Endpoints[0].HasHostName() {
		return
	}
	var ports []discoveryv1.EndpointPort
	for _, port := range s.Ports {
		ports = append(ports, discoveryv1.EndpointPort{
			Name:     new(port.Name),
			Protocol: new(corev1.Protocol(plan.TransportProtocol(port))),
			Port:     new(int32(port.Port)),
		})
	}
	for _, family := range []struct {
		isIPv4 bool
		kind   discoveryv1.AddressType
		role   naming.Role
	}{{true, discoveryv1.AddressTypeIPv4, roleIPv4}, {false, discoveryv1.AddressTypeIPv6, roleIPv6}} {
		slice := &discoveryv1.EndpointSlice{AddressType: family.kind, Ports: ports}
		for _, address := range serverAddresses(s, family.isIPv4) {
			slice.Endpoints = append(slice.Endpoints, discoveryv1.Endpoint{
				Addresses:  []string{address},
				Conditions: discoveryv1.EndpointConditions{Ready: new(true)},
			})
		}
		if len(slice.Endpoints) == 0 {
			continue
		}
		r := out.add(resource.EndpointSlice, s.Namespace, family.role, kubernetes.NewSpec(slice), callingClients(s)...)
		r.Labels = labelsFor(map[string]string{
			discoveryv1.LabelServiceName: s.Name,
			discoveryv1.LabelManagedBy:   resource.ManagedBy,
		})
	}
}

// serverAddresses returns the distinct IPv4 addresses of all endpoints, or the IPv6 addresses if v4 is false.
func serverAddresses(s *plan.Service, v4 bool) []string {
	var out []string
	for _, e := range s.Endpoints {
		for _, a := range e.Addresses {
			if addr, err := netip.ParseAddr(a); err == nil && addr.Unmap().Is4() == v4 {
				out = append(out, addr.Unmap().String())
			}
		}
	}
	return sorted.Unique(out)
}
