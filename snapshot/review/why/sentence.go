package why

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/internal/naming"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// explainDecision names the cause of a decision, and the intent behind it.
func (a *arrival) explainDecision(d *admit.Decision, q admit.Request) response.Outcome {
	switch {
	case d.Known == response.VerdictRefused && a.wouldWaypointAllow(q):
		fix := "Move the caller to ambient mode, or keep the service on sidecars."
		return refused(response.CauseBypassesWaypoint, a.service.Path, fix,
			"only the waypoint can check requests from %s, but calls from a sidecar or from outside the mesh bypass the waypoint",
			&a.app)
	case d.Deny.Truth == admit.Always:
		by, name := a.ownerOf(&d.Deny, q)
		if d.Deny.Policy.IsRaw() {
			return refused(d.Deny.Policy.Cause(), by, a.policyFix("Narrow or remove the policy", d.Deny.Policy), "%s denies %s", name, q)
		}
		return refused(response.CauseDenied, by,
			a.editFix("Deny rules override allow rules, so narrow or remove the deny rule", by), "%s denies %s%s", name, q,
			a.sharingClause(by))
	case d.Allow.Truth == admit.Never:
		return a.explainNoAllow(d, q)
	case d.Known == response.VerdictUnknown:
		return a.explainDoubt(d, q)
	}
	by, name := a.ownerOf(&d.Allow, q)
	switch sharing := a.sharingClause(by); {
	case d.Allow.Policy.IsRaw():
		return allowed(d.Allow.Policy.Cause(), by, "%s allows %s", name, q)
	case sharing != "":
		return allowed(response.CauseSharedIdentity, by, "%s allows %s%s", name, q, sharing)
	case clientAbove(by) != "":
		return allowed(response.CauseClient, by, "%s allows %s", name, q)
	case by != "" && d.Allow.Policy.Name == naming.Object(by, naming.Peers):
		return a.explainPeer(by)
	case a.service == nil:
		return allowed(response.CauseOpen, "", "no policy restricts who may call the pods")
	case !a.service.ServiceSpec().IsAudited():
		return allowed(response.CauseOpen, a.service.Path, "%s does not restrict these callers", a.name(a.service.Path))
	}
	audit := a.eval.Audit(a.policies, q)
	effect := map[response.Verdict]string{
		response.VerdictAllowed: "would allow",
		response.VerdictRefused: "would refuse",
		response.VerdictUnknown: "might refuse",
	}[audit]
	return allowed(response.CauseAudit, a.service.Path, "%s only audits its callers: with authorization: clients, it %s %s",
		a.name(a.service.Path), effect, q)
}

// wouldWaypointAllow reports whether a request bypasses a waypoint that might allow it.
func (a *arrival) wouldWaypointAllow(q admit.Request) bool {
	if !a.pods.BypassesWaypoint {
		return false
	}
	atWaypoint := slices.Clone(a.server.PoliciesOf(a.server.PodsOf(a.service, a.pods.Cluster)))
	for i := range atWaypoint {
		atWaypoint[i].Doubt = "" // every raw policy of such pods is doubtful, but its author wants it to apply
	}
	return a.eval.Authorize(atWaypoint, q, "").Known != response.VerdictRefused
}

// explainPeer explains a call that a service allows because it seems to come from one of its own pods.
func (a *arrival) explainPeer(service intent.Path) response.Outcome {
	if a.app.group == service.Group() && a.app.name == a.server.State.Get(service).ServiceSpec().App {
		return allowed(response.CausePeer, service, "the pods of %s may call each other", a.name(service))
	}
	return allowed(response.CauseSharedIdentity, service,
		"the pods of %s may call each other, and policies can't distinguish %s from those pods",
		a.name(service), &a.app)
}

// explainDoubt explains what an undetermined decision depends on.
func (a *arrival) explainDoubt(d *admit.Decision, q admit.Request) response.Outcome {
	m := &d.Allow
	effect := "allowed"
	if m.Truth == admit.Always {
		m = &d.Deny
		effect = "denied"
	}
	by, name := a.ownerOf(m, q)
	switch {
	case m.Policy.IsHidden:
		return unknown(m.Cause, "", "", "%s has conditions that the call may meet", name)
	case m.Cause == response.CauseDependsOnRequest:
		access := a.eval.Evaluate(slices.DeleteFunc(admit.OfType(a.policies, resource.AuthorizationPolicy), func(o admit.Object) bool {
			return o.IsHidden || o.Doubt != ""
		}))
		words := wording.AccessWords(&response.Way{Access: []response.Access{access}}, wording.Viewpoint{})
		return unknown(m.Cause, cmp.Or(clientAbove(by), by), "Specify a method and a path.", "%s", strings.Join(words, "; "))
	case m.Cause == response.CauseNeedsToken && effect == "allowed":
		return unknown(m.Cause, by, "Send a matching token: calls without one are refused.",
			"according to %s, %s", name, wording.DescribeVerdict(&m.Permission, effect))
	}

	fix := ""
	if _, cause := q.MatchMethod(m.Permission.Methods, nil); cause == response.CauseCondition {
		fix = "Write the policy's methods in upper case: only recent Istio releases ignore their case."
	}
	return unknown(m.Cause, by, fix, "according to %s, %s", name, wording.DescribeVerdict(&m.Permission, effect))
}

// explainNoAllow explains why no ALLOW policy matches q.
func (a *arrival) explainNoAllow(d *admit.Decision, q admit.Request) response.Outcome {
	st := a.server.State
	from := a.cluster
	if admit.AreAllClosing(d.Restrictions) {
		return refused(response.CauseClosedNamespace, a.trace.service.Path,
			"Set `authorization: clients` in the service, or remove `undeclared: deny`.",
			"namespace %s is closed, and no policy allows calls to the service's pods", a.pods.Namespace)
	}
	isOfService := func(o admit.Object) bool { return !o.IsRaw() && !o.ClosesNamespace() }
	if first := d.Restrictions[0]; !slices.ContainsFunc(d.Restrictions, isOfService) {
		return refused(first.Cause(), first.Unit, a.policyFix("Add a rule to the policy", first),
			"no rule in %s allows this call", first.Title())
	}

	a.unlisted = &q
	switch {
	case a.service == nil:
		return refused(response.CauseUnknownName, "", "", "the pods' policies have no rule for port %d", a.port.Port)
	case a.client == nil || !sorted.Contains(a.clustersOf(st, &a.app), from):
		return a.explainUndeclared(st, a.service)
	case topology.HasEnded(st, a.client):
		return a.explainEnd()
	case !topology.IsAdmittedBy(st, a.client.ClientSpec(), a.pods.Cluster):
		return a.notAdmitted(a.client, a.pods.Cluster.ShortClusterName())
	case a.eval.ID == admit.Identity{}:
		return refused(response.CauseTLSMode, a.service.Path, a.editFix("Set tlsMode to ISTIO_MUTUAL", a.service.Path),
			"the service recognizes clients by their mutual TLS identity, and the call has no identity")
	case !a.app.isGateway && !sorted.Contains(topology.VisibilityOf(st, a.service).CallersOf(a.client, a.pods.Cluster), from):
		return a.outOfScope(a.callsOf(a.server, a.service))
	}

	client := plan.NewClient(st, a.client)
	hasOtherAccount := client.ServiceAccount != "" && client.ServiceAccount != a.eval.ID.Account
	if !topology.RestrictsClient(st, a.client) || hasOtherAccount || st.Get(from).ClusterSpec().TrustDomain != a.eval.ID.TrustDomain {
		return refused(response.CauseIdentity, client.Path, a.editFix("Correct the client's serviceAccount", client.Path),
			"%s doesn't match the caller's identity %s", a.name(client.Path), a.eval.ID.Describe())
	}
	return refused(response.CauseNoMatchingRule, client.Path, a.editFix("Add the call to the client's allow list", client.Path),
		"no rule of %s allows %s", a.name(client.Path), q)
}

// ownerOf returns the path and name of the intent that contributed m's permission to its policy. A generated
// policy merges all of a client's rules, so ownerOf looks for the client rule that matches q.
func (a *arrival) ownerOf(m *admit.Match, q admit.Request) (owner intent.Path, name string) {
	switch {
	case m.Policy.Config == nil:
		return "", ""
	case m.Policy.IsRaw():
		return m.Policy.Unit, m.Policy.Title()
	}

	action := m.Policy.Spec.(*security.AuthorizationPolicy).GetAction().String()
	best := admit.Never
	for _, p := range m.Policy.Origins { // in path order, so a client precedes its rules
		if p.Kind() != intent.KindClientRule {
			if best == admit.Never && (owner == "" || p.Kind() == intent.KindClient) {
				owner = p
			}
			continue
		}

		spec := a.server.State.Get(p).ClientRuleSpec()
		ports := intent.WorkloadPorts(a.server.State.Get(p.Service()).ServiceSpec(), spec)
		own := response.Permission{When: spec.When}
		if a.eval.IsHTTP {
			own.Methods, own.Paths = intent.HTTPLimits(spec)
		}
		result, _ := q.MatchPermission(&own)
		if len(spec.Users) > 0 {
			result = min(result, admit.Maybe)
		}
		if string(spec.Action) != action || result <= best {
			continue
		}
		coversPort := len(spec.Ports) == 0 || slices.Contains(append(ports.HTTP, ports.TCP...), strconv.Itoa(a.eval.Port))
		if coversPort {
			owner = p
			best = result
		}
	}
	return owner, a.name(owner)
}

// sharingClause returns a clause explaining that a rule of another app's client applies to the caller. It
// returns "" if by does not belong to such a client.
func (a *arrival) sharingClause(by intent.Path) string {
	if client := a.server.State.Get(clientAbove(by)); client == nil || a.app.isAppOf(client) {
		return ""
	}
	return ", and proxies can't distinguish " + a.app.String() + " from that client"
}

func (t *trace) outOfScope(c *traffic.ServiceCalls) response.Outcome {
	if c.Visibility.HasCenters() {
		return refused(response.CauseOutOfScope, c.Service.Path,
			t.editFix("Place the service on the client's cluster or on a center, or correct its centers", c.Service.Path),
			"the service's centers let %s reach only its own instance and the centers in its scope (%s)",
			t.cluster.ShortClusterName(), c.Visibility.Scope())
	}
	return refused(response.CauseOutOfScope, c.Service.Path,
		t.editFix("Place the service closer to the client, or widen its scope", c.Service.Path),
		"the service's scope (%s) doesn't let %s reach any of its instances",
		cmp.Or(string(c.Visibility.Scope()), "default"), t.cluster.ShortClusterName())
}

// explainUndeclared explains why, in st, the app on its cluster is not a client of service.
func (t *trace) explainUndeclared(st *state.State, service *intent.Object) response.Outcome {
	isApp := t.app.name != "" && !t.app.isGateway
	switch record := st.Get(t.cluster); {
	case record.IsShutOut():
		return shutOut(record)
	case isApp && (record == nil || !topology.IsAppOnCluster(st, t.app.group, t.app.name, record)):
		fix := t.editFix("Add the app to the group's placements", t.app.group)
		return refused(response.CauseClientNotPlaced, t.app.group, fix, "%s is not placed on %s", &t.app, t.cluster.ShortClusterName())
	}
	return refused(response.CauseNotAClient, service.Path, t.editFix("Add the app to the service's clients", service.Path),
		"%s is not a client of %s", &t.app, t.name(service.Path))
}
