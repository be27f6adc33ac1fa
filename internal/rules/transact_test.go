package rules

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// TestDeleteEverything deletes everything that random commands created, in a
// random order. No object, address or index key may be left.
func TestDeleteEverything(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		s := seededState(rt)
		for range rapid.IntRange(1, 25).Draw(rt, "commands") {
			if next, _, err := randomCommand(rt).apply(rt, s); err == nil {
				s = next
			}
		}
		for left := allPaths(s); len(left) > 0; left = allPaths(s) {
			before := s
			for _, p := range rapid.Permutation(left).Draw(rt, "order") {
				if next, _, err := Apply(s, Command{Kind: Transact, Ops: []intent.Op{{Method: intent.Delete, Path: p}}}); err == nil {
					s = next
				}
			}
			if s == before {
				rt.Fatalf("none of %q can be deleted", left)
			}
		}
		indexOf(s).Scan(func(key string, p intent.Path) bool {
			rt.Errorf("the index still has %q for %s", key, p)
			return true
		})
		left := slices.DeleteFunc(slices.Collect(s.Records()), func(r state.Record) bool { return r.Status == nil })
		if vipsOf(s).Len() > 0 || len(left) > 0 {
			rt.Errorf("%d addresses and %d acknowledgments are left", vipsOf(s).Len(), len(left))
		}
	})
}

func allPaths(s *state.State) []intent.Path {
	var out []intent.Path
	for _, k := range intent.Kinds {
		for o := range s.List(k, "") {
			out = append(out, o.Path)
		}
	}
	return out
}

const serviceAt = intent.Path("/v2/projects/p/groups/g/services/i")

// TestChildLimit checks that the number of rules is limited for
// each client separately.
func TestChildLimit(t *testing.T) {
	st, at := state.New(), serviceAt.Group()
	put := func(p intent.Path, spec string) error {
		o, err := intent.DecodeObject(p, []byte(`{"metadata":{"name":"`+p.Name()+`"},"spec":`+spec+`}`), json.Unmarshal)
		if err != nil {
			t.Fatal(err)
		}
		o.Normalize()
		next, _, err := Apply(st, Command{Kind: Transact, Ops: []intent.Op{{Method: intent.Put, Path: p, Object: o}}})
		st = next
		return err
	}
	for _, err := range []error{
		put(at, `{"namespace":"shop"}`),
		put(serviceAt, `{"app":"a","labels":{"a":"b"},"serviceName":"i","ports":[{"port":80,"protocol":"HTTP"}]}`),
		put(serviceAt+"/clients/a", `{"app":"a"}`),
		put(serviceAt+"/clients/b", `{"app":"b"}`),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for i := range 200 {
		if err := put(serviceAt+intent.Path(fmt.Sprint("/clients/a/rules/", i)), `{"action":"ALLOW","access":[],"url":[]}`); err != nil {
			t.Fatal(err)
		}
	}
	if err := put(serviceAt+"/clients/a/rules/7", `{"action":"DENY","access":[],"url":[]}`); err != nil {
		t.Errorf("an existing client rule can't be replaced: %v", err)
	}
	if err := put(serviceAt+"/clients/b/rules/x", `{"action":"ALLOW","access":[],"url":[]}`); err != nil {
		t.Errorf("another client can't have a client rule: %v", err)
	}
	want := "the limit of 200 objects of this kind in this client has been reached"
	if err := put(serviceAt+"/clients/a/rules/x", `{"action":"ALLOW","access":[],"url":[]}`); err == nil || err.(*intent.Error).Detail != want || err.(*intent.Error).Kind != intent.Conflict {
		t.Errorf("one client rule more than the maximum: %v, want %s", err, want)
	}
}
