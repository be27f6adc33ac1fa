package generate_test

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	security "istio.io/api/security/v1beta1"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/snapshot/diff"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/snapshot/review/guard"
)

// Paths of the objects that TestDeletions changes.
const (
	bank    = "/v2/projects/p/groups/bank"
	branch  = "/v2/projects/p/groups/branch"
	ledger  = bank + "/services/ledger"
	teller  = ledger + "/clients/teller"
	clerk   = ledger + "/clients/clerk"
	auditor = ledger + "/clients/auditor"
	office  = ledger + "/clients/office"
	vault   = ledger + "-vault" // describes the same Kubernetes Service as ledger
)

// A write builds an operation from a store's current content.
type write func(*testing.T, *fleettest.MemoryStore) intent.Op

// TestDeletions checks that deleting an object, or emptying any list in an intent, does not allow new callers.
// A write that would allow more callers must be rejected or require confirmation. The few exceptions are marked
// with the constant wider.
func TestDeletions(t *testing.T) {
	const (
		narrower = "" // the write is accepted and allows no new callers
		wider    = "it admits new callers"
		guarded  = "it needs confirmation"
	)
	edit := func(path intent.Path, change func(intent.Spec)) write {
		return func(t *testing.T, m *fleettest.MemoryStore) intent.Op {
			o := *m.State().Get(path)
			o.Spec = fleettest.CopySpec(path, o.Spec)
			change(o.Spec)
			return intent.Op{Method: intent.Put, Path: path, Object: &o}
		}
	}
	service := func(change func(*v1.ServiceSpec)) write {
		return edit(ledger, func(s intent.Spec) { change(s.(*v1.ServiceSpec)) })
	}
	client := func(path intent.Path, change func(*intent.ClientSpec)) write {
		return edit(path, func(s intent.Spec) { change(s.(*intent.ClientSpec)) })
	}
	rule := func(path intent.Path, change func(*v1.ClientRuleSpec)) write {
		return edit(path, func(s intent.Spec) { change(s.(*v1.ClientRuleSpec)) })
	}
	group := func(change func(*intent.GroupSpec)) write {
		return edit(bank, func(s intent.Spec) { change(s.(*intent.GroupSpec)) })
	}
	remove := func(paths ...intent.Path) []write {
		var out []write
		for _, p := range paths {
			out = append(out, func(*testing.T, *fleettest.MemoryStore) intent.Op { return fleettest.RemoveOp(p) })
		}
		return out
	}
	one := func(w write) []write { return []write{w} }
	alsoDescribed := func(path intent.Path, change func(*v1.ServiceSpec)) write {
		return func(t *testing.T, m *fleettest.MemoryStore) intent.Op {
			spec := fleettest.CopySpec(ledger, m.State().Get(ledger).ServiceSpec())
			spec.Expose = nil
			change(spec)
			return fleettest.PutOp(t, path, spec)
		}
	}
	same := func(*v1.ServiceSpec) {}
	for _, c := range []struct {
		name  string
		steps []write // each step is a separate write
		want  string  // one of the constants above, or a substring of the error message
	}{
		{"a client", remove(teller), narrower},
		{"the last client", remove(teller, clerk, auditor, office), narrower},
		{"an ALLOW rule", remove(teller + "/rules/read"), narrower},
		{"the last ALLOW rule of a client", remove(teller+"/rules/read", teller+"/rules/staff"), narrower},
		{"the last client rule", remove(auditor, office, clerk+"/rules/all", teller+"/rules/read", teller+"/rules/staff", teller+"/rules/no-admin"), narrower},
		{"a DENY rule of a client with ALLOW ones", remove(teller + "/rules/no-admin"), narrower},
		{"the only DENY rule", remove(auditor + "/rules/no-admin"), wider},
		{"the service, and its policies", remove(ledger), wider},
		{"the service, while another describes its Kubernetes Service", append(one(alsoDescribed(vault, same)), remove(ledger)...), narrower},
		{"another service for the same Kubernetes Service", append(one(alsoDescribed(vault, same)), remove(vault)...), narrower},
		{"a service that describes another Kubernetes Service now", append(one(alsoDescribed(vault, same)), alsoDescribed(ledger, func(s *v1.ServiceSpec) {
			s.Labels, s.ServiceName = map[string]string{"app": "other"}, "other"
		})), narrower},

		{"url", one(rule(teller+"/rules/read", func(a *v1.ClientRuleSpec) { a.Paths = []string{} })), guarded},
		{"access", one(rule(teller+"/rules/read", func(a *v1.ClientRuleSpec) { a.Methods = []string{} })), guarded},
		{"ports", one(rule(teller+"/rules/read", func(a *v1.ClientRuleSpec) { a.Ports = []int{} })), "/spec/ports"},
		{"users", one(rule(teller+"/rules/staff", func(a *v1.ClientRuleSpec) { a.Users = []v1.User{} })), "/spec/users"},
		{"subjects", one(rule(teller+"/rules/staff", func(a *v1.ClientRuleSpec) { a.Users[0].Subjects = []string{} })), "/spec/users/0/subjects"},
		{"claims", one(rule(teller+"/rules/staff", func(a *v1.ClientRuleSpec) { a.Users[0].Claims = map[string][]string{} })), "/spec/users/0/claims"},
		{"when", one(rule(teller+"/rules/staff", func(a *v1.ClientRuleSpec) { a.When = []v1.Condition{} })), "/spec/when"},
		{"url of a DENY", one(rule(teller+"/rules/no-admin", func(a *v1.ClientRuleSpec) { a.Paths = []string{} })), narrower},

		{"namespaces", one(client(auditor, func(s *intent.ClientSpec) { s.Namespaces = []string{} })), guarded},
		{"one of the namespaces", one(client(auditor, func(s *intent.ClientSpec) { s.Namespaces = s.Namespaces[:1] })), narrower},
		{"cidrs of a client without namespaces", one(client(office, func(s *intent.ClientSpec) { s.CIDRs = []string{} })), narrower},
		{"the last client with cidrs", remove(auditor, office), narrower},
		{"the last cidrs", append(remove(office), client(auditor, func(s *intent.ClientSpec) { s.CIDRs = []string{} })), narrower},
		{"the service with the cidrs, while another exposes its Kubernetes Service", append(one(alsoDescribed(vault, func(s *v1.ServiceSpec) { s.Expose = &v1.Expose{} })), remove(ledger)...), narrower},
		{"cidrs of a client with namespaces", one(client(auditor, func(s *intent.ClientSpec) { s.CIDRs = []string{} })), narrower},

		{"jwt as an empty list", one(service(func(s *v1.ServiceSpec) { s.JWT = []v1.JWTRule{} })), "/spec/jwt"},
		{"the issuer of a client rule's users", one(service(func(s *v1.ServiceSpec) { s.JWT = s.JWT[1:] })), "/spec/jwt"},
		{"the last issuer, whose tokens external callers need", append(remove(teller+"/rules/staff"), service(func(s *v1.ServiceSpec) { s.JWT = nil })), guarded},
		{"audiences", one(service(func(s *v1.ServiceSpec) { s.JWT[0].Audiences = []string{} })), "/spec/jwt/0/audiences"},

		{"the placement of a client's app", one(group(func(s *intent.GroupSpec) { s.Placements = s.Placements[:1] })), narrower},
		{"all placements: the service runs nowhere", one(group(func(s *intent.GroupSpec) { s.Placements = nil })), wider},
		{"the service account of a client's app", one(group(func(s *intent.GroupSpec) { s.ServiceAccounts = nil })), guarded},
		{"the client's group", remove(branch), "refers to an app in this group"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := bankFleet(t)
			before := admittedCalls(t, m.State())
			var err error
			var losses []string // the losses that the last step causes
			for _, step := range c.steps {
				op, old := step(t, m), m.State()
				if op.Object != nil {
					op.Object.Normalize()
					err = op.Object.Validate()
				}
				if err == nil {
					err = m.Apply(op)
				}
				report, _ := guard.Losses(t.Context(), diff.New(old, m.State(), old.ChangesTo(m.State(), []intent.Path{op.Path})), nil, nil)
				losses = report.Effects
			}
			var rejection *intent.Error
			switch {
			case errors.As(err, &rejection):
				if c.want == narrower || c.want == wider || !strings.Contains(err.Error(), c.want) {
					t.Errorf("refused: %v; want %q", err, c.want)
				}
			case c.want == guarded:
				if len(losses) == 0 {
					t.Error("it needs no confirmation")
				}
			case c.want != narrower && c.want != wider:
				t.Errorf("it was accepted, want it refused for %s", c.want)
			default:
				for _, call := range admittedCalls(t, m.State()) {
					if !slices.Contains(before, call) && c.want == narrower {
						t.Errorf("%s is admitted now", call)
					}
				}
			}
		})
	}
}

// TestOwnTrustDomain changes the trust domain in each single-cluster golden case. The cluster's objects must
// stay the same, except for ztunnel's objects, because ztunnel interprets cluster.local literally.
func TestOwnTrustDomain(t *testing.T) {
	cases := testfile.Glob(t, "testdata/*/in.yaml")
	withAlias, withName := 0, 0
	for _, in := range cases {
		st := fleettest.ReadFleet(t, in)
		if st.Len(intent.KindCluster) != 1 || st.MayUseAmbient() {
			continue
		}
		cluster := slices.Collect(st.List(intent.KindCluster, ""))[0]
		manifests := func(domain string, plane v1.DataPlane, isForZtunnel bool) string {
			spec := *cluster.ClusterSpec()
			spec.TrustDomain, spec.DataPlane = domain, plane
			next := fleettest.MustTransact(t, st, fleettest.Epoch, intent.Op{Method: intent.Put, Path: cluster.Path, Object: &intent.Object{Metadata: cluster.Metadata, Spec: &spec}})
			configs, _ := clusterObjects(next, next.Get(cluster.Path))
			return fmt.Sprint(manifestsOf(t, slices.DeleteFunc(configs, func(c resource.Config) bool {
				policy, isPolicy := c.Spec.(*security.AuthorizationPolicy)
				return isForZtunnel && (!isPolicy || len(policy.TargetRefs) > 0)
			})))
		}
		one := manifests("one.example", v1.Sidecar, false)
		if diff := cmp.Diff(one, manifests("two.example", v1.Sidecar, false)); diff != "" {
			t.Errorf("the objects of %s depend on the trust domain:\n%s", in, diff)
		}
		withAlias += strings.Count(one, "cluster.local/ns/")
		if st.Len(intent.KindExternalService)+st.Len(intent.KindIstioResource) > 0 {
			continue // ztunnel does not enforce gateway policies, and IstioResource policies are not rewritten
		}
		mixed := manifests("one.example", v1.Mixed, true)
		if withName += strings.Count(mixed, "one.example/ns/"); strings.Contains(mixed, "cluster.local/ns/") {
			t.Errorf("ztunnel gets cluster.local for one.example in %s: %s", in, mixed)
		}
	}
	if withAlias == 0 || withName == 0 {
		t.Errorf("the cases have %d principals for sidecars and %d for ztunnel, want some of each", withAlias, withName)
	}
}

// bankFleet returns a fleet with a service whose clients are identified in different ways: tellers by service
// account, clerks by namespace, auditors by namespaces and addresses, an office by addresses, and external
// callers by a token.
func bankFleet(t *testing.T) *fleettest.MemoryStore {
	t.Helper()
	m := fleettest.NewMemoryStore()
	for i, domain := range []string{"one.example", "two.example"} {
		spec := fleettest.ClusterSpec(i)
		spec.TrustDomain = domain
		spec.Gateways = append(spec.Gateways, v1.Gateway{Name: "ingressgateway", Role: v1.Ingress, Addresses: []string{"192.0.2.1"}})
		m.MustApply(t, fleettest.PutOp(t, fleettest.ClusterPath(i), spec))
	}
	on := func(app string, i int) intent.Placement {
		return intent.Placement{App: app, Clusters: fleettest.ClusterRefs(i)}
	}
	known := v1.JWTRule{Issuer: "staff", JWKSURI: "https://staff.example/keys", Audiences: []string{"ledger"}}
	public := v1.JWTRule{Issuer: "public", JWKSURI: "https://public.example/keys"}
	m.MustApply(t,
		fleettest.PutOp(t, bank, &intent.GroupSpec{Namespace: "bank", Placements: []intent.Placement{on("ledger", 0), on("teller", 1), on("clerk", 1)}, ServiceAccounts: map[string]string{"teller": "teller"}}),
		fleettest.PutOp(t, branch, &intent.GroupSpec{Namespace: "branch", Placements: []intent.Placement{on("auditor", 0)}}),
		fleettest.PutOp(t, ledger, &v1.ServiceSpec{
			App: "ledger", Labels: map[string]string{"app": "ledger"}, ServiceName: "ledger", Ports: []v1.ServicePort{{Port: 80, Protocol: "HTTP"}},
			Expose: &v1.Expose{}, JWT: []v1.JWTRule{known, public},
		}))
	client := func(path intent.Path, spec *intent.ClientSpec, rules map[string]*v1.ClientRuleSpec) {
		spec.App, spec.Labels = path.Name(), map[string]string{"app": path.Name()}
		m.MustApply(t, fleettest.PutOp(t, path, spec))
		for name, rule := range rules {
			m.MustApply(t, fleettest.PutOp(t, path+"/rules/"+intent.Path(name), rule))
		}
	}
	all := []string{"*"}
	read := &v1.ClientRuleSpec{Action: v1.Allow, Paths: []string{"/read"}, Methods: []string{"GET"}, Ports: []int{80}}
	staff := &v1.ClientRuleSpec{
		Action: v1.Allow, Paths: []string{"/write"}, Methods: all,
		Users: []v1.User{{Issuer: "staff", Subjects: []string{"ann"}, Claims: map[string][]string{"desk": {"front"}}}},
		When:  []v1.Condition{{Key: "request.headers[x-shift]", Values: []string{"day"}}},
	}
	noAdmin := &v1.ClientRuleSpec{Action: v1.Deny, Paths: []string{"/admin"}, Methods: all}
	everything := map[string]*v1.ClientRuleSpec{"all": {Action: v1.Allow, Paths: all, Methods: all}}
	client(teller, &intent.ClientSpec{Namespaces: []string{}, CIDRs: []string{}}, map[string]*v1.ClientRuleSpec{"read": read, "staff": staff, "no-admin": noAdmin})
	client(clerk, &intent.ClientSpec{Namespaces: []string{"desk"}, CIDRs: []string{}}, everything)
	client(auditor, &intent.ClientSpec{
		Namespaces: []string{"audit", "control"}, CIDRs: []string{"10.9.0.0/16"},
		Group: &intent.GroupRef{Project: "p", Group: "branch"},
	}, map[string]*v1.ClientRuleSpec{"no-admin": noAdmin})
	client(office, &intent.ClientSpec{Namespaces: []string{}, CIDRs: []string{"10.7.0.0/16"}}, everything)
	return m
}

// call is a request to the ledger, as its proxy sees it.
type call struct{ domain, namespace, account, address, token, method, path string }

// admittedCalls lists the calls that the policies in the ledger's cluster allow. It tries every combination of
// caller, token and request.
func admittedCalls(t *testing.T, st *state.State) []string {
	t.Helper()
	resources, _ := clusterObjects(st, st.Get(fleettest.ClusterPath(0)))
	var policies []*security.AuthorizationPolicy
	for _, r := range resources {
		if p, ok := r.Spec.(*security.AuthorizationPolicy); ok {
			policies = append(policies, p)
		}
	}
	var out []string
	for _, domain := range []string{"one.example", "two.example"} {
		for _, who := range []string{
			"bank/teller/10.1.0.1", "bank/x/10.1.0.1", "desk/clerk/10.1.0.1", "branch/auditor/10.1.0.1", "audit/a/10.1.0.1", "control/c/10.1.0.1",
			"istio-system/gateway/10.1.0.1", "istio-system/gateway/10.7.0.1", "else/x/10.1.0.1", "else/x/10.7.0.1", "else/x/10.9.0.1",
		} {
			for _, token := range []string{"", "staff/ann", "staff/bob", "public/eve"} {
				for _, request := range []string{"GET /read", "POST /read", "GET /write", "GET /admin"} {
					w, r := strings.Split(who, "/"), strings.Fields(request)
					if admits(t, policies, call{domain, w[0], w[1], w[2], token, r[0], r[1]}) {
						out = append(out, strings.Join([]string{domain, who, token, request}, " "))
					}
				}
			}
		}
	}
	return out
}

// admits reports whether policies allow c, using Istio's rules: no DENY policy may match, and if there are any
// ALLOW policies, at least one must match.
func admits(t *testing.T, policies []*security.AuthorizationPolicy, c call) bool {
	allowed, limited := false, false
	for _, p := range policies {
		matches := slices.ContainsFunc(p.Rules, func(r *security.Rule) bool { return c.matches(t, r) })
		if p.Action == security.AuthorizationPolicy_DENY && matches {
			return false
		}
		if p.Action == security.AuthorizationPolicy_ALLOW {
			limited, allowed = true, allowed || matches
		}
	}
	return allowed || !limited
}

func (c call) matches(t *testing.T, r *security.Rule) bool {
	from := len(r.From) == 0 || slices.ContainsFunc(r.From, func(f *security.Rule_From) bool {
		s, inBlock := f.Source, func(block string) bool { return netip.MustParsePrefix(block).Contains(netip.MustParseAddr(c.address)) }
		return oneOf(atLedger(s.Principals), c.principal()) && oneOf(s.Namespaces, c.namespace) && oneOf(s.RequestPrincipals, c.token) &&
			(len(s.IpBlocks) == 0 || slices.ContainsFunc(s.IpBlocks, inBlock)) &&
			(len(s.NotNamespaces) == 0 || !oneOf(s.NotNamespaces, c.namespace))
	})
	to := len(r.To) == 0 || slices.ContainsFunc(r.To, func(to *security.Rule_To) bool {
		return oneOf(to.Operation.Methods, c.method) && oneOf(to.Operation.Paths, c.path) && oneOf(to.Operation.Ports, "80")
	})
	return from && to && !slices.ContainsFunc(r.When, func(w *security.Condition) bool { return !c.meets(t, w) })
}

// meets reports whether c satisfies the condition w. The call is assumed to carry every header and claim that a
// condition requires.
func (c call) meets(t *testing.T, w *security.Condition) bool {
	switch {
	case w.Key == "source.principal":
		return oneOf(w.Values, c.principal())
	case w.Key == "remote.ip": // for calls through the gateway, the original caller is assumed to have the gateway's address
		return slices.ContainsFunc(w.Values, func(block string) bool { return netip.MustParsePrefix(block).Contains(netip.MustParseAddr(c.address)) })
	case w.Key == "connection.sni": // the calls originate inside the cluster
		return len(w.Values) == 0
	case strings.HasPrefix(w.Key, "request."):
		return strings.HasPrefix(c.token, "staff/")
	}
	t.Fatalf("condition %s is unknown", w.Key)
	return false
}

// atLedger replaces cluster.local in principals with the ledger cluster's trust domain, as that cluster's
// istiod does.
func atLedger(principals []string) (out []string) {
	for _, p := range principals {
		out = append(out, strings.Replace(p, "cluster.local/ns/", "one.example/ns/", 1))
	}
	return out
}

func (c call) principal() string { return c.domain + "/ns/" + c.namespace + "/sa/" + c.account }

// oneOf reports whether value matches any of the Istio patterns. If patterns is empty, every value matches.
func oneOf(patterns []string, value string) bool {
	return len(patterns) == 0 || slices.ContainsFunc(patterns, func(p string) bool {
		prefix, isPrefix := strings.CutSuffix(p, "*")
		suffix, isSuffix := strings.CutPrefix(p, "*")
		return value != "" && (value == p || isPrefix && strings.HasPrefix(value, prefix) || isSuffix && strings.HasSuffix(value, suffix))
	})
}
