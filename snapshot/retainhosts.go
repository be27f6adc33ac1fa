package snapshot

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// hostIndex finds the ServiceEntries of the newer set by host.
type hostIndex struct {
	visible     map[string][]*newerEntry // by "namespace/host" for each namespace that sees the host, or "*/host"
	inNamespace map[string][]*newerEntry // by "namespace/host" for the namespace of the entry
	byName      map[string]*newerEntry
	order       []*newerEntry
}

// newerEntry is a ServiceEntry of the newer set.
type newerEntry struct {
	object  *resource.Resource
	spec    *networking.ServiceEntry
	changed bool

	retainedFor []string // the namespaces that were added to its exportTo
}

func (h *hostIndex) add(o *resource.Resource) {
	e := &newerEntry{object: o, spec: specOf[*networking.ServiceEntry](o)}
	h.order, h.byName[o.FullName()] = append(h.order, e), e
	for _, host := range e.spec.Hosts {
		h.inNamespace[o.Namespace+"/"+host] = append(h.inNamespace[o.Namespace+"/"+host], e)
		for _, namespace := range resource.VisibleNamespaces(o.Namespace, e.spec.ExportTo) {
			h.visible[namespace+"/"+host] = append(h.visible[namespace+"/"+host], e)
		}
	}
}

// visibleTo lists the entries for a host that a namespace sees.
func (h *hostIndex) visibleTo(namespace, host string) []*newerEntry {
	if namespace == "*" {
		return h.visible["*/"+host]
	}
	return slices.Concat(h.visible[namespace+"/"+host], h.visible["*/"+host])
}

// retainHosts keeps the hosts and ports of ServiceEntries, for each namespace that saw
// them. If a namespace now sees a host in another entry, retainHosts adds the missing
// ports to that entry. An entry that stays also keeps the namespaces that saw it, and the labels by
// which subsets selected its endpoints.
func retainHosts(old, next *ResourceSet) (kept []resource.Change) {
	names := next.differingNames(old)
	now := &hostIndex{visible: map[string][]*newerEntry{}, inNamespace: map[string][]*newerEntry{}, byName: map[string]*newerEntry{}}
	for _, name := range names {
		if o := next.Get(name); o != nil {
			now.add(o)
		}
	}
	for _, name := range names {
		o := old.Get(name)
		if o == nil {
			continue
		}
		spec := specOf[*networking.ServiceEntry](o)
		isInMesh := spec.Location == networking.ServiceEntry_MESH_INTERNAL
		if generate.HasNoEndpoints(spec) && isInMesh { // it would hide a Kubernetes service that starts to run here
			continue
		}
		namespaces := resource.VisibleNamespaces(o.Namespace, spec.ExportTo)
		if e := now.byName[name]; e != nil && slices.Equal(e.spec.Hosts, spec.Hosts) {
			now.addMissingExports(e, namespaces)
			e.addMissingLabels(spec)
			if isInMesh {
				e.retainResolution(spec)
			}
		}
		hosts := slices.DeleteFunc(slices.Clone(spec.Hosts), func(host string) bool {
			lost := slices.ContainsFunc(namespaces, func(ns string) bool { return len(now.visibleTo(ns, host)) == 0 })
			if !lost {
				now.addMissingPorts(o, spec, namespaces, host)
			}
			return !lost
		})
		if len(hosts) == 0 {
			continue
		}
		namespace := o.Namespace
		if spec.WorkloadSelector == nil { // in another namespace, it would not find its pods
			namespace = now.namespaceFor(o.Namespace, namespaces, hosts)
		}
		if next.Get(name) == nil && len(hosts) == len(spec.Hosts) && namespace == o.Namespace {
			kept = append(kept, resource.Change{New: o})
			continue
		}
		if namespace != o.Namespace {
			spec.ExportTo = namespaces
		}
		spec.Hosts = hosts
		kept = append(kept, resource.Change{New: retainedCopy(o, namespace, spec)})
	}
	for _, e := range now.order {
		if e.changed {
			kept = append(kept, resource.Change{Old: e.object, New: withSpec(e.object, e.object.Namespace, e.object.Name, e.spec)})
		}
	}
	return kept
}

// addMissingExports exports an entry that selects pods, or is joined with one that does, to the
// namespaces that would lose its host. A copy could not share the pods' namespace.
func (h *hostIndex) addMissingExports(e *newerEntry, namespaces []string) {
	host := e.spec.Hosts[0]
	selectsPods := func(other *newerEntry) bool { return other.spec.WorkloadSelector != nil }
	if len(e.spec.Hosts) > 1 || slices.Contains(e.spec.ExportTo, "~") || !slices.ContainsFunc(h.inNamespace[e.object.Namespace+"/"+host], selectsPods) {
		return
	}
	for _, namespace := range namespaces {
		hasHost := slices.ContainsFunc(h.visibleTo(namespace, host), func(other *newerEntry) bool {
			return other == e || !slices.Contains(other.retainedFor, namespace)
		})
		if namespace != "*" && namespace != "~" && !hasHost {
			e.spec.ExportTo, e.retainedFor, e.changed = append(e.spec.ExportTo, namespace), append(e.retainedFor, namespace), true
			h.visible[namespace+"/"+host] = append(h.visible[namespace+"/"+host], e)
		}
	}
}

// retainResolution delays a change of an entry's resolution until the routes have changed.
func (e *newerEntry) retainResolution(from *networking.ServiceEntry) {
	const static, dns = networking.ServiceEntry_STATIC, networking.ServiceEntry_DNS
	leadsToService := len(e.spec.Endpoints) == 1 && strings.Contains(e.spec.Endpoints[0].Address, ".svc.")
	hasSamePorts := slices.EqualFunc(from.Ports, e.spec.Ports, func(a, b *networking.ServicePort) bool { return proto.Equal(a, b) })
	switch {
	case from.Resolution == dns && e.spec.Resolution == static && !generate.HasNoEndpoints(e.spec):
		// An EnvoyFilter may still turn the host into an aggregate, which Envoy rejects for a STATIC entry.
		e.spec.Resolution, e.changed = dns, true
	case from.Resolution == static && len(from.Endpoints) > 0 && leadsToService && hasSamePorts:
		// The service has moved to this cluster. Proxies would have no endpoints until they have resolved its name.
		e.spec.Resolution, e.spec.Endpoints, e.spec.SubjectAltNames, e.changed = static, from.Endpoints, from.SubjectAltNames, true
	}
}

// addMissingLabels gives the endpoints that an older entry had, too, the labels that they had there.
// If a label now has another value, it adds a copy of the endpoint.
func (e *newerEntry) addMissingLabels(from *networking.ServiceEntry) {
	for _, was := range from.Endpoints {
		var same []*networking.WorkloadEntry
		for _, ep := range e.spec.Endpoints {
			if ep.Address == was.Address {
				same = append(same, ep)
			}
		}
		if len(same) == 0 || len(was.Labels) == 0 {
			continue
		}
		i := slices.IndexFunc(same, func(ep *networking.WorkloadEntry) bool { return !labels.Conflicts(ep.Labels, was.Labels) })
		if i < 0 {
			i, same = len(same), append(same, proto.CloneOf(same[0]))
			same[i].Labels, e.spec.Endpoints = nil, append(e.spec.Endpoints, same[i])
		}
		merged := labels.Merge(was.Labels, same[i].Labels)
		same[i].Labels, e.changed = merged, e.changed || len(merged) > len(same[i].Labels)
	}
}

// namespaceFor returns the namespace for an entry that is kept: its own, unless that now
// has another entry for one of the hosts. istiod joins the endpoints of all entries for a
// host in one namespace, whoever may see them, so that a gateway would send calls out
// again.
func (h *hostIndex) namespaceFor(namespace string, namespaces, hosts []string) string {
	others := func(in string) (all []*newerEntry) {
		for _, host := range hosts {
			all = append(all, h.inNamespace[in+"/"+host]...)
		}
		return all
	}
	candidates := append([]string{namespace}, namespaces...)
	for _, e := range others(namespace) {
		candidates = append(candidates, resource.VisibleNamespaces(e.object.Namespace, e.spec.ExportTo)...)
	}
	for _, candidate := range candidates {
		if candidate != "*" && len(others(candidate)) == 0 {
			return candidate
		}
	}
	return namespace
}

// addMissingPorts adds the ports that a host had to the newer entry of the same name or,
// if there is none, to the first entry for the host that a namespace sees.
func (h *hostIndex) addMissingPorts(o *resource.Resource, from *networking.ServiceEntry, namespaces []string, host string) {
	for _, namespace := range namespaces {
		entries := h.visibleTo(namespace, host)
		if i := slices.IndexFunc(entries, func(e *newerEntry) bool { return e.object.FullName() == o.FullName() }); i >= 0 {
			entries = entries[i : i+1]
		}
		for _, port := range from.Ports {
			isSame := func(p *networking.ServicePort) bool { return p.Number == port.Number }
			if !slices.ContainsFunc(entries, func(e *newerEntry) bool { return slices.ContainsFunc(e.spec.Ports, isSame) }) {
				addPort(entries[0].spec, from, port)
				entries[0].changed = true
			}
		}
	}
}

// addPort copies a port from an older entry. Endpoints that both entries have keep their
// target port. A new endpoint gets the port on which it takes all other calls, if there
// is just one.
func addPort(to, from *networking.ServiceEntry, port *networking.ServicePort) {
	added := proto.Clone(port).(*networking.ServicePort)
	if slices.ContainsFunc(to.Ports, func(p *networking.ServicePort) bool { return p.Name == added.Name }) {
		added.Name = fmt.Sprint("retained-", added.Number)
	}
	if to.WorkloadSelector == nil && from.WorkloadSelector != nil {
		added.TargetPort = 0 // it was the pods'
	}
	for _, ep := range to.Endpoints {
		target := commonTarget(ep)
		if i := slices.IndexFunc(from.Endpoints, func(was *networking.WorkloadEntry) bool { return was.Address == ep.Address }); i >= 0 {
			target = from.Endpoints[i].Ports[port.Name]
		}
		if target == 0 {
			continue
		}
		if ep.Ports == nil {
			ep.Ports = map[string]uint32{}
		}
		ep.Ports[added.Name] = target
	}
	to.Ports = append(to.Ports, added)
}

// commonTarget is the port to which an endpoint leads all that it names, or 0.
func commonTarget(ep *networking.WorkloadEntry) (target uint32) {
	for _, t := range ep.Ports {
		if target != 0 && t != target {
			return 0
		}
		target = t
	}
	return target
}
