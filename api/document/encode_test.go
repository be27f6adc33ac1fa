package document_test

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/golden"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/snapshot"
)

// parse returns the write operations for the documents in text, as the hub would decode them.
func parse(text string) (ops []intent.Op, err error) {
	nodes, err := manifest.SplitYAML([]byte(text))
	if err != nil {
		return nil, err
	}
	for _, node := range nodes {
		value, err := manifest.DecodeYAML(node, 1<<20)
		if err != nil {
			return nil, err
		}
		fields, _ := value.(map[string]any)
		objects, violations := document.Decode(fields)
		if len(violations) > 0 {
			return nil, &intent.Error{Detail: "invalid", Violations: violations}
		}
		for _, o := range objects {
			if o.Violations != nil {
				return nil, &intent.Error{Detail: "invalid", Violations: o.Violations}
			}
		}
		for _, o := range objects {
			if o.IsImplied && slices.ContainsFunc(ops, func(op intent.Op) bool { return op.Path == o.Object.Path }) {
				continue
			}
			op := intent.Op{Method: intent.Put, Path: o.Object.Path, Object: o.Object, State: o.State}
			if err := op.Object.Validate(); err != nil {
				return nil, err
			}
			ops = append(ops, op)
		}
	}
	return ops, nil
}

// apply applies the documents in text to an empty store and returns the resulting state.
func apply(t *testing.T, text string) *state.State {
	t.Helper()
	ops, err := parse(text)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return fleettest.MustTransact(t, state.New(), time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC), ops...)
}

func export(st *state.State) (out []document.Object) {
	for o := range st.Exported() {
		m := o.Metadata
		m.ResourceVersion, m.Generation, m.UpdatedAt = "", 0, time.Time{}
		out = append(out, document.Object{Path: o.Path, Metadata: m, Spec: o.Spec, State: st.StateOf(o)})
	}
	return out
}

func marshal(t *testing.T, objects []document.Object) string {
	t.Helper()
	text, err := document.Marshal(objects)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func toJSON(t *testing.T, value any) string {
	t.Helper()
	text, err := json.MarshalIndent(value, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// checkRoundTrip exports st, applies the export to an empty State, and checks that both contain the same
// objects. It returns the copy.
func checkRoundTrip(t *testing.T, st *state.State) *state.State {
	t.Helper()
	copied := apply(t, marshal(t, export(st)))
	if want, got := toJSON(t, export(st)), toJSON(t, export(copied)); want != got {
		t.Errorf("the objects differ (-exported +applied):\n%s", cmp.Diff(want, got))
	}
	return copied
}

// bundles returns the generated objects of each cluster.
func bundles(t *testing.T, st *state.State) map[intent.Path][]string {
	t.Helper()
	cache, out := snapshot.New(snapshot.DefaultConfig()), map[intent.Path][]string{}
	for cluster := range st.List(intent.KindCluster, "") {
		for o := range cache.Build(st, cluster.Path).Objects() {
			out[cluster.Path] = append(out[cluster.Path], fmt.Sprintf("%s/%s %s %x", o.Namespace, o.Name, o.CreatedAt, sha256.Sum256(o.Encoded)))
		}
	}
	return out
}

func TestGoldenInputsAreLossless(t *testing.T) {
	for _, in := range testfile.Glob(t, "../../snapshot/generate/testdata/*/in.yaml") {
		t.Run(filepath.Base(filepath.Dir(in)), func(t *testing.T) {
			st := fleettest.ReadFleet(t, in)
			copied := checkRoundTrip(t, st)
			for o := range st.List(intent.KindDrainingRoute, "") { // draining routes only serve this store's callers, so they are not exported
				st = fleettest.MustTransact(t, st, fleettest.Epoch, fleettest.RemoveOp(o.Path))
			}
			if diff := cmp.Diff(bundles(t, st), bundles(t, copied)); diff != "" {
				t.Errorf("the bundles differ (-exported +applied):\n%s", diff)
			}
		})
	}
}

// TestEncode decodes and re-encodes testdata/short.yaml, which contains every shorthand and its exceptions in
// the form that Marshal produces. The expected objects are in testdata/short.objects.
func TestEncode(t *testing.T) {
	st := apply(t, testfile.Read(t, "testdata/short.yaml"))
	checkRoundTrip(t, st)
	objects, bodies := export(st), ""
	for i, o := range objects {
		objects[i].State, o.Metadata.CreatedAt = nil, time.Time{}
		body, err := json.Marshal(map[string]any{"metadata": o.Metadata, "spec": o.Spec})
		if err != nil {
			t.Fatal(err)
		}
		bodies += string(o.Path) + "\n  " + string(body) + "\n"
	}
	golden.Check(t, "testdata/short.objects", bodies)
	if diff := cmp.Diff(testfile.Read(t, "testdata/short.yaml"), marshal(t, objects)); diff != "" {
		t.Errorf("(-read +written):\n%s", diff)
	}
}

func TestFormsCoverKinds(t *testing.T) {
	for _, kind := range intent.Kinds {
		if document.FormOf(kind) == nil {
			t.Errorf("%s has no form", kind)
		}
	}
}

// FuzzFleets exports random fleets whose objects have arbitrary text in their metadata.
func FuzzFleets(f *testing.F) {
	for i, text := range []string{"", "yes", " a\n\tb \n", "a\n---\nb\n", "<<", "1e3", "2026-01-01", "~", "a: b #c", "* /x", "\u2028\x00\ufeff", "a, b]"} {
		f.Add(uint64(i), text)
	}
	f.Fuzz(func(t *testing.T, seed uint64, text string) {
		if !utf8.ValidString(text) || len(text) > 4096 {
			return // the hub does not store such text
		}
		roll := fleettest.SeededDice(seed)
		st := fleettest.RandomFleet(t, roll, fleettest.FleetSize{Clusters: 4, Groups: 2, PerGroup: 2, Namespaces: 2}, fleettest.NewTally()).Store.State()
		var ops []intent.Op
		for stored := range st.Exported() {
			o := *stored
			switch roll("metadata", 6) {
			case 0:
				o.Metadata.Description, o.Metadata.Annotations = text, map[string]string{"example.com/note": text}
			case 1:
				o.Metadata.UserData1, o.Metadata.UserData2 = text, "x"
			case 2, 3:
				if o.Kind() != intent.KindCluster { // selectors depend on a cluster's labels
					o.Metadata.Labels = map[string]string{intent.SetLabel: []string{"a", "a", "b", ""}[roll("set", 4)]}
				}
			}
			ops = append(ops, intent.Op{Method: intent.Put, Path: o.Path, Object: &o})
		}
		checkRoundTrip(t, fleettest.MustTransact(t, st, fleettest.Epoch, ops...))
	})
}
