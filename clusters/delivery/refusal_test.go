package delivery

import (
	"context"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/clusters"
)

// otherNode is another node of the hub.
type otherNode struct{ *clusters.Tracker }

func (n otherNode) Reports(_ context.Context, only []intent.Path) ([]clusters.MemberReport, []string) {
	return []clusters.MemberReport{n.Report(only)}, nil
}

// TestRefusalsInStatus checks that connections refused by one node appear in the status that another node
// reports.
func TestRefusalsInStatus(t *testing.T) {
	r := newRig(t)
	now := r.State().Get(c0).Metadata.CreatedAt.Add(-time.Second)
	clock := func() time.Time { return now }
	other := clusters.NewTracker(clusters.TrackerConfig{Store: r, Member: "hub-1", Now: clock})
	r.tracker = clusters.NewTracker(clusters.TrackerConfig{Store: r, Now: clock})
	r.observer.Tracker, r.observer.OtherMembers = r.tracker, otherNode{other}

	refuse := func(reason string, verified bool) response.Refusal {
		refusal := response.Refusal{Reason: reason, Address: "192.0.2.9:1", Verified: verified}
		other.RecordRefusal(c0, refusal)
		refusal.At, refusal.Member = now, "hub-1"
		now = now.Add(time.Second)
		return refusal
	}
	check := func(what string, state response.State, message string, refusals ...response.Refusal) {
		t.Helper()
		compare := func(s *response.ClusterStatus) {
			expect(t, what, []any{state, message, refusals}, []any{s.Sync.State, s.Sync.Message, append([]response.Refusal(nil), s.Refusals...)})
		}
		compare(new(r.observer.Cluster(t.Context(), r.State(), c0, func(...intent.Path) bool { return true })))
		r.observer.Fleet(t.Context(), r.State(), 1) // waits for all snapshots
		r.observer.VisitFleet(t.Context(), r.State(), func(cluster *intent.Object, s *response.ClusterStatus, _ int) {
			if cluster.Path == c0 {
				compare(s)
			}
		})
	}

	refuse("earlier", true)
	check("an earlier cluster of this name", response.StateNeverSeen, "")
	check("an istiod", response.StateNeverSeen, "the hub refused an unverified client that claimed to be this cluster: no credential", refuse("no credential", false))
	r.install()
	check("a cluster that needs no connection", response.StateInSync, "")

	c := r.connect(c0, "sotw")
	r.confirmAll(c, c0)
	refuse("no credential", false)
	check("a connected cluster", response.StateInSync, "")
	c.Close()
	check("after the connection", response.StateDisconnected, "")
	check("a stranger after the agent", response.StateDisconnected, "the hub refused the cluster's connection: revoked", refuse("revoked", true), refuse("no credential", false))

	expect(t, "a node that only refused the cluster", response.Disconnected, other.Status(c0).Connectivity)
}
