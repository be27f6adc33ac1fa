package fleettest

import (
	"bytes"
	"encoding/json"
	"os"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
)

// ReadFleet applies the documents in file in order. Each document is a separate transaction, one second after
// the previous transaction.
func ReadFleet(t testing.TB, file string) *state.State {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	st := state.New()
	for i, doc := range bytes.Split(data, []byte("\n---\n")) {
		var object struct {
			Anchor   string          `json:"anchor"`
			Metadata json.RawMessage `json:"metadata"`
			Spec     json.RawMessage `json:"spec"`
			Deleted  bool            `json:"deleted"` // deletes an object that an earlier document has stored
		}
		if err := yaml.UnmarshalStrict(doc, &object); err != nil {
			t.Fatalf("document %d of %s: %v", i, file, err)
		}
		if object.Deleted {
			st = MustTransact(t, st, time.Time{}, RemoveOp(intent.Path(object.Anchor)))
			continue
		}
		body, err := json.Marshal(map[string]json.RawMessage{
			"metadata": orEmpty(object.Metadata), "spec": orEmpty(object.Spec),
		})
		if err != nil {
			t.Fatal(err)
		}
		st = PutJSON(t, st, i, object.Anchor, body)
	}
	return st
}

// orEmpty returns raw, or an empty JSON object if raw is nil.
func orEmpty(raw json.RawMessage) json.RawMessage {
	if raw == nil {
		return json.RawMessage("{}")
	}
	return raw
}

// PutJSON stores one object. i is the time of the write in seconds.
func PutJSON(t testing.TB, st *state.State, i int, anchor string, body []byte) *state.State {
	t.Helper()
	path, _, err := intent.ParsePath(anchor)
	if err != nil {
		t.Fatal(err)
	}
	o, err := intent.DecodeObject(path, body)
	if err != nil {
		t.Fatal(err)
	}
	o.Metadata.Name = path.Name()
	o.Normalize()
	if err := o.Validate(); err != nil {
		t.Fatal(err)
	}
	return MustTransact(t, st, time.Date(2026, 1, 1, 0, 0, i, 0, time.UTC), intent.Op{Method: intent.Put, Path: path, Object: o})
}

// MustTransact applies a transaction to st and returns the new State. It fails the test if the transaction is
// rejected.
func MustTransact(t testing.TB, st *state.State, at time.Time, ops ...intent.Op) *state.State {
	t.Helper()
	next, _, err := rules.Apply(st, rules.Command{Kind: rules.Transact, At: at, Ops: ops})
	if err != nil {
		t.Fatal(err)
	}
	return next
}
