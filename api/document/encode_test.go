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
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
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

// export returns the operations that write the documents of st, with their states.
func export(st *state.State) (ops []intent.Op) {
	for o := range st.Exported() {
		ops = append(ops, intent.Op{Method: intent.Put, Path: o.Path, Object: o, State: st.StateOf(o)})
	}
	return ops
}

// marshal returns the documents that ops write, as YAML.
func marshal(t *testing.T, ops []intent.Op) string {
	t.Helper()
	var documents []map[string]any
	for _, op := range ops {
		if op.Path.IsEntry() {
			continue
		}
		fields, err := document.Encode(op.Object, op.State)
		if err != nil {
			t.Fatal(err)
		}
		documents = append(documents, fields)
	}
	text, err := document.WriteYAML(documents...)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func objectsOf(ops []intent.Op) (objects []*intent.Object) {
	for _, op := range ops {
		objects = append(objects, op.Object)
	}
	return objects
}

// exportedObjects returns the objects that an export of st describes, including the entries.
func exportedObjects(st *state.State) (objects []*intent.Object) {
	for _, op := range export(st) {
		if objects = append(objects, op.Object); op.Path.Kind() == intent.KindService {
			objects = slices.AppendSeq(objects, st.Entries(op.Path))
		}
	}
	return objects
}

// describe returns the paths of objects, and everything in them that users write.
func describe(t *testing.T, objects []*intent.Object) (text string) {
	t.Helper()
	for _, o := range objects {
		m := o.Metadata
		body, err := json.Marshal(intent.Object{Metadata: intent.Metadata{Name: m.Name, Description: m.Description, Labels: m.Labels, Annotations: m.Annotations}, Spec: o.Spec})
		if err != nil {
			t.Fatal(err)
		}
		text += string(o.Path) + "\n  " + string(body) + "\n"
	}
	return text
}

// checkRoundTrip exports st, applies the export to an empty State, and checks that both contain the same
// objects and have the same export. It returns the copy.
func checkRoundTrip(t *testing.T, st *state.State) *state.State {
	t.Helper()
	exported := marshal(t, export(st))
	copied := apply(t, exported)
	if diff := cmp.Diff(describe(t, exportedObjects(st)), describe(t, exportedObjects(copied))); diff != "" {
		t.Errorf("the objects differ (-exported +applied):\n%s", diff)
	}
	if diff := cmp.Diff(exported, marshal(t, export(copied))); diff != "" {
		t.Errorf("the exports differ (-first +second):\n%s", diff)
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
	golden.Check(t, "testdata/short.objects", describe(t, exportedObjects(st)))

	ops := export(st)
	for i := range ops {
		ops[i].State = nil
	}
	if diff := cmp.Diff(testfile.Read(t, "testdata/short.yaml"), marshal(t, ops)); diff != "" {
		t.Errorf("(-read +written):\n%s", diff)
	}
}

func TestFormsCoverKinds(t *testing.T) {
	for _, kind := range intent.Kinds {
		isDocument := !kind.IsEntry() && kind != intent.KindTrafficGroup
		if hasForm := document.FormOf(kind) != nil; hasForm != isDocument {
			t.Errorf("%s has a form: %t, want %t", kind, hasForm, isDocument)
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
		for _, stored := range exportedObjects(st) {
			o := *stored
			switch roll("metadata", 6) {
			case 0:
				o.Metadata.Description, o.Metadata.Annotations = text, map[string]string{"example.com/note": text}
			case 1:
				o.Metadata.Description = text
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
