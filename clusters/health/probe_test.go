package health_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
)

var servicePort = intent.PortRef{Namespace: "shop", Service: "svc0", Port: 8080}

// evidence holds the facts of a serving and a calling cluster, and how long each has been connected to the hub. A
// negative duration is the time since the cluster disconnected.
type evidence struct {
	server, client       *intent.ClusterFacts
	serverAge, clientAge time.Duration
}

// An evidenceCase changes the intents of newStore, and the evidence of two healthy clusters.
type evidenceCase struct {
	name     string
	intents  func(*intents)
	evidence func(*evidence)
}

// checkEvidence compares the findings, the failed calls and the explanation of the client's call with a golden file.
func checkEvidence(t *testing.T, file string, cases []evidenceCase) {
	var out strings.Builder
	for _, c := range cases {
		m, server, client := newStore(t, c.intents), fleettest.ClusterPath(0), fleettest.ClusterPath(1)
		e := &evidence{healthyFacts(m.State(), server), healthyFacts(m.State(), client), time.Hour, time.Hour}
		c.evidence(e)
		acknowledge(t, m, append(report(server, e.server, fleettest.Epoch), report(client, e.client, fleettest.Epoch)...)...)
		reportOn := e.reporter(m)

		fmt.Fprintf(&out, "# %s\n", c.name)
		for _, cluster := range []intent.Path{server, client} {
			r := reportOn(cluster)
			if got := r.Condition(""); got.State != response.StateHealthy {
				fmt.Fprintf(&out, "%s is %s (%s), and the service is %s\n", cluster.Name(), got.State, got.Reason, r.Condition(fleettest.ServicePath(0, 0)).State)
			}
			findings, _ := r.Findings("", readAll, readAll)
			for _, f := range findings {
				fmt.Fprintf(&out, "%s %s %s: %s\n    %s\n", cluster.Name(), f.Level, f.Check, f.Message, f.Fix)
			}
			for _, f := range r.FailedCalls(readAll) {
				if f.Level == response.LevelInfo {
					fmt.Fprintln(&out, strings.TrimSpace(fmt.Sprintf("%s lists: %s\n    %s", cluster.Name(), f.Message, f.Fix)))
				}
			}
		}
		explanation := explainWith(t, &health.CallExaminer{State: m.State(), CanSee: readAllOn, Report: reportOn}, "client", "GET")
		fmt.Fprint(&out, "the call is ", describeCall(explanation))
		for _, hop := range explanation.Destinations[0].Hops {
			if hop.Probe != nil {
				fmt.Fprintf(&out, "    %s: %s\n", hop.Kind, hop.Probe.Message)
			}
		}
	}
	golden.Check(t, file, out.String())
}

func (e *evidence) reporter(m *fleettest.MemoryStore) func(intent.Path) *health.Report {
	v := health.NewEvaluator(m.State(), fleettest.Epoch, nil)
	v.ConnectedSince = func(cluster intent.Path) (time.Time, bool) {
		age := e.clientAge
		if cluster == fleettest.ClusterPath(0) {
			age = e.serverAge
		}
		return fleettest.Epoch.Add(-age.Abs()), age > 0
	}
	return func(cluster intent.Path) *health.Report {
		if since, isConnected := v.ConnectedSince(cluster); !isConnected {
			return v.Report(cluster, false).WithConnection(since, false)
		}
		return v.Report(cluster, true)
	}
}

func probed(address string, result intent.ProbeResult) intent.ProbeFacts {
	p := intent.ProbeFacts{Port: servicePort, Result: result}
	if address != "" {
		p = intent.ProbeFacts{Cluster: fleettest.ClusterPath(0).ClusterName(), Address: address, Result: result}
	}
	if !result.IsSuccess() {
		p.Message, p.FailingSince = "the error", fleettest.Epoch.Add(-time.Hour)
	}
	return p
}

func TestProbes(t *testing.T) {
	const address = "10.0.0.1:15443"
	results := func(remote, local intent.ProbeResult, more ...func(*evidence)) func(*evidence) {
		return func(e *evidence) {
			e.client.Probes = []intent.ProbeFacts{probed(address, remote)}
			if local != "" {
				e.server.Probes = []intent.ProbeFacts{probed("", local)}
			}
			for _, change := range more {
				change(e)
			}
		}
	}
	gateway := func(e *evidence) *intent.WorkloadFacts { return &e.server.Kubernetes.Workloads[0] }
	behindNAT := func(e *evidence) { gateway(e).Service.Addresses = []string{"192.168.0.7"} }
	forwarded := func(i *intents) { i.server.Gateways[0].Ports = &v1.GatewayPorts{TLS: 30001} }

	checkEvidence(t, "testdata/probes.txt", []evidenceCase{
		{"both probes succeed", nil, results("Verified", "Verified")},
		{"a service without a probed port", nil, results("Connected", "")},
		{"a firewall", nil, results("NoConnection", "Verified")},
		{"an address that the gateway never had", nil, results("NoConnection", "Verified", behindNAT)},
		{"NAT", nil, results("Verified", "Verified", behindNAT)},
		{"a tunnel to a Service without an external address", nil, results("Verified", "Verified", func(e *evidence) { gateway(e).Service.Addresses = nil })},
		{"a forwarded port", forwarded, func(e *evidence) { e.client.Probes = []intent.ProbeFacts{probed("10.0.0.1:30001", "Connected")} }},
		{"a forwarded port that nobody has tried", forwarded, func(*evidence) {}},
		{"a result for an earlier address", forwarded, results("NoConnection", "")},
		{
			"one of two addresses", func(i *intents) { i.server.Gateways[0].Addresses = []string{"10.0.0.1", "10.0.0.2"} },
			results("NoConnection", "Verified", func(e *evidence) { e.client.Probes = append(e.client.Probes, probed("10.0.0.2:15443", "Verified")) }),
		},
		{"a gateway without a ready pod", nil, results("NoConnection", "NoConnection", func(e *evidence) { gateway(e).HasReadyPod = false })},
		{"a link that drops large packets", nil, results("NoAnswer", "Verified")},
		{"another cluster at the address", nil, results("WrongIdentity", "Verified")},
		{"a gateway that resets, because no service has a pod", nil, results("Reset", "")},
		{"a load balancer without backends", nil, results("Reset", "Verified")},
		{"a local failure behind a tunnel", nil, results("Connected", "NoAnswer", func(e *evidence) { gateway(e).Service.Addresses = nil })},
		{"a network policy between the gateway and the pods", nil, results("NoAnswer", "NoAnswer")},
		{"a server that is switched off", nil, results("NoConnection", "Verified", func(e *evidence) { e.serverAge = -time.Hour })},
		{"a server that has just returned", nil, results("NoConnection", "Verified", func(e *evidence) { e.serverAge = time.Minute })},
		{"a server that has just disconnected", nil, results("Verified", "Verified", func(e *evidence) { e.serverAge = -10 * time.Minute })},
		{"a server that is only cut off from the hub", nil, results("Verified", "Verified", func(e *evidence) { e.serverAge = -time.Hour })},
		{"a disconnected server whose address accepts connections", nil, results("Connected", "", func(e *evidence) { e.serverAge = -time.Hour })},
		{"a caller that is offline", nil, results("NoConnection", "Verified", func(e *evidence) { e.clientAge = -time.Hour })},
	})
}

func TestProbeTargets(t *testing.T) {
	server, client := fleettest.ClusterPath(0), fleettest.ClusterPath(1)
	own := intent.ProbeTarget{Service: intent.PortRef{Namespace: "istio-system", Service: "eastwestgateway", Port: 15443}, TrustDomain: "cluster.local"}
	remote := intent.ProbeTarget{Cluster: server.ClusterName(), Address: "10.0.0.1:15443", TrustDomain: "cluster.local"}
	remoteIPv6 := remote
	remoteIPv6.Address = "[2001:db8::1]:15443"
	withIPv6 := func(i *intents) { i.server.Gateways[0].Addresses = []string{"10.0.0.1", "2001:db8::1"} }
	withPort := func(target intent.ProbeTarget) intent.ProbeTarget {
		target.Ports = []intent.PortRef{servicePort}
		return target
	}
	for name, c := range map[string]struct {
		intents  func(*intents)
		isProbed bool // the serving cluster's agent probes the service
		want     []intent.ProbeTarget
	}{
		"an HTTP port":                                 {nil, true, []intent.ProbeTarget{withPort(own), withPort(remote)}},
		"a port that only the intent calls HTTP":       {nil, false, []intent.ProbeTarget{withPort(own), remote}},
		"a port that only Kubernetes calls HTTP":       {func(i *intents) { i.service.Ports[0].Protocol = "TCP" }, true, []intent.ProbeTarget{own, remote}},
		"a local client":                               {func(i *intents) { i.group.Placements[1].Clusters = fleettest.ClusterRefs(0) }, true, nil},
		"probes disabled at the caller":                {func(i *intents) { i.client.Probes = v1.ProbesDisabled }, true, []intent.ProbeTarget{withPort(own)}},
		"probes disabled at the server":                {func(i *intents) { i.server.Probes = v1.ProbesDisabled }, true, nil},
		"an IPv6 address that the caller doesn't dial": {withIPv6, false, []intent.ProbeTarget{withPort(own), remote}},
		"an IPv6-only caller":                          {func(i *intents) { withIPv6(i); i.client.IPFamilies = []v1.IPFamily{v1.IPv6} }, false, []intent.ProbeTarget{withPort(own), remoteIPv6}},
		"a dual-stack caller":                          {func(i *intents) { withIPv6(i); i.client.IPFamilies = []v1.IPFamily{v1.IPv4, v1.IPv6} }, false, []intent.ProbeTarget{withPort(own), remote, remoteIPv6}},
		"a service on many clusters": {func(i *intents) {
			for n := 2; n < 20; n++ {
				i.more = append(i.more, fleettest.PutOp(t, fleettest.ClusterPath(n), fleettest.ClusterSpec(n)))
				i.group.Placements[0].Clusters = append(i.group.Placements[0].Clusters, fleettest.ClusterRefs(n)...)
			}
		}, true, []intent.ProbeTarget{withPort(own)}},
	} {
		m := newStore(t, c.intents)
		if c.isProbed {
			acknowledge(t, m, report(server, &intent.ClusterFacts{Probes: []intent.ProbeFacts{probed("", "Verified")}}, fleettest.Epoch)...)
		}
		cache := new(health.Cache)
		if diff := cmp.Diff(c.want, append(cache.Watchlist(m.State(), server).Gateways, cache.Watchlist(m.State(), client).Gateways...)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// TestSomeCallersAreBlocked checks that the callers' own firewalls do not degrade a cluster that another caller
// reaches.
func TestSomeCallersAreBlocked(t *testing.T) {
	const last = 20
	m := newStore(t, func(i *intents) {
		for n := 2; n <= last; n++ {
			i.more = append(i.more, fleettest.PutOp(t, fleettest.ClusterPath(n), fleettest.ClusterSpec(n)))
			i.group.Placements[1].Clusters = append(i.group.Placements[1].Clusters, fleettest.ClusterRefs(n)...)
		}
	})
	const reaching = 9 // its name sorts last
	for i := range last + 1 {
		facts := healthyFacts(m.State(), fleettest.ClusterPath(i))
		if i == reaching {
			facts.Probes = []intent.ProbeFacts{probed("10.0.0.1:15443", "Verified")}
		} else if i > 0 {
			facts.Probes = []intent.ProbeFacts{probed("10.0.0.1:15443", "NoConnection")}
		}
		acknowledge(t, m, report(fleettest.ClusterPath(i), facts, fleettest.Epoch)...)
	}
	var got []response.State
	for _, i := range []int{0, 1, reaching} {
		got = append(got, reportOf(m.State(), fleettest.ClusterPath(i)).Condition("").State)
	}
	if diff := cmp.Diff([]response.State{"Healthy", "Degraded", "Healthy"}, got); diff != "" {
		t.Errorf("the server and two callers (-want +got):\n%s", diff)
	}
}
