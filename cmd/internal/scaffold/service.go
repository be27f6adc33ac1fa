package scaffold

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/server/agent/facts"
)

// service is the content of a Service document.
type service struct {
	app        *app
	source     *kubernetesService
	ports      []v1.ServicePort // an unknown protocol or target port is empty
	isHeadless bool
	open       []int // the pod ports that must stay open to every caller

	joinsEnforcedApp bool // the service is new, and an existing document already makes its pods refuse all other calls

	// These are the callers that the manifests name, and the callers that the audit shows. Both may contain duplicates.
	declared, audited []client
	granted           []grant // from the policies of a restricted app

	notes, todos, findings comments
	commonTodos            []commonTodo // the output says each kind once, for all services
}

// A commonTodo is a TODO that many objects cause, such as each VirtualService.
type commonTodo struct{ heading, object string }

func (s *service) addCommonTodo(heading, object string) {
	s.commonTodos = append(s.commonTodos, commonTodo{heading, object + " (for " + s.source.Name + ")"})
}

func newService(a *app, source *kubernetesService, workloads []*workload) *service {
	s := &service{app: a, source: source, isHeadless: source.Spec.ClusterIP == corev1.ClusterIPNone}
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
		port.AnyTargetPort = port.TargetPort == 0
		switch {
		case !port.AnyTargetPort:
		case len(namedPorts(p.TargetPort.StrVal, workloads)) == 0:
			unused = append(unused, port)
			continue
		default:
			s.todos.add("Port %d has targetPort: any, because the container port %q differs between the pods. Clients may then call all of the pods' ports.",
				p.Port, p.TargetPort.StrVal)
		}
		s.ports = append(s.ports, port)
	}

	// Charts often list the port of an optional container. Such a port has no endpoints, so it would never be healthy.
	if len(s.ports) == 0 {
		s.ports = unused
		s.todos.add("No pod has the container ports that this Service names. Replace each targetPort: any with a number.")
	} else {
		for _, port := range unused {
			s.todos.add("Port %d was left out, because no pod has the container port that it names. If a container is injected for it, add the port.",
				port.Port)
		}
	}
	return s
}

// isRestricted reports whether the pods already refuse some calls, so that a route or a webhook is no reason to admit a caller.
func (s *service) isRestricted() bool { return s.app.isRestricted() || s.joinsEnforcedApp }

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

// withUnnamedFirst returns a copy of ports without the first port's name, so that a single port can use the shorthand.
func withUnnamedFirst(ports []v1.ServicePort) []v1.ServicePort {
	ports = slices.Clone(ports)
	ports[0].Name = ""
	return ports
}

// spec returns the spec of a new document in namespace, with the given authorization mode.
// A service that has only open ports is always open.
func (s *service) spec(mode, namespace string) (spec v1.ServiceDocumentSpec) {
	spec.Headless = s.isHeadless
	spec.Authorization = mode
	spec.CallsBetweenReplicas = s.app.peers
	for _, kept := range s.app.kept {
		if entry := kept.version.For(namespace); !slices.Contains(spec.KeptPolicies, entry) {
			spec.KeptPolicies = append(spec.KeptPolicies, entry)
		}
	}

	ports := slices.DeleteFunc(slices.Clone(s.ports), func(p v1.ServicePort) bool { return slices.Contains(s.open, p.PodPort()) })
	if len(ports) > 0 {
		spec.SetPorts(withUnnamedFirst(ports))
		spec.OpenPorts = slices.Compact(slices.Sorted(slices.Values(s.open)))
	} else { // a document must list a port, and openPorts can't repeat it
		spec.SetPorts(withUnnamedFirst(s.ports))
		spec.Authorization = v1.AuthorizeOpen
		spec.TLSMode = v1.TLSDisable
	}
	if s.app.name != s.source.Name {
		spec.App = s.app.name
	}
	for _, c := range s.clients() {
		entry := c.entry()
		entry.Allow = uniteGrants(s.granted, c)
		spec.Clients = append(spec.Clients, entry)
		if slices.ContainsFunc(entry.Allow, limitsRequests) {
			stateProtocols(&spec)
		}
	}
	return spec
}

// limitsRequests reports whether a converted rule names methods or paths.
func limitsRequests(r v1.Rule) bool { return r.Call != "" || len(r.Methods)+len(r.Paths) > 0 }

// stateProtocols writes the default protocol into the ports that declare none, as a document with HTTP rules must.
func stateProtocols(spec *v1.ServiceDocumentSpec) {
	ports := portsOf(spec)
	for i := range ports {
		ports[i].Protocol = cmp.Or(ports[i].Protocol, "TCP")
	}
	spec.SetPorts(ports)
}

// clients returns the clients of a new document, in name order.
func (s *service) clients() (clients []client) {
	switch {
	case !s.app.isRestricted():
		clients = slices.Concat(s.declared, s.audited)
	case !s.app.hasDocument: // otherwise the user may have revoked the policies' callers
		for _, g := range s.granted {
			clients = append(clients, g.client)
		}
	}
	return uniqueClients(clients)
}

// explainPolicies adds the comments for a service of a restricted app: where its clients come from, and what enforcing them changes.
func (s *service) explainPolicies(mode string) {
	if mode == v1.AuthorizeAudit && len(s.app.services) > 1 {
		var names []string
		for _, other := range s.app.services {
			names = append(names, other.source.Name)
		}
		s.todos.add("End the audit of the services %s in one write. They share their pods, so enforcing one lets anyone call the ports of those that are still audited.",
			enumerate(names))
	}
	s.notes.add("Enforcing refuses plaintext calls, even those that a policy allows. Clients reach only the ports that are listed here.")
	if s.app.hasDocument {
		return
	}

	for _, p := range s.app.policies {
		var names comments
		for _, g := range s.granted {
			if g.policy == p {
				names.add("%s", g.name())
			}
		}
		if len(names) > 0 {
			s.notes.add("These clients come from %s: %s.", p, enumerate(names.sorted()))
		}
	}

	hasPath := func(r v1.Rule) bool { return len(r.Paths) > 0 || (r.Call != "" && !strings.HasSuffix(r.Call, " *")) }
	for _, g := range s.granted {
		if slices.ContainsFunc(g.allow, hasPath) {
			s.notes.add("Enforcing rules with paths makes the port refuse all paths with an encoded slash (%%2F).")
		}
		if g.isOfAnyTrustDomain {
			s.notes.addToList("These clients match only this cluster's trust domain, so their callers in other clusters lose their access",
				g.name())
		}
	}
}

// numberInRule returns the number by which a client's rule refers to p. That is the pod port, unless the rule would take
// that number for another port of the service.
func (s *service) numberInRule(p v1.ServicePort) int {
	if s.findPort(p.TargetPort) != nil {
		return p.Port
	}
	return p.TargetPort
}

// findPort returns the port of s with the given number, or nil.
func (s *service) findPort(number int) *v1.ServicePort {
	if i := slices.IndexFunc(s.ports, func(p v1.ServicePort) bool { return p.Port == number }); i >= 0 {
		return &s.ports[i]
	}
	return nil
}
