package guard

import (
	"cmp"
	"encoding/binary"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
)

// A policyDiff finds the pods whose policies may differ between two States, and compares their protection once
// per cluster class.
type policyDiff struct {
	diff      *diff.Diff
	old, next *state.State
	only      []intent.Path // the clusters to look at, in path order; nil for all

	decoded map[rawUnit][]rawPolicy
	raw     map[rawNamespace][]rawPolicy
	budget  admit.Budget
}

func newPolicyDiff(d *diff.Diff) *policyDiff {
	return &policyDiff{diff: d, old: d.Old, next: d.New, decoded: map[rawUnit][]rawPolicy{}, raw: map[rawNamespace][]rawPolicy{}}
}

// A target is the set of pods that one selector matches in a namespace on a set of clusters.
type target struct {
	namespace string
	labels    []string      // key=value, in order
	clusters  []intent.Path // in path order
}

// isSelectedBy reports whether a selector with labels is certain to match all of t's pods.
func (t *target) isSelectedBy(labels []string) bool {
	return !slices.ContainsFunc(labels, func(label string) bool { return !slices.Contains(t.labels, label) })
}

// protectionTypes are the types of objects that refuse calls.
var protectionTypes = append(slices.Clip(applied.PolicyTypes), resource.NetworkPolicy)

// A rawPolicy is a raw object of one of the protectionTypes.
type rawPolicy struct {
	admit.Object
	labels []string // of the pods that it selects
}

// A rawUnit identifies the content of an Istio resource or a generator's result.
type rawUnit struct {
	unit      *intent.Object
	namespace string
}

type rawNamespace struct {
	state     *state.State
	namespace string
}

// policiesOf returns the policies of an Istio resource or a generator's result.
func (c *policyDiff) policiesOf(st *state.State, unit *intent.Object) []rawPolicy {
	if unit.Kind() != intent.KindIstioResource { // not cached, because the owners of a generator's objects depend on the State
		hasOtherOwner := func(o plan.RawObject) bool { return topology.OwnerOf(st, unit, o.Object) != "" }
		return decodePolicies(unit, slices.DeleteFunc(plan.GeneratedObjects(unit), hasOtherOwner)...)
	}

	key := rawUnit{unit: unit, namespace: st.ResourceNamespace(unit)}
	policies, isKnown := c.decoded[key]
	if !isKnown {
		policies = decodePolicies(unit, plan.IstioResource(st, unit))
		c.decoded[key] = policies
	}
	return policies
}

// decodePolicies returns the valid policies among a unit's objects.
func decodePolicies(unit *intent.Object, objects ...plan.RawObject) (out []rawPolicy) {
	for _, raw := range objects {
		if t, ok := resource.TypeByGroupKind(raw.Object.Group(), raw.Object.Kind); !ok || !slices.Contains(protectionTypes, t.ID) {
			continue
		}
		if config, violation := generate.Decode(raw); violation == nil {
			o := admit.Object{Config: config, Unit: unit.Path}
			out = append(out, rawPolicy{o, labelsOf(o)})
		}
	}
	return out
}

// labelsOf returns the sorted labels of the pods that policy o selects. Any other selection mechanism is
// represented as a pseudo-label, so that only an identical mechanism matches the same pods.
func labelsOf(o admit.Object) (out []string) {
	labels := admit.SelectorOf(o)
	if o.Type.ID == resource.NetworkPolicy {
		selector := admit.NetworkPolicyOf(o).PodSelector
		labels = selector.MatchLabels
		for _, e := range selector.MatchExpressions {
			out = append(out, e.Key+" "+string(e.Operator)+" ("+strings.Join(e.Values, ",")+")")
		}
	}
	for key, value := range labels {
		out = append(out, key+"="+value)
	}
	for _, ref := range ambient.Targets(o.Spec) {
		out = append(out, ref.GetKind()+" "+ref.GetName())
	}
	if admit.HasTargets(o) && len(out) == 0 {
		out = append(out, "a targetRef")
	}
	slices.Sort(out)
	return out
}

// resourcesIn returns the policies of the Istio resources in a namespace, on any cluster.
func (c *policyDiff) resourcesIn(st *state.State, namespace string) []rawPolicy {
	key := rawNamespace{st, namespace}
	out, isKnown := c.raw[key]
	if isKnown || st.Len(intent.KindIstioResource) == 0 {
		return out
	}
	for _, id := range protectionTypes {
		for unit := range topology.ResourcesIn(st, resource.Types[id].Group, resource.Types[id].Kind, namespace) {
			out = append(out, c.policiesOf(st, unit)...)
		}
	}
	c.raw[key] = out
	return out
}

// clustersOf returns the clusters of unit that c examines, sorted by path.
func (c *policyDiff) clustersOf(st *state.State, unit intent.Path) []intent.Path {
	o := st.Get(unit)
	switch {
	case o == nil:
		return nil
	case c.only != nil:
		return slices.DeleteFunc(slices.Clone(c.only), func(cluster intent.Path) bool { return !plan.Concerns(st, o, st.Get(cluster)) })
	}
	return plan.UnitClusters(st, o)
}

// targets returns the pods whose policies may be changed by units.
func (c *policyDiff) targets(units []intent.Path) []*target {
	type targetKey struct{ namespace, labels string }
	found := map[targetKey]*target{}
	add := func(namespace string, labels []string, clusters []intent.Path) {
		key := targetKey{namespace, strings.Join(labels, ",")}
		if found[key] == nil {
			found[key] = &target{namespace: namespace, labels: labels}
		}
		if t := found[key]; !slices.Equal(t.clusters, clusters) {
			t.clusters = state.UniteClusters(t.clusters, clusters)
		}
	}
	for _, path := range units {
		for _, st := range []*state.State{c.old, c.next} {
			switch unit := st.Get(path); {
			case unit == nil:
			case unit.Kind() == intent.KindService:
				clusters := c.only
				if clusters == nil {
					clusters = topology.ServerClusters(st, unit)
				}
				add(st.Namespace(path), intent.LabelPairs(st.PodLabels(unit)), clusters)
			case unit.Kind() == intent.KindIstioResource, unit.Kind() == intent.KindGeneratorResult:
				if policies := c.policiesOf(st, unit); len(policies) > 0 {
					clusters := c.changedClusters(st, path)
					for _, policy := range policies {
						c.addSelected(policy, clusters, add)
					}
				}
			}
		}
	}
	return slices.Collect(maps.Values(found))
}

// changedClusters returns the clusters of the raw unit at path in st on which the unit may select different
// pods in the other State.
func (c *policyDiff) changedClusters(st *state.State, path intent.Path) (out []intent.Path) {
	clusters := c.clustersOf(st, path)
	unit := c.old.Get(path)
	isUnchangedResource := unit == c.next.Get(path) && unit.Kind() == intent.KindIstioResource
	if !isUnchangedResource || c.old.ResourceNamespace(unit) != c.next.ResourceNamespace(unit) {
		return clusters
	}

	for i, r := range c.recordsOf(clusters) {
		if r.before == r.after {
			continue
		}
		isInBoth := plan.Concerns(c.old, unit, r.before) && plan.Concerns(c.next, unit, r.after)
		keepsRoot := isInBoth && r.before.ClusterSpec().RootNamespace() == r.after.ClusterSpec().RootNamespace()
		if !keepsRoot || r.before.ClusterSpec().IstioRevision() != r.after.ClusterSpec().IstioRevision() {
			out = append(out, clusters[i])
		}
	}
	return out
}

// allNamespaces is the namespace of the pods that only policies in Istio's root namespace select. No real
// namespace contains a space.
const allNamespaces = "all namespaces"

// An addTargetFunc records the pods with labels in a namespace of some clusters.
type addTargetFunc func(namespace string, labels []string, clusters []intent.Path)

// A policyReach says where a policy applies. A cluster whose root namespace changes can be both local and mesh-wide.
type policyReach struct {
	all        []intent.Path
	local      []intent.Path // the clusters on which the policy applies to its own namespace
	meshWide   []intent.Path // the clusters on which it applies to all namespaces
	namespaces []string      // the namespaces whose policies can select pods in the policy's namespace
}

func (c *policyDiff) reachOf(policy rawPolicy, clusters []intent.Path) policyReach {
	isRoot := func(record *intent.Object) bool {
		return record != nil && record.ClusterSpec().RootNamespace() == policy.Namespace && policy.Type.ID != resource.NetworkPolicy
	}
	reach := policyReach{all: clusters, namespaces: []string{policy.Namespace}}
	for i, r := range c.recordsOf(clusters) {
		if !isRoot(r.before) {
			reach.local = append(reach.local, clusters[i])
		}
		if isRoot(r.before) || isRoot(r.after) {
			reach.meshWide = append(reach.meshWide, clusters[i])
		}
		if r.before != nil && !slices.Contains(reach.namespaces, r.before.ClusterSpec().RootNamespace()) {
			reach.namespaces = append(reach.namespaces, r.before.ClusterSpec().RootNamespace())
		}
	}
	return reach
}

// addSelected adds the pods that policy selects on clusters. Pods that have their own policies become separate
// targets, because policy may override those policies.
func (c *policyDiff) addSelected(policy rawPolicy, clusters []intent.Path, add addTargetFunc) {
	addIfSelected := func(namespace string, labels []string, clusters []intent.Path) {
		if len(clusters) > 0 && (&target{labels: labels}).isSelectedBy(policy.labels) {
			add(namespace, labels, clusters)
		}
	}
	reach := c.reachOf(policy, clusters)
	addIfSelected(policy.Namespace, policy.labels, reach.local)
	addIfSelected(allNamespaces, policy.labels, reach.meshWide)
	if len(reach.meshWide) > 0 && policy.Type.ID == resource.AuthorizationPolicy {
		for _, namespace := range topology.ClosedNamespaces(c.old) {
			addIfSelected(namespace, nil, reach.meshWide)
		}
	}
	c.addPodsOfResources(policy, reach, addIfSelected)
	c.addPodsOfServices(policy, reach, addIfSelected)
}

// addPodsOfResources adds the pods of the IstioResources' policies that are within the reach of policy.
func (c *policyDiff) addPodsOfResources(policy rawPolicy, reach policyReach, add addTargetFunc) {
	for _, namespace := range reach.namespaces {
		for _, other := range c.resourcesIn(c.old, namespace) {
			add(policy.Namespace, other.labels, reach.local)
		}
	}
	if len(reach.meshWide) == 0 {
		return
	}

	for unit := range c.old.List(intent.KindIstioResource, "") {
		for _, other := range c.policiesOf(c.old, unit) {
			if other.Namespace == policy.Namespace && other.Type.ID != resource.NetworkPolicy {
				add(allNamespaces, other.labels, reach.meshWide)
			} else {
				add(other.Namespace, other.labels, state.CommonClusters(plan.UnitClusters(c.old, unit), reach.meshWide))
			}
		}
	}
}

// addPodsOfServices adds the pods of the services that are within the reach of policy.
func (c *policyDiff) addPodsOfServices(policy rawPolicy, reach policyReach, add addTargetFunc) {
	if len(reach.all) == 0 {
		return
	}
	addServices := func(services iter.Seq[*intent.Object], clusters []intent.Path) {
		for service := range services {
			labels := intent.LabelPairs(c.old.PodLabels(service))
			add(c.old.Namespace(service.Path), labels, state.CommonClusters(topology.ServerClusters(c.old, service), clusters))
		}
	}
	if len(reach.meshWide) == 0 && len(policy.labels) > 0 { // an index has the candidates
		addServices(topology.ServicesWithLabel(c.old, policy.Namespace, policy.labels[0]), reach.local)
		return
	}

	for group := range c.old.List(intent.KindGroup, "") {
		clusters := reach.meshWide
		if group.GroupSpec().Namespace == policy.Namespace {
			clusters = reach.all
		}
		if len(clusters) > 0 {
			addServices(c.old.List(intent.KindService, group.Path), clusters)
		}
	}
}

// A recordPair holds a cluster's record in each State. Either record may be nil.
type recordPair struct{ before, after *intent.Object }

// recordsOf returns the old and the new record of each cluster.
func (c *policyDiff) recordsOf(clusters []intent.Path) []recordPair {
	old, next := c.old.RecordsOf(clusters), c.next.RecordsOf(clusters)
	out := make([]recordPair, len(clusters))
	for i := range out {
		out[i] = recordPair{old[i], next[i]}
	}
	return out
}

// selectingServices returns the services that select the pods of a target, on any cluster.
func selectingServices(st *state.State, t *target) []*intent.Object {
	return slices.Collect(topology.ServicesSelecting(st, t.namespace, strings.Join(t.labels, ",")))
}

// selectingPolicies returns the policies that select t's pods on a cluster whose Istio root namespace is root.
func selectingPolicies(policies []rawPolicy, t *target, root string) (out []rawPolicy) {
	for _, p := range policies {
		isMeshWide := p.Namespace == root && p.Type.ID != resource.NetworkPolicy
		if (p.Namespace == t.namespace || isMeshWide) && t.isSelectedBy(p.labels) {
			out = append(out, p)
		}
	}
	return out
}

// resourcesOf returns the policies from IstioResources that select t's pods on any cluster whose Istio root
// namespace is root.
func (c *policyDiff) resourcesOf(st *state.State, t *target, root string) []rawPolicy {
	var out []rawPolicy
	for _, namespace := range slices.Compact([]string{t.namespace, root}) {
		policies := c.resourcesIn(st, namespace)
		out = append(out, selectingPolicies(policies, t, root)...)
	}
	return out
}

// A contributor returns a cluster's class for a unit that may have policies for some pods, or nil if the cluster
// doesn't receive the policies. It must be called in path order.
type contributor func(cluster intent.Path) *diff.Class

func (c *policyDiff) contributorsOf(st *state.State, t *target, root string) []contributor {
	out := []contributor{}
	add := func(unit *intent.Object, parts plan.Parts, clusters []intent.Path) {
		out = append(out, c.diff.Classifier(st, unit, parts).InOrder(state.CommonClusters(clusters, t.clusters)))
	}
	for _, service := range selectingServices(st, t) {
		add(service, plan.AccessPart, topology.ServerClusters(st, service))
	}
	for group := range topology.GroupsClosing(st, t.namespace) {
		add(group, plan.AllParts, plan.GroupClusters(st, group))
	}
	for _, policy := range c.resourcesOf(st, t, root) {
		unit := st.Get(policy.Unit)
		add(unit, plan.AllParts, plan.UnitClusters(st, unit))
	}
	return out
}

// classesOf partitions t's clusters so that, within a class, the pods have the same policies in each State. It
// omits new clusters, which have no pods yet.
//
// A cluster's key lists, for each State, its root namespace and then the class ID of each contributor. A zero byte follows
// each ID, which is never 0 itself. A cluster with policies from a generator also adds its path, and so stands alone.
func (c *policyDiff) classesOf(t *target) (classes [][]intent.Path) {
	states := [2]*state.State{c.old, c.next}
	contributors := [2]map[string][]contributor{{}, {}} // by root namespace
	places := map[string]int{}
	hasGenerators := c.old.Len(intent.KindGeneratorResult)+c.next.Len(intent.KindGeneratorResult) > 0
	var key []byte
	for _, records := range c.recordsOf(t.clusters) {
		if records.before == nil {
			continue
		}
		key = key[:0]
		for i, record := range []*intent.Object{records.before, records.after} {
			if record == nil {
				continue
			}
			root := record.ClusterSpec().RootNamespace()
			units := contributors[i][root]
			if units == nil {
				units = c.contributorsOf(states[i], t, root)
				contributors[i][root] = units
			}
			key = append(append(append(key, '/'), root...), '/')
			for _, classOf := range units {
				if class := classOf(record.Path); class != nil {
					key = binary.AppendUvarint(key, uint64(class.ID))
				}
				key = append(key, 0)
			}
			if hasGenerators && len(c.generatedPolicies(states[i], t, record)) > 0 {
				key = append(key, record.Path...)
			}
		}

		place, isKnown := places[string(key)]
		if !isKnown {
			place = len(classes)
			places[string(key)] = len(classes)
			classes = append(classes, nil)
		}
		classes[place] = append(classes[place], records.before.Path)
	}
	return classes
}

// generatedPolicies returns the policies of external generators that select the pods of a target on a cluster.
func (c *policyDiff) generatedPolicies(st *state.State, t *target, cluster *intent.Object) (out []rawPolicy) {
	for result := range topology.GeneratorResults(st, cluster.Path) {
		out = append(out, selectingPolicies(c.policiesOf(st, result), t, cluster.ClusterSpec().RootNamespace())...)
	}
	return out
}

// protectionOf returns the policies of a target's pods on a cluster.
func (c *policyDiff) protectionOf(st *state.State, t *target, cluster intent.Path) *protection {
	p := &protection{state: st, budget: &c.budget}
	record := st.Get(cluster)
	if record == nil {
		return p
	}
	p.record = record
	p.cluster = record.ClusterSpec()
	for _, service := range selectingServices(st, t) {
		if topology.IsAppOnCluster(st, service.Path.Group(), service.ServiceSpec().App, record) {
			p.addService(service, record)
		}
	}
	revision := record.ClusterSpec().IstioRevision()
	for _, policy := range append(c.resourcesOf(st, t, record.ClusterSpec().RootNamespace()), c.generatedPolicies(st, t, record)...) {
		if applied.IsDelivered(st, st.Get(policy.Unit), record) && cmp.Or(policy.Labels[resource.RevisionLabel], revision) == revision {
			p.policies = append(p.policies, policy.Object)
		}
	}
	return p
}

// compare returns the losses of a target's pods on a cluster, with their subjects and origins as in [losses.record].
func (c *policyDiff) compare(t *target, cluster intent.Path) (found []loss, subjects, origins []intent.Path) {
	before := c.protectionOf(c.old, t, cluster)
	if len(before.policies) == 0 {
		return nil, nil, nil
	}
	for _, service := range before.services {
		subjects = append(subjects, service.Path)
	}
	after := c.protectionOf(c.next, t, cluster)
	if !slices.ContainsFunc(before.services, lacksSidecar) {
		after.addClosingPolicies(t.namespace)
	}
	if found = before.lossesIn(after); len(found) == 0 && onlyRemovesClients(c.diff.Changes) {
		before.addClosingPolicies(t.namespace)
		if call, _ := before.gainIn(after); call != nil {
			found = []loss{{opening: "a refused call would pass without the removed clients, at"}}
		}
	}
	for i := range found {
		found[i].namespace = t.namespace
		found[i].selector = strings.Join(t.labels, ",")
	}
	for _, o := range before.policies {
		origins = append(origins, o.Origins...)
		if len(before.services) == 0 {
			subjects = append(subjects, o.Unit)
		}
	}
	return found, subjects, origins
}
