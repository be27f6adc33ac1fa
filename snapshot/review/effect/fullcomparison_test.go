package effect

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/sorted"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// fullComparison returns a comparison of all calls from all clusters.
func fullComparison(e fleettest.Edit) *comparison {
	c := newComparison(clusterclass.NewFleet(nil, e.Old, e.New), nil, nil)
	c.changes = e.Changes
	c.fleet.HasSameKeys = false
	c.fleet.ChangedRecords = changedRecordsOf(e.Changes)
	for _, st := range c.fleet.States {
		for _, kind := range plan.UnitKinds {
			for unit := range st.List(kind, "") {
				c.units = append(c.units, unit.Path)
			}
		}
	}
	c.units = sorted.Unique(c.units)
	c.chooseAll()
	return c
}

func TestGuardFindsWhatFullComparisonFinds(t *testing.T) {
	found := 0
	for e := range fleettest.RandomEdits(t, 80) {
		if slices.ContainsFunc(e.Changes, addsOrQuarantinesCluster) {
			continue
		}
		full := fullComparison(e)
		traffictest.Must(full.callChanges(t.Context()))
		want := full.lostCalls(nil, func(intent.Path) bool { return true })

		got := traffictest.Must(LostCalls(t.Context(), diff.New(e.Old, e.New, e.Changes), nil))
		want = withoutRevocations(e, want, got)
		if d := cmp.Diff(want, got, cmp.AllowUnexported(LostCall{}), cmpopts.EquateEmpty()); d != "" {
			t.Fatalf("%s (-full +guard):\n%s", e.Name, d)
		}
		found += len(want)
	}
	if found == 0 {
		t.Error("no write lost a call")
	}
}

// withoutRevocations removes from all the revocations that are not in reported. The guard may omit them.
func withoutRevocations(e fleettest.Edit, all, reported []LostCall) (rest []LostCall) {
	for _, lost := range all {
		lost.Clusters = slices.DeleteFunc(slices.Clone(lost.Clusters), func(cluster intent.Path) bool {
			isReported := slices.ContainsFunc(reported, func(r LostCall) bool {
				return r.Declaration == lost.Declaration && r.Outcome == lost.Outcome && slices.Contains(r.Clusters, cluster)
			})
			return !isReported && isRevocation(e, lost, cluster)
		})
		if len(lost.Clusters) > 0 {
			rest = append(rest, lost)
		}
	}
	return rest
}

// isRevocation reports whether a policy refuses a call from cluster because of a change to another client of the same pods. That
// client is either edited, or runs on a changed cluster and has admitted the caller by its trust domain or its address.
func isRevocation(e fleettest.Edit, lost LostCall, cluster intent.Path) bool {
	service := e.Old.Get(lost.Declaration.Service())
	if service == nil || !strings.HasSuffix(lost.Outcome, traffic.AllowsNothing) {
		return false
	}
	services := append(slices.Collect(topology.ServicesWithCommonPods(e.Old, service)), service)
	return slices.ContainsFunc(e.Changes, func(c state.Change) bool {
		switch c.Path.Kind() {
		case intent.KindClient, intent.KindClientRule:
			return slices.Contains(services, e.Old.Get(c.Path.Service()))
		case intent.KindCluster:
			admittedCaller := func(client *intent.Object) bool {
				return len(client.ClientSpec().CIDRs) > 0 || c.Old.ClusterSpec().TrustDomain == e.Old.Get(cluster).ClusterSpec().TrustDomain
			}
			return c.Path != cluster && slices.ContainsFunc(services, func(o *intent.Object) bool {
				return slices.ContainsFunc(topology.ClientsOn(e.Old, o.Path, c.Old), admittedCaller)
			})
		}
		return false
	})
}

// addsOrQuarantinesCluster reports whether c is a change that never waits for a confirmation.
func addsOrQuarantinesCluster(c state.Change) bool {
	isQuarantine := c.ChangesShutOut() && c.New.IsQuarantined()
	return c.Path.Kind() == intent.KindCluster && (c.Old == nil || isQuarantine)
}

func TestPlanFindsWhatFullComparisonFinds(t *testing.T) {
	for e := range fleettest.RandomEdits(t, 60) {
		checkPlan(t, e)
	}
}

// TestPlanOfRecords covers the shortcuts for writes of a few cluster records, in fleets with scopes and trust domains.
func TestPlanOfRecords(t *testing.T) {
	for e := range fleettest.RandomCampusEdits(t, 8) {
		checkPlan(t, e)
	}
	for e := range fleettest.RandomRecordEdits(t, 15) {
		checkPlan(t, e)
	}
}

// checkPlan checks that the plan of e has the same effects as a full comparison.
func checkPlan(t *testing.T, e fleettest.Edit) {
	t.Helper()
	effects := func(c *comparison) any {
		var p response.Preview
		return expandEffects(traffictest.Must(&p, c.addTo(t.Context(), &p)))
	}
	got := effects(newComparison(clusterclass.NewFleet(nil, e.Old, e.New), e.Changes, nil))
	if d := cmp.Diff(effects(fullComparison(e)), got, cmpopts.EquateEmpty()); d != "" {
		t.Fatalf("%s (-full +plan):\n%s", e.Name, d)
	}
}

// A client with CIDRs is admitted by its addresses while it runs nowhere, even by servers that it could never reach.
func TestPlanOfClientsOnlyCluster(t *testing.T) {
	m := fleettest.Clusters(t, 2)
	group := fleettest.GroupSpec("shop", 0, 1)
	group.Placements[1] = intent.Placement{App: "client", Selector: &v1.Selector{MatchLabels: map[string]string{"has": "client"}}}
	client := fleettest.ClientSpec()
	client.CIDRs = []string{"10.1.0.0/16"}
	client.Plaintext = true
	m.MustApply(t, fleettest.GroupOps(t, 0, group)...)
	m.MustApply(t, traffictest.ServiceOp(t, func(s *v1.ServiceSpec) { s.Scope = "cluster" }), fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/c", client))

	for _, label := range []string{"client", "nothing"} {
		op := fleettest.PutOp(t, fleettest.ClusterPath(1), fleettest.ClusterSpec(1))
		op.Object.Metadata.Labels = map[string]string{"has": label}
		old, next, changes := m.MustChange(t, op)
		checkPlan(t, fleettest.Edit{Name: label, Old: old, New: next, Changes: changes})
	}
}
