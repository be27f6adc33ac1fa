package generate

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/kubernetes"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// findIngressGateways finds how callers on this cluster reach a service without a mesh.
// Where the service runs, they call it directly. On other clusters, they call the
// ingress gateways of the clusters where it runs, on the service's own ports. We
// don't generate the route from there to the service, so a problem says what the
// operator has to do.
func (p *servicePlan) findIngressGateways(servers []intent.Path, out *output) {
	if p.serves || len(p.callers) == 0 {
		return
	}
	if p.findNameConflict(out); p.nameConflict != "" {
		return
	}
	for _, path := range servers {
		g := p.remoteGateway(path, intent.Ingress, out)
		if g == nil {
			continue
		}
		s := servingCluster{path: path, addresses: p.dialableAddresses(path, g, out)}
		s.addresses = slices.DeleteFunc(s.addresses, func(a string) bool {
			addr, err := netip.ParseAddr(a)
			refused := err == nil && (addr.IsLoopback() || addr.IsLinkLocalUnicast())
			if refused {
				out.problem(p.inbound.Path, "address %s of cluster %s's ingress gateway is left out: Kubernetes takes no loopback or link-local address into an EndpointSlice", a, path.ClusterName())
			}
			return refused
		})
		if len(s.addresses) > 0 {
			p.servers = append(p.servers, s)
		}
	}
	p.keepOneAddressKind(out)
	for _, s := range p.servers {
		out.problem(p.inbound.Path, "without a mesh, the route into cluster %s is not generated: forward what arrives there at %s on %s to service %s/%s", s.path.ClusterName(), strings.Join(s.addresses, " and "), describePorts(p.ports), p.namespace, p.spec.ServiceName)
	}
	if len(p.servers) > 0 && p.spec.Headless {
		out.problem(p.inbound.Path, "clients can't call a particular instance on another cluster: the service's name leads to any of them")
	}
}

// keepOneAddressKind drops the serving clusters that don't fit into one Kubernetes Service, which can
// have either IP addresses or one host name.
func (p *servicePlan) keepOneAddressKind(out *output) {
	keep := slices.IndexFunc(p.servers, func(s servingCluster) bool { return !s.hasHostName() })
	if keep < 0 {
		keep = 0
	}
	var kept []servingCluster
	for i, s := range p.servers {
		if i == keep || !s.hasHostName() {
			kept = append(kept, s)
			continue
		}
		out.problem(p.inbound.Path, "cluster %s is left out: one Kubernetes Service can't stand for the host name of its ingress gateway and the addresses of others too: give that gateway IP addresses", s.path.ClusterName())
	}
	p.servers = kept
}

// hasHostName reports whether a serving cluster has a host name instead of IP addresses.
func (s *servingCluster) hasHostName() bool {
	_, err := netip.ParseAddr(s.addresses[0])
	return err != nil
}

// describePorts lists ports for a message.
func describePorts(ports []intent.ServicePort) string {
	words := make([]string, len(ports))
	for i, port := range ports {
		words[i] = fmt.Sprintf("%d/%s", port.Port, transportProtocol(port))
	}
	return strings.Join(words, ", ")
}

// addServices adds the Kubernetes Service of a service without a mesh. Where the service
// runs, it selects the pods, and equals the app's own Service as far as possible, so
// that applying it over that one changes nothing. On other clusters it leads to the
// ingress gateways: to IP addresses by [addEndpointSlices], or to a host name by
// ExternalName.
func addServices(p *servicePlan, out *output) {
	var spec corev1.ServiceSpec
	switch {
	case p.serves:
		key, value := intent.SplitLabel(p.spec.AppLabel)
		spec.Selector = map[string]string{key: value}
		spec.Ports = kubernetesPorts(p.ports)
		if p.spec.Headless {
			spec.ClusterIP = corev1.ClusterIPNone
		}
		if p.ipFamilies.isStated && p.ipFamilies.v4 && p.ipFamilies.v6 {
			spec.IPFamilyPolicy = new(corev1.IPFamilyPolicyPreferDualStack)
		}
	case len(p.servers) == 0:
		return
	case p.servers[0].hasHostName():
		spec.Type = corev1.ServiceTypeExternalName
		spec.ExternalName = p.servers[0].addresses[0]
		spec.Ports = kubernetesPorts(p.ports)
	default:
		spec.Ports = kubernetesPorts(p.ports)
		for i := range spec.Ports { // EndpointSlices have the ports of the endpoints
			spec.Ports[i].TargetPort = intstr.FromInt32(spec.Ports[i].Port)
		}
		p.setIPFamilies(&spec)
	}
	r := p.newConfig(resource.Service, p.namespace, p.inbound.Path, roleMain, kubernetes.NewSpec(&corev1.Service{Spec: spec}), p.callingClients()...)
	r.Name = p.spec.ServiceName
	out.configs = append(out.configs, r)
}

// setIPFamilies sets the IP families of a Service on a dual-stack cluster to those
// of its endpoints. Other clusters have only one family.
func (p *servicePlan) setIPFamilies(spec *corev1.ServiceSpec) {
	if !p.ipFamilies.v4 || !p.ipFamilies.v6 {
		return
	}
	spec.IPFamilyPolicy = new(corev1.IPFamilyPolicySingleStack)
	if addresses := p.serverAddresses(true); len(addresses) > 0 {
		spec.IPFamilies = append(spec.IPFamilies, corev1.IPv4Protocol)
	}
	if addresses := p.serverAddresses(false); len(addresses) > 0 {
		spec.IPFamilies = append(spec.IPFamilies, corev1.IPv6Protocol)
	}
	if len(spec.IPFamilies) > 1 {
		spec.IPFamilyPolicy = new(corev1.IPFamilyPolicyPreferDualStack)
	}
}

// callingClients returns the clients on this cluster that need a Service there,
// because the service does not run on it.
func (p *servicePlan) callingClients() []intent.Path {
	var out []intent.Path
	for _, c := range p.callers {
		if !p.serves {
			out = append(out, c.clients...)
		}
	}
	return out
}

func kubernetesPorts(ports []intent.ServicePort) []corev1.ServicePort {
	var out []corev1.ServicePort
	for _, port := range ports {
		out = append(out, corev1.ServicePort{
			Name: port.Name, Protocol: transportProtocol(port), Port: int32(port.Port),
			TargetPort: intstr.FromInt32(int32(targetPort(port))),
		})
	}
	return out
}

// transportProtocol returns the transport protocol of a port.
func transportProtocol(p intent.ServicePort) corev1.Protocol {
	if p.Protocol == "UDP" {
		return corev1.ProtocolUDP
	}
	return corev1.ProtocolTCP
}

// addEndpointSlices adds the endpoints of a Service without pods, on a cluster that has
// clients but not the service: the ingress gateways of the clusters where it runs.
// Kubernetes requires a slice for each IP family.
func addEndpointSlices(p *servicePlan, out *output) {
	if p.serves || len(p.servers) == 0 || p.servers[0].hasHostName() {
		return
	}
	var ports []discoveryv1.EndpointPort
	for _, port := range p.ports {
		ports = append(ports, discoveryv1.EndpointPort{Name: new(port.Name), Protocol: new(transportProtocol(port)), Port: new(int32(port.Port))})
	}
	for _, family := range []struct {
		v4   bool
		kind discoveryv1.AddressType
		role objectRole
	}{{true, discoveryv1.AddressTypeIPv4, roleIPv4}, {false, discoveryv1.AddressTypeIPv6, roleIPv6}} {
		slice := &discoveryv1.EndpointSlice{AddressType: family.kind, Ports: ports}
		for _, address := range p.serverAddresses(family.v4) {
			slice.Endpoints = append(slice.Endpoints, discoveryv1.Endpoint{
				Addresses:  []string{address},
				Conditions: discoveryv1.EndpointConditions{Ready: new(true)},
			})
		}
		if len(slice.Endpoints) == 0 {
			continue
		}
		r := p.newConfig(resource.EndpointSlice, p.namespace, p.inbound.Path, family.role, kubernetes.NewSpec(slice), p.callingClients()...)
		r.Labels = labelsFor(map[string]string{
			discoveryv1.LabelServiceName: p.spec.ServiceName,
			discoveryv1.LabelManagedBy:   managedBy,
		})
		out.configs = append(out.configs, r)
	}
}

// serverAddresses lists the addresses of all serving clusters that have one IP family, each
// once.
func (p *servicePlan) serverAddresses(v4 bool) []string {
	var out []string
	for _, s := range p.servers {
		for _, a := range s.addresses {
			if addr, err := netip.ParseAddr(a); err == nil && isIPv4(addr) == v4 {
				out = append(out, addr.Unmap().String())
			}
		}
	}
	return sortedUnique(out)
}
