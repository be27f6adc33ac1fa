package health

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// describePods names the pods of a workload in a message.
func describePods(w intent.Workload) string { return w.Selector + " in namespace " + w.Namespace }

// all reports whether list is not empty and matches returns true for every element.
func all[T any](list []T, matches func(T) bool) bool {
	return len(list) > 0 && !slices.ContainsFunc(list, func(element T) bool { return !matches(element) })
}

// unreadyLevel returns the level of the finding about a workload without a ready pod.
func unreadyLevel(f *intent.WorkloadFacts) response.Level {
	if f.IsStarting {
		return response.LevelProgressing
	}
	return response.LevelError
}

// checkWorkload checks the pods of a service or a client. For a service, it also checks the Kubernetes Service.
// f is nil if the agent has not reported on the workload.
func (e *checks) checkWorkload(w *workload, f *intent.WorkloadFacts, plane v1.DataPlane) {
	if w.hasNoCalls {
		e.checkAccounts(w, cmp.Or(f, &intent.WorkloadFacts{}).Pods)
		return
	}
	if f == nil {
		e.addUnreported(w)
		return
	}

	isService := w.Service != ""
	isDown := !f.IsStarting && !f.HasWorkloadEntry
	hasOtherPods := f.Service != nil && f.Service.HasOtherPods
	switch {
	case hasOtherPods: // the other pods may serve the calls
	case f.HasWorkloadEntry && len(f.Pods) == 0 && f.StalledController == "":
		e.add(response.LevelInfo, checkNoPods, w, "",
			"No pod has the label %s. A WorkloadEntry may answer the calls, but the agent can't check it.", describePods(w.Workload))
	case f.StalledController != "":
		fix := fmt.Sprintf("Read the events in `kubectl -n %s describe %s`. Pod Security, a quota or a webhook may be refusing the pods. For Pod Security, see `meshwright help tasks/platforms#run-sidecars-under-pod-security`.",
			w.Namespace, f.StalledController)
		e.add(unreadyLevel(f), checkPods, w, fix, "No pod has the label %s, because %s has not been able to create one.",
			describePods(w.Workload), f.StalledController).isTotal = isDown
	case len(f.Pods) == 0: // a CronJob between runs, or a Deployment that is scaled to zero
		c := checkPods
		if isService {
			c = checkNoPods
		}
		e.add(response.LevelInfo, c, w, "If the app should be running, check its labels and its placement.",
			"No pod has the label %s.", describePods(w.Workload)).isTotal = true
	case isService && !f.HasReadyPod:
		e.add(unreadyLevel(f), checkPods, w, "Check the pods' events and logs.", "No pod with the label %s is ready.",
			describePods(w.Workload)).isTotal = isDown
	}

	if w.isInMesh {
		e.checkInjection(w, f.Pods, plane)
		e.checkIPv6Capture(w, f.Pods)
		e.checkAccounts(w, f.Pods)
		e.checkProxies(w, f)
		e.checkAmbientProxies(w, f, plane)
	}
	if w.isInMesh && isService {
		e.checkForeignWaypoint(w, f)
		e.checkForeignPolicies(w, f)
		e.checkHBONE(w, f.Pods, plane)
		e.checkVersions(w, f)
	}
	if isService {
		e.checkService(w, f)
	}
}

// checkInjection checks that the pods of a workload are in the mesh, and that its next pods will be.
func (e *checks) checkInjection(w *workload, pods []intent.PodFacts, plane v1.DataPlane) {
	namespaces := e.facts.Kubernetes.Namespaces
	i := slices.IndexFunc(namespaces, func(n intent.NamespaceFacts) bool { return n.Name == w.Namespace })
	if i < 0 {
		return // the namespace doesn't exist, so there are no pods
	}
	if intent.SelectsGateway(w.Selector) {
		return // a gateway is its own proxy, in any data plane
	}

	// The revision label may name a revision tag, so accept any value.
	injectsByRevision := namespaces[i].Injection == "" && namespaces[i].Revision != ""
	injects := namespaces[i].Injection == "enabled" || injectsByRevision
	hasWrongPlane := slices.ContainsFunc(pods, func(p intent.PodFacts) bool {
		return p.DataPlane == "" || (plane != v1.Mixed && p.DataPlane != plane)
	})
	isOutside := all(pods, func(p intent.PodFacts) bool { return p.DataPlane == "" })
	needsLabel := len(pods) == 0 || slices.ContainsFunc(pods, func(p intent.PodFacts) bool { return !p.HasInjectionLabel })

	switch {
	case hasWrongPlane && plane == v1.Ambient:
		e.add(response.LevelError, checkInjection, w,
			"Set the label istio.io/dataplane-mode=ambient and remove any sidecar, or correct dataPlane.",
			"Pods with the label %s are not in ambient mode, so the generated policies don't work for them.",
			describePods(w.Workload)).isTotal = isOutside
	case hasWrongPlane:
		fix := "Restart the pods, and check that none of their labels disables injection."
		if !injects {
			fix = e.injectionFix(w.Namespace) + " Then restart the pods."
		}
		e.add(response.LevelError, checkInjection, w, fix,
			"Pods with the label %s have no sidecar, so they don't enforce policies and can't reach other clusters.",
			describePods(w.Workload)).isTotal = isOutside
	case plane == v1.Sidecar && !injects && needsLabel:
		e.add(response.LevelWarning, checkInjection, w, e.injectionFix(w.Namespace),
			"Namespace %s is not labeled for sidecar injection, so new pods will not have a sidecar.",
			w.Namespace)
	}
	lacksCapture := func(p intent.PodFacts) bool { return p.DataPlane == v1.Sidecar && !p.DNSCapture }
	isOff := slices.ContainsFunc(e.facts.Meshes, func(m intent.MeshFacts) bool { return !m.DNSCapture }) // reported by a separate finding
	if w.Service == "" && !isOff && slices.ContainsFunc(pods, lacksCapture) {
		e.add(response.LevelError, checkDNSCapture, w, "Restart the pods: a sidecar reads the setting only when its pod is created.",
			"Pods with the label %s run without DNS capture, so they can't resolve global names.", describePods(w.Workload))
	}
}

// checkHBONE looks for a service's sidecars that started before ambient mode was installed. ztunnel sends
// plaintext to such sidecars.
func (e *checks) checkHBONE(w *workload, pods []intent.PodFacts, plane v1.DataPlane) {
	lacksHBONE := func(p intent.PodFacts) bool { return p.DataPlane == v1.Sidecar && !p.AcceptsHBONE }
	if plane == v1.Ambient || !slices.ContainsFunc(pods, lacksHBONE) || !e.hasAmbientPods() {
		return
	}
	hasAmbientClient := slices.ContainsFunc(e.apps, func(a placedApp) bool {
		return a.dataPlane.HasZtunnel() && a.called[serviceKey{w.Namespace, w.Service}] != ""
	})
	f := e.add(errorIf(hasAmbientClient), checkHBONE, w,
		"Install Istio's ambient mode if it is missing, and then restart the pods with their sidecars.",
		"The sidecars of pods with the label %s don't accept HBONE, so ambient pods and waypoints can't call them with mutual TLS.",
		describePods(w.Workload))
	f.isTotal = w.isEnforced && all(pods, lacksHBONE)
}

func (e *checks) injectionFix(namespace string) string {
	label := "istio-injection=enabled"
	if revision := e.istio().Revision; revision != "" {
		label = "istio-injection- istio.io/rev=" + revision
	}
	return fmt.Sprintf("Run `kubectl label --overwrite namespace %s %s`.", namespace, label)
}

// checkAccounts compares the pods' service accounts with the service account in the intents.
func (e *checks) checkAccounts(w *workload, pods []intent.PodFacts) {
	i := slices.IndexFunc(pods, func(p intent.PodFacts) bool { return p.ServiceAccount != w.account })
	if w.account == "" || i < 0 {
		return
	}
	level := response.LevelError
	source := "the client's serviceAccount"
	effect := "their calls fail with 403"
	if w.Service != "" {
		level = errorIf(e.pods.hasRemoteCallers)
		source = "the app's serviceAccount in its group"
		effect = "callers in other clusters refuse to connect to them"
	}
	if w.hasNoCalls {
		level = response.LevelWarning
		source = "the app's serviceAccount in its group"
		effect = "they have the permissions of the wrong service account"
	}
	f := e.add(level, checkServiceAccount, w, "Set serviceAccountName in the pods, or correct "+source+".",
		"Pods with the label %s run as service account %s, but the intent specifies %s, so %s.",
		describePods(w.Workload), pods[i].ServiceAccount, w.account, effect)
	f.isTotal = all(pods, func(p intent.PodFacts) bool { return p.ServiceAccount != w.account })
}

// checkService compares a Kubernetes Service with its intent.
func (e *checks) checkService(w *workload, f *intent.WorkloadFacts) {
	s := f.Service
	name := w.Namespace + "/" + w.Service
	if s == nil { // if there are no pods, the app may simply not be deployed yet
		e.add(errorIf(len(f.Pods) > 0), checkService, w, "Create the Service, or correct serviceName.",
			"Service %s does not exist.", name).isTotal = true
		if len(f.Pods) == 0 {
			e.undeployed = append(e.undeployed, w)
		}
		return
	}
	e.checkLabels(w, name, f)
	switch {
	case s.IsHeadless && !w.isHeadless && w.hasGlobalName:
		e.add(response.LevelError, checkService, w, "Set `headless: true` in the intent.",
			"Service %s is headless, but its intent doesn't say so, so calls to its global name hang.", name)
	case s.IsHeadless != w.isHeadless:
		e.add(response.LevelWarning, checkService, w, fmt.Sprintf("Set `headless: %t` in the intent.", s.IsHeadless),
			"Service %s and its intent disagree on whether it is headless, so calls to individual pods may fail.", name)
	}

	for _, want := range w.ports {
		first := len(e.findings)
		i := slices.IndexFunc(s.Ports, func(p intent.PortFacts) bool { return p.Port == want.Port })
		switch {
		case want.Protocol == "UDP": // Istio doesn't proxy UDP
		case i < 0:
			e.add(response.LevelError, checkService, w, "Add the port to the Service, or correct the intent.",
				"Service %s has no port %d.", name, want.Port).isTotal = true
		default:
			e.checkPort(w, name, want, s.Ports[i])
		}
		for _, found := range e.findings[first:] {
			found.port = want.Port
		}
	}
	if w.isInMesh {
		e.checkUnnamedPorts(w, name, s.Ports)
	}
	if w.isInMesh && (w.isEnforced || w.isStrict) {
		e.checkClosedPorts(w, name, s.Ports)
	}
}

// sidecarPorts are the ports on which a sidecar serves its own health and metrics. No policy applies to them.
var sidecarPorts = []int{15020, 15021, 15090}

// checkClosedPorts looks for the ports of a Service that no intent lists. Charts often have ports that nobody
// calls, so a closed port is an error only if openPorts shows that the user meant to open it.
func (e *checks) checkClosedPorts(w *workload, service string, ports []intent.PortFacts) {
	isTarget := func(number int) bool {
		return slices.ContainsFunc(ports, func(p intent.PortFacts) bool { return slices.Contains(p.TargetPorts, number) })
	}
	for _, p := range ports {
		for _, target := range p.TargetPorts {
			if target == 0 || p.BypassesProxy || slices.Contains(sidecarPorts, target) {
				continue
			}
			switch isClosed := !w.listsPort(w.Service, p.Port, target) && !e.isListedByOthers(w, p.Port, target); {
			case slices.Contains(w.openPorts, p.Port) && !isTarget(p.Port):
				fix := fmt.Sprintf("Replace %d with %d in openPorts.", p.Port, target)
				if !isClosed {
					fix = fmt.Sprintf("Remove %d from openPorts, unless the pods also listen on that port.", p.Port)
				}
				e.add(errorIf(isClosed), checkClosedPort, w, fix,
					"openPorts lists %d, but it takes pod ports, and port %d of Service %s targets pod port %d, so the entry doesn't open that port.",
					p.Port, p.Port, service, target).port = p.Port
			case isClosed:
				e.add(response.LevelWarning, checkClosedPort, w,
					fmt.Sprintf("If the port is in use, add it to the intent's ports, or add %d to openPorts to let anyone call it.",
						target),
					"Port %d of Service %s targets pod port %d, which no intent lists, so callers such as the API server or Prometheus are refused.",
					p.Port, service, target).port = p.Port
			}
		}
	}
}

// listsPort reports whether the workload's intent declares or opens a port of a Service, which has the given target.
func (w *workload) listsPort(service string, port, target int) bool {
	return slices.Contains(w.openPorts, target) ||
		slices.ContainsFunc(w.ports, func(p v1.ServicePort) bool {
			return p.PodPort() == target || (w.Service == service && p.Port == port)
		})
}

// isListedByOthers reports whether another service with the same pods lists a port of w's Service.
func (e *checks) isListedByOthers(w *workload, port, target int) bool {
	return slices.ContainsFunc(e.apps, func(a placedApp) bool {
		return slices.ContainsFunc(a.workloads, func(other *workload) bool {
			listsPort := other.Namespace == w.Namespace && other.listsPort(w.Service, port, target)
			return listsPort && intent.AreNestedLabels(w.Selector, other.Selector)
		})
	})
}

// checkLabels compares the pods that receive a service's calls with the pods that its policies select.
func (e *checks) checkLabels(w *workload, service string, f *intent.WorkloadFacts) {
	const correctSelector = "Correct the app's labels, or the Service's selector."
	switch s := f.Service; {
	case s.HasOtherPods:
		e.add(response.LevelError, checkLabels, w, correctSelector,
			"Service %s selects pods without the label %s, which the policies don't protect.",
			service, w.Selector)
	case s.MissesPods && s.HasUnselectedPods:
		e.add(response.LevelError, checkService, w, correctSelector, "Service %s selects none of the pods with the label %s.",
			service, w.Selector).isTotal = !f.HasWorkloadEntry
	case s.MissesPods: // such as a Service for a database's read replicas while only the primary exists
		e.add(response.LevelInfo, checkNoPods, w, "", "Service %s selects no pods.", service).isTotal = !f.HasWorkloadEntry
	case s.HasUnselectedPods: // this is normal for a blue-green deployment
		e.add(response.LevelWarning, checkLabels, w, "If those pods belong to another app, add a label that distinguishes the two apps.",
			"Some pods with the label %s are not selected by Service %s, but its policies still apply to them.", w.Selector, service)
	}

	for _, selector := range f.Service.Overlaps {
		found := e.add(response.LevelError, checkLabels, w, "Add a label to the other app that distinguishes the two apps.",
			"The pods of Service %s also match another app's label %s, so that app's clients can call them.", service, selector)
		for _, a := range e.apps {
			for _, other := range a.workloads {
				if other.Namespace == w.Namespace && other.Selector == selector && other.Service != "" {
					found.intents = slices.Concat(found.intents, other.intents)
				}
			}
		}
	}
}

func (e *checks) checkPort(w *workload, service string, want v1.ServicePort, got intent.PortFacts) {
	const correctTarget = "Set targetPort to the same port in the Service and in the intent."
	switch i := slices.IndexFunc(got.TargetPorts, func(port int) bool { return port != want.PodPort() }); {
	case i < 0:
	case got.TargetPorts[i] == 0:
		e.add(response.LevelError, checkTargetPort, w, "Name the port in the pods' containers.",
			"Port %d of Service %s targets a named port that its pods don't have.",
			want.Port, service)
	case want.TargetPort == 0:
		e.add(response.LevelWarning, checkTargetPort, w, correctTarget,
			"Port %d of Service %s targets pod port %d, but the intent has no targetPort, so a policy for that port refuses its callers.",
			want.Port, service, got.TargetPorts[i])
	default:
		e.add(response.LevelError, checkTargetPort, w, correctTarget,
			"Port %d of Service %s targets pod port %d, but the intent specifies %d, so policies use the wrong port.",
			want.Port, service, got.TargetPorts[i], want.TargetPort)
	}
	if !w.isInMesh {
		return
	}
	if got.BypassesProxy {
		e.add(response.LevelError, checkInjection, w,
			"Remove the port from the pods' traffic.sidecar.istio.io annotations, or list it in openPorts instead.",
			"Calls to port %d of Service %s bypass the sidecar, so no policy protects that port.", want.Port, service)
	}

	if w.isHeadless && w.isStrict && got.Protocol.IsHTTP() {
		e.add(response.LevelInfo, checkPodAddress, w,
			"If an app calls the pods by IP address, set appProtocol: tcp for the port, and protocol: TCP in the intent.",
			"Port %d of the headless Service %s is declared as %s, so sidecars use mutual TLS only for calls by name, and calls to a pod's IP address are refused.",
			want.Port, service, got.Protocol)
	}

	needsHTTP2 := want.Protocol == "GRPC" || want.Protocol == "HTTP2"
	isWrong := got.Protocol.IsHTTP() != want.Protocol.IsHTTP() || (needsHTTP2 && got.Protocol == "HTTP")
	if got.Protocol != "" && isWrong {
		fix := fmt.Sprintf("Name the port %s, or set its appProtocol. If the port really uses %s, set that protocol in the intent.",
			v1.PortName(want.Protocol, want.Port), got.Protocol)
		// A proxy that forwards TCP also forwards HTTP.
		e.add(errorIf(want.Protocol != "TCP"), checkPortName, w, fix,
			"Istio treats port %d of Service %s as %s, but the intent specifies %s.",
			want.Port, service, got.Protocol, want.Protocol)
	}
}

// checkUnnamedPorts adds one finding for all of a service's ports that declare no protocol.
func (e *checks) checkUnnamedPorts(w *workload, service string, ports []intent.PortFacts) {
	var numbers, names []string
	for _, want := range w.ports {
		isUnnamed := func(p intent.PortFacts) bool { return p.Port == want.Port && p.Protocol == "" }
		if want.Protocol != "UDP" && slices.ContainsFunc(ports, isUnnamed) {
			numbers = append(numbers, strconv.Itoa(want.Port))
			names = append(names, v1.PortName(want.Protocol, want.Port))
		}
	}
	if len(numbers) > 0 {
		e.add(response.LevelWarning, checkPortName, w, "Set appProtocol, or use these port names: "+strings.Join(names, ", ")+".",
			"Service %s declares no protocol for port %s, so Istio detects it automatically, which stalls server-first protocols.",
			service, strings.Join(numbers, ", "))
	}
}
