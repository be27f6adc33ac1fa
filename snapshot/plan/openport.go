package plan

import (
	"strconv"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/sorted"
)

// openPorts returns the service's openPorts, sorted. It omits ports that belong to other services with the same
// pods, because only those services' own authorization can open them.
func openPorts(p *service, svc *intent.Object, out *report) []string {
	var ports []string
	for _, port := range svc.ServiceSpec().OpenPorts {
		ports = append(ports, strconv.Itoa(port))
	}
	ports = sorted.Unique(ports)
	if len(ports) == 0 {
		return nil
	}
	for _, other := range p.podServices() {
		if theirs := CommonPorts(ports, other); len(theirs) > 0 {
			out.problem(warning.OpenPortIgnored, svc.Path, "openPorts has no effect on pod %s, which %s declares",
				NamePorts(theirs), other.Path)
			ports = without(ports, theirs)
		}
	}
	return ports
}

// allOpenPorts returns the sorted ports that are left open by any service that selects the pods.
func allOpenPorts(p *service) []string {
	var ports []string
	for _, in := range p.podServices() {
		ports = append(ports, openPorts(p, in, nil)...)
	}
	return sorted.Unique(ports)
}

// openPortPolicies returns a policy that allows all callers on the service's open ports. It returns none if the
// pods have no other ALLOW policy, because the first ALLOW policy would close all other ports.
func openPortPolicies(p *service, ports []string) []Policy {
	canHavePolicies := p.spec.HasSidecar() && !p.inRootNamespace()
	if len(ports) == 0 || !canHavePolicies || !hasRestrictedPods(p) {
		return nil
	}
	return []Policy{
		{
			Kind:   OpenPortPolicy,
			Owner:  p.intent.Path,
			Action: v1.Allow,
			Rules:  []AccessRule{{Callers{IsEverybody: true}, portScopes(ports)}},
		},
	}
}

// openPortRules returns the rules that let every pod in the cluster connect to the open ports of pods without a
// sidecar.
func openPortRules(p *service) []NetworkRule {
	var ports []v1.ServicePort
	for _, port := range allOpenPorts(p) {
		number, _ := strconv.Atoi(port) // formatted by openPorts
		ports = append(ports, v1.ServicePort{Port: number, Protocol: "TCP"})
	}
	if len(ports) == 0 {
		return nil
	}
	return []NetworkRule{{Peers: []Peer{{}}, Ports: ports}}
}
