package scaffold

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	v1 "github.com/meshwright/meshwright/api/v1"
)

// existing holds the documents that already describe the namespace. They are kept as plain mappings, so that an
// updated document has the fields that its author wrote and no others.
type existing struct {
	group    object
	services []object
}

// findExisting returns the documents of the group for a namespace, or nil if documents is empty. name is the
// group's name, or "" for any.
func findExisting(documents []*unstructured.Unstructured, namespace, name string) (*existing, error) {
	if len(documents) == 0 {
		return nil, nil
	}
	e := &existing{}
	for _, o := range documents {
		if o.GetKind() != "Group" || cmp.Or(text(o.Object, "spec", "namespace"), projectOf(o.Object)) != namespace || cmp.Or(name, o.GetName()) != o.GetName() {
			continue
		}
		if e.group != nil {
			return nil, fmt.Errorf("the groups %q and %q both have the namespace %q: choose one with --group", e.name(), o.GetName(), namespace)
		}
		e.group = o.DeepCopy().Object
	}
	if e.group == nil {
		return nil, fmt.Errorf("the input has Meshwright documents, but no matching Group for namespace %q: include the Group document, or check --namespace and --group", namespace)
	}

	for _, o := range documents {
		if o.GetKind() == "Service" && text(o.Object, "metadata", "group") == e.name() && projectOf(o.Object) == projectOf(e.group) {
			e.services = append(e.services, o.DeepCopy().Object)
		}
	}
	return e, nil
}

func (e *existing) name() string { return text(e.group, "metadata", "name") }

func projectOf(document object) string {
	return cmp.Or(text(document, "metadata", "project"), "default")
}

// child returns the mapping in a field of o, and creates it if it is missing.
func child(o object, key string) object {
	if _, isMapping := o[key].(object); !isMapping {
		o[key] = object{}
	}
	return o[key].(object)
}

// list returns the list in a field of o, or nil.
func list(o object, key string) []any {
	items, _ := o[key].([]any)
	return items
}

// hasApp reports whether the group describes or places an app.
func (e *existing) hasApp(name string) bool {
	return len(find(e.group, "spec", "apps", name)) > 0 ||
		slices.ContainsFunc(find(e.group, "spec", "placements"), func(p object) bool { return slices.Contains(list(p, "apps"), any(name)) })
}

// selects reports whether the group's labels for the app called name select the pods of a.
func (e *existing) selects(name string, a *app) bool {
	selector, _, _ := unstructured.NestedStringMap(e.group, "spec", "apps", name, "labels")
	return a.workloads[0].hasLabels(selector)
}

// adoptNames gives the apps the names that they have in the existing group.
func (e *existing) adoptNames(g *group) {
	for _, a := range g.sortedApps() {
		for _, described := range find(e.group, "spec", "apps") {
			for _, name := range slices.Sorted(maps.Keys(described)) {
				if !e.hasApp(a.name) && g.apps[name] == nil && e.selects(name, a) {
					delete(g.apps, a.name)
					a.name, g.apps[name] = name, a
				}
			}
		}
	}
}

// updateGroup adds the new apps to the Group document, and corrects the others. It returns what it has changed.
func (e *existing) updateGroup(g *group) (changes comments) {
	spec := child(e.group, "spec")
	placement := mainPlacement(find(spec, "placements"), g)
	for _, a := range g.sortedApps() {
		if !e.hasApp(a.name) {
			child(spec, "apps")[a.name] = a.spec()
			if placement != nil {
				placement["apps"] = append(list(placement, "apps"), a.name)
			}
			changes.add("App %s is new.", a.name)
			continue
		}

		if account := cmp.Or(text(spec, "apps", a.name, "serviceAccount"), a.name); account != a.account && account != v1.AnyAccount {
			child(child(spec, "apps"), a.name)["serviceAccount"] = a.account
			changes.add("App %s now runs as service account %s instead of %s. Its calls fail unless the pods and this document agree, so change both together.", a.name, a.account, account)
		}
		if len(find(spec, "apps", a.name, "labels")) > 0 && len(a.labels) > 0 && !e.selects(a.name, a) {
			child(child(spec, "apps"), a.name)["labels"] = a.spec()["labels"]
			changes.add("The pods of app %s have different labels.", a.name)
		}
	}
	return changes
}

// mainPlacement returns the placement that has the most apps of g, or nil.
func mainPlacement(placements []object, g *group) object {
	if len(placements) == 0 {
		return nil
	}
	count := func(p object) (n int) {
		for _, name := range list(p, "apps") {
			if g.apps[fmt.Sprint(name)] != nil {
				n++
			}
		}
		return n
	}
	return slices.MaxFunc(placements, func(a, b object) int { return count(a) - count(b) })
}

func serviceNameOf(document object) string {
	return cmp.Or(text(document, "spec", "serviceName"), text(document, "metadata", "name"))
}

// documentsOf returns the documents that describe the Kubernetes Service of s.
func (e *existing) documentsOf(s *service) []object {
	return slices.DeleteFunc(slices.Clone(e.services), func(document object) bool { return serviceNameOf(document) != s.source.Name })
}

// portsOf returns the mappings that describe a Service document's ports. The first is the spec itself.
func portsOf(document object) []object {
	return append(find(document, "spec"), find(document, "spec", "ports")...)
}

// updateService updates document, which is one of the documents of s. New ports go to the first of them. It returns
// what it has changed.
func (e *existing) updateService(document object, s *service) (changes comments) {
	spec, all := child(document, "spec"), e.documentsOf(s)
	if isHeadless, _ := spec["headless"].(bool); isHeadless != s.isHeadless && len(all) == 1 {
		spec["headless"] = s.isHeadless
		changes.add("The Kubernetes Service now has headless: %t.", s.isHeadless)
	}

	isExposed, _ := spec["externalSupport"].(bool)
	edited := spec
	if isExposed { // another port could become reachable from outside
		edited = runtime.DeepCopyJSON(spec)
	}
	var portChanges comments
	if text(all[0], "metadata", "name") == text(document, "metadata", "name") {
		portChanges = addPorts(edited, all, s)
	}
	portChanges = append(portChanges, updatePorts(edited, s)...)
	if !isExposed {
		changes = append(changes, portChanges...)
	} else if len(portChanges) > 0 {
		s.findings.add("%s The service is exposed, so edit its ports yourself.", strings.Join(portChanges, " "))
	}
	warnOfRefusedCallers(document, s)

	if len(all) > 1 { // each document has its own clients, and the audit may be about only one of them
		for _, c := range uniqueClients(s.audited) {
			s.findings.add("The audit shows calls from %s. Add the client to the document that has the port.", c.name())
		}
		return changes
	}
	for _, c := range uniqueClients(s.audited) {
		if !c.isIn(spec) {
			spec["clients"] = append(list(spec, "clients"), c.entry())
			changes.add("Client %s is new, because the audit shows its calls.", c.name())
		}
	}
	return changes
}

// warnOfRefusedCallers warns of the callers in the manifests that document does not admit. They are not added,
// because the user may have revoked them.
func warnOfRefusedCallers(document object, s *service) {
	spec := child(document, "spec")
	if text(spec, "authorization") == v1.AuthorizeOpen {
		return
	}
	for _, p := range portsOf(document) {
		if port := s.findPort(p); port != nil && slices.Contains(s.open, port.PodPort()) {
			s.findings.add("The API server calls port %d, which the document restricts. Move pod port %d to openPorts.", port.Port, port.PodPort())
		}
	}
	for _, c := range uniqueClients(s.declared) {
		if isExposed, _ := spec["externalSupport"].(bool); !c.isIn(spec) && (c.app != nil || !isExposed) {
			s.findings.add("The manifests route calls from %s to the service, but it is not a client.", c.name())
		}
	}
}

// isIn reports whether the spec of a Service document has the client.
func (c client) isIn(spec object) bool {
	return slices.ContainsFunc(list(spec, "clients"), func(entry any) bool {
		fields, _ := entry.(object)
		if c.app == nil {
			return fields["ingressGateway"] == true
		}
		return entry == any(c.name()) || cmp.Or(text(fields, "app"), text(fields, "name")) == c.app.name
	})
}

// findPort returns the port of s that a mapping in a document describes, or nil.
func (s *service) findPort(described object) *v1.ServicePort {
	if i := slices.IndexFunc(s.ports, func(p v1.ServicePort) bool { return strconv.Itoa(p.Port) == text(described, "port") }); i >= 0 {
		return &s.ports[i]
	}
	return nil
}

func podPortOf(described object) string {
	return cmp.Or(text(described, "targetPort"), text(described, "port"))
}

// addPorts adds the ports of s that none of its documents lists or opens to spec.
func addPorts(spec object, documents []object, s *service) (changes comments) {
	for _, port := range s.ports {
		isKnown := slices.ContainsFunc(documents, func(document object) bool {
			return slices.Contains(list(child(document, "spec"), "openPorts"), any(int64(port.PodPort()))) ||
				slices.ContainsFunc(portsOf(document), func(p object) bool { return text(p, "port") == strconv.Itoa(port.Port) })
		})
		switch {
		case isKnown:
		case slices.Contains(s.open, port.PodPort()):
			for _, old := range list(spec, "openPorts") {
				if !slices.ContainsFunc(s.ports, func(p v1.ServicePort) bool { return old == any(int64(p.PodPort())) }) {
					changes.add("Pod port %v is still open, but the Service does not target it. Remove it from openPorts, unless the pods need it.", old)
				}
			}
			spec["openPorts"] = append(list(spec, "openPorts"), int64(port.PodPort()))
			changes.add("Pod port %d is now open to every caller, because the API server calls it at port %d.", port.PodPort(), port.Port)
		default:
			spec["ports"] = append(list(spec, "ports"), portSpec(port))
			changes.add("Port %d is new. The service's clients may call it.", port.Port)
		}
	}
	return changes
}

// updatePorts corrects the ports in spec, and removes those that s no longer has.
func updatePorts(spec object, s *service) (changes comments) {
	main := object{}
	portFields := []string{"port", "protocol", "targetPort"}
	for _, key := range portFields {
		if spec[key] != nil {
			main[key] = spec[key]
		}
	}

	var kept []any
	for _, p := range append([]object{main}, find(spec, "ports")...) {
		port, protocol := s.findPort(p), v1.Protocol(text(p, "protocol"))
		switch {
		case protocol == "UDP": // s has only TCP ports
		case port == nil:
			changes.add("Port %s was removed.", text(p, "port"))
			continue
		case port.TargetPort != 0 && podPortOf(p) != strconv.Itoa(port.TargetPort):
			p["targetPort"] = int64(port.TargetPort)
			changes.add("Port %d now targets pod port %d.", port.Port, port.TargetPort)
			fallthrough
		default:
			if protocol.IsHTTP() && port.Protocol != "" && !port.Protocol.IsHTTP() {
				p["protocol"] = string(port.Protocol)
				changes.add("Port %d is now declared as %s.", port.Port, port.Protocol)
			}
		}
		kept = append(kept, p)
	}
	if len(changes) == 0 || len(kept) == 0 {
		return changes
	}

	// Gateways expose the first port, so a renumbered port takes its predecessor's place.
	if i := slices.IndexFunc(kept, func(p any) bool { return podPortOf(p.(object)) == podPortOf(main) }); i > 0 {
		kept[0], kept[i] = kept[i], kept[0]
	}
	for _, key := range append(portFields, "ports") {
		delete(spec, key)
	}
	maps.Copy(spec, kept[0].(object))
	delete(spec, "name") // only the additional ports have names
	if len(kept) > 1 {
		spec["ports"] = kept[1:]
	}
	return changes
}

// warnOfLeftovers warns of the documents whose Kubernetes Service is not in the manifests, and of the clients whose
// app has another service account.
func (e *existing) warnOfLeftovers(g *group, m *manifests) {
	for _, document := range e.services {
		for _, c := range find(document, "spec", "clients") {
			a, account := g.apps[cmp.Or(text(c, "app"), text(c, "name"))], text(c, "serviceAccount")
			if a != nil && c["group"] == nil && account != "" && account != a.account {
				g.warnings.add("client %s of service %s admits service account %s, but app %s runs as %s. Replace the client with the apps that call the service",
					text(c, "name"), text(document, "metadata", "name"), account, a.name, a.account)
			}
		}
		if name := serviceNameOf(document); !slices.ContainsFunc(m.services, func(s *kubernetesService) bool { return s.Name == name }) {
			g.warnings.add("Service %s is not in the manifests. If it was removed, delete the document %s", name, text(document, "metadata", "name"))
		}
	}
}
