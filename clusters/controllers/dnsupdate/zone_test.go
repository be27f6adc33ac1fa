package dnsupdate

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/state"
)

// memberStore is a fake store in which this node is the leader.
type memberStore struct{ Store }

func (memberStore) IsLeader() bool { return true }

func (memberStore) State() *state.State { return state.New() }

func newTestZone(t testing.TB) *zone {
	t.Helper()
	c := Config{Store: memberStore{}, Logger: slog.New(slog.NewTextHandler(io.Discard, nil))}
	m := newMetrics(prometheus.NewRegistry(), Settings{}, func() []*zone { return nil })
	return newZone(ZoneSettings{Name: "example.com", Server: "127.0.0.1:53", TTL: 60}, "store1", &c, m)
}

var (
	oneAddress = []response.DNSRecord{{Type: "A", Values: []string{"203.0.113.10"}}}
	oneAlias   = []response.DNSRecord{{Type: "CNAME", Values: []string{"LB.cloud.example"}}}
)

// TestUpdateMessage checks an update's changes and its prerequisites, which protect records that belong to
// other owners.
func TestUpdateMessage(t *testing.T) {
	m := newTestZone(t).server.newUpdate([]change{
		{name: "new.example.com", records: []response.DNSRecord{oneAddress[0], {Type: "AAAA", Values: []string{"2001:db8::a"}}}},
		{name: "alias.example.com", records: oneAlias},
		{name: "ours.example.com", records: oneAddress, isOurs: true},
		{name: "gone.example.com", isOurs: true},
	})
	list := func(records []dns.RR) []string {
		var out []string
		for _, rr := range records {
			out = append(out, strings.ReplaceAll(strings.Replace(strings.TrimSpace(rr.String()), "CLASS255", "ANY", 1), "\t", " "))
		}
		return out
	}
	mark := `TXT "heritage=meshwright,meshwright/owner=store1"`
	if diff := cmp.Diff([]string{
		"_meshwright.new.example.com. 0 NONE TXT",
		"new.example.com. 0 NONE A", "new.example.com. 0 NONE AAAA", "new.example.com. 0 NONE CNAME",
		"_meshwright.alias.example.com. 0 NONE TXT",
		"alias.example.com. 0 NONE ANY",
		"_meshwright.ours.example.com. 0 IN " + mark,
		"_meshwright.gone.example.com. 0 IN " + mark,
	}, list(m.Answer)); diff != "" {
		t.Errorf("prerequisites (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{
		"new.example.com. 60 IN A 203.0.113.10", "new.example.com. 60 IN AAAA 2001:db8::a", "_meshwright.new.example.com. 60 IN " + mark,
		"alias.example.com. 60 IN CNAME lb.cloud.example.", "_meshwright.alias.example.com. 60 IN " + mark,
		"ours.example.com. 0 ANY A", "ours.example.com. 0 ANY AAAA", "ours.example.com. 0 ANY CNAME",
		"ours.example.com. 60 IN A 203.0.113.10", "_meshwright.ours.example.com. 60 IN " + mark,
		"gone.example.com. 0 ANY A", "gone.example.com. 0 ANY AAAA", "gone.example.com. 0 ANY CNAME", "_meshwright.gone.example.com. 0 ANY TXT",
	}, list(m.Ns)); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
}

// TestAdoptContent compares the names of a zone with the name server's records.
func TestAdoptContent(t *testing.T) {
	z := newTestZone(t)
	wanted := map[string][]response.DNSRecord{
		"same.example.com": oneAddress, "other-address.example.com": oneAddress, "missing.example.com": oneAddress,
		"foreign.example.com": oneAddress, "other-store.example.com": oneAddress, "alias-beside-mail.example.com": oneAlias, "example.com": oneAlias,
	}
	compared := map[string]bool{}
	for name, records := range wanted {
		z.set(name, records)
		compared[name] = true
	}
	z.set("new.example.com", oneAddress) // changed during the zone transfer
	found := &content{marks: map[string]string{}, records: map[string][]string{}, others: map[string]bool{}}
	for _, line := range []string{
		`_meshwright.same.example.com. 60 IN TXT "heritage=meshwright,meshwright/owner=store1"`,
		`Same.example.com. 60 IN A 203.0.113.10`,
		`_meshwright.other-address.example.com. 60 IN TXT "heritage=meshwright,meshwright/owner=store1"`,
		`other-address.example.com. 60 IN A 203.0.113.11`,
		`foreign.example.com. 60 IN A 203.0.113.10`,
		`_meshwright.other-store.example.com. 60 IN TXT "heritage=meshwright,meshwright/owner=store2"`,
		`alias-beside-mail.example.com. 60 IN MX 10 mail.example.com.`,
		`example.com. 60 IN NS ns.example.com.`,
		`_meshwright.left.example.com. 60 IN TXT "heritage=meshwright,meshwright/owner=store1"`,
		`left.example.com. 60 IN A 203.0.113.10`,
		`unrelated.example.com. 60 IN A 203.0.113.10`,
	} {
		rr, err := dns.NewRR(line)
		if err != nil {
			t.Fatal(err)
		}
		found.add(rr, compared)
	}
	z.adopt(found, compared)

	got := map[string]response.DNSState{}
	for _, name := range z.publishedNames() {
		s, _ := z.status(name)
		got[name] = s.State
	}
	if diff := cmp.Diff(map[string]response.DNSState{
		"same.example.com": response.DNSPublished, "other-address.example.com": response.DNSPending, "missing.example.com": response.DNSPending, "new.example.com": response.DNSPending,
		"foreign.example.com": response.DNSFailed, "other-store.example.com": response.DNSFailed, "alias-beside-mail.example.com": response.DNSFailed, "example.com": response.DNSFailed,
		"left.example.com": response.DNSPending,
	}, got); diff != "" {
		t.Errorf("states (-want +got):\n%s", diff)
	}
	if s, _ := z.status("other-store.example.com"); !strings.Contains(s.Message, "owner=store2") {
		t.Errorf("the message does not name the owner: %s", s.Message)
	}
	changes := map[string]bool{}
	for _, c := range z.pendingChanges() {
		changes[c.name] = c.isOurs
	}
	if diff := cmp.Diff(map[string]bool{
		"other-address.example.com": true, "missing.example.com": false, "new.example.com": false, "left.example.com": true,
	}, changes); diff != "" {
		t.Errorf("changes, and whether the name is ours (-want +got):\n%s", diff)
	}
}

// TestChangeWhileSending changes a name while an update with its previous records is in flight.
func TestChangeWhileSending(t *testing.T) {
	z := newTestZone(t)
	z.set("web.example.com", oneAddress)
	z.set("old.example.com", oneAddress)
	sent := z.pendingChanges()
	z.set("web.example.com", oneAlias)
	z.set("old.example.com", nil)
	z.finish(sent)
	next := z.pendingChanges()
	slices.SortFunc(next, func(a, b change) int { return strings.Compare(a.name, b.name) })
	if diff := cmp.Diff([]change{
		{name: "old.example.com", isOurs: true},
		{name: "web.example.com", records: oneAlias, isOurs: true},
	}, next, cmp.AllowUnexported(change{})); diff != "" {
		t.Errorf("next changes (-want +got):\n%s", diff)
	}
	z.finish(next)
	if names := z.publishedNames(); !slices.Equal(names, []string{"web.example.com"}) {
		t.Errorf("names: %v", names)
	}
}

// TestZoneError checks that the state of names that are waiting for the name server includes the zone's error.
func TestZoneError(t *testing.T) {
	z := newTestZone(t)
	z.set("web.example.com", oneAddress)
	for _, test := range []struct {
		err  error
		want response.DNSState
	}{
		{errors.New("no route to host"), response.DNSPending},
		{&rejection{dns.RcodeNotAuth, "it does not know the key"}, response.DNSFailed},
	} {
		z.setError(context.Background(), test.err)
		s, _ := z.status("web.example.com")
		if s.State != test.want || s.Message != test.err.Error() {
			t.Errorf("after %v: %+v", test.err, s)
		}
		if counts := z.counts(); counts[test.want] != 1 {
			t.Errorf("after %v: counts %v", test.err, maps.Clone(counts))
		}
	}
}

// TestMessageOfRefusedName checks that a name that the name server rejects does not block other names.
func TestMessageOfRefusedName(t *testing.T) {
	z := newTestZone(t)
	z.set("taken.example.com", oneAddress)
	z.set("denied.example.com", oneAddress)
	for name, code := range map[string]int{"taken.example.com": dns.RcodeYXRrset, "denied.example.com": dns.RcodeRefused} {
		if err := z.refuse(change{name: name}, &rejection{code, "no"}); err != nil {
			t.Fatal(err)
		}
		z.set(name, oneAlias)
	}
	for _, name := range []string{"a.example.com", "b.example.com", "c.example.com"} {
		z.set(name, oneAddress)
	}
	var sizes []int
	for changes := z.pendingChanges(); len(changes) > 0; changes = z.pendingChanges() {
		sizes = append(sizes, len(changes))
		z.finish(changes)
	}
	slices.Sort(sizes)
	if !slices.Equal(sizes, []int{1, 1, 3}) {
		t.Errorf("names in each message: %v, want 1, 1 and 3", sizes)
	}
}
