package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// A Report holds the findings about one cluster, the worst first. It must not be modified.
type Report struct {
	cluster   intent.Path
	at        time.Time            // when the report was made
	facts     *intent.ClusterFacts // nil if no agent has reported any
	isCurrent bool                 // the agent is connected and reporting, so the facts are up to date
	findings  []*finding
	calls     []failedCall
	clockSkew time.Duration // the agent's clock minus the hub's

	disconnectedAt time.Time // when a disconnected cluster was last seen; zero for other clusters
	isEstimated    bool      // disconnectedAt is only the time of the cluster's last stored update
	awaitsFacts    bool      // the agent has reconnected, and facts are from before that
}

// A finding is the result of a check that did not pass.
type finding struct {
	level        response.Level
	check        *check
	message, fix string

	workload *workload       // nil if the finding is about the whole cluster
	intents  [][]intent.Path // the affected intents; nil means all
	port     int             // the affected service port; 0 means all
	peer     intent.Path     // another cluster that the message names
	redacted string          // the message without the peer's name
	detail   string          // distinguishes findings of one check about the same workload and port
	call     *failedCall     // only for checkFailedCalls
	route    *routeEffect    // only for checkForeignRouting and checkAutoMTLS

	isTotal      bool // all pods of the workload, or all destinations of a route, are affected
	onlyAllows   bool // the problem can let a forbidden call through, but can't fail an allowed call
	isAboutRules bool // the finding doesn't affect a call for which the rules of the pods' policies are evaluated
	isGuess      bool // the finding is wrong if other clusters reach the gateway
}

// healthOfLevel maps the levels that affect health to the state that they cause.
var healthOfLevel = map[response.Level]response.State{
	response.LevelError:       response.StateDegraded,
	response.LevelProgressing: response.StateProgressing,
	response.LevelUnknown:     response.StateUnknown,
}

// compareLevels orders levels, the worst first.
func compareLevels(a, b response.Level) int {
	return cmp.Compare(slices.Index(response.Levels, a), slices.Index(response.Levels, b))
}

func (f *finding) affectsHealth() bool { return healthOfLevel[f.level] != "" }

// awaitsPods reports whether the finding leaves the health of its intents unknown, because pods are missing or in the wrong
// place. Pipelines deploy or delete an app after they have waited for its intents, and an unknown health blocks nothing.
func (f *finding) awaitsPods() bool {
	switch f.check {
	case checkPlacement:
		return f.affectsHealth()
	case checkNoPods:
		return !f.affectsHealth()
	}
	return f.check == checkVersion && f.isTotal
}

// concerns reports whether the finding affects the intent at p or any intent below it. The path "" stands for
// all intents.
func (f *finding) concerns(p intent.Path) bool {
	switch p.Kind() {
	case intent.KindRoute: // the clients' proxies apply the route
		p = p.Service()
	case intent.KindIstioResource: // it may select any pods
		p = p.Group()
	}
	if p == "" || f.intents == nil {
		return true
	}

	// A problem with the pods of a client in another project affects that client, but not the service that it
	// calls.
	isOutgoingCall := f.call != nil && !f.call.IsIncoming
	isAboutClient := f.isAboutApp() && (f.workload.Service == "" || isOutgoingCall)
	if isAboutClient && f.workload.group.Project() != p.Project() && p.Kind() != intent.KindClient {
		return false
	}
	return slices.ContainsFunc(f.intents, func(list []intent.Path) bool {
		return slices.ContainsFunc(list, func(affected intent.Path) bool { return affected.IsWithin(p) || p.IsWithin(affected) })
	})
}

// isAboutApp reports whether the finding is about the pods of a project, and not about Istio or a gateway.
func (f *finding) isAboutApp() bool { return f.workload != nil && !f.workload.IsGateway }

// identity returns a key for the finding that is stable while the problem lasts, even if the affected pods are
// replaced.
func (f *finding) identity() string {
	w := cmp.Or(f.workload, &workload{})
	return fmt.Sprintln(f.check.name, w.Namespace, cmp.Or(w.Service, w.Selector), f.port, f.detail)
}

// Condition returns the health of the intent at p on this cluster, or the health of the whole cluster if p is
// "". The condition names no intent or pod, so any reader may see it, and equivalent clusters have equal
// conditions.
func (r *Report) Condition(p intent.Path) response.Condition {
	isAwaited := func(f *finding) bool { return p != "" && f.awaitsPods() && f.concerns(p) }
	c := r.condition(func(f *finding) bool { return f.concerns(p) && !isAwaited(f) })
	if i := slices.IndexFunc(r.findings, isAwaited); i >= 0 && c.State == response.StateHealthy {
		return response.Condition{State: response.StateUnknown, Reason: r.findings[i].check.name, Message: r.findings[i].check.summary}
	}
	return c
}

// Enforcement is like [Report.Condition], but considers only whether the proxies have received the
// configuration. It shows whether a revocation has taken effect.
func (r *Report) Enforcement(p intent.Path) response.Condition {
	return r.condition(func(f *finding) bool {
		isRetrying := f.level == response.LevelProgressing && f.workload == nil
		if isRetrying {
			return true
		}
		isBehind := f.check == checkProxySync || f.check == checkProxyRejection
		return isBehind && f.workload.Service != "" && f.concerns(p)
	})
}

func (r *Report) condition(includes func(*finding) bool) response.Condition {
	switch {
	case !r.isCurrent && r.findings[0].check == checkDuplicateAgent && includes(r.findings[0]): // the hub sees this without facts
		return response.Condition{State: response.StateDegraded, Reason: checkDuplicateAgent.name, Message: checkDuplicateAgent.summary}
	case r.facts == nil:
		return response.Condition{State: response.StateUnknown, Reason: checkFacts.name, Message: "no agent is reporting for the cluster"}
	case !r.isCurrent:
		return response.Condition{
			State:   response.StateUnknown,
			Reason:  checkFacts.name,
			Message: "the agent's last report may be out of date",
		}
	}

	out := response.Condition{State: response.StateHealthy}
	var names, summaries []string
	for _, f := range r.findings {
		state := healthOfLevel[f.level]
		if state == "" || (len(names) > 0 && state != out.State) {
			break
		}
		if !slices.Contains(names, f.check.name) && includes(f) {
			out.State = state
			names = append(names, f.check.name)
			summaries = append(summaries, f.check.summary)
		}
	}
	out.Reason = strings.Join(names, ",")
	out.Message = strings.Join(summaries, "; ")
	return out
}

// Key returns a string that is equal for clusters on which the same intents have the same health.
func (r *Report) Key() string {
	if !r.isCurrent {
		return r.condition(func(*finding) bool { return false }).Message
	}
	var key strings.Builder
	for _, f := range r.findings {
		if !f.affectsHealth() && !f.awaitsPods() {
			continue
		}
		key.WriteString(string(f.level) + f.identity())
		for _, list := range f.intents {
			key.WriteString(string(list[0]))
		}
	}
	return key.String()
}

// SeesProxies reports whether the agent is currently able to compare the cluster's pods with the proxies that
// are connected to istiod.
func (r *Report) SeesProxies() bool {
	if !r.isCurrent {
		return false
	}
	return r.facts.Kubernetes != nil && len(r.facts.Meshes) > 0 && len(r.facts.Errors) == 0
}

// Findings returns the findings that affect the intent at p, or all findings if p is "". Findings about intents
// that canSee denies are omitted and counted in hidden. A message names another cluster only if canRead allows
// it.
func (r *Report) Findings(p intent.Path, canSee, canRead func(intent.Path) bool) (out []response.ClusterFinding, hidden int) {
	out = []response.ClusterFinding{}
	isListed := map[string]bool{} // the same pods may be both a service and a client
	for _, f := range r.findings {
		if isListed[f.message] || !f.concerns(p) {
			continue
		}
		subject := f.visibleSubject(r.cluster, canSee)
		if subject == "" {
			hidden++
			continue
		}
		isListed[f.message] = true

		message := f.message
		if f.peer != "" && !canRead(f.peer) {
			message = f.redacted
		}
		if f.call != nil { // the time is not a part of f.message, so that equal findings stay equal
			message += " " + f.call.describeTime()
		}
		out = append(out, response.ClusterFinding{Level: f.level, Check: f.check.name, Message: message, Fix: f.fix, Intent: subject})
	}
	return out, hidden
}

// peerCluster is a message argument for another cluster, whose name some readers may not see.
type peerCluster intent.Path

// setMessage formats the finding's message. An argument of type [peerCluster] sets f.peer and f.redacted.
// There may be at most one such argument.
func (f *finding) setMessage(format string, args ...any) {
	for i, arg := range args {
		if peer, ok := arg.(peerCluster); ok {
			args[i] = "another cluster"
			f.peer = intent.Path(peer)
			f.redacted = fmt.Sprintf(format, args...)
			args[i] = "cluster " + f.peer.ShortClusterName()
		}
	}
	f.message = fmt.Sprintf(format, args...)
}

// visibleSubject returns the cluster or intent that the finding is about, or "" if the reader is not allowed to
// see any of its subjects.
func (f *finding) visibleSubject(cluster intent.Path, canSee func(intent.Path) bool) intent.Path {
	subjects := []intent.Path{""} // Envoy's error at a shared gateway may quote the routes of any project
	if f.isAboutApp() {
		subjects = slices.DeleteFunc(slices.Concat(f.intents...), func(p intent.Path) bool {
			return p.Project() != f.workload.group.Project()
		})
		subjects = append(subjects, f.workload.group)
	} else if f.check != checkProxyRejection {
		return cluster
	}
	if i := slices.IndexFunc(subjects, canSee); i >= 0 {
		return cmp.Or(subjects[i], cluster)
	}
	return ""
}

// podsOf returns the reported pods of a workload.
func (r *Report) podsOf(w intent.Workload) []intent.PodFacts { return podsOf(r.facts, w) }

func podsOf(facts *intent.ClusterFacts, w intent.Workload) []intent.PodFacts {
	return cmp.Or(workloadFacts(facts, w), &intent.WorkloadFacts{}).Pods
}

// workloadFacts returns the report on a workload, or nil.
func workloadFacts(facts *intent.ClusterFacts, w intent.Workload) *intent.WorkloadFacts {
	if facts != nil && facts.Kubernetes != nil {
		for i := range facts.Kubernetes.Workloads {
			if f := &facts.Kubernetes.Workloads[i]; f.Workload == w {
				return f
			}
		}
	}
	return nil
}
