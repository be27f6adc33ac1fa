package effect_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/topology"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/effect"
	"github.com/meshwright/meshwright/snapshot/review/internal/clusterclass"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
	"github.com/meshwright/meshwright/snapshot/review/traffic"
	"github.com/meshwright/meshwright/snapshot/review/why"
	"github.com/meshwright/meshwright/snapshot/review/wording"
)

// expectAccessNotes applies ops and checks that the plan's notes about implicit access equal want.
func expectAccessNotes(t *testing.T, m *fleettest.MemoryStore, want []string, ops ...intent.Op) {
	t.Helper()
	old, next, changes := m.MustChange(t, ops...)
	if diff := cmp.Diff(want, effect.AccessNotes(old, next, changes)); diff != "" {
		t.Errorf("notes (-want +got):\n%s", diff)
	}
}

// explainGet returns the outcome of an app's GET request to the first service.
func explainGet(t *testing.T, st *state.State, app, path string) response.Outcome {
	t.Helper()
	q := why.Question{Client: app, Service: fleettest.ServicePath(0, 0), Cluster: fleettest.ClusterPath(0), Method: "GET", Path: path}
	e, err := why.Explain(t.Context(), why.QueryContext{
		State:          st,
		CanSee:         func(intent.Path, ...intent.Path) bool { return true },
		ExplainUnknown: func(intent.Path, intent.Revision) string { return "" },
		Confirmed: func(clusters ...intent.Path) map[intent.Path]why.Confirmation {
			confirmed := map[intent.Path]why.Confirmation{}
			for _, cluster := range clusters {
				confirmed[cluster] = why.Confirmation{Revision: st.Revision()}
			}
			return confirmed
		},
	}, q)
	if err != nil {
		t.Fatal(err)
	}
	return e.Outcome
}

func TestPeers(t *testing.T) {
	const denied = "the pods of svc0.shop.mesh.internal can no longer call each other as peers"
	shared := []string{denied + ", because other apps may also use the service account db"}
	own, other, second := fleettest.GroupPath(0), fleettest.GroupPath(1), fleettest.ServicePath(0, 1)
	const foreign = "/v2/projects/q/groups/g"
	job := map[string]string{"job": "db"}
	asDefault := traffictest.AccountsOp(t, own, "shop", map[string]string{"server": "default"})
	allow := traffictest.ServiceOp(t, func(s *v1.ServiceSpec) { s.CallsBetweenReplicas = v1.ReplicasAllow })
	samePods := fleettest.ServiceSpec(0)
	samePods.ServiceName, samePods.Ports[0].Port, samePods.CallsBetweenReplicas = "admin", 9090, v1.ReplicasDeny
	open := fleettest.ServiceSpec(1)
	open.Authorization = v1.AuthorizeOpen

	for name, test := range map[string]struct {
		ops   []intent.Op
		cause response.Cause
		notes []string
	}{
		"same account in another namespace": {[]intent.Op{traffictest.AccountsOp(t, other, "bank", job)}, response.CausePeer, nil},
		"same account in another project":   {[]intent.Op{traffictest.AccountsOp(t, foreign, "shop", job)}, response.CausePeer, nil},
		"another version of the app":        {[]intent.Op{traffictest.AccountsOp(t, other, "shop", map[string]string{"server": "db"})}, response.CausePeer, nil},
		"no sidecar":                        {[]intent.Op{traffictest.ServiceOp(t, func(s *v1.ServiceSpec) { s.Mesh = v1.MeshNone })}, response.CausePeer, nil},
		"allowed with the default account":  {[]intent.Op{asDefault, allow}, response.CausePeer, nil},
		"denied":                            {[]intent.Op{traffictest.ServiceOp(t, func(s *v1.ServiceSpec) { s.CallsBetweenReplicas = v1.ReplicasDeny })}, response.CauseNotAClient, []string{denied}},
		"denied by another service":         {[]intent.Op{fleettest.PutOp(t, second, samePods)}, response.CauseNotAClient, []string{denied}},
		"shared with another group":         {[]intent.Op{traffictest.AccountsOp(t, other, "shop", job)}, response.CauseNotAClient, shared},
		"shared with a client of another service": {
			[]intent.Op{fleettest.PutOp(t, second, open), fleettest.PutOp(t, second+"/clients/job", &intent.ClientSpec{App: "job", Labels: map[string]string{"app": "job"}, ServiceAccount: "db"})},
			response.CauseNotAClient, shared,
		},
		"default account": {
			[]intent.Op{asDefault},
			response.CauseNotAClient,
			[]string{denied + ", because other apps may also use the service account default"},
		},
		"allowed with an unknown account": {
			[]intent.Op{fleettest.PutOp(t, own, fleettest.GroupSpec("shop", 0, 0)), allow},
			response.CauseNotAClient,
			[]string{denied + ", because the service account of app server is unknown"},
		},
		"its own client": {
			[]intent.Op{fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/server", &intent.ClientSpec{App: "server", Labels: map[string]string{"app": "server0"}, Access: v1.AccessListed})},
			response.CauseNoMatchingRule,
			[]string{denied},
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := traffictest.StoreWithAccounts(t)
			expectAccessNotes(t, m, test.notes, test.ops...)
			if got := explainGet(t, m.State(), "server", "/"); got.Cause != test.cause {
				t.Errorf("a peer gets %+v, want the cause %s", got, test.cause)
			}
			if got := explainGet(t, m.State(), response.AnyClient, "/"); got.Verdict != response.VerdictRefused {
				t.Errorf("another app gets %+v", got)
			}
		})
	}
}

func TestAuditAllowsPeers(t *testing.T) {
	m := traffictest.StoreWithAccounts(t)
	m.MustApply(t, traffictest.ServiceOp(t, func(s *v1.ServiceSpec) { s.Authorization = v1.AuthorizeAudit }))
	for app, want := range map[string]string{"server": "would allow GET /", "client": "would refuse GET /"} {
		if got := explainGet(t, m.State(), app, "/").Message; !strings.HasSuffix(got, want) {
			t.Errorf("%s gets %q, want %q", app, got, want)
		}
	}
}

// verdictAtPods evaluates the first service's policies for a call from id to a port on the service's pods. The
// port need not be a service port.
func verdictAtPods(st *state.State, id admit.Identity, port int) admit.Verdict {
	s, cluster := traffic.NewBuilder(st, clusterclass.NewFleet(nil, st)), fleettest.ClusterPath(0)
	e := admit.Evaluation{ID: id, Cluster: st.Get(cluster).ClusterSpec(), Port: port, IsHTTP: true}
	return e.Decide(s.PoliciesOf(s.PodsOf(st.Get(fleettest.ServicePath(0, 0)), cluster)))
}

func TestClientsGetListedPorts(t *testing.T) {
	m, path := traffictest.StoreWithAccounts(t), fleettest.ServicePath(0, 0)
	expectPorts := func(account string, want ...int) {
		t.Helper()
		got := slices.DeleteFunc([]int{8080, 9090}, func(port int) bool {
			return len(verdictAtPods(m.State(), admit.Identity{TrustDomain: "cluster.local", Namespace: "shop", Account: account}, port).Allow) == 0
		})
		if !slices.Equal(got, want) {
			t.Errorf("%s can call the ports %v, want %v", account, got, want)
		}
	}

	expectAccessNotes(t, m, nil, fleettest.PutOp(t, path+"/clients/c", fleettest.ClientSpec()))
	expectPorts("client", 8080)
	expectPorts("db", 8080, 9090)

	expectAccessNotes(t, m, []string{"the clients of svc0.shop.mesh.internal can call all ports of its pods: to restrict them to the listed ports, specify targetPort for each port"},
		traffictest.ServiceOp(t, func(s *v1.ServiceSpec) { s.Ports[0].TargetPort = 0 }))
	expectPorts("client", 8080, 9090)

	expectAccessNotes(t, m, []string{"the clients of svc0.shop.mesh.internal can no longer call the unlisted ports of its pods"},
		traffictest.ServiceOp(t, func(s *v1.ServiceSpec) { s.Ports[0].TargetPort, s.Headless = 0, true }))
	expectPorts("client", 8080)

	unlisted := fleettest.ClientRuleSpec("GET")
	unlisted.Ports = []int{9090}
	m.MustApply(t, fleettest.PutOp(t, path+"/clients/c/rules/ap", unlisted),
		fleettest.PutOp(t, path+"/clients/server", &intent.ClientSpec{App: "server", Labels: map[string]string{"app": "server0"}}))
	expectPorts("client", 9090)
	expectPorts("db", 8080, 9090)
}

func TestSharedAccountNotes(t *testing.T) {
	m, client := traffictest.StoreWithAccounts(t), fleettest.ServicePath(0, 0)+"/clients/c"
	note := func(apps string) []string {
		return []string{apps + " can call svc0.shop.mesh.internal with the permissions of app client, through the shared service account shop/client"}
	}
	expectAccessNotes(t, m, nil, traffictest.AccountsOp(t, fleettest.GroupPath(0), "shop", map[string]string{"server": "db", "client": "client", "carts": "client"}))
	expectAccessNotes(t, m, note("p/g0/carts"), fleettest.PutOp(t, client, fleettest.ClientSpec()))
	expectAccessNotes(t, m, nil, traffictest.ServiceOp(t, func(s *v1.ServiceSpec) { s.Ports[0].Port = 80 }))

	// An app gains access only when it is placed in the client's trust domain.
	accounts, apart := map[string]string{"job": "client"}, fleettest.ClusterSpec(1)
	apart.TrustDomain = "apart.example"
	elsewhere := &intent.GroupSpec{Namespace: "shop", ServiceAccounts: accounts, Placements: []intent.Placement{{App: "job", Clusters: fleettest.ClusterRefs(1)}}}
	expectAccessNotes(t, m, nil, fleettest.PutOp(t, fleettest.ClusterPath(1), apart), fleettest.PutOp(t, fleettest.GroupPath(1), elsewhere))
	together := fleettest.ClusterSpec(1)
	together.TrustDomain = intent.IstioTrustDomain
	expectAccessNotes(t, m, note("p/g1/job"), fleettest.PutOp(t, fleettest.ClusterPath(1), together))
	expectAccessNotes(t, m, nil, fleettest.PutOp(t, fleettest.ClusterPath(1), apart))
	expectAccessNotes(t, m, note("p/g1/job"), traffictest.AccountsOp(t, fleettest.GroupPath(1), "shop", accounts))

	expectAccessNotes(t, m, note("p/g0/carts and p/g1/job"), fleettest.PutOp(t, client+"/rules/ap", fleettest.ClientRuleSpec("GET")))
}

func TestSharedAccountInListedNamespace(t *testing.T) {
	m := traffictest.StoreWithAccounts(t)
	client := fleettest.ClientSpec()
	client.Namespaces = []string{"shop", "batch"}
	client.ServiceAccount = "" // only the group declares it
	m.MustApply(t, fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/c", client))

	jobRunsAs := func(account string) intent.Op {
		return fleettest.PutOp(t, fleettest.GroupPath(1), &intent.GroupSpec{
			Namespace:       "batch",
			ServiceAccounts: map[string]string{"job": account},
			Placements:      []intent.Placement{{App: "job", Clusters: fleettest.ClusterRefs(1)}}, // not the client's cluster
		})
	}
	want := "p/g1/job can call svc0.shop.mesh.internal with the permissions of app client, through the shared service account batch/client"
	expectAccessNotes(t, m, nil, jobRunsAs("job"))
	expectAccessNotes(t, m, []string{want}, jobRunsAs("client"))
	expectAccessNotes(t, m, nil, jobRunsAs("job"))
}

// A policy admits an ingress gateway by its namespace, and with it a client's neighbors there.
func TestNeighborsInGatewayNamespace(t *testing.T) {
	path := fleettest.ServicePath(0, 0)
	gatewayClient := fleettest.PutOp(t, path+"/clients/gateway", &intent.ClientSpec{IngressGateway: true})
	exposure := traffictest.ServiceOp(t, func(s *v1.ServiceSpec) { s.Expose = &v1.Expose{} })
	redirect := fleettest.PutOp(t, path+"/routes/r", &v1.RouteSpec{Redirect: &v1.Redirect{Path: "/"}})

	for name, test := range map[string]struct {
		gatewayNamespace string
		clientCluster    int // the service runs on cluster 0
		ops              []intent.Op
		want             []string
	}{
		"a gateway client":               {"shop", 1, []intent.Op{gatewayClient}, []string{"shop/*"}},
		"an exposed service":             {"shop", 1, []intent.Op{exposure}, []string{"shop/*"}},
		"on the service's cluster":       {"shop", 0, []intent.Op{gatewayClient}, []string{"shop/*"}},
		"a gateway that is not admitted": {"shop", 1, nil, nil},
		"a gateway in its own namespace": {"edge", 1, []intent.Op{gatewayClient}, nil},
		"a redirect admits nobody":       {"edge", 1, []intent.Op{exposure, redirect}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			server := fleettest.ClusterSpec(0)
			ingress := server.Gateways[0]
			ingress.Name = "front"
			ingress.Role = v1.Ingress
			ingress.Namespace = test.gatewayNamespace
			server.Gateways = append(server.Gateways, ingress)

			m := fleettest.Clusters(t, 2)
			m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(0), server))
			m.MustApply(t, fleettest.GroupOps(t, 0, fleettest.GroupSpec("shop", 0, test.clientCluster))...)
			m.MustApply(t, traffictest.ServiceOp(t, func(*v1.ServiceSpec) {}), fleettest.PutOp(t, path+"/clients/c", fleettest.ClientSpec()))
			for _, op := range test.ops {
				m.MustApply(t, op)
			}

			var got []string
			for _, call := range traffictest.Must(traffic.NewGraph(t.Context(), m.State(), traffic.Query{})).Calls {
				if call.From == string(response.NodeAnyApp) {
					got = append(got, call.Identity)
				}
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("the undeclared callers (-want +got):\n%s", diff)
			}
		})
	}
}

func TestPlaintextClient(t *testing.T) {
	m, path := traffictest.StoreWithAccounts(t), fleettest.ServicePath(0, 0)
	scraper := func(isPlaintext bool) intent.Op {
		return fleettest.PutOp(t, path+"/clients/scraper", &intent.ClientSpec{App: "scraper", Labels: map[string]string{"app": "scraper"}, CIDRs: []string{"10.1.0.0/16"}, Plaintext: isPlaintext})
	}
	expect := func(id admit.Identity, port int, want string) {
		t.Helper()
		v := verdictAtPods(m.State(), id, port)
		got := v.Problem
		for _, p := range v.Allow {
			got += wording.DescribeVerdict(&p, "allowed")
		}
		if got != want {
			t.Errorf("%+v at port %d: got %q, want %q", id, port, got, want)
		}
	}
	from := func(cidr string) string {
		return "calls are allowed if source.ip is " + cidr + " and connection.sni is not *_.svc0.shop.svc.cluster.local"
	}
	const strict = "the service requires mutual TLS"
	inMesh := fleettest.ClientSpec()
	inMesh.CIDRs = []string{"10.2.0.0/16"}

	m.MustApply(t, fleettest.PutOp(t, path+"/clients/c", inMesh), scraper(false))
	expect(admit.Identity{}, 8080, strict)

	m.MustApply(t, scraper(true))
	expect(admit.Identity{}, 8080, from("10.1.0.0/16"))
	expect(admit.Identity{}, 9090, strict)
	expect(admit.Identity{TrustDomain: "cluster.local", Namespace: "shop", Account: "stranger"}, 8080, from("10.2.0.0/16"))

	m.MustApply(t, fleettest.RemoveOp(path+"/clients/c"))
	if topology.ListsAddresses(m.State(), m.State().Get(path)) {
		t.Error("the client limits the callers at ingress gateways")
	}

	m.MustApply(t, traffictest.ServiceOp(t, func(s *v1.ServiceSpec) { s.Authorization = v1.AuthorizeOpen }))
	expect(admit.Identity{}, 8080, strict)
}

// narrowerServiceOps returns the operations that add a second service, which selects a subset of the first
// service's pods.
func narrowerServiceOps(t *testing.T, st *state.State, peers string) []intent.Op {
	group := *st.Get(fleettest.GroupPath(0)).GroupSpec()
	group.AppLabels = map[string]map[string]string{"server": {"app": "server0", "role": "primary"}}
	spec := fleettest.ServiceSpec(1)
	spec.Labels, spec.CallsBetweenReplicas = nil, peers
	return []intent.Op{fleettest.PutOp(t, fleettest.GroupPath(0), &group), fleettest.PutOp(t, fleettest.ServicePath(0, 1), spec)}
}

func TestNarrowerServiceDeniesPeers(t *testing.T) {
	for peers, want := range map[string]response.Cause{"": response.CausePeer, v1.ReplicasDeny: response.CauseNotAClient} {
		m := traffictest.StoreWithAccounts(t)
		m.MustApply(t, narrowerServiceOps(t, m.State(), peers)...)
		if got := explainGet(t, m.State(), "server", "/"); got.Cause != want {
			t.Errorf("with peers %q, a peer gets %+v, want the cause %s", peers, got, want)
		}
	}
}

func TestAddressRuleRefusesGatewayCallsToNarrowerService(t *testing.T) {
	m, client := traffictest.StoreWithAccounts(t), fleettest.ClientSpec()
	client.CIDRs = []string{"10.2.0.0/16"}
	m.MustApply(t, narrowerServiceOps(t, m.State(), "")...)
	m.MustApply(t, fleettest.PutOp(t, fleettest.ServicePath(0, 0)+"/clients/c", client), fleettest.PutOp(t, fleettest.ServicePath(0, 2), fleettest.ServiceSpec(2)))

	got := ""
	for _, p := range verdictAtPods(m.State(), admit.Identity{TrustDomain: "cluster.local", Namespace: "shop", Account: "stranger"}, 8080).Allow {
		got += wording.DescribeVerdict(&p, "allowed")
	}
	const want = "calls are allowed if source.ip is 10.2.0.0/16 and connection.sni is not *_.svc0.shop.svc.cluster.local or *_.svc1.shop.svc.cluster.local"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestGroupClientCalls(t *testing.T) {
	m := traffictest.StoreWithAccounts(t)
	group := *m.State().Get(fleettest.GroupPath(0)).GroupSpec()
	group.Clients = []intent.GroupClient{{Name: "client", Allow: []string{"GET /export"}}}
	old, next, changes := m.MustChange(t, fleettest.PutOp(t, fleettest.GroupPath(0), &group))

	const want = "p/g0/client on c0 can now call svc0.shop.mesh.internal:8080: GET /export is allowed; goes to its own cluster; uses mutual TLS"
	if got := effect.EffectsOf(t, old, next, changes).Traffic; len(got) != 1 || got[0].Text != want {
		t.Errorf("the plan has %+v, want %s", got, want)
	}
	for path, want := range map[string]response.Cause{"/export": response.CauseClient, "/items": response.CauseNoMatchingRule} {
		if got := explainGet(t, next, "client", path); got.Cause != want {
			t.Errorf("GET %s: got %+v, want the cause %s", path, got, want)
		}
	}
}

func TestGatewayClient(t *testing.T) {
	m, client := traffictest.StoreWithAccounts(t), fleettest.ServicePath(0, 0)+"/clients/gateway"
	record := fleettest.ClusterSpec(0)
	record.Gateways = append(record.Gateways, v1.Gateway{Name: "ingress", Role: v1.Ingress, Namespace: "edge"})
	m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(0), record))

	expectAccessNotes(t, m, []string{"no route to svc0.shop.mesh.internal is generated for the ingress gateways, so callers outside the mesh reach only what your own routes lead to"},
		fleettest.PutOp(t, client, &intent.ClientSpec{IngressGateway: true, Namespaces: []string{}, CIDRs: []string{}}),
		fleettest.PutOp(t, client+"/rules/get", fleettest.ClientRuleSpec("GET")))
	got := []response.Cause{explainGet(t, m.State(), "gateway", "/").Cause, explainGet(t, m.State(), "gateway", "/admin").Cause, explainGet(t, m.State(), "client", "/").Cause}
	if diff := cmp.Diff([]response.Cause{response.CauseClient, response.CauseNoMatchingRule, response.CauseNotAClient}, got); diff != "" {
		t.Errorf("causes (-want +got):\n%s", diff)
	}
}

func TestExposureNote(t *testing.T) {
	expectAccessNotes(t, traffictest.StoreWithAccounts(t), []string{"the ingress gateways publish all paths of svc0.shop.mesh.internal as shop.example, whatever the app's own gateway routes allow"},
		traffictest.ServiceOp(t, func(s *v1.ServiceSpec) { s.Expose = &v1.Expose{Hosts: []string{"shop.example"}} }))
}

// TestGatewayPortNote checks that a plan says when the ingress gateways gain or lose the unlisted ports of an exposed service.
func TestGatewayPortNote(t *testing.T) {
	m := fleettest.NewMemoryStore()
	site := func(targetPort any) []intent.Op {
		edit := map[string]any{"site.clients": nil, "site.callsBetweenReplicas": "deny", "site.targetPort": targetPort}
		return traffictest.FleetOps(t, m, traffictest.EditedFleet(t, edit))
	}
	m.MustApply(t, site(8080)...)

	const gateways = "the ingress gateways that expose site.shop.mesh.internal "
	expectAccessNotes(t, m, []string{gateways + "can call all ports of its pods: to restrict them to the listed ports, specify targetPort for each port"}, site(nil)...)
	expectAccessNotes(t, m, []string{gateways + "can no longer call the unlisted ports of its pods"}, site(8080)...)
}
