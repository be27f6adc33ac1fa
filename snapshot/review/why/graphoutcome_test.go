package why

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
)

// withFaults returns a query context in which all calls from a cluster fail if faultOf returns a fault for it.
func withFaults(st *state.State, faultOf func(intent.Path) string) QueryContext {
	in := callQueryOf(st, nil)
	in.Examine = func(leg Leg, d *response.Destination) []string {
		if faultOf(leg.From) != "" {
			d.Hops[0].Outcome = refused(response.CauseNoSidecar, "", "", "broken")
		}
		return nil
	}
	in.FactKeys = func(_ *intent.Object, clusters ...intent.Path) map[intent.Path]string {
		keys := map[intent.Path]string{}
		for _, cluster := range clusters {
			keys[cluster] = faultOf(cluster)
		}
		return keys
	}
	return in
}

// TestOutcomesInLargeFleet checks that a fault is not hidden among equivalent shops, and that shops that exceed
// the limit are not reported as working.
func TestOutcomesInLargeFleet(t *testing.T) {
	st, service := fleettest.Shops(t, fleettest.Chain{Shops: 1000, HasGateways: true}).State(), fleettest.ChainService("central-0")
	last := fleettest.ShopPath(999)
	describe := func(own intent.Path, faultOf func(intent.Path) string) map[string]int {
		g := traffictest.Must(traffic.NewGraph(t.Context(), st, traffic.Query{}))
		if err := AddOutcomes(t.Context(), withFaults(st, faultOf), g, own); err != nil {
			t.Fatal(err)
		}
		counts := map[string]int{}
		i := slices.IndexFunc(g.Calls, func(c response.Call) bool {
			return c.Intent == service && c.From == string(service.Group())+"/apps/local-0"
		})
		for _, way := range g.Calls[i].Ways {
			for _, o := range way.Outcomes {
				clusters, key := response.ExpandClusters(o.Clusters, g.ClusterGroups), fmt.Sprint(o.Verdict, " ", o.Cause)
				if counts[key] += len(clusters); slices.Contains(clusters, last.ClusterName()) {
					counts["the last shop is "+key] = 1
				}
			}
		}
		return counts
	}

	onlyLast := func(cluster intent.Path) string { return map[intent.Path]string{last: "fault"}[cluster] }
	if diff := cmp.Diff(map[string]int{"allowed Client": 999, "refused NoSidecar": 1, "the last shop is refused NoSidecar": 1}, describe("", onlyLast)); diff != "" {
		t.Errorf("one fault (-want +got):\n%s", diff)
	}
	callers := traffictest.Must(ListCallers(t.Context(), withFaults(st, onlyLast), Question{Service: service}))
	if !slices.ContainsFunc(callers.Callers, func(c response.CallerAccess) bool {
		return c.Cause == response.CauseNoSidecar && slices.Equal(c.Clusters, []string{last.ClusterName()})
	}) {
		t.Errorf("the callers lack the fault: %+v", callers.Callers)
	}

	everywhere := func(cluster intent.Path) string { return string(cluster) }
	for own, want := range map[intent.Path]string{"": "unknown TooManyClusters", last: "refused NoSidecar"} {
		got := describe(own, everywhere)
		if got["the last shop is "+want] != 1 || got["unknown TooManyClusters"] == 0 || got["unknown TooManyClusters"]+got["refused NoSidecar"] != 1000 {
			t.Errorf("with a different fault in each shop, the graph for %q has the outcomes %v", own, got)
		}
	}
}

// outcomesOf returns the number of calling clusters by service and cause, for the calls in g from apps to global names.
func outcomesOf(t *testing.T, in QueryContext, g *response.Traffic) map[string]map[response.Cause]int {
	if err := AddOutcomes(t.Context(), in, g, ""); err != nil {
		t.Fatal(err)
	}
	counts := map[string]map[response.Cause]int{}
	for _, call := range g.Calls {
		if strings.HasPrefix(call.Host, response.AnyInstance) || call.Identity == "" {
			continue
		}
		if counts[call.Intent.Name()] == nil {
			counts[call.Intent.Name()] = map[response.Cause]int{}
		}
		for _, way := range call.Ways {
			for _, o := range way.Outcomes {
				counts[call.Intent.Name()][o.Cause] += len(response.ExpandClusters(o.Clusters, g.ClusterGroups))
			}
		}
	}
	return counts
}

// TestOutcomesBesideLabelScope checks that one service's label scope doesn't use up the limits for the other services.
func TestOutcomesBesideLabelScope(t *testing.T) {
	st := fleettest.ApplyDocuments(t, state.New(), fleettest.Manufacturer{Plants: 200, Teams: 1}.Documents())
	got := outcomesOf(t, callQueryOf(st, nil), traffictest.Must(traffic.NewGraph(t.Context(), st, traffic.Query{})))

	evaluated := func(clusters int) map[response.Cause]int {
		return map[response.Cause]int{response.CauseDependsOnRequest: clusters}
	}
	want := map[string]map[response.Cause]int{
		"cell-0": evaluated(200), "cell-1": evaluated(200), "cell-2": evaluated(203),
		"cell-3": evaluated(200), "cell-4": evaluated(200), "cell-5": evaluated(200),
		"core-0": evaluated(103), "core-1": evaluated(103), "core-2": evaluated(103), "core-3": evaluated(103),
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the number of calling clusters by service and cause (-want +got):\n%s", diff)
	}
}

// TestOutcomesWithFormerLabelScope checks that clusters that are behind are divided by the scope that they still have.
func TestOutcomesWithFormerLabelScope(t *testing.T) {
	fleet := fleettest.FormatDocument("Group", "name: prod, project: shop",
		"apps: {archive: {labels: {app: archive}}, catalog: {labels: {app: catalog}}, till: {labels: {app: till}}}",
		"placements: [{apps: [archive, catalog], clusters: [dc]}, {apps: [till], selector: {tier: shop}}]")
	fleet += fleettest.FormatDocument("Cluster", "name: dc, labels: {mall: m0}",
		"network: dc, gateways: [{name: eastwestgateway, role: eastwest, addresses: [192.0.2.1]}]")
	for i := range 2 * clusterclass.MinClassSize {
		fleet += fleettest.FormatDocument("Cluster", fmt.Sprintf("name: shop-%d, labels: {tier: shop, mall: m%d}", i, i%2), fmt.Sprint("network: n", i))
	}
	service := func(name, scope string) string {
		return fleettest.FormatDocument("Service", "project: shop, group: prod, name: "+name,
			"port: 80, targetPort: 80, protocol: HTTP, clients: [{name: till}], scope: "+scope)
	}
	before := fleettest.ApplyDocuments(t, state.New(), fleet+service("archive", "fleet")+service("catalog", "'label:mall'"))
	after := fleettest.ApplyDocuments(t, before, service("catalog", "fleet"))
	behind := map[intent.Path]intent.Revision{}
	for cluster := range after.List(intent.KindCluster, "") {
		behind[cluster.Path] = before.Revision()
	}

	got := outcomesOf(t, callQueryOf(after, behind), traffictest.Must(traffic.NewGraph(t.Context(), after, traffic.Query{})))
	want := map[string]map[response.Cause]int{
		"archive": {response.CauseClient: 2 * clusterclass.MinClassSize},
		"catalog": {response.CauseClient: clusterclass.MinClassSize, response.CauseOutdated: clusterclass.MinClassSize},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the number of calling clusters by service and cause (-want +got):\n%s", diff)
	}
}
