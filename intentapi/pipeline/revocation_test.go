package pipeline

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
)

// BenchmarkRevocation runs all stages for the revocation of one client among many, each of which has rules of its own.
func BenchmarkRevocation(b *testing.B) {
	for _, count := range []int{7, 500} {
		var apps, clients []string
		for i := range count {
			apps = append(apps, fmt.Sprint("app-", i))
			clients = append(clients, fmt.Sprintf("{name: app-%d, allow: [GET /items/%[1]d/*], deny: [GET /items/%[1]d/secret]}", i))
		}
		service := func(clients []string, more ...string) string {
			return fleettest.FormatDocument("Service", "name: catalog, project: shop, group: prod",
				append(more, "port: 80, targetPort: 80, protocol: HTTP, clients: ["+strings.Join(clients, ", ")+"]")...)
		}
		store := fleettest.NewMemoryStoreFrom(fleettest.ApplyDocuments(b, state.New(),
			fleettest.FormatDocument("Cluster", "name: dc", "network: dc")+
				fleettest.FormatDocument("Project", "name: shop", "clusters: ['*'], namespaces: [shop], protectedNamespaces: [shop]")+
				fleettest.FormatDocument("Group", "name: prod, project: shop", "apps: {catalog: {labels: {app: catalog}}}",
					"placements: [{apps: [catalog, "+strings.Join(apps, ", ")+"], clusters: [dc]}]")+
				service(clients)))
		opsOf := func(text string) []intent.Op {
			ops := fleettest.ParseWrites(b, text)[0]
			return append(ops, store.State().DeleteOmittedEntries(ops)...)
		}

		for name, ops := range map[string][]intent.Op{
			"by name":        {{Method: intent.Delete, Path: "/v2/projects/shop/groups/prod/services/catalog/clients/app-0", Cascade: true}},
			"in a document":  opsOf(service(clients[1:])),
			"with a timeout": opsOf(service(clients[1:], "routes: [{name: all, timeout: 9s}]")),
			"of all clients": opsOf(service(nil, "routes: [{name: all, timeout: 9s}]")),
		} {
			b.Run(fmt.Sprint(count, " clients/", name), func(b *testing.B) {
				p := &Pipeline{Store: store, Now: time.Now}
				for b.Loop() {
					if _, err := p.admit(b.Context(), store.State().WithReadSet(), admin, Fixed(Transaction(ops...)), inWaves); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
