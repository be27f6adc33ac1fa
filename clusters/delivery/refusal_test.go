package delivery

import (
	"context"
	"fmt"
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
	check := func(what string, reason, message string, refusals ...response.Refusal) {
		t.Helper()
		compare := func(s *response.ClusterStatus) {
			expect(t, what, []any{reason, message, refusals}, []any{s.Sync.Reason, s.Sync.Message, append([]response.Refusal(nil), s.Refusals...)})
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
	check("an earlier cluster of this name", response.ReasonNeverSeen, "")
	check("an istiod", response.ReasonNeverSeen, "the hub refused an unverified client that claimed to be this cluster: no credential", refuse("no credential", false))
	r.install()
	check("a cluster that needs no connection", "", "")

	c := r.connect(c0, "sotw")
	r.confirmAll(c, c0)
	refuse("no credential", false)
	check("a connected cluster", "", "")
	c.Close()
	check("after the connection", response.ReasonDisconnected, "")
	check("a stranger after the agent", response.ReasonDisconnected, "the hub refused the cluster's connection: revoked", refuse("revoked", true), refuse("no credential", false))

	expect(t, "a node that only refused the cluster", response.Disconnected, other.Status(c0).Connectivity)
}

// TestUnknownIstiods checks that the refusals that belong to no cluster are bounded, change no state, and expire.
func TestUnknownIstiods(t *testing.T) {
	r := newRig(t)
	now := time.Now()
	r.observer.Now = func() time.Time { return now }
	other := clusters.NewTracker(clusters.TrackerConfig{Store: r, Now: r.observer.Now})
	r.observer.OtherMembers = otherNode{other}
	want := r.observer.Fleet(t.Context(), r.State(), 10)

	for i := range 100 {
		now = now.Add(time.Second)
		refusal := response.Refusal{Host: fmt.Sprint("host-", i), At: now}
		other.RecordUnknownIstiod(refusal)
		other.RecordUnknownIstiod(refusal)
		want.Refusals = append([]response.Refusal{refusal}, want.Refusals...)
	}
	want.Refusals = want.Refusals[:5]
	expect(t, "the fleet", want, r.observer.Fleet(t.Context(), r.State(), 10))
	cluster := r.observer.Cluster(t.Context(), r.State(), c0, func(...intent.Path) bool { return true })
	expect(t, "a cluster", []any{response.Sync(response.ReasonNeverSeen, ""), want.Refusals}, []any{cluster.Sync, cluster.Refusals})

	now = now.Add(time.Hour)
	expect(t, "the refusals an hour later", 0, len(r.observer.Fleet(t.Context(), r.State(), 10).Refusals))
}
