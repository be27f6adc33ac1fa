package generate

import (
	"cmp"
	"math"
	"slices"
	"strings"

	networking "istio.io/api/networking/v1alpha3"

	"github.com/meshwright/meshwright/api/intent/routing"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// routingRule is a routing rule of the inbound.
type routingRule struct {
	path intent.Path
	spec *intent.RoutingRuleSpec
}

// name returns the rule's name, or "" for the default rule.
func (r routingRule) name() string {
	if r.path == "" {
		return ""
	}
	return r.path.Name()
}

// sortedRoutingRules lists the routing rules of a service's inbounds in the order in which proxies try them:
// by priority (highest first), then by specificity (most specific first), then by
// name.
func sortedRoutingRules(set *intent.Set, inbounds []*intent.Object) []routingRule {
	var out []routingRule
	for _, in := range inbounds {
		for o := range set.RoutingRules(in.Path) {
			out = append(out, routingRule{o.Path, o.Spec.(*intent.RoutingRuleSpec)})
		}
	}
	slices.SortStableFunc(out, func(a, b routingRule) int {
		return cmp.Or(cmp.Compare(b.spec.Priority, a.spec.Priority), slices.Compare(specificity(b.spec), specificity(a.spec)))
	})
	return out
}

// specificity ranks a rule by what it matches: an exact path is more specific than
// a prefix, a long prefix than a short one, then comes a regular expression, then
// any path. Among equals, the rule with more conditions is more specific. If a rule
// has several match blocks, its broadest one counts. A rule without match is the
// least specific.
func specificity(r *intent.RoutingRuleSpec) []int {
	broadest := []int{math.MaxInt}
	for _, m := range r.Match {
		var path []int
		switch p := m.Path; {
		case p == nil:
			path = []int{1, 0}
		case p.Exact != "":
			path = []int{4, 0}
		case p.Prefix != "":
			path = []int{3, len(p.Prefix)}
		default:
			path = []int{2, 0}
		}
		conditions := len(m.Headers) + len(m.QueryParams) + min(1, len(m.Methods)) + min(1, len(m.Clients))
		if rank := append(path, conditions); slices.Compare(rank, broadest) < 0 {
			broadest = rank
		}
	}
	if len(r.Match) == 0 {
		return []int{0}
	}
	return broadest
}

// A callerLocation describes where calls come from, which decides where they can be
// routed.
type callerLocation struct {
	host                 string // the host name that callers use; calls go there by default
	namespace            string // of the callers; "" is any namespace
	reachesOtherClusters bool   // from there, the global name leads to other clusters
	isShared             bool   // callers of other namespaces see the same VirtualService
	isOutsideMesh        bool   // calls come from outside the mesh, through an ingress gateway
}

// callerLocation returns the location of callers that call the global name.
func (e *hostEntry) callerLocation(p *servicePlan) callerLocation {
	return callerLocation{host: p.host, namespace: e.visibleTo, reachesOtherClusters: e.reachesOtherClusters()}
}

// reachesOtherClusters reports whether the entry has endpoints on other clusters.
func (e *hostEntry) reachesOtherClusters() bool {
	return slices.ContainsFunc(e.servers, func(s servingCluster) bool { return !s.local })
}

// kubernetesHostLocations returns the locations of callers on this cluster that call the
// service by its Kubernetes name: each namespace from which clients call, then all
// others. The others reach only the instances on this cluster.
func (p *servicePlan) kubernetesHostLocations() []callerLocation {
	host := p.kubernetesHost()
	reach := map[string]bool{}
	for _, e := range p.hostEntries() {
		reach[e.visibleTo] = len(e.clients) > 0 && e.reachesOtherClusters()
	}
	var out []callerLocation
	for _, c := range p.callers {
		out = append(out, callerLocation{host: host, namespace: c.namespace, reachesOtherClusters: reach[c.namespace], isShared: true})
	}
	return append(out, callerLocation{host: host, isShared: true})
}

// ingressLocation returns the location of calls through an ingress gateway of this
// cluster. They come from no declared client, and go to the instances on this
// cluster.
func (p *servicePlan) ingressLocation() callerLocation {
	return callerLocation{host: p.kubernetesHost(), isOutsideMesh: true}
}

// A destination receives a share of the calls.
type destination struct {
	host   string
	subset string
	weight int // of 100
}

// destinations divides the calls that a rule matches by its split. The shares of
// clusters that can't be reached from here go to the rest of the split, in
// proportion, or to the whole service if there is no rest.
func (p *servicePlan) destinations(caller callerLocation, r routingRule, out *output) []destination {
	var places [][]destination
	var weights []int
	for i, s := range r.spec.Split {
		to := p.reachableDestinations(caller, s.Version, s.Cluster)
		if len(to) == 0 {
			out.problem(r.path, "split/%d: the service does not run on cluster %s, or it can't be reached there: the rest of the split gets its share", i, s.Cluster)
			continue
		}
		places, weights = append(places, to), append(weights, s.Weight)
	}
	var all []destination
	for i, weight := range apportion(100, weights) {
		shares := make([]int, len(places[i]))
		for j, to := range places[i] {
			shares[j] = to.weight
		}
		for j, share := range apportion(weight, shares) {
			to := places[i][j]
			same := func(d destination) bool { return d.host == to.host && d.subset == to.subset }
			if at := slices.IndexFunc(all, same); at >= 0 {
				all[at].weight += share
			} else if share > 0 {
				all = append(all, destination{to.host, to.subset, share})
			}
		}
	}
	if len(all) == 0 {
		return []destination{{host: caller.host, weight: 100}}
	}
	return all
}

// reachableDestinations returns the destinations at which callers reach the instances of
// a version, of a cluster, or of both: local ones first, each with its share. If the
// service runs on this cluster, calls to a version stay here, unless the service's
// locality spreads calls over clusters.
//
// Callers reach local instances by the Kubernetes name, whose subsets select pods. They
// reach others by the global name, whose endpoints are gateways. A subset of the global
// name selects gateways, and its name in the SNI tells the gateway which pods to use.
func (p *servicePlan) reachableDestinations(caller callerLocation, version *routing.Version, cluster string) []destination {
	own := p.cluster.Path.ClusterName()
	var local, remote int
	for _, s := range p.servers {
		switch {
		case cluster != "" && cluster != s.path.ClusterName():
		case s.local:
			local = s.weight
		case caller.reachesOtherClusters:
			remote += s.weight
		}
	}
	if p.serves && (cluster == own || cluster == "" && !caller.reachesOtherClusters) {
		local = max(local, 1)
	}
	if local > 0 && cluster == "" && p.localityPolicy().Mode == "local-first" {
		remote = 0
	}
	var out []destination
	if local > 0 {
		out = append(out, destination{p.kubernetesHost(), subsetName(version, ""), local})
	}
	if remote > 0 {
		out = append(out, destination{p.host, subsetName(version, cluster), remote})
	}
	return out
}

// checkFailover reports the rules that take away failover to other clusters from callers
// of the global name: a subset can select the pods of a version on this cluster or
// gateways, not both.
func (p *servicePlan) checkFailover(e *hostEntry, out *output) {
	if !p.serves || !e.reachesOtherClusters() || p.localityPolicy().Mode != "local-first" {
		return
	}
	for _, r := range p.rules {
		if slices.ContainsFunc(r.spec.Split, func(s routing.Split) bool { return s.Version != nil && s.Cluster == "" }) {
			out.problem(r.path, "calls that split routes only by version stay on this cluster, even when its instances fail: to use other clusters, name them in split or set trafficPolicy.locality to weighted")
		}
	}
}

// apportion divides a total into whole numbers in proportion to shares. It uses the
// largest remainder method, and prefers the first of equal remainders.
func apportion(total int, shares []int) []int {
	sum := 0
	for _, s := range shares {
		sum += s
	}
	if sum == 0 {
		return nil
	}
	out, order, left := make([]int, len(shares)), make([]int, len(shares)), total
	for i, s := range shares {
		out[i] = total * s / sum
		order[i] = i
		left -= out[i]
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Compare(total*shares[b]%sum, total*shares[a]%sum)
	})
	for _, i := range order[:left] {
		out[i]++
	}
	return out
}

// subsetOrigins returns the routing rules because of which a DestinationRule has
// subsets.
func (p *servicePlan) subsetOrigins(spec *networking.DestinationRule) []intent.Path {
	if len(spec.Subsets) == 0 {
		return nil
	}
	return p.rulePaths()
}

// rulePaths returns the paths of the routing rules.
func (p *servicePlan) rulePaths() []intent.Path {
	var out []intent.Path
	for _, r := range p.rules {
		out = append(out, r.path)
	}
	return out
}

// routeWarnings finds routing rules that no call can reach, because an earlier rule
// matches every call that they match. It warns of both rules.
func routeWarnings(set *intent.Set, inbound *intent.Object) []resource.Problem {
	inbounds := set.InboundsOfService(inbound)
	rules := sortedRoutingRules(set, inbounds)
	// On ports where proxies don't parse HTTP, connections follow the first rule
	// for every call that has a split. So a rule without a split does not hide it.
	connections := slices.ContainsFunc(intent.ServiceSpec(inbounds).AllPorts(), func(p intent.ServicePort) bool { return !p.Protocol.IsHTTP() })
	var out []resource.Problem
	for i, r := range rules {
		for _, before := range rules[:i] {
			divides := len(r.spec.Match) == 0 && len(r.spec.Split) > 0 && len(before.spec.Split) == 0
			if coversRule(before.spec, r.spec) && !(connections && divides) {
				out = append(out,
					resource.NewProblem(r.path, "no call reaches it: %s comes first and matches every call that it matches. Give this rule a higher priority, or make the other more specific", before.path),
					resource.NewProblem(before.path, "no call reaches %s, because this rule comes first and matches every call that it matches", r.path))
				break
			}
		}
	}
	return slices.DeleteFunc(out, func(p resource.Problem) bool { return !p.Intent.IsWithin(inbound.Path) })
}

// coversRule reports whether a rule certainly matches every call that another one
// matches: each match block of the other is within one of its own.
func coversRule(wide, narrow *intent.RoutingRuleSpec) bool {
	if len(wide.Match) == 0 {
		return true
	}
	if len(narrow.Match) == 0 {
		return false
	}
	for _, n := range narrow.Match {
		if !slices.ContainsFunc(wide.Match, func(w routing.Match) bool { return coversMatch(w, n) }) {
			return false
		}
	}
	return true
}

func coversMatch(wide, narrow routing.Match) bool {
	if wide.Path != nil && (narrow.Path == nil || !coversString(*wide.Path, *narrow.Path)) {
		return false
	}
	return coversStrings(lowerKeys(wide.Headers), lowerKeys(narrow.Headers)) && coversStrings(wide.QueryParams, narrow.QueryParams) &&
		coversList(wide.Methods, narrow.Methods) && coversList(wide.Clients, narrow.Clients)
}

func coversString(wide, narrow routing.StringMatch) bool {
	if wide.Prefix != "" && narrow.Regex == "" {
		return strings.HasPrefix(narrow.Exact+narrow.Prefix, wide.Prefix) // one of them is ""
	}
	return wide == narrow
}

func coversStrings(wide, narrow map[string]routing.StringMatch) bool {
	for name, w := range wide {
		if n, ok := narrow[name]; !ok || !coversString(w, n) {
			return false
		}
	}
	return true
}

// coversList compares conditions that one element of a list has to satisfy. An empty
// list has no condition.
func coversList(wide, narrow []string) bool {
	if len(wide) == 0 {
		return true
	}
	return len(narrow) > 0 && !slices.ContainsFunc(narrow, func(s string) bool { return !slices.Contains(wide, s) })
}

// lowerKeys writes the names of headers in lower case.
func lowerKeys(headers map[string]routing.StringMatch) map[string]routing.StringMatch {
	out := map[string]routing.StringMatch{}
	for name, value := range headers {
		out[strings.ToLower(name)] = value
	}
	return out
}
