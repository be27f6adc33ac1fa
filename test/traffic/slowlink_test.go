package traffic

import (
	"fmt"
	"maps"
	"net"
	"testing"
	"time"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestSlowLink checks that calls with only one possible destination succeed over a link on which the TCP and TLS
// handshakes take longer than the connect timeout for failover.
func TestSlowLink(t *testing.T) {
	skipSlowTest(t)
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	m.Cluster(t, "c")
	b.Service(t, "catalog", servicePort("http", 8080, 8080), servicePort("tcp", 9090, 9090))
	server, web := b.Pod(t, mesh.PodConfig{App: "catalog"}), a.Pod(t, mesh.PodConfig{App: "web"})
	relay := startSlowRelay(t, m, b.EastWestIP, 1100*time.Millisecond)
	rule := fmt.Sprintf("PREROUTING -s %s -d %s -j DNAT --to-destination %s", web.IP, b.EastWestIP, relay)

	for _, c := range []struct{ name, clusters, split string }{
		{"alone", "b", ""},
		{"pinned", "b, c", "split: [{weight: 100, cluster: b}]"},
	} {
		m.Apply(t, catalogGroup(c.clusters, "a")+catalogService("catalog", 8080, fmt.Sprintf(`
  trafficPolicy: {circuitBreaking: {maxRequestsPerConnection: 1}}, routes: [{name: all, headers: {request: {set: {x-route: %s}}}, %s}]`, c.name, c.split), 9090))
		host := mesh.Expand(t, "http://catalog.${NS}.mesh.internal")
		awaitRouteHeader(t, web, host+":8080", c.name)
		awaitServers(t, callsFrom(t, web.Host, host+":9090"), server)

		a.Run(t, "iptables -w -t nat -I "+rule)
		for _, url := range []string{host + ":8080", host + ":9090"} {
			if got, want := countAnswers(web, url, 1, 40), map[string]int{"200 from " + server.Name: 40}; !maps.Equal(got, want) {
				t.Errorf("%s: calls to %s got %v, want %v", c.name, url, got, want)
			}
		}
		a.Run(t, "iptables -w -t nat -D "+rule)
	}
}

// awaitRouteHeader waits until calls to url take a route that sets the request header x-route to value.
func awaitRouteHeader(t *testing.T, from *mesh.Pod, url, value string) {
	t.Helper()
	mesh.Await(t, "calls to "+url+" to take the route "+value, func() error {
		if got := from.Call("GET", url); got.Echo.Header.Get("X-Route") != value {
			return fmt.Errorf("a call gets %v, with the headers %v", got, got.Echo.Header)
		}
		return nil
	})
}

// startSlowRelay returns the address of a machine that forwards connections to an east-west gateway as slowly as a link
// with the given round trip time. Not every kernel has netem.
func startSlowRelay(t *testing.T, m *mesh.Mesh, gatewayIP string, roundTrip time.Duration) string {
	relay := m.Outside(t, "")
	forward := func(to, from net.Conn) {
		defer to.Close()
		data := make([]byte, 1<<16)
		for n, err := from.Read(data); err == nil; n, err = from.Read(data) {
			<-time.After(roundTrip / 2)
			_, _ = to.Write(data[:n]) // The other direction detects a closed connection.
		}
	}
	l := relay.Listen(t, 15443)
	go func() {
		for caller, err := l.Accept(); err == nil; caller, err = l.Accept() {
			time.AfterFunc(roundTrip, func() { // the TCP handshake
				defer caller.Close()
				if gateway, err := relay.Dial(t.Context(), "tcp", gatewayIP+":15443"); err == nil {
					go forward(gateway, caller)
					forward(caller, gateway)
				}
			})
		}
	}()
	return relay.IP
}
