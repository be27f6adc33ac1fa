package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// checkExposedServices checks that the ingress gateways have the ports, the certificates and the callers' addresses that
// services need.
func (e *checks) checkExposedServices() {
	gateways := filter(e.gateways, func(g *workload) bool { return g.gateway.Role == v1.Ingress })
	if len(gateways) == 0 {
		return
	}
	st := e.state.ForCluster(e.cluster)
	for _, a := range e.apps {
		for _, w := range a.workloads {
			if w.Service == "" {
				continue
			}
			service := st.Get(w.intents[0][0])
			e.checkCallerAddresses(st, w, service, gateways)
			exposures, _ := service.ServiceSpec().Exposures()
			for _, exposure := range exposures {
				e.checkIngressPort(w, exposure, gateways)
				if exposure.IsTerminated() {
					for _, host := range st.ExternalHosts(service) {
						e.checkIngressCertificate(st, w, service, host)
					}
				}
			}
		}
	}
}

// checkCallerAddresses finds the gateways behind which a service's cidrs are compared with the address of a node.
func (e *checks) checkCallerAddresses(st *state.State, w *workload, service *intent.Object, gateways []*workload) {
	const fix = "Set externalTrafficPolicy to Local in the gateway's Service, or use the PROXY protocol: see `meshwright help tasks/expose#preserve-the-real-client-ip-address`."
	for _, g := range gateways {
		f := workloadFacts(e.facts, g.Workload)
		if f != nil && f.Service != nil && f.Service.HidesCallers && dependsOnCallerAddress(st, service) {
			e.add(response.LevelError, checkCallerAddress, w, fix,
				"The Service of gateway %s/%s has externalTrafficPolicy Cluster, so the cidrs of Service %s/%s are compared with a node's address instead of the caller's.",
				g.Namespace, g.Service, w.Namespace, w.Service).detail = g.Namespace + "/" + g.Service
		}
	}
}

// dependsOnCallerAddress reports whether a service treats some outside callers differently from others, according to their addresses.
func dependsOnCallerAddress(st *state.State, service *intent.Object) bool {
	isExposed := func(o *intent.Object) bool { return o.ServiceSpec().IsExposed() }
	if !topology.RestrictsAddresses(st, service) || !slices.ContainsFunc(topology.IntentsOfService(st, service), isExposed) {
		return false
	}
	for _, client := range topology.ClientsWithCIDRs(st, service.Path) {
		for _, cidr := range client.ClientSpec().CIDRs {
			if !strings.HasSuffix(cidr, "/0") {
				return true
			}
		}
	}
	return false
}

// checkIngressPort only warns if another gateway has the port.
func (e *checks) checkIngressPort(w *workload, exposure v1.Exposure, gateways []*workload) {
	lacking := filter(gateways, func(g *workload) bool { return lacksPort(workloadFacts(e.facts, g.Workload), g.gateway, exposure) })
	for _, g := range lacking {
		port := exposure.GatewayPorts(g.gateway)[0]
		e.add(errorIf(len(lacking) == len(gateways)), checkIngress, w, fmt.Sprintf("Add port %d to the gateway's Service.", port),
			"The Service of gateway %s/%s has no port %d, so calls from outside the mesh can't reach Service %s/%s there.",
			g.Namespace, g.Service, port, w.Namespace, w.Service).port = port
	}
}

// lacksPort reports whether a gateway's facts, which may be nil, prove that callers can't reach an exposed port.
func lacksPort(f *intent.WorkloadFacts, g *v1.Gateway, exposure v1.Exposure) bool {
	if f == nil || f.Service == nil || len(f.Service.Ports) >= intent.MaxFactValues { // a full list may omit the port
		return false
	}
	bypassesService := slices.ContainsFunc(f.Pods, func(p intent.PodFacts) bool { return p.UsesHostNetwork })
	hasPort := slices.ContainsFunc(f.Service.Ports, func(p intent.PortFacts) bool {
		numbers := []int{p.Port, p.NodePort}
		if exposure.IngressPort != v1.IngressServicePort { // the cluster record may name a pod port
			numbers = append(numbers, p.TargetPorts...)
		}
		return slices.ContainsFunc(exposure.GatewayPorts(g), func(port int) bool { return slices.Contains(numbers, port) })
	})
	return !bypassesService && !hasPort
}

// checkIngressCertificate relies on failed calls, because the agent may not read Secrets.
func (e *checks) checkIngressCertificate(st *state.State, w *workload, service *intent.Object, host string) {
	var namespace string
	for i := range e.calls {
		c := &e.calls[i]
		if c.isAtIngress && c.Reason == intent.FailureNoCertificate && c.IsPersistent && e.servesHost(st, host, c.Host) {
			c.intended = append(c.intended, failedCall{FailedCallFacts: c.FailedCallFacts, isAtIngress: true, service: service.Path})
			namespace = cmp.Or(namespace, c.Reporter.Namespace)
		}
	}
	if namespace == "" {
		return
	}
	fix := "Check that the agent or the installer has created the Secret in namespace " + namespace + "."
	switch c := service.ServiceSpec().Certificates(); {
	case c.RequireClientCertificate:
		fix = fmt.Sprintf("Create the TLS Secret %s, and the Secret %s with the clients' CA as ca.crt, in the gateway's namespace, %s.",
			c.CredentialName, v1.ClientCASecret(c.CredentialName), namespace)
	case c.CredentialName != "":
		fix = "Create the TLS Secret " + c.CredentialName + " in the gateway's namespace, " + namespace + "."
	}
	e.add(response.LevelError, checkIngress, w, fix,
		"The ingress gateway has no certificate for %s, so it resets all connections to that host.", host)
}

// servesHost is like coversHost, but a wildcard yields to a service that has the called host itself on this cluster.
func (e *checks) servesHost(st *state.State, exposed, called string) bool {
	runsHere := func(o *intent.Object) bool { return slices.Contains(topology.ServerClusters(st, o), e.cluster) }
	isTaken := exposed != called && slices.ContainsFunc(slices.Collect(topology.ServicesWithExternalHost(st, called)), runsHere)
	return coversHost(exposed, called) && !isTaken
}

// coversHost reports whether an exposed host, which may start with a wildcard, includes the host of a call.
func coversHost(exposed, called string) bool {
	return called != "" && intent.MatchesHost(called, exposed)
}
