package scaffold

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// app is a set of pods that share their policies and their identity.
type app struct {
	name, account string
	labels        labels.Set
	workloads     []*workload
	services      []*service
	statefulPods  int // the total replicas of the app's StatefulSets
	peers         string
	namespace     string // set only for a caller in another namespace
	hasDocument   bool   // the input has a document for one of its services

	// policies are the ALLOW policies that may select the pods. If there are any, only their rules give access to the app.
	policies []*policy
	kept     []keptPolicy // with any action
}

func (a *app) spec() v1.App {
	if a.namespace != "" && a.account != v1.AnyAccount { // its clients name the account, because the group's accounts are in its own namespace
		return v1.App{Labels: a.labels}
	}
	return v1.App{Labels: a.labels, ServiceAccount: a.account}
}

func (a *app) isRestricted() bool { return len(a.policies) > 0 }

// ports returns the ports of all of the app's services.
func (a *app) ports() (ports []v1.ServicePort) {
	for _, s := range a.services {
		ports = append(ports, s.ports...)
	}
	return ports
}

// uniqueName returns a valid name that resembles name, and is not taken.
func uniqueName(name string, isTaken func(string) bool) string {
	name = shorten(name, 60)
	unique := name
	for n := 2; isTaken(unique); n++ {
		unique = fmt.Sprintf("%s-%d", name, n)
	}
	return unique
}

func shorten(name string, length int) string {
	return strings.TrimRight(name[:min(len(name), length)], "-.")
}

// addApp adds an app for workloads that have the same service account. It adjusts name to be valid and unique.
func (g *group) addApp(name string, selector labels.Set, workloads ...*workload) {
	name = uniqueName(name, func(name string) bool { return g.apps[name] != nil })
	a := &app{name: name, account: workloads[0].account(), labels: selector, workloads: workloads}
	g.apps[a.name] = a

	for _, w := range workloads {
		w.app = a
		if w.kind == "StatefulSet" {
			a.statefulPods += max(1, w.Replicas)
		}
	}
}

// addServices adds the Services and their apps. Policies apply to pods, so Services that share pods must share
// an app. The Service that selects the most workloads is processed first and defines the app.
func (g *group) addServices(m *manifests) {
	selected := map[*kubernetesService][]*workload{}
	for _, s := range m.services {
		selected[s] = m.selectedBy(s)
	}
	slices.SortFunc(m.services, func(a, b *kubernetesService) int {
		return cmp.Or(len(selected[b])-len(selected[a]), len(stableLabels(a.Spec.Selector))-len(stableLabels(b.Spec.Selector)),
			cmp.Compare(a.Name, b.Name))
	})

	widest := map[*app]*kubernetesService{}
	for _, source := range m.services {
		workloads := selected[source]
		if reason := m.reasonToSkip(source, workloads); reason != "" {
			g.todos.add("Service %s was skipped, because %s.", source.Name, reason)
			g.warnings.add("Service %s was skipped and stays unprotected, because %s", source.Name, reason)
			continue
		}
		if workloads[0].app == nil {
			g.addApp(appName(source.Name, workloads), stableLabels(source.Spec.Selector), workloads...)
			widest[workloads[0].app] = source
		}

		a := workloads[0].app
		s := newService(a, source, workloads)
		if len(workloads) < len(selected[widest[a]]) {
			s.todos.add("Clients of this service can reach its ports on all pods of Service %s. If the other pods use the same ports, limit each client with access rules.",
				widest[a].Name)
			g.warnings.add("%s can't be told apart, because Service %s selects them all and makes them one app. A client of one can call the same port on the others, unless access rules limit its paths",
				listWorkloads(a.workloads), widest[a].Name)
		}
		a.services = append(a.services, s)
	}
}

// appName returns the name for the app whose workloads a Service selects. An Argo Rollout has a Service for each stage of a release,
// and all of them select the same app.
func appName(service string, workloads []*workload) string {
	for _, stage := range []string{"-canary", "-stable", "-active", "-preview"} {
		name, isForStage := strings.CutSuffix(service, stage)
		if isForStage && slices.ContainsFunc(workloads, func(w *workload) bool { return w.kind == "Rollout" || w.name == name }) {
			return name
		}
	}
	return strings.TrimSuffix(service, "-headless")
}

// reasonToSkip returns the reason why no document can be generated for Service s, or "" if s is supported.
// The workloads are those that s selects.
func (m *manifests) reasonToSkip(s *kubernetesService, workloads []*workload) string {
	switch {
	case s.Spec.Type == corev1.ServiceTypeExternalName:
		return "it is an alias. An ExternalService can describe " + s.Spec.ExternalName
	case len(stableLabels(s.Spec.Selector)) == 0:
		return "it has no selector that identifies an app"
	case !slices.ContainsFunc(s.Spec.Ports, isTCP):
		return "it has no TCP port"
	case len(workloads) == 0:
		return "it selects no workload in the manifests. If an operator creates or labels the Service's pods, add those pods to the manifests"
	case m.selectsGateway(s):
		return "it also selects the pods of a gateway, which its policies would close. Remove the Service's selector labels from the Gateway"
	case slices.ContainsFunc(workloads, (*workload).skipsInjection):
		return "it selects pods without a sidecar"
	case slices.ContainsFunc(workloads, func(w *workload) bool { return w.account() != workloads[0].account() }):
		return "its pods use several service accounts"
	case slices.ContainsFunc(workloads, func(w *workload) bool { return w.app != workloads[0].app }):
		return "it selects the pods of several apps"
	}
	return ""
}

// addCallers adds apps for the workloads that have no service.
func (g *group) addCallers(workloads []*workload) {
	for _, w := range workloads {
		apps := g.appsWithAccount(w.account())
		switch i := slices.IndexFunc(apps, func(a *app) bool { return w.hasLabels(a.labels) }); {
		case w.app != nil:
		case i >= 0:
			w.app = apps[i]
			apps[i].workloads = append(apps[i].workloads, w)
		case w.isSelfDeployedGateway():
			g.addApp(w.name, w.ownLabels(), w)
		case w.skipsInjection():
			g.todos.addToList("These workloads were skipped, because their pods have no sidecar", w.String())
		default:
			g.addApp(w.name, w.ownLabels(), w)
			if len(w.containerPorts()) > 0 {
				g.todos.addToList("No service protects the ports of these apps. If one is a version of another app, merge the two apps and keep only the labels that they share",
					w.app.name)
			}
		}
	}
}

func (g *group) appsWithAccount(account string) (apps []*app) {
	for _, a := range g.sortedApps() {
		if a.account == account {
			apps = append(apps, a)
		}
	}
	return apps
}

// hasOwnAccount reports whether app a has a dedicated service account, in which case the app's pods may call
// each other by default.
func (g *group) hasOwnAccount(a *app) bool {
	return a.account != "default" && len(g.appsWithAccount(a.account)) == 1
}

// siblingsOf returns the other apps that a may replicate data with. Helm charts often give a primary and its
// replicas the same service account. Sharing the default account implies no such relationship.
func (g *group) siblingsOf(a *app) []*app {
	if a.account == "default" || a.statefulPods == 0 {
		return nil
	}
	return slices.DeleteFunc(g.appsWithAccount(a.account), func(other *app) bool { return other == a || other.statefulPods == 0 })
}

// addPeers sets "callsBetweenReplicas: allow" to keep replication working for StatefulSets without a dedicated service
// account. The audit log may not show calls between replicas, because some replicas call each other only after
// a failover. For a restricted app, it denies the peers that no rule has allowed.
func (g *group) addPeers() {
	for _, a := range g.apps {
		if a.isRestricted() || a.peers == v1.ReplicasDeny {
			a.peers = cmp.Or(a.peers, v1.ReplicasDeny)
			continue
		}
		if g.hasOwnAccount(a) || a.statefulPods == 0 || len(a.services) == 0 {
			continue
		}
		if a.statefulPods > 1 || len(g.siblingsOf(a)) > 0 {
			a.peers = v1.ReplicasAllow
			a.services[0].todos.add("\"callsBetweenReplicas: allow\" allows calls from every pod with service account %s. Check that no unrelated app uses that account.",
				a.account)
		} else {
			a.services[0].todos.add("If replicas with service account %s connect to these pods, set callsBetweenReplicas: allow.",
				a.account)
		}
	}
}
