package plan

import (
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/snapshot/internal/sorted"
)

// openPorts returns the openPorts of a service, in order. It leaves out the ports of other services of
// the pods: only their own authorization opens them.
func openPorts(p *service, svc *intent.Object, out *report) []string {
	var ports []string
	for _, port := range svc.ServiceSpec().OpenPorts {
		ports = append(ports, strconv.Itoa(port))
	}
	if ports = sorted.Unique(ports); len(ports) == 0 {
		return nil
	}
	for _, other := range p.podServices() {
		if theirs := CommonPorts(ports, other); len(theirs) > 0 {
			out.problem(svc.Path, "openPorts has no effect on ports %s of the pods, which belong to %s", strings.Join(theirs, ", "), other.Path)
			ports = without(ports, theirs)
		}
	}
	return ports
}

// allOpenPorts returns the ports that any service of the pods leaves open, in order.
func allOpenPorts(p *service) []string {
	var ports []string
	for _, in := range p.podServices() {
		ports = append(ports, openPorts(p, in, nil)...)
	}
	return sorted.Unique(ports)
}

// openPortPolicies let everybody call the open ports of a service. Pods without an ALLOW policy get
// none, because the first one closes all other ports.
func openPortPolicies(p *service, ports []string) []Policy {
	if len(ports) == 0 || !p.spec.HasSidecar() || p.inRootNamespace() || !hasRestrictedPods(p) {
		return nil
	}
	return []Policy{{Kind: OpenPortPolicy, Owner: p.intent.Path, Action: intent.Allow, Rules: []AccessRule{{Callers{IsEverybody: true}, portScopes(ports)}}}}
}

// openPortRules let every pod of the cluster connect to the open ports of pods without a sidecar.
func openPortRules(p *service) []NetworkRule {
	var ports []intent.ServicePort
	for _, port := range allOpenPorts(p) {
		number, _ := strconv.Atoi(port) // written by openPorts
		ports = append(ports, intent.ServicePort{Port: number, Protocol: "TCP"})
	}
	if len(ports) == 0 {
		return nil
	}
	return []NetworkRule{{Peers: []Peer{{}}, Ports: ports}}
}
