package guard

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/review/effect"
	"github.com/meshwright/meshwright/snapshot/review/internal/traffictest"
)

func describeLostCalls(t *testing.T, d *diff.Diff) (out []string) {
	t.Helper()
	for _, call := range traffictest.Must(effect.LostCalls(t.Context(), d, nil)) {
		out = append(out, call.Describe(d.Old))
	}
	return out
}

// TestLostCalls makes one change per test case to a service on c0 that is called from c1 and c2.
func TestLostCalls(t *testing.T) {
	type ops = []intent.Op
	in := fleettest.ServicePath(0, 0)
	client := in + "/clients/c"
	put := func(path intent.Path, spec intent.Spec) ops { return ops{fleettest.PutOp(t, path, spec)} }
	remove := func(path intent.Path) ops { return ops{fleettest.RemoveOp(path)} }
	cluster := func(i int, tier string, edit func(*v1.ClusterSpec)) ops {
		return ops{fleettest.PutOp(t, fleettest.ClusterPath(i), traffictest.Edited(fleettest.ClusterSpec(i), edit), "tier", tier)}
	}
	service := func(edit func(*v1.ServiceSpec)) ops {
		return put(in, traffictest.Edited(fleettest.ServiceSpec(0), edit))
	}
	place := func(server, client string) ops { return put(fleettest.GroupPath(0), tierGroup("shop", server, client)) }
	plain := func(*v1.ClusterSpec) {}
	noGateway := func(s *v1.ClusterSpec) { s.Gateways = nil }
	ambient := func(s *v1.ClusterSpec) { s.DataPlane = v1.Ambient }
	withIngress := func(s *v1.ClusterSpec) {
		s.Gateways = append(s.Gateways, v1.Gateway{Name: "ingress", Role: v1.Ingress, Addresses: []string{"192.0.2.1"}})
	}
	scoped := service(func(s *v1.ServiceSpec) { s.Scope = v1.ScopeCluster })
	exposed := slices.Concat(cluster(0, "dc", withIngress), service(func(s *v1.ServiceSpec) { s.Expose = &v1.Expose{Hosts: []string{"shop.example.com"}} }))
	withTCPPort := func(s *v1.ClusterSpec) {
		withIngress(s)
		s.Gateways[1].TCPPorts = []v1.PortMapping{{Port: 5432, TargetPort: 5432}}
	}
	database := func(port int) ops { // another service of the same app
		return put(fleettest.ServicePath(0, 1), traffictest.Edited(fleettest.ServiceSpec(1), func(s *v1.ServiceSpec) {
			s.Ports[0].Protocol, s.Ports[0].Port = "TCP", port
			s.Expose = &v1.Expose{Hosts: []string{"db.example.com"}}
		}))
	}
	partner := put(fleettest.ServicePath(0, 1)+"/clients/partner", &intent.ClientSpec{App: "partner", CIDRs: []string{"198.51.100.0/24"}})
	bothExposed := slices.Concat(cluster(0, "dc", withTCPPort), exposed[1:], database(5432), partner)
	renamed := service(func(s *v1.ServiceSpec) { s.Expose = &v1.Expose{Hosts: []string{"www.example.com"}} })
	described := service(func(s *v1.ServiceSpec) { s.OpenPorts = []int{9090} }) // makes the guard evaluate the service
	allowsNothing := slices.Concat(remove(client+"/rules/ap"), put(client, traffictest.Edited(fleettest.ClientSpec(), func(s *intent.ClientSpec) { s.Access = v1.AccessListed })))
	bank := func(edit func(*v1.ExternalServiceSpec)) ops {
		return put(in.Parent()+"/external-services/bank", traffictest.Edited(&v1.ExternalServiceSpec{App: "client", Host: "bank.example.com", Port: 80, Protocol: "HTTP"}, edit))
	}
	otherProject := slices.Concat(put(intent.GroupPath("q", "g0"), tierGroup("other", "dc", "shop")),
		put(client, traffictest.Edited(fleettest.ClientSpec(), func(s *intent.ClientSpec) { s.Group = &intent.GroupRef{Project: "q", Group: "g0"} })))
	const (
		fails       = "calls from client to svc0.shop.mesh.internal would fail: "
		outOfScope  = fails + "the client's calls fail, because the service's scope is cluster and the service does not run on this cluster: place app server on this cluster, or widen the scope"
		unreachable = " has no east-west gateway address, so its instances are unreachable from this cluster: add an address to its gateways"
		otherRegion = fails + "the client's calls fail, because the service's scope is region and no cluster that runs the service has the same value for that scope as this cluster: " +
			"place app server on a cluster with the same value, or widen the scope"
		notExposed = "on c0: calls from outside the mesh to db.example.com would fail: no ingress gateway exposes the service"
		nowhere    = fails + "the service does not run on any cluster: " +
			"check the selector of app server, and whether its clusters are quarantined or retired"
		needSidecars = fails + "ambient mode does not support calls between clusters, so the client and the service need sidecars: " +
			"set dataPlane to sidecar for both apps, or place the service on the client's cluster"
	)
	for name, test := range map[string]struct {
		before, write ops
		want          []string
	}{
		"a scope":                       {nil, scoped, []string{"on c1, c2: " + outOfScope}},
		"a scope and another port":      {nil, service(func(s *v1.ServiceSpec) { s.Scope, s.Ports[0].Port = v1.ScopeCluster, 80 }), []string{"on c1, c2: " + outOfScope}},
		"a scope and a renamed intent":  {nil, slices.Concat(remove(in), put(in+"-2", scoped[0].Object.Spec), put(in+"-2/clients/c", fleettest.ClientSpec())), []string{"on c1, c2: " + outOfScope}},
		"a caller leaves the region":    {service(func(s *v1.ServiceSpec) { s.Scope = v1.ScopeRegion }), cluster(2, "shop", func(s *v1.ClusterSpec) { s.Region = "r2" }), []string{"on c2: " + otherRegion}},
		"a client in another project":   {otherProject, scoped, []string{"on c1, c2: " + strings.Replace(outOfScope, "from client", "from q/g0/client", 1)}},
		"a lost gateway":                {nil, cluster(0, "dc", noGateway), []string{"on c1, c2: " + fails + "cluster c0" + unreachable}},
		"a move behind no gateway":      {cluster(3, "spare", noGateway), place("spare", "shop"), []string{"on c1, c2: " + fails + "cluster c3" + unreachable}},
		"a placement without clusters":  {nil, place("cd", "shop"), []string{"on c1, c2: " + nowhere}},
		"the only cluster is deleted":   {nil, remove(fleettest.ClusterPath(0)), []string{"on c1, c2: " + nowhere}},
		"a lost ingress gateway":        {exposed, cluster(0, "dc", plain), []string{"on c0: calls from outside the mesh to shop.example.com would fail: no ingress gateway exposes the service"}},
		"a lost port of the ingress":    {bothExposed, cluster(0, "dc", withIngress), []string{notExposed}},
		"a port that the ingress lacks": {bothExposed, database(5433), []string{notExposed}},
		"a lost port and a new name":    {bothExposed, slices.Concat(database(5433), renamed), []string{notExposed}},
		"a missing egress gateway":      {bank(func(*v1.ExternalServiceSpec) {}), bank(func(s *v1.ExternalServiceSpec) { s.EgressGateway = true }), []string{"on c1, c2: calls from client to bank.example.com would fail: the cluster has no usable egress gateway"}},
		"a raw policy refuses everyone": {nil, put(fleettest.IstioResourcePath(0, 0), rawPolicySpec("AuthorizationPolicy", "shop", `{"action":"DENY","rules":[{}]}`, "dc")), []string{"on c1, c2: " + fails + "the service allows no calls from this caller"}},
		"the service turns ambient":     {nil, cluster(0, "dc", ambient), []string{"on c1, c2: " + needSidecars}},
		"a caller turns ambient": {
			bank(func(s *v1.ExternalServiceSpec) { s.TLS = &v1.ExternalServiceTLS{Mode: v1.OriginateSimple} }), cluster(1, "shop", ambient),
			[]string{"on c1: " + needSidecars, "on c1: calls from client to bank.example.com would fail: ambient mode does not support tls or egressGateway for an external service, " +
				"so app client needs sidecars: set its dataPlane to sidecar, or remove these fields and let the app originate TLS itself"},
		},

		"the service turns mixed":        {nil, cluster(0, "dc", func(s *v1.ClusterSpec) { s.DataPlane = v1.Mixed }), nil},
		"the call never worked":          {scoped, cluster(0, "dc", noGateway), nil},
		"a new caller that can't work":   {slices.Concat(scoped, place("dc", "dc")), place("dc", "shop"), nil},
		"another instance remains":       {cluster(3, "dc", plain), cluster(0, "dc", noGateway), nil},
		"the service moves":              {cluster(3, "spare", plain), place("spare", "shop"), nil},
		"a caller loses its gateway":     {nil, cluster(1, "shop", noGateway), nil},
		"a caller's cluster is deleted":  {nil, remove(fleettest.ClusterPath(1)), nil},
		"the client is placed nowhere":   {nil, place("dc", "none"), nil},
		"another port and name":          {nil, service(func(s *v1.ServiceSpec) { s.Ports[0].Port, s.ServiceName = 80, "other" }), nil},
		"the service is deleted":         {nil, remove(in), nil},
		"an exposing cluster is deleted": {slices.Concat(exposed, cluster(3, "dc", withIngress)), remove(fleettest.ClusterPath(0)), nil},
		"another external name":          {bothExposed, renamed, nil},
		"the exposure ends":              {exposed, slices.Concat(cluster(0, "dc", plain), put(in, fleettest.ServiceSpec(0))), nil},
		"a client goes with the scope":   {nil, slices.Concat(scoped, remove(client)), nil},
		"the last rule is revoked":       {nil, slices.Concat(described, allowsNothing), nil},
		"everything is denied":           {nil, slices.Concat(described, put(client+"/rules/no", &v1.ClientRuleSpec{Action: v1.Deny, Paths: []string{"*"}, Methods: []string{"*"}})), nil},
		"a revocation is enforced": {
			slices.Concat(allowsNothing, service(func(s *v1.ServiceSpec) { s.Authorization = v1.AuthorizeAudit })), put(in, fleettest.ServiceSpec(0)), nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			store := fleettest.NewMemoryStore()
			store.MustApply(t, slices.Concat(cluster(0, "dc", plain), cluster(1, "shop", plain), cluster(2, "shop", plain),
				fleettest.GroupOps(t, 0, tierGroup("shop", "dc", "shop")), fleettest.ServiceOps(t, 0, 0))...)
			store.MustApply(t, test.before...)
			d := diff.New(store.MustChange(t, test.write...))
			if diff := cmp.Diff(test.want, describeLostCalls(t, d)); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}

			report := traffictest.Must(Losses(t.Context(), d, nil, nil))
			for _, call := range test.want {
				if !slices.Contains(report.Effects, call) {
					t.Errorf("the losses %q lack %q", report.Effects, call)
				}
			}
			if left := traffictest.Must(Losses(t.Context(), d, report.Objects, nil)).Lines(); left != nil {
				t.Errorf("consent to %v leaves %q", report.Objects, left)
			}
			hidden := traffictest.Must(Losses(t.Context(), d, report.Objects, func(intent.Path, ...intent.Path) bool { return false })).Lines()
			if len(test.want) > 0 && !slices.Equal(hidden, []string{hiddenLoss.opening}) {
				t.Errorf("a stranger is told %q", hidden)
			}
		})
	}
}

func TestConsentToLostCalls(t *testing.T) {
	service, record := fleettest.ServicePath(0, 0), fleettest.ClusterPath(0)
	scope := fleettest.PutOp(t, service, traffictest.Edited(fleettest.ServiceSpec(0), func(s *v1.ServiceSpec) { s.Scope = v1.ScopeCluster }))
	noGateway := fleettest.PutOp(t, record, &v1.ClusterSpec{Network: new("net-0")})
	for name, test := range map[string]struct {
		write     intent.Op
		consented intent.Path
		want      []intent.Path
	}{
		"a scope, and the service":          {scope, service, nil},
		"a scope, and the client":           {scope, service + "/clients/c", nil},
		"a scope, and another client":       {scope, service + "/clients/other", []intent.Path{service}},
		"a scope, and the caller's cluster": {scope, fleettest.ClusterPath(1), nil},
		"a scope, and the server's cluster": {scope, record, []intent.Path{service}},
		"a gateway, and its cluster":        {noGateway, record, nil},
		"a gateway, and the service":        {noGateway, service, nil},
		"a gateway, and another cluster":    {noGateway, fleettest.ClusterPath(2), []intent.Path{record}},
	} {
		d := diff.New(fleettest.Fleet(t, 3).MustChange(t, test.write))
		if got := traffictest.Must(Losses(t.Context(), d, []intent.Path{test.consented}, nil)).Objects; !slices.Equal(got, test.want) {
			t.Errorf("%s: %v still need confirmation, want %v", name, got, test.want)
		}
	}
}

// TestLostCallsOfAChain also checks that a large fleet is not evaluated for a change to one shop.
func TestLostCallsOfAChain(t *testing.T) {
	chain := fleettest.Chain{Shops: 300, HasGateways: true, HasTrustDomains: true}
	st := fleettest.Shops(t, chain).State()
	diffOf := func(st *state.State, c rules.Command) *diff.Diff {
		c.At = fleettest.Epoch
		decision := traffictest.Must(rules.Decide(st, c))
		return diff.New(st, decision.Next, decision.Changes)
	}
	scope := rules.Command{Kind: rules.Transact, Ops: []intent.Op{traffictest.ScopeOp(t, "central-0", v1.ScopeCluster, false)}}
	want := []string{"on 300 clusters with tier=shop: calls from local-0 to central-0.shop.mesh.internal would fail: " +
		"the client's calls fail, because the service's scope is cluster and the service does not run on this cluster: place app central-0 on this cluster, or widen the scope"}
	if diff := cmp.Diff(want, describeLostCalls(t, diffOf(st, scope))); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}

	allocations := func(shops int) float64 {
		chain.Shops = shops
		retirement := rules.Command{Kind: rules.Quarantine, Quarantine: &rules.QuarantineChange{Cluster: fleettest.ShopPath(7), IsRetirement: true}}
		d := diffOf(fleettest.Shops(t, chain).State(), retirement)
		return testing.AllocsPerRun(1, func() {
			if lost := describeLostCalls(t, d); lost != nil {
				t.Errorf("closing a shop loses %q", lost)
			}
		})
	}
	if small, large := allocations(100), allocations(400); large-small > 300 {
		t.Errorf("closing a shop takes %.0f allocations with 100 shops, and %.0f with 400", small, large)
	}
}
