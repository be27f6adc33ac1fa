package plan_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// TestBuildGroup checks that, in each cluster, a shared namespace is owned by the first group that has an app
// there.
func TestBuildGroup(t *testing.T) {
	store := fleettest.Fleet(t, 3)
	store.MustApply(t, fleettest.GroupOps(t, 1, fleettest.GroupSpec("shop", 1, 2))...)
	st := store.State()
	for _, test := range []struct {
		group, cluster int
		isOwner        bool
	}{{0, 0, true}, {0, 1, true}, {1, 1, false}, {1, 2, true}} {
		got := plan.Build(st, st.Get(fleettest.GroupPath(test.group)), st.Get(fleettest.ClusterPath(test.cluster)))
		if diff := cmp.Diff(&plan.Group{Namespace: "shop", OwnsNamespace: test.isOwner}, got.Group); diff != "" {
			t.Errorf("group %d on cluster %d (-want +got):\n%s", test.group, test.cluster, diff)
		}
	}
}

// TestBuildMutualTLS checks the mutual TLS settings on the cluster that runs a service.
func TestBuildMutualTLS(t *testing.T) {
	service := fleettest.ServicePath(0, 0)
	origins := []intent.Path{service}
	for name, test := range map[string]struct {
		edit func(*v1.ServiceSpec)
		want *plan.MutualTLS
	}{
		"default":      {func(*v1.ServiceSpec) {}, &plan.MutualTLS{IsRequired: true, Origins: origins}},
		"an open port": {func(s *v1.ServiceSpec) { s.OpenPorts = []int{9090} }, &plan.MutualTLS{IsRequired: true, PlainPorts: []int{9090}, Origins: origins}},
		"no sidecar":   {func(s *v1.ServiceSpec) { s.Mesh = v1.MeshNone }, nil},
	} {
		store, spec := fleettest.Fleet(t, 2), fleettest.ServiceSpec(0)
		test.edit(spec)
		_, st, _ := store.MustChange(t, fleettest.PutOp(t, service, spec))
		got := plan.Build(st, st.Get(service), st.Get(fleettest.ClusterPath(0)))
		if diff := cmp.Diff(test.want, got.ServerConfig.MutualTLS, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// TestIngressOfSharedService checks that an ingress routes to other clusters only if the service has the
// required ServiceEntries, which depends on all of the service's intents. With tlsMode SIMPLE, all ports must
// be TLS ports.
func TestIngressOfSharedService(t *testing.T) {
	type result struct {
		Host    string
		Entries int
	}
	for protocol, want := range map[v1.Protocol]result{"TCP": {"svc0.shop.svc.cluster.local", 0}, "TLS": {"svc0.shop.ingress.meshwright", 1}} {
		store := fleettest.NewMemoryStore()
		for i := range 2 {
			cluster := fleettest.ClusterSpec(i)
			cluster.Gateways = append(cluster.Gateways, v1.Gateway{Name: "ingressgateway", Role: v1.Ingress})
			store.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(i), cluster))
		}
		group := fleettest.GroupSpec("shop", 0, 1)
		group.Placements[0].Clusters = fleettest.ClusterRefs(0, 1)
		store.MustApply(t, fleettest.GroupOps(t, 0, group)...)

		exposed, other := fleettest.ServiceSpec(0), fleettest.ServiceSpec(0)
		exposed.Ports[0].TargetPort, exposed.Expose, exposed.Scope = 8080, &v1.Expose{Hosts: []string{"shop.example.com"}}, v1.ScopeFleet
		exposed.Ports[0].Protocol, exposed.TLSMode = "TLS", v1.TLSSimple
		other.Ports[0].Port, other.Ports[0].TargetPort, other.Ports[0].Protocol, other.TLSMode = 9090, 9090, protocol, exposed.TLSMode
		_, st, _ := store.MustChange(t, fleettest.PutOp(t, fleettest.ServicePath(0, 0), exposed), fleettest.PutOp(t, fleettest.ServicePath(0, 1), other))

		unit := plan.Build(st, st.Get(fleettest.ServicePath(0, 0)), st.Get(fleettest.ClusterPath(0)))
		got := result{unit.ServerConfig.Ingress.Listeners[0].Destinations[0].Host, len(unit.Service.IngressEntries)}
		if got != want {
			t.Errorf("%s: got %+v, want %+v", protocol, got, want)
		}
	}
}

// TestMirrorToLeftOutService checks that nothing is mirrored to a service on a cluster where another
// service has claimed its name, and that the rule still works on the other clusters.
func TestMirrorToLeftOutService(t *testing.T) {
	store, group := fleettest.Fleet(t, 3), fleettest.GroupSpec("shop", 2, 2)
	for i := range group.Placements {
		group.Placements[i].Clusters = nil
		group.Placements[i].Selector = &v1.Selector{MatchLabels: map[string]string{"index": "2"}}
	}
	service, target, spec := fleettest.ServicePath(1, 1), fleettest.ServicePath(1, 2), fleettest.ServiceSpec(2)
	spec.ServiceName, spec.GlobalName = "svc0", "copy.example.com"
	rule := service + "/routes/copy"
	store.MustApply(t, fleettest.GroupOps(t, 1, group)...)
	store.MustApply(t, fleettest.ServiceOps(t, 1, 1)...)
	store.MustApply(t, fleettest.PutOp(t, target, spec), fleettest.PutOp(t, target+"/clients/c", fleettest.ClientSpec()),
		fleettest.PutOp(t, rule, &v1.RouteSpec{Mirror: &v1.Mirror{Service: target.Name()}}))
	_, st, _ := store.MustChange(t, fleettest.PutOp(t, fleettest.ClusterPath(0), fleettest.ClusterSpec(0), "index", "2"))

	for cluster, want := range map[int][]string{
		0: {"mirror: calls are not mirrored, because service in2 is omitted on this cluster due to a conflict: see that service's status"},
		2: nil,
	} {
		var got []string
		for _, problem := range plan.Build(st, st.Get(service), st.Get(fleettest.ClusterPath(cluster))).Problems {
			got = append(got, problem.Message)
		}
		// A plan repeats a problem for each route, and package generate removes the duplicates.
		if diff := cmp.Diff(want, slices.Compact(got)); diff != "" {
			t.Errorf("problems on cluster %d (-want +got):\n%s", cluster, diff)
		}
	}
}
