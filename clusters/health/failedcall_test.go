package health_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/review/why"
)

var serverPods, clientPods = intent.Pods{Namespace: "shop", Selector: "app=server0"}, intent.Pods{Namespace: "shop", Selector: "app=client"}

func persistent(k intent.FailedCallKey) []intent.FailedCallFacts {
	f := intent.FailedCallFacts{FailedCallKey: k, Count: 9, FirstSeen: fleettest.Epoch.Add(-time.Hour), LastSeen: fleettest.Epoch, IsPersistent: true}
	if k.Caller.Name != "" {
		f.TrustDomain = "cluster.local"
	}
	return []intent.FailedCallFacts{f}
}

func TestFailedCalls(t *testing.T) {
	with := func(first func(*evidence), second func(*evidence)) func(*evidence) {
		return func(e *evidence) { first(e); second(e) }
	}
	sent := func(reason intent.FailureReason, host string, port int) func(*evidence) {
		return func(e *evidence) {
			e.client.FailedCalls = persistent(intent.FailedCallKey{Reporter: clientPods, Reason: reason, Host: host, Port: port})
		}
	}
	received := func(k intent.FailedCallKey) func(*evidence) {
		k.Reporter, k.IsIncoming = serverPods, true
		return func(e *evidence) { e.server.FailedCalls = persistent(k) }
	}
	request := func(reason intent.FailureReason, account, method, path string) func(*evidence) {
		return received(intent.FailedCallKey{Reason: reason, Caller: intent.Account{Namespace: "shop", Name: account}, Port: 8080, Method: method, Path: path})
	}
	outage := func(perMinute int, hasHistory bool) func(*evidence) {
		return func(e *evidence) {
			for _, calls := range [][]intent.FailedCallFacts{e.client.FailedCalls, e.server.FailedCalls} {
				for i := range calls {
					calls[i].Rate = intent.FailureRate{Recent: 60 * perMinute, HasHistory: hasHistory, IsOutage: true}
				}
			}
		}
	}
	noPods := func(e *evidence) {
		for i, w := range e.server.Kubernetes.Workloads {
			if w.Workload.Service == "svc0" {
				e.server.Kubernetes.Workloads[i].Pods = nil
			}
		}
	}
	atGateway := func(host string) func(*evidence) {
		gateway := intent.Pods{Namespace: "istio-system", Selector: "istio=eastwestgateway"}
		return func(e *evidence) {
			e.server.FailedCalls = persistent(intent.FailedCallKey{Reporter: gateway, Reason: "NoEndpoint", Host: host, Port: 8080})
		}
	}
	wildcard := func(i *intents) {
		expose := func(s *v1.ServiceSpec, host, secret string) *v1.ServiceSpec {
			s.Expose = &v1.Expose{Hosts: []string{host}}
			s.Expose.TLS = &v1.Certificates{CredentialName: secret}
			return s
		}
		i.server.Gateways = append(i.server.Gateways, v1.Gateway{Name: "ingressgateway", Role: v1.Ingress, Addresses: i.server.Gateways[0].Addresses})
		expose(i.service, "*.shop.example", "all")
		i.more = []intent.Op{fleettest.PutOp(t, fleettest.ServicePath(0, 1), expose(fleettest.ServiceSpec(1), "pay.shop.example", "pay"))}
	}
	noCertificate := func(host string) func(*evidence) {
		gateway := intent.Pods{Namespace: "istio-system", Selector: "istio=ingressgateway"}
		return func(e *evidence) {
			e.server.FailedCalls = persistent(intent.FailedCallKey{Reporter: gateway, Reason: "NoCertificate", Host: host, Port: 443})
		}
	}
	atIngress := func(reason intent.FailureReason, host string) func(*evidence) {
		gateway := intent.Pods{Namespace: "istio-system", Selector: "istio=ingressgateway"}
		return func(e *evidence) {
			e.server.FailedCalls = persistent(intent.FailedCallKey{Reporter: gateway, Reason: reason, Host: host, Port: 8080})
		}
	}
	frequent := func(fail func(*evidence)) func(*evidence) {
		return with(fail, func(e *evidence) { e.server.FailedCalls[0].Rate.IsFrequent = true })
	}
	const global = "svc0.shop.mesh.internal"
	noEndpoint := sent("NoEndpoint", global, 8080)
	local := func(i *intents) { i.group.Placements[1].Clusters = fleettest.ClusterRefs(0) }
	onlyGET := func(i *intents) {
		i.more = []intent.Op{fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/c/rules/get", &v1.ClientRuleSpec{Action: v1.Allow, Paths: []string{"/", "/items/*"}, Methods: []string{"GET"}})}
	}

	tcp := func(i *intents) { i.service.Ports[0].Protocol = "TCP" } // the Service's port is named http
	notHTTP := request(intent.FailureOther, "client", "", "")
	virtualAddress := func(e *evidence) {
		e.client.FailedCalls = persistent(intent.FailedCallKey{Reporter: clientPods, Reason: "NoConnection", Address: newStore(t, tcp).State().VIP(global).V4.String(), Port: 9})
	}
	sites := func(i *intents) {
		tcp(i)
		i.service.PerClusterNames, i.service.Centers = true, map[string]string{"tier": "center"}
		i.clientLabels = []string{"tier", "center"}
	}
	siteAddress := func(e *evidence) {
		address := newStore(t, sites).State().InstanceAddress(global, fleettest.ClusterPath(0)).V4.String()
		e.client.FailedCalls = persistent(intent.FailedCallKey{Reporter: clientPods, Reason: "NoConnection", Address: address, Port: 8080})
	}

	checkEvidence(t, "testdata/failedcalls.txt", []evidenceCase{
		{"a TCP port is named http, and its calls are not HTTP", tcp, notHTTP},
		{"the same within a cluster", func(i *intents) { tcp(i); local(i) }, received(intent.FailedCallKey{Reason: "Plaintext", Peer: clientPods, Port: 8080})},
		{"the same from a stranger", tcp, request(intent.FailureOther, "stranger", "", "")},
		{"the same, only once", tcp, with(notHTTP, func(e *evidence) { e.server.FailedCalls[0].IsPersistent = false })},
		{"a TCP port is named http, and an HTTP request fails", tcp, request(intent.FailureOther, "client", "GET", "/")},
		{"a call failed once, ten minutes ago", nil, with(noEndpoint, func(e *evidence) {
			e.client.FailedCalls[0].IsPersistent, e.client.FailedCalls[0].LastSeen = false, fleettest.Epoch.Add(-10*time.Minute)
		})},
		{"another port of a virtual address", tcp, virtualAddress},
		{"an allowed call keeps failing", nil, noEndpoint},
		{"it has just begun to fail", nil, with(noEndpoint, func(e *evidence) { e.client.FailedCalls[0].IsPersistent = false })},
		{"it failed an hour ago", nil, with(noEndpoint, func(e *evidence) {
			e.client.FailedCalls[0].IsPersistent, e.client.FailedCalls[0].LastSeen = false, fleettest.Epoch.Add(-time.Hour)
		})},
		{"the server is switched off", nil, with(noEndpoint, func(e *evidence) { e.serverAge = -time.Hour })},
		{"the server has just returned", nil, with(noEndpoint, func(e *evidence) { e.serverAge = time.Minute })},
		{"the caller has just returned", nil, with(noEndpoint, func(e *evidence) { e.clientAge = time.Minute })},
		{"the Kubernetes name", nil, sent("NoRoute", "svc0.shop.svc.cluster.local", 8080)},
		{
			"a per-cluster name", func(i *intents) { i.service.PerClusterNames = true },
			sent("NoConnection", "c0."+fleettest.ClusterPath(0).Segment(2)+"."+global, 8080),
		},
		{"the address of a per-cluster name", sites, siteAddress},
		{"the same while that site is switched off", sites, with(siteAddress, func(e *evidence) { e.serverAge = -time.Hour })},
		{"the shared name of a service that no center runs", sites, sent("NoConnection", global, 8080)},
		{"an undeclared port", nil, sent("NoRoute", global, 9090)},
		{"a host outside the mesh", nil, sent("NoConnection", "svc0.shop.example", 8080)},
		{"the server's gateway has no ready pod", nil, with(noEndpoint, func(e *evidence) { e.server.Kubernetes.Workloads[0].HasReadyPod = false })},
		{"a reverse proxy keeps the Host", nil, func(e *evidence) {
			e.client.FailedCalls = persistent(intent.FailedCallKey{Reporter: clientPods, Reason: "Reset", Host: "svc0.shop.svc", Address: "10.96.0.9", Port: 8080, Method: "GET", Path: "/"})
		}},
		{"an unknown address", nil, with(sent("NoConnection", "", 443), func(e *evidence) { e.client.FailedCalls[0].Address = "192.0.2.9" })},
		{"a request was refused before the last change", onlyGET, with(request("Denied", "client", "GET", "/"), func(e *evidence) { e.server.FailedCalls[0].IsPersistent = false })},
		{"a timeout", nil, sent("Timeout", global, 8080)},
		{"an outage of timeouts", nil, with(sent("Timeout", global, 8080), outage(10, true))},
		{"an outage of overflows", nil, with(sent("Overflow", global, 8080), outage(60, true))},
		{"an outage of resets at the server", nil, with(request("Reset", "client", "GET", "/"), outage(60, true))},
		{"a few timeouts in every minute", nil, with(sent("Timeout", global, 8080), outage(9, true))},
		{"timeouts at a young agent", nil, with(sent("Timeout", global, 8080), outage(60, false))},
		{"an injected fault", nil, with(sent("Injected", global, 8080), outage(60, true))},
		{"no pods, and only the caller reports failures", nil, with(noPods, sent("NoConnection", global, 8080))},
		{"no pods, and the gateway reports failures", nil, with(with(noPods, noEndpoint), atGateway("svc0.shop.svc.cluster.local"))},
		{"no pods, and the gateway fails calls that are not from the project's clients", func(i *intents) { i.service.Scope = v1.ScopeCluster }, with(noPods, atGateway("svc0.shop.svc.cluster.local"))},
		{"no pods, and a few resets of calls that fail over", func(i *intents) {
			i.group.Placements[0].Clusters, i.group.Placements[1].Clusters = fleettest.ClusterRefs(0, 1), fleettest.ClusterRefs(0)
			i.service.Scope = v1.ScopeFleet
		}, with(noPods, func(e *evidence) {
			e.server.FailedCalls = persistent(intent.FailedCallKey{Reporter: clientPods, Reason: "Reset", Host: global, Port: 8080})
		})},
		{"no certificate for a host below a wildcard", wildcard, noCertificate("www.shop.example")},
		{"no certificate for the second host", func(i *intents) {
			wildcard(i)
			i.service.Expose.Hosts = []string{"shop.example", "www.shop.example"}
		}, noCertificate("www.shop.example")},
		{"no certificate for another service's host below a wildcard", wildcard, noCertificate("pay.shop.example")},
		{"no certificate for a host whose own service runs elsewhere", func(i *intents) {
			wildcard(i)
			i.more[0].Object.ServiceSpec().App = "client"
		}, noCertificate("pay.shop.example")},
		{"no pods, and the gateway fails another service", nil, with(noPods, atGateway("other.shop.svc.cluster.local"))},

		{"a stranger is refused", nil, request("Denied", "stranger", "GET", "/")},
		{"a stranger is audited", nil, request("Audited", "stranger", "GET", "/")},
		{"the client's account in an unknown trust domain", nil, with(request("Denied", "client", "GET", "/"), func(e *evidence) { e.server.FailedCalls[0].TrustDomain = "stolen.example" })},
		{"a forbidden request is refused", onlyGET, request("Denied", "client", "DELETE", "/")},
		{"an allowed request is refused", onlyGET, request("Denied", "client", "GET", "/")},
		{
			"a client with its own trust domain is refused", func(i *intents) { i.client.TrustDomain = "b.example" },
			with(request("Denied", "client", "GET", "/items/*"), func(e *evidence) { e.server.FailedCalls[0].TrustDomain = "b.example" }),
		},
		{"the clients of many shops are refused", func(i *intents) {
			shop := fleettest.ClusterSpec(2)
			shop.TrustDomain, i.client.TrustDomain, i.group.Placements[1].Clusters = "c.example", "b.example", fleettest.ClusterRefs(1, 2)
			i.more = []intent.Op{fleettest.PutOp(t, fleettest.ClusterPath(2), shop)}
		}, with(request("Denied", "client", "GET", "/"), func(e *evidence) {
			e.server.FailedCalls[0].TrustDomain, e.server.FailedCalls[0].HasOtherTrustDomains = "c.example", true
		})},
		{"a request with an incomplete path is refused", onlyGET, request("Denied", "client", "GET", "/items/*")},
		{"the app does not listen", nil, request("NoConnection", "client", "GET", "/")},
		{"the app refuses an unknown caller now and then", nil, received(intent.FailedCallKey{Reason: "NoConnection", Port: 8080})},
		{"the app keeps refusing unknown callers", nil, frequent(received(intent.FailedCallKey{Reason: "NoConnection", Port: 8080}))},
		{"the app keeps refusing an undeclared port", nil, frequent(received(intent.FailedCallKey{Reason: "NoConnection", Port: 9090}))},
		{"the ingress finds no endpoint now and then", wildcard, with(noPods, atIngress("NoEndpoint", "svc0.shop.svc.cluster.local"))},
		{"the ingress keeps finding no endpoint", wildcard, with(noPods, frequent(atIngress("NoEndpoint", "svc0.shop.svc.cluster.local")))},
		{"the ingress finds no endpoint in any cluster", wildcard, with(noPods, frequent(atIngress("NoEndpoint", "svc0.shop.ingress.meshwright")))},
		{"the ingress keeps failing to connect", wildcard, frequent(atIngress("NoConnection", "svc0.shop.svc.cluster.local"))},
		{
			"the ingress finds no endpoint for a service that is not exposed", func(i *intents) { wildcard(i); i.service = fleettest.ServiceSpec(0) },
			with(noPods, frequent(atIngress("NoEndpoint", "svc0.shop.svc.cluster.local"))),
		},
		{"a client calls a pod's address", local, received(intent.FailedCallKey{Reason: "Plaintext", Peer: clientPods, Port: 8080})},
		{"the pods call each other's addresses", nil, received(intent.FailedCallKey{Reason: "Plaintext", Peer: serverPods, Port: 8080})},
		{"a token's key was rotated", nil, request("InvalidToken", "client", "GET", "/")},
		{"a handshake fails at the ingress", wildcard, with(noCertificate("pay.shop.example"), func(e *evidence) {
			e.server.FailedCalls[0].Reason, e.server.FailedCalls[0].IsIncoming = "Handshake", true
		})},
		{"the only Service behind the gateway is missing", nil, with(sent("NoConnection", global, 8080), func(e *evidence) {
			e.server.Kubernetes.Workloads[1].Service = nil
			e.client.Probes = []intent.ProbeFacts{probed("10.0.0.1:15443", "NoConnection")}
		})},
		{"a crash loop has just been repaired", nil, with(sent("NoConnection", global, 8080), func(e *evidence) {
			e.client.Probes = []intent.ProbeFacts{probed("10.0.0.1:15443", "Verified")}
		})},
		{"a scanner", nil, received(intent.FailedCallKey{Reason: "Plaintext", Port: 8080})},
		{"the API server calls a webhook", nil, received(intent.FailedCallKey{Reason: "Plaintext", IsPeerNode: true, Port: 9443})},
		{"a gateway", nil, func(e *evidence) {
			e.server.FailedCalls = persistent(intent.FailedCallKey{Reporter: intent.Pods{Namespace: "istio-system", Selector: "istio=eastwestgateway"}, Reason: "NoEndpoint", Host: "svc0.shop.svc.cluster.local", Port: 8080})
		}},
		{"an agent that does not listen", func(i *intents) { i.client.ReportFailedCalls = new(true) }, func(*evidence) {}},
	})
}

// TestFailedCallsOfAnotherProject checks that a client in another project can't degrade a service, either by
// forging records or by calling it incorrectly, and that each project sees only its own pods' records.
func TestFailedCallsOfAnotherProject(t *testing.T) {
	service, cluster := fleettest.ServicePath(0, 0), fleettest.ClusterPath(0)
	m := newStore(t, func(i *intents) {
		client := fleettest.ClientSpec()
		client.Group = &intent.GroupRef{Project: "q", Group: "g0"}
		i.more = []intent.Op{fleettest.PutOp(t, client.Group.Path(), fleettest.GroupSpec("office", 0, 0)), fleettest.PutOp(t, service+"/clients/office", client)}

		// The forger's pods also run a service of their own.
		own := fleettest.ServiceSpec(1)
		own.App, own.Labels, own.Ports[0].TargetPort = "client", map[string]string{"app": "client"}, 8080
		i.more = append(i.more, fleettest.PutOp(t, client.Group.Path()+"/services/own", own))
	})
	forger, facts := intent.Pods{Namespace: "office", Selector: "app=client"}, healthyFacts(m.State(), cluster)
	facts.FailedCalls = append(
		persistent(intent.FailedCallKey{Reporter: forger, Reason: "NoEndpoint", Host: "svc0.shop.mesh.internal", Port: 8080}),
		persistent(intent.FailedCallKey{Reporter: serverPods, IsIncoming: true, Reason: "Plaintext", Peer: forger, Port: 8080})...)
	acknowledge(t, m, report(cluster, facts, fleettest.Epoch)...)

	r := reportOf(m.State(), cluster)
	got := []string{string(r.Condition(service).State), string(r.Condition(service + "/clients/office").State)}
	for _, project := range []intent.Path{"/v2/projects/p", "/v2/projects/q"} {
		for _, c := range r.FailedCalls(func(p intent.Path) bool { return p.IsWithin(project) }) {
			got = append(got, fmt.Sprint(project.Name(), " sees ", c.Level, " ", c.Reason))
		}
	}
	if got, want := strings.Join(got, ", "), "Healthy, Degraded, p sees Warning Plaintext, q sees Error NoEndpoint"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestRecordsOfIngress checks that a team sees the ingress's failed calls to its service, which can page it, and no others.
func TestRecordsOfIngress(t *testing.T) {
	m, cluster := newStore(t, func(i *intents) {
		i.server.Gateways = append(i.server.Gateways, v1.Gateway{Name: "ingressgateway", Role: v1.Ingress, Addresses: i.server.Gateways[0].Addresses})
		i.service.Expose = &v1.Expose{Hosts: []string{"shop.example"}}
	}), fleettest.ClusterPath(0)
	gateway, facts := intent.Pods{Namespace: "istio-system", Selector: "istio=ingressgateway"}, healthyFacts(m.State(), cluster)
	for _, host := range []string{"svc0.shop.svc.cluster.local", "vault.bank.svc.cluster.local"} {
		facts.FailedCalls = append(facts.FailedCalls, persistent(intent.FailedCallKey{Reporter: gateway, Reason: "Timeout", Host: host, Port: 8080})...)
	}
	acknowledge(t, m, report(cluster, facts, fleettest.Epoch)...)

	calls := reportOf(m.State(), cluster).FailedCalls(func(p intent.Path) bool { return p.IsWithin("/v2/projects/p") })
	if len(calls) != 1 || calls[0].Message != "Calls from the ingress gateway to p/in0:8080 time out." {
		t.Errorf("the team sees %+v", calls)
	}
}

// TestAgeOfFailedCalls checks the findings about a call that fails under two names. Their times must not keep clusters
// from being grouped.
func TestAgeOfFailedCalls(t *testing.T) {
	const (
		failure = "Calls from client to p/in0:8080 find no healthy endpoint. "
		clears  = " It clears about three minutes after the last failure."
	)
	cluster := fleettest.ClusterPath(1)
	groups := map[string]bool{}
	for _, c := range []struct {
		age          time.Duration
		isPersistent bool
		want         []string
	}{
		{3 * time.Minute, false, []string{"Warning: " + failure + "The last known failure was at 2026-01-02T03:01:05Z."}},
		{5 * time.Minute, false, nil},
		{0, true, []string{"Error: " + failure + "This finding was reported at 2026-01-02T03:04:05Z." + clears}},
		{11 * time.Minute, true, []string{"Error: " + failure + "This finding was reported at 2026-01-02T02:53:05Z." + clears}},
	} {
		m := newStore(t, nil)
		facts := healthyFacts(m.State(), cluster)
		for i, host := range []string{"svc0.shop.mesh.internal", "svc0.shop"} {
			call := persistent(intent.FailedCallKey{Reporter: clientPods, Reason: "NoEndpoint", Host: host, Port: 8080})[0]
			call.IsPersistent = c.isPersistent
			call.LastSeen = fleettest.Epoch.Add(-c.age - time.Duration(i)*time.Second)
			facts.FailedCalls = append(facts.FailedCalls, call)
		}
		acknowledge(t, m, report(cluster, facts, fleettest.Epoch)...)

		r := reportOf(m.State(), cluster)
		findings, _ := r.Findings("", readAll, readAll)
		var got []string
		for _, f := range findings {
			if f.Check == "FailedCalls" {
				got = append(got, fmt.Sprint(f.Level, ": ", f.Message))
			}
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("after %s (-want +got):\n%s", c.age, diff)
		}
		if c.isPersistent {
			examiner := &health.CallExaminer{State: m.State(), Load: func(...intent.Path) {}, Report: func(intent.Path) *health.Report { return r }}
			groups[fmt.Sprint(r.Key(), r.Condition(""), examiner.Keys(nil, cluster))] = true
		}
	}
	if len(groups) != 1 {
		t.Errorf("clusters that differ only in their times form these groups: %v", groups)
	}
}

// TestDenialsOfOtherRequests checks which denials the explanation of a GET request mentions.
func TestDenialsOfOtherRequests(t *testing.T) {
	for _, c := range []struct {
		asked, method, path string
		isPersistent, want  bool
	}{
		{"/items", "GET", "/orders", false, false},
		{"/items", "POST", "/items", false, false},
		{"/items", "GET", "/items/*", false, false},
		{"/items/7", "GET", "/items", false, false},
		{"/items?page=2", "GET", "/items", false, true},
		{"/items/7/price/net", "GET", "/items/*/*", false, true},
		{"/items", "", "", false, true},
		{"/items", "GET", "/orders", true, true}, // an unknown policy may deny both
	} {
		m := newStore(t, nil)
		server := fleettest.ClusterPath(0)
		facts := healthyFacts(m.State(), server)
		facts.FailedCalls = persistent(intent.FailedCallKey{
			Reporter: serverPods, IsIncoming: true, Reason: "Denied", Caller: intent.Account{Namespace: "shop", Name: "client"},
			Port: 8080, Method: c.method, Path: c.path,
		})
		facts.FailedCalls[0].IsPersistent = c.isPersistent
		acknowledge(t, m, report(server, facts, fleettest.Epoch)...)

		st := m.State()
		examiner := &health.CallExaminer{State: st, CanSee: readAllOn, Report: func(p intent.Path) *health.Report { return reportOf(st, p) }}
		e := explainQuestion(t, examiner, why.Question{
			Client: "p/g0/client", Service: fleettest.ServicePath(0, 0), Cluster: fleettest.ClusterPath(1), Method: "GET", Path: c.asked,
		})
		if strings.Contains(e.Message, "denied") != c.want {
			t.Errorf("%+v: the answer is %q", c, e.Message)
		}
	}
}
