package health_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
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
	const global = "svc0.shop.mesh.internal"
	noEndpoint := sent("NoEndpoint", global, 8080)
	local := func(i *intents) { i.group.Placements[1].Clusters = fleettest.ClusterRefs(0) }
	onlyGET := func(i *intents) {
		i.more = []intent.Op{fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/c/access-points/get", &v1.AccessPointSpec{Action: v1.Allow, URL: []string{"/", "/items/*"}, Access: []string{"GET"}})}
	}

	checkEvidence(t, "testdata/failedcalls.txt", []evidenceCase{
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
		{"an undeclared port", nil, sent("NoRoute", global, 9090)},
		{"a host outside the mesh", nil, sent("NoConnection", "svc0.shop.example", 8080)},
		{"the server's gateway has no ready pod", nil, with(noEndpoint, func(e *evidence) { e.server.Kubernetes.Workloads[0].HasReadyPod = false })},
		{"a reverse proxy keeps the Host", nil, func(e *evidence) {
			e.client.FailedCalls = persistent(intent.FailedCallKey{Reporter: clientPods, Reason: "Reset", Host: "svc0.shop.svc", Address: "10.96.0.9", Port: 8080, Method: "GET", Path: "/"})
		}},
		{"an unknown address", nil, with(sent("NoConnection", "", 443), func(e *evidence) { e.client.FailedCalls[0].Address = "192.0.2.9" })},
		{"a request was refused before the last change", onlyGET, with(request("Denied", "client", "GET", "/"), func(e *evidence) { e.server.FailedCalls[0].IsPersistent = false })},
		{"a timeout", nil, sent("Timeout", global, 8080)},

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
		{"a client calls a pod's address", local, received(intent.FailedCallKey{Reason: "Plaintext", Peer: clientPods, Port: 8080})},
		{"the pods call each other's addresses", nil, received(intent.FailedCallKey{Reason: "Plaintext", Peer: serverPods, Port: 8080})},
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
		own.App, own.Labels, own.TargetPort = "client", map[string]string{"app": "client"}, 8080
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
