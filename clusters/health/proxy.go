package health

import (
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// checkProxies checks that the proxies of a workload use istiod's configuration.
func (e *checks) checkProxies(w *workload, f *intent.WorkloadFacts) {
	isTooOld := func(release string) bool { return !canReport(release) }
	if i := slices.IndexFunc(f.ProxyReleases, isTooOld); i >= 0 && e.record.ReportsFailedCalls() {
		e.add(response.LevelWarning, checkRelease, w, "Upgrade Istio to 1.30 or later, and restart the pods.",
			"Proxies of the pods with the label %s run Istio %s, so they don't report failed calls.",
			describePods(w.Workload), f.ProxyReleases[i])
	}
	for _, p := range f.Proxies {
		pod := w.Namespace + "/" + p.Pod
		readLog := fmt.Sprintf("Check that the pod can reach port 15012 of istiod, and read `kubectl -n %s logs %s -c istio-proxy`.",
			w.Namespace, p.Pod)
		if all(f.Pods, func(p intent.PodFacts) bool { return p.DataPlane == v1.Ambient }) { // all projects share the ztunnel
			pod = p.Pod
			p.Message = "see the ztunnel's log."
			readLog = "Check that ztunnel's log."
		}
		switch p.State {
		case intent.ProxyPending:
			e.add(response.LevelProgressing, checkProxySync, w, "",
				"Proxies of the pods with the label %s have not acknowledged the latest change yet.",
				describePods(w.Workload))
		case intent.ProxyAbsent:
			e.add(response.LevelError, checkProxySync, w, readLog,
				"The proxy in pod %s is not connected to istiod, so it receives no updates.",
				pod)
		case intent.ProxyRejecting:
			e.add(response.LevelError, checkProxyRejection, w, "Correct or delete the object that causes the error.",
				"The proxy in pod %s rejects its configuration: %s", pod, p.Message)
		case intent.ProxyOldRoot:
			e.add(response.LevelError, checkProxyRoot, w, "Restart the pods that started before the root CA was replaced.",
				"Pod %s has a certificate from a previous root CA, so its connections with newer pods fail.", pod)
		default: // stale, or an unknown state
			e.add(response.LevelError, checkProxySync, w, readLog,
				"The proxy in pod %s is not acknowledging istiod's updates, so its configuration may be stale.",
				pod)
		}
	}
}

// checkForeignWaypoint reports a service behind a user's own waypoint, which the generated objects know nothing about.
func (e *checks) checkForeignWaypoint(w *workload, f *intent.WorkloadFacts) {
	hasAmbientPod := slices.ContainsFunc(f.Pods, func(p intent.PodFacts) bool { return p.DataPlane == v1.Ambient })
	if f.ForeignWaypoint != "" && (hasAmbientPod || e.hasAmbientPods()) { // sidecars ignore waypoints
		e.add(response.LevelError, checkForeignWaypoint, w,
			"Move the waypoint's policies into the clients' rules, and then remove the label istio.io/use-waypoint="+f.ForeignWaypoint+
				". To keep the waypoint instead, delete the Service document.",
			"Service %s/%s is labeled for waypoint %s, which Meshwright does not manage, so calls may bypass the waypoint's policies, and the pods may refuse its calls.",
			w.Namespace, w.Service, f.ForeignWaypoint)
	}
}

// checkAmbientProxies checks that the proxies that run outside a workload's pods are ready.
func (e *checks) checkAmbientProxies(w *workload, f *intent.WorkloadFacts, plane v1.DataPlane) {
	if f.Ztunnel == "" && f.Waypoint == "" {
		return
	}
	add := func(outage intent.Outage, c *check, fix, format string, args ...any) {
		switch outage {
		case "":
		case intent.OutageStarting:
			e.add(response.LevelProgressing, c, w, fix, format, args...)
		default:
			e.add(response.LevelError, c, w, fix, format, args...).isTotal = outage == intent.OutageTotal
		}
	}
	add(f.Ztunnel, checkZtunnel, "Check the ztunnel DaemonSet, and the events and logs of its pods.",
		"Pods with the label %s run on a Kubernetes node that has no ready ztunnel, so their calls fail.", describePods(w.Workload))
	if plane.HasZtunnel() { // sidecars bypass a waypoint
		add(f.Waypoint, checkWaypoint, fmt.Sprintf("Check the waypoint's Deployment and pods, which `kubectl -n %s get deployments,pods -l gateway.istio.io/managed` lists.",
			w.Namespace),
			"The waypoint of Service %s/%s has no ready pod, so calls from ambient pods fail.", w.Namespace, w.Service)
	}
}
