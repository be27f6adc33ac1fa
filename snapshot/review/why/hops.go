package why

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// followCall follows a call to a service of the mesh along each route that it may take.
func (t *trace) followCall(s *traffic.Builder) response.Hop {
	d := t.depart(s)
	if t.server != "" && t.server != t.cluster && len(d.routes) > 0 {
		d.routes = routesTo(t.server, d.routes)
	}
	if len(d.routes) == 0 {
		d.name.Outcome = unlessUnevaluated(d.name.Outcome, d.unevaluated)
		return t.conclude(d.name)
	}
	q := t.request.Normalized(s.State.Get(t.cluster).ClusterSpec().PathNormalization())
	var results []response.Hop
	for i := range d.routes {
		applies := matchRoute(q, d.routes[i].Match)
		if applies != admit.Never {
			results = append(results, t.followRoute(&d, &d.routes[i], q)...)
		}
		if applies == admit.Always {
			break
		}
	}
	result := t.combine(results)
	rewritesPath := slices.ContainsFunc(d.routes, func(r plan.CallRoute) bool { return r.Spec.RewritesPath() })
	if result.Cause == response.CauseDependsOnRequest && rewritesPath {
		result.Message += "; " + wording.SeesRewrittenPath
	}
	return result
}

// routesTo reduces routes to the calls that reach server. If none does, a caller may still reach it, for example by its per-cluster
// name, so the result leads straight there.
func routesTo(server intent.Path, routes []plan.CallRoute) (out []plan.CallRoute) {
	for _, route := range routes {
		var shares []plan.CallShare
		for _, share := range route.Shares {
			if share.Weight > 0 && slices.Contains(slices.Concat(share.Clusters...), server) {
				share.Clusters = [][]intent.Path{{server}}
				shares = append(shares, share)
			}
		}
		if route.Shares = shares; len(shares) > 0 {
			out = append(out, route)
		}
	}
	if len(out) == 0 {
		return traffic.DirectRoutes(server, v1.TLSIstioMutual)
	}
	return out
}

// depart finds the name and the routes that the client uses for the service. If there are no routes, the first
// hop explains why.
func (t *trace) depart(s *traffic.Builder) (d departure) {
	record := s.State.Get(t.cluster)
	service := t.serviceIn(s.State)
	from := applied.Pods{Cluster: t.cluster, Namespace: t.app.namespace, Labels: t.app.labels()}
	plane := topology.DataPlane(s.State, t.app.group, t.app.name, record)
	isAmbient := !plane.HasSidecars()
	name := t.kubernetesName
	domain := t.latest.Get(t.cluster).ClusterSpec().ClusterDomain
	if name != nil && cmp.Or(name.domain, domain) != domain {
		fix := fmt.Sprintf("Call %s.%s.svc.%s or %s instead.", name.service, name.namespace, domain, t.known.Host(t.service))
		d.name = t.newHop(response.HopName, t.cluster,
			refused(response.CauseUnknownName, t.cluster, fix, "%s doesn't resolve on %s, whose cluster domain is %s",
				t.host, t.cluster.ShortClusterName(), domain))
		return d
	}
	if service == nil {
		spec := t.service.ServiceSpec()
		d.unevaluated = append(s.UnevaluatedForHost(from, applied.HostUse{Host: t.host}), s.UnevaluatedAtProxy(from, false)...)
		d.name = t.newHop(response.HopName, t.cluster,
			refused(response.CauseUnknownName, "", "", "%s has no route for %s:%d", t.cluster.ShortClusterName(), t.host, t.port.Port))
		if sorted.Contains(topology.ServerClusters(t.known, t.service), t.cluster) {
			d.name.Outcome = passes("only Kubernetes resolves the Service %s", spec.ServiceName)
			d.routes = traffic.DirectRoutes(t.cluster, spec.EffectiveTLSMode())
		}
		return d
	}
	c := t.callsOf(s, service)
	r := c.From(t.cluster)
	isLocal := sorted.Contains(c.Servers, t.cluster)
	if t.app.isGateway {
		return t.departFromGateway(r, isLocal)
	}
	port, _ := portOf(service.ServiceSpec(), t.port.Port)
	who := plan.Caller{Namespace: t.app.namespace, Labels: t.app.labels(), Plane: plane}
	if client := t.app.clientIn(s.State, service); client != nil && sorted.Contains(topology.ClientClusters(s.State, client), t.cluster) {
		who.Client = client.Path
	}
	host := r.Host
	d.table = r
	if t.isInstanceName {
		return t.departToInstance(c, r, who, from)
	}
	d.routes = r.OfCaller(who, port)
	if servers := t.serversByName(c, r, who, len(d.routes) > 0); len(servers) > 0 {
		return t.departToServers(c, r, from, servers)
	}
	if t.kubernetesName != nil {
		if len(d.routes) > 0 && r.HasNameConflict() {
			d.routes = nil
			d.name = t.newHop(response.HopName, t.cluster, refused(response.CauseUnknownName, service.Path, "Call "+r.Host+" instead.",
				"%s doesn't lead to the service on %s, because another service there has the same Kubernetes name",
				t.host, t.cluster.ShortClusterName()))
			return d
		}
		host = r.OwnHost
		d.routes = r.OfKubernetesName(who, port)
		d.usesKubernetesService = isLocal
	}
	if who.Client == "" && isLocal {
		if len(d.routes) == 0 {
			host = r.OwnHost
			d.routes = r.OfOthers(who.Namespace, port)
		}
		if isAmbient && r.Service.HasSidecar() && !plan.ServedPlane(s.State, service, record).HasZtunnel() { // ztunnel has no routing rules
			host = r.OwnHost
			d.routes = traffic.DirectRoutes(t.cluster, v1.TLSIstioMutual)
		}
		if group := s.HidingGroup(record, t.app.namespace, service); group != "" && !isAmbient {
			host = r.OwnHost
			d.routes = traffic.DirectRoutes(t.cluster, v1.TLSDisable)
			d.hiddenBy = group
		}
	}
	var way response.Way
	c.AddRawRoutes(&way, r, from, host, d.routes)
	d.unevaluated = way.NotEvaluated
	if len(d.routes) == 0 {
		d.name = t.explainNoRoute(c, r, who)
		return d
	}
	d.name = t.newHop(response.HopName, t.cluster, passes("%s resolves the service as %s", &t.app, host))
	if accepted := r.ServerNames(who, port); t.kubernetesName != nil && len(accepted) > 0 && !slices.Contains(accepted, t.host) {
		d.name.Outcome = unknown(response.CauseCondition, d.routes[0].Rule, "Call "+r.OwnHost+" instead.",
			"the route on TLS port %d applies only if the server name is %s",
			port.Port, wording.JoinOr(accepted))
	}
	if r.SkipsRoutes(who) {
		d.name.Outcome = passes("the gateway %s calls %s, provided that one of your own routes leads there", &t.app, host)
		if len(plan.RoutingRules(s.State, topology.IntentsOfService(s.State, service))) > 0 {
			t.addNote("The service's routes don't apply, because a gateway follows only your own route.")
		}
	}
	if d.hiddenBy != "" {
		d.name.Message = fmt.Sprintf("sidecarScope hides %s from the proxy of %s, which passes the call on unchanged", host, &t.app)
	}
	return d
}

// departToInstance is like depart for a per-cluster name, to which no routing rules apply.
func (t *trace) departToInstance(c *traffic.ServiceCalls, r *plan.CallerRoutes, who plan.Caller, from applied.Pods) departure {
	d := departure{table: r}
	_, servers := r.NamedServers(who)
	isNamed := func(server intent.Path) bool { return naming.InstanceHost(server.ClusterName(), r.Host) == t.host }
	i := slices.IndexFunc(servers, isNamed)
	inScope := c.Visibility.ServersFor(t.cluster)
	named := slices.IndexFunc(inScope, isNamed)
	switch {
	case i < 0 && who.Client == "":
		o := t.explainUndeclared(c.State, c.Service)
		o.Message += ", so it has no route to " + t.host
		d.name = t.newHop(response.HopName, t.cluster, o)
	case i < 0 && c.Visibility.HasCenters() && !c.Visibility.IsCenter(t.cluster):
		d.name = t.newHop(response.HopName, t.cluster, refused(response.CauseUnknownName, c.Service.Path, "Call "+r.Host+" instead.",
			"%s has no route for %s, because only the service's centers have per-cluster names", t.cluster.ShortClusterName(), t.host))
	case i < 0 && named >= 0 && len(admitting(c.State, t.app.clientsIn(c.State, c.Service), inScope[named:named+1])) == 0:
		d.name = t.newHop(response.HopName, t.cluster, t.notAdmitted(c.State.Get(who.Client), inScope[named].ShortClusterName()))
	case i < 0:
		fix := "Name a cluster that runs the service, is in its scope, and has an east-west gateway."
		d.name = t.newHop(response.HopName, t.cluster,
			refused(response.CauseUnknownName, c.Service.Path, fix, "%s has no route for %s", t.cluster.ShortClusterName(), t.host))
	default:
		mode := v1.TLSIstioMutual
		if servers[i] == t.cluster {
			mode = r.Service.EffectiveTLSMode()
		}
		d.routes = traffic.DirectRoutes(servers[i], mode)
		use := applied.HostUse{Host: t.host, RuleNamespace: who.Namespace}
		d.unevaluated = append(c.UnevaluatedForHost(from, use), c.UnevaluatedAtProxy(from, false)...)
		d.name = t.newHop(response.HopName, t.cluster, passes("%s resolves the service as %s", &t.app, t.host))
	}
	return d
}

// departFromGateway is like depart for an ingress gateway, whose routes are not known.
func (t *trace) departFromGateway(r *plan.CallerRoutes, isLocal bool) departure {
	d := departure{table: r, usesKubernetesService: true}
	name := t.cluster.ShortClusterName()
	o := passes("the ingress gateway calls %s, provided that one of your own routes leads there", r.OwnHost)
	switch {
	case !isLocal:
		o = refused(response.CauseOutOfScope, t.service.Path, "",
			"the service does not run on %s, and an ingress gateway may call only the pods on its own cluster",
			name)
	case t.app.namespace == "":
		o = refused(response.CauseNoGateway, t.cluster, t.editFix("Add an ingress gateway to the cluster's gateways", t.cluster),
			"%s has no ingress gateway", name)
	default:
		d.routes = traffic.DirectRoutes(t.cluster, r.Service.EffectiveTLSMode())
	}
	d.name = t.newHop(response.HopName, t.cluster, o)
	return d
}

// explainNoRoute returns the final hop of a call that has no route on the client's cluster.
func (t *trace) explainNoRoute(c *traffic.ServiceCalls, r *plan.CallerRoutes, who plan.Caller) response.Hop {
	service := c.Service.Path
	app := r.Service.App
	scope := c.Visibility.Scope()
	atRoute := func(o response.Outcome) response.Hop { return t.newHop(response.HopRoute, t.cluster, o) }
	servers := c.Visibility.ServersFor(t.cluster)
	if len(servers) == 0 {
		own, hasValue := intent.ScopeValue(scope, c.State.Get(t.cluster))
		for _, cluster := range shutOutClusters(c.State, topology.Placement(c.State, service.Group(), app)) {
			value, _ := intent.ScopeValue(scope, c.State.Get(cluster))
			isFleetWide := scope == v1.ScopeDefault || scope == v1.ScopeFleet
			if isFleetWide || (hasValue && value == own) {
				return atRoute(shutOut(c.State.Get(cluster)))
			}
		}
	}
	if reason := plan.RemoteCallRejection(c.State, c.Service, c.State.Get(t.cluster), who.Plane); reason != "" {
		return atRoute(refused(response.CauseNoEndpoints, service, "", "%s", reason))
	}

	role := v1.EastWest
	if !r.Service.IsInMesh() {
		role = v1.Ingress
	}
	hasAddress := func(g *v1.Gateway) bool { return len(g.Addresses) > 0 }
	hasGateway := func(server intent.Path) bool {
		return server == t.cluster || slices.ContainsFunc(c.State.Get(server).ClusterSpec().GatewaysOf(role), hasAddress)
	}
	pattern, named := r.NamedServers(who)
	switch {
	case len(c.Servers) == 0:
		return atRoute(refused(response.CauseServiceNotPlaced, service.Group(),
			t.editFix("Add "+app+" to the group's placements", service.Group()), "app %s is not placed on any cluster", app))
	case len(servers) == 0:
		return atRoute(t.outOfScope(c))
	case who.Client == "":
		o := t.explainUndeclared(c.State, c.Service)
		host := r.Host
		if t.kubernetesName != nil {
			host = t.host
		}
		o.Message += ", so it has no route to " + host
		return t.newHop(response.HopName, t.cluster, o)
	case len(admitting(c.State, t.app.clientsIn(c.State, c.Service), servers)) == 0:
		return atRoute(t.notAdmitted(c.State.Get(who.Client), "a cluster that runs the service within its scope"))
	case len(named) > 0:
		t.hasOnlyPerClusterNames = true
		return t.newHop(response.HopName, t.cluster, refused(response.CauseUnknownName, service, "Call "+pattern+" instead.",
			"on %s, %s can call the service only by its per-cluster names", t.cluster.ShortClusterName(), &t.app))
	case !slices.ContainsFunc(servers, hasGateway):
		fix := t.editFix("Add a gateway with an address to the cluster's gateways", servers[0])
		return t.newHop(response.HopGateway, t.cluster,
			refused(response.CauseNoGateway, servers[0], fix, "%s has no %s gateway with an address", servers[0].ShortClusterName(), role))
	}
	problems := append(r.ProblemsOf(service, t.canRead), "the service can't be reached from "+t.cluster.ShortClusterName())
	return atRoute(refused(response.CauseNoEndpoints, service,
		"`meshwright status "+t.cluster.ShortClusterName()+"` lists all of the cluster's problems.", "%s", problems[0]))
}

// followRoute returns the deciding hop of each share of a route.
func (t *trace) followRoute(d *departure, route *plan.CallRoute, q admit.Request) (results []response.Hop) {
	rule := t.name(route.Rule)
	spec := cmp.Or(route.Spec, &v1.RouteSpec{})
	if len(route.Match) > 0 {
		var conditions []string
		for _, m := range route.Match {
			conditions = append(conditions, wording.DescribeRouteMatch(m))
		}
		rule += " (" + wording.JoinOr(conditions) + ")"
	}
	newHop := func(o response.Outcome) response.Hop {
		return t.newHop(response.HopRoute, t.cluster, unlessUnevaluated(o, d.unevaluated))
	}
	end := func(o response.Outcome) response.Hop { return t.conclude(d.name, newHop(o)) }
	var aborted response.Outcome
	if spec.Fault != nil && spec.Fault.Abort != nil && spec.Fault.Abort.Percent > 0 {
		a := spec.Fault.Abort
		aborted = unknown(response.CauseAborted, route.Rule, t.editFix("Remove the fault", route.Rule),
			"%s aborts %v%% of the calls with status %d", rule, a.Percent, a.Status)
		if traffic.AlwaysAborts(route) {
			aborted.Verdict = response.VerdictRefused
			return []response.Hop{end(aborted)}
		}
	}
	if route.IsRedirect {
		return []response.Hop{
			end(refused(response.CauseRedirected, route.Rule, "Follow the redirect.", "%s responds with a redirect", rule)),
		}
	}

	splitter := cmp.Or(route.SplitFrom, route.Rule)
	if route.SplitFrom != "" {
		rule += " with the split of " + t.name(route.SplitFrom)
	}
	for i := range route.Shares {
		share := &route.Shares[i]
		if share.Weight == 0 {
			continue
		}
		if !t.mayHavePods(share) {
			results = append(results, end(refused(response.CauseNoEndpoints, splitter,
				t.editFix("Correct the split", splitter), "%s selects none of the service's pods", rule)))
			continue
		}
		if len(share.Version) > 0 {
			t.addNote("A route selects pods by label. Calls fail if no pod has these labels, which only a cluster's agent can check.")
		}
		routeTo := func(server intent.Path, isFailover bool) response.Hop {
			o := passes("%s", describeShare(share, server, isFailover))
			if route.Rule != "" {
				o.DecidedBy = route.Rule
				o.Message += ", according to " + rule
			}
			return newHop(cmp.Or(aborted, o))
		}
		results = append(results, t.followShare(d, share, rewritten(q, route.Spec), routeTo))
	}
	if len(results) == 0 {
		return []response.Hop{end(refused(response.CauseNoEndpoints, route.Rule, "", "the route has no destination cluster"))}
	}
	return results
}

// mayHavePods reports whether share routes to at least one cluster, and its version labels are compatible with
// the service's pod labels.
func (t *trace) mayHavePods(share *plan.CallShare) bool {
	return len(share.Clusters) > 0 && intent.AreCompatibleLabels(share.Version, plan.Labels(t.known.PodLabels(t.service)))
}

func describeShare(share *plan.CallShare, server intent.Path, isFailover bool) string {
	text := "calls"
	verb := " go to "
	if share.Weight != 100 {
		text = strconv.Itoa(share.Weight) + "% of the calls"
	}
	if isFailover {
		verb = " fail over to "
	}
	text += verb
	for _, key := range sorted.Keys(share.Version) {
		text += key + "=" + share.Version[key] + " "
	}
	if len(share.Version) > 0 {
		text += "on "
	}
	return text + server.ShortClusterName()
}

// nameShare adds the share to a route hop whose message a fault has replaced. Otherwise all shares of a split would look alike.
func (t *trace) nameShare(to *response.Destination, share *plan.CallShare) {
	isWholeService := share.Weight == 100 && len(share.Version) == 0
	if isWholeService || t.isForeign(t.subject) {
		return
	}
	name := describeShare(share, intent.ParseClusterName(to.Cluster), to.IsFailover)
	if route := &to.Hops[1]; !strings.Contains(route.Message, name) {
		route.Message = name + "; " + route.Message
	}
}

// failoverCauses are the faults of a cluster that send its calls to the next cluster.
var failoverCauses = []response.Cause{response.CauseNoReadyPod, response.CauseNoEndpoints, response.CauseGatewayDown}

// followShare evaluates the clusters of share in priority order. The highest priority that has a working
// cluster determines the result.
func (t *trace) followShare(
	d *departure,
	share *plan.CallShare,
	requests []admit.Request,
	routeTo func(intent.Path, bool) response.Hop,
) response.Hop {
	var up, down []response.Hop
	for priority, clusters := range share.Clusters {
		// A gateway without the route closes connections, so calls fail only until the proxy has ejected it.
		isNeeded := !slices.ContainsFunc(up, func(h response.Hop) bool { return h.Cause != response.CauseNoGatewayRoute })
		classes, rest := t.divideServers(clusters, isNeeded)
		for _, class := range classes {
			if len(t.destinations) >= maxDestinations {
				rest += len(class)
				continue
			}
			to := response.Destination{
				Cluster:    class[0].ClusterName(),
				Alike:      len(class) - 1,
				Version:    share.Version,
				IsFailover: priority > 0,
			}
			to.Hops = []response.Hop{d.name, routeTo(class[0], priority > 0)}
			result := t.arrive(d, share, to, requests)
			t.nameShare(&t.destinations[len(t.destinations)-1], share)

			switch {
			case t.isExpectedRefusal(result), result.Verdict == response.VerdictRefused && slices.Contains(failoverCauses, result.Cause):
				down = append(down, result)
			case isNeeded:
				up = append(up, result)
			}
		}

		t.omitted += rest
		if isNeeded && rest > 0 {
			up = append(up, t.newHop(response.HopRoute, t.cluster,
				unknown(response.CauseTooManyClusters, "", "", "the call may reach %d more clusters, which were not evaluated", rest)))
		}
	}
	if len(up) == 0 {
		return t.combine(down)
	}
	return t.combine(up)
}

// divideServers groups the clusters that need to be evaluated only once, and returns the number of clusters
// that it skips. If isNeeded is false, the clusters don't affect the verdict, and it returns only a few of
// them.
func (t *trace) divideServers(clusters []intent.Path, isNeeded bool) (classes [][]intent.Path, rest int) {
	if !isNeeded {
		shown := min(len(clusters), max(0, maxShown-len(t.destinations)))
		return slices.Collect(slices.Chunk(clusters[:shown], 1)), len(clusters) - shown
	}
	others := slices.DeleteFunc(slices.Clone(clusters), func(cluster intent.Path) bool { return cluster == t.cluster })
	if len(others) < len(clusters) {
		classes = [][]intent.Path{{t.cluster}}
	}

	// Only the facts of each class's first server are examined, so the classes are as small as the limit allows.
	divided, rest := t.divideOtherServers("", others)
	if len(t.destinations)+len(classes)+len(divided) > maxDestinations {
		divided, rest = t.divideOtherServers(t.servicePath(), others)
	}
	return append(classes, divided...), rest
}

// divideOtherServers is [trace.divideServers] for servers other than the caller's cluster. callee is as for
// [callQuery.divisionFor].
func (t *trace) divideOtherServers(callee intent.Path, servers []intent.Path) (classes [][]intent.Path, rest int) {
	if t.assumed != nil {
		return t.divideByPolicies(t.refine([][]intent.Path{servers}, t.assumed, callee)), 0
	}
	cohorts, left := t.cohortsOf(servers)
	return t.divideByPolicies(t.divideCohorts(callee, cohorts)), len(left)
}

// arrive adds the hops on the destination cluster to the destination, and returns the deciding hop.
func (t *trace) arrive(d *departure, share *plan.CallShare, to response.Destination, requests []admit.Request) response.Hop {
	server := intent.ParseClusterName(to.Cluster)
	s := t.graphBuilderOn(server)
	leg := Leg{To: server, UsesKubernetesService: d.usesKubernetesService}
	isReached := true
	if server != t.cluster {
		o := t.passGateway(d, s, share, server)
		to.Hops = append(to.Hops, t.newHop(response.HopGateway, server, o))
		isReached = o.Verdict != response.VerdictRefused && s.State.Get(server) != nil
	}
	if !isReached {
		leg.Judge = func(string, string) response.Hop { return to.Hops[len(to.Hops)-1] }
		return t.addDestination(leg, to)
	}

	var seen []admit.Request
	for _, q := range requests {
		if server != t.cluster && share.TLSMode == v1.TLSIstioMutual && !s.State.MayUseAmbient() {
			q.Attributes = admit.Attributes{admit.ServerNameKey: {d.table.ServerName(share, t.port.Port)}}
		}
		seen = append(seen, q)
	}
	if len(seen) == 1 {
		leg.Method = seen[0].Method
		leg.Path = seen[0].Path
	}

	trustDomain := t.latest.Get(t.cluster).ClusterSpec().TrustDomain
	id := admit.Identity{TrustDomain: trustDomain, Namespace: t.app.namespace, Account: t.app.account}
	clientMode := s.ClientTLSMode(d.table, share.TLSMode, t.serviceIn(s.State), t.cluster, server, t.port)
	to.Hops = append(to.Hops, t.enterPods(d, server, clientMode, id, seen)...)
	_, leg.HasEvaluatedRules = t.foreignPolicies(server)
	leg.Judge = func(trustDomain, account string) response.Hop {
		copied := *t // its notes would be about another call
		tlsMode := clientMode
		if trustDomain == "" {
			tlsMode = v1.TLSDisable
		}
		other := admit.Identity{TrustDomain: trustDomain, Namespace: t.app.namespace, Account: account}
		hops := copied.enterPods(d, server, tlsMode, other, seen)
		return hops[len(hops)-1]
	}
	leg.NeedsWaypoint = func() bool {
		copied := *t
		copied.isAtZtunnel = true
		hops := copied.enterPods(d, server, clientMode, id, seen)
		return hops[len(hops)-1].Verdict == response.VerdictRefused
	}
	return t.addDestination(leg, to)
}

// passGateway checks that server's gateway has the routes that a call from another cluster needs.
func (t *trace) passGateway(d *departure, s *traffic.Builder, share *plan.CallShare, server intent.Path) response.Outcome {
	name := server.ShortClusterName()
	record := s.State.Get(server)
	service := t.serviceIn(s.State)
	needed, gateway := d.table.GatewayRoutesNeeded(server, share, t.port.Port)
	switch {
	case record == nil || t.latest.Get(server) == nil:
		return unknown(response.CauseNotAcknowledged, "", connectFix(t.cluster.ShortClusterName()), "%s is no longer registered", name)
	case record.IsShutOut():
		return shutOut(record)
	case t.isLimitedAt(s.State, server) && len(t.callsOf(s, service).GatewayRoutesOn(record)) == 0:
		return t.notAdmitted(t.app.clientIn(s.State, service), name)
	case gateway == nil && t.names == anyName && t.isLimitedAt(t.graphBuilderOn(t.cluster).State, server):
		return passes("the gateway of %s routes to the service", name) // a caller could add its own route
	case gateway == nil:
		return refused(response.CauseNoGateway, server, t.editFix("Add a gateway to the cluster's gateways", server),
			"%s has no gateway address for %s", t.cluster.ShortClusterName(), name)
	case !d.table.Service.IsInMesh():
		fix := "Check that the gateway forwards port " + strconv.Itoa(t.port.Port) + " to the service."
		return unknown(response.CauseNotEvaluated, t.service.Path, fix,
			"without a mesh, the route from the ingress gateway of %s to the service is not generated",
			name)
	case service == nil:
		return refused(response.CauseNoGatewayRoute, "", "", "the gateway of %s has no route for %s:%d", name, d.table.Host, t.port.Port)
	}

	unevaluated := t.callsOf(s, service).UnevaluatedAtEastWestGateway(server)
	routes := t.callsOf(s, service).GatewayRoutesOn(record)
	if i := slices.IndexFunc(needed, func(route string) bool { return !slices.Contains(routes, route) }); i >= 0 {
		return unlessUnevaluated(refused(response.CauseNoGatewayRoute, service.Path, "", "the gateway of %s has no route for the %s",
			name, needed[i]), unevaluated)
	}

	address := gateway.Addresses[0]
	hasAddress := func(g v1.Gateway) bool { return slices.Contains(g.Addresses, address) }
	if !slices.ContainsFunc(t.latest.Get(server).ClusterSpec().Gateways, hasAddress) {
		return unknown(response.CauseOutdated, server, connectFix(t.cluster.ShortClusterName()),
			"%s dials %s, which is no longer an address of %s", t.cluster.ShortClusterName(), address, name)
	}
	expected := t.serviceIdentity(t.graphBuilderOn(t.cluster).State, server)
	if expected.Account != "" && expected != t.serviceIdentity(t.latest, server) {
		return unknown(response.CauseOutdated, "", connectFix(t.cluster.ShortClusterName()),
			"%s accepts only %s as the service's identity, but the identity has changed",
			t.cluster.ShortClusterName(), expected.Describe())
	}
	return unlessUnevaluated(passes("the gateway at %s routes to the service", address), unevaluated)
}

// serviceIdentity returns the identity of the service's pods on server according to st. It is zero if st
// doesn't contain the service's group.
func (s *subject) serviceIdentity(st *state.State, server intent.Path) admit.Identity {
	group := st.Get(s.service.Path.Group())
	if group == nil {
		return admit.Identity{}
	}
	spec := group.GroupSpec()
	return admit.Identity{
		TrustDomain: st.Get(server).ClusterSpec().TrustDomain,
		Namespace:   spec.Namespace,
		Account:     spec.ServiceAccounts[s.service.ServiceSpec().App],
	}
}
