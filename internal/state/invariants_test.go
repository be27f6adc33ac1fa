package state

import (
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
)

// dump returns the content of a set as text: its records, then its index and usage.
func dump(t testingT, s *Set) string {
	t.Helper()
	var b strings.Builder
	for r := range s.Records() {
		data, err := json.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}
		b.Write(data)
		b.WriteByte('\n')
	}
	open(s.index).Scan(func(key string, p intent.Path) bool {
		fmt.Fprintf(&b, "%q %s\n", key, p)
		return true
	})
	for project, used := range open(s.usage).Scan {
		fmt.Fprintln(&b, project, used)
	}
	return b.String()
}

// restore encodes a set and decodes it again.
func restore(t testingT, s *Set) *Set {
	t.Helper()
	again, err := FromRecords(decoded(s.Records()))
	if err != nil {
		t.Fatal(err)
	}
	return again
}

// decoded encodes records and yields them decoded again.
func decoded(records iter.Seq[Record]) iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		for r := range records {
			again := make([]Record, 1)
			data, err := r.Append(nil)
			if err == nil {
				again, err = DecodeRecords(data)
			}
			if !yield(again[0], err) {
				return
			}
		}
	}
}

// checkInvariants checks the invariants of a Set: its index follows from its
// objects, its records restore all of it, every object has its parent, exactly the
// hosts in use have virtual addresses, no two hosts share one, and services accept
// the tokens of the users in their access points.
func checkInvariants(t testingT, s *Set) {
	t.Helper()
	if diff := cmp.Diff(dump(t, s), dump(t, restore(t, s))); diff != "" {
		t.Fatalf("the set differs from the one that its records restore (-set +restored):\n%s", diff)
	}
	checkExternals(t, s)
	checkSelections(t, s)
	hosts := map[string]intent.Path{}
	for _, k := range intent.AllKinds {
		for o := range s.List(k, "") {
			if parent := o.Path.Parent(); parent != "" && s.Get(parent) == nil {
				t.Fatalf("%s has no parent", o.Path)
			}
			if o.Revision() > s.Revision() || o.Revision() == 0 {
				t.Fatalf("%s has revision %d, the set is at %d", o.Path, o.Revision(), s.Revision())
			}
			for _, c := range s.Conflicts(o) {
				isReverse := func(theirs Conflict) bool { return theirs.Other == o.Path && theirs.IsLost != c.IsLost }
				if c.Other != "" && !slices.ContainsFunc(s.Conflicts(s.Get(c.Other)), isReverse) {
					t.Fatalf("%s conflicts with %s, which has no such conflict with the opposite outcome", o.Path, c.Other)
				}
			}
			if k == intent.KindInbound {
				if other, ok := hosts[s.Host(o)]; ok && !intent.IsSameService(s.Get(other), o) {
					t.Fatalf("host %s belongs to %s and %s", s.Host(o), other, o.Path)
				}
				for _, other := range s.InboundsOfService(o) {
					if s.Host(other) != s.Host(o) {
						t.Fatalf("%s and %s describe one service, with the hosts %s and %s", o.Path, other.Path, s.Host(o), s.Host(other))
					}
				}
				hosts[s.Host(o)] = o.Path
			}
			if spec, ok := o.Spec.(*intent.OutboundSpec); ok && spec.NeedsVIP() {
				hosts[spec.ExternalServiceName] = o.Path
			}
			if r, ok := o.Spec.(*intent.RoutingRuleSpec); ok {
				checkRuleInvariants(t, s, o.Path, r)
			}
			if ap, ok := o.Spec.(*intent.AccessPointSpec); ok {
				for _, u := range ap.Users {
					if !acceptsIssuer(s.Get(o.Path.Inbound()).Spec.(*intent.InboundSpec), u.Issuer) {
						t.Fatalf("%s names users of %q, whose tokens its service does not accept", o.Path, u.Issuer)
					}
				}
			}
		}
	}
	owners := map[string]string{}
	open(s.vips).Scan(func(host string, vip intent.VIP) bool {
		if hosts[host] == "" {
			t.Fatalf("%s has an address, but no intent that needs it", host)
		}
		for _, a := range []string{vip.V4.String(), vip.V6.String()} {
			if other, ok := owners[a]; ok {
				t.Fatalf("%s belongs to %s and %s", a, other, host)
			}
			owners[a] = host
		}
		return true
	})
	if len(owners) != 2*len(hosts) {
		t.Fatalf("%d addresses for %d hosts", len(owners), len(hosts))
	}
	if open(s.byID).Len() != open(s.bySeq).Len() {
		t.Fatalf("%d remembered commands, %d in their order", open(s.byID).Len(), open(s.bySeq).Len())
	}
}

// checkRuleInvariants checks that the objects which a routing rule names exist, that
// the rule suits its service, and that no other rule of the service has the same
// matches and priority.
func checkRuleInvariants(t testingT, s *Set, p intent.Path, r *intent.RoutingRuleSpec) {
	t.Helper()
	names := []intent.Path{}
	for _, m := range r.Match {
		for _, c := range m.Clients {
			names = append(names, p.Inbound()+"/clients/"+intent.Path(c))
		}
	}
	if other := r.MirrorTarget(p); other != "" {
		names = append(names, other)
	}
	for _, name := range names {
		if s.Get(name) == nil {
			t.Fatalf("%s names %s, which does not exist", p, name)
		}
	}
	if in := s.Get(p.Inbound()).Spec.(*intent.InboundSpec); !in.IsHTTP() && len(r.Match)+len(names) > 0 {
		t.Fatalf("%s matches calls of a service that speaks %s", p, in.Protocol)
	}
	for other := range s.RulesOfService(s.Get(p.Inbound())) {
		theirs := other.Spec.(*intent.RoutingRuleSpec)
		if other.Path != p && theirs.Priority == r.Priority && len(theirs.Match)+len(r.Match) == 0 {
			t.Fatalf("%s and %s match every call with one priority", p, other.Path)
		}
	}
}

// checkExternals checks that no two inbounds use the same name and path, or port, of a cluster's
// ingress gateways.
func checkExternals(t testingT, s *Set) {
	t.Helper()
	claims := map[string]intent.Path{}
	for in := range s.List(intent.KindInbound, "") {
		exposures, _ := in.Spec.(*intent.InboundSpec).Exposures()
		for _, c := range s.ServerClusters(in) {
			if s.IsLeftOut(in, ExposurePart, c) {
				continue
			}
			for _, e := range exposures {
				claim := fmt.Sprint(c, e.IngressPort, s.ExternalHost(in))
				if e.Port.Protocol.IsHTTP() {
					claim += in.Spec.(*intent.InboundSpec).PathPrefix()
				}
				if e.IngressPort == intent.IngressServicePort {
					claim = fmt.Sprint(c, e.Port.Port)
				}
				if other, ok := claims[claim]; ok && (!intent.IsSameService(s.Get(other), in) || e.IngressPort == intent.IngressServicePort && !s.HasSameExposure(in, s.Get(other), &e)) {
					t.Fatalf("%s and %s both use %s", other, in.Path, claim)
				}
				claims[claim] = in.Path
				for _, g := range s.Get(c).Spec.(*intent.ClusterSpec).GatewaysOf(intent.Ingress) {
					if e.IngressPort == intent.IngressServicePort && (e.Port.Port == g.Ports.HTTP || e.Port.Port == g.Ports.HTTPS) {
						t.Fatalf("%s uses the own port of gateway %s, %d, on %s", in.Path, g.Name, e.Port.Port, c)
					}
				}
			}
		}
	}
}

// testingT has the common methods of *testing.T, *testing.B and *rapid.T.
type testingT interface {
	Helper()
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

// mustApply returns the set after a command that must be accepted.
func mustApply(t testingT, s *Set, c Command) *Set {
	t.Helper()
	next, _, err := s.Apply(c)
	if err != nil {
		t.Fatal(err)
	}
	return next
}
