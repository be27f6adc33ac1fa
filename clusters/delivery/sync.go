package delivery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// obstacles lists the reasons why a cluster is not in sync.
type obstacles []response.Condition

func (o *obstacles) add(reason, message string) {
	*o = append(*o, response.Sync(reason, message))
}

// worst returns the obstacle with the worst state, preferring an obstacle that names a cause. It returns InSync
// if there are no obstacles.
func (o obstacles) worst() response.Condition {
	worst := response.Condition{State: response.StateInSync}
	for _, c := range o {
		saysMore := c.Message != "" && isOnlyDelay(worst)
		if isWorse(c.Reason, worst.Reason) || (c.Reason == worst.Reason && saysMore) {
			worst = c
		}
	}
	return worst
}

func isOnlyDelay(c response.Condition) bool { return c.Message == "" || c.Message == reportDueMessage }

// sync returns the reasons why the cluster may not have the objects that s requires. [States.classOf] must put
// clusters in different classes whenever this result can differ between them.
func (e *evidence) sync(s requirement) obstacles {
	c := syncCheck{evidence: e, requirement: s}
	if e.agent != nil && !s.isRemoval && !s.ignoresIstiod {
		c.checkAgentRelease()
	}
	acknowledged := 0
	for _, t := range s.overXDS {
		if c.checkAcknowledgment(t) {
			acknowledged++
		}
	}
	if e.agent != nil {
		c.checkAgentComplaints()
	}
	if acknowledged > 0 && e.isViaAgent() && !s.ignoresIstiod {
		c.checkIstiod(acknowledged == len(s.overXDS))
	}
	if len(s.inBundle) > 0 {
		c.checkInstaller()
	}
	agentReadsBackBundle := e.summary.Delivery == v1.DeliverBundle && e.xds.ViaAgent && e.agent != nil
	if agentReadsBackBundle && len(s.inBundle) > 0 && !s.ignoresIstiod {
		c.checkBundleReadBack()
	}
	return c.obstacles
}

// A syncCheck holds the state of one call to [evidence.sync].
type syncCheck struct {
	*evidence
	requirement
	obstacles
}

func (c *syncCheck) addDelay(message string) {
	if !c.explainsDelay {
		message = ""
	}
	c.add(response.ReasonBehind, message)
}

// checkAcknowledgment reports whether the xDS client (istiod or the agent) has acknowledged the objects of typ.
func (c *syncCheck) checkAcknowledgment(typ *resource.Type) bool {
	var t response.TypeStatus // stays empty if the type has no objects and was never sent
	if i := indexOfType(c.xds.Types, typ.GroupKind()); i >= 0 {
		t = c.xds.Types[i]
	}
	sent := cmp.Or(t.Sent, &response.VersionAt{})
	acknowledged := cmp.Or(t.Acknowledged, &response.VersionAt{})
	rejectsWanted := t.Rejected != nil && t.Rejected.Version == t.Wanted
	rejectsRecent := t.Rejected != nil && t.Rejected.Version == sent.Version && c.isRecent(sent.Revision)
	oldest := c.istiodRevision
	if rejectsWanted && acknowledged.Version == t.Wanted { // the stored reports are from before a restore
		oldest = 0
	}

	switch {
	case c.isWhole && t.Rejected != nil:
		c.add(response.ReasonRejected, cmp.Or(t.Rejected.Message, "the cluster rejected "+t.Type))
	case c.isRemoval && c.xds.Connectivity == response.Disconnected:
		// The cluster may have received the object even though no acknowledgment arrived.
		c.add(response.ReasonDisconnected, "the cluster is disconnected and has not acknowledged the removal")
	case c.isRemoval && c.xds.Connectivity == response.NeverSeen:
		if c.summary.Delivery != v1.DeliverXDS {
			c.add(response.ReasonNeverSeen, "the cluster has never reported, but may have applied a bundle")
		}
	case c.isRemoval && t.Wanted == "":
		c.add(response.ReasonBehind, "the cluster has not acknowledged the removal")
	case isLagging(t) && c.isUnchanged != nil && c.isUnchanged(typ, oldest): // the type lags only because of other objects
		return true
	case rejectsRecent, rejectsWanted && c.since == 0:
		c.add(response.ReasonRejected, typ.Kind+": "+t.Rejected.Message)
	case !isLagging(t), c.isRecent(acknowledged.Revision), rejectsWanted: // this rejection predates c.since
		return true
	case c.xds.Connectivity == response.Disconnected:
		c.add(response.ReasonBehind, "the cluster is disconnected and still has an older configuration")
	default:
		c.addDelay("the cluster has not acknowledged its " + typ.Kind + " objects")
	}
	return false
}

// isReported reports whether the agent's report, and the facts that came with it, cover the required objects.
func (c *syncCheck) isReported() bool {
	return c.isReportCurrent || (c.agent != nil && c.counts(c.agent.Revision, c.overXDS))
}

// checkAgentRelease checks that the agent is new enough for the required objects.
func (c *syncCheck) checkAgentRelease() {
	failures := c.agent.Failures()
	if c.installer != nil {
		failures = append(failures, c.installer.Objects...)
	}
	for _, f := range failures {
		if f.Message != intent.UnknownToAgent {
			continue
		}
		lacksRequiredKind := isMissingKind(f) && c.failures != nil && c.failures.includes(f)
		predatesRollout := c.agent.Revision < c.since && !c.isReportCurrent // the rollout may remove the kind
		if c.isWhole || (lacksRequiredKind && !predatesRollout) {
			c.add(response.ReasonRejected, f.Kind+": "+intent.UnknownToAgent)
			return
		}
	}
}

func isMissingKind(f intent.FailedObject) bool {
	return f.Name == "*" && f.Message == intent.UnknownToAgent
}

// checkAgentComplaints checks whether the agent reports any required object as unused by istiod or as
// extraneous.
func (c *syncCheck) checkAgentComplaints() {
	switch a := c.agent; {
	case c.isWhole && a.PauseReason != "":
		c.add(response.ReasonRejected, "the agent has paused updates: "+a.PauseReason)
	case c.isWhole && a.UnusedCount() > 0:
		c.add(response.ReasonRejected, fmt.Sprintf("istiod is not using %d of %d objects", a.UnusedCount(), a.Objects))
	case c.isRemoval:
		if i := slices.IndexFunc(a.ExtraneousObjects, c.failures.includes); i >= 0 {
			c.add(response.ReasonNoEvidence, describeFailedObject(a.ExtraneousObjects[i]))
		}
	case c.ignoresBundle() && !c.ignoresIstiod:
		c.checkFailures("istiod is not using", a.UnusedCount(), a.Failures(), response.ReasonNoEvidence)
	case len(c.overXDS) == 0, c.ignoresIstiod, a.AckError != "":
		// An istiod that is starting up is missing objects, but has not rejected them.
	case len(a.Unused)+a.UnusedCount() > 0 && c.isReported():
		count := 0
		if c.isViaAgent() {
			count = a.UnusedCount()
		}
		c.checkFailures("istiod is not using", count, a.Failures(), response.ReasonNoEvidence)
	}
}

// checkIstiod checks that the agent has verified istiod's configuration. No report is due until the agent has
// received all objects.
func (c *syncCheck) checkIstiod(isReportDue bool) {
	a := cmp.Or(c.agent, &agentReport{})
	switch {
	case c.awaitsFirstIstiod():
		c.add(response.ReasonWaitingForIstiod, "the agent is waiting for an istiod to connect")
	case a.AckError != "":
		c.add(response.ReasonNoEvidence, a.AckError)
	case a.ReadError != "":
		c.add(response.ReasonNoEvidence, "the agent can't read istiod's configuration: "+a.ReadError)
	case c.isReportExpired(), isReportDue && !c.isReported():
		c.add(c.explainMissingReport())
	}
	hasExtraneous := c.isWhole && c.isReportCurrent && a.Extraneous > 0
	mayBeExtraneous := c.isRemoval && a.Extraneous > len(a.ExtraneousObjects)
	if hasExtraneous || mayBeExtraneous {
		c.add(response.ReasonNoEvidence, explainExtraneous(a.Extraneous))
	}
}

// checkBundleReadBack is like checkIstiod, but for an istiod that reads all its configuration from the API
// server and therefore sends no acknowledgments.
func (c *syncCheck) checkBundleReadBack() {
	if c.agent.ReadError != "" {
		c.add(response.ReasonNoEvidence, "the agent can't read istiod's configuration: "+c.agent.ReadError)
	}
	if c.isWhole && c.agent.Extraneous > 0 {
		c.add(response.ReasonNoEvidence, explainExtraneous(c.agent.Extraneous))
	}
}

func (c *syncCheck) checkInstaller() {
	switch i := c.installer; {
	case i == nil && (c.isWhole || c.isRemoval):
		c.add(response.ReasonNoEvidence, c.explainMissingInstaller())
	case i == nil && c.summary.Delivery == v1.DeliverBundle:
		c.add(response.ReasonBehind, "the cluster receives only bundles, and its installer has not reported")
	case i == nil:
		var kinds []string
		for _, t := range c.inBundle {
			kinds = append(kinds, t.Kind)
		}
		c.add(response.ReasonBehind, strings.Join(kinds, ", ")+": delivered in the cluster's bundle, but the installer has not reported")
	case i.Error != "":
		c.add(response.ReasonBehind, "the agent can't apply objects: "+i.Error)
	case c.isWhole && i.pause() != nil: // the report is then usually about an older bundle
		c.add(response.ReasonRejected, cmp.Or(i.pause().Message, "the installer could not apply the bundle"))
	case !i.isCurrent && !c.counts(i.Revision, c.inBundle):
		c.addDelay("the cluster's installer has not applied the bundle")
	case c.isWhole && i.isOnlyWaiting() && i.Failed == 1:
		c.add(response.ReasonBehind, "the installer has 1 pending object")
	case c.isWhole && i.isOnlyWaiting():
		c.add(response.ReasonBehind, fmt.Sprintf("the installer has %d pending objects", i.Failed))
	case c.isWhole && i.Failed == 1:
		c.add(response.ReasonRejected, "the installer could not apply 1 object")
	case c.isWhole && i.Failed > 1:
		c.add(response.ReasonRejected, fmt.Sprintf("the installer could not apply %d objects", i.Failed))
	default:
		c.checkFailures("the installer could not apply", i.Failed, i.Objects, response.ReasonBehind)
	}
}

// checkFailures looks for required objects among the failures in a report. The report has count failures, of
// which named may be a subset.
func (c *syncCheck) checkFailures(complaint string, count int, named []intent.FailedObject, ifOmitted string) {
	if c.failures == nil {
		return
	}
	reason := response.ReasonRejected
	i := slices.IndexFunc(named, func(f intent.FailedObject) bool { return !f.IsPending && c.failures.includes(f) })
	if pending := slices.IndexFunc(named, c.failures.includes); i < 0 && pending >= 0 {
		i = pending
		reason = response.ReasonBehind
		complaint = "the installer is waiting to apply"
	}
	switch {
	case i >= 0 && c.failures.canName(named[i]):
		c.add(reason, complaint+" "+describeFailedObject(named[i]))
	case i >= 0:
		c.add(reason, complaint+" an object of another intent: see the cluster's status")
	case count > len(named) && c.failures.mayBeOmitted(count, named):
		c.add(ifOmitted, complaint+" some objects that the cluster's report does not list")
	}
}

func describeFailedObject(f intent.FailedObject) string {
	return fmt.Sprintf("%s %s/%s: %s", f.Kind, f.Namespace, f.Name, f.Message)
}
