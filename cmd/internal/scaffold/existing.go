package scaffold

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
)

// existing holds the documents that already describe the namespace. They have no defaults, so that an updated
// document has the fields that its author wrote and no others.
type existing struct {
	group     *v1.Group
	services  []*v1.Service
	neighbors []*v1.Service // of the other groups in the namespace
	isClosed  bool          // this group or another one closes the namespace
}

// findExisting returns the documents of the group for a namespace, or nil if documents is empty. name is the
// group's name, or "" for any.
func findExisting(documents []*unstructured.Unstructured, namespace, name string) (*existing, error) {
	if len(documents) == 0 {
		return nil, nil
	}
	groups, err := decodeDocuments[v1.Group](documents, "Group")
	if err != nil {
		return nil, err
	}
	services, err := decodeDocuments[v1.Service](documents, "Service")
	if err != nil {
		return nil, err
	}

	e := &existing{}
	for _, doc := range groups {
		hasNamespace := cmp.Or(doc.Spec.Namespace, orDefault(doc.Metadata.Project)) == namespace
		e.isClosed = e.isClosed || (hasNamespace && doc.Spec.Undeclared == v1.UndeclaredDeny)
		hasName := name == "" || name == doc.Metadata.Name
		if !hasNamespace {
			continue
		}
		if !hasName {
			e.neighbors = append(e.neighbors, servicesOfGroup(services, doc)...)
			continue
		}
		if e.group != nil {
			return nil, fmt.Errorf("the groups %q and %q both have the namespace %q: choose one with --group",
				e.name(), doc.Metadata.Name, namespace)
		}
		e.group = doc
	}
	if e.group == nil {
		return nil, fmt.Errorf("the input has Meshwright documents, but no matching Group for namespace %q: include the Group document, or check --namespace and --group",
			namespace)
	}

	e.services = servicesOfGroup(services, e.group)
	return e, nil
}

func servicesOfGroup(services []*v1.Service, group *v1.Group) []*v1.Service {
	return slices.DeleteFunc(slices.Clone(services), func(doc *v1.Service) bool {
		return orDefault(doc.Metadata.Group) != group.Metadata.Name || orDefault(doc.Metadata.Project) != orDefault(group.Metadata.Project)
	})
}

func (e *existing) name() string { return e.group.Metadata.Name }

func (e *existing) project() string { return orDefault(e.group.Metadata.Project) }

// orDefault returns the name of a project or a group, which a document may omit.
func orDefault(name string) string { return cmp.Or(name, intent.DefaultName) }

// hasApp reports whether the group describes or places an app.
func (e *existing) hasApp(name string) bool {
	_, isDescribed := e.group.Spec.Apps[name]
	return isDescribed || slices.ContainsFunc(e.group.Spec.Placements, func(p v1.Placement) bool { return slices.Contains(p.Apps, name) })
}

// selects reports whether the group's labels for the app called name select the pods of a.
func (e *existing) selects(name string, a *app) bool {
	return a.workloads[0].hasLabels(e.group.Spec.Apps[name].Labels)
}

// hasOtherApp reports whether the group uses name for an app with another service account than spec has. e may be nil.
func (e *existing) hasOtherApp(name string, spec v1.App) bool {
	return e != nil && e.hasApp(name) && cmp.Or(e.group.Spec.Apps[name].ServiceAccount, name) != cmp.Or(spec.ServiceAccount, name)
}

// documentsOfApp returns the documents of a's services in any group, including services that the manifests no longer have.
func (e *existing) documentsOfApp(a *app) []*v1.Service {
	return slices.DeleteFunc(slices.Concat(e.services, e.neighbors), func(doc *v1.Service) bool {
		describesService := slices.ContainsFunc(a.services, func(s *service) bool { return serviceNameOf(doc) == s.source.Name })
		return !describesService && cmp.Or(doc.Spec.App, doc.Metadata.Name) != a.name
	})
}

// adoptApps gives the apps the names and labels that they have in the existing group, and the restrictions of their Service documents.
func (e *existing) adoptApps(g *group) {
	for _, a := range g.sortedApps() {
		for _, name := range slices.Sorted(maps.Keys(e.group.Spec.Apps)) {
			if !e.hasApp(a.name) && g.apps[name] == nil && e.selects(name, a) {
				delete(g.apps, a.name)
				a.name = name
				g.apps[name] = a
			}
		}
		if e.selects(a.name, a) {
			a.labels = e.group.Spec.Apps[a.name].Labels
		}

		documents := e.documentsOfApp(a)
		a.hasDocument = len(documents) > 0
		if slices.ContainsFunc(documents, func(doc *v1.Service) bool { return doc.Spec.CallsBetweenReplicas == v1.ReplicasDeny }) {
			a.peers = v1.ReplicasDeny
		}
		isEnforced := slices.ContainsFunc(documents, func(doc *v1.Service) bool { return doc.Spec.RestrictsCallers() })
		for _, s := range a.services {
			s.joinsEnforcedApp = isEnforced && len(e.documentsOf(s)) == 0
		}
	}
}

// withoutGroupClients returns the clients of s, with an entry that allows nothing for each client that s would inherit from the group.
func (e *existing) withoutGroupClients(clients []v1.ClientEntry, s *service) []v1.ClientEntry {
	for _, inherited := range e.group.Spec.Clients {
		if !slices.ContainsFunc(clients, func(c v1.ClientEntry) bool { return c.Name == inherited.Name }) {
			entry := v1.ClientEntry{Name: inherited.Name}
			entry.Allow = []v1.Rule{}
			clients = append(clients, entry)
			s.todos.add("The group's client %s may make no calls, because your policies may refuse them. To admit it, remove its entry.",
				entry.Name)
		}
	}
	return clients
}

// updateGroup adds the new apps to the Group document, and corrects the others. It returns what it has changed.
func (e *existing) updateGroup(g *group) (changes comments) {
	spec := &e.group.Spec
	if spec.Apps == nil {
		spec.Apps = map[string]v1.App{}
	}
	placement := mainPlacement(spec.Placements, g)
	for _, a := range g.appsToPlace() {
		if !e.hasApp(a.name) {
			spec.Apps[a.name] = a.spec()
			if placement != nil {
				placement.Apps = append(placement.Apps, a.name)
			}
			changes.add("App %s is new.", a.name)
			continue
		}

		if len(a.workloads) == 0 {
			continue
		}

		described := spec.Apps[a.name]
		if account := cmp.Or(described.ServiceAccount, a.name); account != a.account && account != v1.AnyAccount {
			described.ServiceAccount = a.account
			spec.Apps[a.name] = described
			changes.add("App %s now runs as service account %s instead of %s. Its calls fail unless the pods and this document agree, so change both together.",
				a.name, a.account, account)
		}
		if len(described.Labels) > 0 && len(a.labels) > 0 && !e.selects(a.name, a) {
			described.Labels = a.labels
			spec.Apps[a.name] = described
			changes.add("The pods of app %s have different labels.", a.name)
		}
	}
	return changes
}

// mainPlacement returns the placement that has the most apps of g, or nil.
func mainPlacement(placements []v1.Placement, g *group) (best *v1.Placement) {
	most := -1
	for i, p := range placements {
		count := 0
		for _, name := range p.Apps {
			if g.apps[name] != nil {
				count++
			}
		}
		if count > most {
			best = &placements[i]
			most = count
		}
	}
	return best
}

func serviceNameOf(doc *v1.Service) string { return cmp.Or(doc.Spec.ServiceName, doc.Metadata.Name) }

// documentsOf returns the documents that describe the Kubernetes Service of s.
func (e *existing) documentsOf(s *service) []*v1.Service {
	return slices.DeleteFunc(slices.Clone(e.services), func(doc *v1.Service) bool { return serviceNameOf(doc) != s.source.Name })
}

// updateService updates doc, which is one of the documents of s. It returns what it has changed.
func (e *existing) updateService(doc *v1.Service, s *service, namespace string) (changes comments) {
	spec := &doc.Spec
	all := e.documentsOf(s)
	if spec.Headless != s.isHeadless && len(all) == 1 {
		spec.Headless = s.isHeadless
		changes.add("The Kubernetes Service now has headless: %t.", s.isHeadless)
	}
	changes = append(changes, updatePorts(doc, all, s)...)
	warnOfRefusedCallers(spec, s, namespace)
	compareKeptPolicies(spec, s, namespace)

	for _, c := range uniqueClients(s.audited) {
		switch {
		case len(all) > 1: // each document has its own clients, and the audit may be about only one of them
			s.findings.add("The audit shows calls from %s. Add the client to the document that has the port.", c.name())
		case c.isIn(spec.Clients):
		case slices.ContainsFunc(spec.Clients, func(entry v1.ClientEntry) bool { return entry.Name == c.name() }):
			s.findings.add("The audit shows calls from %s, but another client has that name. Add the caller under a different name.",
				c.name())
		default:
			spec.Clients = append(spec.Clients, c.entry())
			changes.add("Client %s is new, because the audit shows its calls.", c.name())
		}
	}
	return changes
}

// warnOfRefusedCallers warns of the callers in the manifests that spec does not admit. They are not added,
// because the user may have revoked them.
func warnOfRefusedCallers(spec *v1.ServiceDocumentSpec, s *service, namespace string) {
	if spec.Authorization == v1.AuthorizeOpen {
		return
	}
	for _, p := range portsOf(spec) {
		if port := s.findPort(p.Port); port != nil && slices.Contains(s.open, port.PodPort()) {
			s.findings.add("The API server calls port %d, which the document restricts. Move pod port %d to openPorts.",
				port.Port, port.PodPort())
		}
	}
	for _, g := range s.granted {
		if !slices.ContainsFunc(spec.Clients, g.isCoveredBy) && !keeps(spec, g.policy.version(g.policy.rules), namespace) {
			s.findings.add("%s allows calls from %s that the document doesn't list. Add them to the document, or remove them from the policy.",
				g.policy, g.name())
		}
	}
	for _, c := range uniqueClients(s.declared) {
		isAdmittedGateway := c.app == nil && spec.IsExposed()
		if !isAdmittedGateway && !c.isIn(spec.Clients) {
			s.findings.add("The manifests route calls from %s to the service, but it is not a client.", c.name())
		}
	}
}

func keeps(spec *v1.ServiceDocumentSpec, version v1.KeptPolicy, namespace string) bool {
	return slices.ContainsFunc(spec.KeptPolicies, func(entry v1.KeptPolicy) bool { return entry.Accepts(version, namespace) })
}

// compareKeptPolicies warns of the differences between the manifests' policies and the list in spec. It changes nothing, because only
// the user may accept a policy.
func compareKeptPolicies(spec *v1.ServiceDocumentSpec, s *service, namespace string) {
	for _, kept := range s.app.kept {
		rest := kept.policy.irreplaceableRules()
		remainder := kept.policy.version(rest)
		switch {
		case keeps(spec, kept.version, namespace), len(rest) == 0: // see warnOfRefusedCallers
		case keeps(spec, remainder, namespace):
			s.findings.add("%s still has its converted rules. Remove them after the clients are enforced wherever it is installed.",
				kept.policy)
		case remainder != kept.version:
			s.findings.add("This version of %s is not in keptPolicies. Remove the rules that clients can replace, review the rest, and add %s.",
				kept.policy, remainder.For(namespace))
		default:
			s.findings.add("This version of %s is not in keptPolicies. To keep it, review it, and add %s.",
				kept.policy, kept.version.For(namespace))
		}
	}

	for _, entry := range spec.KeptPolicies {
		isInManifests := slices.ContainsFunc(s.app.kept, func(kept keptPolicy) bool { return entry.Names(kept.version, namespace) })
		if !isInManifests && cmp.Or(entry.Namespace, namespace) == namespace { // a chart rarely has the root namespace's policies
			s.findings.add("The manifests have no %s policy %s for these pods, but it is in keptPolicies. Restore the policy, or remove its entry.",
				entry.Action, entry.Name)
		}
	}
}

// warnOfLeftovers warns of the documents whose Kubernetes Service is not in the manifests, and of the clients whose
// app has another service account.
func (e *existing) warnOfLeftovers(g *group, m *manifests) {
	for _, doc := range e.services {
		for _, c := range doc.Spec.Clients {
			a := g.apps[appOf(c)]
			isInGroup := a != nil && c.Group == ""
			if isInGroup && c.ServiceAccount != "" && c.ServiceAccount != a.account {
				g.warnings.add("client %s of service %s admits service account %s, but app %s runs as %s. Replace the client with the apps that call the service",
					c.Name, doc.Metadata.Name, c.ServiceAccount, a.name, a.account)
			}
		}
		if name := serviceNameOf(doc); !slices.ContainsFunc(m.services, func(s *kubernetesService) bool { return s.Name == name }) {
			g.warnings.add("Service %s is not in the manifests. If it was removed, delete the document %s", name, doc.Metadata.Name)
		}
	}
}
