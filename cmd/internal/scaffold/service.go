package scaffold

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/server/agent/facts"
)

// service is the content of a Service document.
type service struct {
	source     *kubernetesService
	ports      []v1.ServicePort // an unknown protocol or target port is empty
	isHeadless bool
	open       []int // the pod ports that must stay open to every caller

	// These are the callers that the manifests name, and the callers that the audit shows. Both may contain duplicates.
	declared, audited []client
	todos, findings   comments
}

func newService(source *kubernetesService, workloads []*workload) *service {
	s := &service{source: source, isHeadless: source.Spec.ClusterIP == corev1.ClusterIPNone}
	hasNodePorts := source.Spec.Type == corev1.ServiceTypeNodePort || source.Spec.Type == corev1.ServiceTypeLoadBalancer
	if hasNodePorts || len(source.Spec.ExternalIPs) > 0 {
		s.todos.add("This Service is exposed outside the cluster. Before you turn off audit mode, allow the external callers' addresses with cidrs and plaintext: true.")
	}

	var unused []v1.ServicePort
	for _, p := range source.Spec.Ports {
		if !isTCP(p) {
			s.todos.add("Port %d/%s bypasses the sidecars, so only a NetworkPolicy can protect it.", p.Port, p.Protocol)
			continue
		}
		port := v1.ServicePort{Port: int(p.Port), TargetPort: resolveTargetPort(p, workloads), Protocol: declaredProtocol(p)}
		switch {
		case port.TargetPort != 0:
		case len(namedPorts(p.TargetPort.StrVal, workloads)) == 0:
			unused = append(unused, port)
			continue
		default:
			s.todos.add("Port %d has no targetPort, because the container port %q differs between the pods.", p.Port, p.TargetPort.StrVal)
		}
		s.ports = append(s.ports, port)
	}

	// Charts often list the port of an optional container. Such a port has no endpoints, so it would never be healthy.
	if len(s.ports) == 0 {
		s.ports = unused
		s.todos.add("No pod has the container ports that this Service names. Set each targetPort.")
	} else {
		for _, port := range unused {
			s.todos.add("Port %d was left out, because no pod has the container port that it names. If a container is injected for it, add the port.",
				port.Port)
		}
	}
	return s
}

func isTCP(p corev1.ServicePort) bool { return p.Protocol == "" || p.Protocol == corev1.ProtocolTCP }

// declaredProtocol returns the application protocol of a TCP port, or "".
func declaredProtocol(p corev1.ServicePort) v1.Protocol {
	appProtocol := ""
	if p.AppProtocol != nil {
		appProtocol = *p.AppProtocol
	}
	if protocol := facts.PortProtocol(p.Name, appProtocol); protocol != "UDP" {
		return protocol
	}
	return ""
}

// resolveTargetPort returns the pods' port number for p. It returns 0 if a named port is missing or has
// different numbers in different pods.
func resolveTargetPort(p corev1.ServicePort, workloads []*workload) int {
	if p.TargetPort.StrVal == "" {
		return int(cmp.Or(p.TargetPort.IntVal, p.Port))
	}
	if numbers := namedPorts(p.TargetPort.StrVal, workloads); len(numbers) == 1 {
		return numbers[0]
	}
	return 0
}

// namedPorts returns the distinct numbers of the container ports with a name.
func namedPorts(name string, workloads []*workload) (numbers []int) {
	for _, w := range workloads {
		for _, port := range w.containerPorts() {
			if port.Name == name && !slices.Contains(numbers, int(port.ContainerPort)) {
				numbers = append(numbers, int(port.ContainerPort))
			}
		}
	}
	return numbers
}

func (s *service) spec(a *app, isClosed bool) (spec v1.ServiceDocumentSpec) {
	spec.Headless = s.isHeadless
	spec.Authorization = v1.AuthorizeAudit
	if isClosed {
		spec.Authorization = v1.AuthorizeClients
	}

	ports := slices.DeleteFunc(slices.Clone(s.ports), func(p v1.ServicePort) bool { return slices.Contains(s.open, p.PodPort()) })
	if len(ports) > 0 {
		setPorts(&spec, ports)
		spec.OpenPorts = slices.Compact(slices.Sorted(slices.Values(s.open)))
	} else { // a document must list a port, and openPorts can't repeat it
		setPorts(&spec, s.ports)
		spec.Authorization = v1.AuthorizeOpen
		spec.Management = &v1.Management{TLSType: v1.TLSNone}
	}
	if a.name != s.source.Name {
		spec.App = a.name
	}
	if a.allowsPeers {
		spec.Peers = v1.PeersAllow
	}
	for _, c := range uniqueClients(slices.Concat(s.declared, s.audited)) {
		spec.Clients = append(spec.Clients, c.entry())
	}
	return spec
}

// findPort returns the port of s with the given number, or nil.
func (s *service) findPort(number int) *v1.ServicePort {
	if i := slices.IndexFunc(s.ports, func(p v1.ServicePort) bool { return p.Port == number }); i >= 0 {
		return &s.ports[i]
	}
	return nil
}
