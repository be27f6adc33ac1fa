package doctor

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// checkGateways checks the gateways that calls pass.
func (e *checks) checkGateways() {
	if len(e.callers) > 0 && e.record.Gateway(intent.EastWest) == nil {
		e.add(response.LevelError, checkGateway, e.cluster, "Add it to the record, and install it.", "Other clusters call this one, and its record has no east-west gateway.")
	}
	for _, g := range e.gateways {
		if f := e.factsOf(gatewayWorkload(g)); f != nil {
			e.checkGateway(g, f)
		}
	}
}

func (e *checks) checkGateway(g *intent.Gateway, f *intent.WorkloadFacts) {
	name := g.Namespace + "/" + g.Name
	install := "Install the gateway with the output of `meshwright cluster values " + e.cluster.ClusterName() + " --gateway " + g.Name + "`, or correct the record."
	switch {
	case !f.HasReadyPod:
		e.add(response.LevelError, checkGateway, e.cluster, install, "Gateway %s has no ready pod with the label %s, so calls through it fail.", name, f.Workload.Selector)
		return
	case g.Role != intent.Egress && slices.ContainsFunc(f.Pods, func(p intent.PodFacts) bool { return p.UsesHostNetwork }):
		return // callers reach the pods without the Service
	case f.Service == nil:
		e.add(response.LevelError, checkGateway, e.cluster, install, "Gateway %s has no Service, so calls through it fail.", name)
		return
	case f.Service.MissesPods:
		e.add(response.LevelError, checkGateway, e.cluster, install, "The Service of gateway %s selects none of the pods with the label %s.", name, f.Workload.Selector)
	}
	ports := []int{g.Ports.HTTPS}
	switch g.Role {
	case intent.EastWest:
		ports = []int{g.Ports.TLS}
	case intent.Ingress:
		ports = append(ports, g.Ports.HTTP)
		for _, m := range g.TCPPorts {
			ports = append(ports, m.Port)
		}
	}
	usesNodePort := false
	for _, port := range ports {
		i := slices.IndexFunc(f.Service.Ports, func(p intent.PortFacts) bool { return p.Port == port || p.NodePort == port })
		if i < 0 { // an ingress gateway may need only some of its ports
			e.add(errorIf(g.Role != intent.Ingress), checkGateway, e.cluster, install, "The Service of gateway %s has no port %d, so calls to that port fail.", name, port)
		}
		usesNodePort = usesNodePort || i >= 0 && f.Service.Ports[i].NodePort == port
	}
	if g.Role != intent.Egress {
		e.checkAddresses(g, f.Service, usesNodePort)
	}
}

// checkAddresses compares the addresses of a gateway's Service with those of the record. An address
// that differs is only a warning, because NAT or a DNS name may lead from one to the other.
func (e *checks) checkAddresses(g *intent.Gateway, s *intent.ServiceFacts, usesNodePort bool) {
	name, actual := g.Namespace+"/"+g.Name, slices.Concat(s.Addresses, s.NodeAddresses)
	const correctRecord = "Write the gateway's address into the record."
	unknown := slices.DeleteFunc(slices.Clone(g.Addresses), func(a string) bool { return slices.Contains(actual, a) })
	switch {
	case len(g.Addresses) == 0 && g.Role == intent.EastWest:
		e.add(response.LevelError, checkGatewayAddress, e.cluster, correctRecord, "The record has no address for gateway %s, so other clusters can't call it.", name)
	case len(actual) == 0 && !usesNodePort:
		e.add(response.LevelError, checkGatewayAddress, e.cluster, "Give the Service a load balancer or an external IP, or use a node port.",
			"The Service of gateway %s has no external address, so calls from outside the cluster fail.", name)
	case len(actual) > 0 && len(unknown) > 0:
		e.add(response.LevelWarning, checkGatewayAddress, e.cluster, correctRecord, "Gateway %s has the address %s, and the record says %s, so calls fail unless NAT or DNS leads there.",
			name, strings.Join(actual, ", "), strings.Join(unknown, ", "))
	}
}
