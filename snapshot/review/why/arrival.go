package why

import (
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/applied"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// An arrival is a call that has reached the service's pods on one cluster.
type arrival struct {
	*trace
	eval     *admit.Evaluation
	server   *traffic.Builder
	pods     applied.Pods
	service  *intent.Object // nil if the cluster's configuration doesn't contain the service
	client   *intent.Object // the client that declares the app in that configuration, or nil
	policies []admit.Object
}

// enterPods returns the hops at the pods of the service: TLS, and the policies.
func (t *trace) enterPods(
	d *departure,
	server intent.Path,
	tlsMode v1.TLSMode,
	id admit.Identity,
	requests []admit.Request,
) []response.Hop {
	s := t.graphBuilderOn(server)
	a := arrival{trace: t, server: s, service: t.serviceIn(s.State)}
	spec := t.service.ServiceSpec()
	if a.service == nil {
		labels := plan.Labels(t.known.PodLabels(t.service))
		a.pods = applied.Pods{Cluster: server, Namespace: t.known.Namespace(t.service.Path), Labels: labels}
	} else {
		record := s.State.Get(server)
		callerPlane := topology.DataPlane(s.State, t.app.group, t.app.name, record)
		spec = a.service.ServiceSpec()
		isGateway := t.app.isGateway || intent.SelectsGateway(t.app.appLabel)
		a.pods = s.PodsCalledBy((callerPlane.HasZtunnel() || isGateway) && tlsMode == v1.TLSIstioMutual, a.service, server)
		mayBeAmbient := topology.DataPlane(s.State, a.service.Path.Group(), spec.App, record).HasZtunnel()
		hasWaypoint := a.pods.IsTarget && !a.pods.BypassesWaypoint
		isFromSidecar := callerPlane.HasSidecars() && !t.app.isGateway
		if hasWaypoint && mayBeAmbient && isFromSidecar {
			t.addNote("Sidecars bypass the waypoint, so ambient pods refuse a sidecar's call if any rule needs to inspect the request.")
		}
		a.client = t.app.clientAt(s.State, a.service, server)
		if a.client != nil && id.Account == "" { // the service account may be specified only by a revoked client
			id.Account = plan.NewClient(s.State, a.client).ServiceAccount
		}
	}

	port, _ := portOf(spec, t.port.Port)
	if !spec.HasSidecar() {
		o := unlessUnevaluated(a.passNetworkPolicy(port), a.unevaluatedNetworkPolicies())
		return []response.Hop{
			t.newHop(response.HopTLS, server, passes("the service has no proxy, so the call doesn't use mutual TLS")),
			t.newHop(response.HopPolicy, server, o),
		}
	}

	a.eval = &admit.Evaluation{
		ID:      id.Over(tlsMode),
		Cluster: s.State.Get(server).ClusterSpec(),
		Port:    port.PodPort(),
		IsHTTP:  port.Protocol.IsHTTP(),
	}
	if t.isAtZtunnel {
		a.pods.BypassesWaypoint = true
		a.eval.IsHTTP = false
	}
	for _, o := range s.PoliciesFor(a.pods, a.eval.ID) {
		o.IsHidden = o.IsHidden || (!o.IsRaw() && !t.CanSee(server, o.Origins...))
		a.policies = append(a.policies, o)
	}

	foreign, areKnown := t.foreignPolicies(server)
	a.policies = append(a.policies, foreign...)

	extensions := s.UnevaluatedAtProxy(a.pods, true)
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
	if a.pods.Cluster != a.cluster {
		return false
	}
	st := a.server.State
	usesAutoMTLS := d.table == nil || d.table.UsesAutoMTLS()
	return usesAutoMTLS || topology.DataPlane(st, a.app.group, a.app.name, st.Get(a.cluster)).HasZtunnel()
}

// acceptConnection compares the TLS mode of the client's proxy with that of the pods.
func (a *arrival) acceptConnection(d *departure, clientMode v1.TLSMode) response.Outcome {
	service := a.trace.service.Path
	isMutual := clientMode == v1.TLSIstioMutual
	st := a.server.State
	sendsTLSToHTTPPort := clientMode == v1.TLSSimple && a.eval.IsHTTP
	if sendsTLSToHTTPPort && a.service != nil && plan.ServedPlane(st, a.service, st.Get(a.pods.Cluster)).HasSidecars() {
		return refused(response.CauseTLSMode, service, a.editFix("Change tlsMode", service),
			"the service's sidecar doesn't pass TLS through to the app on an HTTP port")
	}

	connection := a.eval.Connect(a.policies)
	isAccepted := connection.IsAccepted
	decider := connection.DecidedBy
	demand := "requires mutual TLS"
	if isMutual {
		demand = "refuses mutual TLS"
	}

	var o response.Outcome
	switch {
	case isAccepted && isMutual && a.isMutualTLSOptional(d):
		o = passes("mutual TLS, as %s, but plain text to any endpoint that is not in the mesh", a.eval.ID.Describe())
	case isAccepted && isMutual:
		o = passes("mutual TLS, as %s", a.eval.ID.Describe())
	case isAccepted:
		o = passes("no mutual TLS, so the call has no identity")
	case d.hiddenBy != "":
		o = refused(response.CauseSidecarScope, d.hiddenBy, a.editFix("Add the app to the service's clients", service),
			"the service requires mutual TLS, but with sidecarScope only proxies in its clients' namespaces use mutual TLS")
	case decider.IsRaw():
		o = refused(response.CauseRawPolicy, decider.Unit, a.editFix("Change the policy's mode", decider.Unit), "%s %s",
			decider.Title(), demand)
	default:
		o = refused(response.CauseTLSMode, service, a.editFix("Change tlsMode", service), "the service %s", demand)
	}
	return unlessUnevaluated(o, connection.Unevaluated)
}

// authorize returns the outcome of the policies for a request.
func (a *arrival) authorize(q admit.Request) response.Outcome {
	var ownClient intent.Path
	if a.client != nil {
		ownClient = a.client.Path
	}
	d := a.eval.Authorize(a.policies, q, ownClient)
	if d.HasEncodedSlash {
		return refused(response.CauseDenied, a.trace.service.Path, "Move the value to the query string.",
			"the port has path-based rules, so it refuses encoded slashes with status 400")
	}

	o := a.withAdmitting(a.withEnd(a.explainDecision(&d, d.Request)))
	switch {
	case len(d.Unevaluated) > 0:
		return unlessUnevaluated(o, d.Unevaluated)
	case d.DependsOnAccount:
		return unknown(response.CauseCondition, a.app.group, a.editFix("Set apps."+a.app.name+".serviceAccount", a.app.group),
			"the service account of %s is not specified, and the default service account has different permissions than other accounts",
			&a.app)
	case o.Cause == response.CauseNotAClient && a.eval.ID.Namespace != "" && a.eval.ID.Account == "":
		a.addNote("The service account of %s is not specified. If the app runs with a client's service account, it has that client's permissions.",
			&a.app)
	}

	checksTokens := func(o admit.Object) bool { return o.Type.ID == resource.RequestAuthentication && o.Doubt == "" }
	if o.Verdict == response.VerdictAllowed && a.eval.IsHTTP && slices.ContainsFunc(a.policies, checksTokens) {
		a.addNote("The call needs no token, but the service refuses an invalid one.")
	}
	return o
}
