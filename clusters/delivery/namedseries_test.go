package delivery

import (
	"fmt"
	"log/slog"
	"net"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
)

func (r *rig) scrape() string {
	registry, page := prometheus.NewRegistry(), httptest.NewRecorder()
	registry.MustRegister(NewCollector(r.observer, r))
	promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(page, httptest.NewRequest("GET", "/", nil))
	if page.Code != 200 {
		r.t.Fatal(page.Body)
	}
	return page.Body.String()
}

// namedSeries returns the named series whose names continue with the regular expression rest.
func (r *rig) namedSeries(rest string) []string {
	return regexp.MustCompile(`(?m)^`+NamedPrefix+rest+`.*`).FindAllString(r.scrape(), -1)
}

// sent returns a lasting failure of all calls from app to the host that starts with name.
func sent(app, name string, reason intent.FailureReason) intent.FailedCallFacts {
	rate := intent.FailureRate{IsFrequent: reason == intent.FailureNoEndpoint || reason == intent.FailureNoConnection}
	return intent.FailedCallFacts{IsPersistent: true, Rate: rate, FailedCallKey: intent.FailedCallKey{
		Reporter: intent.Pods{Namespace: "shop", Selector: "app=" + app}, Reason: reason, Host: name + ".shop.mesh.internal", Port: 8080,
	}}
}

// received returns a lasting failure of the calls that app receives from the service account caller.
func received(app, caller string, reason intent.FailureReason) intent.FailedCallFacts {
	return intent.FailedCallFacts{IsPersistent: true, TrustDomain: "cluster.local", FailedCallKey: intent.FailedCallKey{
		Reporter: intent.Pods{Namespace: "shop", Selector: "app=" + app}, IsIncoming: true, Reason: reason,
		Caller: intent.Account{Namespace: "shop", Name: caller}, Port: 8080,
	}}
}

func severe(f intent.FailedCallFacts) intent.FailedCallFacts {
	f.Rate = intent.FailureRate{Recent: 3600, HasHistory: true, IsOutage: true, IsFrequent: f.Reason == intent.FailureNoConnection}
	return f
}

// stray returns a failure that happens about once a minute.
func stray(f intent.FailedCallFacts) intent.FailedCallFacts {
	f.Rate = intent.FailureRate{Recent: 60, HasHistory: true}
	return f
}

// report is like fail, but edit changes the facts of the workloads with the label selector.
func (c *reportingChain) report(names, selector string, edit func(*intent.WorkloadFacts), calls ...intent.FailedCallFacts) {
	c.editWorkload = func(w *intent.WorkloadFacts) {
		if w.Workload.Selector == selector {
			edit(w)
		}
	}
	c.fail(names, calls...)
	c.editWorkload = nil
}

// copyOfRecord returns a deep copy of a cluster's spec, because the snapshot cache may be reading the stored one.
func (c *reportingChain) copyOfRecord(cluster intent.Path) *v1.ClusterSpec {
	return fleettest.CopySpec(cluster, c.State().Get(cluster).ClusterSpec())
}

func removePods(w *intent.WorkloadFacts)    { w.Pods, w.HasReadyPod = nil, false }
func failPods(w *intent.WorkloadFacts)      { w.HasReadyPod = false }
func changeAccount(w *intent.WorkloadFacts) { w.Pods[0].ServiceAccount = "other" }

// probe makes the clusters report a result for each of their probes of server, and the calls as failed.
func (c *reportingChain) probe(names, server string, result intent.ProbeResult, calls ...intent.FailedCallFacts) {
	c.probes = nil
	for _, address := range c.State().Get(intent.ClusterPath("edge", server)).ClusterSpec().Gateways[0].Addresses {
		c.probes = append(c.probes, intent.ProbeFacts{Cluster: "edge/" + server, Address: net.JoinHostPort(address, "15443"), Result: result})
	}
	c.fail(names, calls...)
	c.probes = nil
}

// addCollector adds an app to a project. It runs on cluster, and calls local-0 in the shops, and central-0.
func (c *reportingChain) addCollector(project, cluster string) (call func(name string) intent.FailedCallFacts) {
	group := &intent.GroupRef{Project: project, Group: "office"}
	c.put(group.Path(), &intent.GroupSpec{Namespace: "office", Placements: []intent.Placement{
		{App: "collector", Clusters: []intent.ClusterRef{{ClusterProvider: "edge", Cluster: cluster}}},
	}})
	spec := fleettest.ChainServiceSpec("local-0")
	spec.PerClusterNames = true
	c.put(fleettest.ChainService("local-0"), spec)
	for _, service := range []string{"local-0", "central-0"} {
		client := fleettest.ClientSpec()
		client.Group, client.App, client.ServiceAccount = group, "collector", "collector"
		client.Labels = map[string]string{"app": "collector"}
		c.put(fleettest.ChainService(service)+"/clients/collector", client)
	}
	return func(name string) intent.FailedCallFacts {
		f := sent("collector", name, "NoConnection")
		f.Reporter.Namespace = "office"
		return f
	}
}

// TestNamedSeries breaks a chain of four shops and two data centers.
func TestNamedSeries(t *testing.T) {
	const shops, centers = "shop-0 shop-1 shop-2 shop-3", "dc-0 dc-1"
	toCenter := sent("local-0", "central-0", "NoConnection")
	var out strings.Builder
	for _, test := range []struct {
		name  string
		cause func(*reportingChain)
	}{
		{"nothing fails", func(*reportingChain) {}},
		{"the data centers go dark", func(c *reportingChain) { c.disconnect(centers); c.fail(shops, toCenter) }},
		{"a second outage during the first", func(c *reportingChain) {
			c.disconnect(centers)
			c.fail(shops, toCenter)
			c.fail("shop-0 shop-1", toCenter, sent("local-6", "local-5", "NoEndpoint"), sent("local-7", "local-5", "Timeout"))
		}},
		{"fewer than half of the callers fail", func(c *reportingChain) { c.fail("shop-0 shop-1", toCenter) }},
		{"the failing shops go offline", func(c *reportingChain) { c.fail(shops, toCenter); c.disconnect(shops) }},
		{"one forging shop is online alone", func(c *reportingChain) {
			c.disconnect("shop-1 shop-2 shop-3 " + centers)
			c.fail("shop-0", toCenter, severe(received("local-5", "local-6", "NoConnection")), sent("local-0", "invented", "NoEndpoint"))
		}},
		{"one shop forges failed calls and probes for a working service", func(c *reportingChain) {
			c.disconnect("shop-1 shop-2 shop-3")
			c.probe("shop-0", "dc-0", intent.ProbeNoConnection, toCenter)
		}},
		{"stray failures at both ends", func(c *reportingChain) {
			c.fail(shops, stray(toCenter), stray(sent("local-6", "local-5", "NoEndpoint")))
			c.fail(centers, stray(received("central-0", "local-0", "NoConnection")))
		}},
		{"stray failures while one center is offline", func(c *reportingChain) { c.disconnect("dc-0"); c.fail(shops, stray(toCenter)) }},
		{"stray failures just after the hub's restart", func(c *reportingChain) { c.later = 0; c.fail(shops, stray(toCenter)) }},
		{"rare calls to dark centers", func(c *reportingChain) { c.disconnect(centers); c.fail(shops, stray(toCenter)) }},
		{"rare calls to a service without a ready pod", func(c *reportingChain) {
			c.report(centers, "app=central-0", failPods)
			c.fail(shops, stray(toCenter))
		}},
		{"a service without pods that nobody calls", func(c *reportingChain) { c.report(centers, "app=central-0", removePods) }},
		{"another project calls a service without pods", func(c *reportingChain) {
			call := c.addCollector("bank", "shop-0")("central-0")
			c.report(centers, "app=central-0", removePods)
			c.fail("shop-0", stray(call))
		}},
		{"another project calls a service that has pods in one center", func(c *reportingChain) {
			call := c.addCollector("bank", "shop-0")("central-0")
			c.report("dc-0", "app=central-0", removePods)
			c.fail("shop-0", call)
		}},
		{"another project calls a service without pods, and one center is offline", func(c *reportingChain) {
			call := c.addCollector("bank", "shop-0")("central-0")
			c.report(centers, "app=central-0", removePods)
			c.disconnect("dc-1")
			c.fail("shop-0", call)
		}},
		{"another project calls a shop without pods by its name", func(c *reportingChain) {
			call := c.addCollector("bank", "dc-0")("shop-0.edge.local-0")
			c.report(shops, "app=local-0", removePods)
			c.fail("dc-0", call)
		}},
		{"one shop's local service has no pods", func(c *reportingChain) {
			c.report("shop-0", "app=local-5", removePods, sent("local-6", "local-5", "NoEndpoint"))
		}},
		{"a client has no pods in the only center, and its service has stray failures", func(c *reportingChain) {
			c.addCollector("retail", "dc-0")
			c.report("dc-0", "app=collector", removePods)
			c.disconnect("dc-1")
			c.fail(shops, stray(toCenter))
		}},
		{"a client's service account has changed", func(c *reportingChain) {
			c.addCollector("bank", "dc-0")
			c.report("dc-0", "app=collector", changeAccount)
		}},
		{"a center calls closed shops by their names", func(c *reportingChain) {
			c.disconnect(shops)
			c.fail("dc-0", c.addCollector("bank", "dc-0")("shop-0.edge.local-0"))
		}},
		{"a center calls closed shops by the global name", func(c *reportingChain) {
			c.disconnect(shops)
			c.fail("dc-0", c.addCollector("bank", "dc-0")("local-0"))
		}},
		{"a shop has just opened", func(c *reportingChain) {
			c.later = 0
			c.fail("dc-0", c.addCollector("bank", "dc-0")("shop-0.edge.local-0"))
		}},
		{"a center can't call one open shop", func(c *reportingChain) { c.fail("dc-0", c.addCollector("bank", "dc-0")("shop-0.edge.local-0")) }},
		{"another project's only caller fails", func(c *reportingChain) { c.fail("dc-0", c.addCollector("bank", "dc-0")("central-0")) }},
		{"an app refuses unknown callers", func(c *reportingChain) { c.fail(centers, severe(received("central-0", "", "NoConnection"))) }},
		{"an app refuses a few unknown callers", func(c *reportingChain) { c.fail(centers, received("central-0", "", "NoConnection")) }},
		{"stray timeouts", func(c *reportingChain) { c.fail(shops, stray(sent("local-0", "central-0", "Timeout"))) }},
		{"stray resets", func(c *reportingChain) { c.fail(shops, stray(sent("local-0", "central-0", "Reset"))) }},
		{"an outage of timeouts has become usual", func(c *reportingChain) {
			call := severe(sent("local-0", "central-0", "Timeout"))
			call.Rate.IsOutage = false
			c.fail(shops, call)
		}},
		{"an outage of timeouts", func(c *reportingChain) { c.fail(shops, severe(sent("local-0", "central-0", "Timeout"))) }},
		{"a client is denied", func(c *reportingChain) { c.fail(centers, received("central-0", "local-0", "Denied")) }},
		{"a stranger is denied", func(c *reportingChain) { c.fail(centers, severe(received("central-0", "stranger", "Denied"))) }},
		{"audited and injected failures", func(c *reportingChain) {
			c.fail(shops, severe(received("local-5", "local-6", "Audited")), severe(sent("local-0", "central-0", "Injected")))
		}},
		{"an outside host", func(c *reportingChain) {
			c.put(fleettest.ChainGroup+"/external-services/central-0",
				&v1.ExternalServiceSpec{App: "local-0", Host: "pay.example", Port: 8080, Protocol: "HTTP"})
			outside := toCenter
			outside.Host = "pay.example"
			c.fail(shops, outside)
		}},
	} {
		c := newReportingChain(t, 4)
		test.cause(c)
		fmt.Fprintln(&out, strings.Join(append([]string{"# " + test.name}, c.namedSeries("(errors|service|gateway|cluster)")...), "\n"))
	}
	golden.Check(t, "testdata/namedseries.txt", out.String())
}

// probeLocally makes the data centers report the probes of their own services: the first ones fail, and the next ones pass.
func (c *reportingChain) probeLocally(failing, passing int) {
	for i := range failing + passing {
		p := intent.ProbeFacts{Port: intent.PortRef{Namespace: "shop", Service: fmt.Sprint("central-", i), Port: 8080}}
		p.Result = intent.ProbeVerified
		if i < failing {
			p.Result = intent.ProbeNoAnswer
		}
		c.probes = append(c.probes, p)
	}
	c.fail("dc-0 dc-1")
	c.probes = nil
}

// TestCauses checks who else is paged if the bank's calls to central-0 fail. That service belongs to retail, and runs in both centers.
func TestCauses(t *testing.T) {
	const centers, service, gateway = "dc-0 dc-1", "app=central-0", "istio=eastwestgateway"
	owner := func(check string) []string {
		return []string{
			NamedPrefix + `service_cause{check="` + check + `",project="retail",service="retail/prod/central-0"} 1`,
			NamedPrefix + `service_outage{project="retail",service="retail/prod/central-0"} 1`,
		}
	}
	platform := func(check string) []string {
		return []string{
			NamedPrefix + `cluster_cause{check="` + check + `",cluster="dc-0"} 1`,
			NamedPrefix + `cluster_cause{check="` + check + `",cluster="dc-1"} 1`,
		}
	}
	removeService := func(w *intent.WorkloadFacts) { w.Service = nil }
	undeploy := func(w *intent.WorkloadFacts) { *w = intent.WorkloadFacts{Workload: w.Workload} }
	routeToMissingVersion := func(c *reportingChain, calls ...intent.FailedCallFacts) {
		split := []v1.Split{{Weight: 100, Version: &v1.Version{Labels: map[string]string{"version": "v2"}}}}
		c.put(fleettest.ChainService("central-0")+"/routes/canary", &v1.RouteSpec{Split: split})
		c.report(centers, service, func(w *intent.WorkloadFacts) { w.MissingVersions = []string{"version=v2"} }, calls...)
	}
	atGateway := sent("", "central-0", "NoEndpoint")
	atGateway.Reporter = intent.Pods{Namespace: "istio-system", Selector: gateway}
	expireCA := func(c *reportingChain) {
		c.caExpiry = fleettest.Epoch.Add(-time.Hour)
		c.fail(centers)
		c.caExpiry = time.Time{}
	}

	for name, test := range map[string]struct {
		cause  func(*reportingChain)
		reason intent.FailureReason // of the bank's calls; "" if none fails
		isRare bool
		want   []string
	}{
		"no finding": {cause: func(*reportingChain) {}, reason: "NoConnection"},
		"no ready pod": {
			cause: func(c *reportingChain) { c.report(centers, service, failPods) }, reason: "Reset", isRare: true, want: owner("Pods"),
		},
		"no Service": {
			cause: func(c *reportingChain) { c.report(centers, service, removeService) }, reason: "NoConnection", want: owner("Service"),
		},
		"no Service in one center": {cause: func(c *reportingChain) { c.report("dc-0", service, removeService) }, reason: "NoConnection"},
		"another service has no Service": {
			cause: func(c *reportingChain) { c.report(centers, "app=central-1", removeService) }, reason: "NoConnection",
		},
		"the app is not deployed yet": {cause: func(c *reportingChain) { c.report(centers, service, undeploy) }},
		"its pods are starting": {
			cause: func(c *reportingChain) {
				c.report(centers, service, func(w *intent.WorkloadFacts) { w.HasReadyPod, w.IsStarting = false, true })
			},
			reason: "NoConnection",
		},
		"the centers are offline": {
			cause: func(c *reportingChain) { c.report(centers, service, removeService); c.disconnect(centers) }, reason: "NoConnection",
		},
		"the centers are planned": {
			cause: func(c *reportingChain) {
				c.report(centers, service, removePods)
				for i := range fleettest.DataCenters {
					record := c.copyOfRecord(fleettest.DataCenterPath(i))
					record.Planned = true
					c.MustApply(t, fleettest.PutOp(t, fleettest.DataCenterPath(i), record, "tier", "dc"))
				}
			},
			reason: "NoConnection",
		},

		"a route to a version without pods": {
			cause: func(c *reportingChain) { routeToMissingVersion(c, atGateway) }, reason: "NoConnection", want: owner("Version"),
		},
		"that route gets a stray call": {
			cause: func(c *reportingChain) { routeToMissingVersion(c, stray(atGateway)) }, reason: "NoConnection", isRare: true,
		},
		"that route is unused": {cause: func(c *reportingChain) { routeToMissingVersion(c) }},
		"that route is unused, and the calls fail for another reason": {
			cause: func(c *reportingChain) { routeToMissingVersion(c) }, reason: "NoConnection",
		},

		"the gateways have no ready pod": {
			cause: func(c *reportingChain) { c.report(centers, gateway, failPods) }, reason: "NoConnection", want: platform("Gateway"),
		},
		"the gateways have no Service": {
			cause: func(c *reportingChain) { c.report(centers, gateway, removeService) }, reason: "NoConnection", want: platform("Gateway"),
		},
		"a gateway's proxy rejects its configuration": {
			cause:  func(c *reportingChain) { c.report(centers, gateway, rejectConfiguration) },
			reason: "NoConnection", want: platform("ProxyRejection"),
		},
		"the service's proxy rejects its configuration": {
			cause:  func(c *reportingChain) { c.report(centers, service, rejectConfiguration) },
			reason: "NoConnection", want: owner("ProxyRejection"),
		},
		"the CAs have expired":                   {cause: expireCA, reason: "Handshake", want: platform("CAExpiry")},
		"the CAs have expired, and nobody calls": {cause: expireCA},
		"a finding that can't cause the failure": {
			cause: func(c *reportingChain) { c.report(centers, service, removeService) }, reason: "Handshake",
		},
		"the caller forges probes": {
			cause: func(c *reportingChain) {
				call := sent("local-0", "central-0", "NoConnection")
				c.probe("shop-1", "dc-0", intent.ProbeNoConnection, call)
				c.probe("shop-2", "dc-1", intent.ProbeNoConnection)
			},
		},

		"one probe fails, and another passes": {
			cause: func(c *reportingChain) { c.probeLocally(1, 1) }, reason: "NoConnection", want: owner("Probe"),
		},
		"three probes fail, and another passes": {
			cause: func(c *reportingChain) { c.probeLocally(3, 1) }, reason: "NoConnection", want: owner("Probe"),
		},
		"the only probe fails": {cause: func(c *reportingChain) { c.probeLocally(1, 0) }, reason: "NoConnection"},
		"both probes fail":     {cause: func(c *reportingChain) { c.probeLocally(2, 0) }, reason: "NoConnection"},
		"all three probes fail": {
			cause: func(c *reportingChain) { c.probeLocally(3, 0) }, reason: "NoConnection", want: platform("Probe"),
		},
		"probes fail, and nobody calls": {cause: func(c *reportingChain) { c.probeLocally(3, 0) }},
	} {
		c := newReportingChain(t, 3)
		call := c.addCollector("bank", "shop-0")("central-0")
		test.cause(c)
		call.Reason = test.reason
		if test.isRare {
			call = stray(call)
		}
		if test.reason != "" {
			c.fail("shop-0", call)
		}
		expect(t, name, test.want, c.namedSeries(`(\w+_cause|service_outage\{project="retail".*\} 1)`))
	}
}

func rejectConfiguration(w *intent.WorkloadFacts) {
	w.Proxies = []intent.ProxyProblem{{Pod: "a", State: intent.ProxyRejecting, Message: "unknown filter"}}
}

// TestCausesOfRefusals checks that a refusal pages only if it is frequent, the intents allow the call, and a finding explains it.
func TestCausesOfRefusals(t *testing.T) {
	deny := intent.PolicyFacts{Kind: "AuthorizationPolicy", Namespace: "shop", Name: "own", Action: "DENY", HasRules: true}
	allow := deny
	allow.Action = "ALLOW"
	denied := received("central-0", "local-0", "Denied")
	for name, test := range map[string]struct {
		policy intent.PolicyFacts
		call   intent.FailedCallFacts
		want   []string
	}{
		"a client": {deny, severe(denied), []string{
			NamedPrefix + `service_cause{check="ForeignPolicy",project="retail",service="retail/prod/central-0"} 1`,
			NamedPrefix + `service_outage{project="retail",service="retail/prod/central-0"} 1`,
		}},
		"a client, now and then":       {deny, stray(denied), nil},
		"a stranger":                   {deny, severe(received("central-0", "stranger", "Denied")), nil},
		"a policy that can only allow": {allow, severe(denied), nil},
	} {
		c := newReportingChain(t, 1)
		c.foreignPolicies = []intent.PolicyFacts{test.policy}
		c.fail("dc-0 dc-1", test.call)
		expect(t, name, test.want, c.namedSeries(`(\w+_cause|service_outage.*\} 1)`))
	}
}

// TestWrongTargetPort has a Service that leads calls to a pod port which no intent declares, and on which all calls are denied.
func TestWrongTargetPort(t *testing.T) {
	denied := func(caller string, podPort int) intent.FailedCallFacts {
		call := severe(received("central-0", caller, "Denied"))
		call.Port = podPort
		return call
	}
	for name, test := range map[string]struct {
		call intent.FailedCallFacts
		want []string
	}{
		"a client": {denied("local-0", 9090), []string{
			NamedPrefix + `service_cause{check="TargetPort",project="retail",service="retail/prod/central-0"} 1`,
			NamedPrefix + `service_outage{project="retail",service="retail/prod/central-0"} 1`,
		}},
		"a client, now and then":   {stray(denied("local-0", 9090)), nil},
		"a client at another port": {denied("local-0", 9091), nil},
		"a stranger":               {denied("stranger", 9090), nil},
	} {
		c := newReportingChain(t, 1)
		spec := fleettest.ChainServiceSpec("central-0")
		spec.Ports[0].TargetPort = 8080
		c.put(fleettest.ChainService("central-0"), spec)
		c.report("dc-0 dc-1", "app=central-0", func(w *intent.WorkloadFacts) { w.Service.Ports[0].TargetPorts = []int{9090} }, test.call)
		expect(t, name, test.want, c.namedSeries(`(\w+_cause|service_outage)`))
	}
}

// TestGatewaySeries breaks the gateway of dc-0, which four shops and the other data center call.
func TestGatewaySeries(t *testing.T) {
	const shops, gateway = "shop-0 shop-1 shop-2 shop-3", "istio=eastwestgateway"
	unready := []string{NamedPrefix + `gateway_unready{cluster="dc-0",role="eastwest"} 1`}
	counts := func(failing, probing int) []string {
		return []string{
			fmt.Sprint(NamedPrefix, `gateway_failing_clusters{cluster="dc-0"} `, failing),
			fmt.Sprint(NamedPrefix, `gateway_probing_clusters{cluster="dc-0"} `, probing),
		}
	}
	breakGateway := func(c *reportingChain) {
		c.report("dc-0", gateway, removePods)
		c.probe(shops, "dc-0", intent.ProbeNoConnection)
	}
	editRecord := func(c *reportingChain, edit func(*v1.ClusterSpec)) {
		record := c.copyOfRecord(fleettest.DataCenterPath(0))
		edit(record)
		c.MustApply(t, fleettest.PutOp(t, fleettest.DataCenterPath(0), record, "tier", "dc"))
	}

	for name, test := range map[string]struct {
		cause func(*reportingChain)
		want  []string
	}{
		"all connect":        {func(c *reportingChain) { c.probe(shops, "dc-0", intent.ProbeConnected) }, nil},
		"it has no pod":      {breakGateway, append(counts(4, 4), unready...)},
		"its pod is unready": {func(c *reportingChain) { c.report("dc-0", gateway, failPods) }, unready},
		"it only lacks its Service": {func(c *reportingChain) {
			c.report("dc-0", gateway, func(w *intent.WorkloadFacts) { w.Service = nil })
		}, nil},
		"nobody needs the gateway of a shop": {func(c *reportingChain) { c.report(shops, gateway, removePods) }, nil},
		"the center is dark":                 {func(c *reportingChain) { breakGateway(c); c.disconnect("dc-0") }, counts(4, 4)},
		"one shop connects, and one is offline": {func(c *reportingChain) {
			c.probe(shops, "dc-0", intent.ProbeNoConnection)
			c.probe("shop-0", "dc-0", intent.ProbeVerified)
			c.disconnect("shop-1")
		}, counts(2, 3)},
		"a service behind it doesn't answer": {func(c *reportingChain) { c.probe(shops, "dc-0", intent.ProbeNoAnswer) }, nil},
		"no app is deployed behind it": {func(c *reportingChain) {
			c.editWorkload = func(w *intent.WorkloadFacts) {
				if !w.Workload.IsGateway {
					*w = intent.WorkloadFacts{Workload: w.Workload}
				}
			}
			c.fail("dc-0")
			c.editWorkload = nil
			c.probe(shops, "dc-0", intent.ProbeNoConnection)
		}, nil},
		"the shops report a target that the hub did not assign": {func(c *reportingChain) {
			c.probe(shops, "shop-0", intent.ProbeNoConnection)
		}, nil},
		"the shops report an old address": {func(c *reportingChain) {
			c.probe(shops, "dc-0", intent.ProbeNoConnection)
			editRecord(c, func(record *v1.ClusterSpec) {
				record.Gateways = slices.Clone(record.Gateways)
				record.Gateways[0].Addresses = []string{"203.0.113.77"}
			})
		}, nil},
		"the center is planned": {func(c *reportingChain) {
			breakGateway(c)
			editRecord(c, func(record *v1.ClusterSpec) { record.Planned = true })
		}, nil},
		"the center is quarantined": {func(c *reportingChain) {
			breakGateway(c)
			change := &rules.QuarantineChange{Cluster: fleettest.DataCenterPath(0)}
			if err := c.Run(rules.Command{Kind: rules.Quarantine, At: fleettest.Epoch, Quarantine: change}); err != nil {
				t.Fatal(err)
			}
		}, nil},
	} {
		c := newReportingChain(t, 4)
		test.cause(c)
		expect(t, name, test.want, c.namedSeries("gateway"))
	}
}

// TestOutagesAtIngress has records of the data centers' ingress gateways, which have no client.
func TestOutagesAtIngress(t *testing.T) {
	atIngress := func(reason intent.FailureReason, isFrequent, isIncoming bool) intent.FailedCallFacts {
		return intent.FailedCallFacts{IsPersistent: true, Rate: intent.FailureRate{IsFrequent: isFrequent}, FailedCallKey: intent.FailedCallKey{
			Reporter: intent.Pods{Namespace: "istio-system", Selector: "istio=ingressgateway"}, IsIncoming: isIncoming, Reason: reason,
			Host: "central-0.shop.svc.cluster.local", Port: 8080,
		}}
	}
	outage := []string{NamedPrefix + `service_outage{project="retail",service="retail/prod/central-0"} 1`}

	withoutCertificate := func(host string) intent.FailedCallFacts {
		call := atIngress("NoCertificate", false, false)
		call.Host, call.Port = host, 443
		return call
	}

	for _, isPlacedAsApp := range []bool{false, true} {
		c := newReportingChain(t, 1)
		for i := range fleettest.DataCenters {
			record := c.copyOfRecord(fleettest.DataCenterPath(i))
			ingress := v1.Gateway{Name: "ingressgateway", Role: v1.Ingress, Addresses: record.Gateways[0].Addresses}
			record.Gateways = append(slices.Clone(record.Gateways), ingress)
			c.MustApply(t, fleettest.PutOp(t, fleettest.DataCenterPath(i), record, "tier", "dc"))
		}
		spec := fleettest.ChainServiceSpec("central-0")
		spec.Expose = &v1.Expose{Hosts: []string{"shop.example"}, TLS: &v1.Certificates{CredentialName: "shop"}}
		c.put(fleettest.ChainService("central-0"), spec)
		if isPlacedAsApp { // as for a central ingress, which calls a service of the shops
			group := &intent.GroupRef{Project: "retail", Group: "gateways"}
			c.put(group.Path(), &intent.GroupSpec{Namespace: "istio-system", Placements: []intent.Placement{
				{App: "ingress", Clusters: []intent.ClusterRef{{ClusterProvider: "edge", Cluster: "dc-0"}, {ClusterProvider: "edge", Cluster: "dc-1"}}},
			}})
			client := fleettest.ClientSpec()
			client.Group, client.App, client.Labels = group, "ingress", map[string]string{"istio": "ingressgateway"}
			client.ServiceAccount = ""
			c.put(fleettest.ChainService("local-0")+"/clients/ingress", client)
		}

		for name, test := range map[string]struct {
			call intent.FailedCallFacts
			want []string
		}{
			"no endpoint":                         {atIngress("NoEndpoint", true, false), outage},
			"no endpoint now and then":            {atIngress("NoEndpoint", false, false), nil},
			"a handshake with the app":            {atIngress("Handshake", false, false), outage},
			"a handshake with a stranger":         {atIngress("Handshake", false, true), nil},
			"a stranger's path":                   {atIngress("NoRoute", false, false), nil},
			"a lost Secret":                       {severe(withoutCertificate("shop.example")), outage},
			"a scanner, before the Secret exists": {stray(withoutCertificate("shop.example")), nil},
			"another host's Secret":               {severe(withoutCertificate("other.example")), nil},
		} {
			c.fail("dc-0 dc-1", test.call)
			expect(t, fmt.Sprintf("%s (placed as an app: %t)", name, isPlacedAsApp), test.want, c.namedSeries("service_outage"))
		}
	}
}

// failEverything makes the calls to 30 services fail in each shop.
func (c *reportingChain) failEverything(shops int) {
	var calls []intent.FailedCallFacts
	for i := range fleettest.LocalServices {
		calls = append(calls, sent(fmt.Sprint("local-", (i+1)%fleettest.LocalServices), fmt.Sprint("local-", i), "NoEndpoint"))
	}
	for i := range fleettest.CentralServices {
		calls = append(calls, sent(fmt.Sprint("local-", i), fmt.Sprint("central-", i), "NoEndpoint"))
	}
	c.fail(shopNames(shops), calls...)
}

func shopNames(count int) string {
	var names []string
	for i := range count {
		names = append(names, fleettest.ShopPath(i).Name())
	}
	return strings.Join(names, " ")
}

func TestLimitsOfNamedSeries(t *testing.T) {
	if testing.Short() {
		t.Skip("it builds 1,000 shops")
	}
	c := newReportingChain(t, 1000)
	c.failEverything(1)
	expect(t, "the errors of one shop", maxErrorsPerCluster, len(c.namedSeries("errors")))

	c.failEverything(1000)
	call := c.addCollector("bank", "dc-0")
	c.fail("dc-0", call("central-0"), call("local-0"))
	series := c.namedSeries("")
	count := func(pattern string) int {
		return len(regexp.MustCompile(pattern).FindAllString(strings.Join(series, "\n"), -1))
	}
	expect(t, "the errors of the last shop, of its project and of another, and the outages", []int{2, maxErrorsPerProject, 1, 32},
		[]int{count(`"shop-999"`), count(`errors.*project="retail"`), count(`errors.*project="bank"`), count(`service_outage.* 1`)})
	expect(t, "whether the rest is counted", true, slices.Contains(series, NamedPrefix+`omitted{kind="errors"} 28000`))
	expect(t, "the next scrape", series, c.namedSeries(""))
}

func TestErrorLog(t *testing.T) {
	var out strings.Builder
	c := newReportingChain(t, 1)
	log := errorLog{observer: c.observer, logger: slog.New(slog.NewTextHandler(&out, nil))}
	after := func(change func()) []string {
		change()
		out.Reset()
		log.update(t.Context(), c.State())
		return regexp.MustCompile(`level=.*`).FindAllString(out.String(), -1)
	}
	const labels = " cluster=shop-0 project=retail service=retail/prod/central-0 check=FailedCalls"
	var none []string

	expect(t, "a healthy fleet", none, after(func() {}))
	expect(t, "an outage", []string{`level=WARN msg="error appeared"` + labels},
		after(func() { c.fail("shop-0", sent("local-0", "central-0", "NoConnection")) }))
	expect(t, "a minute later", none, after(func() {}))
	expect(t, "the server is offline", none, after(func() { c.disconnect("dc-0") }))
	expect(t, "the shop is offline", none, after(func() { c.disconnect("shop-0") }))
	expect(t, "the shop has just rebooted", none, after(func() { c.later = 0; c.reconnect("shop-0 dc-0"); c.fail("shop-0 dc-0") }))
	expect(t, "the calls work", []string{`level=INFO msg="error cleared"` + labels}, after(func() { c.later = settled }))

	// The effect of a user's own DENY policy stays unknown for good, which must not keep an error open.
	c.foreignPolicies = []intent.PolicyFacts{{Kind: "AuthorizationPolicy", Namespace: "shop", Name: "own", Action: "DENY", HasRules: true}}
	local := strings.Replace(labels, "central-0", "local-5", 1)
	expect(t, "a second outage", []string{`level=WARN msg="error appeared"` + local},
		after(func() { c.fail("shop-0", sent("local-6", "local-5", "NoEndpoint")) }))
	expect(t, "its end", []string{`level=INFO msg="error cleared"` + local}, after(func() { c.fail("shop-0") }))

	expect(t, "the lines for 30 errors", []int{20, 10, 0},
		[]int{len(after(func() { c.failEverything(1) })), len(after(func() {})), len(after(func() {}))})
}
