package why

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

// TestCallersWithSidecarScopeGrowLinearly checks that the namespace's Sidecar, which lists all services, is not planned for each caller.
func TestCallersWithSidecarScopeGrowLinearly(t *testing.T) {
	allocations := func(services int) float64 {
		documents := fleettest.FormatDocument("Cluster", "name: dc", "network: dc")
		names := []string{"scraper"}
		apps := []string{"scraper: {labels: {app: scraper}}"}
		for i := range services {
			names = append(names, fmt.Sprint("s", i))
			apps = append(apps, fmt.Sprintf("s%d: {labels: {app: s%[1]d}}", i))
			documents += fleettest.FormatDocument("Service", fmt.Sprint("project: shop, group: prod, name: s", i),
				"port: 80, targetPort: 80, protocol: HTTP, clients: [{name: scraper}]")
		}
		documents += fleettest.FormatDocument("Group", "name: prod, project: shop", "sidecarScope: true",
			"apps: {"+strings.Join(apps, ", ")+"}", "placements: [{apps: ["+strings.Join(names, ", ")+"], clusters: [dc]}]")
		in := callQueryOf(fleettest.ApplyDocuments(t, state.New(), documents), nil)

		return testing.AllocsPerRun(1, func() {
			traffictest.Must(ListCallers(t.Context(), in, Question{Service: "/v2/projects/shop/groups/prod/services/s0"}))
		})
	}
	if small, large := allocations(20), allocations(80); large > 6*small {
		t.Errorf("four times the services need more than six times the allocations: %v instead of %v", large, small)
	}
}

func TestCallersListEachIdentity(t *testing.T) {
	st := fleettest.ApplyDocuments(t, state.New(), fleettest.FormatDocument("Cluster", "name: dc", "network: dc")+
		fleettest.FormatDocument("Group", "name: prod, project: shop", "apps: {api: {labels: {app: api}}}, placements: [{apps: [api, web], clusters: [dc]}]")+
		fleettest.FormatDocument("Service", "name: api, project: shop, group: prod", "port: 80, targetPort: 80, protocol: HTTP, callsBetweenReplicas: deny",
			"clients: [{name: web, namespaces: [shop, staging]}, {name: job, app: web, serviceAccount: nightly, allow: [GET /report]}]"))

	var got []string
	for _, c := range traffictest.Must(ListCallers(t.Context(), callQueryOf(st, nil), Question{Service: "/v2/projects/shop/groups/prod/services/api"})).Callers {
		got = append(got, fmt.Sprint(c.Client, " as ", c.Identity, " by ", c.DecidedBy.Name()))
	}
	want := []string{"shop/prod/web as shop/nightly by job", "shop/prod/web as shop/web by web", "shop/prod/web as staging/web by web"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the callers (-want +got):\n%s", diff)
	}
}

// sites returns a fleet in which two apps of the center call a printer that runs in each of two sites.
func sites(t *testing.T, printer string) *state.State {
	var documents string
	for i, name := range []string{"center", "site-1", "site-2"} {
		documents += fleettest.FormatDocument("Cluster", "name: "+name, "network: "+name,
			fmt.Sprintf("gateways: [{name: ew, role: eastwest, addresses: [192.0.2.%d]}]", i+1))
	}
	return fleettest.ApplyDocuments(t, state.New(), documents+
		fleettest.FormatDocument("Group", "name: prod, project: shop", "apps: {printer: {labels: {app: printer}}}",
			"placements: [{apps: [printer, till], clusters: [site-1, site-2]}, {apps: [backup, report], clusters: [center]}]")+
		fleettest.FormatDocument("Service", "name: printer, project: shop, group: prod",
			"port: 80, targetPort: 80, protocol: HTTP, callsBetweenReplicas: deny, clients: [till, backup, {name: report, allow: [GET /jobs]}]", printer))
}

func describeCallers(t *testing.T, in QueryContext, cluster intent.Path) (rows []string) {
	q := Question{Service: "/v2/projects/shop/groups/prod/services/printer", Cluster: cluster}
	for _, c := range traffictest.Must(ListCallers(t.Context(), in, q)).Callers {
		rows = append(rows, fmt.Sprintf("%s on %s is %s: %s", c.Identity, intent.FormatClusters(c.Clusters...), c.Label(), c.Message))
	}
	return rows
}

func TestCallersOfOneCluster(t *testing.T) {
	want := []string{
		"shop/backup on center is allowed: client shop/prod/printer/backup allows the call",
		"shop/report on center is some requests: GET /jobs is allowed",
		"shop/till on site-1 is allowed: client shop/prod/printer/till allows the call",
	}
	for _, printer := range []string{"", "perClusterNames: true", "routes: [{name: all, split: [{cluster: site-2, weight: 100}]}]"} {
		got := describeCallers(t, callQueryOf(sites(t, printer), nil), intent.ClusterPath("edge", "site-1"))
		if strings.Contains(printer, "split") { // it implies the scope fleet
			want[2] = "shop/till on site-1, site-2 is allowed: client shop/prod/printer/till allows the call"
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("the callers of site-1 with %q (-want +got):\n%s", printer, diff)
		}
	}
}

func TestCallersBesideAbsentServer(t *testing.T) {
	in := callQueryOf(sites(t, ""), nil)
	confirmed := in.Confirmed
	in.Confirmed = func(clusters ...intent.Path) map[intent.Path]Confirmation {
		all := confirmed(clusters...)
		delete(all, intent.ClusterPath("edge", "site-2"))
		return all
	}

	const absence = "; serving clusters that are offline or behind: 1 of 2"
	want := []string{
		"shop/backup on center is allowed: client shop/prod/printer/backup allows the call" + absence,
		"shop/report on center is some requests: GET /jobs is allowed" + absence,
		"shop/till on site-1 is allowed: client shop/prod/printer/till allows the call",
		"shop/till on site-2 is unknown: the configuration of site-2 is unknown, because the cluster has acknowledged nothing",
	}
	if diff := cmp.Diff(want, describeCallers(t, in, "")); diff != "" {
		t.Errorf("the callers (-want +got):\n%s", diff)
	}
}

func TestCallersOnFailover(t *testing.T) {
	old := sites(t, "scope: fleet")
	st := fleettest.ApplyDocuments(t, old, fleettest.FormatDocument("Service", "name: printer, project: shop, group: prod",
		"port: 80, targetPort: 80, protocol: HTTP, callsBetweenReplicas: deny, scope: fleet, clients: [{name: till, allow: []}]"))

	got := describeCallers(t, callQueryOf(st, map[intent.Path]intent.Revision{intent.ClusterPath("edge", "site-2"): old.Revision()}), "")
	const want = "shop/till on site-1 is unknown: no rule of client shop/prod/printer/till allows the call, but site-2 admits the call on failover"
	if !slices.Contains(got, want) {
		t.Errorf("the callers lack %q:\n%s", want, strings.Join(got, "\n"))
	}
}
