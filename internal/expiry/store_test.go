package expiry_test

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/expiry"
	"github.com/meshwright/meshwright/internal/meshca/meshcatest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

func TestInStore(t *testing.T) {
	store, now := fleettest.NewMemoryStore(), time.Now()
	agentCA, err := access.NewCA(now.AddDate(-9, 0, 20))
	if err != nil {
		t.Fatal(err)
	}
	store.MustApply(t, intent.PutOp(intent.AgentCAPath, accesstest.SpecOf(t, agentCA)),
		intent.PutOp(intent.MeshCAPath, &intent.MeshCASpec{Current: meshcatest.Encode(t, meshcatest.NewIssuingCA(t, now))}))
	for i, daysAgo := range []struct{ issued, seen int }{{40, 0}, {70, 0}, {400, 390}} {
		cluster, issuedAt := fleettest.ClusterPath(i), now.AddDate(0, 0, -daysAgo.issued)
		store.MustApply(t, fleettest.PutOp(t, cluster, fleettest.ClusterSpec(i)))
		facts := &intent.ClusterFacts{Meshes: []intent.MeshFacts{{}, {CAExpiry: issuedAt.AddDate(1, 0, 0)}}, MeshCA: &intent.MeshCAFacts{IssuedAt: issuedAt}}
		seen := intent.Acknowledgment{At: now.AddDate(0, 0, -daysAgo.seen)}
		if err := store.Run(rules.Command{Kind: rules.Acknowledge, At: now, Acknowledgments: []intent.ClusterStatus{
			{Cluster: cluster, Agent: &intent.AgentStatus{Acknowledgment: seen, Report: &intent.AgentReport{}}},
			{Cluster: cluster, Facts: &intent.FactsStatus{At: seen.At, Facts: facts}},
		}}); err != nil {
			t.Fatal(err)
		}
	}

	var m expiry.Monitor
	m.Watch(expiry.InStore(store.State))
	got := map[string]string{}
	for credential, list := range m.Deadlines() {
		got[credential] = fmt.Sprint(len(list))
		for _, d := range expiry.Overdue(list, now) {
			got[credential] += fmt.Sprintf(", one overdue with %v months left", math.Round(d.ExpiresAt.Sub(now).Hours()/24/30))
		}
	}
	want := map[string]string{
		"mesh-root": "1", "issuing-ca": "1", "agent-ca": "1, one overdue with 13 months left",
		"cluster-ca": "2, one overdue with 10 months left", "offline-cluster-ca": "1, one overdue with -1 months left",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
