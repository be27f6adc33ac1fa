package health

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// A call that has stopped failing remains persistent for up to three minutes, and the agent may need another
// minute to report the change.
const callGrace = 4 * time.Minute

const clearsSoon = "clears about three minutes after the last failure"

// A failedCall is an entry of the agent's summary, matched with the intents. See docs/design/evidence.md.
type failedCall struct {
	*intent.FailedCallFacts
	reporter    *workload // for an ingress gateway, the service that it called; nil if the pods belong to no placed app
	reporterApp appName   // zero for a gateway
	isAtIngress bool      // the reporter is an ingress gateway

	client  appName     // zero if unknown
	service intent.Path // "" if unknown
	port    int         // the service's port; 0 if the service has no such port

	allowedBy intent.Path   // the client that allows the call, or the service for a call between its pods; "" if none
	servers   []intent.Path // the other clusters that an outgoing call may go to
	byAddress bool          // a sidecar sent the call in plaintext, as it does for a call to a pod's address

	isFromClient    bool        // an incoming call is from a declared client, whether or not its rules allow the call
	isToInstance    bool        // an outgoing call uses a per-cluster name
	virtualHost     string      // the host whose virtual address an outgoing call has dialed, if the caller may know it
	externalService intent.Path // the intent that declares an outgoing call to a host outside the mesh; "" if none

	// The calls that the record stands for, if a missing certificate or a wrong target port hides their service. Only alerts use
	// them, because the fault has a finding of its own.
	intended []failedCall

	// These fields are set only in a Report.
	level    response.Level
	lastSeen time.Time // by the hub's clock
	isRecent bool
	wasBrief bool   // the agent would have reported by now that the call keeps failing
	fix      string // replaces the usual advice if the serving clusters report a likely cause
}

// An appName identifies an app.
type appName struct {
	group intent.Path
	name  string
}

// String returns project/group/app, or "".
func (a appName) String() string {
	if a.name == "" {
		return ""
	}
	return document.FullName(a.group) + "/" + a.name
}

func appOfClient(client *intent.Object) appName {
	return appName{intent.ClientGroup(client), client.ClientSpec().App}
}

// checkFailedCalls sets the level of each failed call, and adds findings for the calls that should work.
func (e *checks) checkFailedCalls(v *Evaluator, clockSkew time.Duration) {
	e.calls = slices.Clone(e.calls)
	for i := range e.calls {
		c := &e.calls[i]
		c.lastSeen = state.NormalizeTime(c.LastSeen.Add(-clockSkew))
		c.isRecent = c.IsPersistent || v.now.Sub(c.lastSeen) < intent.RecentFailedCallAge
		c.wasBrief = !c.IsPersistent && v.now.Sub(c.lastSeen) > callGrace
		c.fix = cmp.Or(v.blameMissingPods(c), v.blameVersion(e.cluster, c), blameBeyondGateways(e.facts, c))
		c.level = c.judge(v, e.cluster)
		e.raisePortName(c)
		if c.level == response.LevelInfo {
			continue
		}
		message, fix := c.describe()
		f := e.add(c.level, checkFailedCalls, c.reporter, fix, "%s", message)
		f.intents = [][]intent.Path{{c.subject()}}
		f.call = c
		f.detail = fmt.Sprint(c.IsIncoming, c.subject(), c.port)
	}
}

// raisePortName makes an error of the warning that Istio treats a TCP port as HTTP, if c shows that a client's calls are not HTTP.
// A caller in the service's own cluster passes such calls on in plaintext, which is an error by itself.
func (e *checks) raisePortName(c *failedCall) {
	isUnparsed := c.Reason == intent.FailureOther && c.Method == ""
	if !c.IsPersistent || !isUnparsed || c.allowedBy == "" || c.mayBeProvoked() {
		return
	}
	for i, f := range e.findings {
		if f.check == checkPortName && f.level == response.LevelWarning && f.port != 0 && f.port == c.port && f.concerns(c.service) {
			raised := *f // other reports share f
			raised.level = response.LevelError
			raised.message += " Its calls keep failing, because they are not HTTP."
			e.findings[i] = &raised
		}
	}
}

// showsFault reports whether the way in which a call fails can affect health.
func (c *failedCall) showsFault() bool {
	switch c.Reason {
	case intent.FailureDenied, intent.FailurePlaintext, intent.FailureHandshake, intent.FailureNoEndpoint,
		intent.FailureNoConnection, intent.FailureNoRoute:
		return true
	case intent.FailureTimeout, intent.FailureReset, intent.FailureOverflow:
		return c.Rate.IsSevereOutage()
	}
	return false
}

func (c *failedCall) judge(v *Evaluator, cluster intent.Path) response.Level {
	isExcused := !c.isUnexpected() || c.wasBrief || c.mayPredateRules()
	if isExcused || !c.showsFault() {
		return response.LevelInfo
	}

	level := response.LevelError
	isRemote := slices.ContainsFunc(c.servers, func(server intent.Path) bool { return server != cluster })
	switch {
	case len(c.servers) > maxPeers: // some of them are always offline
		return response.LevelInfo
	case isRemote:
		level = v.failureLevel(callGrace, append([]intent.Path{cluster}, c.servers...)...)
		if level != response.LevelInfo && all(c.servers, func(server intent.Path) bool { return v.hasKnownFault(server, c.service) }) {
			return response.LevelWarning
		}
	}

	if level != response.LevelInfo && (!c.IsPersistent || c.mayBeProvoked()) {
		return response.LevelWarning
	}
	return level
}

// isUnexpected reports whether the call should work, and has failed recently.
func (c *failedCall) isUnexpected() bool {
	return (c.allowedBy != "" || c.failsAnyCaller()) && c.isRecent && c.Reason != intent.FailureAudited
}

// failsAnyCaller reports whether a record shows that its service is down, whoever has called: the app's own sidecar keeps
// failing to connect to a declared port, or the ingress keeps finding no endpoint.
func (c *failedCall) failsAnyCaller() bool {
	isAppDown := c.IsIncoming && c.Reason == intent.FailureNoConnection
	hasNoPods := c.isAtIngress && c.Reason == intent.FailureNoEndpoint
	return (isAppDown || hasNoPods) && c.port != 0 && c.IsPersistent && c.Rate.IsFrequent
}

// subject returns the intent whose health the call affects.
func (c *failedCall) subject() intent.Path { return cmp.Or(c.allowedBy, c.service) }

// mayBeProvoked reports whether a caller outside the service's project can cause an incoming failure by calling incorrectly.
// That must not degrade the service.
func (c *failedCall) mayBeProvoked() bool {
	isFromOtherProject := c.IsIncoming && c.client.group.Project() != c.reporterApp.group.Project()
	return isFromOtherProject && c.Reason != intent.FailureNoConnection
}

// mayPredateRules reports whether a call may have been denied before its cluster received the current rules. Only a
// persistent denial is certain to be newer, because the agent starts over whenever the policies change.
func (c *failedCall) mayPredateRules() bool {
	return c.Reason == intent.FailureDenied && !c.IsPersistent
}

// hasKnownFault reports whether a cluster's own facts show why calls to its instance of a service fail.
func (v *Evaluator) hasKnownFault(server, service intent.Path) bool {
	facts := v.state.Facts(server).Facts
	return facts != nil && slices.ContainsFunc(v.checksOf(server, facts).findings, func(f *finding) bool {
		failsCalls := f.level == response.LevelError && f.check.cause != "" && !f.onlyAllows
		isAboutCaller := f.breaksOnlyOutgoingCalls() || (f.isAboutApp() && f.workload.Service == "")
		if !failsCalls || isAboutCaller || f.isGuess {
			return false
		}
		return f.concerns(service)
	})
}

// FailedCalls returns the calls that the cluster's proxies have reported, the worst first, and then the latest
// first. It includes the records of an app, and those of an ingress gateway's calls to it, only if canSee allows its group.
// It includes a gateway's other records only if canSee allows "".
func (r *Report) FailedCalls(canSee func(intent.Path) bool) []response.FailedCall {
	var out []response.FailedCall
	for _, c := range r.calls {
		if !canSee(cmp.Or(c.reporter, &workload{}).group) {
			continue
		}
		message, fix := c.describe()
		podPort := 0
		if c.IsIncoming {
			podPort = c.Port
		}
		out = append(out, response.FailedCall{
			Cluster:      r.cluster.ClusterName(),
			Reporter:     c.reporterApp.String(),
			IsIncoming:   c.IsIncoming,
			Client:       c.client.String(),
			Identity:     c.identity(),
			Source:       c.source(),
			Service:      c.service,
			Host:         cmp.Or(c.Host, c.Address),
			Port:         cmp.Or(c.port, c.Port),
			PodPort:      podPort,
			Method:       c.Method,
			Path:         c.Path,
			Reason:       c.Reason,
			Level:        c.level,
			Message:      message,
			Fix:          fix,
			Count:        c.Count,
			FirstSeen:    state.NormalizeTime(c.FirstSeen.Add(-r.clockSkew)),
			LastSeen:     c.lastSeen,
			IsDeclared:   c.allowedBy != "",
			IsPersistent: c.IsPersistent,
		})
	}
	slices.SortStableFunc(out, func(a, b response.FailedCall) int {
		return cmp.Or(compareLevels(a.Level, b.Level), b.LastSeen.Compare(a.LastSeen))
	})
	return out
}
