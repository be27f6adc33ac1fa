package rules

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"reflect"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/topology"
)

// dump returns the content of s as text: its records, followed by its objects, index and usage.
func dump(t testingT, s *state.State) string {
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
	b.WriteString(dumpObjects(t, s))
	indexOf(s).Scan(func(key string, p intent.Path) bool {
		fmt.Fprintf(&b, "%q %s\n", key, p)
		return true
	})
	for project, used := range treeOf[intent.Path, state.Usage](s, "usage").Scan {
		fmt.Fprintln(&b, project, used)
	}
	return b.String()
}

// dumpObjects returns the objects of s as text, including the entries and the documents of services.
func dumpObjects(t testingT, s *state.State) string {
	t.Helper()
	var b strings.Builder
	for _, kind := range intent.AllKinds {
		for o := range s.ListStored(kind, "") {
			data, err := json.Marshal(o)
			if err != nil {
				t.Fatal(err)
			}
			fmt.Fprintf(&b, "%s %s %x\n", o.Path, data, []byte(o.Document))
		}
	}
	return b.String()
}

// restore encodes s and decodes it again.
func restore(t testingT, s *state.State) *state.State {
	t.Helper()
	again, err := state.FromRecords(decoded(s.Records()))
	if err != nil {
		t.Fatal(err)
	}
	return again
}

// decoded encodes records and yields them decoded again.
func decoded(records iter.Seq[state.Record]) iter.Seq2[state.Record, error] {
	return func(yield func(state.Record, error) bool) {
		for r := range records {
			again := make([]state.Record, 1)
			data, err := r.Append(nil)
			if err == nil {
				again, err = state.DecodeRecords(data, state.NewestFormat)
			}
			if !yield(again[0], err) {
				return
			}
		}
	}
}

// checkInvariants checks the invariants of a State:
//   - The index is consistent with the objects.
//   - The records are sufficient to restore the whole State.
//   - Every object's parent exists.
//   - A host has a virtual address if and only if it is in use, and no two hosts share an address.
//   - Services accept the tokens of the users in their rules, and declare the clients of their routes. An abort or a restore can
//     end that for a service that a rollout has changed: see [TestAbortKeepsDenialOfUsers] and [TestAbortKeepsDeletionOfRoutedClient].
func checkInvariants(t testingT, s *state.State) {
	t.Helper()
	restored := restore(t, s)
	if diff := cmp.Diff(dump(t, s), dump(t, restored)); diff != "" {
		t.Fatalf("the set differs from the one that its records restore (-set +restored):\n%s", diff)
	}
	if got, want := digestOf(t, restored), digestOf(t, s); got != want {
		t.Fatalf("the digest is %s, and %s after a restart", want, got)
	}
	checkExternals(t, s)
	checkSelections(t, s)
	hosts := map[string]intent.Path{}
	for _, k := range intent.AllKinds {
		for o := range s.List(k, "") {
			if parent := o.Path.Parent(); parent != "" && s.Get(parent) == nil {
				t.Fatalf("%s has no parent", o.Path)
			}
			if r := s.Get(o.Path.Document()).Revision(); r > s.Revision() || r == 0 {
				t.Fatalf("%s has revision %d, the State is at %d", o.Path, r, s.Revision())
			}
			for _, c := range topology.Conflicts(s, o) {
				isReverse := func(theirs topology.Conflict) bool { return theirs.Other == o.Path && theirs.IsLost != c.IsLost }
				if c.Other != "" && !slices.ContainsFunc(topology.Conflicts(s, s.Get(c.Other)), isReverse) {
					t.Fatalf("%s conflicts with %s, which has no such conflict with the opposite outcome", o.Path, c.Other)
				}
			}
			if k == intent.KindService {
				if other, ok := hosts[s.Host(o)]; ok && !intent.IsSameService(s.Get(other), o) && !topology.AreVersions(s, s.Get(other), o) {
					t.Fatalf("host %s belongs to %s and %s", s.Host(o), other, o.Path)
				}
				for _, other := range topology.IntentsOfService(s, o) {
					if s.Host(other) != s.Host(o) {
						t.Fatalf("%s and %s describe one service, with the hosts %s and %s", o.Path, other.Path, s.Host(o), s.Host(other))
					}
				}
				hosts[s.Host(o)] = o.Path
			}
			if spec, ok := o.Spec.(*v1.ExternalServiceSpec); ok && spec.NeedsVIP() {
				hosts[spec.Host] = o.Path
			}
			if r, ok := o.Spec.(*v1.RouteSpec); ok {
				checkRuleInvariants(t, s, o.Path, r)
			}
			if rule, ok := o.Spec.(*v1.ClientRuleSpec); ok && !wasRolledOut(s, o.Path.Service()) {
				for _, u := range rule.Users {
					if !acceptsIssuer(s.Get(o.Path.Service()).ServiceSpec(), u.Issuer) {
						t.Fatalf("%s names users of %q, whose tokens its service does not accept", o.Path, u.Issuer)
					}
				}
			}
		}
	}
	owners := map[string]string{}
	vipsOf(s).Scan(func(host string, vip v1.VIP) bool {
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
	byID, bySeq := privateTree(s, "byID").(interface{ Len() int }), treeOf[string, string](s, "bySeq")
	if byID.Len() != bySeq.Len() {
		t.Fatalf("%d receipts, %d in their order", byID.Len(), bySeq.Len())
	}
}

// checkRuleInvariants checks that the objects that a route references exist, that the rule is compatible
// with its service, and that no other rule of the service has the same matches and priority.
func checkRuleInvariants(t testingT, s *state.State, p intent.Path, r *v1.RouteSpec) {
	t.Helper()
	names := []intent.Path{}
	for _, m := range r.Match {
		for _, c := range m.Clients {
			names = append(names, p.Service()+"/clients/"+intent.Path(c))
		}
	}
	if other := intent.MirrorTarget(r, p); other != "" {
		names = append(names, other)
	}
	for _, name := range names {
		mayBeRevoked := name.Kind() == intent.KindClient && wasRolledOut(s, p)
		if s.Get(name) == nil && !mayBeRevoked {
			t.Fatalf("%s names %s, which does not exist", p, name)
		}
	}
	if in := s.Get(p.Service()).ServiceSpec(); !in.IsHTTP() && len(r.Match)+len(names) > 0 {
		t.Fatalf("%s matches calls of a service that speaks %s", p, in.Ports[0].Protocol)
	}
	for other := range topology.RulesOfService(s, s.Get(p.Service())) {
		theirs := other.RouteSpec()
		if other.Path != p && theirs.Priority == r.Priority && len(theirs.Match)+len(r.Match) == 0 {
			t.Fatalf("%s and %s match every call with one priority", p, other.Path)
		}
	}
}

// checkExternals checks that no two services use the same host name and path, or the same port, on a cluster's
// ingress gateways.
func checkExternals(t testingT, s *state.State) {
	t.Helper()
	claims := map[string]intent.Path{}
	for in := range s.List(intent.KindService, "") {
		exposures, _ := in.ServiceSpec().Exposures()
		for _, c := range topology.ServerClusters(s, in) {
			if topology.IsLeftOut(s, in, topology.ExposurePart, c) {
				continue
			}
			for _, e := range exposures {
				for _, host := range s.ExternalHosts(in) {
					claim := fmt.Sprint(c, e.IngressPort, host)
					if e.Port.Protocol.IsHTTP() {
						claim += in.ServiceSpec().PathPrefix()
					}
					if e.IngressPort == v1.IngressServicePort {
						claim = fmt.Sprint(c, e.Port.Port)
					}
					if other, ok := claims[claim]; ok && (!intent.IsSameService(s.Get(other), in) || e.IngressPort == v1.IngressServicePort && !topology.HasSameExposure(s, in, s.Get(other), &e)) {
						t.Fatalf("%s and %s both use %s", other, in.Path, claim)
					}
					claims[claim] = in.Path
					for _, g := range s.Get(c).ClusterSpec().GatewaysOf(v1.Ingress) {
						if e.IngressPort == v1.IngressServicePort && (e.Port.Port == g.Ports.HTTP || e.Port.Port == g.Ports.HTTPS) {
							t.Fatalf("%s uses the own port of gateway %s, %d, on %s", in.Path, g.Name, e.Port.Port, c)
						}
					}
				}
			}
		}
	}
}

// testingT contains the methods that *testing.T, *testing.B and *rapid.T have in common.
type testingT interface {
	Helper()
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

// mustApply applies c to s and returns the new State. It fails the test if c is rejected.
func mustApply(t testingT, s *state.State, c Command) *state.State {
	t.Helper()
	next, _, err := write{Command: c}.apply(t, s)
	if err != nil {
		t.Fatal(err)
	}
	return next
}

// checkSelections checks that the selection cache contains the current records of the clusters that each
// selector matches. It also fills the cache, so that the next State has stale selections unless it replaces
// them.
func checkSelections(t testingT, s *state.State) {
	t.Helper()
	for _, kind := range []intent.Kind{intent.KindGroup, intent.KindIstioResource} {
		for o := range s.List(kind, "") {
			var selectors []intent.ClusterSelector
			switch spec := o.Spec.(type) {
			case *intent.IstioResourceSpec:
				selectors = append(selectors, spec.Clusters)
			case *intent.GroupSpec:
				for _, p := range spec.Placements {
					selectors = append(selectors, intent.ClusterSelector{Clusters: p.Clusters, Selector: p.Selector})
				}
			}
			for _, selector := range selectors {
				want := slices.DeleteFunc(slices.Collect(s.List(intent.KindCluster, "")), func(c *intent.Object) bool { return !selector.Includes(c) })
				paths := s.SelectClusters(selector)
				records := state.SummarizeClusters(s, selector, "records", slices.Clone[[]*intent.Object])
				if !slices.Equal(records, want) || !slices.EqualFunc(paths, want, func(p intent.Path, c *intent.Object) bool { return p == c.Path }) {
					t.Fatalf("%s: the cache has the clusters %v, or stale records of them; want %d clusters", o.Path, paths, len(want))
				}
			}
		}
	}
}

func digestOf(t testingT, s *state.State) string {
	t.Helper()
	digest, err := s.Digest(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	return digest
}

func oldestFirst(s *state.State) []*state.HistoryEntry {
	entries := slices.Collect(s.History())
	slices.Reverse(entries)
	return entries
}

// privateTree returns the unexported B-tree of s with the given field name. No query lists a whole tree, so a
// leftover entry can only be detected this way.
func privateTree(s *state.State, name string) any {
	return *(*any)(reflect.ValueOf(s).Elem().FieldByName(name).FieldByName("btree").Addr().UnsafePointer())
}

type tree[K, V any] interface {
	Scan(func(K, V) bool)
	Len() int
}

func treeOf[K, V any](s *state.State, name string) tree[K, V] {
	return privateTree(s, name).(tree[K, V])
}

func indexOf(s *state.State) tree[string, intent.Path] {
	return treeOf[string, intent.Path](s, "index")
}

func vipsOf(s *state.State) tree[string, v1.VIP] { return treeOf[string, v1.VIP](s, "vips") }

// wasRolledOut reports whether a rollout has changed the object at p.
func wasRolledOut(s *state.State, p intent.Path) bool {
	return slices.ContainsFunc(s.Rollouts(), func(o *intent.Object) bool {
		return slices.ContainsFunc(o.RolloutSpec().Changes, func(c intent.RolloutChange) bool { return c.Path == p })
	})
}
