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
	group    *v1.Group
	services []*v1.Service
	isClosed bool // this group or another one closes the namespace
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
		if !hasNamespace || !hasName {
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

	for _, doc := range services {
		if orDefault(doc.Metadata.Group) == e.name() && orDefault(doc.Metadata.Project) == e.project() {
			e.services = append(e.services, doc)
		}
	}
	return e, nil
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

// adoptNames gives the apps the names that they have in the existing group.
func (e *existing) adoptNames(g *group) {
	for _, a := range g.sortedApps() {
		for _, name := range slices.Sorted(maps.Keys(e.group.Spec.Apps)) {
			if !e.hasApp(a.name) && g.apps[name] == nil && e.selects(name, a) {
				delete(g.apps, a.name)
				a.name = name
				g.apps[name] = a
			}
		}
	}
}

// updateGroup adds the new apps to the Group document, and corrects the others. It returns what it has changed.
func (e *existing) updateGroup(g *group) (changes comments) {
	spec := &e.group.Spec
	if spec.Apps == nil {
		spec.Apps = map[string]v1.App{}
	}
	placement := mainPlacement(spec.Placements, g)
	for _, a := range g.sortedApps() {
		if !e.hasApp(a.name) {
			spec.Apps[a.name] = a.spec()
			if placement != nil {
				placement.Apps = append(placement.Apps, a.name)
			}
			changes.add("App %s is new.", a.name)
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
func (e *existing) updateService(doc *v1.Service, s *service) (changes comments) {
	spec := &doc.Spec
	all := e.documentsOf(s)
	if spec.Headless != s.isHeadless && len(all) == 1 {
		spec.Headless = s.isHeadless
		changes.add("The Kubernetes Service now has headless: %t.", s.isHeadless)
	}
	changes = append(changes, updatePorts(doc, all, s)...)
	warnOfRefusedCallers(spec, s)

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
func warnOfRefusedCallers(spec *v1.ServiceDocumentSpec, s *service) {
	if spec.Authorization == v1.AuthorizeOpen {
		return
	}
	for _, p := range portsOf(spec) {
		if port := s.findPort(p.Port); port != nil && slices.Contains(s.open, port.PodPort()) {
			s.findings.add("The API server calls port %d, which the document restricts. Move pod port %d to openPorts.",
				port.Port, port.PodPort())
		}
	}
	for _, c := range uniqueClients(s.declared) {
		isAdmittedGateway := c.app == nil && spec.ExternalSupport
		if !isAdmittedGateway && !c.isIn(spec.Clients) {
			s.findings.add("The manifests route calls from %s to the service, but it is not a client.", c.name())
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
