//go:build manual

package ambient

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestRevocation checks that a revoked client cannot keep using an open connection, and that other clients keep
// their connections. Each service tests a different change.
func TestRevocation(t *testing.T) {
	t.Parallel()
	const reader = "{name: desk, allow: [GET /items]}"
	changes := []struct {
		service, before, after string
		want                   int // the status that client till receives after the change
	}{
		{"only", "till", "", reset},
		{"swapped", "till", "desk", reset},
		{"pair", "till, desk", "desk", reset},
		{"denied", "till", "{name: till, deny: [{name: all, paths: ['*']}]}", reset},
		{"limited", "till", "{name: till, allow: [GET /items]}", 403},
		{"proxied", "till, " + reader, reader, 403},
		{"kept", "till, desk", "till", 200},
		{"joined", "till", "till, " + reader, 200},
	}
	m, a := sharedCluster(t)
	till := ambientPod(t, a, "till")
	apps := []string{"till", "desk"}
	var before, after string
	for _, c := range changes {
		a.Service(t, c.service, httpPort)
		ambientPod(t, a, c.service)
		apps = append(apps, c.service)
		before += serviceDoc(c.service, "clients: ["+c.before+"]")
		after += serviceDoc(c.service, "clients: ["+c.after+"]")
	}
	thief := ambientPod(t, a, "thief")
	m.Apply(t, groupDoc("ambient", append(apps, "thief")...)+before)
	a.StartWaypoint(t)
	waitForSync(t, m)
	expect(t, m, call{thief, "GET proxied/", 403})

	connections := map[string]func() mesh.Response{}
	for _, c := range changes {
		// ztunnel must have the policies before the connection opens.
		allowed := call{till, "GET " + c.service + "/admin", 200}
		awaitProbes(t, probes(allowed, call{thief, allowed.request, reset}))
		connections[c.service] = openConnection(t, till, allowed.urls()[1])
	}

	m.Apply(t, after)
	for _, c := range changes {
		t.Run(c.service, func(t *testing.T) {
			expect(t, m, call{till, "GET " + c.service + "/admin", c.want})
			mesh.Await(t, "the open connection to follow the change", func() error {
				if got := connections[c.service](); (got.Status == 200) != (c.want == 200) {
					return fmt.Errorf("a request on it gets %v", got)
				}
				return nil
			})
		})
	}
}

// openConnection makes a successful request, and returns a function that repeats it on the same connection.
func openConnection(t *testing.T, from *mesh.Pod, url string) func() mesh.Response {
	t.Helper()
	var hasDialed atomic.Bool
	client := from.Client()
	client.Transport = &http.Transport{DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
		if hasDialed.Swap(true) {
			return nil, errors.New("the connection was closed")
		}
		return from.Dial(ctx, network, address)
	}}
	t.Cleanup(client.CloseIdleConnections)

	request := func() mesh.Response { return mesh.Call(client, "GET", url) }
	for range 2 {
		if got := request(); got.Status != 200 {
			t.Fatalf("GET %s: %v", url, got)
		}
	}
	return request
}
