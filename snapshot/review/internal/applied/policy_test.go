package applied

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/seeds"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

func TestClustersOfOneClassHaveTheSamePolicies(t *testing.T) {
	for _, seed := range seeds.New(5) {
		store, _ := traffictest.RandomFleetWithCopies(t, fleettest.SeededDice(seed))
		st := store.State()
		s := NewFinder(st, nil)
		describe := func(configs []resource.Config) (out []string) {
			for _, c := range configs {
				out = append(out, c.Name+resource.MustMarshal(c.Spec))
			}
			return out
		}
		for service := range st.List(intent.KindService, "") {
			for _, cluster := range st.RecordsOf(topology.ServerClusters(st, service)) {
				want := describe(generate.SidecarPolicies(plan.SidecarAccess(st, service, cluster)))
				if d := cmp.Diff(want, describe(s.generatedPolicies(service, cluster, false))); d != "" {
					t.Fatalf("RAPID_SEED=%d: %s on %s (-own +shared):\n%s", seed, service.Path, cluster.Path, d)
				}
			}
		}
	}
}
