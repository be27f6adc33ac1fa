package guard

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	security "istio.io/api/security/v1beta1"
	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/generate"
	"github.com/meshwright/meshwright/snapshot/plan"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/admit"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

// rawPolicySpec returns an IstioResource that contains a policy, for the clusters with the given tier label.
func rawPolicySpec(kind, namespace, spec, tier string) *intent.IstioResourceSpec {
	out := &intent.IstioResourceSpec{Resource: v1.KubernetesObject{
		APIVersion: "security.istio.io/v1", Kind: kind, Metadata: v1.KubernetesMetadata{Name: "own", Namespace: namespace}, Spec: json.RawMessage(spec),
	}}
	if kind == "NetworkPolicy" {
		out.Resource.APIVersion = "networking.k8s.io/v1"
	}
	out.Clusters.Selector = tierSelector(tier)
	return out
}

func tierSelector(tier string) *v1.Selector {
	return &v1.Selector{MatchLabels: map[string]string{"tier": tier}}
}

func tierGroup(namespace, server, client string) *intent.GroupSpec {
	return &intent.GroupSpec{Namespace: namespace, Placements: []intent.Placement{{App: "server", Selector: tierSelector(server)}, {App: "client", Selector: tierSelector(client)}}}
}

// TestLosses makes one change per test case to a service that runs in two shops and is called by a client in a
// third cluster.
func TestLosses(t *testing.T) {
	type ops = []intent.Op
	in := fleettest.ServicePath(0, 0)
	client, raw := in+"/clients/c", fleettest.IstioResourcePath(0, 0)
	rule := client + "/rules/ap"
	put := func(path intent.Path, spec intent.Spec) ops { return ops{fleettest.PutOp(t, path, spec)} }
	remove := func(path intent.Path) ops { return ops{fleettest.RemoveOp(path)} }
	label := func(i int, tier string) ops {
		spec := fleettest.ClusterSpec(i)
		spec.Gateways = append(spec.Gateways, v1.Gateway{Name: "ingress", Role: v1.Ingress, Addresses: []string{fmt.Sprint("192.0.2.", i+1)}})
		return ops{fleettest.PutOp(t, fleettest.ClusterPath(i), spec, "tier", tier)}
	}
	group := func(spec *intent.GroupSpec) ops { return put(fleettest.GroupPath(0), spec) }
	service := func(edit func(*v1.ServiceSpec)) ops {
		return put(in, traffictest.Edited(fleettest.ServiceSpec(0), edit))
	}
	caller := func(edit func(*intent.ClientSpec)) ops {
		return put(client, traffictest.Edited(fleettest.ClientSpec(), edit))
	}
	deny := func(paths ...string) ops {
		return put(client+"/rules/no", &v1.ClientRuleSpec{Action: v1.Deny, Paths: paths, Methods: []string{"*"}})
	}
	policy := func(kind, namespace, spec, tier string) ops {
		return put(raw, rawPolicySpec(kind, namespace, spec, tier))
	}
	place := func(apps ...string) *intent.GroupSpec {
		spec := tierGroup("shop", "shop", "dc")
		spec.Placements = spec.Placements[1:]
		for _, app := range apps {
			spec.Placements = append(spec.Placements, intent.Placement{App: app, Selector: tierSelector("shop")})
		}
		return spec
	}
	second := put(fleettest.ServicePath(0, 1), traffictest.Edited(fleettest.ServiceSpec(1), func(s *v1.ServiceSpec) { s.Labels, s.Ports[0].Port = map[string]string{"app": "server0"}, 9090 }))
	labels := func(labels string) ops {
		return group(traffictest.Edited(tierGroup("shop", "shop", "dc"), func(g *intent.GroupSpec) { g.AppLabels = map[string]map[string]string{"server": plan.Labels(labels)} }))
	}
	byApp := func(text string) ops {
		return slices.Concat(labels(text), service(func(s *v1.ServiceSpec) { s.Labels = nil }))
	}
	// groupWide adds a client "client" with the rules own to the service, and an entry of that name to the group.
	groupWide := func(inherited []string, own ...string) ops {
		out := slices.Concat(
			group(traffictest.Edited(tierGroup("shop", "shop", "dc"), func(g *intent.GroupSpec) { g.Clients = []intent.GroupClient{{Name: "client", Allow: inherited}} })),
			put(in+"/clients/client", &intent.ClientSpec{App: "client", Access: v1.AccessListed}))
		for i, method := range own {
			out = append(out, put(in+"/clients/client/rules/allow-"+intent.Path(fmt.Sprint(i+1)), fleettest.ClientRuleSpec(method))...)
		}
		return out
	}
	// omitted removes the client "client" as part of a new document, which does not leave a blocked client.
	omitted := slices.Concat(service(func(*v1.ServiceSpec) {}), remove(in+"/clients/client"))
	omitted[0].Object.Document = traffictest.Must(intent.CBOREncoding.Marshal(v1.ServiceDocumentSpec{}))
	closed := group(traffictest.Edited(tierGroup("shop", "shop", "dc"), func(g *intent.GroupSpec) { g.Undeclared = v1.UndeclaredDeny }))
	withoutMesh := service(func(s *v1.ServiceSpec) { s.Mesh = v1.MeshNone })
	exposed := service(func(s *v1.ServiceSpec) { s.Expose = &v1.Expose{Hosts: []string{"shop.example.com"}} })
	const (
		shops, pods = "on c0, c1: ", " the pods with app=server0 in shop"
		open        = "anyone could call" + pods + ", which would lose authorization and mutual TLS"
		emptied     = "on c0, c1, c2: no intents would remain"
		everyPort   = shops + "the clients of service in0 could call every port of" + pods + " (specify each targetPort as a number)"
		cut         = "on c2: calls from client to svc0.shop.mesh.internal would fail: the service does not run on any cluster: "
		unplaced    = cut + "add app server to its group's placements"
		unselected  = cut + "check the selector of app server, and whether its clusters are quarantined or retired"
		inherits    = shops + "client client would be inherited from the group, and could make more calls to" + pods + " (to refuse its calls, declare it with allow: [])"
		strict      = `{"mtls":{"mode":"STRICT"}}`
		denyAdmin   = `{"selector":{"matchLabels":{"app":"db"}},"action":"DENY","rules":[{"to":[{"operation":{"paths":["/admin"]}}]}]}`
	)
	for name, test := range map[string]struct {
		before, write ops
		want          []string
	}{
		"a mistyped label":       {nil, label(1, "shpo"), []string{"on c1: no intents would remain", "on c1: " + open}},
		"a mistyped selector":    {nil, group(tierGroup("shop", "shpo", "dc")), []string{shops + "no intents would remain", shops + open, unselected}},
		"a client leaves":        {nil, group(tierGroup("shop", "shop", "shop")), []string{"on c2: no intents would remain"}},
		"another namespace":      {nil, group(tierGroup("shpo", "shop", "dc")), []string{shops + open}},
		"a cluster goes":         {nil, remove(fleettest.ClusterPath(0)), []string{"on c0: the cluster is not retired, and would keep its last configuration without receiving updates or revocations: retire a cluster before you delete it"}},
		"a planned cluster goes": {ops{fleettest.PutOp(t, fleettest.ClusterPath(3), &v1.ClusterSpec{Planned: true}, "tier", "shop")}, remove(fleettest.ClusterPath(3)), nil},
		"a new shop":             {nil, label(3, "shop"), nil},
		"a cluster joins":        {label(3, "spare"), label(3, "shop"), nil},
		"another appLabel":       {nil, service(func(s *v1.ServiceSpec) { s.Labels = map[string]string{"app": "sever0"} }), []string{shops + open}},
		"the app's labels":       {nil, byApp("app=server0"), nil},
		"other app labels":       {byApp("app=server0"), labels("app=sever0"), []string{shops + open}},
		"one more app label":     {byApp("app=server0"), labels("app=server0,release=a"), []string{shops + open}},
		"one app label less":     {byApp("app=server0,release=a"), labels("app=server0"), nil},
		"overridden labels":      {labels("app=server0"), labels("app=other"), nil},
		"another port":           {nil, service(func(s *v1.ServiceSpec) { s.Ports[0].Port, s.OpenPorts = 80, []int{9090} }), nil},
		"another name":           {nil, slices.Concat(remove(in), put(in+"-2", fleettest.ServiceSpec(0)), put(in+"-2/clients/c", fleettest.ClientSpec())), nil},
		"authorization open": {
			nil, service(func(s *v1.ServiceSpec) { s.Authorization = v1.AuthorizeOpen }),
			[]string{shops + "every workload in the mesh could call" + pods + ", which would lose authorization"},
		},
		"no mutual TLS": {
			nil, service(func(s *v1.ServiceSpec) { s.TLSMode = v1.TLSDisable }),
			[]string{shops + "callers without mutual TLS could connect to" + pods + ", which would lose mutual TLS"},
		},
		"one of two services goes": {second, remove(fleettest.ServicePath(0, 1)), []string{everyPort}},
		"one of two services opens": {
			slices.Concat(second, put(fleettest.ServicePath(0, 1)+"/clients/c", fleettest.ClientSpec())), service(func(s *v1.ServiceSpec) { s.Authorization = v1.AuthorizeOpen }),
			[]string{shops + "every workload in the mesh could call" + pods + ", which would lose authorization on port 8080"},
		},
		"a NetworkPolicy goes": {
			withoutMesh, service(func(s *v1.ServiceSpec) { s.Mesh, s.Labels = v1.MeshNone, map[string]string{"app": "other"} }),
			[]string{shops + "anyone could call" + pods + ", which would lose their NetworkPolicy"},
		},
		"sidecars replace a NetworkPolicy": {withoutMesh, put(in, fleettest.ServiceSpec(0)), []string{everyPort}},
		"tokens go": {
			service(func(s *v1.ServiceSpec) {
				s.JWT = []v1.JWTRule{{Issuer: "i", JWKSURI: "https://i.example/keys"}}
			}), put(in, fleettest.ServiceSpec(0)),
			[]string{shops + "the jwt setting of service in0 would no longer validate the tokens of calls to" + pods},
		},

		"an unrelated app":                 {nil, group(place("server", "new")), nil},
		"a service and its placement":      {nil, slices.Concat(remove(in), group(place())), []string{emptied, shops + open}},
		"a deleted service":                {nil, remove(in), []string{emptied, shops + open}},
		"a mistyped app":                   {nil, group(place("sever")), []string{shops + "no intents would remain", shops + open, unplaced}},
		"a deleted group":                  {nil, remove(fleettest.GroupPath(0)), []string{emptied, shops + open}},
		"an emptied group":                 {nil, slices.Concat(remove(in), group(&intent.GroupSpec{Namespace: "shop"})), []string{emptied, shops + open}},
		"a rename with a mistyped app":     {nil, slices.Concat(remove(in), put(in+"-2", fleettest.ServiceSpec(0)), group(place("sever"))), []string{emptied, shops + open}},
		"an app moves without its service": {nil, slices.Concat(remove(in), group(place()), fleettest.GroupOps(t, 1, place("server"))), []string{emptied, shops + open}},

		"another method": {nil, put(rule, fleettest.ClientRuleSpec("POST")), nil},
		"a wider grant":  {nil, put(rule+"2", &v1.ClientRuleSpec{Action: v1.Allow, Paths: []string{"*"}, Methods: []string{"*"}}), nil},
		"an emptied list": {
			nil, put(rule, traffictest.Edited(fleettest.ClientRuleSpec("GET"), func(s *v1.ClientRuleSpec) { s.Paths = []string{} })),
			[]string{shops + "client c could call" + pods + " with no restriction on paths"},
		},
		"the last client rule is pruned": {
			nil, slices.Concat(remove(rule), put(client, fleettest.ClientSpec())),
			[]string{shops + "client c could make any call to" + pods + " (to allow no calls, write allow: [])"},
		},
		"the last client rule is deleted":             {nil, remove(rule), nil},
		"a DENY grows":                                {deny("/admin"), deny("/admin*", "/debug"), nil},
		"a DENY shrinks":                              {deny("/admin", "/"), deny("/admin"), []string{shops + "the deny rules of client c would no longer refuse some calls to" + pods}},
		"a DENY of calls that nothing allows shrinks": {deny("/admin", "/debug"), deny("/admin"), nil},
		"a client goes with its DENY":                 {slices.Concat(deny("/admin"), put(client+"2", fleettest.ClientSpec())), remove(client), nil},
		"the group allows everything":                 {groupWide(nil, "GET"), omitted, []string{inherits}},
		"the group allows another method":             {groupWide([]string{"POST /"}, "GET"), omitted, []string{inherits}},
		"an exemption from the group goes":            {groupWide([]string{"GET /"}), omitted, []string{inherits}},
		"a deletion by name":                          {groupWide(nil, "GET"), remove(in + "/clients/client"), nil},
		"the group allows less":                       {groupWide([]string{"GET /"}, "GET", "POST"), omitted, nil},
		"a lost account":                              {nil, caller(func(s *intent.ClientSpec) { s.ServiceAccount = "" }), []string{shops + "every workload in namespace shop could impersonate client c and call" + pods}},
		"a named namespace":                           {nil, caller(func(s *intent.ClientSpec) { s.Namespaces = []string{"jobs"} }), nil},
		"emptied namespaces": {
			caller(func(s *intent.ClientSpec) { s.Namespaces = []string{"jobs"} }), put(client, fleettest.ClientSpec()),
			[]string{shops + "workloads in namespace shop could impersonate client c and call" + pods},
		},
		"an exposed service loses its tokens": {service(func(s *v1.ServiceSpec) {
			s.Expose, s.JWT = &v1.Expose{Hosts: []string{"shop.example.com"}}, []v1.JWTRule{{Issuer: "i", JWKSURI: "https://i.example/keys"}}
		}), exposed, []string{
			shops + "callers outside the mesh could call" + pods + " without a token",
			shops + "the jwt setting of service in0 would no longer validate the tokens of calls to" + pods,
		}},
		"an exposure": {nil, exposed, nil},
		"a gateway client replaces an exposure with cidrs": {
			slices.Concat(exposed, caller(func(s *intent.ClientSpec) { s.CIDRs = []string{"198.51.100.0/24"} })),
			slices.Concat(service(func(*v1.ServiceSpec) {}), put(client.Service()+"/clients/gateway", &intent.ClientSpec{IngressGateway: true, Namespaces: []string{}, CIDRs: []string{}})),
			[]string{shops + "every address outside the mesh could call" + pods + " (set outsideCallers: cidrs to restrict access to the clients' cidrs)"},
		},
		"the last cidrs are pruned": {
			slices.Concat(exposed, caller(func(s *intent.ClientSpec) { s.CIDRs = []string{"198.51.100.0/24"} })), slices.Concat(exposed, put(client, fleettest.ClientSpec())),
			[]string{shops + "every address outside the mesh could call" + pods + " (set outsideCallers: cidrs to restrict access to the clients' cidrs)"},
		},

		"a raw DENY leaves": {
			policy("AuthorizationPolicy", "shop", denyAdmin, "shop"), policy("AuthorizationPolicy", "shop", denyAdmin, "shpo"),
			[]string{shops + "AuthorizationPolicy shop/own would no longer refuse some calls to the pods with app=db in shop"},
		},
		"a raw DENY passes to another intent": {policy("AuthorizationPolicy", "shop", denyAdmin, "shop"), slices.Concat(remove(raw), put(raw+"2", rawPolicySpec("AuthorizationPolicy", "shop", denyAdmin, "shop"))), nil},
		"a raw policy admits everybody": {
			nil, policy("AuthorizationPolicy", "shop", `{"rules":[{}]}`, "shop"),
			[]string{shops + "every workload in the mesh could call" + pods + ", which would lose authorization"},
		},
		"a raw policy overrules one of the mesh": {
			put(raw+"2", rawPolicySpec("AuthorizationPolicy", "istio-system", `{"selector":{"matchLabels":{"app":"db"}}}`, "shop")), policy("AuthorizationPolicy", "bank", `{"rules":[{}]}`, "shop"),
			[]string{shops + "anyone could call the pods with app=db in bank, which would lose authorization"},
		},
		"the mesh loses mutual TLS": {
			policy("PeerAuthentication", "istio-system", strict, "dc"), remove(raw),
			[]string{"on c2: anyone could call the pods in all namespaces, which would lose mutual TLS"},
		},
		"a service overrules a raw policy": {
			policy("PeerAuthentication", "shop", strict, "shop"),
			put(fleettest.ServicePath(0, 1), traffictest.Edited(fleettest.ServiceSpec(1), func(s *v1.ServiceSpec) {
				s.TLSMode, s.Authorization = v1.TLSDisable, v1.AuthorizeOpen
			})),
			[]string{shops + "anyone could call the pods with app=server1 in shop, which would lose mutual TLS"},
		},
		"a raw NetworkPolicy goes": {policy("NetworkPolicy", "bank", `{"podSelector":{},"policyTypes":["Ingress","Egress"]}`, "shop"), remove(raw), []string{
			shops + "NetworkPolicy bank/own would no longer restrict connections from the pods in bank",
			shops + "anyone could call the pods in bank, which would lose their NetworkPolicy",
		}},
		"a raw NetworkPolicy goes from a closed namespace": {
			slices.Concat(closed, policy("NetworkPolicy", "shop", `{"podSelector":{"matchLabels":{"app":"db"}}}`, "shop")), remove(raw),
			[]string{shops + "callers without mutual TLS could connect to the pods with app=db in shop, which would lose their NetworkPolicy"},
		},
		"a raw NetworkPolicy admits every pod in a closed namespace": {
			slices.Concat(closed, policy("NetworkPolicy", "shop", `{"podSelector":{"matchLabels":{"app":"db"}}}`, "shop")),
			policy("NetworkPolicy", "shop", `{"podSelector":{"matchLabels":{"app":"db"}},"ingress":[{}]}`, "shop"),
			[]string{shops + "callers without mutual TLS could connect to the pods with app=db in shop, which would lose their NetworkPolicy"},
		},
		"a closed namespace replaces a raw AuthorizationPolicy": {
			slices.Concat(closed, policy("AuthorizationPolicy", "shop", `{"selector":{"matchLabels":{"app":"db"}}}`, "shop")), remove(raw), nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			store := fleettest.NewMemoryStore()
			store.MustApply(t, slices.Concat(label(0, "shop"), label(1, "shop"), label(2, "dc"), fleettest.GroupOps(t, 0, tierGroup("shop", "shop", "dc")), fleettest.ServiceOps(t, 0, 0))...)
			store.MustApply(t, test.before...)
			old, next, changes := store.MustChange(t, test.write...)
			if diff := cmp.Diff(test.want, traffictest.Must(Losses(t.Context(), diff.New(old, next, changes), nil, nil)).Effects); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
			report := traffictest.Must(Losses(t.Context(), diff.New(old, next, changes), nil, nil))
			if left := traffictest.Must(Losses(t.Context(), diff.New(old, next, changes), report.Objects, nil)).Lines(); left != nil {
				t.Errorf("consent to %v leaves %q", report.Objects, left)
			}
			hidden := traffictest.Must(Losses(t.Context(), diff.New(old, next, changes), report.Objects, func(intent.Path, ...intent.Path) bool { return false })).Lines()
			if len(test.want) > 0 && !slices.Equal(hidden, []string{hiddenLoss.opening}) {
				t.Errorf("a stranger is told %q", hidden)
			}
		})
	}
}

func TestConsentCoversOnlyNamedObjects(t *testing.T) {
	store := fleettest.Fleet(t, 2)
	store.MustApply(t, slices.Concat(fleettest.ServiceOps(t, 0, 1), fleettest.ServiceOps(t, 0, 2))...)
	first, second := fleettest.ServicePath(0, 0), fleettest.ServicePath(0, 1)
	old, next, changes := store.MustChange(t, fleettest.RemoveOp(first), fleettest.RemoveOp(second))
	opens := func(pods string, objects ...intent.Path) LossReport {
		return LossReport{Effects: []string{"on c0: anyone could call the pods with " + pods + " in shop, which would lose authorization and mutual TLS"}, Objects: objects}
	}
	both := opens("app=server0 or app=server1", first, second)
	for consented, want := range map[intent.Path]LossReport{
		first:                    opens("app=server1", second),
		first + "/clients/c":     both,
		first + "-gone":          both,
		fleettest.ClusterPath(1): both,
		fleettest.ClusterPath(0): {},
		fleettest.GroupPath(0):   {},
	} {
		if diff := cmp.Diff(want, traffictest.Must(Losses(t.Context(), diff.New(old, next, changes), []intent.Path{consented}, nil))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", consented, diff)
		}
	}
}

// chainGroup returns the operation that applies edit to the chain's group.
func chainGroup(t testing.TB, st *state.State, edit func(*intent.GroupSpec)) intent.Op {
	return fleettest.PutOp(t, fleettest.ChainGroup, traffictest.Edited(fleettest.CopySpec(fleettest.ChainGroup, st.Get(fleettest.ChainGroup).GroupSpec()), edit))
}

func TestLossesOfAChainAreShort(t *testing.T) {
	store := fleettest.Shops(t, fleettest.Chain{Shops: 300, HasTrustDomains: true})
	old, next, changes := store.MustChange(t, chainGroup(t, store.State(), func(s *intent.GroupSpec) {
		for i := range fleettest.LocalServices {
			s.Placements[i].Selector = tierSelector("shpo")
		}
	}))
	want := []string{
		"on 300 clusters with tier=shop: no intents would remain",
		"on 300 clusters with tier=shop: anyone could call the pods with app=local-0, app=local-1, app=local-10 or 17 other labels in shop, which would lose authorization and mutual TLS",
	}
	if diff := cmp.Diff(want, traffictest.Must(Losses(t.Context(), diff.New(old, next, changes), nil, nil)).Effects); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func BenchmarkLosses(b *testing.B) {
	chain := fleettest.Chain{Shops: 10_000, HasGateways: true, HasTrustDomains: true}
	old := fleettest.Shops(b, chain).State()
	mistyped := chain.ShopOp(b, 7)
	mistyped.Object.Metadata.Labels["tier"] = "shpo"
	readdressed := chain.ShopOp(b, 7)
	readdressed.Object.ClusterSpec().Gateways[0].Addresses = []string{"10.200.0.1"}
	for name, op := range map[string]intent.Op{
		"new shop":       chain.ShopOp(b, chain.Shops),
		"mistyped label": mistyped,
		"client rule":    fleettest.PutOp(b, fleettest.ChainService("local-0")+"/clients/local-1/rules/read", fleettest.ClientRuleSpec("GET")),
		"scope":          traffictest.ScopeOp(b, "central-0", v1.ScopeCluster, false),
		"local scope":    traffictest.ScopeOp(b, "local-0", v1.ScopeCluster, false),
		"lost gateway":   fleettest.Chain{HasTrustDomains: true}.ShopOp(b, 7),
		"new address":    readdressed,
		"placement":      chainGroup(b, old, func(s *intent.GroupSpec) { s.Placements[0].Selector = tierSelector("shpo") }),
		"namespace":      chainGroup(b, old, func(s *intent.GroupSpec) { s.Namespace = "shpo" }),
	} {
		b.Run(name, func(b *testing.B) {
			next, result, err := rules.Apply(old, rules.Command{Kind: rules.Transact, Ops: []intent.Op{op}})
			if err != nil {
				b.Fatal(err)
			}
			for b.Loop() {
				Losses(b.Context(), diff.New(old, next, result.Changes), nil, nil)
			}
		})
	}
}

// TestUnconfirmedWritesOpenNothing commits each random write that causes no losses, as the REST API does
// without confirmation, and then checks all objects in all clusters. Some writes are evaluated at an earlier
// revision, as they would be on a lagging node.
func TestUnconfirmedWritesOpenNothing(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		store := fleettest.NewMemoryStore()
		for i := range 3 {
			store.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(i), fleettest.ClusterSpec(i), "tier", []string{"a", "a", "b"}[i]))
		}
		first := tierGroup("shop", "a", "b")
		first.Undeclared = rapid.SampledFrom([]v1.UndeclaredMode{"", v1.UndeclaredDeny}).Draw(rt, "undeclared")
		store.MustApply(t, slices.Concat(fleettest.GroupOps(t, 0, first), fleettest.GroupOps(t, 1, tierGroup("shop", "a", "a")), fleettest.ServiceOps(t, 0, 0))...)
		states := []*state.State{store.State()}
		for range 12 {
			old, basis := store.State(), states[max(0, len(states)-rapid.SampledFrom([]int{1, 1, 2, 3}).Draw(rt, "age"))]
			command := rules.Command{Kind: rules.Transact, At: fleettest.Epoch, Ops: rapid.SliceOfN(rapid.Custom(func(rt *rapid.T) intent.Op { return randomWrite(t, rt) }), 1, 2).Draw(rt, "write")}
			var losses []string
			lagging := state.NewWriter(&fleettest.LaggingLog{Log: store, Stale: basis}, "lagging")
			_, err := lagging.Update(t.Context(), state.NormalPriority, func(st *state.State) (*state.Outcome, error) {
				d, err := rules.Decide(st, command)
				if err != nil {
					return nil, err
				}
				losses = traffictest.Must(Losses(t.Context(), diff.New(st, d.Next, d.Changes), nil, nil)).Effects
				return d.Outcome, nil
			})
			if err != nil {
				continue
			}
			states = append(states, store.State())
			if lost := lostDefenses(old, store.State()); len(losses) == 0 && len(lost) > 0 {
				rt.Fatalf("the write needs no confirmation, and takes away %q", lost)
			}
		}
	})
}

// lostDefenses returns the defenses that only old has, and that nothing replaces.
func lostDefenses(old, next *state.State) []string {
	after := defensesOf(next)
	replacements := map[string][]string{
		"NetworkPolicy": {"authorization"}, "authorization": {"closure"}, "closure": {"authorization"},
	}
	return slices.DeleteFunc(defensesOf(old), func(defense string) bool {
		words := strings.Fields(defense)
		cluster, kind := words[0], words[len(words)-1]
		if kind == "closure" {
			mayBeDeclared := words[2] != "other" // an open service says explicitly that its pods accept all calls
			if mayBeDeclared || next.Get(intent.ClusterPath("edge", cluster)) == nil {
				return true
			}
		}
		isPresent := func(other string) bool { return slices.Contains(after, strings.TrimSuffix(defense, kind)+other) }
		return isPresent(kind) || slices.ContainsFunc(replacements[kind], isPresent)
	})
}

func randomWrite(t *testing.T, rt *rapid.T) intent.Op {
	one := func(label string, of ...string) string { return rapid.SampledFrom(of).Draw(rt, label) }
	g, i := rapid.IntRange(0, 1).Draw(rt, "group"), rapid.IntRange(0, 2).Draw(rt, "number")
	in, raw := fleettest.ServicePath(g, i%2), fleettest.IstioResourcePath(g, i%2)
	switch one("kind", "cluster", "group", "service", "service", "client", "client rule", "raw", "deletion") {
	case "cluster":
		spec := fleettest.ClusterSpec(i)
		spec.Istio = &v1.IstioInstall{RootNamespace: one("root namespace", "", "", "", "bank")}
		return fleettest.PutOp(t, fleettest.ClusterPath(i), spec, "tier", one("tier", "a", "b", "c"))
	case "group":
		spec := tierGroup(one("namespace", "shop", "shop", "bank"), one("server", "a", "b"), one("client", "a", "b", "c"))
		spec.Undeclared = v1.UndeclaredMode(one("undeclared", "", "deny"))
		return fleettest.PutOp(t, fleettest.GroupPath(g), spec)
	case "service":
		spec := fleettest.ServiceSpec(2*g + i%2)
		spec.Labels = map[string]string{"app": one("labels", "server0", "server1")}
		spec.Authorization = one("authorization", "", v1.AuthorizeOpen, v1.AuthorizeAudit)
		switch one("mesh", "", "", "plain", "none") {
		case "plain":
			spec.TLSMode = v1.TLSDisable
		case "none":
			spec.Mesh, spec.Authorization = v1.MeshNone, ""
		}
		return fleettest.PutOp(t, in, spec)
	case "client":
		return fleettest.PutOp(t, in+"/clients/c", fleettest.ClientSpec())
	case "client rule":
		return fleettest.PutOp(t, in+"/clients/c/rules/ap", fleettest.ClientRuleSpec("GET"))
	case "raw":
		kind, spec, _ := strings.Cut(one("policy",
			`AuthorizationPolicy {}`, `AuthorizationPolicy {"rules":[{}]}`, `AuthorizationPolicy {"selector":{"matchLabels":{"app":"server1"}}}`,
			`PeerAuthentication {"mtls":{"mode":"STRICT"}}`, `NetworkPolicy {"podSelector":{}}`), " ")
		return fleettest.PutOp(t, raw, rawPolicySpec(kind, one("raw namespace", "", "shop", "istio-system"), spec, one("raw tier", "a", "b")))
	}
	return fleettest.RemoveOp(rapid.SampledFrom([]intent.Path{in, in + "/clients/c", in + "/clients/c/rules/ap", raw, fleettest.ClusterPath(i)}).Draw(rt, "deleted"))
}

// defensesOf lists the protections of a sample of pods in every cluster, and the clusters that have objects. It
// generates all objects, and understands only the policies that randomWrite can produce.
func defensesOf(st *state.State) (out []string) {
	for cluster := range st.List(intent.KindCluster, "") {
		var objects []admit.Object
		for _, unit := range plan.ClusterUnits(st, cluster.Path) {
			if unit.Kind() != intent.KindGroup {
				out = append(out, cluster.Path.Name()+" has intents")
			}
			configs, _ := generate.Configs(plan.Build(st, st.Get(unit), cluster))
			for i := range configs {
				objects = append(objects, admit.Object{Config: &configs[i]})
			}
		}
		for _, namespace := range []string{"shop", "bank"} {
			for _, app := range []string{"server0", "server1", "other"} {
				for _, defense := range defensesOfPods(objects, cluster.ClusterSpec().RootNamespace(), namespace, app) {
					out = append(out, fmt.Sprint(cluster.Path.Name(), " ", namespace, " ", app, " ", defense))
				}
			}
		}
	}
	return out
}

func defensesOfPods(objects []admit.Object, root, namespace, app string) (out []string) {
	var authentications []admit.Object
	isRestricted, isClosed, isOpened := false, false, false
	for _, o := range objects {
		labels := admit.SelectorOf(o)
		if o.Type.ID == resource.NetworkPolicy {
			labels = admit.NetworkPolicyOf(o).PodSelector.MatchLabels
		}
		if len(labels) > 0 && labels["app"] != app || o.Namespace != namespace && (o.Namespace != root || o.Type.ID == resource.NetworkPolicy) {
			continue
		}
		switch o.Type.ID {
		case resource.PeerAuthentication:
			authentications = append(authentications, o)
		case resource.NetworkPolicy:
			out = append(out, "NetworkPolicy")
		case resource.AuthorizationPolicy:
			if !admit.IsDryRun(o) {
				isClosed = isClosed || o.ClosesNamespace()
				isRestricted = isRestricted || !o.ClosesNamespace()
				isOpened = isOpened || slices.ContainsFunc(o.Spec.(*security.AuthorizationPolicy).Rules, func(r *security.Rule) bool { return len(r.From) == 0 })
			}
		}
	}
	if isRestricted && !isOpened {
		out = append(out, "authorization")
	}
	if isClosed && !isOpened {
		out = append(out, "closure")
	}
	if mode, _ := admit.TLSModeAt(authentications, root, 8080); !mode.Accepts(false) {
		out = append(out, "mutual TLS")
	}
	return out
}

// TestGatewayAccountDropped checks that a confirmation is needed if a gateway's whole namespace gains access to an exposed service.
func TestGatewayAccountDropped(t *testing.T) {
	const dropped = "dc.gateways.1.serviceAccount: null"
	for name, test := range map[string]struct {
		given, set string
		want       []string
	}{
		"the account is dropped": {
			set:  dropped,
			want: []string{"on dc: every workload in namespace istio-system could impersonate the ingress gateway and call the pods with app=site in shop"},
		},
		"the account is added":    {given: dropped, set: "dc.gateways.1.serviceAccount: ingress"},
		"the account changes":     {set: "dc.gateways.1.serviceAccount: other"},
		"the service is open":     {given: "site.authorization: open", set: dropped},
		"nothing is exposed":      {given: "site.expose: null", set: dropped},
		"a first gateway arrives": {given: "dc.gateways.1.role: egress, " + dropped, set: "dc.gateways.1.role: ingress"},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(test.want, lossesOf(t, test.given, test.set)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
