package traffic

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	security "istio.io/api/security/v1beta1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// An arrival is a call that has reached the service's pods on one cluster.
type arrival struct {
	*trace
	eval     *evaluation
	server   *graphBuilder
	pods     pods
	service  *intent.Object // nil if the cluster's configuration doesn't contain the service
	client   *intent.Object // the client that declares the app in that configuration, or nil
	policies []object       // the policies that are certain to apply
	doubtful []object
}

// enterPods returns the hops at the pods of the service: TLS, and the policies.
func (t *trace) enterPods(d *departure, server intent.Path, tlsMode v1.TLSMode, id identity, requests []request) []response.Hop {
	s := t.graphBuilderOn(server)
	a := arrival{trace: t, server: s, service: t.serviceIn(s.state)}
	spec := t.service.ServiceSpec()
	if a.service == nil {
		a.pods = pods{cluster: server, namespace: t.known.Namespace(t.service.Path), labels: plan.Labels(t.known.PodLabels(t.service))}
	} else {
		record := s.state.Get(server)
		callerPlane := topology.DataPlane(s.state, t.app.group, t.app.name, record)
		spec = a.service.ServiceSpec()
		isGateway := t.app.isGateway || intent.SelectsGateway(t.app.appLabel)
		a.pods = s.podsCalledBy((callerPlane.HasZtunnel() || isGateway) && tlsMode == v1.TLSIstioMutual, a.service, server)
		mayBeAmbient := topology.DataPlane(s.state, a.service.Path.Group(), spec.App, record).HasZtunnel()
		hasWaypoint := a.pods.isTarget && !a.pods.bypassesWaypoint
		isFromSidecar := callerPlane.HasSidecars() && !t.app.isGateway
		if hasWaypoint && mayBeAmbient && isFromSidecar {
			t.addNote("Sidecars bypass the waypoint, so ambient pods refuse a sidecar's call if any rule needs to inspect the request.")
		}
		a.client = t.app.clientIn(s.state, a.service)
		if a.client != nil && id.account == "" { // the service account may be specified only by a revoked client
			id.account = plan.NewClient(s.state, a.client).ServiceAccount
		}
	}

	port, _ := portOf(spec, t.port.Port)
	if !spec.HasSidecar() {
		o := unlessUnevaluated(a.passNetworkPolicy(), a.unevaluatedNetworkPolicies())
		return []response.Hop{
			t.newHop(response.HopTLS, server, passes("the service has no proxy, so the call doesn't use mutual TLS")),
			t.newHop(response.HopPolicy, server, o),
		}
	}

	a.eval = &evaluation{id: id.over(tlsMode), cluster: clusterSpec(s.state, server), port: port.PodPort(), isHTTP: port.Protocol.IsHTTP()}
	if t.isAtZtunnel {
		a.pods.bypassesWaypoint = true
		a.eval.isHTTP = false
	}
	for _, o := range s.policiesFor(a.pods, a.eval.id) {
		o.isHidden = o.isHidden || (!o.isRaw() && !t.CanSee(server, o.Origins...))
		if o.doubt == "" {
			a.policies = append(a.policies, o)
		} else {
			a.doubtful = append(a.doubtful, o)
		}
	}

	foreign, areKnown := t.foreignPolicies(server)
	a.policies = append(a.policies, foreign...)

	extensions := s.unevaluatedAtProxy(a.pods, true)
	connection := a.acceptConnection(d, tlsMode)
	if connection.Verdict == response.VerdictRefused {
		return []response.Hop{t.newHop(response.HopTLS, server, unlessUnevaluated(connection, extensions))}
	}

	var results []response.Hop
	for _, q := range requests {
		o := a.authorize(q)
		if !areKnown {
			o = a.doubtKeptPolicies(o)
		}
		if o.Verdict != response.VerdictRefused { // a NetworkPolicy can only refuse
			o = unlessUnevaluated(o, a.unevaluatedNetworkPolicies())
		}
		results = append(results, t.newHop(response.HopPolicy, server, unlessUnevaluated(o, extensions)))
	}
	return []response.Hop{t.newHop(response.HopTLS, server, connection), combine(results)}
}

// isMutualTLSOptional reports whether the caller's proxy decides for each endpoint whether to use mutual TLS. ztunnel
// always does, because it ignores DestinationRules.
func (a *arrival) isMutualTLSOptional(d *departure) bool {
	if a.pods.cluster != a.cluster {
		return false
	}
	st := a.server.state
	usesAutoMTLS := d.table == nil || d.table.UsesAutoMTLS()
	return usesAutoMTLS || topology.DataPlane(st, a.app.group, a.app.name, st.Get(a.cluster)).HasZtunnel()
}

// acceptConnection compares the TLS mode of the client's proxy with that of the pods.
func (a *arrival) acceptConnection(d *departure, clientMode v1.TLSMode) response.Outcome {
	service := a.trace.service.Path
	isMutual := clientMode == v1.TLSIstioMutual
	root := a.eval.cluster.RootNamespace()
	st := a.server.state
	sendsTLSToHTTPPort := clientMode == v1.TLSSimple && a.eval.isHTTP
	if sendsTLSToHTTPPort && a.service != nil && plan.ServedPlane(st, a.service, st.Get(a.pods.cluster)).HasSidecars() {
		return refused(response.CauseTLSMode, service, a.editFix("Change tlsMode", service),
			"the service's sidecar doesn't pass TLS through to the app on an HTTP port")
	}

	certain := slices.Clip(ofType(a.policies, resource.PeerAuthentication))
	mode, decider := tlsModeAt(certain, root, a.eval.port)
	isAccepted := acceptsConnection(mode, isMutual)
	demand := "requires mutual TLS"
	if isMutual {
		demand = "refuses mutual TLS"
	}

	var o response.Outcome
	switch {
	case isAccepted && isMutual && a.isMutualTLSOptional(d):
		o = passes("mutual TLS, as %s, but plain text to any endpoint that is not in the mesh", a.eval.id.describe())
	case isAccepted && isMutual:
		o = passes("mutual TLS, as %s", a.eval.id.describe())
	case isAccepted:
		o = passes("no mutual TLS, so the call has no identity")
	case d.hiddenBy != "":
		o = refused(response.CauseSidecarScope, d.hiddenBy, a.editFix("Add the app to the service's clients", service),
			"the service requires mutual TLS, but with sidecarScope only proxies in its clients' namespaces use mutual TLS")
	case decider.isRaw():
		o = refused(response.CauseRawPolicy, decider.unit, a.editFix("Change the policy's mode", decider.unit), "%s %s",
			decider.title(), demand)
	default:
		o = refused(response.CauseTLSMode, service, a.editFix("Change tlsMode", service), "the service %s", demand)
	}

	for _, other := range ofType(a.doubtful, resource.PeerAuthentication) {
		if mode, _ := tlsModeAt(append(certain, other), root, a.eval.port); acceptsConnection(mode, isMutual) != isAccepted {
			return unlessUnevaluated(o, []response.Unevaluated{other.unevaluated(other.doubt)})
		}
	}
	return o
}

// describe returns the principal of an identity, with * for its unknown parts.
func (id identity) describe() string {
	return plan.Identity{TrustDomain: id.trustDomain, Namespace: cmp.Or(id.namespace, "*"), ServiceAccount: cmp.Or(id.account,
		plan.AnyAccount)}.String()
}

// A match is the permission of a policy that comes closest to a request.
type match struct {
	truth      truth
	cause      response.Cause // why it is unknown whether the permission matches the request
	policy     object
	permission response.Permission
}

// A decision is the result of evaluating a set of AuthorizationPolicies for a request.
type decision struct {
	verdict      response.Verdict
	allow, deny  match
	restrictions []object // the ALLOW policies
}

// decide evaluates the AuthorizationPolicies in policies as Istio does. See [evaluation.evaluate].
func (a *arrival) decide(e *evaluation, policies []object, q request) (d decision) {
	policies = ofType(policies, resource.AuthorizationPolicy)
	for _, o := range policies {
		best := &d.deny
		if action := actionOf(o); action == security.AuthorizationPolicy_ALLOW {
			best = &d.allow
			d.restrictions = append(d.restrictions, o)
		} else if action != security.AuthorizationPolicy_DENY {
			continue
		}
		isOwn := a.client != nil && slices.Contains(o.Origins, a.client.Path)
		for _, p := range e.matches(o) {
			result, cause := q.matchPermission(&p)
			isTie := result == best.truth && result != never
			winsTie := isOwn && best.policy.Config != o.Config
			if result > best.truth || (isTie && winsTie) {
				*best = match{result, cause, o, p}
			}
		}
	}

	if len(d.restrictions) == 0 {
		d.allow.truth = always
	}
	if d.deny.truth == maybe && d.allow.truth != never && !allowsAny(new(e.evaluate(policies))) {
		d.deny.truth = always
	}
	verdicts := []response.Verdict{never: response.VerdictRefused, maybe: response.VerdictUnknown, always: response.VerdictAllowed}
	notDenied := always - d.deny.truth
	d.verdict = verdicts[min(d.allow.truth, notDenied)]
	return d
}

// authorize returns the outcome of the policies for a request.
func (a *arrival) authorize(q request) response.Outcome {
	normalization := a.eval.cluster.PathNormalization()
	if a.eval.isHTTP && slices.ContainsFunc(a.policies, func(o object) bool { return generate.FiltersPaths(o.Config, a.eval.port) }) {
		if encodedSlash.MatchString(q.path) {
			return refused(response.CauseDenied, a.trace.service.Path, "Move the value to the query string.",
				"the port has path-based rules, so it refuses encoded slashes with status 400")
		}
		normalization = "MERGE_SLASHES"
	}
	q = q.normalized(normalization)

	d := a.decide(a.eval, a.policies, q)
	o := a.withEnd(a.explainDecision(&d, q))
	for _, other := range ofType(slices.Concat(a.policies, a.doubtful), resource.AuthorizationPolicy) {
		mayMatch := func(p response.Permission) bool {
			result, _ := q.matchPermission(&p)
			return result != never
		}
		switch {
		case actionOf(other) == security.AuthorizationPolicy_CUSTOM: // it can only refuse
			if d.verdict != response.VerdictRefused && slices.ContainsFunc(a.eval.matches(other), mayMatch) {
				return unlessUnevaluated(o, []response.Unevaluated{other.unevaluated("leaves the decision to an external authorizer")})
			}
		case other.doubt != "" && a.decide(a.eval, append(slices.Clip(a.policies), other), q).verdict != d.verdict:
			return unlessUnevaluated(o, []response.Unevaluated{other.unevaluated(other.doubt)})
		}
	}

	if a.eval.id.namespace != "" && a.eval.id.account == "" { // pods that specify no service account run as "default"
		e := *a.eval
		e.id.account = "default"
		if d.verdict != response.VerdictUnknown && a.decide(&e, a.policies, q).verdict != d.verdict {
			return unknown(response.CauseCondition, a.app.group, a.editFix("Set apps."+a.app.name+".serviceAccount", a.app.group),
				"the service account of %s is not specified, and the default service account has different permissions than other accounts",
				&a.app)
		}
		if o.Cause == response.CauseNotAClient {
			a.addNote("The service account of %s is not specified. If the app runs with a client's service account, it has that client's permissions.",
				&a.app)
		}
	}

	isAllowedRequest := o.Verdict == response.VerdictAllowed && a.eval.isHTTP
	if isAllowedRequest && len(ofType(a.policies, resource.RequestAuthentication)) > 0 {
		a.addNote("The call needs no token, but the service refuses an invalid one.")
	}
	return o
}

// explainDecision names the cause of a decision, and the intent behind it.
func (a *arrival) explainDecision(d *decision, q request) response.Outcome {
	switch {
	case d.verdict == response.VerdictRefused && a.wouldWaypointAllow(q):
		fix := "Move the caller to ambient mode, or keep the service on sidecars."
		return refused(response.CauseBypassesWaypoint, a.service.Path, fix,
			"only the waypoint can check requests from %s, but calls from a sidecar or from outside the mesh bypass the waypoint",
			&a.app)
	case d.deny.truth == always:
		by, name := a.ownerOf(&d.deny, q)
		if d.deny.policy.isRaw() {
			return refused(d.deny.policy.cause(), by, a.policyFix("Narrow or remove the policy", d.deny.policy), "%s denies %s", name, q)
		}
		return refused(response.CauseDenied, by,
			a.editFix("Deny rules override allow rules, so narrow or remove the deny rule", by), "%s denies %s%s", name, q,
			a.sharingClause(by))
	case d.allow.truth == never:
		return a.explainNoAllow(d, q)
	case d.verdict == response.VerdictUnknown:
		return a.explainDoubt(d, q)
	}
	by, name := a.ownerOf(&d.allow, q)
	switch sharing := a.sharingClause(by); {
	case d.allow.policy.isRaw():
		return allowed(d.allow.policy.cause(), by, "%s allows %s", name, q)
	case sharing != "":
		return allowed(response.CauseSharedIdentity, by, "%s allows %s%s", name, q, sharing)
	case clientAbove(by) != "":
		return allowed(response.CauseClient, by, "%s allows %s", name, q)
	case by != "" && d.allow.policy.Name == naming.Object(by, naming.Peers):
		return a.explainPeer(by)
	case a.service == nil:
		return allowed(response.CauseOpen, "", "no policy restricts who may call the pods")
	case !a.service.ServiceSpec().IsAudited():
		return allowed(response.CauseOpen, a.service.Path, "%s does not restrict these callers", a.name(a.service.Path))
	}
	audit := a.decide(a.eval, enforceDryRuns(ofType(a.policies, resource.AuthorizationPolicy)), q).verdict
	effect := map[response.Verdict]string{
		response.VerdictAllowed: "would allow",
		response.VerdictRefused: "would refuse",
		response.VerdictUnknown: "might refuse",
	}[audit]
	return allowed(response.CauseAudit, a.service.Path, "%s only audits its callers: with authorization: clients, it %s %s",
		a.name(a.service.Path), effect, q)
}

// wouldWaypointAllow reports whether a request bypasses a waypoint that might allow it.
func (a *arrival) wouldWaypointAllow(q request) bool {
	if !a.pods.bypassesWaypoint {
		return false
	}
	atWaypoint := a.server.policiesOf(a.server.podsOf(a.service, a.pods.cluster))
	return a.decide(a.eval, atWaypoint, q).verdict != response.VerdictRefused
}

// explainPeer explains a call that a service allows because it seems to come from one of its own pods.
func (a *arrival) explainPeer(service intent.Path) response.Outcome {
	if a.app.group == service.Group() && a.app.name == a.server.state.Get(service).ServiceSpec().App {
		return allowed(response.CausePeer, service, "the pods of %s may call each other", a.name(service))
	}
	return allowed(response.CauseSharedIdentity, service,
		"the pods of %s may call each other, and policies can't distinguish %s from those pods",
		a.name(service), &a.app)
}

// explainDoubt explains what an undetermined decision depends on.
func (a *arrival) explainDoubt(d *decision, q request) response.Outcome {
	m := &d.allow
	effect := "allowed"
	if m.truth == always {
		m = &d.deny
		effect = "denied"
	}
	by, name := a.ownerOf(m, q)
	switch {
	case m.policy.isHidden:
		return unknown(m.cause, "", "", "%s has conditions that the call may meet", name)
	case m.cause == response.CauseDependsOnRequest:
		access := a.eval.evaluate(slices.DeleteFunc(ofType(a.policies, resource.AuthorizationPolicy), func(o object) bool {
			return o.isHidden
		}))
		words := accessWords(&response.Way{Access: []response.Access{access}}, viewpoint{})
		return unknown(m.cause, cmp.Or(clientAbove(by), by), "Specify a method and a path.", "%s", strings.Join(words, "; "))
	case m.cause == response.CauseNeedsToken && effect == "allowed":
		return unknown(m.cause, by, "Send a matching token: calls without one are refused.",
			"according to %s, %s", name, describeVerdict(&m.permission, effect))
	}

	fix := ""
	if _, cause := q.matchMethod(m.permission.Methods, nil); cause == response.CauseCondition {
		fix = "Write the policy's methods in upper case: only recent Istio releases ignore their case."
	}
	return unknown(m.cause, by, fix, "according to %s, %s", name, describeVerdict(&m.permission, effect))
}

// explainNoAllow explains why no ALLOW policy matches q.
func (a *arrival) explainNoAllow(d *decision, q request) response.Outcome {
	st := a.server.state
	from := a.cluster
	if areAllClosing(d.restrictions) {
		return refused(response.CauseClosedNamespace, a.trace.service.Path,
			"Set `authorization: clients` in the service, or remove `undeclared: deny`.",
			"namespace %s is closed, and no policy allows calls to the service's pods", a.pods.namespace)
	}
	isOfService := func(o object) bool { return !o.isRaw() && !o.closesNamespace() }
	if first := d.restrictions[0]; !slices.ContainsFunc(d.restrictions, isOfService) {
		return refused(first.cause(), first.unit, a.policyFix("Add a rule to the policy", first),
			"no rule in %s allows this call", first.title())
	}

	a.unlisted = &q
	switch {
	case a.service == nil:
		return refused(response.CauseUnknownName, "", "", "the pods' policies have no rule for port %d", a.port.Port)
	case a.client == nil || !contains(a.clustersOf(st, &a.app), from):
		return a.explainUndeclared(st, a.service)
	case topology.HasEnded(st, a.client):
		return a.explainEnd()
	case a.eval.id == identity{}:
		return refused(response.CauseTLSMode, a.service.Path, a.editFix("Set tlsMode to ISTIO_MUTUAL", a.service.Path),
			"the service recognizes clients by their mutual TLS identity, and the call has no identity")
	case !a.app.isGateway && !contains(topology.VisibilityOf(st, a.service).CallersOf(a.client, a.pods.cluster), from):
		return a.outOfScope(a.callsOf(a.server, a.service))
	}

	client := plan.NewClient(st, a.client)
	hasOtherAccount := client.ServiceAccount != "" && client.ServiceAccount != a.eval.id.account
	if !topology.RestrictsClient(st, a.client) || hasOtherAccount || clusterSpec(st, from).TrustDomain != a.eval.id.trustDomain {
		return refused(response.CauseIdentity, client.Path, a.editFix("Correct the client's serviceAccount", client.Path),
			"%s doesn't match the caller's identity %s", a.name(client.Path), a.eval.id.describe())
	}
	return refused(response.CauseNoMatchingRule, client.Path, a.editFix("Add the call to the client's allow list", client.Path),
		"no rule of %s allows %s", a.name(client.Path), q)
}

// ownerOf returns the path and name of the intent that contributed m's permission to its policy. A generated
// policy merges all of a client's rules, so ownerOf looks for the client rule that matches q.
func (a *arrival) ownerOf(m *match, q request) (owner intent.Path, name string) {
	switch {
	case m.policy.Config == nil:
		return "", ""
	case m.policy.isRaw():
		return m.policy.unit, m.policy.title()
	}

	action := m.policy.Spec.(*security.AuthorizationPolicy).GetAction().String()
	best := never
	for _, p := range m.policy.Origins { // in path order, so a client precedes its rules
		if p.Kind() != intent.KindClientRule {
			if best == never && (owner == "" || p.Kind() == intent.KindClient) {
				owner = p
			}
			continue
		}

		spec := a.server.state.Get(p).ClientRuleSpec()
		ports := intent.WorkloadPorts(a.server.state.Get(p.Service()).ServiceSpec(), spec)
		own := response.Permission{When: spec.When}
		if a.eval.isHTTP {
			own.Methods, own.Paths = intent.HTTPLimits(spec)
		}
		result, _ := q.matchPermission(&own)
		if len(spec.Users) > 0 {
			result = min(result, maybe)
		}
		if string(spec.Action) != action || result <= best {
			continue
		}
		coversPort := len(spec.Ports) == 0 || slices.Contains(append(ports.HTTP, ports.TCP...), strconv.Itoa(a.eval.port))
		if coversPort {
			owner = p
			best = result
		}
	}
	return owner, a.name(owner)
}

// clientAbove returns the client that p is or belongs to, or "".
func clientAbove(p intent.Path) intent.Path {
	if p.Kind() == intent.KindClientRule {
		return p.Parent()
	}
	if p.Kind() == intent.KindClient {
		return p
	}
	return ""
}

// sharingClause returns a clause explaining that a rule of another app's client applies to the caller. It
// returns "" if by does not belong to such a client.
func (a *arrival) sharingClause(by intent.Path) string {
	if client := a.server.state.Get(clientAbove(by)); client == nil || a.app.isAppOf(client) {
		return ""
	}
	return ", and proxies can't distinguish " + a.app.String() + " from that client"
}

// passNetworkPolicy returns the outcome at pods without a proxy, which only a NetworkPolicy protects.
func (a *arrival) passNetworkPolicy() response.Outcome {
	st := a.server.state
	from := a.cluster
	if a.service == nil || st.Get(from) == nil {
		return allowed(response.CauseOpen, "", "no policy restricts who may call the pods")
	}
	r := a.callsOf(a.server, a.service).from(from)
	by := a.service.Path
	isOpenTo := func(client intent.Path) bool {
		return slices.ContainsFunc(r.NetworkPorts(client), func(p v1.ServicePort) bool { return p.Port == a.port.Port })
	}
	// If the client has no labels, the app's labels come from other intents, which may describe other pods.
	unlessLabelsAreInferred := func(o response.Outcome) response.Outcome {
		if a.client == nil || a.app.isGateway || st.PodLabels(a.client) != "" {
			return o
		}
		fix := a.editFix("Set apps."+a.app.name+".labels", a.app.group)
		return unknown(response.CauseCondition, a.client.Path, fix,
			"the NetworkPolicy admits pods with %s, but the pod labels of %s are unknown",
			a.app.appLabel, a.name(a.client.Path))
	}
	switch {
	case isOpenTo(""):
		return allowed(response.CauseOpen, by, "%s does not restrict these callers", a.name(by))
	case a.client != nil && isOpenTo(a.client.Path):
		return allowed(response.CauseClient, a.client.Path, "the NetworkPolicy admits %s", a.name(a.client.Path))
	case r.IsNetworkPeer(plan.Caller{Namespace: a.app.namespace, Labels: a.app.labels()}):
		return unlessLabelsAreInferred(a.explainPeer(by))
	}
	selecting := r.NetworkClientsSelecting(plan.Caller{Namespace: a.app.namespace, Labels: a.app.labels()})
	var clients []*intent.Object
	for _, service := range topology.IntentsOfService(st, a.service) {
		if _, hasPort := portOf(service.ServiceSpec(), a.port.Port); hasPort {
			clients = slices.AppendSeq(clients, st.List(intent.KindClient, service.Path))
		}
	}
	for _, client := range clients {
		switch spec := client.ClientSpec(); {
		case !isOpenTo(client.Path):
		case slices.Contains(selecting, client.Path) && a.app.isAppOf(client): // the app has several clients
			return unlessLabelsAreInferred(allowed(response.CauseClient, client.Path, "the NetworkPolicy admits %s", a.name(client.Path)))
		case slices.Contains(selecting, client.Path):
			return unlessLabelsAreInferred(allowed(response.CauseSharedIdentity, client.Path,
				"the NetworkPolicy admits %s, and %s has the same pod labels", a.name(client.Path), &a.app))
		case len(spec.CIDRs) > 0:
			return unknown(response.CauseCondition, client.Path, "", "the NetworkPolicy admits the addresses of %s", a.name(client.Path))
		case a.app.isAppOf(client) && slices.Contains(st.ClientNamespaces(client), a.app.namespace):
			return unknown(response.CauseCondition, client.Path, "", "the NetworkPolicy admits only the pods of %s with %s",
				&a.app, st.PodLabels(client))
		}
	}
	a.addNote("Only a NetworkPolicy refuses the call, and some network plugins don't enforce NetworkPolicies.")
	if a.client == nil {
		return a.explainUndeclared(st, a.service)
	}
	if from != a.pods.cluster && len(a.client.ClientSpec().CIDRs) == 0 {
		return refused(response.CauseIdentity, a.client.Path, a.editFix("Add cidrs to the client", a.client.Path),
			"the NetworkPolicy can recognize callers from other clusters only by IP address")
	}
	if st.PodLabels(a.client) == "" && !a.app.isGateway {
		return refused(response.CauseNotAClient, a.client.Path, a.editFix("Set apps."+a.app.name+".labels", a.app.group),
			"the NetworkPolicy does not admit %s, whose pod labels are unknown",
			a.name(a.client.Path))
	}
	return refused(response.CauseNoMatchingRule, a.client.Path,
		a.editFix("Change the client's allow or deny list", a.client.Path), "the NetworkPolicy does not admit %s to this port",
		a.name(a.client.Path))
}

// unevaluatedNetworkPolicies returns the raw NetworkPolicies that may apply to either end of the call.
func (a *arrival) unevaluatedNetworkPolicies() []response.Unevaluated {
	from := pods{cluster: a.cluster, namespace: a.app.namespace, labels: a.app.labels()}
	return append(a.server.unevaluatedNetworkPolicies(a.pods, networkingv1.PolicyTypeIngress),
		a.graphBuilderOn(from.cluster).unevaluatedNetworkPolicies(from, networkingv1.PolicyTypeEgress)...)
}

// unevaluatedNetworkPolicies returns the raw NetworkPolicies that may restrict p's connections in the given
// direction.
func (s *graphBuilder) unevaluatedNetworkPolicies(p pods, direction networkingv1.PolicyType) (out []response.Unevaluated) {
	for _, o := range s.rawObjectsIn(p.cluster, []string{p.namespace}, resource.NetworkPolicy) {
		spec := networkPolicyOf(o)
		applies := limitsDirection(spec, direction)
		for key, value := range p.labels {
			applies = applies && cmp.Or(spec.PodSelector.MatchLabels[key], value) == value
		}
		if applies {
			out = append(out, o.unevaluated("may restrict the connections"))
		}
	}
	return out
}
