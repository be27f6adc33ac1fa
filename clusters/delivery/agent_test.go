package delivery

import (
	"fmt"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestOldAgent(t *testing.T) {
	r := newRig(t)
	r.acknowledgeAll(r.connect(c0, clusters.AgentProtocol), c0)
	unknown := intent.FailedObject{Kind: "Future", Name: "*", Message: intent.UnknownToAgent}
	r.tracker.RecordReport(c0, "another hash", 0, &intent.AgentReport{Version: "v0.0.9", Unused: []intent.UnusedObject{{FailedObject: unknown, State: intent.Dropped}}})
	r.store(r.tracker.TakeAcknowledgments()...)
	expect(t, "the state", "Rejected Future: "+intent.UnknownToAgent+"; "+reportDueMessage, r.clusterState())
	expect(t, "the warnings", []warning.Warning{warning.New(warning.AgentTooOld, "", "this hub no longer supports the agent's release on c0: upgrade the agent")},
		r.observer.Fleet(t.Context(), r.State(), 10).Warnings)

	for _, version := range []string{"v0.1.0-3-gabcdef", "0.10.0", "1.0.0", "0123abcd", ""} {
		expect(t, version, false, (&intent.AgentReport{Version: version}).IsTooOld())
	}
}

// TestMissingKind checks that a kind that the agent lacks fails the intents that need it, and hides no revocation.
func TestMissingKind(t *testing.T) {
	r := newRig(t)
	policy, connection := r.putNetworkPolicy(), r.connect(c0, clusters.AgentProtocol)
	report := func() {
		r.acknowledgeAll(connection, c0)
		r.install()
		missing := intent.FailedObject{Kind: "NetworkPolicy", Name: "*", Message: intent.UnknownToAgent}
		r.agentReports(intent.AgentReport{Unused: []intent.UnusedObject{{FailedObject: missing, State: intent.Dropped}}})
	}
	report()
	r.MustApply(t, fleettest.RemoveOp(clientPath))
	report()

	name := c0.ClusterName()
	expect(t, "the policy, the service and the deleted client", []string{"Rejected", "InSync", ""},
		[]string{r.states(policy)[name], r.states(servicePath)[name], r.inEffect(clientPath)[name]})
}

// TestRolloutOfMissingKind has the agent lack a kind before and after a rollout, which changes an AuthorizationPolicy.
func TestRolloutOfMissingKind(t *testing.T) {
	for kind, want := range map[string]string{"AuthorizationPolicy": "Rejected AuthorizationPolicy: " + intent.UnknownToAgent, "NetworkPolicy": "InSync "} {
		r := newRig(t)
		missing := intent.FailedObject{Kind: kind, Name: "*", Message: intent.UnknownToAgent}
		report := intent.AgentReport{Unused: []intent.UnusedObject{{FailedObject: missing, State: intent.Dropped}}}
		connection := r.connect(c0, clusters.AgentProtocol)
		r.agentReports(report)
		rollout := r.startRollout()
		r.acknowledgeAll(connection, c0)
		expect(t, kind+" before the report", "Pending "+reportDueMessage, r.rolloutState(rollout))
		r.agentReports(report)
		expect(t, kind, want, r.rolloutState(rollout))
	}
}

func TestVersionsAreBounded(t *testing.T) {
	counts := map[string]int{"v0.1.0": 5}
	for i := range 100 {
		counts[fmt.Sprint(i)] = 1
	}
	got := limitVersions(counts)
	expect(t, "the series, and two counts", []int{21, 5, 81}, []int{len(got), got["v0.1.0"], got["other"]})
}
