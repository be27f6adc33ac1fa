package plan

import (
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
)

// Policies match pod ports, and the app's own Service determines which pod port each service port maps to.
// Without a targetPort, that mapping is unknown. In that case, an ALLOW rule uses the port number from the
// intent, so that it never opens a port that the user did not specify. A DENY rule covers every port that could
// be meant.

// hasNoTargetPort reports whether the pod port that port maps to is unknown.
func hasNoTargetPort(port v1.ServicePort) bool { return port.TargetPort == 0 }

// HasKnownPodPorts reports whether all of a service's pod ports are known. This is always true for a headless
// service, whose callers connect to the pods directly.
func HasKnownPodPorts(spec *v1.ServiceSpec) bool {
	return spec.Headless || !slices.ContainsFunc(spec.AllPorts(), hasNoTargetPort)
}

// splitPorts separates the service ports that map to one of podPorts from the others.
func splitPorts(ports []v1.ServicePort, podPorts []string) (matching, others []v1.ServicePort) {
	for _, port := range ports {
		if slices.Contains(podPorts, strconv.Itoa(port.PodPort())) {
			matching = append(matching, port)
		} else {
			others = append(others, port)
		}
	}
	return matching, others
}

// denyOperations returns the operations for a DENY rule on podPorts. If any of those ports is unknown, the rule
// applies to all ports except those known to be different.
func denyOperations(service *v1.ServiceSpec, methods, paths, podPorts []string) []Operation {
	denied, others := splitPorts(service.AllPorts(), podPorts)
	if !slices.ContainsFunc(denied, hasNoTargetPort) {
		return operations(methods, paths, podPorts, nil)
	}
	return operations(methods, paths, nil, TargetPorts(slices.DeleteFunc(others, hasNoTargetPort)))
}

// sparedTCPPorts returns the TCP ports to exclude from a DENY rule for all HTTP ports. A TCP port without a
// targetPort is not excluded if an HTTP port is also unknown, because its number could be that HTTP port's pod
// port.
func sparedTCPPorts(service *v1.ServiceSpec) []string {
	tcp, http := splitPorts(service.AllPorts(), tcpPorts(service))
	if slices.ContainsFunc(http, hasNoTargetPort) {
		tcp = slices.DeleteFunc(tcp, hasNoTargetPort)
	}
	return TargetPorts(tcp)
}

// gatewayOperations returns the operations for a rule that allows ingress gateways to call podPorts. A gateway
// calls only the ports that it exposes. So if those ports are unknown and all other ports are known, the rule
// allows every port except the other ports.
func gatewayOperations(p *service, podPorts []string) []Operation {
	exposed, others := splitPorts(p.Ports, podPorts)
	for _, in := range p.overlapping {
		ports := in.ServiceSpec().AllPorts()
		if intent.IsSameService(p.intent, in) {
			_, ports = splitPorts(ports, podPorts)
		}
		others = append(others, ports...)
	}
	if !slices.ContainsFunc(exposed, hasNoTargetPort) || slices.ContainsFunc(others, hasNoTargetPort) {
		return operations(nil, nil, podPorts, nil)
	}
	return operations(nil, nil, nil, without(TargetPorts(others), podPorts))
}

// nonWaypointOperations returns the operations of the DENY rule for callers that bypass a waypoint. If any of
// the service's pod ports is unknown, the rule applies to all ports except other services' ports and the open
// ports.
func nonWaypointOperations(p *service) []Operation {
	if !slices.ContainsFunc(p.Ports, hasNoTargetPort) {
		return operations(nil, nil, p.Pods.Ports, nil)
	}
	return operations(nil, nil, nil, sorted.Unique(slices.Concat(p.Pods.ForeignPorts, allOpenPorts(p))))
}

// OverdeniedPorts returns the service ports on which a DENY rule refuses calls only because a
// targetPort is missing.
func OverdeniedPorts(service *v1.ServiceSpec, rule *v1.ClientRuleSpec) []string {
	named := intent.WorkloadPorts(service, rule)
	meant := append(named.HTTP, named.TCP...)
	if len(meant) == 0 {
		if methods, paths := intent.HTTPLimits(rule); len(methods)+len(paths) == 0 && !rule.NeedsHTTP() {
			return nil
		}
		meant = without(TargetPorts(service.AllPorts()), tcpPorts(service))
	}
	denied, others := splitPorts(service.AllPorts(), meant)
	if !slices.ContainsFunc(denied, hasNoTargetPort) {
		return nil
	}
	return PortsWithoutTarget(others)
}

// PortsWithoutTarget returns the sorted numbers of the ports that have no targetPort.
func PortsWithoutTarget(ports []v1.ServicePort) []string {
	var out []string
	for _, port := range ports {
		if hasNoTargetPort(port) {
			out = append(out, strconv.Itoa(port.Port))
		}
	}
	return sorted.Unique(out)
}
