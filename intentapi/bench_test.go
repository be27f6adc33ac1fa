package intentapi_test

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/clusters/delivery"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/intentapi/internal/admin"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot"
)

// BenchmarkServe measures writes without the network, the log and the disk. It writes a cluster record, which
// generates nothing, and intents whose objects Istio validates.
func BenchmarkServe(b *testing.B) {
	const group = "/v2/projects/p/groups/g"
	const cart = `{"spec":{"labels":{"app":"cart"},"port":%d,"targetPort":"any","protocol":"HTTP","clients":[{"name":"web","labels":{"app":"web"}}]}}`
	fleet := []struct{ path, body string }{
		{acmePrefix + "a", `{"spec":{"gateways":[{"name":"ew","role":"eastwest","addresses":["192.0.2.1"]}]}}`},
		{acmePrefix + "b", `{"spec":{"network":"b","gateways":[{"name":"ew","role":"eastwest","addresses":["192.0.2.2"]}]}}`},
		{group, `{"spec":{"namespace":"shop","placements":[{"apps":["web"],"clusters":["acme/b"]},{"apps":["cart"],"clusters":["acme/a"]}]}}`},
		{group + "/services/cart", fmt.Sprintf(cart, 80)},
	}
	for _, object := range []struct{ name, path, body string }{
		{"cluster", acmePrefix + "edge-%d", `{"spec":{"network":"n%d"}}`},
		{"service", group + "/services/cart", cart},
		{"rule", group + "/services/cart/clients/web", `{"labels":{"app":"web"},"allow":["GET /%d/*"]}`},
	} {
		b.Run(object.name, func(b *testing.B) {
			api := inMemory(b)
			put := func(path, body string) {
				w := httptest.NewRecorder()
				api.ServeHTTP(w, httptest.NewRequest(http.MethodPut, path, strings.NewReader(body)))
				if w.Code/100 != 2 {
					b.Fatal(w.Body)
				}
			}
			for _, o := range fleet {
				put(o.path, o.body)
			}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				path := object.path
				if strings.Contains(path, "%d") {
					path = fmt.Sprintf(path, i)
				}
				put(path, fmt.Sprintf(object.body, i+1))
			}
		})
	}
}

// inMemory returns an API whose store persists nothing.
func inMemory(b testing.TB) *intentapi.API {
	m := memory{fleettest.NewMemoryStore()}
	var unused struct { // not used by writes
		backups
		members
	}
	registry := prometheus.NewRegistry()
	snapshots := snapshot.DefaultConfig()
	snapshots.Registerer = registry
	c := intentapi.DefaultConfig()
	c.Store, c.Backups, c.Members, c.Snapshots = m, unused, unused, snapshot.New(snapshots)
	c.Member = "node-1"
	c.Delivery = &delivery.Observer{Snapshots: c.Snapshots, Tracker: clusters.NewTracker(clusters.TrackerConfig{Store: m}), Now: c.Now}
	c.Metrics, c.Registerer, c.Logger = registry, registry, slog.New(slog.NewJSONHandler(io.Discard, nil))
	api, err := intentapi.New(c)
	if err != nil {
		b.Fatal(err)
	}
	return api
}

// These aliases are needed because an embedded interface's name must differ from the names of its methods.
type (
	backups = admin.Backups
	members = admin.Members
)

// memory is a store that applies writes, but persists nothing.
type memory struct{ *fleettest.MemoryStore }

func (memory) Ready() error     { return nil }
func (memory) Available() error { return nil }
func (memory) CutOff() error    { return nil }
