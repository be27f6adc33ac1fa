package intent

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// TestAsOfProperties applies random commands, restores among them, and keeps the set of
// each revision. Then it goes back from the last set to each revision that the history
// claims to have, at once and step by step.
func TestAsOfProperties(t *testing.T) {
	compared, lost := 0, 0
	rapid.Check(t, func(rt *rapid.T) {
		s := NewSet()
		grow(rt, &s)
		sets := map[Revision]*Set{s.Revision(): s}
		for i := range rapid.IntRange(10, 50).Draw(rt, "commands") {
			commands := []Command{randomCommand(rt)}
			if commands[0].Kind == Configure && rapid.IntRange(0, 9).Draw(rt, "configure") != 7 { // rapid prefers small numbers
				continue // settings break the history
			}
			if rapid.IntRange(0, 49).Draw(rt, "restore") == 31 {
				revisions := slices.Sorted(maps.Keys(sets))
				commands = partsOf(rt, sets[rapid.SampledFrom(revisions).Draw(rt, "backup")].WithoutPendingRestore(), fmt.Sprint("restore-", i), 2)
			}
			for _, c := range commands {
				if next, _, err := s.Apply(c); err == nil {
					s = next
				}
			}
			if rapid.IntRange(0, 9).Draw(rt, "restart") == 0 {
				s = restore(rt, s)
			}
			sets[s.Revision()] = s
		}
		since, _ := s.ExactSince("")
		step := s
		for _, r := range slices.Backward(slices.Sorted(maps.Keys(sets))) {
			if r < since {
				lost++
				continue
			}
			compared++
			want := generated(rt, sets[r])
			back, changes := s.AsOf(r)
			if diff := cmp.Diff(want, generated(rt, back)); diff != "" {
				rt.Fatalf("from revision %d back to %d (-was +is):\n%s", s.Revision(), r, diff)
			}
			for _, c := range changes {
				if c.Old != s.Get(c.Path) || c.New != back.Get(c.Path) || c.Old == c.New {
					rt.Fatalf("the change of %s differs from the sets", c.Path)
				}
			}
			step, _ = step.AsOf(r)
			if diff := cmp.Diff(want, generated(rt, step)); diff != "" {
				rt.Fatalf("step by step to revision %d (-was +is):\n%s", r, diff)
			}
		}
	})
	t.Logf("%d earlier sets compared, %d lost", compared, lost)
	if compared < lost/2 || lost == 0 {
		t.Errorf("%d earlier sets compared, %d lost: too few of a kind to test much", compared, lost)
	}
}

// generated returns as text what the objects of clusters depend on: the objects, their
// index, restrictions, and the addresses of hosts.
func generated(t testingT, s *Set) string {
	t.Helper()
	var b strings.Builder
	for r := range s.WithoutPendingRestore().Records() {
		if r.Object == nil && r.Restriction == "" {
			continue
		}
		data, err := json.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&b, "%s\n", data)
	}
	s.index.Scan(func(key string, p Path) bool {
		if !strings.HasPrefix(key, string(byVIP)+"\x00") {
			fmt.Fprintf(&b, "%q %s\n", key, p)
		}
		return true
	})
	for in := range s.List(KindInbound, "") {
		fmt.Fprintln(&b, s.Host(in), s.VIP(s.Host(in)))
	}
	return b.String()
}

// TestExactSince checks from which revision on the history has all that the objects of a
// cluster depend on.
func TestExactSince(t *testing.T) {
	a, b := ClusterPath("acme", "a"), ClusterPath("acme", "b")
	generator := Path("/v2/dtc-controllers/g")
	put := func(p Path, spec Spec) Command {
		return Command{Kind: Transact, Ops: []Op{{Method: Put, Path: p, Object: &Object{Metadata: Metadata{Name: p.Name()}, Spec: spec}}}}
	}
	result := &GeneratorResultSpec{Objects: []GeneratedObject{{}}}
	s := InitialSet()
	for _, step := range []struct {
		name    string
		command Command
		a, b    string // since when, ! if the cluster was registered there; "" if it does not exist
	}{
		{"a first format", put(a, &ClusterSpec{}), "1", "1"},
		{"an upgrade", Command{Kind: Upgrade, Format: NewestFormat}, "1", "1"},
		{"another cluster", put(b, &ClusterSpec{}), "2", "2!"}, // the history can't tell whether its first entry is the rest of a command's
		{"a generator", put(generator, &GeneratorSpec{Host: "g", Port: 1}), "2", "2!"},
		{"its result", put(GeneratorResultPath(generator, a), result), "4", "2!"},
		{"its result elsewhere", put(GeneratorResultPath(generator, b), result), "4", "5"},
		{"no result any more", Command{Kind: Transact, Ops: []Op{{Method: Delete, Path: GeneratorResultPath(generator, a)}}}, "6", "5"},
		{"a deletion", Command{Kind: Transact, Ops: []Op{{Method: Delete, Path: b}}}, "6", ""},
		{"a new cluster of that name", put(b, &ClusterSpec{}), "6", "8!"},
		{"other host names", Command{Kind: Configure, Settings: &Settings{HostSuffix: "mesh", VIPv4: s.Settings().VIPv4, VIPv6: s.Settings().VIPv6}}, "9", "9"},
	} {
		next, _, err := s.Apply(step.command)
		if err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}
		s = restore(t, next)
		for cluster, want := range map[Path]string{a: step.a, b: step.b} {
			since, isBeginning := s.ExactSince(cluster)
			got := since.String()
			if isBeginning {
				got += "!"
			}
			if want != "" && got != want {
				t.Errorf("%s: the history of %s is exact since %s, want %s", step.name, cluster.Name(), got, want)
			}
		}
	}
}
