package doctor

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// describePods names the pods of a workload in a message.
func describePods(w intent.Workload) string { return w.Selector + " in namespace " + w.Namespace }

// checkWorkload checks the pods of a service or a client, and the Service of the former.
func (e *checks) checkWorkload(w workload, plane intent.DataPlane) {
	f := e.factsOf(w.Workload)
	if f == nil {
		return
	}
	isService := w.Service != ""
	switch {
	case len(f.Pods) == 0:
		e.add(errorIf(isService), checkPods, w.path, "Deploy the app, or correct its labels or its placement.", "No pod has the label %s.", describePods(w.Workload))
	case isService && !f.HasReadyPod:
		e.add(response.LevelError, checkPods, w.path, "Read the pods' events and logs.", "No pod with the label %s is ready.", describePods(w.Workload))
	}
	if w.isInMesh {
		e.checkProxies(w, f.Pods, plane)
		e.checkAccounts(w, f.Pods)
	}
	if isService {
		e.checkService(w, f.Service)
	}
}

// checkProxies checks that the pods of a workload are in the mesh, and that its next pods will be.
func (e *checks) checkProxies(w workload, pods []intent.PodFacts, plane intent.DataPlane) {
	namespaces := e.facts.Kubernetes.Namespaces
	i := slices.IndexFunc(namespaces, func(n intent.NamespaceFacts) bool { return n.Name == w.Namespace })
	if i < 0 {
		return // it has no pods either
	}
	// A revision's label may be a tag, so any value counts.
	injects := namespaces[i].Injection == "enabled" || namespaces[i].Injection == "" && namespaces[i].Revision != ""
	hasWrongPlane := slices.ContainsFunc(pods, func(p intent.PodFacts) bool {
		return p.DataPlane == "" || plane != intent.Mixed && p.DataPlane != plane
	})
	needsLabel := len(pods) == 0 || slices.ContainsFunc(pods, func(p intent.PodFacts) bool { return !p.HasInjectionLabel })
	switch {
	case hasWrongPlane && plane == intent.Ambient:
		e.add(response.LevelError, checkInjection, w.path, "Set the label istio.io/dataplane-mode=ambient and remove any sidecar, or correct dataPlane.",
			"Pods with the label %s are not in ambient mode, so the generated policies don't fit them.", describePods(w.Workload))
	case hasWrongPlane:
		fix := "Restart the pods, and check that no label of theirs turns injection off."
		if !injects {
			fix = e.injectionFix(w.Namespace) + " Then restart the pods."
		}
		e.add(response.LevelError, checkInjection, w.path, fix, "Pods with the label %s have no sidecar, so they enforce no policy and reach no other cluster.", describePods(w.Workload))
	case plane == intent.Sidecar && !injects && needsLabel:
		e.add(response.LevelWarning, checkInjection, w.path, e.injectionFix(w.Namespace), "Namespace %s has no label for sidecar injection, so its next pods get no sidecar.", w.Namespace)
	}
	lacksCapture := func(p intent.PodFacts) bool { return p.DataPlane == intent.Sidecar && !p.DNSCapture }
	isOff := slices.ContainsFunc(e.facts.Meshes, func(m intent.MeshFacts) bool { return !m.DNSCapture }) // that has its own finding
	if w.Service == "" && !isOff && slices.ContainsFunc(pods, lacksCapture) {
		e.add(response.LevelError, checkDNSCapture, w.path, "Restart the pods: a sidecar reads the setting only when its pod is created.",
			"Pods with the label %s run without DNS capture, so global names don't resolve there.", describePods(w.Workload))
	}
}

func (e *checks) injectionFix(namespace string) string {
	label := "istio-injection=enabled"
	if revision := e.istio().Revision; revision != "" {
		label = "istio-injection- istio.io/rev=" + revision
	}
	return fmt.Sprintf("Run `kubectl label --overwrite namespace %s %s`.", namespace, label)
}

// checkAccounts compares the service accounts of the pods with that of the intents.
func (e *checks) checkAccounts(w workload, pods []intent.PodFacts) {
	i := slices.IndexFunc(pods, func(p intent.PodFacts) bool { return p.ServiceAccount != w.account })
	if w.account == "" || i < 0 {
		return
	}
	level, source, effect := response.LevelError, "the client's serviceAccount", "their calls get 403"
	if w.Service != "" {
		level, source, effect = errorIf(len(e.callers) > 0), "the app's serviceAccount in its group", "callers on other clusters refuse them"
	}
	e.add(level, checkServiceAccount, w.path, "Set serviceAccountName in the pods, or correct "+source+".",
		"Pods with the label %s run as %s, and the intent says %s, so %s.", describePods(w.Workload), pods[i].ServiceAccount, w.account, effect)
}

// checkService compares a Kubernetes Service with its service.
func (e *checks) checkService(w workload, s *intent.ServiceFacts) {
	name := w.Namespace + "/" + w.Service
	const correctSelector = "Correct the Service's selector, or the app's labels."
	switch {
	case s == nil:
		e.add(response.LevelError, checkService, w.path, "Create it, or correct serviceName.", "Service %s does not exist.", name)
		return
	case s.MissesPods:
		e.add(response.LevelError, checkService, w.path, correctSelector, "Service %s selects none of the pods with the label %s.", name, w.Selector)
	case s.HasOtherPods:
		e.add(response.LevelError, checkService, w.path, correctSelector, "Service %s selects pods without the label %s, which the policies don't protect.", name, w.Selector)
	}
	for _, want := range w.ports {
		i := slices.IndexFunc(s.Ports, func(p intent.PortFacts) bool { return p.Port == want.Port })
		switch {
		case want.Protocol == "UDP": // no proxy carries it
		case i < 0:
			e.add(response.LevelError, checkService, w.path, "Add the port to the Service, or correct the intent.", "Service %s has no port %d.", name, want.Port)
		default:
			e.checkPort(w, name, want, s.Ports[i])
		}
	}
}

func (e *checks) checkPort(w workload, service string, want intent.ServicePort, got intent.PortFacts) {
	const correctTarget = "Set targetPort to the same port in the Service and in the intent."
	switch i := slices.IndexFunc(got.TargetPorts, func(port int) bool { return port != want.PodPort() }); {
	case i < 0:
	case got.TargetPorts[i] == 0:
		e.add(response.LevelError, checkTargetPort, w.path, "Name the port in the pods' containers.", "Port %d of Service %s leads to a port name that its pods don't have.", want.Port, service)
	case want.TargetPort == 0:
		e.add(response.LevelWarning, checkTargetPort, w.path, correctTarget,
			"Port %d of Service %s leads to port %d of the pods, and the intent has no targetPort, so a policy for that port refuses its callers.", want.Port, service, got.TargetPorts[i])
	default:
		e.add(response.LevelError, checkTargetPort, w.path, correctTarget,
			"Port %d of Service %s leads to port %d of the pods, and the intent says %d, so policies have the wrong port.", want.Port, service, got.TargetPorts[i], want.TargetPort)
	}
	if !w.isInMesh {
		return
	}
	needsHTTP2 := want.Protocol == "GRPC" || want.Protocol == "HTTP2"
	isWrong := got.Protocol.IsHTTP() != want.Protocol.IsHTTP() || needsHTTP2 && got.Protocol == "HTTP"
	if got.Protocol != "" && !isWrong {
		return
	}
	fix := "Name the port " + intent.PortName(want.Protocol, want.Port) + ", or set its appProtocol."
	if got.Protocol == "" {
		e.add(response.LevelWarning, checkPortName, w.path, fix,
			"Port %d of Service %s names no protocol, so Istio guesses it, which stalls protocols in which the server speaks first.", want.Port, service)
	} else {
		e.add(response.LevelError, checkPortName, w.path, fix+" If it does speak "+string(got.Protocol)+", set that protocol in the intent.", "Istio takes port %d of Service %s for %s, and the intent says %s.", want.Port, service, got.Protocol, want.Protocol)
	}
}
