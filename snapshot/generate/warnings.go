package generate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/snapshot/check"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// warners find what is legal but unwise about a unit of a kind, one function for each
// matter. They look at the intents, for all clusters together. What can't be generated
// for one cluster is a problem of that cluster, which the generator reports.
//
// A warning must say what to do about it. A fleet that works as its author meant it to
// has no warnings.
var warners = map[intent.Kind][]func(set *intent.Set, unit *intent.Object) []resource.Problem{
	intent.KindInbound: {
		unplacedServiceWarnings,
		clientPlacementWarnings,
		clientGatewayWarnings,
		clientIdentityWarnings,
		missingClientWarnings,
		accessPointWarnings,
		overlappingSelectorWarnings,
		ambientWarnings,
		enforcementWarnings,
		routeWarnings,
		sidecarlessWarnings,
	},
	intent.KindOutbound:      {outboundPlacementWarnings, egressWaypointWarnings, ambientNeighborWarnings},
	intent.KindGroup:         {sidecarScopeWarnings},
	intent.KindIstioResource: {istioResourceWarnings, wasmPluginWarnings, limitationWarnings, ownPolicyWarnings},
}

// UnitWarnings lists the warnings about a unit, in the order of the intents that they
// are about. It is pure, like [Configs].
func UnitWarnings(set *intent.Set, unit *intent.Object) []resource.Problem {
	var out []resource.Problem
	for _, warn := range warners[unit.Kind()] {
		out = append(out, warn(set, unit)...)
	}
	resource.SortProblems(out)
	return slices.Compact(out)
}

// Warnings lists the warnings about an intent, about anything below it, and about the
// intents above it.
func Warnings(set *intent.Set, p intent.Path) []resource.Problem {
	var out []resource.Problem
	for _, unit := range unitsAt(set, p) {
		for _, w := range UnitWarnings(set, unit) {
			if w.Intent.IsWithin(p) || p.IsWithin(w.Intent) {
				out = append(out, w)
			}
		}
	}
	resource.SortProblems(out)
	return out
}

// unplacedServiceWarnings warns of a service that runs on no cluster. Each cluster with
// clients has a problem that says the same.
func unplacedServiceWarnings(set *intent.Set, inbound *intent.Object) []resource.Problem {
	if len(set.ServerClusters(inbound)) > 0 {
		return nil
	}
	app := inbound.Spec.(*intent.InboundSpec).App
	return []resource.Problem{resource.NewProblem(inbound.Path, "the service runs on no cluster: place app %s in its deployment intent group", app)}
}

func clientPlacementWarnings(set *intent.Set, inbound *intent.Object) []resource.Problem {
	var out []resource.Problem
	for o := range set.List(intent.KindClient, inbound.Path) {
		if len(set.ClientClusters(o)) == 0 {
			app := o.Spec.(*intent.ClientSpec).App
			out = append(out, resource.NewProblem(o.Path, "its app %s is placed on no registered cluster, so nothing is generated for it: place it in its deployment intent group", app))
		}
	}
	return out
}

// clientGatewayWarnings warns of clients on clusters that other clusters can't call.
func clientGatewayWarnings(set *intent.Set, inbound *intent.Object) []resource.Problem {
	servers := set.ServerClusters(inbound)
	var out []resource.Problem
	for o := range set.List(intent.KindClient, inbound.Path) {
		var without []string
		for _, c := range set.ClientClusters(o) {
			cluster := set.Get(c)
			elsewhere := slices.ContainsFunc(servers, func(s intent.Path) bool { return s != c })
			if elsewhere && clientPlane(set, o, cluster).HasSidecars() && !slices.Contains(servers, c) && cluster.Spec.(*intent.ClusterSpec).Gateway(intent.EastWest) == nil && findGateway(cluster.LastGateways, intent.EastWest) == nil {
				without = append(without, c.ClusterName())
			}
		}
		if len(without) > 0 {
			out = append(out, resource.NewProblem(o.Path, "its app runs on %s, where no east-west gateway is known: its calls work, but other clusters can't call services there", clusterList(without)))
		}
	}
	return out
}

// clusterList lists clusters for a message: the first three, and how many more there are.
func clusterList(names []string) string {
	const most = 3
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more clusters", strings.Join(names[:most], ", "), len(names)-most)
}

// clientIdentityWarnings warns of clients that are recognized only by the namespace of
// their group, so that every workload there is accepted. A client that lists namespaces
// or CIDRs asks for that itself.
func clientIdentityWarnings(set *intent.Set, inbound *intent.Object) []resource.Problem {
	if !set.RestrictsCallers(inbound) {
		return nil
	}
	var out []resource.Problem
	for o := range set.List(intent.KindClient, inbound.Path) {
		c := newClient(set, o)
		if c.serviceAccount == "" && len(c.spec.Namespaces) == 0 && len(c.spec.CIDRs) == 0 && len(c.namespaces) > 0 {
			out = append(out, resource.NewProblem(c.path, "it is recognized only by namespace %s, so every workload there may make the same calls: give it a serviceAccount", c.namespaces[0]))
		}
	}
	return out
}

// missingClientWarnings warns of a service whose last client was deleted, and of clients
// whose last ALLOW access point was. No intent shows any longer why calls are refused.
func missingClientWarnings(set *intent.Set, inbound *intent.Object) []resource.Problem {
	if !set.RestrictsCallers(inbound) {
		return nil
	}
	var out []resource.Problem
	for o := range set.List(intent.KindClient, inbound.Path) {
		c := newClient(set, o)
		allow, _ := c.splitByAction()
		if len(allow) == 0 && set.RestrictsClient(o) {
			out = append(out, resource.Problem{Intent: o.Path, Message: "it has no ALLOW access point, so it may call nothing: declare one, with * for url and access if it may call everything"})
		}
	}
	if hasNoClient(set, inbound) {
		out = append(out, resource.Problem{Intent: inbound.Path, Message: "no client is declared any more, so nobody may call it: declare one, or set its authorization to open"})
	}
	return out
}

// hasNoClient reports whether no inbound of a service has a client.
func hasNoClient(set *intent.Set, inbound *intent.Object) bool {
	for _, in := range set.InboundsOfService(inbound) {
		for range set.List(intent.KindClient, in.Path) {
			return false
		}
	}
	return true
}

// liftedRestrictionWarnings warns of a change that lets everybody call a service although its
// author did not set authorization to open.
func liftedRestrictionWarnings(old, next *intent.Set, path intent.Path) []resource.Problem {
	was, unit := old.Get(path), next.Get(path)
	if was == nil || was.Kind() != intent.KindInbound || !old.RestrictsCallers(was) {
		return nil
	}
	if unit == nil && slices.ContainsFunc(old.InboundsOfService(was), func(o *intent.Object) bool { return next.Get(o.Path) != nil }) {
		return nil // the others still restrict the callers
	}
	if unit == nil {
		return []resource.Problem{{Intent: path, Message: "it is deleted, and the policies that limited its callers with it: from now on everybody inside the mesh may call the service"}}
	}
	spec := unit.Spec.(*intent.InboundSpec)
	if spec.Authorization == intent.AuthorizeOpen || next.RestrictsCallers(unit) {
		return nil
	}
	return []resource.Problem{{Intent: path, Message: "no access point is declared, so from now on everybody may call it: set its authorization to clients to let in only declared clients"}}
}

func outboundPlacementWarnings(set *intent.Set, outbound *intent.Object) []resource.Problem {
	if len(UnitClusters(set, outbound)) > 0 {
		return nil
	}
	app := outbound.Spec.(*intent.OutboundSpec).App
	return []resource.Problem{resource.NewProblem(outbound.Path, "its app %s is placed on no registered cluster, so nothing is generated: place it in its deployment intent group", app)}
}

// istioResourceWarnings warns of an Istio resource that no cluster gets, and passes on the
// warnings of Istio's validation.
func istioResourceWarnings(set *intent.Set, unit *intent.Object) []resource.Problem {
	var out []resource.Problem
	if len(UnitClusters(set, unit)) == 0 {
		out = append(out, resource.Problem{Intent: unit.Path, Message: "its selector matches no registered cluster, so no cluster gets it"})
	}
	if r, violation := readIstioResource(set, unit); violation == nil {
		if warning, err := check.ValidateWithWarning(r); err == nil && warning != "" {
			out = append(out, resource.Problem{Intent: unit.Path, Message: "Istio warns: " + warning})
		}
	}
	return out
}

// accessPointWarnings finds access points of an inbound that match nothing, match
// more or less than they seem to, or have no effect because of another access point
// of the same client.
func accessPointWarnings(set *intent.Set, inbound *intent.Object) []resource.Problem {
	spec := inbound.Spec.(*intent.InboundSpec)
	p := &servicePlan{set: set, inbound: inbound, spec: spec, ports: spec.AllPorts()}
	var out output
	for o := range set.List(intent.KindClient, inbound.Path) {
		c := newClient(set, o)
		allow, deny := c.splitByAction()
		for _, ap := range allow {
			if p.hasNoEffect(&ap, &out) {
				continue
			}
			p.allowScopes(&ap, &out)
			warnOfMissingValues(&ap, &out)
			p.warnOfOtherAccessPoints(&ap, allow, deny, &out)
		}
		for _, ap := range deny {
			if p.hasNoEffect(&ap, &out) {
				continue
			}
			p.denyScopes(&ap, &out)
			p.warnOfMissingToken(&ap, allow, &out)
			p.warnOfOtherSpellings(&ap, &out)
		}
	}
	resource.SortProblems(out.problems)
	return slices.Compact(out.problems)
}

// hasNoEffect reports whether an access point has no effect because of the
// inbound's authorization, and warns of it.
func (p *servicePlan) hasNoEffect(ap *accessPoint, out *output) bool {
	if p.spec.Authorization != intent.AuthorizeOpen {
		return false
	}
	out.problem(ap.path, "authorization of the service is open, so this access point has no effect: everybody may call")
	return true
}

// warnOfMissingValues warns of conditions that a call meets by leaving something out.
func warnOfMissingValues(ap *accessPoint, out *output) {
	for _, c := range ap.spec.When {
		if c.NeedsHTTP() && len(c.Values) == 0 {
			out.problem(ap.path, "the condition on %s has only notValues, so calls without it satisfy the condition: add \"*\" to values to require it", c.Key)
		}
	}
}

// warnOfOtherAccessPoints warns of an ALLOW access point that has no effect, or whose users and
// conditions have none, because of another access point.
func (p *servicePlan) warnOfOtherAccessPoints(ap *accessPoint, allow, deny []accessPoint, out *output) {
	for _, d := range deny {
		if p.coversAccess(d.spec, ap.spec) {
			out.problem(ap.path, "every call that it allows is denied by %s", d.path)
		}
	}
	if len(ap.spec.Users)+len(ap.spec.When) == 0 {
		return
	}
	for _, a := range allow {
		if a.path != ap.path && p.coversAccess(a.spec, ap.spec) {
			out.problem(ap.path, "%s allows the same calls without users and conditions, so those of this access point have no effect", a.path)
		}
	}
}

// warnOfMissingToken warns of a DENY access point for users who may make the same calls
// without a token.
func (p *servicePlan) warnOfMissingToken(ap *accessPoint, allow []accessPoint, out *output) {
	if len(ap.spec.Users) == 0 {
		return
	}
	if len(allow) == 0 {
		out.problem(ap.path, "its users can make the same calls without a token: give the client ALLOW access points with users")
		return
	}
	for _, a := range allow {
		if len(a.spec.Users) == 0 && p.overlapsAccess(a.spec, ap.spec) {
			out.problem(ap.path, "its users may call what %s allows if they send no token: give that access point users, too", a.path)
		}
	}
}

// warnOfOtherSpellings warns of calls that get past a DENY access point because
// they write in another way what it names.
func (p *servicePlan) warnOfOtherSpellings(ap *accessPoint, out *output) {
	if !p.spec.HasSidecar() || !p.spec.IsHTTP() {
		return
	}
	for _, c := range ap.spec.When {
		// "*" alone is about any value, which no spelling avoids.
		if c.NeedsHTTP() && len(c.Values) > 0 && !slices.Contains(c.Values, "*") {
			out.problem(ap.path, "calls that leave out %s, or write another value, are not denied: to deny all but some values, list those in notValues instead of values", c.Key)
		}
	}
	if slices.Contains(ap.spec.URL, "*") {
		return
	}
	for _, path := range ap.spec.URL {
		if isOpenEnded(path) {
			out.problem(ap.path, "calls that add something to the end of %s, such as ;x=1, are not denied: deny a path that ends in * or {**}, or allow only what may pass", path)
		}
	}
	i := slices.IndexFunc(ap.spec.URL, func(path string) bool { return strings.Trim(path, "/*") != "" && path[0] == '/' })
	if i < 0 || p.isGRPCOnly() {
		return
	}
	var clusters []string
	for _, c := range p.set.ServerClusters(p.inbound) {
		if !p.set.Get(c).Spec.(*intent.ClusterSpec).Istio.MergesSlashes() {
			clusters = append(clusters, c.ClusterName())
		}
	}
	if len(clusters) > 0 {
		out.problem(ap.path, "calls to /%s are not denied unless Istio merges slashes: set meshConfig.pathNormalization to MERGE_SLASHES on %s, and say so in istio.pathNormalization of the cluster's record", strings.TrimSuffix(ap.spec.URL[i], "*"), clusterList(clusters))
	}
}

// isGRPCOnly reports whether every HTTP port speaks gRPC, whose servers take a
// path in one spelling only.
func (p *servicePlan) isGRPCOnly() bool {
	return !slices.ContainsFunc(p.ports, func(port intent.ServicePort) bool { return port.Protocol.IsHTTP() && port.Protocol != "GRPC" })
}

// coversAccess reports whether access point a matches every call that b matches. It may
// miss that for path templates.
func (p *servicePlan) coversAccess(a, b *intent.AccessPointSpec) bool {
	if len(a.Users)+len(a.When) > 0 {
		return false
	}
	aMethods, aPaths := httpLimits(a)
	bMethods, bPaths := httpLimits(b)
	return allWithin(p.allPorts(b), p.allPorts(a), equal) && allWithin(bMethods, aMethods, equal) && allWithin(bPaths, aPaths, pathWithin)
}

// overlapsAccess reports whether some call may match both access points, apart from users and
// conditions.
func (p *servicePlan) overlapsAccess(a, b *intent.AccessPointSpec) bool {
	aMethods, aPaths := httpLimits(a)
	bMethods, bPaths := httpLimits(b)
	return anyWithin(p.allPorts(a), p.allPorts(b), equal) && anyWithin(aMethods, bMethods, equal) &&
		(anyWithin(aPaths, bPaths, pathWithin) || anyWithin(bPaths, aPaths, pathWithin))
}

// allPorts returns the workload's ports that an access point names; none means all
// ports.
func (p *servicePlan) allPorts(ap *intent.AccessPointSpec) []string {
	ports := p.workloadPorts(ap)
	return append(ports.http, ports.tcp...)
}

// allWithin reports whether each element of some is within an element of all. An empty
// list stands for everything.
func allWithin(some, all []string, in func(a, b string) bool) bool {
	if len(all) == 0 {
		return true
	}
	outside := func(s string) bool {
		return !slices.ContainsFunc(all, func(a string) bool { return in(s, a) })
	}
	return len(some) > 0 && !slices.ContainsFunc(some, outside)
}

// anyWithin reports whether an element of a is within an element of b. An empty list
// stands for everything.
func anyWithin(a, b []string, in func(a, b string) bool) bool {
	if len(a) == 0 || len(b) == 0 {
		return true
	}
	return slices.ContainsFunc(a, func(s string) bool { return allWithin([]string{s}, b, in) })
}

func equal(a, b string) bool { return a == b }

// pathWithin reports whether a pattern matches a path, or every path that another
// pattern matches.
func pathWithin(path, pattern string) bool {
	switch {
	case path == pattern:
		return true
	case strings.HasSuffix(pattern, "*"):
		return strings.HasPrefix(path, strings.TrimSuffix(pattern, "*"))
	case strings.HasPrefix(pattern, "*"):
		return strings.HasSuffix(path, strings.TrimPrefix(pattern, "*"))
	}
	return false
}
