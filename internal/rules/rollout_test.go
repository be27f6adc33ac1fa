package rules

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/intent/waves"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// randomRolloutCommand draws a plain write, the start of a rollout, or an action on an active rollout.
func randomRolloutCommand(t *rapid.T, s *state.State) write {
	ops := rapid.Custom(func(t *rapid.T) intent.Op {
		op := randomOp(t)
		if rapid.Bool().Draw(t, "in a service") { // so that writes and rollouts often overlap
			below := rapid.SampledFrom([]string{"/K/x/A/ap", "/K/x", "", "/R/x", "/K/x/A/other", "/K/y", "/R/y"}).Draw(t, "below")
			p := lengthen("G/web/S/" + rapid.SampledFrom([]string{"x", "x", "y"}).Draw(t, "service") + below)
			op = putOp(p, randomSpec(t, p), nil)
			op.Object.Normalize()
			if s.Get(p) != nil && rapid.Bool().Draw(t, "delete") {
				op = intent.Op{Method: intent.Delete, Path: p, Cascade: true}
			}
		}
		return op
	})
	c := write{Command: Command{Kind: Transact, At: time.Unix(int64(s.Revision()), 0), Ops: rapid.SliceOfN(ops, 1, 2).Draw(t, "ops")}}
	switch active, n := s.ActiveRollouts(), rapid.IntRange(0, 11).Draw(t, "kind"); {
	case n < 4:
		first := rapid.IntRange(0, 1).Draw(t, "first cluster")
		c.Rollout = &RolloutPlan{Steps: []waves.Step{{Wave: 1, Clusters: []string{"acme/" + someClusters[first]}}, {Wave: 2, Clusters: []string{"acme/" + someClusters[1-first]}}}}
	case n < 7 && len(active) > 0:
		action := rapid.SampledFrom([]waves.Action{waves.Promote, waves.Promote, waves.Abort}).Draw(t, "action")
		c.Kind, c.Ops, c.Control = ControlRollout, nil, &RolloutControl{Rollout: active[rapid.IntRange(0, len(active)-1).Draw(t, "rollout")].Path, Action: action}
	case n == 7:
		return randomCommand(t)
	}
	return c
}

// checkHolds checks each combination of held versions that a cluster can receive: each object has its parent, each
// host has its own addresses, and no cluster record undoes a quarantine.
func checkHolds(t testingT, s *state.State) {
	t.Helper()
	states := []*state.State{s.BeforeRollouts(), s.ForCluster(lengthen("C/acme/a")), s.ForCluster(lengthen("C/acme/b"))}
	for _, o := range s.ActiveRollouts() {
		states = append(states, s.WithHold(o))
	}
	for _, held := range states {
		hosts := map[v1.VIP]string{}
		for _, kind := range intent.Kinds {
			for o := range held.ListStored(kind, "") {
				if parent := o.Path.Parent(); parent != "" && held.Get(parent) == nil {
					t.Fatalf("%s is held without its parent", o.Path)
				}
				if kind == intent.KindCluster && o.IsShutOut() != s.IsShutOut(o.Path) {
					t.Fatalf("the held version of %s has another quarantine", o.Path)
				}
				if host := held.HostWithVIP(o); host != "" {
					vip := held.VIP(host)
					if other, isTaken := hosts[vip]; !vip.V4.IsValid() || isTaken && other != host {
						t.Fatalf("the held host %s has the addresses %v, like %q", host, vip, other)
					}
					hosts[vip] = host
				}
			}
		}
	}
}

var twoWaves = &RolloutPlan{Steps: []waves.Step{{Wave: 1, Clusters: []string{"acme/a"}}, {Wave: 2, Clusters: []string{"acme/b"}}}}

func inWaves(ops ...intent.Op) Command { return Command{Kind: Transact, Ops: ops, Rollout: twoWaves} }

func act(s *state.State, action waves.Action) Command {
	all := s.Rollouts()
	return Command{Kind: ControlRollout, Control: &RolloutControl{Rollout: all[len(all)-1].Path, Action: action}}
}

// TestRevocationKeepsHeldServiceLimited revokes the only client with CIDRs that the held State has.
func TestRevocationKeepsHeldServiceLimited(t *testing.T) {
	service := serviceOp("x")
	spec := *service.Object.ServiceSpec()
	spec.Expose = &v1.Expose{Hosts: []string{"x.example.com"}}
	service.Object.Spec = &spec
	client := func(name, cidr string) intent.Op {
		return putOp(service.Path+"/clients/"+intent.Path(name), &intent.ClientSpec{App: name, CIDRs: []string{cidr}}, nil)
	}
	s := mustApply(t, seededState(t), transaction(service, client("old", "10.1.0.0/16")))
	s = mustApply(t, s, inWaves(client("new", "10.2.0.0/16")))
	s = mustApply(t, s, transaction(deleteOp(client("old", "").Path)))

	for name, st := range map[string]*state.State{"the held State": s.BeforeRollouts(), "the State after an abort": mustApply(t, s, act(s, waves.Abort))} {
		if !topology.ListsAddresses(st, st.Get(service.Path)) || len(topology.ClientsWithCIDRs(st, service.Path)) > 0 {
			t.Errorf("in %s, the service is %+v, with the clients %v", name, st.Get(service.Path).Spec, topology.ClientsWithCIDRs(st, service.Path))
		}
	}
}

func TestRevocationOfHeldCIDR(t *testing.T) {
	service := serviceOp("x")
	client := func(cidrs ...string) intent.Op {
		return putOp(service.Path+"/clients/c", &intent.ClientSpec{App: "c", CIDRs: cidrs}, nil)
	}
	const kept, revoked, added = "10.1.0.0/16", "10.2.0.0/16", "10.3.0.0/16"
	type cidrs = []string
	for name, test := range map[string]struct{ held, stored, remaining, want cidrs }{
		"a removed range":             {cidrs{kept, revoked}, cidrs{kept, revoked, added}, cidrs{kept, added}, cidrs{kept}},
		"a smaller range":             {cidrs{kept, revoked}, cidrs{kept, revoked, added}, cidrs{kept, "10.2.1.0/24", added}, cidrs{kept, "10.2.1.0/24"}},
		"part of a held range":        {cidrs{"10.0.0.0/14"}, cidrs{kept, revoked, "10.9.0.0/16"}, cidrs{kept, "10.9.0.0/16"}, cidrs{kept}},
		"a range around the held one": {cidrs{kept, revoked}, cidrs{"10.0.0.0/14"}, cidrs{"10.0.0.0/15"}, cidrs{kept}},
		"a range that isn't held":     {cidrs{kept}, cidrs{revoked, added}, cidrs{added}, cidrs{kept}},
	} {
		s := mustApply(t, seededState(t), transaction(service, client(test.held...)))
		s = mustApply(t, s, inWaves(client(test.stored...)))
		s = mustApply(t, s, transaction(client(test.remaining...)))
		if got := s.BeforeRollouts().Get(client().Path).ClientSpec().CIDRs; !slices.Equal(got, test.want) {
			t.Errorf("%s: the held client has the CIDRs %v, want %v", name, got, test.want)
		}
	}
}

// TestRevocationKeepsHeldDenial narrows a client whose held DENY rule also limits a held client with the same callers.
func TestRevocationKeepsHeldDenial(t *testing.T) {
	service := serviceOp("x")
	client := func(name string, spec intent.ClientSpec) intent.Op {
		spec.App = name
		op := putOp(service.Path+"/clients/"+intent.Path(name), &spec, nil)
		op.Object.Normalize()
		return op
	}
	denial := &v1.ClientRuleSpec{Action: v1.Deny, Methods: []string{"*"}, Paths: []string{"/admin"}}
	deny := putOp(service.Path+"/clients/a/rules/deny", denial, nil)
	for name, test := range map[string]struct{ all, some intent.ClientSpec }{
		"CIDRs":      {intent.ClientSpec{CIDRs: []string{"10.0.0.0/16"}}, intent.ClientSpec{CIDRs: []string{"10.0.1.0/24"}}},
		"namespaces": {intent.ClientSpec{Namespaces: []string{"one", "two"}}, intent.ClientSpec{Namespaces: []string{"one"}}},
	} {
		a, b := client("a", test.all), client("b", test.all)
		s := mustApply(t, seededState(t), transaction(service, a, deny, b))
		moved := b // b stays held, because the rollout also grants something to its app
		moved.Path = serviceOp("y").Path + "/clients/b"
		s = mustApply(t, s, inWaves(deleteOp(deny.Path), deleteOp(b.Path), serviceOp("y"), moved))
		held := clientVersion{mustApply(t, s, transaction(client("a", test.some))).BeforeRollouts(), a.Path}

		want := *a.Object.ClientSpec()
		want.Access = v1.AccessListed
		if got := held.object().ClientSpec(); !intent.IsSameEncoded(got, &want) || len(held.rules(v1.Allow)) > 0 || !containsRule(held.rules(v1.Deny), denial) {
			t.Errorf("%s: the held client is %+v, allows %v and denies %v", name, got, held.rules(v1.Allow), held.rules(v1.Deny))
		}
	}
}

// TestAbortKeepsDenialOfUsers aborts the rollout of an issuer, after a revocation has denied calls to that issuer's users.
func TestAbortKeepsDenialOfUsers(t *testing.T) {
	service, withIssuer := serviceOp("x"), serviceOp("x")
	withIssuer.Object.ServiceSpec().JWT = []v1.JWTRule{{Issuer: "i"}}
	client := putOp(service.Path+"/clients/c", &intent.ClientSpec{App: "c"}, nil)
	client.Object.Normalize()
	deny := putOp(client.Path+"/rules/deny", &v1.ClientRuleSpec{
		Action: v1.Deny, Methods: []string{"*"}, Paths: []string{"/admin"}, Users: []v1.User{{Issuer: "i"}},
	}, nil)

	s := mustApply(t, seededState(t), transaction(service, client))
	s = mustApply(t, mustApply(t, s, inWaves(withIssuer)), transaction(deny))
	s = mustApply(t, s, act(s, waves.Abort))
	if jwt := s.Get(service.Path).ServiceSpec().JWT; len(jwt) > 0 || s.Get(deny.Path) == nil {
		t.Errorf("after the abort, the service has the issuers %v, and the rule is %v", jwt, s.Get(deny.Path))
	}
	mustApply(t, s, transaction(intent.Op{Method: intent.Delete, Path: client.Path, Cascade: true}))
}

// TestAbortKeepsDeletionOfRoutedClient aborts the deletion of a route, after the client that it names has been deleted too.
func TestAbortKeepsDeletionOfRoutedClient(t *testing.T) {
	service := serviceOp("x")
	client := putOp(service.Path+"/clients/c", &intent.ClientSpec{App: "c"}, nil)
	client.Object.Normalize()
	route := putOp(lengthen("G/web/S/x/R/r"), &v1.RouteSpec{Match: []v1.Match{{Clients: []string{"c"}}}}, nil)

	s := mustApply(t, seededState(t), transaction(service, client, route))
	s = mustApply(t, mustApply(t, s, inWaves(deleteOp(route.Path))), transaction(deleteOp(client.Path)))
	s = mustApply(t, s, act(s, waves.Abort))
	if s.Get(client.Path) != nil || s.Get(route.Path) == nil {
		t.Errorf("after the abort, the client is %v, and the route is %v", s.Get(client.Path), s.Get(route.Path))
	}
}

// TestDeletionOfOwnAppLeavesNoClient deletes a client that alone keeps the replicas from making all calls to each other.
func TestDeletionOfOwnAppLeavesNoClient(t *testing.T) {
	group := putOp(lengthen("G/web"), &intent.GroupSpec{Namespace: "x", ServiceAccounts: map[string]string{"x": "x"}}, nil)
	service := serviceOp("x")
	client := putOp(service.Path+"/clients/x", &intent.ClientSpec{App: "x"}, nil)
	client.Object.Normalize()
	deny := putOp(client.Path+"/rules/deny", &v1.ClientRuleSpec{Action: v1.Deny, Methods: []string{"*"}, Paths: []string{"/admin"}}, nil)

	s := mustApply(t, seededState(t), transaction(group, service, client, deny))
	s = mustApply(t, s, transaction(intent.Op{Method: intent.Delete, Path: client.Path, Cascade: true}))
	if replicas := s.Get(service.Path).ServiceSpec().CallsBetweenReplicas; s.Get(client.Path) != nil || replicas != v1.ReplicasDeny {
		t.Errorf("the client is %v, and callsBetweenReplicas is %q", s.Get(client.Path), replicas)
	}
}

func TestCanceledChangeMayBeRepeated(t *testing.T) {
	started := mustApply(t, seededState(t), inWaves(serviceOp("x")))
	for action, isRejected := range map[waves.Action]bool{waves.Abort: true, waves.Cancel: false} {
		if _, err := Decide(mustApply(t, mustApply(t, started, act(started, action)), act(started, waves.Complete)), inWaves(serviceOp("x"))); (err != nil) != isRejected {
			t.Errorf("after %s, the same write returns %v", action, err)
		}
	}
}

// TestRestoreOmitsUnfinishedChange restores a backup that was taken during a rollout, which was aborted later.
func TestRestoreOmitsUnfinishedChange(t *testing.T) {
	backup := mustApply(t, seededState(t), inWaves(serviceOp("x")))
	s := mustApply(t, backup, act(backup, waves.Abort))
	s = mustApply(t, s, restoreOf(t, backup))
	if o := s.Get(serviceOp("x").Path); o != nil || len(s.ActiveRollouts()) > 0 {
		t.Errorf("the restore stores %v, and keeps the rollouts %v", o, s.ActiveRollouts())
	}
}

func TestIsRevocation(t *testing.T) {
	service, group := serviceOp("x"), lengthen("G/web")
	client := func(name string, spec intent.ClientSpec) intent.Op {
		spec.App = name
		op := putOp(service.Path+"/clients/"+intent.Path(name), &spec, nil)
		op.Object.Normalize()
		return op
	}
	rule := func(name string, action v1.Action, method string, paths ...string) intent.Op {
		return putOp(service.Path+"/clients/c/rules/"+intent.Path(name), &v1.ClientRuleSpec{Action: action, Methods: []string{method}, Paths: paths}, nil)
	}
	groupWide := func(allow ...string) intent.Op {
		spec := *seededState(t).Get(group).GroupSpec()
		spec.Clients = []intent.GroupClient{{Name: "c", Allow: allow}}
		return putOp(group, &spec, nil)
	}
	remove := func(op intent.Op) intent.Op { return intent.Op{Method: intent.Delete, Path: op.Path, Cascade: true} }
	c, read, deny := client("c", intent.ClientSpec{}), rule("read", v1.Allow, "GET", "/a/*", "/b"), rule("deny", v1.Deny, "*", "/admin")
	limited := func(edit func(*v1.ClientRuleSpec)) intent.Op {
		op := rule("read", v1.Allow, "GET", "/a")
		edit(op.Object.ClientRuleSpec())
		return op
	}
	team := func(values ...string) intent.Op {
		return limited(func(r *v1.ClientRuleSpec) { r.When = []v1.Condition{{Key: "request.headers[x-team]", Values: values}} })
	}
	from := func(cidr string) intent.Op {
		return limited(func(r *v1.ClientRuleSpec) { r.When = []v1.Condition{{Key: "source.ip", Values: []string{cidr}}} })
	}
	inNamespaces := func(names ...string) intent.Op { return client("c", intent.ClientSpec{Namespaces: names}) }
	fromCIDRs := func(cidrs ...string) intent.Op { return client("c", intent.ClientSpec{CIDRs: cidrs}) }
	as := func(name, account string) intent.Op { return client(name, intent.ClientSpec{ServiceAccount: account}) }
	open, exposed, moved := serviceOp("x"), serviceOp("x"), groupWide("GET /b")
	open.Object.ServiceSpec().Authorization = v1.AuthorizeOpen
	exposed.Object.ServiceSpec().Expose = &v1.Expose{Hosts: []string{"x.example.com"}}
	moved.Object.GroupSpec().Namespace = "moved"
	noProxy, deniedRange := serviceOp("x"), fromCIDRs("10.1.5.0/24")
	noProxy.Object.ServiceSpec().Mesh, noProxy.Object.ServiceSpec().Authorization = v1.MeshNoProxy, v1.AuthorizeClients
	wideRange, narrowRange := client("d", intent.ClientSpec{CIDRs: []string{"10.1.0.0/16"}}), client("d", intent.ClientSpec{CIDRs: []string{"10.1.1.0/24"}})
	policyIn := func(namespace string) intent.Op {
		spec := &intent.IstioResourceSpec{Resource: v1.KubernetesObject{
			APIVersion: "security.istio.io/v1", Kind: "AuthorizationPolicy", Spec: []byte(`{"rules":[{}]}`),
			Metadata: v1.KubernetesMetadata{Name: "all", Namespace: namespace},
		}}
		spec.Clusters.Clusters = []intent.ClusterRef{{ClusterProvider: "acme", Cluster: "a"}}
		return putOp(group+"/istio-resources/all", spec, nil)
	}
	withOpenPort, withReplicas, withAccount := serviceOp("x"), serviceOp("x"), groupWide()
	withOpenPort.Object.ServiceSpec().OpenPorts = []int{9090}
	withReplicas.Object.ServiceSpec().CallsBetweenReplicas = v1.ReplicasAllow
	withAccount.Object.GroupSpec().Clients = nil
	withAccount.Object.GroupSpec().ServiceAccounts = map[string]string{"x": "c"}
	onPort := limited(func(r *v1.ClientRuleSpec) { r.Ports = []int{80} })
	withIssuer := serviceOp("x")
	withIssuer.Object.ServiceSpec().JWT = []v1.JWTRule{{Issuer: "i"}}
	claim := func(value string) intent.Op {
		return limited(func(r *v1.ClientRuleSpec) {
			r.Users = []v1.User{{Issuer: "i", Claims: map[string][]string{"client.ip": {value}}}}
		})
	}
	labeled := func(name, app string) intent.Op {
		return client(name, intent.ClientSpec{ServiceAccount: name, Labels: map[string]string{"app": app}})
	}
	blocked := client("c", intent.ClientSpec{ServiceAccount: "c", Labels: map[string]string{"app": "a"}, Access: v1.AccessListed})
	type ops = []intent.Op
	for name, test := range map[string]struct {
		before, write ops
		want          bool
	}{
		"a deleted client":                           {ops{c}, ops{remove(c)}, true},
		"the last rule":                              {ops{c, read}, ops{remove(read)}, true},
		"the first rule":                             {ops{c}, ops{read}, true},
		"a narrower path":                            {ops{c, read}, ops{rule("read", v1.Allow, "GET", "/a/1")}, true},
		"a path in a template":                       {ops{c, rule("read", v1.Allow, "GET", "/a/{*}")}, ops{rule("read", v1.Allow, "GET", "/a/1")}, true},
		"a path with a suffix":                       {ops{c, rule("read", v1.Allow, "GET", "*.json")}, ops{rule("read", v1.Allow, "GET", "/a.json")}, true},
		"a path outside the prefix":                  {ops{c, read}, ops{rule("read", v1.Allow, "GET", "/a/*", "/c")}, false},
		"fewer values of a condition":                {ops{c, team("a", "b")}, ops{team("a")}, true},
		"another value of a condition":               {ops{c, team("a")}, ops{team("b")}, false},
		"a smaller range in a condition":             {ops{c, from("10.1.0.0/16")}, ops{from("10.1.2.0/24")}, true},
		"a larger range in a condition":              {ops{c, from("10.1.0.0/16")}, ops{from("10.0.0.0/8")}, false},
		"no condition":                               {ops{c, team("a")}, ops{limited(func(*v1.ClientRuleSpec) {})}, false},
		"a shorter denied path":                      {ops{c, rule("deny", v1.Deny, "*", "/admin/users")}, ops{deny}, true},
		"a denied suffix instead of a path":          {ops{c, deny}, ops{rule("deny", v1.Deny, "*", "*admin")}, false},
		"another namespace":                          {ops{inNamespaces("a", "b")}, ops{inNamespaces("a", "c")}, false},
		"fewer CIDRs":                                {ops{fromCIDRs("10.1.0.0/16", "10.2.0.0/16")}, ops{fromCIDRs("10.1.0.0/16")}, true},
		"a smaller CIDR":                             {ops{fromCIDRs("10.1.0.0/16")}, ops{fromCIDRs("10.1.2.0/24", "10.1.3.4/32")}, true},
		"a smaller IPv6 CIDR":                        {ops{fromCIDRs("2001:db8::/32")}, ops{fromCIDRs("2001:db8:1::/48")}, true},
		"a smaller CIDR under a DENY rule":           {ops{fromCIDRs("10.1.0.0/16"), deny}, ops{fromCIDRs("10.1.2.0/24")}, false},
		"a larger CIDR":                              {ops{fromCIDRs("10.0.0.0/16")}, ops{fromCIDRs("10.0.0.0/8")}, false},
		"a CIDR of the other IP family":              {ops{fromCIDRs("0.0.0.0/0")}, ops{fromCIDRs("2001:db8::/32")}, false},
		"an IPv4-mapped CIDR":                        {ops{fromCIDRs("::/0")}, ops{fromCIDRs("::ffff:10.0.0.0/104")}, false},
		"a smaller CIDR beside a denied one":         {ops{deniedRange, deny, wideRange}, ops{narrowRange}, true},
		"the same, without a proxy":                  {ops{noProxy, deniedRange, deny, wideRange}, ops{narrowRange}, false},
		"the same, with the denied one deleted":      {ops{noProxy, deniedRange, deny, wideRange}, ops{remove(c), narrowRange}, false},
		"a port closed for the same labels":          {ops{noProxy, labeled("c", "a"), deny, labeled("d", "a")}, ops{blocked, remove(deny)}, false},
		"a port closed for unknown labels":           {ops{noProxy, as("c", "c"), deny, labeled("d", "a")}, ops{client("c", intent.ClientSpec{ServiceAccount: "c", Access: v1.AccessListed}), remove(deny)}, false},
		"a port closed for other labels":             {ops{noProxy, labeled("c", "a"), deny, labeled("d", "b")}, ops{blocked, remove(deny)}, true},
		"a path denied to the same labels":           {ops{labeled("c", "a"), deny, labeled("d", "a")}, ops{blocked, remove(deny)}, true},
		"a denial that a raw policy needs":           {ops{policyIn("x"), labeled("c", "a"), deny}, ops{blocked, remove(deny)}, false},
		"a denial that a root policy needs":          {ops{policyIn("istio-system"), labeled("c", "a"), deny}, ops{blocked, remove(deny)}, false},
		"a denial beside another namespace's policy": {ops{policyIn("y"), labeled("c", "a"), deny}, ops{blocked, remove(deny)}, true},
		"a denial on an open port":                   {ops{withOpenPort, labeled("c", "a"), deny}, ops{blocked, remove(deny)}, false},
		"a denial for the replicas' account":         {ops{withAccount, withReplicas, labeled("c", "a"), deny}, ops{blocked, remove(deny)}, false},
		"a path on one port":                         {ops{c, rule("read", v1.Allow, "GET", "/a")}, ops{onPort}, true},
		"a path on one port, without a proxy":        {ops{noProxy, c, rule("read", v1.Allow, "GET", "/a")}, ops{onPort}, false},
		"fewer paths, without a proxy":               {ops{noProxy, c, read}, ops{rule("read", v1.Allow, "GET", "/b")}, true},
		"a claim that looks like a smaller range":    {ops{withIssuer, c, claim("10.0.0.0/8")}, ops{claim("10.1.0.0/16")}, false},
		"a client with a partly shared range":        {ops{fromCIDRs("10.0.0.0/8"), deny, wideRange}, ops{remove(c)}, true},
		"a blocked client without its range":         {ops{deniedRange, deny, wideRange}, ops{client("c", intent.ClientSpec{Access: v1.AccessListed})}, false},
		"a blocked client with another account":      {ops{as("c", "a"), deny, as("d", "a")}, ops{client("c", intent.ClientSpec{ServiceAccount: "b", Access: v1.AccessListed})}, false},
		"a blocked range without its DENY rule":      {ops{deniedRange, deny}, ops{client("c", intent.ClientSpec{CIDRs: []string{"10.1.5.0/24"}, Access: v1.AccessListed}), remove(deny)}, false},
		"another CIDR":                               {ops{fromCIDRs("10.1.0.0/16")}, ops{fromCIDRs("10.2.0.0/16")}, false},
		"the last CIDR":                              {ops{exposed, fromCIDRs("10.1.0.0/16")}, ops{remove(c)}, true},
		"the last CIDR, without a limit":             {ops{exposed, fromCIDRs("10.1.0.0/16")}, ops{exposed, remove(c)}, false},
		"a DENY rule for a shared account":           {ops{as("c", "a"), deny, as("d", "a")}, ops{remove(c)}, true},
		"a DENY rule for another account":            {ops{as("c", "a"), deny, as("d", "b")}, ops{remove(c)}, true},
		"a client of an open service":                {ops{open, c}, ops{remove(c)}, true},
		"a narrower group that moves":                {ops{groupWide()}, ops{moved}, false},
		"no namespace":                               {ops{inNamespaces("a")}, ops{inNamespaces()}, false},
		"fewer namespaces under a DENY rule":         {ops{inNamespaces("a", "b"), deny}, ops{inNamespaces("a")}, false},
		"a new group-wide client":                    {ops{c}, ops{groupWide("GET /b")}, false},
		"another group-wide call":                    {ops{groupWide("GET /b")}, ops{groupWide("PUT /b")}, false},
		"a DENY rule":                                {ops{c, read}, ops{deny}, true},
		"fewer namespaces":                           {ops{client("c", intent.ClientSpec{Namespaces: []string{"a", "b"}})}, ops{client("c", intent.ClientSpec{Namespaces: []string{"a"}})}, true},
		"a narrower group-wide client":               {ops{groupWide()}, ops{groupWide("GET /b")}, true},
		"a client over a narrower group":             {ops{groupWide("GET /b"), c, read}, ops{remove(c)}, true},
		"a client over a wider group":                {ops{groupWide(), c, read}, ops{remove(c)}, true},
		"a wider group-wide client":                  {ops{groupWide("GET /b")}, ops{groupWide()}, false},
		"the last rule, without a limit":             {ops{c, read}, ops{c, remove(read)}, false},
		"a rule that names only a port":              {ops{c, read}, ops{putOp(read.Path+"-port", &v1.ClientRuleSpec{Action: v1.Allow, Methods: []string{}, Paths: []string{}, Ports: []int{80}}, nil)}, false},
		"a blocked client without its DENY rule":     {ops{c, deny, client("d", intent.ClientSpec{})}, ops{client("c", intent.ClientSpec{Access: v1.AccessListed}), remove(deny)}, false},
		"another method":                             {ops{c, read}, ops{rule("read", v1.Allow, "*", "/b")}, false},
		"a deleted DENY rule":                        {ops{c, deny}, ops{remove(deny)}, false},
		"a DENY rule that others depend on":          {ops{c, deny, client("d", intent.ClientSpec{})}, ops{remove(c)}, true},
		"another service account":                    {ops{client("c", intent.ClientSpec{ServiceAccount: "a"})}, ops{client("c", intent.ClientSpec{ServiceAccount: "b"})}, false},
		"a renamed client":                           {ops{c}, ops{remove(c), client("d", intent.ClientSpec{})}, false},
		"a deleted service with its clients":         {ops{c}, ops{remove(service)}, false},
		"no change":                                  {ops{c}, ops{c}, false},
	} {
		s := mustApply(t, seededState(t), transaction(append(ops{service}, test.before...)...))
		d, err := Decide(s, inWaves(test.write...))
		if err != nil || d.IsRevocation != test.want || test.want && d.Rollout != "" {
			t.Errorf("%s: the error is %v, and the decision %+v; want a revocation: %t", name, err, d, test.want)
		}
	}
}
