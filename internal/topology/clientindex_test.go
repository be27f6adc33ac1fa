package topology_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/seeds"
	"github.com/meshwright/meshwright/internal/topology"
)

func TestClientLookupsFindWhatScansFind(t *testing.T) {
	const service = "/v2/projects/p/groups/g0/services/a0"
	for _, seed := range seeds.New(3) {
		roll := fleettest.SeededDice(seed)
		st := fleettest.NewMemoryStore().State()
		for _, clients := range []int{3, 40, 40} { // each round changes the labels and the placements
			st = fleettest.ApplyDocuments(t, st, randomCallers(roll, clients))
			check := func(subject any, got []*intent.Object, isWanted func(*intent.Object) bool) {
				all := slices.Collect(st.List(intent.KindClient, service))
				want := slices.DeleteFunc(all, func(o *intent.Object) bool { return !isWanted(o) })
				if !slices.Equal(want, got) {
					t.Fatalf("RAPID_SEED=%d: the clients of %v are %v, want %v", seed, subject, got, want)
				}
			}
			for cluster := range st.List(intent.KindCluster, "") {
				runsThere := func(o *intent.Object) bool { return slices.Contains(topology.ClientClusters(st, o), cluster.Path) }
				check(cluster.Path, topology.ClientsOn(st, service, cluster), runsThere)
			}
			for client := range st.List(intent.KindClient, service) {
				app := topology.ClientApp(client)
				check(app, topology.ClientsOfApp(st, service, app), func(o *intent.Object) bool { return topology.ClientApp(o) == app })
			}
		}
	}
}

// randomCallers returns the documents of a service whose clients run on no cluster, on one, on a few or on many.
func randomCallers(roll fleettest.Dice, count int) (documents string) {
	const clusters, groups, apps = 30, 4, 5
	for i := range clusters {
		metadata := fmt.Sprintf("name: c%d, labels: {tier: t%d}", i, min(roll("tier", 8), 2))
		documents += fleettest.FormatDocument("Cluster", metadata, fmt.Sprint("network: n", i))
	}
	for g := range groups {
		var placements []string
		for app := range apps {
			choices := []string{fmt.Sprintf("clusters: [c%d]", roll("cluster", clusters)), fmt.Sprintf("selector: {tier: t%d}", roll("tier", 4))}
			placements = append(placements, fmt.Sprintf("{apps: [a%d], %s}", app, choices[roll("placement", 2)]))
		}
		documents += fleettest.FormatDocument("Group", fmt.Sprintf("name: g%d, project: p", g),
			"apps: {a0: {labels: {app: a0}}}", "placements: ["+strings.Join(placements, ", ")+"]")
	}
	var clients []string
	for i := range count {
		clients = append(clients, fmt.Sprintf("{name: c%d, app: a%d, group: g%d, namespaces: [n%[1]d]}", i, roll("app", apps), roll("group", groups)))
	}
	return documents + fleettest.FormatDocument("Service", "name: a0, project: p, group: g0",
		"port: 80, protocol: HTTP", "clients: ["+strings.Join(clients, ", ")+"]")
}
