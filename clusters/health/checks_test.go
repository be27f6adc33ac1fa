package health_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters/health"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/golden"
)

const (
	fleetRoot = "f1ee7f1ee7f1ee7f1ee7f1ee7f1ee7f1ee7f1ee7f1ee7f1ee7f1ee7f1ee7f1ee"
	otherRoot = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
)

// healthyFacts returns the facts of a cluster that matches its cluster record and the intents.
func healthyFacts(st *state.State, cluster intent.Path) *intent.ClusterFacts {
	record := st.Get(cluster).ClusterSpec()
	k := &intent.KubernetesFacts{
		Istiods: []intent.IstiodFacts{{Namespace: "istio-system", Revision: "default", ClusterDomain: "cluster.local", AcceptsAnyTrustDomain: true}},
		Roots:   []string{fleetRoot}, Network: record.NetworkName(), Localities: []intent.Locality{{Region: record.Region, Zone: record.Zone}},
		Namespaces: []intent.NamespaceFacts{{Name: "shop", Injection: "enabled"}},
	}
	workloads := new(health.Cache).Watchlist(st, cluster).Workloads
	for len(workloads) > 0 && workloads[len(workloads)-1].IsGateway { // no call uses these gateways, so no check needs their facts
		workloads = workloads[:len(workloads)-1]
	}
	for _, w := range workloads {
		f := intent.WorkloadFacts{Workload: w, HasReadyPod: true, Pods: []intent.PodFacts{{ServiceAccount: "client", DataPlane: v1.Sidecar, DNSCapture: true, AcceptsHBONE: true}}}
		switch {
		case w.IsGateway:
			f.Service = &intent.ServiceFacts{Addresses: record.Gateways[0].Addresses, Ports: []intent.PortFacts{{Port: 15443}, {Port: 80}, {Port: 443}}}
		case w.Service != "":
			f.Pods[0].ServiceAccount = "server"
			f.Service = &intent.ServiceFacts{Ports: []intent.PortFacts{{Port: 8080, TargetPorts: []int{8080}, Protocol: "HTTP"}}}
		}
		k.Workloads = append(k.Workloads, f)
	}
	return &intent.ClusterFacts{Kubernetes: k, Meshes: []intent.MeshFacts{{
		Release: "1.30.1", HasXDSSource: true, TrustDomain: record.TrustDomain, RootNamespace: "istio-system",
		DNSCapture: true, PathNormalization: v1.DecodeAndMergeSlashes,
	}}}
}

// report returns the status updates that are stored when an agent reports facts at the given time.
func report(cluster intent.Path, facts *intent.ClusterFacts, at time.Time) []intent.ClusterStatus {
	return []intent.ClusterStatus{
		{Cluster: cluster, Agent: &intent.AgentStatus{Acknowledgment: intent.Acknowledgment{At: at}, Report: &intent.AgentReport{}}},
		{Cluster: cluster, Facts: &intent.FactsStatus{At: at, Facts: facts}},
	}
}

func acknowledge(t testing.TB, m *fleettest.MemoryStore, acknowledgments ...intent.ClusterStatus) {
	t.Helper()
	if err := m.Run(rules.Command{Kind: rules.Acknowledge, At: fleettest.Epoch, Acknowledgments: acknowledgments}); err != nil {
		t.Fatal(err)
	}
}

func readAll(intent.Path) bool { return true }

func reportOf(st *state.State, cluster intent.Path) *health.Report {
	return health.NewEvaluator(st, fleettest.Epoch, nil).Report(cluster, true)
}

// intents holds the intents for a service on cluster 0 with a client on cluster 1.
type intents struct {
	clientLabels []string // of the client's cluster, as pairs of a key and a value

	server, client *v1.ClusterSpec
	group          *intent.GroupSpec
	service        *v1.ServiceSpec
	more           []intent.Op
}

// facts holds the facts of both clusters, with shortcuts to parts of the serving cluster's facts.
type facts struct {
	server, client           *intent.ClusterFacts
	mesh                     *intent.MeshFacts
	k                        *intent.KubernetesFacts
	gateway, service, caller *intent.WorkloadFacts
	clockSkew                time.Duration
	clientAge                time.Duration
}

func newStore(t testing.TB, change func(*intents)) *fleettest.MemoryStore {
	i := &intents{server: fleettest.ClusterSpec(0), client: fleettest.ClusterSpec(1), group: fleettest.GroupSpec("shop", 0, 1), service: fleettest.ServiceSpec(0)}
	i.group.ServiceAccounts, i.service.Ports[0].TargetPort = map[string]string{"server": "server"}, 8080
	if change != nil {
		change(i)
	}
	m, in := fleettest.NewMemoryStore(), fleettest.ServicePath(0, 0)
	m.MustApply(t, slices.Concat(
		[]intent.Op{fleettest.PutOp(t, fleettest.ClusterPath(0), i.server)},
		[]intent.Op{fleettest.PutOp(t, fleettest.ClusterPath(1), i.client, i.clientLabels...)},
		fleettest.GroupOps(t, 0, i.group),
		[]intent.Op{fleettest.PutOp(t, in, i.service), fleettest.PutOp(t, in+"/clients/c", fleettest.ClientSpec())}, i.more)...)
	return m
}

// TestFindings changes one fact or intent at a time, and compares the findings of both clusters with a golden
// file. A second golden file records the effect on an allowed call and a forbidden call.
func TestFindings(t *testing.T) {
	local := func(i *intents) { i.group.Placements[1].Clusters = fleettest.ClusterRefs(0) }
	migrating := func(i *intents) { local(i); i.group.DataPlane = v1.Mixed }
	otherDomain := func(i *intents) { i.client.TrustDomain = "b.example" }
	nodePort := func(i *intents) { i.server.Gateways[0].Ports = &v1.GatewayPorts{TLS: 31443} }
	noTargetPort := func(i *intents) { i.service.Ports[0].TargetPort = 0 }
	isOpen := func(i *intents) { i.service.Authorization = v1.AuthorizeOpen }
	onlyGET := fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/c/rules/get", &v1.ClientRuleSpec{Action: v1.Allow, Paths: []string{}, Methods: []string{"GET"}})
	migratingWithRule := func(i *intents) { migrating(i); i.more = []intent.Op{onlyGET} }
	proxy := func(s intent.ProxyState) []intent.ProxyProblem {
		return []intent.ProxyProblem{{State: s, Pod: "pod-1", Message: "bad route"}}
	}
	policy := func(kind, action string, hasRules bool) func(*facts) {
		return func(f *facts) {
			f.service.ForeignPolicies = []intent.PolicyFacts{{Kind: kind, Namespace: "shop", Name: "local", Action: action, HasRules: hasRules}}
		}
	}
	defaultDeny := intent.PolicyFacts{Kind: "AuthorizationPolicy", Namespace: "istio-system", Name: "default-deny", Action: "ALLOW"}
	onPort := func(action string, port int, isUnconditional bool) intent.PolicyFacts {
		return intent.PolicyFacts{Kind: "AuthorizationPolicy", Namespace: "shop", Name: "port", Action: action, HasRules: true, Ports: []int{port}, IsUnconditional: isUnconditional}
	}
	policies := func(list ...intent.PolicyFacts) func(*facts) {
		return func(f *facts) { f.service.ForeignPolicies = list }
	}
	ingress := func(i *intents) {
		local(i)
		i.server.Gateways[0].Role, i.service.Expose = v1.Ingress, &v1.Expose{Hosts: []string{"shop.example"}}
	}
	withPort := func(port, target int) func(*facts) {
		return func(f *facts) {
			f.service.Service.Ports = append(f.service.Service.Ports, intent.PortFacts{Port: port, TargetPorts: []int{target}, Protocol: "HTTP"})
		}
	}
	opens := func(ports ...int) func(*intents) { return func(i *intents) { i.service.OpenPorts = ports } }
	ambient := func(change func(*facts)) func(*facts) {
		return func(f *facts) {
			f.service.Pods[0].DataPlane, f.caller.Pods[0].DataPlane = v1.Ambient, v1.Ambient
			change(f)
		}
	}
	// routing sets the routing objects of both clusters. They are in the namespace shop unless they name another.
	routing := func(objects ...string) func(*facts) {
		return func(f *facts) {
			for _, text := range objects {
				o := intent.RoutingFacts{Namespace: "shop", Name: "chart"}
				if err := yaml.UnmarshalStrict([]byte("{"+text+"}"), &o); err != nil {
					t.Fatal(err)
				}
				f.k.Routing = append(f.k.Routing, o)
			}
			f.client.Kubernetes.Routing = f.k.Routing
		}
	}
	const (
		routes    = "kind: VirtualService, hosts: [svc0.shop.svc.cluster.local], "
		rule      = "kind: DestinationRule, hosts: [svc0.shop.svc.cluster.local], "
		wildcard  = "kind: DestinationRule, namespace: istio-system, hosts: ['*.local'], "
		allLocal  = "kind: Gateway, hosts: ['*.local'], "
		policyOf  = "hasPolicy: true, tls: [{}]"
		ourRule   = rule + "isManaged: true, hasSubsets: true"
		atGateway = ourRule + ", namespace: istio-system, exportTo: [.]"
		entry     = "kind: ServiceEntry, namespace: egress, hosts: [bank.example], "
		ourEntry  = "kind: ServiceEntry, isManaged: true, hosts: [bank.example], ports: [{port: 80, isHTTP: true}]"
		public    = "kind: VirtualService, gateways: [istio=eastwestgateway], destinations: [svc0.shop.svc.cluster.local]"
	)
	bank := func(i *intents) {
		spec := &v1.ExternalServiceSpec{App: "client", Host: "bank.example", Port: 80, Protocol: "HTTP"}
		i.more = []intent.Op{fleettest.PutOp(t, fleettest.GroupPath(0)+"/external-services/bank", spec)}
	}
	// httpRoute adds a gateway that istiod has deployed beside the apps, and its route to the service.
	httpRoute := func(f *facts) {
		f.k.Gateways = []intent.GatewayFacts{{Namespace: "shop", Name: "door", Service: "door-istio", ServiceAccount: "door-istio"}}
		routing("kind: VirtualService, parent: HTTPRoute/web, gatewayServices: [shop/door-istio], destinations: [svc0.shop.svc.cluster.local]")(f)
	}
	gatewayClient := func(i *intents) {
		i.more = []intent.Op{fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/door",
			&intent.ClientSpec{App: "client", ServiceAccount: "door-istio", Namespaces: []string{}, CIDRs: []string{}})}
	}
	closedBesideGateway := func(i *intents) { gatewayClient(i); i.group.Undeclared = v1.UndeclaredDeny }
	ownGateway := func(i *intents) { local(i); i.server.Gateways[0].Role = v1.Ingress }
	dualStackClient := func(i *intents) { i.client.IPFamilies = []v1.IPFamily{v1.IPv4, v1.IPv6} }
	enableDualStack := func(f *intent.ClusterFacts) { f.Meshes[0].DualStack, f.Kubernetes.Istiods[0].DualStack = true, true }
	uncaptured := func(f *facts) { f.service.Pods[0].HasUncapturedIPv6, f.caller.Pods[0].HasUncapturedIPv6 = true, true }
	bothGateways := func(i *intents) {
		i.server.Gateways = append(i.server.Gateways, v1.Gateway{Name: "ingressgateway", Role: v1.Ingress, Addresses: i.server.Gateways[0].Addresses})
	}
	exposed := func(i *intents) {
		bothGateways(i)
		i.service.Expose = &v1.Expose{Hosts: []string{"shop.example"}}
	}
	forwardsTo8080 := func(f *facts) {
		for _, w := range f.k.Workloads {
			if w.Workload.IsGateway {
				w.Service.Ports[1].TargetPorts = []int{8080}
			}
		}
	}
	runsUnplaced := func(f *facts) { addUnplacedServer(f.client) }
	var out, calls strings.Builder
	for _, c := range []struct {
		name    string
		intents func(*intents)
		facts   func(*facts)
	}{
		{"all is well", nil, func(*facts) {}},
		{"no facts", nil, func(f *facts) { f.server = nil }},
		{"a thousand rules for one host", local, routing(slices.Repeat([]string{wildcard + policyOf}, 1000)...)},
		{"a thousand routes for one host", local, routing(slices.Repeat([]string{routes + "hasPolicy: true"}, 1000)...)},
		{"a thousand rules for other hosts", local, routing(slices.Repeat([]string{"kind: DestinationRule, hosts: [a.example], " + policyOf}, 1000)...)},
		{"facts without content", nil, func(f *facts) { f.server = &intent.ClusterFacts{} }},
		{"no API server", nil, func(f *facts) { f.server.Kubernetes, f.server.Errors = nil, []string{"the agent has no permissions"} }},
		{"workloads that are not reported yet", nil, func(f *facts) { f.k.Workloads = nil }},

		{"no istiod", nil, func(f *facts) {
			f.server.Meshes, f.k.Istiods, f.k.IsIstiodDown, f.server.Errors = nil, nil, true, []string{"no pod is running"}
		}},
		{"no istiod for the client", nil, func(f *facts) { f.client.Kubernetes.IsIstiodDown = true }},
		{"an older release", func(i *intents) { i.server.Istio = &v1.IstioInstall{Version: "1.31.0"} }, func(*facts) {}},
		{"a newer release", func(i *intents) { i.server.Istio = &v1.IstioInstall{Version: "1.29.0"} }, func(*facts) {}},
		{"another revision", func(i *intents) { i.server.Istio = &v1.IstioInstall{Revision: "canary"} }, func(*facts) {}},
		{"no configuration source", nil, func(f *facts) { f.mesh.HasXDSSource = false }},
		{"no configuration source, with bundles", func(i *intents) { i.server.Delivery = v1.DeliverBundle }, func(f *facts) { f.mesh.HasXDSSource = false }},
		{"no DNS capture", nil, func(f *facts) { f.client.Meshes[0].DNSCapture, f.caller.Pods[0].DNSCapture = false, false }},
		{"pods that are older than DNS capture", nil, func(f *facts) { f.caller.Pods[0].DNSCapture, f.service.Pods[0].DNSCapture = false, false }},
		{"no path normalization", nil, func(f *facts) { f.mesh.PathNormalization = "" }},
		{"no path normalization for ambient pods", func(i *intents) { i.server.DataPlane = v1.Mixed }, func(f *facts) { f.mesh.PathNormalization = "" }},
		{"the record's path normalization", func(i *intents) {
			i.server.DataPlane, i.server.Istio = v1.Mixed, &v1.IstioInstall{PathNormalization: "DEFAULT"}
		}, func(f *facts) { f.mesh.PathNormalization = "" }},
		{"another root namespace", nil, func(f *facts) { f.mesh.RootNamespace = "mesh" }},
		{"another cluster domain", nil, func(f *facts) { f.k.Istiods[0].ClusterDomain = "shop.internal" }},
		{"no dual stack", func(i *intents) { i.server.IPFamilies = []v1.IPFamily{v1.IPv4, v1.IPv6} }, func(f *facts) { f.mesh.DualStack = true }},
		{"a client's cluster without IPv4", nil, func(f *facts) { f.client.Kubernetes.IPFamilies = []v1.IPFamily{v1.IPv6} }},
		{"a service's cluster without IPv4", nil, func(f *facts) { f.k.IPFamilies = []v1.IPFamily{v1.IPv6} }},
		{"no IPv4, as the record says", func(i *intents) { local(i); i.server.IPFamilies = []v1.IPFamily{v1.IPv6} }, func(f *facts) { f.k.IPFamilies = []v1.IPFamily{v1.IPv6} }},
		{"IPv4 pods behind a gateway with an IPv6 address", func(i *intents) { local(i); i.server.Gateways[0].Addresses = []string{"2001:db8::1"} }, func(f *facts) {
			f.k.IPFamilies = []v1.IPFamily{v1.IPv4}
		}},
		{"only one of the record's IP families", dualStackClient, func(f *facts) { f.client.Kubernetes.IPFamilies = []v1.IPFamily{v1.IPv4}; enableDualStack(f.client) }},
		{"dual-stack pods, and a record for IPv4", nil, func(f *facts) { f.client.Kubernetes.IPFamilies = []v1.IPFamily{v1.IPv4, v1.IPv6} }},
		{"sidecars that don't capture IPv6", nil, uncaptured},
		{"a sidecar that is older than dual stack", nil, func(f *facts) {
			enableDualStack(f.server)
			f.service.Pods = append(f.service.Pods, f.service.Pods[0])
			f.service.Pods[1].HasUncapturedIPv6 = true
		}},
		{"sidecars of an open service that don't capture IPv6", isOpen, uncaptured},
		{"sidecars of an audited service that don't capture IPv6", func(i *intents) { i.service.Authorization = v1.AuthorizeAudit }, uncaptured},
		{"an audited service in a closed namespace", func(i *intents) { i.group.Undeclared, i.service.Authorization = "deny", v1.AuthorizeAudit }, func(*facts) {}},
		{"a client in a closed namespace that doesn't capture IPv6", func(i *intents) { i.group.Undeclared = "deny" }, uncaptured},
		{"a client that doesn't capture its IPv6 virtual addresses", dualStackClient, func(f *facts) { enableDualStack(f.client); f.caller.Pods[0].HasUncapturedIPv6 = true }},
		{"an exposed TCP port that the gateway lacks", func(i *intents) { exposed(i); i.service.Ports[0].Protocol = "TCP" }, func(*facts) {}},
		{"an HTTP port that the gateway lacks", func(i *intents) { exposed(i); i.server.Gateways[1].Ports = &v1.GatewayPorts{HTTP: 8000} }, func(*facts) {}},
		{"an HTTP port that is the gateway's pod port", func(i *intents) { exposed(i); i.server.Gateways[1].Ports = &v1.GatewayPorts{HTTP: 8080} }, forwardsTo8080},
		{"an exposed TCP port that is only the gateway's pod port", func(i *intents) { exposed(i); i.service.Ports[0].Protocol = "TCP" }, forwardsTo8080},
		{"an unused HTTPS port that the gateway lacks", func(i *intents) { exposed(i); i.server.Gateways[1].Ports = &v1.GatewayPorts{HTTPS: 8443} }, func(*facts) {}},
		{"another network", nil, func(f *facts) { f.k.Network = "" }},
		{"a clock that is ahead", nil, func(f *facts) { f.clockSkew = 5 * time.Minute }},
		{"a clock that is a little behind", nil, func(f *facts) { f.clockSkew = -4 * time.Minute }},
		{"a node without labels", nil, func(f *facts) { f.k.Localities = append(f.k.Localities, intent.Locality{}) }},

		{"another trust domain", nil, func(f *facts) { f.mesh.TrustDomain = "a.example" }},
		{"an alias of the caller's trust domain", otherDomain, func(f *facts) { f.mesh.TrustDomainAliases = []string{"b.example", "old.example"} }},
		{"validation of trust domains", otherDomain, func(f *facts) {
			f.k.Istiods[0].AcceptsAnyTrustDomain, f.client.Kubernetes.Istiods[0].AcceptsAnyTrustDomain = false, false
		}},
		{"validation of one trust domain", nil, func(f *facts) { f.k.Istiods[0].AcceptsAnyTrustDomain = false }},
		{"validation of listed trust domains", otherDomain, func(f *facts) {
			f.k.Istiods[0].AcceptsAnyTrustDomain, f.mesh.OtherTrustDomains = false, []string{"b.example"}
		}},
		{"another root", nil, func(f *facts) { f.k.Roots = []string{otherRoot} }},
		{"another root, without calls between the clusters", local, func(f *facts) { f.k.Roots = []string{otherRoot} }},
		{"another root that was reported long ago", nil, func(f *facts) { f.k.Roots, f.clientAge = []string{otherRoot}, 3*time.Hour }},
		{"a second root", nil, func(f *facts) { f.k.Roots = []string{otherRoot, fleetRoot} }},
		{"roots that only one side accepts", nil, func(f *facts) { f.k.Roots, f.mesh.OtherRoots = []string{otherRoot}, []string{fleetRoot} }},
		{"roots that both sides accept", nil, func(f *facts) {
			f.k.Roots, f.mesh.OtherRoots, f.client.Meshes[0].OtherRoots = []string{otherRoot}, []string{fleetRoot}, []string{otherRoot}
		}},

		{"no gateway in the record", func(i *intents) { i.server.Gateways = nil }, func(*facts) {}},
		{"no gateway, and no caller elsewhere", func(i *intents) { local(i); i.server.Gateways = nil }, func(*facts) {}},
		{"a gateway without a ready pod", nil, func(f *facts) { f.gateway.HasReadyPod = false }},
		{"a gateway without pods", nil, func(f *facts) { f.gateway.HasReadyPod, f.gateway.Pods = false, nil }},
		{"a gateway without a Service", nil, func(f *facts) { f.gateway.Service = nil }},
		{"a gateway on the host's network", nil, func(f *facts) { f.gateway.Service, f.gateway.Pods[0].UsesHostNetwork = nil, true }},
		{"a gateway whose Service misses its pods", nil, func(f *facts) { f.gateway.Service.MissesPods = true }},
		{"a gateway without its port", nil, func(f *facts) { f.gateway.Service.Ports = nil }},
		{"a gateway without a load balancer", nil, func(f *facts) { f.gateway.Service.Addresses = nil }},
		{"a gateway at another address", nil, func(f *facts) { f.gateway.Service.Addresses = []string{"192.0.2.7"} }},
		{"a gateway without an address in the record", func(i *intents) { i.server.Gateways[0].Addresses = nil }, func(*facts) {}},
		{"a gateway at a node port", nodePort, func(f *facts) {
			f.gateway.Service = &intent.ServiceFacts{NodeAddresses: []string{"10.0.0.1", "10.0.0.2"}, Ports: []intent.PortFacts{{Port: 15443, NodePort: 31443}}}
		}},
		{"cidrs behind a gateway that hides addresses", func(i *intents) {
			ingress(i)
			office := fleettest.ClientSpec()
			office.App = "office"
			office.CIDRs = []string{"10.0.0.0/8"}
			i.more = []intent.Op{fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/office", office)}
		}, func(f *facts) { f.gateway.Service.HidesCallers = true }},
		{"an ingress gateway without a port", ingress, func(f *facts) { f.gateway.Service.Ports = []intent.PortFacts{{Port: 443}} }},
		{"an egress gateway without a ready pod", func(i *intents) {
			local(i)
			i.server.Gateways[0].Role = v1.Egress
			i.more = []intent.Op{fleettest.PutOp(t, fleettest.GroupPath(0)+"/external-services/pay",
				&v1.ExternalServiceSpec{App: "server", Host: "pay.example", Port: 443, Protocol: "TLS", EgressGateway: true})}
		}, func(f *facts) { f.gateway.HasReadyPod = false }},

		{"no pods", nil, func(f *facts) { f.service.Pods, f.caller.Pods = nil, nil }},
		{"pods that can't be created", nil, func(f *facts) { f.service.Pods, f.service.StalledController = nil, "replicaset/server-1" }},
		{"pods that are about to be created", nil, func(f *facts) {
			f.service.Pods, f.service.StalledController, f.service.IsStarting = nil, "replicaset/server-1", true
		}},
		{"no ready pods", nil, func(f *facts) { f.service.HasReadyPod, f.caller.HasReadyPod = false, false }},
		{"no label for injection", nil, func(f *facts) { f.k.Namespaces[0].Injection = "" }},
		{"a label for injection on the pods", nil, func(f *facts) { f.k.Namespaces[0].Injection, f.service.Pods[0].HasInjectionLabel = "", true }},
		{"the label of a revision", nil, func(f *facts) { f.k.Namespaces[0] = intent.NamespaceFacts{Name: "shop", Revision: "stable"} }},
		{"no sidecars", nil, func(f *facts) {
			f.k.Namespaces[0].Injection, f.service.Pods[0].DataPlane, f.caller.Pods[0].DataPlane = "", "", ""
		}},
		{"no sidecars, as intended", func(i *intents) { local(i); i.service.Mesh = v1.MeshNoProxy }, func(f *facts) { f.service.Pods[0].DataPlane = "" }},
		{"sidecars in ambient mode", func(i *intents) { local(i); i.group.Placements[0].DataPlane = v1.Ambient }, func(*facts) {}},
		{"both data planes", func(i *intents) { i.group.Placements[0].DataPlane = v1.Mixed }, func(f *facts) { f.service.Pods[0].DataPlane = v1.Ambient }},
		{"no HBONE, and no ambient mode", local, func(f *facts) { f.service.Pods[0].AcceptsHBONE = false }},
		{"no HBONE, and no ambient client", func(i *intents) { i.server.DataPlane = v1.Mixed }, func(f *facts) { f.service.Pods[0].AcceptsHBONE = false }},
		{"no HBONE for a client that still has a sidecar", migrating, func(f *facts) { f.service.Pods[0].AcceptsHBONE = false }},
		{"no HBONE for an ambient client", migrating, func(f *facts) { f.service.Pods[0].AcceptsHBONE, f.caller.Pods[0].DataPlane = false, v1.Ambient }},
		{"HBONE for an ambient client", migrating, func(f *facts) { f.caller.Pods[0].DataPlane = v1.Ambient }},
		{"a sidecar calls ambient pods", migrating, func(f *facts) { f.service.Pods[0].DataPlane = v1.Ambient }},
		{"a sidecar calls ambient pods with an HTTP rule", migratingWithRule, func(f *facts) { f.service.Pods[0].DataPlane = v1.Ambient }},
		{"ambient pods call ambient pods with an HTTP rule", migratingWithRule, func(f *facts) {
			f.service.Pods[0].DataPlane, f.caller.Pods[0].DataPlane = v1.Ambient, v1.Ambient
		}},
		{"a waypoint without a ready pod", migratingWithRule, ambient(func(f *facts) { f.service.Waypoint = intent.OutageTotal })},
		{"a waypoint that is restarting", migratingWithRule, ambient(func(f *facts) { f.service.Waypoint = intent.OutageStarting })},
		{"a waypoint without a ready pod, and a caller with a sidecar", migratingWithRule, func(f *facts) { f.service.Waypoint = intent.OutageTotal }},
		{"a waypoint label on a Service with sidecars", local, func(f *facts) { f.service.Waypoint = intent.OutageTotal }},
		{"no ztunnel for the service", migrating, ambient(func(f *facts) { f.service.Ztunnel = intent.OutageTotal })},
		{"no ztunnel for some of the service's pods", migrating, ambient(func(f *facts) { f.service.Ztunnel = intent.OutagePartial })},
		{"no ztunnel for the client", migrating, ambient(func(f *facts) { f.caller.Ztunnel = intent.OutageTotal })},
		{"other service accounts", nil, func(f *facts) {
			f.service.Pods[0].ServiceAccount, f.caller.Pods[0].ServiceAccount = "default", "default"
		}},
		{"another account of the client", nil, func(f *facts) { f.caller.Pods[0].ServiceAccount = "default" }},
		{"another account of some of the client's pods", nil, func(f *facts) {
			f.caller.Pods = append(f.caller.Pods, intent.PodFacts{ServiceAccount: "default", DataPlane: v1.Sidecar, DNSCapture: true})
		}},
		{"another account of the client of an open service", func(i *intents) { i.service.Authorization = "open" }, func(f *facts) { f.caller.Pods[0].ServiceAccount = "default" }},
		{"another account of the client, reported long ago", nil, func(f *facts) { f.caller.Pods[0].ServiceAccount, f.clientAge = "default", 3*time.Hour }},
		{"another trust domain of the client", otherDomain, func(f *facts) { f.client.Meshes[0].TrustDomain = "c.example" }},
		{"no sidecar in the service's pods", nil, func(f *facts) { f.service.Pods[0].DataPlane = "" }},
		{"no sidecar in a local client", local, func(f *facts) { f.k.Workloads[0].Pods[0].DataPlane = "" }},
		{"another account of a local service", local, func(f *facts) { f.service.Pods[0].ServiceAccount = "default" }},
		{"a client of another group", func(i *intents) {
			client := fleettest.ClientSpec()
			client.Group, client.ServiceAccount = &intent.GroupRef{Project: "p", Group: "g1"}, "audit"
			i.more = append(fleettest.GroupOps(t, 1, fleettest.GroupSpec("office", 1, 1)), fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/audit", client))
		}, func(*facts) {}},

		{"no Service", nil, func(f *facts) { f.service.Service = nil }},
		{"no Service for a local client", local, func(f *facts) { f.service.Service = nil }},
		{"a Service that misses the pods", nil, func(f *facts) { f.service.Service.MissesPods, f.service.Service.HasUnselectedPods = true, true }},
		{"a Service with other pods", nil, func(f *facts) { f.service.Service.HasOtherPods = true }},
		{"a Service without the port", nil, func(f *facts) { f.service.Service.Ports[0].Port = 80 }},
		{"another target port", nil, func(f *facts) { f.service.Service.Ports[0].TargetPorts = []int{8080, 9090} }},
		{"a target port that the intent lacks", noTargetPort, func(f *facts) { f.service.Service.Ports[0].TargetPorts = []int{9090} }},
		{"a port name that the pods lack", nil, func(f *facts) { f.service.Service.Ports[0].TargetPorts = []int{0} }},
		{"a port without a protocol", nil, func(f *facts) { f.service.Service.Ports[0].Protocol = "" }},
		{"a port with another protocol", nil, func(f *facts) { f.service.Service.Ports[0].Protocol = "TCP" }},
		{"gRPC at a port for HTTP/1.1", func(i *intents) { i.service.Ports[0].Protocol = "GRPC" }, func(*facts) {}},
		{"TCP at a port for HTTP", func(i *intents) { i.service.Ports[0].Protocol = "TCP" }, func(*facts) {}},
		{"a port that bypasses the sidecar", nil, func(f *facts) { f.service.Service.Ports[0].BypassesProxy = true }},
		{"a port that the intent closes", nil, withPort(443, 9443)},
		{"a port that an open service closes to plaintext", isOpen, withPort(443, 9443)},
		{"another port of an audited service", func(i *intents) { i.service.Authorization = v1.AuthorizeAudit }, withPort(443, 9443)},
		{"an open port", opens(9443), withPort(443, 9443)},
		{"an open port with the Service's number", opens(443), withPort(443, 9443)},
		{"an open port with both numbers", opens(443, 9443), withPort(443, 9443)},
		{"a second Service port for the declared pod port", nil, withPort(80, 8080)},
		{"the sidecar's metrics port", nil, withPort(15020, 15020)},
		{"a port that another intent of the service declares", func(i *intents) {
			other := fleettest.ServiceSpec(0)
			other.Ports[0].Port, other.Ports[0].TargetPort = 81, 9090
			i.more = []intent.Op{fleettest.PutOp(t, fleettest.ServicePath(0, 1), other)}
		}, withPort(81, 9090)},
		{"a headless Service", nil, func(f *facts) { f.service.Service.IsHeadless = true }},
		{
			"a headless Service without a global name", func(i *intents) { i.service.GlobalName = "svc0.shop.svc.cluster.local" },
			func(f *facts) { f.service.Service.IsHeadless = true },
		},
		{"a Service of the same name at the client", nil, func(f *facts) { f.client.Kubernetes.OtherServices = []string{"shop/other", "other/svc0", "shop/svc0"} }},
		{"an app that runs where it is not placed", nil, runsUnplaced},
		{"an open service that runs where it is not placed", isOpen, runsUnplaced},
		{"an app that runs outside its placement's selector", func(i *intents) {
			i.group.Placements[0] = intent.Placement{App: "server", Selector: &v1.Selector{MatchLabels: map[string]string{"tier": "center"}}}
			i.more = []intent.Op{fleettest.PutOp(t, fleettest.ClusterPath(0), i.server, "tier", "center")}
		}, runsUnplaced},
		{"too many Services", nil, func(f *facts) { f.k.OmitsServices = true }},
		{"an app that is not deployed yet, with a local client", local, func(f *facts) { f.service.Pods, f.service.Service = nil, nil }},
		{"an app and a client that are not deployed yet", nil, func(f *facts) { f.service.Pods, f.service.Service, f.caller.Pods = nil, nil, nil }},
		{"an app that is not deployed yet", nil, func(f *facts) { f.service.Pods, f.service.Service = nil, nil }},
		{"pods that are starting", nil, func(f *facts) { f.service.HasReadyPod, f.service.IsStarting = false, true }},
		{"labels that select no pod", nil, func(f *facts) { f.service.Pods, f.service.Service.HasOtherPods = nil, true }},
		{"labels of another app that select the pods", nil, func(f *facts) { f.service.Service.Overlaps = []string{"tier=db"} }},
		{"a WorkloadEntry instead of pods", nil, func(f *facts) { f.service.Pods, f.service.HasWorkloadEntry = nil, true }},
		{"a WorkloadEntry beside pods that are not ready", nil, func(f *facts) { f.service.HasReadyPod, f.service.HasWorkloadEntry = false, true }},
		{"a blue-green deployment", nil, func(f *facts) { f.service.Service.HasUnselectedPods = true }},
		{"a Service for replicas, without replicas", nil, func(f *facts) { f.service.Service.MissesPods = true }},
		{"a proxy that is receiving a change", nil, func(f *facts) { f.service.Proxies = proxy(intent.ProxyPending) }},
		{"an absent proxy", nil, func(f *facts) { f.service.Proxies = proxy(intent.ProxyAbsent) }},
		{"a stale gateway", nil, func(f *facts) { f.gateway.Proxies = proxy(intent.ProxyStale) }},
		{"a client that rejects its routes", nil, func(f *facts) { f.caller.Proxies = proxy(intent.ProxyRejecting) }},
		{"a pod with an old root", nil, func(f *facts) { f.service.Proxies = proxy(intent.ProxyOldRoot) }},
		{"a foreign ALLOW policy", nil, policy("AuthorizationPolicy", "ALLOW", true)},
		{"a foreign DENY policy", nil, policy("AuthorizationPolicy", "DENY", true)},
		{"a default-deny policy", nil, policy("AuthorizationPolicy", "ALLOW", false)},
		{"a default-deny policy at an open service", isOpen, policy("AuthorizationPolicy", "ALLOW", false)},
		{"an ALLOW policy for a metrics port", nil, policies(onPort("ALLOW", 9090, false))},
		{"an ALLOW policy for the service's port", nil, policies(onPort("ALLOW", 8080, false))},
		{"an ALLOW policy for a target port that the intent lacks", noTargetPort, func(f *facts) {
			f.service.Service.Ports[0].TargetPorts, f.service.ForeignPolicies = []int{9090}, []intent.PolicyFacts{onPort("ALLOW", 9090, false)}
		}},
		{"a DENY policy for an admin port", nil, policies(onPort("DENY", 9090, false))},
		{"a DENY policy for an open port", opens(9090), policies(onPort("DENY", 9090, false))},
		{"an ALLOW policy for a metrics port of an open service", isOpen, policies(onPort("ALLOW", 9090, false))},
		{"a default-deny policy at an audited service", func(i *intents) { i.service.Authorization = v1.AuthorizeAudit }, policies(defaultDeny)},
		{"a default-deny policy, and an ALLOW policy for all callers of an open service", isOpen, policies(defaultDeny, onPort("ALLOW", 8080, true))},
		{"a default-deny policy, and an ALLOW policy for some callers of an open service", isOpen, policies(defaultDeny, onPort("ALLOW", 8080, false))},
		{"a default-deny policy, and a managed ALLOW policy for an open service", isOpen, func(f *facts) {
			f.service.ForeignPolicies, f.service.HasManagedAllow = []intent.PolicyFacts{defaultDeny}, true
		}},
		{"a default-deny policy at an east-west gateway", nil, func(f *facts) { f.gateway.ForeignPolicies = []intent.PolicyFacts{defaultDeny} }},
		{"a default-deny policy at an ingress gateway", ingress, func(f *facts) { f.gateway.ForeignPolicies = []intent.PolicyFacts{defaultDeny} }},
		{"a default-deny policy, and an ALLOW policy for an ingress gateway", ingress, func(f *facts) {
			all := onPort("ALLOW", 0, true)
			all.Ports = nil
			f.gateway.ForeignPolicies = []intent.PolicyFacts{defaultDeny, all}
		}},
		{"a VirtualService that only forwards", nil, routing(routes)},
		{"a canary with callers in another cluster", nil, routing(routes + "hasPolicy: true")},
		{"a canary with local callers", local, routing(routes + "hasPolicy: true")},
		{"a canary without a global name", func(i *intents) { local(i); i.service.GlobalName = "svc0.shop.svc.cluster.local" }, routing(routes + "hasPolicy: true")},
		{"a VirtualService that replaces the routes of the global name", local, routing(
			"kind: VirtualService, hosts: [svc0.shop.mesh.internal], exportTo: [.]", "kind: VirtualService, hosts: [svc0.shop.mesh.internal], exportTo: [.], isManaged: true")},
		{"a DestinationRule that is merged with the gateway's subsets", nil, routing(ourRule, rule+"hasSubsets: true")},
		{"a DestinationRule that replaces the gateway's subsets", nil, routing(ourRule, rule+"exportTo: ['*']")},
		{"a DestinationRule beside the gateway's own rule", nil, routing(atGateway, rule+"exportTo: ['*'], hasSubsets: true")},
		{"a DestinationRule that replaces the gateway's own rule", nil, routing(atGateway, rule+"namespace: istio-system, exportTo: [istio-system]")},
		{"a DestinationRule that is merged with the gateway's own rule", nil, routing(atGateway, rule+"namespace: istio-system, hasSelector: true, selects: [istio=eastwestgateway]")},
		{"subsets that the gateway's own rule hides from generated ingress routes", exposed, routing(atGateway, rule+"hasSubsets: true")},
		{"a traffic policy that the gateway's own rule hides from an ingress", exposed, routing(atGateway, rule+policyOf)},
		{"subsets that the gateway's own rule hides from the app's gateway routes", func(i *intents) { bothGateways(i); isOpen(i) }, routing(
			atGateway, rule+"hasSubsets: true", strings.Replace(public, "eastwest", "ingress", 1))},
		{"a DestinationRule whose subsets are replaced", local, routing(rule+"exportTo: [.], hasSubsets: true", ourRule)},
		{"a DestinationRule that is older than the traffic policy", local, routing(rule+policyOf, ourRule+", "+policyOf)},
		{"a DestinationRule that is younger than the traffic policy", local, routing(ourRule+", "+policyOf, rule+policyOf)},
		{"a DestinationRule for other pods", local, routing(rule + "hasSelector: true, tls: [{mode: DISABLE}]")},
		{"a DestinationRule for the client's pods", local, routing(rule + "hasSelector: true, selects: [app=client], tls: [{mode: DISABLE}]")},
		{"a DestinationRule that turns off TLS for another port", local, routing(rule + "tls: [{}, {port: 9090, mode: DISABLE}]")},
		{"a wildcard DestinationRule", local, routing(wildcard + policyOf)},
		{"a wildcard DestinationRule that turns off TLS", local, routing(wildcard + "tls: [{mode: DISABLE}]")},
		{"no auto mTLS", local, func(f *facts) { f.mesh.DisablesAutoMTLS = true }},
		{"no auto mTLS, and a wildcard DestinationRule for mutual TLS", local, func(f *facts) {
			f.mesh.DisablesAutoMTLS = true
			routing(wildcard + "tls: [{mode: ISTIO_MUTUAL}]")(f)
		}},
		{"a Sidecar that imports its namespace", nil, routing("kind: Sidecar, namespace: istio-system, hosts: [./*]")},
		{"a Sidecar that hides the global name", nil, routing("kind: Sidecar, hosts: [./*.svc.cluster.local]")},
		{"a Sidecar that excludes the namespace", local, routing("kind: Sidecar, hosts: ['*/*', ~shop/*]")},
		{"a mesh-wide Sidecar, and sidecarScope", nil, routing("kind: Sidecar, namespace: istio-system, hosts: [istio-system/*]", "kind: Sidecar, isManaged: true")},
		{"a ServiceEntry with another port", bank, routing(ourEntry, entry+"ports: [{port: 80, isHTTP: true}, {port: 8443}]")},
		{"a ServiceEntry with another target port", bank, routing(ourEntry, entry+"ports: [{port: 80, targetPort: 443, isHTTP: true}]")},
		{"a ServiceEntry whose rule originates TLS", bank, routing(ourEntry, entry+"ports: [{port: 80, isHTTP: true}]",
			"kind: DestinationRule, namespace: egress, hosts: [bank.example], tls: [{mode: SIMPLE}]")},
		{"a ServiceEntry with the same port", bank, routing(ourEntry, entry+"ports: [{port: 80, isHTTP: true}]")},
		{"a ServiceEntry for its own namespace", bank, routing(ourEntry, entry+"exportTo: [.], ports: [{port: 8443}]")},
		{"a ServiceEntry that is merged", bank, routing(ourEntry, "kind: ServiceEntry, hosts: [bank.example], ports: [{port: 8443}]")},
		{"a ServiceEntry for the global name", nil, routing(strings.ReplaceAll(ourEntry, "bank.example", "svc0.shop.mesh.internal"),
			"kind: ServiceEntry, namespace: egress, hosts: [svc0.shop.mesh.internal], ports: [{port: 9090}]")},
		{"Istio's sample Gateway", nil, routing(allLocal + "gateways: [istio=eastwestgateway], tls: [{port: 15443}]")},
		{"a wildcard Gateway for all pods", nil, routing(allLocal + "tls: [{port: 15443}]")},
		{"a wildcard Gateway for other pods", nil, routing(allLocal + "gateways: [istio=other], tls: [{port: 15443}]")},
		{"a wildcard Gateway on another port", nil, routing(allLocal + "tls: [{port: 16443}]")},
		{"a wildcard Gateway for other hosts", nil, routing("kind: Gateway, hosts: ['*.bank.svc.cluster.local'], tls: [{port: 15443}]")},
		{"a wildcard Gateway, and no caller elsewhere", local, routing(allLocal + "tls: [{port: 15443}]")},
		{"gateway routes to a service that refuses the gateway", ownGateway, routing(public)},
		{"gateway routes to a service that admits the gateway", func(i *intents) {
			ownGateway(i)
			i.more = []intent.Op{fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/gateway", &intent.ClientSpec{IngressGateway: true, Namespaces: []string{}, CIDRs: []string{}})}
		}, routing(public)},
		{"an HTTPRoute to a service that refuses its gateway", nil, httpRoute},
		{"an HTTPRoute to a service that admits its gateway", gatewayClient, httpRoute},
		{"an HTTPRoute whose gateway a foreign policy may admit", nil, func(f *facts) { httpRoute(f); policy("AuthorizationPolicy", "ALLOW", true)(f) }},
		{"an HTTPRoute of a gateway with the same name elsewhere", nil, func(f *facts) { httpRoute(f); f.k.Gateways[0].Namespace = "bank" }},
		{"an HTTPRoute at the recorded gateway", ownGateway, routing(
			"kind: VirtualService, parent: HTTPRoute/web, gatewayServices: [istio-system/eastwestgateway], destinations: [svc0.shop.svc.cluster.local]")},
		{"an undeclared Service beside a gateway", gatewayClient, func(f *facts) { httpRoute(f); f.k.OtherServices = []string{"shop/other"} }},
		{"an undeclared Service beside a gateway with its own policy", gatewayClient, func(f *facts) {
			httpRoute(f)
			f.k.Gateways[0].HasAllowRule = true
			f.k.OtherServices = []string{"shop/other"}
		}},
		{"an undeclared Service in ambient mode", migrating, func(f *facts) { f.k.OtherServices = []string{"shop/other"} }},
		{"a gateway in a closed namespace", closedBesideGateway, httpRoute},
		{"a gateway with its own policy in a closed namespace", closedBesideGateway, func(f *facts) { httpRoute(f); f.k.Gateways[0].HasAllowRule = true }},
		{"a deployed gateway with the default selector", ingress, func(f *facts) {
			f.gateway.HasReadyPod, f.gateway.Pods = false, nil
			f.k.Gateways = []intent.GatewayFacts{{Namespace: "istio-system", Name: "door", Service: "eastwestgateway"}}
		}},
		{"a deployed gateway without a ready pod", func(i *intents) {
			ingress(i)
			i.server.Gateways[0].Selector = map[string]string{v1.GatewayNameLabel: "door"}
		}, func(f *facts) { f.gateway.HasReadyPod, f.gateway.Pods = false, nil }},
		{"a gateway with another service account", func(i *intents) { ingress(i); i.server.Gateways[0].ServiceAccount = "door" }, func(*facts) {}},
		{"a user's own waypoint", migrating, ambient(func(f *facts) { f.service.ForeignWaypoint = "waypoint" })},
		{"a user's own waypoint, and only sidecars", local, func(f *facts) { f.service.ForeignWaypoint = "waypoint" }},
		{"too many routing objects", nil, func(f *facts) { f.k.OmitsRouting = true }},
		{"a headless Service with an HTTP port", func(i *intents) { i.service.Headless = true }, func(f *facts) { f.service.Service.IsHeadless = true }},
		{"a foreign PeerAuthentication", nil, policy("PeerAuthentication", "", false)},
		{"a CA that is valid for a year", nil, func(f *facts) { f.mesh.CAExpiry = fleettest.Epoch.AddDate(1, 0, 0) }},
		{"a CA that expires soon", nil, func(f *facts) { f.mesh.CAExpiry = fleettest.Epoch.AddDate(0, 0, 7) }},
		{"an expired CA", nil, func(f *facts) { f.client.Meshes[0].CAExpiry = fleettest.Epoch.Add(-time.Minute) }},
		{"an API server that is restarting", nil, func(f *facts) {
			f.server.Kubernetes, f.server.Errors, f.server.IsRetrying = nil, []string{"the watch has expired"}, true
		}},
		{"a gateway with a DNS name", func(i *intents) { i.server.Gateways[0].Addresses = []string{"gateway.example"} }, func(f *facts) {
			f.gateway.Service.Addresses = []string{"192.0.2.7"}
		}},
	} {
		m, server, client := newStore(t, c.intents), fleettest.ClusterPath(0), fleettest.ClusterPath(1)
		f := &facts{server: healthyFacts(m.State(), server), client: healthyFacts(m.State(), client)}
		f.mesh, f.k = &f.server.Meshes[0], f.server.Kubernetes
		f.gateway, f.service = &f.k.Workloads[0], &f.k.Workloads[len(f.k.Workloads)-1]
		if workloads := f.client.Kubernetes.Workloads; len(workloads) > 0 {
			f.caller = &workloads[0]
		} else if i := slices.IndexFunc(f.k.Workloads, func(w intent.WorkloadFacts) bool { return w.Workload.Selector == "app=client" }); i >= 0 {
			f.caller = &f.k.Workloads[i]
		}
		c.facts(f)
		now := fleettest.Epoch
		own := report(server, f.server, now)
		own[0].Agent.Report.ClockSkewSeconds = int64(f.clockSkew.Seconds())
		acknowledge(t, m, append(own, report(client, f.client, now.Add(-f.clientAge))...)...)
		fmt.Fprintf(&out, "# %s\n", c.name)
		fmt.Fprintf(&calls, "# %s\n%s", c.name, describeCall(explainCall(t, m.State(), readAllOn)))
		isHealthy := true
		for _, cluster := range []intent.Path{server, client} {
			r := reportOf(m.State(), cluster)
			findings, _ := r.Findings("", readAll, readAll)
			for _, f := range findings {
				fmt.Fprintln(&out, strings.TrimSpace(fmt.Sprintf("%s %s %s (%s): %s\n    %s", cluster.Name(), f.Level, f.Check, f.Intent.Name(), f.Message, f.Fix)))
			}
			if got := r.Condition(""); got.State != response.StateHealthy {
				fmt.Fprintf(&out, "%s is %s (%s), and the service is %s\n", cluster.Name(), got.State, got.Reason, r.Condition(fleettest.ServicePath(0, 0)).State)
				isHealthy = false
			}
		}
		isHealthy = isHealthy && reportOf(m.State(), server).Condition(fleettest.ServicePath(0, 0)).State == response.StateHealthy
		if e := explainCall(t, m.State(), readAllOn); isHealthy && e.Verdict == response.VerdictUnknown {
			t.Errorf("%s: the service and both clusters are healthy, but the call is %s", c.name, describeCall(e))
		}

		if m.Run(rules.Command{Kind: rules.Transact, Ops: []intent.Op{onlyGET}}) == nil {
			if e := explainRequest(t, m.State(), "client", "DELETE", readAllOn); e.Verdict != response.VerdictRefused {
				fmt.Fprintf(&calls, "a forbidden call is %s: %s\n", e.Verdict, e.Cause)
			}
		}
	}
	golden.Check(t, "testdata/findings.txt", out.String())
	golden.Check(t, "testdata/calls.txt", calls.String())
}

// FuzzFacts checks that any facts that the hub accepts can be evaluated and fit into a log entry.
func FuzzFacts(f *testing.F) {
	cluster := fleettest.ClusterPath(0)
	for _, facts := range []*intent.ClusterFacts{
		healthyFacts(newStore(f, nil).State(), cluster),
		{Meshes: []intent.MeshFacts{{}}, Kubernetes: &intent.KubernetesFacts{
			Istiods: []intent.IstiodFacts{{}}, Roots: []string{""}, Workloads: []intent.WorkloadFacts{{Service: &intent.ServiceFacts{Ports: []intent.PortFacts{{}}}}},
		}},
		{Errors: []string{strings.Repeat("\xff", intent.MaxFactsBytes-20)}},
		{Meshes: make([]intent.MeshFacts, intent.MaxFactValues+1)},
	} {
		data, _ := intent.CBOREncoding.Marshal(facts)
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		facts, err := intent.DecodeClusterFacts(text)
		if err != nil {
			return
		}
		m := newStore(t, nil)
		acknowledge(t, m, report(cluster, facts, fleettest.Epoch)...)
		for i := range 2 {
			reportOf(m.State(), fleettest.ClusterPath(i)).Findings("", readAll, readAll)
		}
		if encoded, err := intent.CBOREncoding.Marshal(facts); err != nil || len(encoded) > 3*intent.MaxFactsBytes || len(facts.Meshes) > intent.MaxFactValues {
			t.Errorf("the facts have %d meshes and take %d bytes: %v", len(facts.Meshes), len(encoded), err)
		}
	})
}
