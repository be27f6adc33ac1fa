package delivery

import (
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
)

// TestDuplicateAgent checks which connections to two nodes count as a second agent. The nodes' clocks differ by
// an hour.
func TestDuplicateAgent(t *testing.T) {
	const agent = clusters.AgentProtocol
	type hub struct {
		here, there func(protocol string) *clusters.Connection
		pass        func(time.Duration)
	}
	for _, test := range []struct {
		name        string
		run         func(hub)
		isDuplicate bool
	}{
		{"a copy on the same node", func(h hub) { h.here(agent); h.pass(3 * time.Minute) }, true},
		{"a copy on another node", func(h hub) { h.there(agent); h.pass(3 * time.Minute) }, true},
		{"a copy that has been stopped", func(h hub) { c := h.there(agent); h.pass(time.Hour); c.Close() }, false},
		{"one agent", func(hub) {}, false},
		{"a restart beside a broken connection", func(h hub) { h.here(agent); h.pass(time.Minute) }, false},
		{"a failover beside a broken connection", func(h hub) { h.there(agent); h.pass(time.Minute) }, false},
		{"repeated restarts", func(h hub) {
			for range 10 {
				c := h.there(agent)
				h.pass(time.Minute)
				c.Close()
			}
			h.there(agent)
		}, false},
		{"istiods beside the agent", func(h hub) { h.here("sotw"); h.there("sotw"); h.there("delta"); h.pass(time.Hour) }, false},
	} {
		for _, facts := range []*intent.ClusterFacts{nil, {}} {
			r, now := newRig(t), time.Now()
			other := clusters.NewTracker(clusters.TrackerConfig{Store: r, Now: func() time.Time { return now.Add(-time.Hour) }})
			r.tracker = clusters.NewTracker(clusters.TrackerConfig{Store: r, Now: func() time.Time { return now }})
			r.observer.Tracker, r.observer.OtherMembers = r.tracker, otherNode{other}
			r.acknowledgeAll(r.connect(c0, agent), c0)
			r.tracker.RecordFacts(c0, "digest", facts)
			r.agentReports(intent.AgentReport{})
			rollout := r.startRollout()
			r.newStates() // waits for the snapshots
			now = now.Add(time.Hour)

			canRead := func(intent.Path) bool { return true }
			healthOfChanges := func() []response.Condition {
				report := r.observer.Health(t.Context(), r.State(), c0)
				return []response.Condition{report.Condition(servicePath), report.Enforcement(""), report.RolloutCondition(r.State().Get(rollout).RolloutSpec())}
			}
			wantHealth, wantChanges := r.status().Health, healthOfChanges()
			wantFindings, _ := r.observer.Health(t.Context(), r.State(), c0).Findings("", canRead, canRead)
			if test.isDuplicate {
				wantHealth = response.Condition{State: response.StateDegraded, Reason: "DuplicateAgent", Message: "more than one agent is connected for the cluster"}
				wantFindings = append([]response.ClusterFinding{{
					Level: response.LevelError, Check: "DuplicateAgent", Intent: c0,
					Message: "2 agents have been connected as this cluster for several minutes. Each of them receives the cluster's configuration and can report its status.",
					Fix: "Run `meshwright status c0` to see their addresses, and stop any agent that you started by mistake. " +
						"If you don't recognize an agent, the credential was stolen: run `meshwright cluster quarantine c0`.",
				}}, wantFindings...)
			}

			connectTo := func(node *clusters.Tracker) func(string) *clusters.Connection {
				return func(protocol string) *clusters.Connection {
					defer node.RecordFacts(c0, "digest", facts)
					return node.Connect(c0, response.Peer{Protocol: protocol})
				}
			}
			test.run(hub{
				here: connectTo(r.tracker), there: connectTo(other),
				pass: func(d time.Duration) { now = now.Add(d) },
			})
			findings, _ := r.observer.Health(t.Context(), r.State(), c0).Findings("", canRead, canRead)
			expect(t, test.name+": findings", wantFindings, findings)
			expect(t, test.name+": health", wantHealth, r.status().Health)
			r.observer.VisitFleet(t.Context(), r.State(), func(cluster *intent.Object, status *response.ClusterStatus, _ int) {
				if cluster.Path == c0 {
					expect(t, test.name+": health in the fleet's status", wantHealth, status.Health)
				}
			})
			expect(t, test.name+": health of intents and rollouts", wantChanges, healthOfChanges())
			expect(t, test.name+": writes", 0, len(r.tracker.TakeAcknowledgments())+len(other.TakeAcknowledgments()))
		}
	}
}

// TestFactsAfterReconnect checks that stored facts count only once the agent has reported on its new connection,
// and that an agent whose facts are unchanged causes no write.
func TestFactsAfterReconnect(t *testing.T) {
	const current, stale = "some facts about the cluster are missing", "the agent's last report may be out of date"
	r, now := newRig(t), time.Now()
	newNode := func() *clusters.Tracker {
		return clusters.NewTracker(clusters.TrackerConfig{Store: r, Now: func() time.Time { return now }})
	}
	here, there := newNode(), newNode()
	r.tracker, r.observer.Tracker, r.observer.OtherMembers = here, here, otherNode{there}

	var connection *clusters.Connection
	connect := func(node *clusters.Tracker) {
		connection = node.Connect(c0, response.Peer{Protocol: clusters.AgentProtocol})
	}
	reconnect := func(node *clusters.Tracker) { connection.Close(); connect(node) }
	report := func(node *clusters.Tracker, digest string) {
		node.RecordFacts(c0, digest, &intent.ClusterFacts{})
		node.RecordReport(c0, "hash", 0, &intent.AgentReport{})
	}
	writes := 0
	flush := func(node *clusters.Tracker) {
		if updates := node.TakeAcknowledgments(); len(updates) > 0 {
			r.store(updates...)
			writes++
		}
	}
	for _, step := range []struct {
		name   string
		run    func()
		health string
		writes int
	}{
		{"the first report", func() { connect(here); report(here, "a"); flush(here) }, current, 1},
		{"a reconnect", func() { reconnect(here) }, stale, 1},
		{"the same facts", func() { report(here, "a"); flush(here) }, current, 1},
		{"an ordinary change that is not stored yet", func() { report(here, "b") }, current, 1},
		{"a reboot before the hub notices the broken connection", func() { flush(here); connect(there) }, stale, 2},
		{"other facts that are not stored yet", func() { report(there, "c") }, stale, 2},
		{"these facts in the store", func() { flush(there) }, current, 3},
		{"another reconnect", func() { reconnect(there) }, stale, 3},
		{"a report that a load balancer sends to another node", func() { report(here, "d"); flush(here) }, current, 4},
	} {
		now = now.Add(time.Second)
		step.run()
		r.newStates() // waits for the snapshots
		var inFleet string
		r.observer.VisitFleet(t.Context(), r.State(), func(cluster *intent.Object, status *response.ClusterStatus, _ int) {
			if cluster.Path == c0 {
				inFleet = status.Health.Message
			}
		})
		expect(t, step.name, []any{step.health, step.health, step.writes}, []any{r.status().Health.Message, inFleet, writes})
	}
}
