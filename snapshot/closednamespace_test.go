package snapshot

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	security "istio.io/api/security/v1beta1"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// drawClosureDocument returns a document of one of two groups that share a namespace, or a cluster record.
func drawClosureDocument(rt *rapid.T, kind, group, name string) string {
	one := func(values ...string) string { return rapid.SampledFrom(values).Draw(rt, kind) }
	clusters := func() string {
		return one("clusters: [c0]", "clusters: [c1, c2]", "clusters: [c0, c1, c2, c3]", "selector: {tier: shop}")
	}
	labels := one("app: a", "app: b", "app: a, role: x", "name: a")
	metadata := fmt.Sprintf("name: %s%s, group: %[1]s", group, name)
	switch kind {
	case "Cluster":
		return fleettest.FormatDocument(kind, "name: "+one("c0", "c1", "c2")+", labels: {tier: "+one("shop", "hub")+"}",
			"gateways: [{name: g, role: eastwest, addresses: [192.0.2.1], namespace: "+one("mesh", "mesh", "shop")+"}]",
			"istio: {rootNamespace: "+one("istio-system", "mesh")+"}")
	case "Group":
		return fleettest.FormatDocument(kind, "name: "+group, "namespace: shop, undeclared: "+one("deny", "allow"),
			"placements: [{apps: [a], "+clusters()+"}, {apps: [b], "+clusters()+"}, {apps: [web], clusters: [c4]}]")
	}
	return fleettest.FormatDocument(kind, metadata, "app: "+name+", labels: {"+labels+"}, port: 80, protocol: HTTP, clients: [web]",
		"targetPort: "+one("8080", "9090"), "authorization: "+one("open", "clients", "audit"))
}

// TestClosedNamespaceFollowsEdits edits all that the effects of closing a namespace depend on. Unlike the random fleets, it
// packs these intents into one namespace.
func TestClosedNamespaceFollowsEdits(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		m := fleettest.Clusters(t, 5)
		cache := newBuiltCache(m)
		write := func(kind, group, name string) {
			ops := fleettest.ParseWrites(t, drawClosureDocument(rt, kind, group, name))[0]
			if kind == "Service" && rapid.IntRange(0, 4).Draw(rt, "deletion") == 4 {
				ops = []intent.Op{fleettest.RemoveOp(ops[0].Path)}
			}
			if m.Apply(ops...) == nil {
				cache.buildAll(m.State())
				checkClosure(rt, m, cache)
			}
		}
		for _, kind := range []string{"Group", "Service"} {
			write(kind, "g", "a")
			write(kind, "h", "b")
		}
		for range 12 {
			one := func(values ...string) string { return rapid.SampledFrom(values).Draw(rt, "document") }
			write(one("Service", "Group", "Cluster"), one("g", "h"), one("a", "b"))
		}
	})
}

// checkClosure checks that each cluster has the closing policies and the problems that its intents call for, and no policy that allows all calls.
func checkClosure(rt *rapid.T, m *fleettest.MemoryStore, cache *Cache) {
	st := m.State()
	for cluster := range st.List(intent.KindCluster, "") {
		want, got := map[intent.Path]bool{}, map[intent.Path]bool{} // the groups that close, and the services that are shut off
		for _, group := range plan.ClosingGroups(st, "shop", cluster) {
			want[group.Path] = true
		}
		for service := range topology.ServicesInNamespace(st, "shop") {
			if plan.IsShutOff(st, service, cluster) {
				want[service.Path] = true
			}
		}

		snap := cache.Snapshot(cluster.Path)
		for _, problem := range snap.Problems("") {
			if problem.Name == warning.OpenServiceClosed {
				got[problem.Intent] = true
			}
		}
		for o := range snap.Resources(resource.AuthorizationPolicy).All() {
			if isClosingPolicy(o) {
				got[o.Origins[0]] = true
			}
			if slices.ContainsFunc(specOf[*security.AuthorizationPolicy](o).Rules, func(r *security.Rule) bool { return proto.Size(r) == 0 }) {
				rt.Fatalf("on %s, the policy %s matches all calls", cluster.Path, o.Name)
			}
		}
		if difference := cmp.Diff(want, got); difference != "" {
			rt.Fatalf("on %s (-want +cached):\n%s", cluster.Path, difference)
		}
	}
}

// TestClosingOrder checks the first step of the pushes that enforce a service and close its namespace, hand the namespace to another group, and open both.
func TestClosingOrder(t *testing.T) {
	m := fleettest.Clusters(t, 1)
	policies := func(x, y string) *ResourceSet {
		const spec = "namespace: shop, placements: [{apps: [news], clusters: [c0]}], undeclared: "
		authorization := "clients"
		if x == y {
			authorization = "open"
		}
		m.MustApply(t, slices.Concat(fleettest.ParseWrites(t, fleettest.FormatDocument("Group", "name: x1", spec+x)+
			fleettest.FormatDocument("Group", "name: y1", spec+y)+
			fleettest.FormatDocument("Service", "name: news, group: x1", "labels: {app: news}, port: 80, protocol: HTTP, authorization: "+authorization))...)...)
		return newBuiltCache(m).Snapshot(fleettest.ClusterPath(0)).Resources(resource.AuthorizationPolicy)
	}
	before := policies("allow", "allow")
	for _, step := range []struct{ x, y, want string }{{"deny", "allow", "news"}, {"allow", "deny", "news y1"}, {"allow", "allow", "news"}} {
		after := policies(step.x, step.y)
		var owners []string
		for o := range after.RetainFrom(before).All() {
			owners = append(owners, o.Origins[0].Name())
		}
		if got := strings.Join(owners, " "); got != step.want {
			t.Errorf("%+v: the first step has the policies of %q", step, got)
		}
		before = after
	}
}
