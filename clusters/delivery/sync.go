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

// A scope selects the objects that [evidence.sync] evaluates. A report about the current configuration always
// counts as evidence. Because a busy or offline cluster lags behind, the scope also specifies which earlier
// reports count.
type scope struct {
	overXDS, inBundle []*resource.Type // the types that istiod and the installer, respectively, must acknowledge

	since intent.Revision // reports about this revision or a later one count; 0 means none
	// isUnchanged reports whether the selected objects of the given type are unchanged since the given
	// revision. It may be nil.
	isUnchanged func(*resource.Type, intent.Revision) bool
	failures    failureFilter // nil means that no failed object counts

	isWhole       bool // all objects are selected, so every reported failure counts
	isRemoval     bool // the objects must be absent
	ignoresIstiod bool // an agent's acknowledgment is enough
	explainsDelay bool // include a message even for an ordinary delay
}

// A failureFilter decides which failed objects of a report belong to a scope.
type failureFilter interface {
	includes(intent.FailedObject) bool
	canName(intent.FailedObject) bool
	// mayBeOmitted reports whether a truncated report, which names only some of its count failures, may omit a
	// failure that belongs to the scope.
	mayBeOmitted(count int, named []intent.FailedObject) bool
}

// counts reports whether a report about the earlier revision is valid evidence for the selected objects of
// types.
func (s *scope) counts(revision intent.Revision, types []*resource.Type) bool {
	hasChanged := func(t *resource.Type) bool { return s.isUnchanged == nil || !s.isUnchanged(t, revision) }
	return s.isRecent(revision) || revision > 0 && !slices.ContainsFunc(types, hasChanged)
}

func (s *scope) isRecent(revision intent.Revision) bool { return s.since > 0 && revision >= s.since }

// obstacles lists the reasons why a cluster is not in sync.
type obstacles []response.Condition

func (o *obstacles) add(state response.State, message string) {
	*o = append(*o, response.Condition{State: state, Message: message})
}

// worst returns the obstacle with the worst state, preferring an obstacle that has a message. It returns InSync
// if there are no obstacles.
func (o obstacles) worst() response.Condition {
	worst := response.Condition{State: response.StateInSync}
	for _, c := range o {
		if isWorse(c.State, worst.State) || c.State == worst.State && worst.Message == "" {
			worst = c
		}
	}
	return worst
}

// sync returns the reasons why the cluster may not have the objects in scope s. [States.classOf] must put
// clusters in different classes whenever this result can differ between them.
func (e *evidence) sync(s scope) obstacles {
	j := judgment{evidence: e, scope: s}
	acknowledged := 0
	for _, t := range s.overXDS {
		if j.checkAcknowledgment(t) {
			acknowledged++
		}
	}
	if e.agent != nil {
		j.checkAgentComplaints()
	}
	if acknowledged > 0 && e.isViaAgent() && !s.ignoresIstiod {
		j.checkIstiod(acknowledged == len(s.overXDS))
	}
	if len(s.inBundle) > 0 {
		j.checkInstaller()
	}
	agentReadsBackBundle := e.summary.Delivery == v1.DeliverBundle && e.xds.ViaAgent && e.agent != nil
	if agentReadsBackBundle && len(s.inBundle) > 0 && !s.ignoresIstiod {
		j.checkBundleReadBack()
	}
	return j.obstacles
}

// A judgment holds the state of one call to [evidence.sync].
type judgment struct {
	*evidence
	scope
	obstacles
}

func (j *judgment) addDelay(state response.State, message string) {
	if !j.explainsDelay {
		message = ""
	}
	j.add(state, message)
}

// checkAcknowledgment reports whether the xDS client (istiod or the agent) has acknowledged the objects of typ.
func (j *judgment) checkAcknowledgment(typ *resource.Type) bool {
	var t response.TypeStatus // stays empty if the type has no objects and was never sent
	if i := indexOfType(j.xds.Types, typ.GroupKind()); i >= 0 {
		t = j.xds.Types[i]
	}
	sent, acknowledged := cmp.Or(t.Sent, &response.VersionAt{}), cmp.Or(t.Acknowledged, &response.VersionAt{})
	rejectsWanted := t.Rejected != nil && t.Rejected.Version == t.Wanted
	rejectsRecent := t.Rejected != nil && t.Rejected.Version == sent.Version && j.isRecent(sent.Revision)
	oldest := j.istiodRevision
	if rejectsWanted && acknowledged.Version == t.Wanted { // the stored reports are from before a restore
		oldest = 0
	}

	switch {
	case j.isWhole && t.Rejected != nil:
		j.add(response.StateRejected, cmp.Or(t.Rejected.Message, "the cluster rejected "+t.Type))
	case j.isRemoval && j.xds.Connectivity == response.Disconnected: // the cluster may have received the object even though no acknowledgment arrived
		j.add(response.StateDisconnected, "the cluster is disconnected and has not acknowledged the removal")
	case j.isRemoval && j.xds.Connectivity == response.NeverSeen:
		if j.summary.Delivery != v1.DeliverXDS {
			j.add(response.StateNeverSeen, "the cluster has never reported, but may have applied a bundle")
		}
	case j.isRemoval && t.Wanted == "":
		j.add(response.StatePending, "the cluster has not acknowledged the removal")
	case isLagging(t) && j.isUnchanged != nil && j.isUnchanged(typ, oldest): // the type lags only because of other objects
		return true
	case rejectsRecent, rejectsWanted && j.since == 0:
		j.add(response.StateRejected, typ.Kind+": "+t.Rejected.Message)
	case !isLagging(t), j.isRecent(acknowledged.Revision), rejectsWanted: // this rejection predates j.since
		return true
	case j.xds.Connectivity == response.Disconnected:
		j.add(response.StatePending, "the cluster is disconnected and still has an older configuration")
	case sent.Version == t.Wanted:
		j.addDelay(response.StateSent, "the cluster has not acknowledged its "+typ.Kind+" objects")
	default:
		j.addDelay(response.StatePending, "the cluster has not acknowledged its "+typ.Kind+" objects")
	}
	return false
}

// isReported reports whether the agent's report, and the facts that came with it, cover the objects in scope.
func (j *judgment) isReported() bool {
	return j.isReportCurrent || j.agent != nil && j.counts(j.agent.Revision, j.overXDS)
}

// checkAgentComplaints checks whether the agent reports any object in scope as unused by istiod or as
// extraneous.
func (j *judgment) checkAgentComplaints() {
	switch a := j.agent; {
	case j.isWhole && a.PauseReason != "":
		j.add(response.StateRejected, "the agent has paused updates: "+a.PauseReason)
	case j.isWhole && a.UnusedCount() > 0:
		j.add(response.StateRejected, fmt.Sprintf("istiod is not using %d of %d objects", a.UnusedCount(), a.Objects))
	case j.isRemoval:
		if i := slices.IndexFunc(a.ExtraneousObjects, j.failures.includes); i >= 0 {
			j.add(response.StateUnverified, describeFailedObject(a.ExtraneousObjects[i]))
		}
	case j.ignoresBundle() && !j.ignoresIstiod:
		j.checkFailures("istiod is not using", a.UnusedCount(), a.Failures(), response.StateUnverified)
	case len(j.overXDS) == 0, j.ignoresIstiod, a.AckError != "": // an istiod that is starting up is missing objects, but has not rejected them
	case len(a.Unused)+a.UnusedCount() > 0 && j.isReported():
		count := 0
		if j.isViaAgent() {
			count = a.UnusedCount()
		}
		j.checkFailures("istiod is not using", count, a.Failures(), response.StateUnverified)
	}
}

// checkIstiod checks that the agent has verified istiod's configuration. No report is due until the agent has
// received all objects.
func (j *judgment) checkIstiod(isReportDue bool) {
	a := cmp.Or(j.agent, &agentReport{})
	switch {
	case a.AckError != "":
		j.add(response.StateUnverified, a.AckError)
	case a.ReadError != "":
		j.add(response.StateUnverified, "the agent can't read istiod's configuration: "+a.ReadError)
	case j.isReportExpired(), isReportDue && !j.isReported():
		j.add(j.explainMissingReport())
	}
	hasExtraneous := j.isWhole && j.isReportCurrent && a.Extraneous > 0
	mayBeExtraneous := j.isRemoval && a.Extraneous > len(a.ExtraneousObjects)
	if hasExtraneous || mayBeExtraneous {
		j.add(response.StateUnverified, explainExtraneous(a.Extraneous))
	}
}

// checkBundleReadBack is like checkIstiod, but for an istiod that reads all its configuration from the API
// server and therefore sends no acknowledgments.
func (j *judgment) checkBundleReadBack() {
	if j.agent.ReadError != "" {
		j.add(response.StateUnverified, "the agent can't read istiod's configuration: "+j.agent.ReadError)
	}
	if j.isWhole && j.agent.Extraneous > 0 {
		j.add(response.StateUnverified, explainExtraneous(j.agent.Extraneous))
	}
}

func (j *judgment) checkInstaller() {
	switch i := j.installer; {
	case i == nil && (j.isWhole || j.isRemoval):
		j.add(response.StateUnverified, j.explainMissingInstaller())
	case i == nil && j.summary.Delivery == v1.DeliverBundle:
		j.add(response.StatePending, "the cluster receives only bundles, and its installer has not reported")
	case i == nil:
		var kinds []string
		for _, t := range j.inBundle {
			kinds = append(kinds, t.Kind)
		}
		j.add(response.StatePending, strings.Join(kinds, ", ")+": delivered in the cluster's bundle, but the installer has not reported")
	case i.Error != "":
		j.add(response.StatePending, "the agent can't apply objects: "+i.Error)
	case !i.isCurrent && !j.counts(i.Revision, j.inBundle):
		j.addDelay(response.StatePending, "the cluster's installer has not applied the bundle")
	case j.isWhole && i.isOnlyWaiting() && i.Failed == 1:
		j.add(response.StatePending, "the installer has 1 pending object")
	case j.isWhole && i.isOnlyWaiting():
		j.add(response.StatePending, fmt.Sprintf("the installer has %d pending objects", i.Failed))
	case j.isWhole && i.Failed == 1:
		j.add(response.StateRejected, "the installer could not apply 1 object")
	case j.isWhole && i.Failed > 1:
		j.add(response.StateRejected, fmt.Sprintf("the installer could not apply %d objects", i.Failed))
	default:
		j.checkFailures("the installer could not apply", i.Failed, i.Objects, response.StatePending)
	}
}

// checkFailures looks for objects in scope among the failures in a report. The report has count failures, of
// which named may be a subset.
func (j *judgment) checkFailures(complaint string, count int, named []intent.FailedObject, ifOmitted response.State) {
	if j.failures == nil {
		return
	}
	state := response.StateRejected
	i := slices.IndexFunc(named, func(f intent.FailedObject) bool { return !f.IsPending && j.failures.includes(f) })
	if pending := slices.IndexFunc(named, j.failures.includes); i < 0 && pending >= 0 {
		i, state, complaint = pending, response.StatePending, "the installer is waiting to apply"
	}
	switch {
	case i >= 0 && j.failures.canName(named[i]):
		j.add(state, complaint+" "+describeFailedObject(named[i]))
	case i >= 0:
		j.add(state, complaint+" an object of another intent: see the cluster's status")
	case count > len(named) && j.failures.mayBeOmitted(count, named):
		j.add(ifOmitted, complaint+" some objects that the cluster's report does not list")
	}
}

func describeFailedObject(f intent.FailedObject) string {
	return fmt.Sprintf("%s %s/%s: %s", f.Kind, f.Namespace, f.Name, f.Message)
}
