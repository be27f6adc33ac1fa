package health

import (
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// checkGateways checks the gateways that calls pass through.
func (e *checks) checkGateways() {
	if len(e.callers.clusters) > 0 && e.record.Gateway(v1.EastWest) == nil {
		e.add(response.LevelError, checkGateway, nil, "Add an east-west gateway to the cluster record, and install it.",
			"Other clusters call this cluster, but its cluster record has no east-west gateway.").intents = e.callers.intents
	}
	for _, g := range e.gateways {
		if f := workloadFacts(e.facts, g.Workload); f == nil {
			e.addUnreported(g)
		} else {
			e.checkGateway(g, f)
			e.checkGatewayAccount(g, f.Pods)
			e.checkProxies(g, f)
			e.checkForeignPolicies(g, f)
		}
	}
}

// gatewayPorts returns the ports at which callers reach a gateway.
func gatewayPorts(g *v1.Gateway) []int {
	ports := []int{g.Ports.HTTPS}
	switch g.Role {
	case v1.EastWest:
		ports = []int{g.Ports.TLS}
	case v1.Ingress:
		ports = append(ports, g.Ports.HTTP)
		for _, m := range g.TCPPorts {
			ports = append(ports, m.Port)
		}
	}
	return ports
}

// gatewayFix says how to make a gateway agree with the cluster record. A Helm release would compete with istiod for a gateway that
// istiod deploys.
func (e *checks) gatewayFix(g *v1.Gateway) string {
	name := g.Selector[v1.GatewayNameLabel]
	if deployed := e.findDeployed(g); deployed != nil && deployed.Name != name {
		return fmt.Sprintf("istiod deploys this gateway, so set its selector to `%s: %s` in the cluster record.",
			v1.GatewayNameLabel, deployed.Name)
	}
	if g.IsDeployedByIstiod() {
		return "Check the listeners and the status of Gateway " + g.Namespace + "/" + name + ", or correct the cluster record."
	}
	return "Install the gateway with the output of `meshwright cluster values " +
		e.cluster.ShortClusterName() + " --gateway " + g.Name + "`, or correct the cluster record."
}

// findDeployed returns the gateway that istiod has deployed behind the Service of g, or nil.
func (e *checks) findDeployed(g *v1.Gateway) *intent.GatewayFacts {
	all := e.facts.Kubernetes.Gateways
	if i := slices.IndexFunc(all, func(d intent.GatewayFacts) bool { return d.Namespace == g.Namespace && d.Service == g.Name }); i >= 0 {
		return &all[i]
	}
	return nil
}

func (e *checks) checkGatewayAccount(w *workload, pods []intent.PodFacts) {
	want := w.gateway.ServiceAccount
	if i := slices.IndexFunc(pods, func(p intent.PodFacts) bool { return p.ServiceAccount != want }); want != "" && i >= 0 {
		e.add(response.LevelError, checkServiceAccount, w, "Correct the gateway's serviceAccount in the cluster record.",
			"Gateway %s/%s runs as service account %s, but the cluster record specifies %s, so its calls fail with 403.",
			w.Namespace, w.Service, pods[i].ServiceAccount, want)
	}
}

func (e *checks) checkGateway(w *workload, f *intent.WorkloadFacts) {
	g := w.gateway
	name := g.Namespace + "/" + g.Name
	install := e.gatewayFix(g)
	switch {
	case !f.HasReadyPod:
		fix := install
		if isInstalled := len(f.Pods) > 0 || f.StalledController != ""; isInstalled {
			fix = "Check the events and the logs of the gateway's pods, and the events of their controller."
		}
		e.add(unreadyLevel(f), checkGateway, w, fix, "Gateway %s has no ready pod with the label %s, so calls through it fail.",
			name, f.Workload.Selector)
		return
	case g.Role != v1.Egress && slices.ContainsFunc(f.Pods, func(p intent.PodFacts) bool { return p.UsesHostNetwork }):
		return // callers reach the pods without the Service
	case f.Service == nil:
		e.add(response.LevelError, checkGateway, w, install, "Gateway %s has no Service, so calls through it fail.", name)
		return
	case f.Service.MissesPods:
		e.add(response.LevelError, checkGateway, w, install, "The Service of gateway %s selects none of the pods with the label %s.",
			name, f.Workload.Selector)
	}

	hasDefaultPort := slices.ContainsFunc(f.Service.Ports, func(p intent.PortFacts) bool { return p.Port == plan.DefaultTLSPort })
	usesNodePort := false
	for _, port := range gatewayPorts(g) {
		i := slices.IndexFunc(f.Service.Ports, func(p intent.PortFacts) bool { return p.Port == port || p.NodePort == port })
		// An east-west gateway also listens on the default port, to which a router may forward the recorded port.
		if i < 0 && g.Role == v1.EastWest && hasDefaultPort {
			e.add(response.LevelWarning, checkGateway, w, install,
				"The Service of gateway %s has no port %d, so calls fail unless that port is forwarded to port %d.",
				name, port, plan.DefaultTLSPort).isGuess = true
		} else if i < 0 { // an ingress gateway may need only some of its ports
			e.add(errorIf(g.Role != v1.Ingress), checkGateway, w, install,
				"The Service of gateway %s has no port %d, so calls to that port fail.",
				name, port)
		}
		usesNodePort = usesNodePort || (i >= 0 && f.Service.Ports[i].NodePort == port)
	}
	if g.Role != v1.Egress {
		e.checkAddresses(w, f.Service, usesNodePort)
	}
}

// checkAddresses compares the addresses of a gateway's Service with the IP addresses in the cluster record. They
// may differ because of NAT or a tunnel, so the callers' probes have the last word: see [checks.checkReachability].
func (e *checks) checkAddresses(w *workload, s *intent.ServiceFacts, usesNodePort bool) {
	const correctRecord = "Set the gateway's address in the cluster record."
	g := w.gateway
	name := w.Namespace + "/" + w.Service
	actual := slices.Concat(s.Addresses, s.NodeAddresses)
	others := slices.DeleteFunc(slices.Clone(g.Addresses), func(a string) bool {
		return net.ParseIP(a) == nil || slices.Contains(actual, a)
	})
	switch {
	case len(g.Addresses) == 0 && g.Role == v1.EastWest:
		e.add(response.LevelError, checkGatewayAddress, w, correctRecord,
			"The cluster record has no address for gateway %s, so other clusters can't call it.",
			name)
	case len(actual) == 0 && usesNodePort:
	case len(actual) == 0:
		e.add(response.LevelError, checkGatewayAddress, w, "Assign the Service a load balancer or an external IP, or use a node port.",
			"The Service of gateway %s has no external address, so calls from outside the cluster fail.", name).isGuess = true
	case len(others) > 0 && len(s.NodeAddresses) < intent.MaxFactValues: // a full list may omit the node
		e.add(response.LevelWarning, checkGatewayAddress, w, correctRecord,
			"Gateway %s has the address %s, but the cluster record specifies %s, so calls fail unless NAT forwards them to the gateway.",
			name, strings.Join(actual, ", "), strings.Join(others, ", ")).isGuess = true
	}
}
