package facts

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
)

// A probeRun drives a prober on a virtual clock, as the agent's report loop does.
type probeRun struct {
	prober               *prober
	planned              []plannedProbe
	isOffline, isHurried bool
	facts                []intent.ProbeFacts
	changes              []string // the results of the first probe, each time that the facts changed

	mu                   sync.Mutex
	failure              func(handshake) intent.ProbeResult // returns "" for a success
	connects, handshakes int
}

var catalogPort, stockPort = intent.PortRef{Namespace: "shop", Service: "catalog", Port: 80}, intent.PortRef{Namespace: "shop", Service: "stock", Port: 80}

func newProbeRun(gateways int) *probeRun {
	r := &probeRun{prober: newProber()}
	for i := range gateways {
		r.planned = append(r.planned, plannedProbe{probeKey{cluster: fmt.Sprint("edge/dc-", i), address: "gateway:15443"}, []intent.PortRef{catalogPort, stockPort}})
	}
	r.fail("")
	r.prober.run = func(_ context.Context, h handshake) (intent.ProbeResult, error) {
		r.mu.Lock()
		defer r.mu.Unlock()
		result := intent.ProbeVerified
		if h.port.Port == 0 {
			result, r.connects = intent.ProbeConnected, r.connects+1
		} else {
			r.handshakes++
		}
		if failure := r.failure(h); failure == intent.ProbeNoConnection || failure != "" && h.port.Port != 0 {
			return failure, fmt.Errorf("attempt %d failed", r.connects+r.handshakes)
		}
		return result, nil
	}
	return r
}

func (r *probeRun) fail(result intent.ProbeResult) {
	r.failure = func(handshake) intent.ProbeResult { return result }
}

// advance runs the prober, and returns the changes of the facts.
func (r *probeRun) advance(d time.Duration) []string {
	r.changes = nil
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(3 * time.Second) {
		next := r.prober.update(context.Background(), r.planned, probeConditions{time.Now(), noRoots, !r.isOffline, r.isHurried})
		synctest.Wait()
		if !slices.Equal(next, r.facts) {
			r.facts, r.changes = next, append(r.changes, string(append(next, intent.ProbeFacts{})[0].Result))
		}
	}
	return r.changes
}

func TestProbeSchedule(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newProbeRun(1)
		ports := r.planned[0].ports
		for _, step := range []struct {
			name     string
			change   func()
			duration time.Duration
			want     []string
		}{
			{"no known port", func() { r.planned[0].ports = nil }, 10 * time.Second, []string{"Connected"}},
			{"the first port", func() { r.planned[0].ports = ports }, 10 * time.Second, []string{"Verified"}},
			{"repeated successes", func() {}, time.Hour, nil},
			{"one service without pods", func() {
				r.failure = func(h handshake) intent.ProbeResult {
					return map[intent.PortRef]intent.ProbeResult{stockPort: intent.ProbeReset}[h.port]
				}
			}, time.Hour, nil},
			{"a firewall", func() { r.fail(intent.ProbeNoConnection) }, intent.MaxProbeAge - 3*probeTimeout, []string{"NoConnection"}},
			{"repeated failures", func() {}, time.Hour, nil},
			{"the repair", func() { r.fail("") }, localInterval + 10*time.Second, []string{"Verified"}},
			{"a firewall that proxies notice", func() { r.fail(intent.ProbeNoConnection); r.isHurried = true }, time.Minute, []string{"NoConnection"}},
			{"the link to the hub is down too", func() { r.isOffline, r.isHurried = true, false }, time.Hour, []string{""}},
			{"the link returns", func() { r.isOffline = false; r.fail("") }, 10 * time.Second, []string{"Verified"}},
			{"the hub restarts", func() { r.isOffline = true }, time.Minute, nil},
			{"another root", func() { r.isOffline = false; r.fail(intent.ProbeUntrusted) }, intent.HandshakeInterval + intent.MaxProbeAge, []string{"Untrusted"}},
			{"another address", func() { r.planned[0].address = "other:15443"; r.fail("") }, 10 * time.Second, []string{"", "Verified"}},
		} {
			step.change()
			if diff := cmp.Diff(step.want, r.advance(step.duration)); diff != "" {
				t.Errorf("%s (-want +got):\n%s", step.name, diff)
			}
		}
	})
}

// TestProbeBudget checks that further gateways add connections, but no handshakes, to an idle cluster's traffic.
func TestProbeBudget(t *testing.T) {
	for _, gateways := range []int{1, 2, 16} {
		synctest.Test(t, func(t *testing.T) {
			r := newProbeRun(gateways)
			r.advance(24 * time.Hour)
			t.Logf("%d gateways: %d handshakes and %d other connections a day", gateways, r.handshakes, r.connects)
			if r.handshakes > 96+gateways || r.connects > 540*gateways {
				t.Errorf("%d gateways cause %d handshakes and %d other connections a day", gateways, r.handshakes, r.connects)
			}
		})
	}
}

// TestProbedPorts checks that a port is probed only if the handshake can't reach the app.
func TestProbedPorts(t *testing.T) {
	const sidecar, ready = "spec: {containers: [{name: istio-proxy}]}", "status: {conditions: [{type: Ready, status: 'True'}]}"
	pod := func(app, metadata, rest string) string {
		return fmt.Sprintf("{metadata: {labels: {app: %s}, %s}, %s}", app, metadata, rest)
	}
	pods := summarize[podObject](t,
		pod("web", "", sidecar+", "+ready), pod("db", "", sidecar+", "+ready), pod("shared", "", sidecar+", "+ready), pod("unready", "", sidecar),
		pod("mixed", "", sidecar+", "+ready), pod("mixed", "", ready),
		pod("excluded", "annotations: {traffic.sidecar.istio.io/excludeInboundPorts: '8080'}", sidecar+", "+ready),
		pod("proxyless", "", "spec: {containers: [{name: istio-proxy, env: [{name: DISABLE_ENVOY, value: 'true'}]}]}, "+ready))
	gateway := "{metadata: {name: gateway}, spec: {clusterIP: 10.0.0.1, ports: [{protocol: TCP, port: 15443}]}}"
	manifests, target := []string{gateway}, intent.ProbeTarget{Service: intent.PortRef{Service: "gateway", Port: 30001}}
	for _, s := range [][3]string{
		{"web", "web", "http"},
		{"db", "db", "mysql"},
		{"unnamed", "db", ""},
		{"shared", "shared", "http"},
		{"shared-tcp", "shared", "tcp"},
		{"unready", "unready", "http"},
		{"mixed", "mixed", "http"},
		{"excluded", "excluded", "http"},
		{"proxyless", "proxyless", "grpc"},
		{"web-grpc", "web", "grpc"},
	} {
		manifests = append(manifests, fmt.Sprintf("{metadata: {name: %s}, spec: {selector: {app: %s}, ports: [{name: %q, protocol: TCP, port: 80, targetPort: 8080}]}}", s[0], s[1], s[2]))
		target.Ports = append(target.Ports, intent.PortRef{Service: s[0], Port: 81}, intent.PortRef{Service: s[0], Port: 80})
	}
	c := &cluster{namespaces: map[string]*namespace{"": newNamespace("", nil, summarize[service](t, manifests...), pods)}}

	var got []string
	for _, p := range c.planProbes([]intent.ProbeTarget{target}) {
		got = append(got, fmt.Sprint(p.address, " ", p.port.Service, " ", p.port.Port))
	}
	if diff := cmp.Diff([]string{"10.0.0.1:15443 web 80", "10.0.0.1:15443 web-grpc 80"}, got); diff != "" {
		t.Errorf("the probes (-want +got):\n%s", diff)
	}
}
