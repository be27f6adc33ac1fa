package lint

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/api/warning"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/review/admission"
)

// validateWrite applies operations that the store accepts, and validates their changes.
func validateWrite(t testing.TB, m *fleettest.MemoryStore, canRead func(intent.Path) bool, ops ...intent.Op) ([]string, error) {
	t.Helper()
	d := diff.New(m.MustChange(t, ops...))
	if err := admission.Validate(t.Context(), d, canRead); err != nil {
		return nil, err
	}
	warnings, err := WriteWarnings(t.Context(), d, canRead)
	return warning.Strings(warnings), err
}

// TestOlderReleaseWarnings checks that a cluster record may specify an Istio release that does not support
// fields that the cluster's objects already use. The write's response and the cluster's problems must list the
// fields that have no effect.
func TestOlderReleaseWarnings(t *testing.T) {
	m := fleettest.Clusters(t, 2)
	m.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, 0))...)
	raw := fleettest.IstioResourceSpec("r", 0, 1)
	raw.Resource.Kind, raw.Resource.Spec = "DestinationRule", json.RawMessage(`{"host":"a.example.com","trafficPolicy":{"loadBalancer":{"backendUtilization":{}}}}`)
	m.MustApply(t, fleettest.PutOp(t, fleettest.IstioResourcePath(0, 0), raw))
	cluster := fleettest.ClusterSpec(0)
	cluster.Istio = &v1.IstioInstall{Version: "1.30.4"}
	warnings, err := validateWrite(t, m, nil, fleettest.PutOp(t, fleettest.ClusterPath(0), cluster))
	if err != nil {
		t.Fatal(err)
	}
	const want = "DestinationRule.trafficPolicy.loadBalancer.backendUtilization requires Istio 1.32 or later, but the cluster runs 1.30.4"
	if !strings.Contains(strings.Join(warnings, "\n"), want) {
		t.Errorf("warnings are %q, want one with %s", warnings, want)
	}
	for i, wanted := range []bool{true, false} {
		resources, problems := generate.Configs(plan.Build(m.State(), m.State().Get(fleettest.IstioResourcePath(0, 0)), m.State().Get(fleettest.ClusterPath(i))))
		if len(resources) != 1 || wanted != (len(problems) == 1 && strings.Contains(problems[0].Message, want)) {
			t.Errorf("cluster %d gets %d objects with the problems %v", i, len(resources), problems)
		}
	}
}

// TestWriteWarnings checks that each warning appears once in the response to a write, lists its clusters, and
// does not name an intent that the writer may not read.
func TestWriteWarnings(t *testing.T) {
	reviews, metrics := intent.Path("/v2/projects/shop/groups/prod/services/reviews"), intent.Path("/v2/projects/ops/groups/prod/services/metrics")
	problems := []plan.Problem{
		plan.NewProblem(warning.PodPortShared, reviews, "this cluster has no region"),
		plan.NewProblem(warning.PodPortShared, reviews, "%s has the same pods", metrics),
		plan.NewProblem(warning.PodPortShared, metrics, "%s has the same pods", reviews),
	}
	for name, test := range map[string]struct {
		canRead func(intent.Path) bool
		want    []warning.Warning
	}{
		"an admin": {nil, []warning.Warning{
			{Name: warning.PodPortShared, Object: "service/ops/prod/metrics", Subject: "service ops/prod/metrics on a, b", Message: "service shop/prod/reviews has the same pods"},
			{Name: warning.PodPortShared, Object: "service/shop/prod/reviews", Subject: "service reviews on a, b", Message: "service ops/prod/metrics has the same pods"},
			{Name: warning.PodPortShared, Object: "service/shop/prod/reviews", Subject: "service reviews on a, b", Message: "this cluster has no region"},
		}},
		"a tenant": {func(p intent.Path) bool { return strings.HasPrefix(string(p), "/v2/projects/shop/") }, []warning.Warning{
			{Name: warning.PodPortShared, Object: "service/shop/prod/reviews", Subject: "service reviews on a, b", Message: "an intent that you may not read has the same pods"},
			{Name: warning.PodPortShared, Object: "service/shop/prod/reviews", Subject: "service reviews on a, b", Message: "this cluster has no region"},
		}},
	} {
		w := newWriteWarnings(state.New(), []intent.Path{reviews, reviews + "/clients/web"}, test.canRead)
		w.add(problems, intent.ClusterPath("edge", "b"))
		w.add(problems, intent.ClusterPath("edge", "a"))
		if diff := cmp.Diff(test.want, w.list()); diff != "" {
			t.Errorf("warnings for %s (-want +got):\n%s", name, diff)
		}
	}
}

// TestWriteWarningsOfNamesakes checks that a warning names the project if the writer could confuse two projects' intents.
func TestWriteWarningsOfNamesakes(t *testing.T) {
	m := fleettest.Clusters(t, 1)
	for _, project := range []string{"cafe", "shop"} {
		group := intent.GroupPath(project, "prod")
		m.MustApply(t, fleettest.PutOp(t, group, fleettest.GroupSpec(project, 0, 0)), fleettest.PutOp(t, group+"/services/stock", fleettest.ServiceSpec(0)))
	}
	const stock intent.Path = "/v2/projects/shop/groups/prod/services/stock"
	for want, canRead := range map[string]func(intent.Path) bool{
		"service shop/prod/stock: mind the gap": nil,
		"service stock: mind the gap":           func(p intent.Path) bool { return p.Project() == stock.Project() },
	} {
		w := newWriteWarnings(m.State(), []intent.Path{stock}, canRead)
		w.add([]plan.Problem{plan.NewProblem(warning.PodPortShared, stock, "mind the gap")})
		if diff := cmp.Diff([]string{want}, warning.Strings(w.list())); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	}
}

// shopDocuments returns two shops that run a catalog and its callers, with additional fields for the Group and the
// Service.
func shopDocuments(group, service string) string {
	return `
- {apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: a}, spec: {network: a, gateways: [{name: gw, role: eastwest, addresses: [192.0.2.1]}]}}
- {apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: b}, spec: {network: b, gateways: [{name: gw, role: eastwest, addresses: [192.0.2.2]}]}}
- apiVersion: meshwright.io/v1
  kind: Group
  metadata: {name: default}
  spec: {namespace: default, apps: {catalog: {labels: {app: catalog}}}, placements: [{apps: [catalog, till, scraper], clusters: [a, b]}], ` + group + `}
- {apiVersion: meshwright.io/v1, kind: Service, metadata: {name: catalog}, spec: {port: 80, targetPort: 80, ` + service + `}}`
}

// warningsOfEdit applies the documents before and then after, and returns the warnings of the second write.
func warningsOfEdit(t *testing.T, before, after string) []string {
	t.Helper()
	m := fleettest.NewMemoryStore()
	m.MustApply(t, fleettest.ParseWrites(t, before)[0]...)
	ops := fleettest.ParseWrites(t, after)[0]
	warnings, err := validateWrite(t, m, nil, append(ops, m.State().DeleteOmittedEntries(ops)...)...)
	if err != nil {
		t.Fatal(err)
	}
	return warnings
}
