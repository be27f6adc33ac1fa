package why

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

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
