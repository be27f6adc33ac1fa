package delivery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
)

// clusterState returns the state of a cluster that has a number of generation problems. A cluster
// is in sync if it is present, each of its istiods has exactly the current configuration, it rejects
// none of that, and has no such problem. The message names every reason, so that the worst one does not hide the
// others.
func (e *evidence) clusterState(lag response.Lag, problems int) (response.State, string) {
	worst := response.StateInSync
	var reasons []string
	add := func(state response.State, reason string) {
		if slices.Index(response.ClusterStates, state) < slices.Index(response.ClusterStates, worst) {
			worst = state
		}
		if reason != "" {
			reasons = append(reasons, reason)
		}
	}
	isPresent := e.xds.Connectivity == response.Connected || e.hasOnlyInstaller()
	if reason := e.explainRejection(); reason != "" && isPresent {
		add(response.StateRejected, reason)
	}
	switch {
	case e.hasOnlyInstaller() && e.installer.State != response.StateInSync:
		add(response.StatePending, "")
	case e.xds.Connectivity == response.Connected:
		switch state, reason := e.istiodStateOfCluster(); state {
		case response.StateUnverified:
			add(response.StateUnverified, reason)
		case response.StateSent:
			add(response.StatePending, reason)
		}
		if e.isViaAgent() && e.isAgentReportCurrent() && e.agent.Surplus > 0 {
			add(response.StateUnverified, explainExtraneous(e.agent.Surplus))
		}
		if e.installer == nil && e.summary.NeedsInstaller() {
			add(response.StateUnverified, e.explainMissingInstaller())
		}
		if e.installer != nil && e.installer.Error != "" {
			add(response.StatePending, e.installer.explainError())
		}
		if lag.Types > 0 {
			add(response.StatePending, "")
		}
	}
	add(response.StateInSync, cmp.Or(e.explainRefusal(), e.explainRefusedConnection()))
	if problems == 1 {
		add(response.StateIncomplete, "it has 1 generation problem")
	} else if problems > 1 {
		add(response.StateIncomplete, fmt.Sprintf("it has %d generation problems", problems))
	}
	if e.xds.Connectivity == response.Disconnected {
		worst = response.StateDisconnected
	} else if !isPresent {
		worst = response.StateNeverSeen
	}
	return worst, strings.Join(reasons, "; ")
}

// hasOnlyInstaller reports whether the cluster takes only bundles, and so never connects. Its installer
// speaks for it, unless the installer leaves some objects to an istiod.
func (e *evidence) hasOnlyInstaller() bool {
	return e.xds.Connectivity == response.NeverSeen && e.installer != nil && (e.installer.State != response.StateInSync || e.installer.hasAll)
}

// explainRefusedConnection describes the most relevant refusal, or returns "". It omits the time and
// the address, because the fleet's status groups clusters by their message.
func (e *evidence) explainRefusedConnection() string {
	switch {
	case len(e.xds.Refusals) == 0:
		return ""
	case e.xds.Refusals[0].Verified:
		return "the hub refused its connection: " + e.xds.Refusals[0].Reason
	}
	return "the hub refused an unverified client that claimed to be this cluster: " + e.xds.Refusals[0].Reason
}

// explainRejection says why a cluster rejects a part of its configuration, or returns "".
func (e *evidence) explainRejection() string {
	for _, t := range e.xds.Types {
		if t.Rejected != nil {
			return cmp.Or(t.Rejected.Message, "it has rejected "+t.Type)
		}
	}
	switch {
	case e.agent != nil && e.agent.HeldBack != "":
		return "the agent keeps an older configuration: " + e.agent.HeldBack
	case e.agent != nil && e.agent.UnusedCount() > 0:
		return fmt.Sprintf("istiod does not use %d of %d objects", e.agent.UnusedCount(), e.agent.Objects)
	case e.installer != nil && e.installer.State == response.StateRejected:
		return fmt.Sprintf("the installer could not apply %d objects", e.installer.Failed)
	}
	return ""
}

// lag counts the types whose current version the cluster has not confirmed. The bundle counts as
// one type.
func (e *evidence) lag() (lag response.Lag) {
	add := func(since intent.Revision) {
		lag.Types++
		lag.OldestRevision = min(cmp.Or(lag.OldestRevision, since), since)
	}
	for _, t := range e.xds.Types {
		switch {
		case !isLagging(t) || e.summary.Delivery == intent.DeliverBundle:
		case t.Sent != nil && t.Sent.Version == t.Wanted:
			add(t.Sent.Revision)
		default:
			add(e.summary.Revision)
		}
	}
	if e.installer != nil && e.installer.State != response.StateInSync || e.installer == nil && e.summary.HasAmbientPods() {
		add(cmp.Or(lag.OldestRevision, e.summary.Revision))
	}
	return lag
}

// typeState returns the state of one resource type of the cluster.
func (e *evidence) typeState(t response.TypeStatus) response.State {
	if t.Rejected != nil {
		return response.StateRejected
	}
	state, _ := xdsState(t)
	switch {
	case state != response.StateInSync:
	case t.Acknowledged != nil:
		isReported := e.isAgentReportCurrent() || e.agent != nil && e.agent.Revision >= t.Acknowledged.Revision
		state, _ = e.istiodState(isReported, t.Acknowledged.At)
	default:
		state, _ = e.istiodStateOfCluster()
	}
	return state
}
