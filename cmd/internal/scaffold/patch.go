package scaffold

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent/field"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// A patch holds the changes that the manifests need before the apps' clients can be enforced.
type patch struct {
	accounts map[*app]string // the new service account of each app that lacks one of its own
	ports    []portChange
}

// A portChange declares a port of a headless Service as TCP. Sidecars match HTTP calls by their Host header, so
// they don't recognize a call to a pod's IP address, and send it without mutual TLS.
type portChange struct {
	*service
	app  *app
	port int
}

func (g *group) planPatch(m *manifests) *patch {
	p := &patch{accounts: map[*app]string{}}
	isTaken := func(account string) bool {
		return account == "default" ||
			m.findAccount(account) != nil ||
			len(m.policiesNaming(account)) > 0 || // the pods would gain that policy's access
			slices.Contains(slices.Collect(maps.Values(p.accounts)), account) ||
			slices.ContainsFunc(m.workloads, func(w *workload) bool { return w.account() == account })
	}
	for _, a := range g.sortedApps() {
		keepsAccount := a.account == a.name && a.account != "default"
		if !g.hasOwnAccount(a) && !keepsAccount && len(a.patchableWorkloads()) > 0 {
			p.accounts[a] = uniqueName(a.name, isTaken)
		}
		for _, s := range a.services {
			for _, port := range s.ports {
				if s.isHeadless && port.Protocol.IsHTTP() {
					p.ports = append(p.ports, portChange{s, a, port.Port})
				}
			}
		}
	}
	return p
}

// patchableWorkloads returns the workloads whose service account a patch can change.
func (a *app) patchableWorkloads() []*workload {
	return slices.DeleteFunc(slices.Clone(a.workloads), func(w *workload) bool {
		if w.isOwned() || len(w.Template.Spec.Containers) == 0 {
			return true
		}
		// Helm passes no hooks to a post-renderer, and creates some of them before the chart's service accounts.
		return w.source.GetAnnotations()["helm.sh/hook"] != ""
	})
}

// apply makes the apps and services describe the patched manifests.
func (p *patch) apply(g *group, m *manifests) {
	for _, a := range g.sortedApps() {
		if p.accounts[a] == "" {
			continue
		}
		if siblings := g.siblingsOf(a); len(siblings) > 0 && len(a.services) > 0 {
			a.services[0].todos.add("This app shared a service account with %s. If they replicate data, declare them as each other's clients, because some replicas connect only after a failover.",
				listApps(siblings))
		}
		for _, name := range m.policiesNaming(a.account) {
			g.warnings.add("AuthorizationPolicy %s seems to name service account %s, and must also name the new accounts", name, a.account)
		}
		if old := m.findAccount(a.account); old == nil || len(old.GetAnnotations()) > 0 {
			g.warnings.add("anything outside the manifests that is granted to service account %s, such as a role, an image pull secret or a cloud identity, must also be granted to the new accounts",
				a.account)
		}
	}
	for a, account := range p.accounts {
		g.replacedAccounts = append(g.replacedAccounts, identity{g.namespace, a.account})
		a.account = account
	}
	for _, change := range p.ports {
		port := &change.ports[slices.IndexFunc(change.ports, func(port v1.ServicePort) bool { return port.Port == change.port })]
		port.Protocol = "TCP"
		for _, other := range change.app.servicesAt(port.TargetPort) {
			if !other.isHeadless {
				other.todos.add("The patch declares pod port %d as TCP in Service %s, so rules for its methods and paths may refuse all calls. If nobody calls the pods by IP address, remove that change.",
					port.TargetPort, change.source.Name)
			}
		}
	}
}

// suggest describes the patch in comments.
func (p *patch) suggest() {
	for _, change := range p.ports {
		change.todos.add("Port %d is declared as HTTP or gRPC, so calls to a pod's IP address carry no identity, and will be refused. "+
			"If the app makes such calls, set appProtocol: tcp for the port in the Kubernetes Service, as --patch does.", change.port)
	}
}

// warnOfSharedAccounts says which apps can't be told apart, and how p would change that.
func (g *group) warnOfSharedAccounts(p *patch) {
	var accounts []string
	for _, a := range g.apps {
		if !g.hasOwnAccount(a) {
			accounts = append(accounts, a.account)
		}
	}
	for _, account := range slices.Compact(slices.Sorted(slices.Values(accounts))) {
		apps := g.appsWithAccount(account)
		problem := fmt.Sprintf("%s can't be told apart, because they all run as service account %s", listApps(apps), account)
		if len(apps) == 1 {
			problem = fmt.Sprintf("%s can't be told apart from other pods that run as service account %s", listApps(apps), account)
		}

		var changes []string
		for _, a := range apps {
			if a.account != p.accounts[a] && p.accounts[a] != "" {
				changes = append(changes, fmt.Sprintf("%s in %s", p.accounts[a], listWorkloads(a.patchableWorkloads())))
			}
		}
		remedy := "Give each app its own account where its pods are defined"
		if len(changes) > 0 {
			remedy = "Set serviceAccountName to " + strings.Join(changes, "; ") + ". With --patch, this command writes these changes for kustomize"
		}
		g.warnings.add("%s. %s", problem, remedy)
		g.todos.addToList("All pods that run as one of these service accounts have the same access, because they can't be told apart",
			account)
	}
}

// listApps names apps in a sentence.
func listApps(apps []*app) string {
	var names []string
	for _, a := range apps {
		names = append(names, a.name)
	}
	if len(names) == 1 {
		return "app " + names[0]
	}
	return "apps " + enumerate(names)
}

// listWorkloads names workloads in a sentence.
func listWorkloads(workloads []*workload) string {
	var names []string
	for _, w := range workloads {
		names = append(names, w.String())
	}
	return enumerate(names)
}

func enumerate(names []string) string {
	if len(names) == 1 {
		return names[0]
	}
	return strings.Join(names[:len(names)-1], ", ") + " and " + names[len(names)-1]
}

// files returns the patch as the files of a kustomize component, by name. It must be called before [patch.apply].
// See https://kubectl.docs.kubernetes.io/guides/config_management/components/.
func (p *patch) files(g *group, m *manifests) (map[string][]byte, error) {
	var patches []any
	var accounts [][]byte
	add := func(o *unstructured.Unstructured, path string, value any) error {
		operations, err := yaml.Marshal([]object{{"op": "add", "path": path, "value": value}})
		target := object{
			"group":     o.GroupVersionKind().Group,
			"version":   o.GroupVersionKind().Version,
			"kind":      o.GetKind(),
			"name":      o.GetName(),
			"namespace": o.GetNamespace(),
		}
		maps.DeleteFunc(target, func(_ string, value any) bool { return value == "" })
		patches = append(patches, object{"target": target, "patch": string(operations)})
		return err
	}

	for _, a := range g.sortedApps() {
		name := p.accounts[a]
		if name == "" {
			continue
		}
		workloads := a.patchableWorkloads()
		text, err := yaml.Marshal(newAccount(name, workloads[0].source.GetNamespace(), m.findAccount(a.account)))
		if err != nil {
			return nil, err
		}
		accounts = append(accounts, text)
		for _, w := range workloads {
			if err := add(w.source, w.podSpecPointer+"/serviceAccountName", name); err != nil {
				return nil, err
			}
		}
		for binding, subject := range m.bindingsOf(a.account) {
			subject["name"] = name
			if err := add(binding, "/subjects/-", subject); err != nil {
				return nil, err
			}
		}
	}
	// Renaming the port would also work, but Ingresses, ServiceMonitors and SRV lookups refer to the name.
	for _, change := range p.ports {
		pointer := fmt.Sprintf("/spec/ports/%d/appProtocol", change.source.indexOfPort(change.port))
		if err := add(change.source.object, pointer, "tcp"); err != nil {
			return nil, err
		}
	}

	files := map[string][]byte{}
	component := object{"apiVersion": "kustomize.config.k8s.io/v1alpha1", "kind": "Component"}
	if len(accounts) > 0 {
		files["serviceaccounts.yaml"] = bytes.Join(accounts, []byte("---\n"))
		component["resources"] = []string{"serviceaccounts.yaml"}
	}
	component["patches"] = append([]any{}, patches...)
	text, err := yaml.Marshal(component)
	files["kustomization.yaml"] = append([]byte("# The changes that `meshwright init` needs in namespace "+
		field.SanitizeName(g.namespace)+".\n"), text...)
	return files, err
}

// newAccount returns a ServiceAccount with the settings of old, which may be nil.
func newAccount(name, namespace string, old *unstructured.Unstructured) object {
	account := unstructured.Unstructured{Object: object{"apiVersion": "v1", "kind": "ServiceAccount"}}
	account.SetName(name)
	account.SetNamespace(namespace)
	if old == nil {
		return account.Object
	}

	annotations := old.GetAnnotations()
	delete(annotations, "kubectl.kubernetes.io/last-applied-configuration")
	if len(annotations) > 0 {
		account.SetAnnotations(annotations)
	}
	account.SetLabels(old.GetLabels())
	for _, key := range []string{"imagePullSecrets", "automountServiceAccountToken"} {
		if value := old.Object[key]; value != nil {
			account.Object[key] = value
		}
	}
	return account.Object
}
