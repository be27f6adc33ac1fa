package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// selectFailedCalls selects the recent failures of real calls like this one, from either end. A persistent failure makes
// the verdict unknown, whether or not it affects a cluster's health. Any other failure is only mentioned.
func (c *examinedCall) selectFailedCalls() {
	isAbout := func(call *failedCall) bool {
		isSameCaller := call.failsAnyCaller() || call.client == appName{c.Group, c.App}
		isSameCall := call.service == c.Service.Path && call.port == c.Port && isSameCaller
		// A persistent failure has an unknown cause, which may also affect other requests.
		isUnrelated := !call.IsPersistent && !call.mayInclude(c.Method, c.Path)
		return isSameCall && call.isUnexpected() && !isUnrelated
	}
	for _, call := range c.server.calls {
		isFromHere := call.HasOtherTrustDomains || call.TrustDomain == c.State.Get(c.From).ClusterSpec().TrustDomain
		isLocalPlaintext := call.Caller.Name == "" && !c.isRemote
		mayBeOwn := isFromHere || isLocalPlaintext || call.Reason == intent.FailureNoConnection
		isFromGateway := call.isAtIngress && c.IsFromGateway
		if isAbout(&call) && ((call.IsIncoming && mayBeOwn) || isFromGateway) {
			c.addFailedCall(&call, c.server, serverHops)
		}
	}
	for _, call := range c.client.calls {
		if !call.IsIncoming && !call.isAtIngress && isAbout(&call) {
			c.addFailedCall(&call, c.client, clientHops)
		}
	}
}

// mayInclude reports whether the record may stand for a request. An empty path is unknown.
func (c *failedCall) mayInclude(method, path string) bool {
	if c.Method == "" || path == "" {
		return true
	}
	recorded := strings.Split(c.Path, "/")
	asked := strings.SplitN(path, "/", 4) // a record has at most two segments, and an asterisk for the rest
	return c.Method == method && slices.EqualFunc(recorded, asked, func(r, a string) bool { return r == "*" || r == a })
}

func (c *examinedCall) addFailedCall(call *failedCall, r *Report, hops []response.HopKind) {
	f := &finding{
		level:    response.LevelError,
		check:    checkFailedCalls,
		workload: call.reporter,
		intents:  [][]intent.Path{{call.subject()}},
		call:     call,
	}
	f.message, f.fix = call.describe()
	f.message = fmt.Sprintf("%s (records: %d, the last at %s)", strings.TrimSuffix(f.message, "."), call.Count,
		call.lastSeen.Format(time.RFC3339))
	if call.IsPersistent {
		f.fix = strings.TrimSpace(f.fix + " This finding " + clearsSoon + ".")
	}
	c.failedCalls = append(c.failedCalls, effect{finding: f, report: r, hops: hops})
}

// applyFailedCalls adds the worst failure to the outcome. It runs last, because any known cause says more than its symptom.
func (c *examinedCall) applyFailedCalls() {
	if len(c.failedCalls) == 0 || c.IsPending { // the records say nothing about changes that have not arrived
		return
	}
	e := c.failedCalls[max(0, slices.IndexFunc(c.failedCalls, func(e effect) bool { return e.call.IsPersistent }))]
	hops := c.destination.Hops
	switch isPassable := all(hops, func(h response.Hop) bool { return h.IsPassable() }); {
	case isPassable && e.call.IsPersistent:
		c.failHop(e)
	case !c.isVisible(e):
	case isPassable && !e.call.wasBrief:
		hops[len(hops)-1].Message += "; " + c.outcomeOf(e).Message
	default:
		c.notes = append(c.notes, c.outcomeOf(e).Message+".")
	}
}
