package delivery

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// startRollout changes the client rule on c0, and returns the path of the rollout.
func (r *rig) startRollout() intent.Path {
	plan := &rules.RolloutPlan{Strategy: waves.Strategy{Waves: []waves.Wave{{Percent: 100}}}, Steps: []waves.Step{{Wave: 1, Clusters: []string{"edge/c0"}}}}
	plan.Strategy.Normalize()
	ops := []intent.Op{fleettest.PutOp(r.t, accessPath, fleettest.ClientRuleSpec("PUT"))}
	if err := r.Run(rules.Command{Kind: rules.Transact, At: fleettest.Epoch, Ops: ops, Rollout: plan}); err != nil {
		r.t.Fatal(err)
	}
	return intent.RolloutPath(r.State().Revision())
}

func (r *rig) rolloutState(rollout intent.Path) string {
	r.newStates() // waits for the snapshots
	c := r.observer.Rollout(r.t.Context(), r.State(), r.State().Get(rollout))["edge/c0"].Sync
	return fleettest.SyncWord(c) + " " + c.Message
}

// TestRolloutState checks which agent and installer reports count as acknowledging a change on a busy cluster.
func TestRolloutState(t *testing.T) {
	snap := newRig(t).build(c0)
	failure := func(id resource.TypeID) intent.FailedObject {
		o := slices.Collect(snap.Resources(id).All())[0]
		return intent.FailedObject{Kind: o.Type.Kind, Namespace: o.Namespace, Name: o.Name, Message: "no"}
	}
	known := failure(resource.PeerAuthentication)
	fresh := failure(resource.AuthorizationPolicy)
	istiods := []intent.Istiod{{}}
	pending := fresh
	pending.IsPending = true
	agent := func(report intent.AgentReport) func(*rig) { return func(r *rig) { r.agentReports(report) } }
	unused := func(f intent.FailedObject) func(*rig) {
		return agent(intent.AgentReport{Istiods: istiods, Objects: 1, Unused: []intent.UnusedObject{{FailedObject: f}}})
	}
	installer := func(count int, f intent.FailedObject) func(*rig) {
		return func(r *rig) {
			r.install()
			status := r.State().InstallerStatus(c0)
			status.Failed, status.Failures, status.At = count, []intent.FailedObject{f}, time.Now()
			r.store(intent.ClusterStatus{Cluster: c0, Installer: &status})
		}
	}
	for name, tc := range map[string]struct {
		report func(*rig)
		want   string
	}{
		"no report": {
			func(*rig) {},
			"Pending the agent has not reported istiod's status yet",
		},
		"no istiod": {
			agent(intent.AgentReport{AckError: "no istiod"}),
			"Unverified no istiod",
		},
		"a starting istiod": {
			agent(intent.AgentReport{AckError: "it is starting", Istiods: istiods, Objects: 9, Unused: []intent.UnusedObject{{FailedObject: fresh}}}),
			"Unverified it is starting",
		},
		"no readable istiod": {
			agent(intent.AgentReport{ReadError: "no token"}),
			"Unverified the agent can't read istiod's configuration: no token",
		},
		"one unreadable istiod": {
			agent(intent.AgentReport{Istiods: istiods, ReadError: "one is down"}),
			"Unverified the agent can't read istiod's configuration: one is down",
		},
		"an agent that reads nothing back": {
			agent(intent.AgentReport{}),
			"InSync ",
		},
		"an object that was already unused": {
			unused(known),
			"InSync ",
		},
		"a newly unused object": {
			unused(fresh),
			"Rejected istiod is not using AuthorizationPolicy shop/" + fresh.Name + ": no",
		},
		"unlisted failures": {
			installer(21, known),
			"Pending the installer could not apply some objects that the cluster's report does not list",
		},
		"a pending object": {
			installer(1, pending),
			"Pending the installer is waiting to apply AuthorizationPolicy shop/" + fresh.Name + ": no",
		},
		"a refused object": {
			installer(1, fresh),
			"Rejected the installer could not apply AuthorizationPolicy shop/" + fresh.Name + ": no",
		},
		"an installer without the bundle": {
			func(r *rig) {
				r.store(intent.ClusterStatus{Cluster: c0, Installer: &intent.InstallerStatus{}})
			},
			"Pending the cluster's installer has not applied the bundle",
		},
	} {
		r := newRig(t)
		c := r.connect(c0, clusters.AgentProtocol)
		unused(known)(r)
		rollout := r.startRollout()
		r.acknowledgeAll(c, c0)
		tc.report(r)
		r.putOtherService()
		expect(t, name, tc.want, r.rolloutState(rollout))
	}
}

// TestRolloutAfterFirstContact checks that a cluster in a rollout is NeverSeen only until it first connects.
func TestRolloutAfterFirstContact(t *testing.T) {
	r := newRig(t)
	rollout := r.startRollout()
	state := func() string { return strings.Fields(r.rolloutState(rollout))[0] }
	expect(t, "before the first connection", "NeverSeen", state())
	c := r.connect(c0, "sotw")
	expect(t, "while connected", "Pending", state())
	c.Close()
	expect(t, "after disconnecting", "Disconnected", state())
}

func TestRolloutOnSilentCluster(t *testing.T) {
	for wasConnected, want := range map[bool]string{false: "NeverSeen", true: "Disconnected"} {
		r := newRig(t)
		if wasConnected {
			r.visit(c0)
		}
		rollout := r.startRollout()
		expect(t, "the rollout", want+" the cluster's istiod or installer has not reported", r.rolloutState(rollout))
		if err := r.Run(rules.Command{Kind: rules.ControlRollout, At: time.Now(), Control: &rules.RolloutControl{Rollout: rollout, Action: waves.Abort}}); err != nil {
			t.Fatal(err)
		}
		expect(t, "the rollback of a change that never arrived", "InSync ", r.rolloutState(rollout))
	}
}

// TestPendingObjectsInRollout checks which pending objects a rollout waits for, and that they hide no refusal.
func TestPendingObjectsInRollout(t *testing.T) {
	snap := newRig(t).build(c0)
	object := func(id resource.TypeID, isPending bool, message string) intent.FailedObject {
		o := slices.Collect(snap.Resources(id).All())[0]
		return intent.FailedObject{Kind: o.Type.Kind, Namespace: o.Namespace, Name: o.Name, Message: message, IsPending: isPending}
	}
	const changed, unchanged = resource.AuthorizationPolicy, resource.PeerAuthentication
	pending := func(id resource.TypeID) intent.FailedObject { return object(id, true, "no webhook") }
	refused := func(id resource.TypeID) intent.FailedObject { return object(id, false, "denied") }
	undeployed := pending(changed)
	undeployed.AwaitsService = true
	type list = []intent.FailedObject
	const waits, rejects = "Pending the installer is waiting to apply ", "Rejected the installer could not apply "
	for name, tc := range map[string]struct {
		before, after list
		want          string
	}{
		"still pending with the change": {list{pending(changed)}, list{pending(changed)}, waits + describeFailedObject(pending(changed))},
		"pending without a change":      {list{pending(unchanged)}, list{pending(unchanged)}, "InSync "},
		"refused with the change":       {list{pending(changed)}, list{refused(changed)}, rejects + describeFailedObject(refused(changed))},
		"refused without a change":      {list{pending(unchanged)}, list{refused(unchanged)}, "InSync "},
		"refused after a pending one":   {nil, list{pending(unchanged), refused(changed)}, rejects + describeFailedObject(refused(changed))},
		"an app that is not deployed":   {nil, list{undeployed}, "InSync "},
	} {
		r := newRig(t)
		report := func(objects list) {
			r.install()
			status := r.State().InstallerStatus(c0)
			status.Failed, status.Failures, status.At = len(objects), objects, time.Now()
			r.store(intent.ClusterStatus{Cluster: c0, Installer: &status})
		}
		c := r.connect(c0, "sotw")
		report(tc.before)
		rollout := r.startRollout()
		r.acknowledgeAll(c, c0)
		report(tc.after)
		expect(t, name, tc.want, r.rolloutState(rollout))
	}
}

// TestAbsenceAfterRestart checks that a cluster's last stored update is not mistaken for the time at which it disconnected.
// The cluster acknowledges its configuration, and its agent reports for the last time an hour later.
func TestAbsenceAfterRestart(t *testing.T) {
	type absence struct {
		Since                 time.Duration // after the acknowledgment
		IsEstimated, IsAbsent bool
	}
	const disconnectedAt = 90 * time.Minute
	for _, test := range []struct {
		name, protocol string
		restarts       bool
		offline        time.Duration
		want           absence
	}{
		{"an agent that disconnects", clusters.AgentProtocol, false, time.Hour, absence{disconnectedAt, false, true}},
		{"an agent just after a restart", clusters.AgentProtocol, true, time.Second, absence{time.Hour, true, false}},
		{"an agent whose report is overdue", clusters.AgentProtocol, true, 2 * time.Hour, absence{time.Hour, true, true}},
		{"an istiod that disconnects", "sotw", false, time.Hour, absence{disconnectedAt, false, true}},
		{"an istiod just after a restart", "sotw", true, time.Second, absence{0, true, false}},
	} {
		r := newRig(t)
		start := time.Now().Truncate(time.Second)
		now := start
		startNode := func() {
			r.tracker = clusters.NewTracker(clusters.TrackerConfig{Store: r, Now: r.observer.Now})
			r.observer.Tracker = r.tracker
		}
		r.observer.Now = func() time.Time { return now }
		startNode()

		connection := r.connect(c0, test.protocol)
		r.confirmAll(connection, c0)
		if test.protocol == clusters.AgentProtocol {
			now = start.Add(time.Hour)
			r.agentReports(intent.AgentReport{})
		}
		now = start.Add(disconnectedAt)
		connection.Close()
		if test.restarts {
			startNode()
		}

		now = now.Add(test.offline)
		rollout := r.startRollout()
		r.newStates() // waits for the snapshots
		status := r.status()
		inRollout := r.observer.Rollout(t.Context(), r.State(), r.State().Get(rollout))["edge/c0"]
		expect(t, test.name, test.want, absence{status.Since.Sub(start), status.IsSinceEstimated, inRollout.IsAbsent})
	}
}
