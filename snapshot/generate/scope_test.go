package generate_test

import (
	"slices"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// checkScopes checks, for every data plane, that a cluster has only endpoints that are within the service's
// scope, and that it exposes a service to other clusters only if one of those clusters may call this cluster's
// instance.
func (f *generatedFleet) checkScopes(t testing.TB, cluster *intent.Object) {
	t.Helper()
	for _, path := range plan.ClusterUnits(f.state, cluster.Path) {
		in := f.state.Get(path)
		s := plan.Build(f.state, in, cluster).Service
		if s == nil {
			continue
		}
		endpoints := slices.Clone(s.Endpoints)
		for _, instance := range s.Instances {
			endpoints = append(endpoints, instance.Entries[0].Endpoints...)
		}
		for _, e := range endpoints {
			if !topology.VisibilityOf(f.state, in).CanReach(cluster.Path, e.Cluster) {
				t.Errorf("%s leads from %s to %s, which is out of scope", path, cluster.Path, e.Cluster)
			}
		}
		if s.EastWestGateway != nil && !hasRemoteCaller(f.state, in, cluster.Path) {
			t.Errorf("%s exposes %s, which no other cluster may call there", cluster.Path, path)
		}
	}
}

// hasRemoteCaller reports whether the service's instance on server is within the scope of a client or an
// ingress gateway in another cluster.
func hasRemoteCaller(st *state.State, service *intent.Object, server intent.Path) bool {
	var callers []intent.Path
	for _, in := range topology.IntentsOfService(st, service) {
		if in.ServiceSpec().IsExposed() {
			callers = append(callers, topology.ServerClusters(st, in)...)
		}
		for client := range st.List(intent.KindClient, in.Path) {
			callers = append(callers, topology.ClientClusters(st, client)...)
		}
	}
	return slices.ContainsFunc(callers, func(c intent.Path) bool { return c != server && topology.VisibilityOf(st, service).CanReach(c, server) })
}

// TestShopsAreAlike checks that a shop's objects don't depend on its gateway, its region, or the other shops.
func TestShopsAreAlike(t *testing.T) {
	var want string
	for _, chain := range []fleettest.Chain{{Shops: 1}, {Shops: 3}, {Shops: 4, HasGateways: true}} {
		st := fleettest.Shops(t, chain).State()
		got, problems := clusterGolden(t, st, st.Get(fleettest.ShopPath(chain.Shops-1)))
		if want == "" {
			want = got
		}
		if got != want || problems != "" || allWarnings(st) != "" {
			t.Errorf("in %+v a shop has %d bytes of objects, want the same %d as alone. The problems and warnings are:\n%s%s", chain, len(got), len(want), problems, allWarnings(st))
		}
	}
}
