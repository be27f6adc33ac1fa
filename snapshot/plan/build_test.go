package plan_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/snapshot/plan"
)

// TestBuildGroup checks that a shared namespace belongs to the first group with an app on each cluster.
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
		edit func(*intent.ServiceSpec)
		want *plan.MutualTLS
	}{
		"default":      {func(*intent.ServiceSpec) {}, &plan.MutualTLS{IsRequired: true, Origins: origins}},
		"an open port": {func(s *intent.ServiceSpec) { s.OpenPorts = []int{9090} }, &plan.MutualTLS{IsRequired: true, PlainPorts: []int{9090}, Origins: origins}},
		"no sidecar":   {func(s *intent.ServiceSpec) { s.ServiceMesh = "none" }, nil},
	} {
		store, spec := fleettest.Fleet(t, 2), fleettest.ServiceSpec(0)
		test.edit(spec)
		_, st, _ := store.MustChange(t, fleettest.PutOp(t, service, spec))
		got := plan.Build(st, st.Get(service), st.Get(fleettest.ClusterPath(0)))
		if diff := cmp.Diff(test.want, got.Inbound.MutualTLS, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
