package topology_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
)

// TestReach uses seven clusters. The client runs on all of them, and the service on the first five.
func TestReach(t *testing.T) {
	clusters := []struct{ region, zone, ring string }{
		{"eu", "a", "1"}, {"eu", "a", "2"}, {"eu", "b", "1"}, {"us", "a", ""}, {"", "", ""}, {"eu", "b", "2"}, {"", "", ""},
	}
	const fleet = "01234 01234 01234 01234 01234 01234 01234"
	split := &v1.RouteSpec{Split: []v1.Split{{Weight: 100, Cluster: "edge/c0"}}}
	for _, c := range []struct {
		name     string
		scope    v1.Scope
		locality *v1.Locality
		rule     *v1.RouteSpec
		want     string // for each calling cluster, the indexes of the clusters that serve it
	}{
		{name: "default", want: "0 1 2 3 4 01234 01234"},
		{name: "locality", locality: &v1.Locality{}, want: fleet},
		{name: "split by cluster", rule: split, want: fleet},
		{name: "other rule", rule: &v1.RouteSpec{Timeout: "1s"}, want: "0 1 2 3 4 01234 01234"},
		{name: "cluster", scope: "cluster", want: "0 1 2 3 4 - -"},
		{name: "zone", scope: "zone", want: "01 01 2 3 4 2 -"},
		{name: "region", scope: "region", locality: &v1.Locality{}, rule: split, want: "012 012 012 3 4 012 -"},
		{name: "label", scope: "label:ring", want: "02 1 02 3 4 1 -"},
		{name: "fleet", scope: "fleet", want: fleet},
	} {
		t.Run(c.name, func(t *testing.T) {
			store, in := fleettest.NewMemoryStore(), fleettest.ServicePath(0, 0)
			for i, cluster := range clusters {
				var labels []string
				if cluster.ring != "" {
					labels = []string{"ring", cluster.ring}
				}
				store.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(i), &v1.ClusterSpec{Region: cluster.region, Zone: cluster.zone}, labels...))
			}
			store.MustApply(t, fleettest.GroupOps(t, 0, &intent.GroupSpec{Namespace: "shop", Placements: []intent.Placement{
				{App: "server", Clusters: fleettest.ClusterRefs(0, 1, 2, 3, 4)}, {App: "client", Clusters: fleettest.ClusterRefs(0, 1, 2, 3, 4, 5, 6)},
			}})...)
			spec := fleettest.ServiceSpec(0)
			spec.Scope, spec.TrafficPolicy = c.scope, &v1.TrafficPolicy{Locality: c.locality}
			store.MustApply(t, fleettest.PutOp(t, in, spec), fleettest.PutOp(t, in+"/clients/c", fleettest.ClientSpec()))
			if c.rule != nil {
				store.MustApply(t, fleettest.PutOp(t, in+"/routes/r", c.rule))
			}

			st := store.State()
			visibility := topology.VisibilityOf(st, st.Get(in))
			var got []string
			for i := range clusters {
				caller, servers := fleettest.ClusterPath(i), "-"
				for _, server := range visibility.ServersFor(caller) {
					servers = strings.TrimPrefix(servers, "-") + strings.TrimPrefix(server.Name(), "c")
				}
				got = append(got, servers)
				for j := range clusters {
					server := fleettest.ClusterPath(j)
					if isCaller := slices.Contains(visibility.CallersOf(st.Get(in+"/clients/c"), server), caller); isCaller != visibility.CanReach(caller, server) {
						t.Errorf("c%d is a caller of c%d: %t, which contradicts its servers %s", i, j, isCaller, servers)
					}
				}
			}
			if got := strings.Join(got, " "); got != c.want {
				t.Errorf("the callers reach %s, want %s", got, c.want)
			}
		})
	}
}
