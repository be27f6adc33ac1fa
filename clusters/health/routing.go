package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// callKinds is a set of ways in which a service is called.
type callKinds uint8

const (
	byGlobalName      callKinds = 1 << iota // from this cluster
	byKubernetesName                        // from this cluster
	fromOtherClusters                       // by any name
	fromGateway
)

// A routeEffect says which calls a finding about routing applies to.
type routeEffect struct {
	callee  intent.Path
	calls   callKinds
	verdict response.Verdict // "" if the calls still reach the service
}

// A routingProblem is a finding about routing, before its callers are named.
type routingProblem struct {
	routeEffect
	level   response.Level
	check   *check
	object  string // the foreign object's kind and name
	message string // it contains callersPlaceholder if it is about callers on this cluster
	fix     string
}

const callersPlaceholder = "{callers}"

// routingChecks compares the declared calls with the VirtualServices, DestinationRules, Sidecars, Gateways and ServiceEntries that
// Meshwright does not manage. See docs/design/routing.md#foreign-routing-objects.
type routingChecks struct {
	*checks
	table     *routingTable
	intents   *state.State // as the cluster receives them
	ingresses []ingressGateway
}

func (e *checks) checkRouting(k *intent.KubernetesFacts) {
	if before := len(e.findings); k.OmitsRouting || !e.compareRouting(k) {
		e.findings = e.findings[:before]
		e.add(response.LevelWarning, checkForeignRouting, nil, "Delete the objects that are not in use.",
			"The cluster has too many VirtualServices, DestinationRules and Sidecars, so they were not compared with the declared calls.")
	}
}

// maxRoutingFindings limits the memory and the time that one cluster's report can take.
const maxRoutingFindings = 10_000

// compareRouting adds the findings about routing. It gives up and returns false if there is too much to compare.
func (e *checks) compareRouting(k *intent.KubernetesFacts) bool {
	mayLackAutoMTLS := slices.ContainsFunc(e.facts.Meshes, func(m intent.MeshFacts) bool { return m.DisablesAutoMTLS }) ||
		slices.ContainsFunc(k.Namespaces, func(n intent.NamespaceFacts) bool { return n.MTLSDisabledBy != "" })
	if len(k.Routing) == 0 && !mayLackAutoMTLS {
		return true
	}

	r := routingChecks{
		e,
		&routingTable{objects: k.Routing, rootNamespace: e.record.RootNamespace()},
		e.cache.state.ForCluster(e.cluster),
		e.ingressGateways(),
	}
	for _, c := range e.needs.declaredCallees(r.intents) {
		r.checkCallers(c)
		if c.server != nil {
			problems := slices.Concat(r.findBypassed(c), r.findAtEastWestGateway(c), r.findWildcardGateways(c), r.findAtIngressGateways(c))
			for _, p := range problems {
				r.report(c, c.server, p, p.message)
			}
		}
		if r.table.isCrowded || len(e.findings) > maxRoutingFindings {
			return false
		}
	}
	return true
}

func (r routingChecks) report(c *callee, w *workload, p routingProblem, message string) {
	p.callee = c.Path
	f := r.add(p.level, cmp.Or(p.check, checkForeignRouting), w, p.fix, "%s", message)
	f.route = &p.routeEffect
	f.detail = fmt.Sprint(c.Path, p.object, p.calls)
}

// checkCallers reports the objects that affect the callers on this cluster. Callers of one group that have the same
// problem get the same message, which names all of them.
func (r routingChecks) checkCallers(c *callee) {
	type key struct {
		routingProblem
		group intent.Path
	}
	var order []key
	affected := map[key][]caller{}
	for _, from := range c.callers {
		for _, p := range r.findAtCaller(c, from.Workload) {
			k := key{p, from.group}
			if affected[k] == nil {
				order = append(order, k)
			}
			affected[k] = append(affected[k], from)
		}
	}

	for _, k := range order {
		var names []string
		for _, from := range affected[k] {
			names = append(names, from.name)
		}
		message := strings.Replace(k.message, callersPlaceholder, listCallers(names), 1)
		for _, from := range affected[k] {
			r.report(c, from.workload, k.routingProblem, message)
		}
	}
}

func (r routingChecks) findAtCaller(c *callee, from intent.Workload) (out []routingProblem) {
	names := c.namesFor(from.Namespace)
	hidden := filter(names, func(n hostName) bool { return r.table.hides(from, n.namespace, n.host) })
	for _, name := range names {
		if slices.Contains(hidden, name) {
			out = append(out, hiddenName(c, r.table.sidecarOf(from), from, name, len(hidden) == len(names)))
			continue
		}
		out = append(out, r.findHiddenEntries(c, from, name)...)
		out = append(out, r.findVirtualServices(from, name)...)

		// A route leads calls from one name to the other, and only the destination's rules apply.
		switch {
		case c.server != nil && c.server.isHeadless: // each name has its own endpoints
		case c.server != nil && name.host == c.kubernetesName, c.server == nil && name.host == c.globalName:
			name.calls = byGlobalName | byKubernetesName
		default:
			continue
		}
		out = append(out, r.findDestinationRules(c, from, name)...)
	}
	return out
}

// hiddenName describes a Sidecar that does not import one of a callee's names. Apps use only one of the names, so
// it is an error only if no other name works as it did before the service was declared.
func hiddenName(c *callee, sidecar *intent.RoutingFacts, from intent.Workload, name hostName, hidesAll bool) routingProblem {
	entry := name.namespace + "/" + name.host
	if name.namespace == from.Namespace {
		entry = "./" + name.host
	}
	p := newProblem(sidecar, name.calls, response.LevelWarning, fmt.Sprintf("Make the Sidecar's egress hosts include %q.", entry),
		"hides %s from %s, so their calls to that name", name.host, callersPlaceholder)
	switch isGlobalName := name.calls&byGlobalName != 0; {
	case c.isExternal():
		p.level = response.LevelUnknown
		p.verdict = response.VerdictUnknown
		p.message += " bypass the external service's settings, and may fail."
	case name.calls&byKubernetesName != 0 && !c.requiresMutualTLS():
		p.message += " don't use mutual TLS."
	default:
		p.level = errorIf(hidesAll || (isGlobalName && c.server == nil))
		p.verdict = response.VerdictRefused
		p.message += " fail."
	}
	return p
}

func (r routingChecks) findVirtualServices(from intent.Workload, name hostName) (out []routingProblem) {
	const keepOne = "Istio uses one VirtualService for a host. Move its rules to the service's routes and delete it, or see `meshwright help tasks/canary`."
	found := r.table.virtualServices(from, name.host)
	for i, o := range found {
		switch {
		case o.IsManaged:
		case i == 0 && slices.ContainsFunc(found, isManaged):
			p := newProblem(o, name.calls, response.LevelError, keepOne, "replaces Meshwright's routes for the calls from %s to %s.",
				callersPlaceholder, name.host)
			p.verdict = response.VerdictUnknown
			out = append(out, p)
		case !o.HasPolicy:
		case i == 0:
			p := newProblem(o, name.calls, response.LevelInfo, "", "routes the calls from %s to %s.", callersPlaceholder, name.host)
			if o.Diverts {
				p.verdict = response.VerdictUnknown
			}
			out = append(out, p)
		case found[0].IsManaged:
			out = append(out, newProblem(o, name.calls, shadowedLevel(o, name.host), keepOne,
				"has no effect on the calls from %s to %s, because Meshwright's routes take precedence.", callersPlaceholder, name.host))
		}
	}
	return out
}

// sameExportTo is the fix for DestinationRules that Istio does not merge.
const sameExportTo = "Istio merges only rules that are in the same namespace and have the same exportTo and no workloadSelector. Remove these fields, and keep the rule in the service's namespace."

// besideEastWestGateway is the fix for a DestinationRule that the east-west gateway's rule hides from an ingress gateway.
const besideEastWestGateway = "The east-west gateway's rule applies to all proxies in its namespace. Move the settings to the service's trafficPolicy. If the app has its own gateway routes, add `{name: gateway, ingressGateway: true}` to the service's clients instead. If your own policy admits the gateway, give that client `allow: []`."

func (r routingChecks) findDestinationRules(c *callee, from intent.Workload, name hostName) (out []routingProblem) {
	const keepOne = "Istio uses one traffic policy for a host. Move the rule's settings to the service's trafficPolicy, and remove them from the rule."
	visible, used := r.table.destinationRules(from, name.namespace, name.host)
	own := first(filter(visible, isManaged))
	policy := policyOf(used)
	usesOwn := slices.ContainsFunc(used, isManaged)
	losesSubsets := own != nil && !usesOwn && own.HasSubsets
	hasForeignPolicy := policy != nil && !policy.IsManaged
	merge := sameExportTo
	if usesOwn && name.calls == fromGateway && used[0].Namespace != name.namespace {
		merge = besideEastWestGateway
	}
	add := func(o *intent.RoutingFacts, level response.Level, verdict response.Verdict, fix, format string) {
		p := newProblem(o, name.calls, level, fix, format, callersPlaceholder, name.host)
		p.verdict = verdict
		out = append(out, p)
	}

	for _, o := range visible {
		namesHost := slices.Contains(o.Hosts, name.host)
		isReplaced := usesOwn && !slices.Contains(used, o) && namesHost
		decidesPolicy := o == policy || (policy == nil && o == first(used))
		plainPorts := filter(c.ports, func(p v1.ServicePort) bool { return !isMutual(o.TLSMode(p.Port)) })

		switch {
		case o.IsManaged:
		case o == policy && len(plainPorts) > 0 && c.requiresMutualTLS():
			verdict := response.VerdictUnknown
			if len(plainPorts) == len(c.ports) && c.server != nil {
				verdict = response.VerdictRefused
			}
			add(o, response.LevelError, verdict, "Remove the tls settings from the rule.",
				"turns off Istio's mutual TLS, so the calls from %s to %s fail.")
		case o == first(used) && losesSubsets && r.hasRoutes(c):
			add(o, response.LevelError, response.VerdictUnknown, sameExportTo,
				"replaces Meshwright's subsets, so the calls from %s to %s fail if a route refers to one.")
		case own != nil && own.HasPolicy && decidesPolicy:
			verdict := response.Verdict("")
			if c.server == nil { // the generated policy has the server name that the gateways route by
				verdict = response.VerdictUnknown
			}
			add(o, response.LevelError, verdict, keepOne, "replaces Meshwright's traffic policy for the calls from %s to %s.")
		case isReplaced && o.HasSubsets && !name.hasNoForeignRoutes:
			add(o, response.LevelUnknown, response.VerdictUnknown, merge,
				"is replaced by Meshwright's rule, so the calls from %s to %s fail if a route refers to its subsets.")
		case !o.HasPolicy:
		case o == policy && namesHost:
			add(o, response.LevelInfo, "", "", "sets the traffic policy for the calls from %s to %s.")
		case isReplaced && policy == nil:
			add(o, response.LevelWarning, "", merge,
				"has no effect on the calls from %s to %s, because Meshwright's rule takes precedence.")
		case usesOwn && o != policy && !hasForeignPolicy:
			add(o, shadowedLevel(o, name.host), "", keepOne,
				"has no effect on the calls from %s to %s, because Meshwright's rule takes precedence.")
		}
	}

	leavesChoice := func(p v1.ServicePort) bool { return policy == nil || policy.TLSMode(p.Port) == "" }
	isStrict := c.server != nil && c.server.isStrict
	if isStrict && name.host == c.kubernetesName && slices.ContainsFunc(c.ports, leavesChoice) {
		out = append(out, r.findAutoMTLSObstacle(c, name)...)
	}
	return out
}

// findAutoMTLSObstacle returns the setting that makes callers send plain text to a service that relies on auto mTLS.
func (r routingChecks) findAutoMTLSObstacle(c *callee, name hostName) []routingProblem {
	var setting string
	if slices.ContainsFunc(r.facts.Meshes, func(m intent.MeshFacts) bool { return m.DisablesAutoMTLS }) {
		setting = "meshConfig.enableAutoMtls is false"
	}
	for _, n := range r.facts.Kubernetes.Namespaces {
		if n.Name == c.namespace && n.MTLSDisabledBy != "" {
			setting = "PeerAuthentication " + n.MTLSDisabledBy + " has the mode DISABLE"
		}
	}
	if setting == "" || !plan.RoutesFrom(r.intents, c.Object, r.intents.Get(r.cluster)).UsesAutoMTLS() {
		return nil
	}
	return []routingProblem{{
		routeEffect: routeEffect{calls: name.calls, verdict: response.VerdictRefused}, level: response.LevelError, check: checkAutoMTLS,
		message: fmt.Sprintf("The calls from %s to %s don't use mutual TLS and are refused, because %s.",
			callersPlaceholder, name.host, setting),
		fix: "Change that setting, or set tlsMode to ISTIO_MUTUAL in the service's document.",
	}}
}

// findBypassed returns the app's own objects for the Kubernetes name that don't apply to some of the service's callers.
func (r routingChecks) findBypassed(c *callee) (out []routingProblem) {
	isForService := func(o *intent.RoutingFacts) bool {
		isForeignPolicy := !o.IsManaged && o.HasPolicy
		isNamespaceWide := !o.HasSelector && o.Namespace == c.namespace
		return isForeignPolicy && isNamespaceWide && slices.Contains(o.Hosts, c.kubernetesName)
	}
	var local []string
	for _, from := range c.callers {
		local = append(local, c.describeCaller(from.group, from.name))
	}

	for _, o := range slices.Concat(r.table.find("VirtualService", isForService), r.table.find("DestinationRule", isForService)) {
		var calls callKinds
		var bypassing, remedies []string
		field := "routes"
		appliesToRoutedCalls := false
		if o.Kind == "DestinationRule" {
			field = "trafficPolicy"
			appliesToRoutedCalls = !c.server.isHeadless
		}
		if len(c.callers) > 0 && !appliesToRoutedCalls && specificity(o, c.globalName) == 0 {
			calls |= byGlobalName
			bypassing = append(bypassing, fmt.Sprintf("calls from %s to %s", listCallers(local), c.globalName))
			remedies = append(remedies, "set globalName to "+c.kubernetesName)
		}
		if len(c.remoteCallers) > 0 {
			calls |= fromOtherClusters
			bypassing = append(bypassing, fmt.Sprintf("all calls from %s in other clusters", listCallers(c.remoteCallers)))
			remedies = append(remedies, "run the service in its callers' clusters")
		}
		if calls != 0 {
			fix := fmt.Sprintf("Move its settings to the service's %s, which apply to all callers. To keep the object instead, %s. See `meshwright help tasks/canary`.",
				field, strings.Join(remedies, ", and "))
			out = append(out, newProblem(o, calls, response.LevelWarning, fix, "is bypassed by %s.", strings.Join(bypassing, ", and by ")))
		}
	}
	return out
}

// findAtEastWestGateway returns the rule that hides the subsets by which the east-west gateway routes.
func (r routingChecks) findAtEastWestGateway(c *callee) []routingProblem {
	g := r.record.Gateway(v1.EastWest)
	if g == nil || len(c.remoteCallers) == 0 || c.kubernetesName != r.intents.GatewayHost(c.Object) {
		return nil
	}
	visible, used := r.table.destinationRules(gatewayWorkload(g), c.namespace, c.kubernetesName)
	if len(used) == 0 || !slices.ContainsFunc(visible, isManaged) || slices.ContainsFunc(used, isManaged) {
		return nil
	}
	p := newProblem(used[0], fromOtherClusters, response.LevelError, sameExportTo,
		"replaces Meshwright's rule for %s at the east-west gateway, so all calls from %s in other clusters fail.",
		c.kubernetesName, listCallers(c.remoteCallers))
	p.verdict = response.VerdictRefused
	return []routingProblem{p}
}

// findWildcardGateways returns the Gateways that expose c on the same listener as the generated Gateway.
func (r routingChecks) findWildcardGateways(c *callee) (out []routingProblem) {
	g := r.record.Gateway(v1.EastWest)
	if g == nil || len(c.remoteCallers) == 0 {
		return nil
	}
	host := r.intents.GatewayHost(c.Object)
	isOnListener := func(t intent.PortTLS) bool { return t.Port == plan.TLSPort(g) || t.Port == plan.DefaultTLSPort }
	overlaps := func(o *intent.RoutingFacts) bool {
		selectsGateway := len(o.Gateways) == 0 || intent.AreNestedLabels(o.Gateways[0], intent.FormatLabels(g.Selector))
		return selectsGateway && specificity(o, host) > 0 && slices.ContainsFunc(o.TLS, isOnListener)
	}

	const fix = "Delete the Gateway, or replace its wildcard with the hosts that Meshwright does not expose."
	for _, o := range r.table.find("Gateway", overlaps) {
		p := newProblem(o, fromOtherClusters, response.LevelError, fix,
			"also exposes %s, so the east-west gateway rejects its listener. After the gateway's next restart, all calls from other clusters fail.",
			host)
		p.verdict = response.VerdictUnknown // the gateway keeps its previous listener while it runs
		out = append(out, p)
	}
	return out
}

func (r routingChecks) hasRoutes(c *callee) bool {
	return !c.isExternal() && len(plan.RoutingRules(r.intents, topology.IntentsOfService(r.intents, c.Object))) > 0
}

// newProblem returns a problem whose message begins with the name of o.
func newProblem(o *intent.RoutingFacts, calls callKinds, level response.Level, fix, format string, args ...any) routingProblem {
	object := o.Kind + " " + o.Namespace + "/" + o.Name
	if kind, name, isConverted := strings.Cut(o.Parent, "/"); isConverted {
		object = kind + " " + o.Namespace + "/" + name
	}
	message := object + ", which Meshwright does not manage, " + fmt.Sprintf(format, args...)
	return routingProblem{routeEffect: routeEffect{calls: calls}, level: level, object: object, message: message, fix: fix}
}

// shadowedLevel returns the level of the finding that a generated object takes precedence over o. It is normal
// for a wildcard to yield to more specific objects.
func shadowedLevel(o *intent.RoutingFacts, host string) response.Level {
	if slices.Contains(o.Hosts, host) {
		return response.LevelWarning
	}
	return response.LevelInfo
}

// isMutual reports whether a DestinationRule's TLS mode lets proxies use Istio's mutual TLS.
func isMutual(mode string) bool { return mode == "" || mode == "ISTIO_MUTUAL" }

// listCallers joins the first few app names, and counts the rest.
func listCallers(names []string) string {
	const most = 5
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if len(names) > most+1 {
		names = append(names[:most], fmt.Sprintf("%d other apps", len(names)-most))
	}
	if len(names) == 1 {
		return names[0]
	}
	return strings.Join(names[:len(names)-1], ", ") + " and " + names[len(names)-1]
}

// selectRouting selects the findings about routing that apply to the call.
func (c *examinedCall) selectRouting() {
	if c.Service == nil {
		return
	}
	add := func(r *Report, calls callKinds) {
		for _, f := range r.findings {
			if f.route == nil || f.route.callee != c.Service.Path || f.route.calls&calls == 0 {
				continue
			}
			isAboutService := f.workload.Service != ""
			if !isAboutService && (f.workload.Namespace != c.Namespace || f.workload.Selector != c.AppLabel) {
				continue
			}
			e := effect{
				finding:  f,
				report:   r,
				hops:     clientHops,
				failsAll: f.route.verdict == response.VerdictRefused && c.destination.Alike == 0,
			}
			if calls == fromOtherClusters {
				e.hops = gatewayHops
			}
			if f.route.verdict != "" {
				c.effects = append(c.effects, e)
			} else if c.isVisible(e) {
				c.notes = append(c.notes, r.cluster.ShortClusterName()+": "+f.message)
			}
		}
	}

	switch {
	case c.IsFromGateway:
		add(c.client, fromGateway)
	case c.UsesKubernetesName:
		add(c.client, byKubernetesName)
	default:
		add(c.client, byGlobalName)
	}
	if c.server != nil && c.isRemote {
		add(c.server, fromOtherClusters)
	}
}
