package generate_test

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/snapshot/internal/naming"

	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/internal/ambient"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// labelOf returns a label of a generated object, or "".
func (f *generatedFleet) labelOf(cluster intent.Path, kind, namespace, name, label string) string {
	for _, r := range f.objects[cluster] {
		if r.Type.Kind == kind && r.Namespace == namespace && r.Name == name {
			return r.Labels[label]
		}
	}
	return ""
}

func TestLeftOutServiceHasNoWaypoint(t *testing.T) {
	m := fleettest.Clusters(t, 1)
	for i, label := range []string{"first", "second"} {
		group, service := fleettest.GroupSpec("shop", 0, 0), fleettest.ServiceSpec(i)
		group.DataPlane = v1.Ambient
		group.Placements[0] = intent.Placement{App: "server", Selector: &v1.Selector{MatchLabels: map[string]string{label: "true"}}}
		service.ServiceName, service.GlobalName = "shared", label+".example"
		ops := fleettest.ServiceOps(t, i, 0)
		ops[0] = fleettest.PutOp(t, fleettest.ServicePath(i, 0), service)
		m.MustApply(t, append(fleettest.GroupOps(t, i, group), ops...)...)
	}
	m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(0), fleettest.ClusterSpec(0), "first", "true", "second", "true"))

	st := m.State()
	service, cluster := st.Get(fleettest.ServicePath(1, 0)), st.Get(fleettest.ClusterPath(0))
	if plan.WaypointOf(st, service, cluster) == "" || !topology.IsLeftOut(st, service, topology.ServicePart, cluster.Path) {
		t.Fatal("the second service must need a waypoint and be left out")
	}
	checkFleet(t, st)
}

// TestWaypointRoutesFitRelease checks that a waypoint receives an HTTPRoute only if the cluster's release is known
// to support the route's fields.
func TestWaypointRoutesFitRelease(t *testing.T) {
	for _, test := range []struct {
		version string
		status  int
		want    bool
	}{{"", 302, true}, {"", 307, false}, {"1.29.6", 307, false}, {"1.30.0", 307, true}} {
		m := fleettest.NewMemoryStore()
		record, group, service := fleettest.ClusterSpec(0), fleettest.GroupSpec("shop", 0, 0), fleettest.ServiceSpec(0)
		record.Istio, group.DataPlane, service.Ports[0].TargetPort = &v1.IstioInstall{Version: test.version}, v1.Ambient, 8080
		path := fleettest.ServicePath(0, 0)
		m.MustApply(t, append(fleettest.GroupOps(t, 0, group), fleettest.PutOp(t, fleettest.ClusterPath(0), record), fleettest.PutOp(t, path, service),
			fleettest.PutOp(t, path+"/routes/r", &v1.RouteSpec{Timeout: "1s", Match: []v1.Match{{Methods: []string{"GET"}}}}),
			fleettest.PutOp(t, path+"/routes/moved", &v1.RouteSpec{Redirect: &v1.Redirect{Scheme: "https", Status: test.status}}))...)

		st := m.State()
		configs := diff.Generate(st, st.Get(path), st.Get(fleettest.ClusterPath(0))).Configs
		isHTTPRoute := func(c resource.Config) bool { return c.Type.ID == resource.HTTPRoute }
		if got := slices.ContainsFunc(configs, isHTTPRoute); got != test.want {
			t.Errorf("version %q, status %d: has HTTPRoutes: %v, want %v", test.version, test.status, got, test.want)
		}
	}
}

// checkAmbient checks that every policy is attached to a component that enforces it, and that a waypoint exists
// if and only if it is used.
func (f *generatedFleet) checkAmbient(t testing.TB, cluster *intent.Object) {
	t.Helper()
	used, existing := map[string]bool{}, map[string]bool{}
	for r := range specsOf[any](f, cluster.Path) {
		if name := r.Labels[ambient.UseWaypointLabel]; name != "" && name != ambient.NoWaypoint {
			used[r.Namespace+"/"+name] = true
		}
		if r.Type.ID == resource.KubernetesGateway && r.Origins[0].Kind() == intent.KindGroup {
			existing[r.Namespace+"/"+r.Name] = true
		}
		for _, target := range ambient.Targets(r.Spec) {
			if !strings.HasPrefix(f.labelOf(cluster.Path, target.Kind, r.Namespace, target.Name, ambient.UseWaypointLabel), v1.GeneratedPrefix) {
				t.Errorf("%s on %s: its target %s has no waypoint", nameOf(r), cluster.Path, target)
			}
		}
	}
	if !maps.Equal(used, existing) {
		t.Errorf("%s uses the waypoints %v, and has %v", cluster.Path, used, existing)
	}
	for in := range f.state.List(intent.KindService, "") {
		if slices.Contains(topology.ServerClusters(f.state, in), cluster.Path) && plan.ServedPlane(f.state, in, cluster) == v1.Ambient {
			checkZtunnelPolicies(t, f.state, in, cluster)
		}
	}
}

func checkZtunnelPolicies(t testing.TB, st *state.State, service, cluster *intent.Object) {
	t.Helper()
	configs, _ := generate.Configs(plan.Build(st, service, cluster))
	isClosed := st.Namespace(service.Path) == cluster.ClusterSpec().RootNamespace() // this case is reported as a problem
	for _, c := range configs {
		if p, ok := c.Spec.(*security.AuthorizationPolicy); ok && p.Selector != nil && !isGatewayPolicy(p, cluster) {
			isClosed = isClosed || p.Action == security.AuthorizationPolicy_ALLOW
			if want := naming.Object(service.Path, naming.Role(strings.ToLower(p.Action.String()))); c.Name != want {
				t.Errorf("%s on %s: ztunnel needs the constant name %s", nameOf(&c), cluster.Path, want)
			}
			if !ambient.IsL4(p) {
				t.Errorf("%s on %s: ztunnel can't enforce %s", nameOf(&c), cluster.Path, p)
			}
		}
	}
	if intent.RestrictsCallers(service) && !isClosed {
		t.Errorf("%s on %s: ztunnel lets everybody in", service.Path, cluster.Path)
	}
}

// isGatewayPolicy reports whether a policy selects an ingress gateway. Gateways are Envoy proxies in every data
// plane mode.
func isGatewayPolicy(p *security.AuthorizationPolicy, cluster *intent.Object) bool {
	return slices.ContainsFunc(cluster.ClusterSpec().GatewaysOf(v1.Ingress), func(g *v1.Gateway) bool { return maps.Equal(g.Selector, p.Selector.MatchLabels) })
}

// TestGoldenCasesInAmbientMode checks the general invariants, including Istio's validation, for every golden
// case in the ambient and mixed data plane modes.
func TestGoldenCasesInAmbientMode(t *testing.T) {
	cases := testfile.Glob(t, "testdata/*/in.yaml")
	for _, in := range cases {
		for _, plane := range []v1.DataPlane{v1.Ambient, v1.Mixed} {
			t.Run(filepath.Base(filepath.Dir(in))+"/"+string(plane), func(t *testing.T) {
				st := fleettest.ReadFleet(t, in)
				var ops []intent.Op
				for o := range st.List(intent.KindCluster, "") {
					spec := *o.ClusterSpec()
					spec.DataPlane, spec.MeshCA = plane, v1.CAFromCluster
					ops = append(ops, intent.Op{Method: intent.Put, Path: o.Path, Object: &intent.Object{Metadata: o.Metadata, Spec: &spec}})
				}
				checkFleet(t, fleettest.MustTransact(t, st, fleettest.Epoch, ops...))
			})
		}
	}
}

// TestSidecarPoliciesCloseZtunnel covers pods that should have sidecars in a cluster that also runs ztunnel. If
// the pods end up in ambient mode by mistake, ztunnel must not allow a client that has denied paths, because
// ztunnel can't inspect paths.
func TestSidecarPoliciesCloseZtunnel(t *testing.T) {
	m, group, service := fleettest.NewMemoryStore(), fleettest.GroupSpec("shop", 0, 0), fleettest.ServicePath(0, 0)
	group.DataPlane = v1.Sidecar
	deny := fleettest.ClientRuleSpec("DELETE")
	deny.Action = v1.Deny
	m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(0), &v1.ClusterSpec{DataPlane: v1.Mixed}))
	m.MustApply(t, fleettest.GroupOps(t, 0, group)...)
	m.MustApply(t, fleettest.PutOp(t, service, fleettest.ServiceSpec(0)), fleettest.PutOp(t, service+"/clients/c", fleettest.ClientSpec()))
	admitsAnybody := func() bool {
		configs, _ := generate.Configs(plan.Build(m.State(), m.State().Get(service), m.State().Get(fleettest.ClusterPath(0))))
		return slices.ContainsFunc(configs, func(c resource.Config) bool {
			p, ok := c.Spec.(*security.AuthorizationPolicy)
			return ok && p.Action == security.AuthorizationPolicy_ALLOW && ambient.IsL4(p)
		})
	}
	if !admitsAnybody() {
		t.Error("ztunnel refuses a client that may make all calls")
	}
	m.MustApply(t, fleettest.PutOp(t, service+"/clients/c/rules/deny", deny))
	if admitsAnybody() {
		t.Error("ztunnel admits a client with a denied method")
	}
}
