package snapshot

import (
	"slices"
	"strings"
	"weak"

	"google.golang.org/protobuf/proto"
	networking "istio.io/api/networking/v1alpha3"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// RetainFrom returns s plus the parts of old that s removes. The xDS server sends this intermediate set first,
// because the client's other objects may still refer to those parts. Once the client has all the new objects,
// the server sends s itself. RetainFrom returns s if nothing needs to be kept. What is kept depends on the
// type:
//
//   - ServiceEntry: removed hosts and ports, for each namespace to which they were visible. An entry whose
//     resolution changes may also keep its old resolution or endpoints.
//   - DestinationRule: removed rules, subsets and port settings.
//   - Gateway: removed objects.
//   - PeerAuthentication, RequestAuthentication, AuthorizationPolicy: a removed object, unless another object
//     of the same kind and action protects the same workloads. The workloads would otherwise be unprotected. A
//     removed DENY policy is always kept. A policy that closes a namespace is never kept, and a new one is omitted, because
//     istiod stores the objects of a response one at a time.
//   - Sidecar: the hosts listed by the old Sidecar for the same workloads. A new Sidecar is omitted, because it
//     could only hide hosts.
//   - EnvoyFilter: removed objects that have the [resource.PolicyFilterLabel].
//   - Other types: nothing, because no object refers to them.
//
// If old is itself a result of s.RetainFrom, the result is old. If one set was derived from the other, the cost
// is proportional to their difference.
func (s *ResourceSet) RetainFrom(old *ResourceSet) *ResourceSet {
	if old == nil || old == s || retainers[s.Type.ID] == nil {
		return s
	}
	s.retaining.Lock()
	defer s.retaining.Unlock()
	if known := s.retained[old.version].Value(); known != nil {
		return known
	}
	result := s
	if kept := retainers[s.Type.ID](old, s); len(kept) > 0 {
		result = s.pool.derive(s, kept, s)
	}
	if s.retained == nil || len(s.retained) == maxCachedResults {
		s.retained = map[string]weak.Pointer[ResourceSet]{}
	}
	s.retained[old.version] = weak.Make(result)
	return result
}

// maxCachedResults limits how many results of RetainFrom, and how many comparisons, a set caches.
const maxCachedResults = 8

// retainers maps each type to the function that computes the changes that next needs in order to still provide
// everything that old provides.
var retainers = [resource.TypeCount]func(old, next *ResourceSet) []resource.Change{
	resource.ServiceEntry:          retainHosts,
	resource.DestinationRule:       retainSubsets,
	resource.Gateway:               retainObjects,
	resource.PeerAuthentication:    retainPolicies,
	resource.RequestAuthentication: retainPolicies,
	resource.AuthorizationPolicy:   retainPolicies,
	resource.EnvoyFilter:           retainPolicyFilters,
	resource.Sidecar:               retainSidecarHosts,
}

// retainObjects keeps objects that were removed.
func retainObjects(old, next *ResourceSet) (kept []resource.Change) {
	for _, name := range next.differingNames(old) {
		if next.Get(name) == nil {
			kept = append(kept, resource.Change{New: old.Get(name)})
		}
	}
	return kept
}

// retainPolicyFilters keeps the removed EnvoyFilters that policies depend on.
func retainPolicyFilters(old, next *ResourceSet) []resource.Change {
	return slices.DeleteFunc(retainObjects(old, next), func(c resource.Change) bool {
		return c.New.Labels[resource.PolicyFilterLabel] == ""
	})
}

// retainPolicies keeps security objects that were removed from their workloads, unless
// another one still protects the workloads.
func retainPolicies(old, next *ResourceSet) (kept []resource.Change) {
	for _, name := range next.differingNames(old) {
		before, after := old.Get(name), next.Get(name)
		switch {
		case before == nil && isClosingPolicy(after) && !old.hasPolicyFor(after.Namespace, after.Workloads):
			kept = append(kept, resource.Change{Old: after})
		case before == nil, isClosingPolicy(before):
		case after != nil && after.Workloads == before.Workloads:
		case !onlyDenies(before) && next.hasPolicyFor(before.Namespace, before.Workloads):
		case after == nil:
			kept = append(kept, resource.Change{New: before})
		default:
			kept = append(kept, resource.Change{New: retainedCopy(before, before.Namespace, specOf[proto.Message](before))})
		}
	}
	return kept
}

func isClosingPolicy(o *resource.Resource) bool { return o.Labels[resource.ClosingPolicyLabel] != "" }

// onlyDenies reports whether o can only deny calls, which means that removing o never causes a call to be
// denied.
func onlyDenies(o *resource.Resource) bool {
	if o.Type.ID != resource.AuthorizationPolicy {
		return false
	}
	return specOf[*security.AuthorizationPolicy](o).Action != security.AuthorizationPolicy_ALLOW
}

// hasPolicyFor reports whether the set contains an object that applies to the given workloads in namespace.
func (s *ResourceSet) hasPolicyFor(namespace, workloads string) (found bool) {
	s.objects.Ascend(namespace+"/", func(_ string, o *resource.Resource) bool {
		found = o.Namespace == namespace && o.Workloads == workloads
		return o.Namespace == namespace && !found
	})
	return found
}

// retainSubsets keeps removed DestinationRules, subsets and port settings. The new rule for a host may have a
// different name than the old rule.
func retainSubsets(old, next *ResourceSet) (kept []resource.Change) {
	names := next.differingNames(old)
	rules := map[ruleKey]*newerRule{}
	public := map[string]*newerRule{} // rules that are visible to all namespaces, by host
	order := []*newerRule{}
	for _, name := range names {
		if o := next.Get(name); o != nil {
			r := &newerRule{object: o, spec: specOf[*networking.DestinationRule](o)}
			if key := ruleKeyOf(o, r.spec); rules[key] == nil {
				rules[key] = r
				order = append(order, r)
				if slices.Contains(resource.VisibleNamespaces(o.Namespace, r.spec.ExportTo), "*") && r.spec.WorkloadSelector == nil {
					public[r.spec.Host] = r
				}
			}
		}
	}

	for _, name := range names {
		o := old.Get(name)
		if o == nil {
			continue
		}
		spec := specOf[*networking.DestinationRule](o)
		r := rules[ruleKeyOf(o, spec)]
		if r == nil && spec.WorkloadSelector == nil {
			r = public[spec.Host] // keeping the old namespace-local rule would shadow this public rule
		}
		for _, private := range order { // these rules would shadow the old rule, so they need its subsets
			isOtherPrivate := private != r && private != public[spec.Host]
			if private.spec.Host == spec.Host && isOtherPrivate && private.spec.WorkloadSelector == nil {
				private.addMissing(&networking.DestinationRule{Subsets: spec.Subsets})
			}
		}

		forAllPods := &networking.DestinationRule{Host: spec.Host, ExportTo: spec.ExportTo}
		switch {
		case r != nil:
			r.addMissing(spec)
		case spec.WorkloadSelector != nil && rules[ruleKeyOf(o, forAllPods)] != nil:
			// The newer rule for all pods now applies to these pods too.
		case next.Get(name) == nil:
			kept = append(kept, resource.Change{New: o})
		default:
			kept = append(kept, resource.Change{New: retainedCopy(o, o.Namespace, spec)})
		}
	}

	for _, r := range order {
		if r.changed {
			kept = append(kept, resource.Change{Old: r.object, New: withSpec(r.object, r.object.Namespace, r.object.Name, r.spec)})
		}
	}
	return kept
}

// newerRule is a DestinationRule of the newer set.
type newerRule struct {
	object  *resource.Resource
	spec    *networking.DestinationRule
	changed bool
}

// addMissing adds the subsets and port settings of an older rule for the same host, so
// that calls to them work as before.
func (r *newerRule) addMissing(from *networking.DestinationRule) {
	for _, subset := range from.Subsets {
		if !slices.ContainsFunc(r.spec.Subsets, func(s *networking.Subset) bool { return s.Name == subset.Name }) {
			r.spec.Subsets = append(r.spec.Subsets, subset)
			r.changed = true
		}
	}
	for _, port := range from.GetTrafficPolicy().GetPortLevelSettings() {
		same := func(p *networking.TrafficPolicy_PortTrafficPolicy) bool {
			return p.Port.GetNumber() == port.Port.GetNumber()
		}
		if !slices.ContainsFunc(r.spec.GetTrafficPolicy().GetPortLevelSettings(), same) {
			if r.spec.TrafficPolicy == nil {
				r.spec.TrafficPolicy = &networking.TrafficPolicy{}
			}
			r.spec.TrafficPolicy.PortLevelSettings = append(r.spec.TrafficPolicy.PortLevelSettings, port)
			r.changed = true
		}
	}
}

// A ruleKey identifies the host and the callers that a rule applies to.
type ruleKey struct {
	namespace, host string
	visibleTo       string // comma-separated namespaces
	selector        string // the encoded workload selector
}

func ruleKeyOf(o *resource.Resource, spec *networking.DestinationRule) ruleKey {
	return ruleKey{
		namespace: o.Namespace,
		host:      spec.Host,
		visibleTo: strings.Join(resource.VisibleNamespaces(o.Namespace, spec.ExportTo), ","),
		selector:  resource.MustMarshal(spec.WorkloadSelector),
	}
}

// retainedCopy returns a copy of the old object o with the given spec, renamed so that it does not collide with
// the new object.
func retainedCopy(o *resource.Resource, namespace string, spec proto.Message) *resource.Resource {
	return withSpec(o, namespace, generate.RetainedName(o), spec)
}

// withSpec returns a copy of o with the given namespace, name and spec.
func withSpec(o *resource.Resource, namespace, name string, spec proto.Message) *resource.Resource {
	made, err := resource.NewResource(&resource.Config{
		Type: o.Type, Namespace: namespace, Name: name, Labels: o.Labels, Annotations: o.Annotations,
		CreatedAt: o.CreatedAt, Spec: spec, Origins: o.Origins,
	})
	if err != nil {
		panic(err) // unreachable: every part has been encoded before
	}
	return made
}

// specOf decodes an object's spec.
func specOf[T proto.Message](o *resource.Resource) T {
	spec, err := o.Spec()
	if err != nil {
		panic(err) // unreachable: this process encoded the spec
	}
	return spec.(T)
}

// retainSidecarHosts adds to each Sidecar the hosts that old Sidecars for the same workloads listed. It omits
// Sidecars for workloads that had none before.
func retainSidecarHosts(old, next *ResourceSet) (changes []resource.Change) {
	names := next.differingNames(old)
	type podsKey struct{ namespace, workloads string }
	older := map[podsKey][]*networking.Sidecar{}
	for _, name := range names {
		if o := old.Get(name); o != nil {
			key := podsKey{o.Namespace, o.Workloads}
			older[key] = append(older[key], specOf[*networking.Sidecar](o))
		}
	}

	for _, name := range names {
		o := next.Get(name)
		if o == nil {
			continue
		}
		before := older[podsKey{o.Namespace, o.Workloads}]
		if len(before) == 0 {
			changes = append(changes, resource.Change{Old: o})
			continue
		}
		spec := specOf[*networking.Sidecar](o)
		widened := false
		for _, sidecar := range before {
			widened = addHosts(spec, sidecar) || widened
		}
		if widened {
			changes = append(changes, resource.Change{Old: o, New: withSpec(o, o.Namespace, o.Name, spec)})
		}
	}
	return changes
}

// addHosts copies the hosts of from's egress listeners to the matching listeners of to, and reports whether it
// added any. A Sidecar without egress listeners is treated as allowing all hosts.
func addHosts(to, from *networking.Sidecar) (added bool) {
	listeners := from.Egress
	if len(listeners) == 0 {
		listeners = []*networking.IstioEgressListener{{Hosts: []string{"*/*"}}}
	}
	for _, l := range to.Egress {
		for _, other := range listeners {
			if l.Bind != other.Bind || l.Port.GetNumber() != other.Port.GetNumber() {
				continue
			}
			if slices.ContainsFunc(other.Hosts, func(host string) bool { return !slices.Contains(l.Hosts, host) }) {
				l.Hosts = sorted.Unique(slices.Concat(l.Hosts, other.Hosts))
				added = true
			}
		}
	}
	return added
}
