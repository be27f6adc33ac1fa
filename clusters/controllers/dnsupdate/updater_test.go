package dnsupdate

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

type leaderStore struct{ *fleettest.MemoryStore }

func (leaderStore) IsLeader() bool { return true }

// TestRecordsWaitForRollout rolls out a new address of an ingress gateway.
func TestRecordsWaitForRollout(t *testing.T) {
	const name = "shop.example.com"
	cluster := func(i int, address string) intent.Op {
		spec := fleettest.ClusterSpec(i)
		spec.DNS = &v1.DNSZone{Provider: "rfc2136", Zone: "example.com"}
		spec.Gateways = []v1.Gateway{{Name: "ingress", Role: "ingress", Addresses: []string{address}}}
		return fleettest.PutOp(t, fleettest.ClusterPath(i), spec)
	}
	store := fleettest.Fleet(t, 2)
	service := *store.State().Get(fleettest.ServicePath(0, 0)).ServiceSpec()
	service.Expose = &v1.Expose{Hosts: []string{"www.example.com", name}}
	store.MustApply(t, cluster(0, "203.0.113.1"), cluster(1, "203.0.113.2"), fleettest.PutOp(t, fleettest.ServicePath(0, 0), &service))

	z := newTestZone(t)
	u := &Updater{config: Config{Store: leaderStore{store}}, zones: []*zone{z}}
	u.publish(store.State(), externalNames(store.State()))
	expect := func(c rules.Command, want string) {
		t.Helper()
		old := store.State()
		if err := store.Run(c); err != nil {
			t.Fatal(err)
		}
		u.publish(store.State(), u.affectedNames(old, store.State()))
		if diff := cmp.Diff([]response.DNSRecord{{Type: "A", Values: []string{want}}}, z.names[name].records); diff != "" {
			t.Errorf("the records after the %s command (-want +got):\n%s", c.Kind, diff)
		}
	}
	plan := &rules.RolloutPlan{Steps: []waves.Step{{Wave: 1, Clusters: []string{"edge/c0"}}}}
	expect(rules.Command{Kind: rules.Transact, Ops: fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 1, 1)), Rollout: plan}, "203.0.113.1")
	promotion := &rules.RolloutControl{Rollout: store.State().ActiveRollouts()[0].Path, Action: waves.Promote}
	expect(rules.Command{Kind: rules.ControlRollout, Control: promotion}, "203.0.113.2")
}
