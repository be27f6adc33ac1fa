package plan

import (
	"slices"
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
)

// Policies match the ports of pods, and the app's own Service decides to which of them its ports lead.
// Without a targetPort that is unknown. A rule that admits callers then has the number that the intent
// gives, so it opens no port that nobody named. A rule that refuses calls covers each port that may be meant.

// hasNoTargetPort reports whether it is unknown to which port of the pods a port leads.
func hasNoTargetPort(port intent.ServicePort) bool { return port.TargetPort == 0 }

// HasKnownPodPorts reports whether it is certain to which ports of its pods a service leads. Callers of a headless
// service connect to the pods directly.
func HasKnownPodPorts(spec *intent.ServiceSpec) bool {
	return spec.Headless || !slices.ContainsFunc(spec.AllPorts(), hasNoTargetPort)
}

// splitPorts separates the ports of a service that lead to some ports of its pods from the others.
func splitPorts(ports []intent.ServicePort, podPorts []string) (matching, others []intent.ServicePort) {
	for _, port := range ports {
		if slices.Contains(podPorts, strconv.Itoa(port.PodPort())) {
			matching = append(matching, port)
		} else {
			others = append(others, port)
		}
	}
	return matching, others
}

// denyOperations returns the operations of a DENY rule for some ports of a service's pods. If one of
// them is unknown, the rule spares only the ports that are known to be others.
func denyOperations(service *intent.ServiceSpec, methods, paths, podPorts []string) []Operation {
	denied, others := splitPorts(service.AllPorts(), podPorts)
	if !slices.ContainsFunc(denied, hasNoTargetPort) {
		return operations(methods, paths, podPorts, nil)
	}
	return operations(methods, paths, nil, TargetPorts(slices.DeleteFunc(others, hasNoTargetPort)))
}

// sparedTCPPorts returns the ports that a DENY rule for all HTTP ports leaves out. The number of a TCP
// port without a targetPort may be that of an unknown HTTP port.
func sparedTCPPorts(service *intent.ServiceSpec) []string {
	tcp, http := splitPorts(service.AllPorts(), tcpPorts(service))
	if slices.ContainsFunc(http, hasNoTargetPort) {
		tcp = slices.DeleteFunc(tcp, hasNoTargetPort)
	}
	return TargetPorts(tcp)
}

// gatewayOperations returns the operations of a rule that admits ingress gateways to some ports of the
// pods. A gateway calls only the ports that it exposes. So if these are unknown and all other ports
// are known, the rule has the others as its exceptions.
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

// nonWaypointOperations returns the operations of the DENY rule for callers that go around a waypoint. If
// a port of the service is unknown, it spares only the ports of other service intents and the open ones.
func nonWaypointOperations(p *service) []Operation {
	if !slices.ContainsFunc(p.Ports, hasNoTargetPort) {
		return operations(nil, nil, p.Pods.Ports, nil)
	}
	return operations(nil, nil, nil, sorted.Unique(slices.Concat(p.Pods.ForeignPorts, allOpenPorts(p))))
}

// OverdeniedPorts returns the ports of a service on which a DENY access point refuses calls only because
// a targetPort is missing.
func OverdeniedPorts(service *intent.ServiceSpec, ap *intent.AccessPointSpec) []string {
	named := WorkloadPorts(service, ap)
	meant := append(named.HTTP, named.TCP...)
	if len(meant) == 0 {
		if methods, paths := HTTPLimits(ap); len(methods)+len(paths) == 0 && !ap.NeedsHTTP() {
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

// PortsWithoutTarget returns the numbers of those ports of a service that have no targetPort, in order.
func PortsWithoutTarget(ports []intent.ServicePort) []string {
	var out []string
	for _, port := range ports {
		if hasNoTargetPort(port) {
			out = append(out, strconv.Itoa(port.Port))
		}
	}
	return sorted.Unique(out)
}
