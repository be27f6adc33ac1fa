package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

// CallExaminer applies the health findings for two clusters to the explanation of a call between them.
//
// A finding changes the verdict to refused only if all such calls fail. It changes the verdict to unknown if
// only some calls may fail, if a refused call may get through, or if the facts may be stale.
type CallExaminer struct {
	State  *state.State
	Report func(cluster intent.Path) *Report
	// Load prepares the reports of many clusters at once, which is faster than calling Report for each.
	Load func(clusters ...intent.Path)
	// CanSee reports whether the reader is allowed to see the effects of intents on cluster.
	CanSee func(cluster intent.Path, intents ...intent.Path) bool

	parsedRules map[string]*security.AuthorizationPolicy // by their text; nil if they can't be evaluated
}

// examinedCall is one leg of a call.
type examinedCall struct {
	*CallExaminer
	why.Leg
	destination    *response.Destination
	client, server *Report // server is nil if the call reaches no cluster
	isRemote       bool
	effects        []effect
	failedCalls    []effect
	notes          []string
}

// An effect is a finding that affects the call.
type effect struct {
	*finding
	report   *Report
	hops     []response.HopKind // the hops that the affected proxy handles, most important first
	failsAll bool
}

// These are the hops that each proxy along the call's path handles.
var (
	clientHops  = []response.HopKind{response.HopRoute, response.HopName}
	gatewayHops = []response.HopKind{response.HopGateway}
	serverHops  = []response.HopKind{response.HopPolicy, response.HopTLS}
)

// Examine updates the hops of d according to the findings. It returns notes about missing facts.
func (x *CallExaminer) Examine(leg why.Leg, d *response.Destination) (notes []string) {
	if x.State.Get(leg.From) == nil || (leg.To != "" && x.State.Get(leg.To) == nil) {
		return nil
	}
	c := &examinedCall{CallExaminer: x, Leg: leg, destination: d, client: x.Report(leg.From), isRemote: leg.From != leg.To}
	if leg.To != "" {
		c.server = x.Report(leg.To)
		c.selectAtServer()
		c.selectAmbientPods()
		c.selectProbes()
		c.selectFailedCalls()
	}
	if c.server == nil || leg.Service.ServiceSpec().HasSidecar() {
		c.selectAtClient()
	}
	c.selectRouting()

	// Apply the uncertain results first, so that they can't overwrite a definite failure.
	c.doubtAbsentServer()
	c.doubtDisconnectedClient()
	for _, e := range c.effects {
		c.doubtRefusals(e)
	}
	for _, e := range c.effects {
		c.failHop(e)
	}
	c.applyFailedCalls()
	if d.IsFailover {
		return nil
	}
	if c.server == nil {
		return c.describeOfflineClient()
	}
	c.notes = append(c.notes, c.describeOfflineClient()...)
	return append(c.notes, c.describeGaps()...)
}

// doubtAbsentServer makes a call from another cluster unknown if the service's cluster may be down.
func (c *examinedCall) doubtAbsentServer() {
	switch {
	case c.server == nil, c.isReachedWhileDisconnected():
	case !c.server.disconnectedAt.IsZero():
		c.doubtGateway(c.server, c.server.describeDisconnection()+", so it may be switched off or unreachable")
	case c.server.awaitsFacts:
		c.doubtGateway(c.server, c.To.ShortClusterName()+" has just reconnected to the hub, and has not reported whether its pods are running")
	}
}

// doubtDisconnectedClient makes a call to another cluster unknown if the client's cluster can't reach the hub,
// because both usually depend on the same link.
func (c *examinedCall) doubtDisconnectedClient() {
	switch {
	case c.client.disconnectedAt.IsZero():
	case c.IsListed:
		c.doubtGateway(nil, "the calling cluster is disconnected from the hub, so it may not reach other clusters either")
	default:
		c.doubtGateway(c.client, c.client.describeDisconnection()+", so it may not reach other clusters either")
	}
}

// doubtGateway makes the hop between two clusters unknown, because of the cluster in r, which may be nil. A refusal at any hop
// still decides the call, which then fails in either case. Pending changes presume that the cluster is back.
func (c *examinedCall) doubtGateway(r *Report, message string) {
	if c.server == nil || !c.isRemote || c.IsPending {
		return
	}
	if all(c.destination.Hops, func(h response.Hop) bool { return h.Verdict == response.VerdictAllowed }) {
		message += "; the configuration allows the call"
	}
	command := "meshwright status"
	if r != nil {
		command += " " + r.cluster.ShortClusterName()
	}
	for i, hop := range c.destination.Hops {
		if hop.Kind == response.HopGateway && hop.Cause == response.CauseNotAcknowledged && r == c.server {
			c.notes = append(c.notes, message+".")
		}
		if hop.Kind == response.HopGateway && hop.Verdict == response.VerdictAllowed {
			c.destination.Hops[i].Outcome = response.Outcome{
				Verdict: response.VerdictUnknown, Cause: response.CauseDisconnected, Message: message,
				Fix: "Check that the cluster is running and can reach the hub: `" + command + "`.",
			}
		}
	}
}

// describeOfflineClient returns a note for a call that starts in a disconnected cluster.
func (c *examinedCall) describeOfflineClient() []string {
	if c.client.disconnectedAt.IsZero() {
		return nil
	}
	return []string{c.client.describeDisconnection() + ". The answer assumes that the cluster is running with the configuration that it last acknowledged."}
}

// selectAtClient selects the findings about the calling pods and their cluster.
func (c *examinedCall) selectAtClient() {
	caller := intent.Workload{Namespace: c.Namespace, Selector: c.AppLabel}
	pods := c.client.podsOf(caller)
	var wrongIdentity *finding
	for _, f := range c.client.findings {
		w := f.workload
		isAboutOthers := w != nil && (w.Namespace != caller.Namespace || w.Selector != caller.Selector)
		if isAboutOthers || f.port != 0 {
			continue
		}
		isHarmless := !f.affectsHealth() && f.check != checkServiceAccount
		isIrrelevant := c.server == nil && !f.check.mayAllow
		if isHarmless || isIrrelevant {
			continue
		}

		e := effect{finding: f, report: c.client, hops: clientHops}
		switch f.check {
		case checkInjection: // on the service's own cluster, the Kubernetes name works without a proxy
			e.hops = []response.HopKind{response.HopName, response.HopRoute}
			if f.isTotal && c.server != nil {
				e.failsAll = c.isRemote || c.Judge("", "").Verdict == response.VerdictRefused
			}
		case checkZtunnel:
			e.failsAll = f.isTotal
		case checkDNSCapture:
			lacksCapture := func(p intent.PodFacts) bool { return !p.DNSCapture && p.DataPlane == v1.Sidecar }
			if c.UsesKubernetesService || (len(pods) > 0 && !slices.ContainsFunc(pods, lacksCapture)) {
				continue
			}
			e.failsAll = c.isRemote && all(pods, lacksCapture)
		case checkIPFamily, checkDualStack: // only virtual addresses and other clusters' gateways depend on the record
			if c.UsesKubernetesService && !c.isRemote {
				continue
			}
			e.failsAll = f.isTotal && c.isRemote
		case checkServiceAccount:
			wrongIdentity = cmp.Or(wrongIdentity, f)
			continue
		case checkTrustDomain:
			if c.isRemote { // selectAtServer covers calls within a cluster
				wrongIdentity = f
			}
			continue
		case checkFacts, checkIstiod, checkClusterDomain, checkRootNamespace, checkCAExpiry, checkTwin,
			checkProxySync, checkProxyRejection, checkProxyRoot:
		default:
			continue
		}
		c.add(e)
	}
	if wrongIdentity != nil {
		c.evaluateIdentities(wrongIdentity, pods)
	}
}

// evaluateIdentities evaluates the service's policies against the identities that the client's pods actually
// have. A wrong identity is harmless if the service allows that identity too.
func (c *examinedCall) evaluateIdentities(f *finding, pods []intent.PodFacts) {
	meshes := c.client.facts.Meshes
	if f.check != checkTrustDomain {
		meshes = []intent.MeshFacts{{TrustDomain: c.State.Get(c.From).ClusterSpec().TrustDomain}}
	}
	if len(pods) == 0 {
		pods = []intent.PodFacts{{ServiceAccount: c.Account}}
	}
	var verdicts []response.Verdict
	for _, m := range meshes {
		for _, p := range pods {
			verdicts = append(verdicts, c.Judge(m.TrustDomain, p.ServiceAccount).Verdict)
		}
	}

	last := &c.destination.Hops[len(c.destination.Hops)-1]
	isUnconfirmed := last.Cause == response.CauseNotAcknowledged || last.Cause == response.CauseUnknownRevision
	if isUnconfirmed || all(verdicts, func(v response.Verdict) bool { return v == last.Verdict }) {
		return
	}
	isRefused := all(verdicts, func(v response.Verdict) bool { return v == response.VerdictRefused })
	last.Outcome = c.outcomeOf(effect{finding: f, report: c.client, failsAll: isRefused})
	if c.client.isCurrent && all(verdicts, func(v response.Verdict) bool { return v == response.VerdictAllowed }) {
		last.Verdict = response.VerdictAllowed
	}
}

// selectAtServer selects the findings about the service, its cluster, and the gateway that the call passes
// through.
func (c *examinedCall) selectAtServer() {
	isInMesh := c.Service.ServiceSpec().HasSidecar()
	for _, f := range c.server.findings {
		e := effect{finding: f, report: c.server, hops: serverHops, failsAll: f.isTotal}
		var applies bool
		switch w := f.workload; {
		case f.check == checkForeignRouting, f.check == checkAutoMTLS, f.check == checkFailedCalls:
		case f.isAboutRules && f.isAboutApp() && c.HasEvaluatedRules:
		case f.check == checkProbe && (w == nil || !c.isRemote):
		case f.isAboutApp():
			isAboutService := w.Service != "" && w.intents[0][0] == c.Service.Path
			applies = isAboutService && (f.port == 0 || f.port == c.Port)
		case w != nil:
			applies = isInMesh && c.passes(w.gateway)
			e.hops = gatewayHops
			e.failsAll = f.check == checkGateway
		default:
			applies = isInMesh && !f.breaksOnlyOutgoingCalls() && f.check != checkGateway && f.check != checkRootCA
		}

		switch f.check {
		case checkOtherTrustDomains:
			e.failsAll = c.hasSidecars()
			applies = applies && c.State.Get(c.From).ClusterSpec().TrustDomain != c.State.Get(c.To).ClusterSpec().TrustDomain
		case checkInjection:
			e.hops = []response.HopKind{response.HopTLS, response.HopPolicy}
			e.failsAll = f.isTotal && c.isRemote
		case checkHBONE, checkWaypoint: // only the calls of ambient pods are affected
			callers := c.client.podsOf(intent.Workload{Namespace: c.Namespace, Selector: c.AppLabel})
			mayApply := applies && !c.isRemote && !c.hasSidecars()
			gatewayUsesWaypoint := f.check == checkWaypoint && intent.SelectsGateway(c.AppLabel)
			applies = mayApply && (gatewayUsesWaypoint || !all(callers, func(p intent.PodFacts) bool { return p.DataPlane == v1.Sidecar }))
			e.failsAll = f.isTotal && all(callers, func(p intent.PodFacts) bool { return p.DataPlane == v1.Ambient })
		case checkServiceAccount:
			applies = applies && c.isRemote
		case checkVersion:
			applies = applies && f.detail == intent.FormatLabels(c.destination.Version)
			e.failsAll = true
		case checkService:
			dialsService := c.UsesKubernetesService && !c.isRemote
			isBroken := applies && f.isTotal
			e.failsAll = isBroken && (dialsService || c.needsService())
		}
		if applies {
			// The call could also go to another cluster with the same configuration.
			e.failsAll = e.failsAll && c.destination.Alike == 0
			c.add(e)
		}
	}

	// A report names only the first peer that has a different root CA.
	own, isKnown := trustOf(c.server.facts)
	peer, isPeerKnown := trustOf(c.client.facts)
	areRootsKnown := isKnown && isPeerKnown
	if isInMesh && areRootsKnown && !own.allowsMutualTLS(peer) {
		c.add(effect{
			finding:  differentRoots(own, c.From),
			report:   c.server,
			hops:     serverHops,
			failsAll: c.client.isCurrent && c.destination.Alike == 0,
		})
	}
}

// selectAmbientPods adds findings for calls from sidecars that fail at ambient pods. In a mixed data plane,
// only the facts show which pods have sidecars.
func (c *examinedCall) selectAmbientPods() {
	if !c.State.MayUseAmbient() || c.NeedsWaypoint == nil || c.State.Get(c.Service.Path) == nil {
		return
	}
	isAmbient := func(p intent.PodFacts) bool { return p.DataPlane == v1.Ambient }
	hasSidecar := func(p intent.PodFacts) bool { return p.DataPlane == v1.Sidecar }
	service := podsOfService(c.State, c.Service)
	servers := c.server.podsOf(service)
	callers := c.client.podsOf(intent.Workload{Namespace: c.Namespace, Selector: c.AppLabel})
	if !slices.ContainsFunc(servers, isAmbient) {
		return
	}

	f := &finding{
		level:    response.LevelError,
		workload: &workload{group: c.Service.Path.Group()},
		intents:  [][]intent.Path{{c.Service.Path}},
	}
	failsAll := all(servers, isAmbient) && c.destination.Alike == 0
	switch {
	case c.isRemote:
		f.check = checkRemoteAmbient
		f.fix = "Restart the pods with sidecars."
		f.message = fmt.Sprintf("Pods with the label %s run in ambient mode, so they can't accept calls from other clusters.",
			describePods(service))
	case slices.ContainsFunc(callers, hasSidecar) && !intent.SelectsGateway(c.AppLabel) && c.NeedsWaypoint():
		f.check = checkWaypointBypass
		f.fix = "Move the caller to ambient mode, or keep the service on sidecars."
		f.message = fmt.Sprintf("Pods with the label %s run in ambient mode, and the caller's sidecar bypasses the waypoint that authorizes requests to them.",
			describePods(service))
		failsAll = failsAll && all(callers, hasSidecar)
	default:
		return
	}
	c.add(effect{finding: f, report: c.server, hops: serverHops, failsAll: failsAll})
}

// These checks apply only to individual calls, so their findings never appear in a report.
var (
	checkRemoteAmbient = &check{
		summary:  "ambient pods can't accept calls from other clusters",
		hop:      response.HopTLS,
		cause:    response.CauseNoSidecar,
		owner:    ownerProject,
		explains: noSymptom,
	}
	checkWaypointBypass = &check{
		summary:  "a sidecar bypasses the waypoint of ambient pods",
		cause:    response.CauseBypassesWaypoint,
		owner:    ownerProject,
		explains: noSymptom,
	}
)

func (c *examinedCall) hasSidecars() bool {
	return topology.DataPlane(c.State, c.Group, c.App, c.State.Get(c.From)) == v1.Sidecar
}

// passes reports whether the call goes through gateway g.
func (c *examinedCall) passes(g *v1.Gateway) bool {
	dialed := dialedGateway(c.State.Get(c.To).ClusterSpec())
	usesGateway := dialed != nil && c.isRemote && c.hasSidecars()
	return usesGateway && dialed.Name == g.Name && dialed.Namespace == g.Namespace
}

// needsService reports whether the call fails without the Kubernetes Service. Calls to headless
// services, ambient pods and versions may bypass it. See docs/design/routing.md.
func (c *examinedCall) needsService() bool {
	services := topology.IntentsOfService(c.State, c.Service)
	isLocalHeadless := !c.isRemote && intent.MergeServiceSpecs(services).Headless
	isAmbient := plan.ServedPlane(c.State, c.Service, c.State.Get(c.To)).HasZtunnel()
	return !isLocalHeadless && !isAmbient && len(plan.RoutingRules(c.State, services)) == 0
}

// add records the effect e. A warning or a missing fact only produces a note, because working calls can have
// those too. A version without pods is an exception, because it is selected only for the calls that go there.
func (c *examinedCall) add(e effect) {
	switch {
	case e.check.cause != "" && e.level != response.LevelWarning, e.check == checkVersion:
		c.effects = append(c.effects, e)
	case e.report.facts == nil: // see describeGaps
	case (e.check.cause != "" || e.check == checkFacts) && c.isVisible(e):
		c.notes = append(c.notes, e.report.cluster.ShortClusterName()+": "+e.message)
	}
}

// doubtRefusals changes a refused hop's verdict to unknown if the affected proxy may not enforce the refusal.
func (c *examinedCall) doubtRefusals(e effect) {
	e.failsAll = false
	for i, hop := range c.destination.Hops {
		if e.check.mayAllow && hop.Verdict == response.VerdictRefused && slices.Contains(e.hops, hop.Kind) {
			c.destination.Hops[i].Outcome = c.outcomeOf(e)
		}
	}
}

// failHop replaces a hop's outcome with the finding in e. It keeps the existing outcome if the hop already
// refuses the call, or if both verdicts are unknown, or if the hop was not evaluated.
func (c *examinedCall) failHop(e effect) {
	kind := cmp.Or(e.check.hop, e.hops[0])
	i := slices.IndexFunc(c.destination.Hops, func(h response.Hop) bool { return h.Kind == kind })
	if i < 0 || e.onlyAllows {
		return
	}

	hop := &c.destination.Hops[i]
	o := c.outcomeOf(e)
	isUndecided := hop.Verdict == response.VerdictUnknown && hop.Cause != response.CauseNotEvaluated
	isDecisive := isUndecided && o.Verdict == response.VerdictRefused
	if hop.IsPassable() || isDecisive {
		hop.Cluster = e.report.cluster.ClusterName()
		hop.Outcome = o
	}
}

func (c *examinedCall) isVisible(e effect) bool {
	canSee := func(p intent.Path) bool { return c.CanSee(e.report.cluster, p) }
	subject := e.visibleSubject(e.report.cluster, canSee)
	return subject != "" && canSee(subject)
}

func (c *examinedCall) outcomeOf(e effect) response.Outcome {
	name := e.report.cluster.ShortClusterName()
	o := response.Outcome{
		Verdict: response.VerdictUnknown,
		Cause:   e.check.cause,
		Fix:     e.fix,
		Message: name + " reports: " + strings.TrimSuffix(e.message, "."),
	}
	if !c.isVisible(e) {
		o.Message = name + " reports that " + e.check.summary
		o.Fix = "Ask an admin to run `meshwright doctor " + name + "`."
	}
	if e.failsAll && e.report.isCurrent {
		o.Verdict = response.VerdictRefused
	}
	return o
}

// describeGaps returns notes that name the clusters whose facts were not checked.
func (c *examinedCall) describeGaps() (notes []string) {
	var silent []string
	for _, r := range []*Report{c.client, c.server} {
		if r.facts == nil {
			silent = append(silent, r.cluster.ShortClusterName())
		}
	}
	if len(silent) > 0 {
		notes = append(notes, "No agent reports facts for "+strings.Join(slices.Compact(silent), " and ")+
			", so pods and certificates there were not checked.")
	}
	if c.destination.Alike > 0 && c.server.facts != nil {
		equivalent := fmt.Sprintf("%d clusters", c.destination.Alike)
		if c.destination.Alike == 1 {
			equivalent = "cluster"
		}
		notes = append(notes, fmt.Sprintf("The facts of the %s equivalent to %s were not checked.", equivalent, c.To.ShortClusterName()))
	}
	return notes
}

func (f *finding) breaksOnlyOutgoingCalls() bool {
	return f.check == checkDNSCapture || f.check == checkIPFamily || f.check == checkDualStack
}
