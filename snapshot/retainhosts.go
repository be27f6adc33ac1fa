package snapshot

import (
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// hostIndex indexes the newer set's ServiceEntries by host.
type hostIndex struct {
	visible     map[hostKey][]*newerEntry // for each namespace to which the host is visible, or for "*"
	inNamespace map[hostKey][]*newerEntry // for the namespace of the entry
	byName      map[string]*newerEntry
	order       []*newerEntry
}

type hostKey struct{ namespace, host string }

// newerEntry is a ServiceEntry of the newer set.
type newerEntry struct {
	object  *resource.Resource
	spec    *networking.ServiceEntry
	changed bool

	retainedFor []string // the namespaces that were added to its exportTo
}

func (h *hostIndex) add(o *resource.Resource) {
	e := &newerEntry{object: o, spec: specOf[*networking.ServiceEntry](o)}
	h.order = append(h.order, e)
	h.byName[o.FullName()] = e
	for _, host := range e.spec.Hosts {
		h.inNamespace[hostKey{o.Namespace, host}] = append(h.inNamespace[hostKey{o.Namespace, host}], e)
		for _, namespace := range resource.VisibleNamespaces(o.Namespace, e.spec.ExportTo) {
			h.visible[hostKey{namespace, host}] = append(h.visible[hostKey{namespace, host}], e)
		}
	}
}

// visibleTo returns the entries for host that are visible to namespace.
func (h *hostIndex) visibleTo(namespace, host string) []*newerEntry {
	if namespace == "*" {
		return h.visible[hostKey{"*", host}]
	}
	return slices.Concat(h.visible[hostKey{namespace, host}], h.visible[hostKey{"*", host}])
}

// retainHosts keeps removed ServiceEntry hosts and ports for each namespace to which they were visible. If a
// different entry now provides the host to a namespace, retainHosts adds the missing ports to that entry. An
// entry that exists in both sets also keeps the namespaces that it was exported to, and the labels by which
// subsets selected its endpoints.
func retainHosts(old, next *ResourceSet) (kept []resource.Change) {
	names := next.differingNames(old)
	now := &hostIndex{visible: map[hostKey][]*newerEntry{}, inNamespace: map[hostKey][]*newerEntry{}, byName: map[string]*newerEntry{}}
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
		if generate.HasNoEndpoints(spec) && isInMesh { // keeping it would shadow a Kubernetes service that starts running in this cluster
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
		if spec.WorkloadSelector == nil { // an entry with a selector cannot move, because it only selects pods in its own namespace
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

// addMissingExports exports e to those of the given namespaces that would otherwise lose its host. It applies
// only if e selects pods or istiod merges e with an entry that does, because a retained copy could not be
// placed in the pods' namespace.
func (h *hostIndex) addMissingExports(e *newerEntry, namespaces []string) {
	if len(e.spec.Hosts) > 1 || slices.Contains(e.spec.ExportTo, "~") {
		return
	}
	host := e.spec.Hosts[0]
	selectsPods := func(other *newerEntry) bool { return other.spec.WorkloadSelector != nil }
	if !slices.ContainsFunc(h.inNamespace[hostKey{e.object.Namespace, host}], selectsPods) {
		return
	}

	for _, namespace := range namespaces {
		hasHost := slices.ContainsFunc(h.visibleTo(namespace, host), func(other *newerEntry) bool {
			return other == e || !slices.Contains(other.retainedFor, namespace)
		})
		if namespace != "*" && namespace != "~" && !hasHost {
			e.spec.ExportTo = append(e.spec.ExportTo, namespace)
			e.retainedFor = append(e.retainedFor, namespace)
			e.changed = true
			h.visible[hostKey{namespace, host}] = append(h.visible[hostKey{namespace, host}], e)
		}
	}
}

// retainResolution keeps an entry's old resolution or endpoints in the cases where proxies can't switch between
// STATIC and DNS resolution in one step.
func (e *newerEntry) retainResolution(from *networking.ServiceEntry) {
	const static, dns = networking.ServiceEntry_STATIC, networking.ServiceEntry_DNS
	leadsToService := len(e.spec.Endpoints) == 1 && strings.Contains(e.spec.Endpoints[0].Address, ".svc.")
	hadStaticEndpoints := from.Resolution == static && len(from.Endpoints) > 0
	switch {
	case from.Resolution == dns && e.spec.Resolution == static && !generate.HasNoEndpoints(e.spec):
		// An EnvoyFilter may still turn the host into an aggregate, which Envoy rejects for a STATIC entry.
		e.spec.Resolution = dns
		e.changed = true
	case hadStaticEndpoints && leadsToService && hasSamePorts(from, e.spec):
		// The service has moved to this cluster. Without the old endpoints, proxies would have none until they
		// resolve the service's DNS name. The resolution changes at once, because the new EnvoyFilter needs it.
		e.spec.Endpoints = from.Endpoints
		e.spec.SubjectAltNames = from.SubjectAltNames
		e.changed = true
	case !leadsToService && replacesAddressesWithNames(from, e.spec):
		// When a STATIC entry changes to DNS, istiod removes its endpoints from the proxies immediately, before
		// they have resolved the names. Change only the resolution first, because IP addresses need no lookup.
		// After that, Envoy keeps using the old endpoints until it has resolved the new ones.
		e.spec.Endpoints = from.Endpoints
		e.changed = true
	}
}

func hasSamePorts(a, b *networking.ServiceEntry) bool {
	return slices.EqualFunc(a.Ports, b.Ports, func(a, b *networking.ServicePort) bool { return proto.Equal(a, b) })
}

// replacesAddressesWithNames reports whether an entry gets its first endpoint with a DNS name, and its old
// endpoints can stand in for the new ones. They can if the ports and identities are the same, and if every
// subset that selects a new endpoint also selects an old one.
func replacesAddressesWithNames(from, to *networking.ServiceEntry) bool {
	if to.Resolution != networking.ServiceEntry_DNS {
		return false
	}
	hasName := func(ep *networking.WorkloadEntry) bool { return net.ParseIP(ep.Address) == nil }
	getsFirstName := !slices.ContainsFunc(from.Endpoints, hasName) && slices.ContainsFunc(to.Endpoints, hasName)
	if !getsFirstName {
		return false
	}

	hasNewLabels := func(ep *networking.WorkloadEntry) bool {
		return !slices.ContainsFunc(from.Endpoints, func(before *networking.WorkloadEntry) bool {
			return maps.Equal(before.Labels, ep.Labels)
		})
	}
	isSameService := hasSamePorts(from, to) && slices.Equal(from.SubjectAltNames, to.SubjectAltNames)
	return isSameService && !slices.ContainsFunc(to.Endpoints, hasNewLabels)
}

// SwitchesToDNS reports whether a ServiceEntry has STATIC resolution in old and DNS resolution in s. Proxies
// then need time to apply the result of [ResourceSet.RetainFrom], even if no route changes. It returns false
// if old is nil or the sets contain another type. The result is cached, and shared by all clients that have old.
func (s *ResourceSet) SwitchesToDNS(old *ResourceSet) bool {
	if old == nil || old == s || s.Type.ID != resource.ServiceEntry {
		return false
	}
	return s.cachedComparison(comparisonKey{oldHosts: old.version}, func() bool {
		return slices.ContainsFunc(s.differingNames(old), func(name string) bool {
			before, after := old.Get(name), s.Get(name)
			if before == nil || after == nil {
				return false
			}
			return specOf[*networking.ServiceEntry](after).Resolution == networking.ServiceEntry_DNS &&
				specOf[*networking.ServiceEntry](before).Resolution == networking.ServiceEntry_STATIC
		})
	})
}

// addMissingLabels restores the old labels of each endpoint that is in both from and e. If a label's value has
// changed, it adds a copy of the endpoint with the old labels.
func (e *newerEntry) addMissingLabels(from *networking.ServiceEntry) {
	for _, before := range from.Endpoints {
		var same []*networking.WorkloadEntry
		for _, ep := range e.spec.Endpoints {
			if ep.Address == before.Address {
				same = append(same, ep)
			}
		}
		if len(same) == 0 || len(before.Labels) == 0 {
			continue
		}

		i := slices.IndexFunc(same, func(ep *networking.WorkloadEntry) bool { return !labels.Conflicts(ep.Labels, before.Labels) })
		if i < 0 {
			i = len(same)
			same = append(same, proto.CloneOf(same[0]))
			same[i].Labels = nil
			e.spec.Endpoints = append(e.spec.Endpoints, same[i])
		}
		merged := labels.Merge(before.Labels, same[i].Labels)
		e.changed = e.changed || len(merged) > len(same[i].Labels)
		same[i].Labels = merged
	}
}

// namespaceFor returns the namespace for a retained entry. This is the entry's own namespace, unless that
// namespace now contains another entry for one of the hosts. istiod merges the endpoints of all entries for a
// host within a namespace, regardless of their visibility, which would make a gateway send incoming calls back
// out of the cluster.
func (h *hostIndex) namespaceFor(namespace string, namespaces, hosts []string) string {
	others := func(in string) (all []*newerEntry) {
		for _, host := range hosts {
			all = append(all, h.inNamespace[hostKey{in, host}]...)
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

// addMissingPorts adds the host's old ports to the newer entry with the same name as o or, if there is none, to
// the first entry for the host that is visible to each namespace.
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

// addPort copies port from the old entry from to the new entry to. Endpoints that are in both entries keep
// their target port. A new endpoint uses the target port that all its other ports map to, if there is exactly
// one.
func addPort(to, from *networking.ServiceEntry, port *networking.ServicePort) {
	added := proto.Clone(port).(*networking.ServicePort)
	if slices.ContainsFunc(to.Ports, func(p *networking.ServicePort) bool { return p.Name == added.Name }) {
		added.Name = fmt.Sprint("retained-", added.Number)
	}
	if to.WorkloadSelector == nil && from.WorkloadSelector != nil {
		added.TargetPort = 0 // the target port referred to the selected pods
	}

	for _, ep := range to.Endpoints {
		target := commonTarget(ep)
		hasSameAddress := func(before *networking.WorkloadEntry) bool { return before.Address == ep.Address }
		if i := slices.IndexFunc(from.Endpoints, hasSameAddress); i >= 0 {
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

// commonTarget returns the target port that all of ep's named ports map to, or 0 if they differ.
func commonTarget(ep *networking.WorkloadEntry) (target uint32) {
	for _, t := range ep.Ports {
		if target != 0 && t != target {
			return 0
		}
		target = t
	}
	return target
}
