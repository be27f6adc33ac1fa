package fleettest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/manifest"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// ReadFleet applies the documents in file to an empty State. See [ParseWrites].
func ReadFleet(t testing.TB, file string) *state.State {
	t.Helper()
	return ApplyDocuments(t, state.New(), testfile.Read(t, file))
}

// ApplyDocuments applies a YAML stream of documents to st, and returns the new State. See [ParseWrites].
func ApplyDocuments(t testing.TB, st *state.State, text string) *state.State {
	t.Helper()
	for _, ops := range ParseWrites(t, text) {
		st = MustTransact(t, st, Epoch, append(ops, st.DeleteOmittedEntries(ops)...)...)
	}
	return st
}

// ParseWrites returns the transactions for a YAML stream of documents. As with `meshwright apply`, the documents may be
// in any order, and form one transaction. There are two additions for tests:
//
//   - Each object is one second older than the next, which decides conflicts.
//   - A second document for the same object starts the next transaction.
func ParseWrites(t testing.TB, text string) (writes [][]intent.Op) {
	t.Helper()
	var write []intent.Op
	for i, fields := range ParseDocuments(t, text) {
		ops := DocumentOps(t, fields)
		ops[0].State = cmp.Or(ops[0].State, &v1.ObjectState{CreatedAt: timeOfWrite(i)})
		if slices.Contains(intent.PathsOf(write), ops[0].Path) {
			writes = append(writes, write)
			write = nil
		}
		write = append(write, ops...)
	}

	writes = append(writes, write)
	for _, ops := range writes { // parents first
		slices.SortStableFunc(ops, func(a, b intent.Op) int {
			return slices.Index(intent.AllKinds, a.Path.Kind()) - slices.Index(intent.AllKinds, b.Path.Kind())
		})
	}
	return writes
}

func timeOfWrite(i int) time.Time { return time.Date(2026, 1, 1, 0, 0, i, 0, time.UTC) }

// ParseDocuments returns the documents in a YAML stream as JSON values.
func ParseDocuments(t testing.TB, text string) (documents []map[string]any) {
	t.Helper()
	nodes, err := manifest.SplitObjects([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	for _, node := range nodes {
		value, err := manifest.DecodeYAML(node, document.MaxBytes)
		if err != nil {
			t.Fatal(err)
		}
		documents = append(documents, value.(map[string]any))
	}
	return documents
}

// DocumentOps returns the operations that store the object and the entries of a document, which is a JSON value. They
// don't delete the entries that the document no longer lists.
func DocumentOps(t testing.TB, fields map[string]any) (ops []intent.Op) {
	t.Helper()
	objects, violations := document.Decode(fields)
	for _, o := range objects {
		violations = append(violations, o.Violations...)
	}
	if len(violations) > 0 {
		t.Fatalf("the document %v is invalid: %v", fields, violations)
	}

	for _, o := range objects {
		if err := o.Object.Validate(); err != nil {
			t.Fatalf("the document %v is invalid: %v", fields, err)
		}
		ops = append(ops, intent.Op{Method: intent.Put, Path: o.Object.Path, Object: o.Object, State: o.State})
	}
	return ops
}

// FormatDocument returns a YAML document, given the fields of its metadata and its spec in flow style. Results can be
// concatenated.
func FormatDocument(kind, metadata string, spec ...string) string {
	return fmt.Sprintf("---\n{apiVersion: meshwright.io/v1, kind: %s, metadata: {%s}, spec: {%s}}\n",
		kind, metadata, strings.Join(spec, ", "))
}
