package scaffold

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters/facts"
)

// service is the content of a Service document.
type service struct {
	name       string
	ports      []v1.ServicePort // an unknown protocol or target port is empty
	isHeadless bool
	clients    []string // may contain duplicates
	todos      todos
}

func newService(source *corev1.Service, workloads []*workload) *service {
	s := &service{name: source.Name, isHeadless: source.Spec.ClusterIP == corev1.ClusterIPNone}
	hasNodePorts := source.Spec.Type == corev1.ServiceTypeNodePort || source.Spec.Type == corev1.ServiceTypeLoadBalancer
	if hasNodePorts || len(source.Spec.ExternalIPs) > 0 {
		s.todos.add("This Service is exposed outside the cluster. Allow the external callers' addresses with cidrs before you turn off audit mode.")
	}

	for _, p := range source.Spec.Ports {
		if !isTCP(p) {
			s.todos.add("Port %d/%s bypasses the sidecars, so only a NetworkPolicy can protect it.", p.Port, p.Protocol)
			continue
		}
		port := v1.ServicePort{Port: int(p.Port), TargetPort: resolveTargetPort(p, workloads), Protocol: declaredProtocol(p)}
		if port.TargetPort == 0 {
			s.todos.add("Port %d has no targetPort, because the container port %q is missing or differs between the pods.", p.Port, p.TargetPort.StrVal)
		}
		if port.Protocol == "" {
			s.todos.add("Port %d declares no protocol that Istio recognizes, so it is treated as TCP. Set protocol if it serves HTTP or gRPC.", p.Port)
		}
		s.ports = append(s.ports, port)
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
	var numbers []int
	for _, w := range workloads {
		for _, port := range w.containerPorts() {
			if port.Name == p.TargetPort.StrVal {
				numbers = append(numbers, int(port.ContainerPort))
			}
		}
	}
	if len(slices.Compact(numbers)) != 1 {
		return 0
	}
	return numbers[0]
}

func (s *service) spec(a *app) object {
	spec := portSpec(s.ports[0])
	var more []any
	for _, port := range s.ports[1:] {
		more = append(more, portSpec(port))
	}
	if len(more) > 0 {
		spec["ports"] = more
	}

	spec["authorization"] = v1.AuthorizeAudit
	if a.name != s.name {
		spec["app"] = a.name
	}
	if s.isHeadless {
		spec["headless"] = true
	}
	if a.allowsPeers {
		spec["peers"] = "allow"
	}
	if len(s.clients) > 0 {
		spec["clients"] = sequence(slices.Compact(slices.Sorted(slices.Values(s.clients))))
	}
	return spec
}

func portSpec(port v1.ServicePort) object {
	spec := object{"port": json.Number(strconv.Itoa(port.Port))}
	if port.TargetPort != 0 {
		spec["targetPort"] = json.Number(strconv.Itoa(port.TargetPort))
	}
	if port.Protocol != "" {
		spec["protocol"] = string(port.Protocol)
	}
	return spec
}
