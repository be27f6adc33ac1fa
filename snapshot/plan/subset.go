package plan

import (
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
)

// A Subset selects some of a host's endpoints. A Subset without selectors selects all of them.
type Subset struct {
	Name    string
	Labels  map[string]string // selects the pods with these labels
	Cluster string            // selects the gateway of provider/cluster

	IsForGateway  bool   // the east-west gateway uses the subset for calls from other clusters
	IsMutual      bool   // the subset uses mutual TLS even though its host does not
	GatewaySubset string // if the endpoints are gateways, the subset that callers request from them
}

// A subsetSelector selects the instances for one share of a routing rule, by version, by cluster, or by both.
type subsetSelector struct {
	version *v1.Version
	cluster string // provider/cluster
}

// name returns the subset's name, or "" when every instance is selected.
func (s subsetSelector) name() string { return naming.Subset(s.version, s.cluster) }

// on returns a selector for the same version on the given cluster, or on all clusters if cluster is "".
func (s subsetSelector) on(cluster string) subsetSelector { return subsetSelector{s.version, cluster} }

// subsetSelectors returns the selectors that routes can refer to, possibly with duplicates. The first one
// selects all instances.
func subsetSelectors(p *service) []subsetSelector {
	out := []subsetSelector{{}}
	for _, r := range p.rules {
		for _, subset := range intent.SubsetsOf(r.Spec) {
			out = append(out, subsetSelector{subset.Version, subset.Cluster})
		}
	}
	return out
}

// gatewaySelectors returns the selectors that clients on any cluster may request, including clients on clusters
// that have not yet received the latest configuration.
func gatewaySelectors(p *service) []subsetSelector {
	return append(subsetSelectors(p), p.retained.subsets...)
}

// selectsVersions reports whether any of the [gatewaySelectors] selects instances by version.
func selectsVersions(p *service) bool {
	return slices.ContainsFunc(gatewaySelectors(p), func(selector subsetSelector) bool { return selector.version != nil })
}

// podSubset returns the subset that selects the pods with the selector's version.
func podSubset(selector subsetSelector) Subset {
	s := Subset{Name: selector.name()}
	if selector.version != nil {
		s.Labels = selector.version.Labels
	}
	return s
}

// uniqueSubsets sorts subsets by name, and removes duplicates and the unnamed subset that represents the whole
// host.
func uniqueSubsets(subsets []Subset) []Subset {
	subsets = slices.DeleteFunc(subsets, func(s Subset) bool { return s.Name == "" })
	slices.SortFunc(subsets, func(a, b Subset) int { return strings.Compare(a.Name, b.Name) })
	return slices.CompactFunc(subsets, func(a, b Subset) bool { return a.Name == b.Name })
}

// serviceSubsets returns the subsets of the Kubernetes name for the callers' rule, and for the east-west gateway's own
// rule if it has one. That rule also needs the callers' subsets, because it applies to all proxies in its namespace.
func serviceSubsets(p *service) (ofCallers, ofGateway []Subset) {
	for _, selector := range subsetSelectors(p) {
		ofCallers = append(ofCallers, podSubset(selector.on("")))
		if p.HasServiceInAggregate() {
			ofCallers = append(ofCallers, memberSubset(p, selector))
		}
	}
	ofCallers = uniqueSubsets(ofCallers)
	if p.EastWestGateway == nil || p.GatewayHost != p.KubernetesHost {
		return ofCallers, nil
	}

	all := uniqueSubsets(append(gatewaySubsets(p), ofCallers...))
	if hasGatewayRule(p) {
		return ofCallers, all
	}
	return all, nil
}

// hasGatewayRule reports whether the east-west gateway has its own DestinationRule for the Kubernetes name. The local
// callers then need no rule for the gateway's sake, which would hide a mesh-wide rule from them.
//
// A rule in the gateway's namespace hides the app's own rule from all proxies there, and Istio has no way to limit that.
// An app's own routes fail without its subsets, so the gateway shares the callers' rule if a caller there may use such routes.
// An open or audited service doesn't declare its callers, so it always shares the rule.
func hasGatewayRule(p *service) bool {
	namespace := p.EastWestGateway.Namespace
	switch {
	case namespace == p.Namespace: // Istio would merge the two rules
		return false
	case p.IsPassthrough(): // a subset can't override it, and the gateway would have no endpoints
		return true
	case slices.ContainsFunc(p.intents, AdmitsAnyIdentity):
		return false
	}
	hasIngress := slices.Contains(GatewayNamespaces(p.clusterSpec.GatewaysOf(v1.Ingress)), namespace)
	hasGatewayClient := hasIngress && slices.ContainsFunc(p.clients, func(c Client) bool { return c.Spec.IngressGateway })
	hasCaller := slices.ContainsFunc(p.Callers, func(c CallerNamespace) bool { return c.Namespace == namespace })
	return !hasGatewayClient && !hasCaller
}

// localMember returns the [Aggregate] member that routes to the selector's version on this cluster.
func localMember(p *service, selector subsetSelector) Destination {
	if p.usesCalledAddress() {
		return Destination{Host: memberHost(p.Name, p.Namespace), Subset: selector.on("").name()}
	}
	return Destination{Host: p.KubernetesHost, Subset: memberSubset(p, selector).Name}
}

// memberSubset returns the subset of the Kubernetes name that an [Aggregate] uses for a selector's version. Calls that
// can fail over always use mutual TLS, so that they have the same identity on every cluster.
func memberSubset(p *service, selector subsetSelector) Subset {
	if p.TLSMode == v1.TLSIstioMutual {
		return podSubset(selector.on(""))
	}
	s := podSubset(selector.on(p.cluster.Path.ClusterName()))
	s.IsMutual = true
	return s
}

// gatewaySubsets returns the subsets that other clusters may request from the east-west gateway. They are
// separate from the local callers' subsets, whose limits and TLS mode must not apply to the gateway.
func gatewaySubsets(p *service) (out []Subset) {
	for _, selector := range gatewaySelectors(p) {
		s := podSubset(selector.on(intent.OtherClusters))
		s.IsForGateway = true
		out = append(out, s)
	}
	return uniqueSubsets(out)
}

// planSubsets adds to e the subsets and aggregates that its callers' routes can refer to.
func planSubsets(p *service, e *Entry) {
	caller := entryLocation(p, e)
	isPlanned := map[string]bool{}
	for _, selector := range subsetSelectors(p) {
		for _, to := range reachableDestinations(p, caller, selector.version, selector.cluster) {
			if to.Host != e.Host || isPlanned[to.Subset] {
				continue
			}
			isPlanned[to.Subset] = true
			if to.Subset == selector.name() {
				addSubset(p, e, selector)
			} else {
				addSubset(p, e, selector.on(intent.OtherClustersFirst))
			}
		}
	}
	e.Subsets = uniqueSubsets(e.Subsets)
	slices.SortFunc(e.Aggregates, func(a, b Aggregate) int { return strings.Compare(a.Subset, b.Subset) })
}

// addSubset adds a subset to e and returns it as a destination. A gateway endpoint has no version labels; the
// gateway reads the version from the server name.
func addSubset(p *service, e *Entry, selector subsetSelector) Destination {
	s := Subset{Name: selector.name(), GatewaySubset: selector.on(intent.OtherClusters).name()}
	switch {
	case !e.CrossesClusters():
		s = podSubset(selector)
	case strings.Contains(selector.cluster, "/"):
		s.Cluster = selector.cluster
	case selector.cluster != intent.OtherClusters && e.HasPodsAndGateways():
		members := []Destination{localMember(p, selector), addSubset(p, e, selector.on(intent.OtherClusters))}
		if selector.cluster == intent.OtherClustersFirst {
			slices.Reverse(members)
		}
		e.Aggregates = append(e.Aggregates, Aggregate{Subset: s.Name, Members: members})
	}
	e.Subsets = append(e.Subsets, s)
	return Destination{Host: e.Host, Subset: s.Name}
}

// selectorOf returns the selector for a subset name that a route refers to.
func selectorOf(p *service, subset string) subsetSelector {
	for _, s := range subsetSelectors(p) {
		for _, candidate := range []subsetSelector{s, s.on(""), s.on(intent.OtherClustersFirst)} {
			if candidate.name() == subset {
				return candidate
			}
		}
	}
	return subsetSelector{}
}
