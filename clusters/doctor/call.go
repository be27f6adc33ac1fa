package doctor

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/traffic"
)

// CallExaminer adds the facts of two clusters to the explanation of a call between them. It runs the checks of
// [Examine] for this call alone, so its cost does not depend on the fleet.
//
// A finding refuses the call only if all calls fail. It makes the verdict unknown if some may fail, or if the
// facts may be out of date.
type CallExaminer struct {
	State *state.State
	// HasCurrentFacts reports whether the agent of a cluster would have reported a change.
	HasCurrentFacts func(cluster intent.Path) bool
	// CanSee reports whether the reader may know the effects of some intents on a cluster.
	CanSee func(cluster intent.Path, intents ...intent.Path) bool
}

// callChecks is the examination of one leg of a call.
type callChecks struct {
	*CallExaminer
	traffic.Leg
	destination    *response.Destination
	service        *intent.ServiceSpec
	client, server *checks
	isRemote       bool
	warnings       []string
}

// Examine changes the hops of a destination by the facts. It returns notes about the facts that it lacks.
func (x *CallExaminer) Examine(leg traffic.Leg, d *response.Destination) (notes []string) {
	if leg.To == "" || x.State.Get(leg.From) == nil || x.State.Get(leg.To) == nil {
		return nil
	}
	c := &callChecks{
		CallExaminer: x, Leg: leg, destination: d, service: leg.Service.ServiceSpec(),
		client: x.newChecks(leg.From), server: x.newChecks(leg.To), isRemote: leg.From != leg.To,
	}
	if c.isRemote {
		c.server.callers = [][]intent.Path{{leg.From}}
	}
	if c.service.HasSidecar() {
		c.examineClient()
		c.examineConnection()
	}
	c.examineService()
	if d.IsFailover {
		return nil
	}
	return append(c.warnings, c.notes()...)
}

func (x *CallExaminer) newChecks(cluster intent.Path) *checks {
	e := &checks{
		needs: &needs{cluster: cluster, record: x.State.Get(cluster).ClusterSpec()},
		state: x.State, cache: newIntentCache(), facts: x.State.Facts(cluster).Facts,
	}
	if e.facts != nil && e.facts.Kubernetes != nil {
		e.indexWorkloads()
	}
	return e
}

// errorsOf runs some checks, and returns their errors by the name of the check. Of several, the first counts.
func (e *checks) errorsOf(run func()) map[string]*response.ClusterFinding {
	out := map[string]*response.ClusterFinding{}
	if e.findings = nil; e.facts != nil {
		run()
	}
	for _, f := range e.findings {
		if f.Level == response.LevelError && out[f.Check] == nil {
			out[f.Check] = &f
		}
	}
	return out
}

// istioErrors returns the errors in the settings of the cluster's istiods.
func (e *checks) istioErrors() map[string]*response.ClusterFinding {
	return e.errorsOf(func() {
		for _, m := range e.facts.Meshes {
			e.checkMesh(m)
		}
		if e.facts.Kubernetes != nil {
			e.checkIstiods(e.facts.Kubernetes)
		}
	})
}

// examineWorkload returns the pods of a workload of an app, and its errors.
func (e *checks) examineWorkload(w workload, group intent.Path, app string) (pods []intent.PodFacts, errs map[string]*response.ClusterFinding) {
	if f := e.factsOf(w.Workload); f != nil {
		pods = f.Pods
	}
	plane := e.state.DataPlane(group, app, e.state.Get(e.cluster))
	e.apps = []placedApp{{dataPlane: plane}}
	return pods, e.errorsOf(func() { e.checkWorkload(w, plane) })
}

// all reports whether a list has elements, and each of them matches.
func all[T any](list []T, matches func(T) bool) bool {
	return len(list) > 0 && !slices.ContainsFunc(list, func(element T) bool { return !matches(element) })
}

func isOutsideMesh(p intent.PodFacts) bool { return p.DataPlane == "" }

// examineClient checks that the client's pods resolve the name, and have the identity of their intents.
func (c *callChecks) examineClient() {
	e, w := c.client, workload{Workload: intent.Workload{Namespace: c.Namespace, Selector: c.AppLabel}, path: c.Group, account: c.Account, isInMesh: true}
	pods, errs := e.examineWorkload(w, c.Group, c.App)
	istio := e.istioErrors()
	// On the service's own cluster, the Kubernetes name works without a proxy.
	isCutOff := all(pods, isOutsideMesh) && (c.isRemote || c.Judge("", "").Verdict == response.VerdictRefused)
	c.report(e, errs[checkInjection], response.HopName, response.CauseNoSidecar, isCutOff)
	if hasCapture := all(pods, func(p intent.PodFacts) bool { return p.DNSCapture || p.DataPlane != intent.Sidecar }); !hasCapture {
		lacksCapture := all(pods, func(p intent.PodFacts) bool { return !p.DNSCapture && p.DataPlane == intent.Sidecar })
		c.report(e, errs[checkDNSCapture], response.HopName, response.CauseNoDNSCapture, c.isRemote && lacksCapture)
		c.report(e, istio[checkDNSCapture], response.HopName, response.CauseNoDNSCapture, c.isRemote && lacksCapture)
	}
	c.reportSettings(e, istio)

	domains, accounts := []string{e.record.TrustDomain}, []string{c.Account}
	finding, cause := errs[checkServiceAccount], response.CauseServiceAccount
	if finding != nil {
		accounts = nil
		for _, p := range pods {
			accounts = append(accounts, p.ServiceAccount)
		}
	}
	if f := istio[checkTrustDomain]; f != nil && c.isRemote { // examineConnection has calls within a cluster
		finding, cause, domains = f, response.CauseTrustDomain, nil
		for _, m := range e.facts.Meshes {
			domains = append(domains, m.TrustDomain)
		}
	}
	if finding != nil {
		c.evaluateIdentities(finding, cause, domains, accounts)
	}
}

// evaluateIdentities asks the service's policies about the identities that the client's pods really have. A wrong
// identity does no harm at a service that admits it, too.
func (c *callChecks) evaluateIdentities(f *response.ClusterFinding, cause response.Cause, domains, accounts []string) {
	var verdicts []response.Verdict
	accounts = slices.Compact(accounts)
	for _, domain := range slices.Compact(domains) {
		for _, account := range accounts {
			verdicts = append(verdicts, c.Judge(domain, account).Verdict)
		}
	}
	last := &c.destination.Hops[len(c.destination.Hops)-1]
	isUnconfirmed := last.Cause == response.CauseNotConfirmed || last.Cause == response.CauseUnknownRevision
	if isUnconfirmed || all(verdicts, func(v response.Verdict) bool { return v == last.Verdict }) {
		return
	}
	isRefused := all(verdicts, func(v response.Verdict) bool { return v == response.VerdictRefused })
	last.Outcome = c.outcomeOf(c.client, f, cause, isRefused)
}

// examineConnection checks the gateway between the clusters, and that their proxies trust each other.
func (c *callChecks) examineConnection() {
	e, istio := c.server, c.server.istioErrors()
	c.reportSettings(e, istio)
	c.report(e, istio[checkTrustDomain], response.HopTLS, response.CauseTrustDomain, false)
	if !c.isRemote {
		return
	}
	hasSidecars := c.State.DataPlane(c.Group, c.App, c.State.Get(c.From)) == intent.Sidecar
	gateways := e.record.GatewaysOf(intent.EastWest)
	if i := slices.IndexFunc(gateways, func(g *intent.Gateway) bool { return len(g.Addresses) > 0 }); i >= 0 && hasSidecars { // callers dial this one
		e.gateways = gateways[i : i+1]
		errs := e.errorsOf(e.checkGateways)
		c.report(e, errs[checkGateway], response.HopGateway, response.CauseGatewayDown, true)
		c.report(e, errs[checkGatewayAddress], response.HopGateway, response.CauseGatewayDown, false) // NAT may lead to its cluster IP
		c.keepWarning(e, checkGatewayAddress)
	}
	if isForeign := c.client.record.TrustDomain != e.record.TrustDomain; isForeign {
		c.report(e, istio[checkOtherTrustDomains], response.HopTLS, response.CauseTrustDomain, hasSidecars)
	}
	own, isKnown := trustOf(e.facts)
	if peer, isPeerKnown := trustOf(c.client.facts); isKnown && isPeerKnown && !own.allowsMutualTLS(peer) {
		errs := e.errorsOf(func() { e.addDifferentRoots(own, c.From.ClusterName()) })
		c.report(e, errs[checkRootCA], response.HopTLS, response.CauseDifferentRoots, c.HasCurrentFacts(c.From))
	}
}

// reportSettings reports the settings with which an istiod may ignore or misplace the generated objects.
func (c *callChecks) reportSettings(e *checks, errs map[string]*response.ClusterFinding) {
	kind := response.HopRoute
	if e == c.server {
		kind = response.HopPolicy
	}
	for _, check := range []string{checkRevision, checkClusterDomain, checkRootNamespace} {
		c.report(e, errs[check], kind, response.CauseMisconfigured, false)
	}
}

// examineService checks the service's pods and its Kubernetes Service.
func (c *callChecks) examineService() {
	e, group, services := c.server, c.State.Get(c.Service.Path.Group()), c.State.IntentsOfService(c.Service)
	if group == nil || len(services) == 0 { // the service was deleted, or only a rollout has it
		return
	}
	w := serviceWorkload(c.State, group, c.Service)
	w.ports = slices.DeleteFunc(slices.Clone(w.ports), func(p intent.ServicePort) bool { return p.Port != c.Port })
	if f := e.workloads[w.Workload]; f != nil && f.Service != nil { // pods without a policy don't make calls fail
		facts, service := *f, *f.Service
		facts.Service, service.HasOtherPods = &service, false
		e.workloads[w.Workload] = &facts
	}
	pods, errs := e.examineWorkload(w, group.Path, c.service.App)
	c.report(e, errs[checkPods], response.HopRoute, response.CauseNoReadyPod, true)
	c.report(e, errs[checkInjection], response.HopTLS, response.CauseNoSidecar, c.isRemote && all(pods, isOutsideMesh))
	c.report(e, errs[checkServiceAccount], response.HopTLS, response.CauseServiceAccount, all(pods, func(p intent.PodFacts) bool { return p.ServiceAccount != w.account }))
	c.report(e, errs[checkPortName], response.HopRoute, response.CauseWrongPort, false)

	// Calls to headless services, ambient pods and versions may bypass the Service. See docs/design/routing.md.
	isLocalHeadless := !c.isRemote && intent.MergeServiceSpecs(services).Headless
	isAmbient := plan.ServedPlane(c.State, c.Service, c.State.Get(e.cluster)).HasZtunnel()
	isNeeded := !isLocalHeadless && !isAmbient && len(plan.RoutingRules(c.State, services)) == 0
	c.report(e, errs[checkService], response.HopRoute, response.CauseNoKubernetesService, isNeeded)
	c.report(e, errs[checkTargetPort], response.HopRoute, response.CauseWrongPort, false)
	c.keepWarning(e, checkTargetPort)
}

// keepWarning makes a note of a warning among the latest findings. It may be the cause, but healthy clusters have it, too.
func (c *callChecks) keepWarning(e *checks, check string) {
	for _, f := range e.findings {
		if f.Level == response.LevelWarning && f.Check == check && c.CanSee(e.cluster, f.Intent) {
			c.warnings = append(c.warnings, e.cluster.ClusterName()+" reports: "+f.Message)
		}
	}
}

// report puts a finding, which may be nil, in the place of a hop. It keeps a hop that refuses the call already, or
// whose doubt is at least as strong.
func (c *callChecks) report(e *checks, f *response.ClusterFinding, kind response.HopKind, cause response.Cause, failsAll bool) {
	i := slices.IndexFunc(c.destination.Hops, func(h response.Hop) bool { return h.Kind == kind })
	if f == nil || i < 0 {
		return
	}
	// The fault is one cluster's, and the call may as well go to one with an equal configuration.
	isAvoidable := e == c.server && c.destination.Alike > 0
	hop, o := &c.destination.Hops[i], c.outcomeOf(e, f, cause, failsAll && !isAvoidable)
	isDecisive := hop.Verdict == response.VerdictUnknown && o.Verdict == response.VerdictRefused && hop.Cause != response.CauseNotEvaluated
	if hop.Verdict == response.VerdictAllowed || isDecisive {
		hop.Cluster, hop.Outcome = e.cluster.ClusterName(), o
	}
}

func (c *callChecks) outcomeOf(e *checks, f *response.ClusterFinding, cause response.Cause, failsAll bool) response.Outcome {
	name := e.cluster.ClusterName()
	o := response.Outcome{Verdict: response.VerdictUnknown, Cause: cause, Fix: f.Fix, Message: name + " reports: " + strings.TrimSuffix(f.Message, ".")}
	if !c.CanSee(e.cluster, f.Intent) {
		o.Message, o.Fix = name+" reports an error in objects that you may not read", "Ask an admin to run `meshwright doctor "+name+"`."
	}
	if failsAll && c.HasCurrentFacts(e.cluster) {
		o.Verdict = response.VerdictRefused
	}
	return o
}

// notes says which facts were not checked, or may be out of date.
func (c *callChecks) notes() (notes []string) {
	var silent []string
	for _, e := range []*checks{c.client, c.server} {
		switch name := e.cluster.ClusterName(); {
		case e.facts == nil:
			silent = append(silent, name)
		case !c.HasCurrentFacts(e.cluster):
			notes = append(notes, fmt.Sprintf("The facts of %s may be out of date: its agent last reported at %s.", name, c.State.AgentStatus(e.cluster).At.UTC().Format(time.RFC3339)))
		case len(e.facts.Errors) > 0 || len(e.facts.Meshes) == 0 || e.facts.Kubernetes == nil:
			notes = append(notes, fmt.Sprintf("Some facts of %s are unknown: `meshwright doctor %[1]s` says why.", name))
		case len(e.missing) > 0:
			notes = append(notes, fmt.Sprintf("The agent of %s has not reported on all pods of this call.", name))
		}
	}
	if len(silent) > 0 {
		notes = append(notes, "No agent reports the facts of "+strings.Join(slices.Compact(silent), " and ")+", so pods and certificates there were not checked.")
	}
	if c.destination.Alike > 0 && c.server.facts != nil {
		notes = append(notes, fmt.Sprintf("The facts of the %d clusters like %s were not checked.", c.destination.Alike, c.To.ClusterName()))
	}
	return notes
}
