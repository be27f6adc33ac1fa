package fleettest

import (
	"testing"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
)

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
		ops = append(ops, intent.Op{Method: intent.Put, Path: o.Object.Path, Object: o.Object})
	}
	return ops
}
