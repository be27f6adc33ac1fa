package state

import (
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// TestUpgrade checks that a store's format only grows, even across snapshots,
// and that the upgrade of an empty store makes no revision.
func TestUpgrade(t *testing.T) {
	s := InitialSet()
	for _, step := range []struct{ to, want intent.Format }{{0, 1}, {1, 1}, {2, 2}, {1, 2}, {7, 7}} {
		next, r, err := s.Apply(Command{Kind: Upgrade, Format: step.to})
		if err != nil {
			t.Fatal(err)
		}
		if next.Format() != step.want || next.Revision() != 0 || r.Revision != 0 {
			t.Errorf("to %d: format %d at revision %d, want %d at 0", step.to, next.Format(), next.Revision(), step.want)
		}
		s = restore(t, next)
	}
}

// TestFeaturesWaitForFormat encodes commands with features that the store does
// not have yet.
func TestFeaturesWaitForFormat(t *testing.T) {
	defer func(was []formatAddition) { formatAdditions = was }(formatAdditions)
	const next = NewestFormat + 1
	formatAdditions = append(slices.Clone(formatAdditions),
		formatAddition{next, "To acknowledge", func(c *Command) bool { return c.Kind == Acknowledge }, nil},
		formatAddition{next, "An ID", func(c *Command) bool { return c.ID != "" }, func(c *Command) { c.ID = "" }})

	for _, f := range []intent.Format{firstFormat, NewestFormat, next} {
		_, err := Command{Kind: Acknowledge}.Encode(f)
		var refusal *intent.Error
		if f == next && err != nil || f < next && (!errors.As(err, &refusal) || refusal.Kind != intent.Conflict) {
			t.Errorf("a kind of command that needs format %d, encoded for %d: %v", next, f, err)
		}
		named := Command{Kind: Transact, ID: "key"}
		entry, err := named.Encode(f)
		if err != nil {
			t.Fatal(err)
		}
		got, err := DecodeCommand(entry, next)
		if err != nil || (got.ID != "") != (f == next) || named.ID != "key" {
			t.Errorf("a field that needs format %d, encoded for %d: %+v, %v", next, f, got, err)
		}
		if _, err := DecodeCommand(entry, f-1); !errors.Is(err, ErrUnknownCommand) {
			t.Errorf("an entry of format %d, read by an older release: %v", f, err)
		}
	}
}

// TestLostGatewaysOfFirstFormat checks that a store at the first format keeps
// the same gateways as members of the first release do.
func TestLostGatewaysOfFirstFormat(t *testing.T) {
	gateways := []intent.Gateway{{Name: "ew", Role: intent.EastWest, Addresses: []string{"192.0.2.1"}}, {Name: "out", Role: intent.Egress}}
	s := InitialSet()
	for i, step := range []struct{ now, lost []intent.Gateway }{{gateways, nil}, {gateways[:1], nil}, {gateways, nil}, {gateways[1:], gateways}, {nil, gateways}} {
		path := intent.ClusterPath("acme", "a")
		op := intent.Op{Method: intent.Put, Path: path, Object: &intent.Object{Metadata: intent.Metadata{Name: "a"}, Spec: &intent.ClusterSpec{Gateways: step.now}}}
		next, _, err := s.Apply(Command{Kind: Transact, Ops: []intent.Op{op}})
		if err != nil {
			t.Fatal(err)
		}
		if got := next.Get(path).LastGateways; !reflect.DeepEqual(got, step.lost) {
			t.Errorf("step %d: lost %v, want %v", i, got, step.lost)
		}
		s = next
	}
}

// TestInboundsOfServiceWaitForFormat checks that a second inbound for a service is refused
// as long as a member may run a release that knows only one.
func TestInboundsOfServiceWaitForFormat(t *testing.T) {
	const tg = "/v2/projects/p/composite-apps/ca/v1/deployment-intent-groups/g/traffic-group-intents/t"
	put := func(s *Set, path intent.Path, spec intent.Spec) (*Set, error) {
		next, _, err := s.Apply(Command{Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Path: path, Object: &intent.Object{Metadata: intent.Metadata{Name: path.Name()}, Spec: spec}}}})
		return next, err
	}
	inbound := func(port int) *intent.InboundSpec {
		return &intent.InboundSpec{App: "a", AppLabel: "a=b", ServiceName: "s", Port: port, Protocol: "HTTP"}
	}
	s, _, err := InitialSet().Apply(Command{Kind: Upgrade, Format: 3})
	for _, o := range []intent.Object{{Path: intent.Path(tg).Group(), Spec: &intent.GroupSpec{Namespace: "shop"}}, {Path: tg, Spec: &intent.TrafficGroupSpec{}}, {Path: tg + "/inbound-intents/one", Spec: inbound(80)}} {
		if err == nil {
			s, err = put(s, o.Path, o.Spec)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, format := range []intent.Format{3, 4} {
		if s, _, err = s.Apply(Command{Kind: Upgrade, Format: format}); err != nil {
			t.Fatal(err)
		}
		if s, err = put(s, tg+"/inbound-intents/two", inbound(81)); (err == nil) != (format == 4) {
			t.Errorf("at format %d: %v", format, err)
		}
	}
}

// TestAuthorizationOfEarlierFormats checks that inbounds which were stored
// before format 3 still admit the same callers, after an upgrade and after a
// restore of an old backup.
func TestAuthorizationOfEarlierFormats(t *testing.T) {
	const tg = "/v2/projects/p/composite-apps/ca/v1/deployment-intent-groups/g/traffic-group-intents/t"
	s := InitialSet()
	put := func(path intent.Path, spec intent.Spec) {
		t.Helper()
		o := &intent.Object{Metadata: intent.Metadata{Name: path.Name()}, Spec: spec}
		o.Normalize()
		entry, err := Command{Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Path: path, Object: o}}}.Encode(s.Format())
		if err != nil {
			t.Fatal(err)
		}
		c, err := DecodeCommand(entry, s.Format())
		if err != nil {
			t.Fatal(err)
		}
		if s, _, err = s.Apply(c); err != nil {
			t.Fatal(err)
		}
	}
	put(intent.Path(tg).Group(), &intent.GroupSpec{Namespace: "shop"})
	put(tg, &intent.TrafficGroupSpec{})
	for _, mode := range []string{"", intent.AuthorizeClients, intent.AuthorizeOpen} {
		in := intent.Path(tg + "/inbound-intents/in" + mode)
		put(in, &intent.InboundSpec{App: "a", AppLabel: "a=b", ServiceName: "s" + mode, Port: 80, Protocol: "HTTP", Authorization: mode})
		if mode == "" {
			put(in+"/clients/c", &intent.ClientSpec{App: "c", AppLabel: "a=c", Namespaces: []string{}, CIDRs: []string{}})
		}
	}
	closed := intent.Path(tg + "/inbound-intents/in" + intent.AuthorizeClients)
	put(closed+"/clients/c", &intent.ClientSpec{App: "c", AppLabel: "a=c", Namespaces: []string{}, CIDRs: []string{}})
	put(closed+"/clients/c/access-points/read", &intent.AccessPointSpec{Action: intent.Allow, URL: []string{"/read"}, Access: []string{"GET"}})
	put(closed+"/clients/c/access-points/admin", &intent.AccessPointSpec{Action: intent.Deny, URL: []string{"/admin"}, Access: []string{"GET"}})

	old := s
	upgraded, _, err := s.Apply(Command{Kind: Upgrade, Format: NewestFormat})
	if err != nil {
		t.Fatal(err)
	}
	restored, _, err := NewSet().Restore(old, time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	for name, s := range map[string]*Set{"upgraded": upgraded, "restored": restored} {
		checkInvariants(t, s)
		for path, want := range map[intent.Path]string{tg + "/inbound-intents/in": intent.AuthorizeAccessPoints, closed: intent.AuthorizeClients, tg + "/inbound-intents/inopen": intent.AuthorizeOpen} {
			in := s.Get(path)
			if got := in.Spec.(*intent.InboundSpec).Authorization; got != want || s.RestrictsCallers(in) != (path == closed) {
				t.Errorf("%s: %s has authorization %s, and restricts its callers: %t", name, path, got, s.RestrictsCallers(in))
			}
		}
		want := &intent.AccessPointSpec{Action: intent.Allow, URL: []string{"*"}, Access: []string{"*"}}
		if got := s.Get(closed + "/clients/c/access-points/read").Spec; !reflect.DeepEqual(got, want) {
			t.Errorf("%s: the ALLOW access point, which had no effect, is now %+v, want %+v", name, got, want)
		}
		if got := s.Get(closed + "/clients/c/access-points/admin").Spec.(*intent.AccessPointSpec); got.URL[0] != "/admin" {
			t.Errorf("%s: the DENY access point is now %+v", name, got)
		}
		if s, _, err = s.Apply(Command{Kind: Transact, Ops: []intent.Op{{Method: intent.Delete, Path: closed + "/clients/c", Cascade: true}}}); err != nil || !s.RestrictsCallers(s.Get(closed)) {
			t.Errorf("%s: without its client, the service is open: %v", name, err)
		}
	}
}
