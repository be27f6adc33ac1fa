package intent

import "github.com/fxamacker/cbor/v2"

// MaxOps limits the operations of POST /v2/transactions, and those of one batch that the server writes itself.
const MaxOps = 1000

// Method is the HTTP method of an operation.
type Method string

// The methods.
const (
	Create Method = "POST"   // must not exist
	Put    Method = "PUT"    // create or replace
	Delete Method = "DELETE" // must exist
)

// Op is one change of one object.
type Op struct {
	Method      Method   `json:"method"`
	Path        Path     `json:"path"`
	Object      *Object  `json:"object,omitempty"`      // not for Delete
	IfMatch     []string `json:"ifMatch,omitempty"`     // any of these resourceVersions, or "*"
	IfNoneMatch bool     `json:"ifNoneMatch,omitempty"` // must not exist
	Cascade     bool     `json:"cascade,omitempty"`     // delete everything below the object, too
	Prune       bool     `json:"prune,omitempty"`       // the Delete follows from a missing document: nobody has named the object

	State *ObjectState `json:"state,omitempty"` // of an object that the operation creates, from an export
}

// PutOp returns the operation that creates or replaces an object whose only metadata is its name.
func PutOp(p Path, spec Spec) Op {
	return Op{Method: Put, Path: p, Object: &Object{Path: p, Metadata: Metadata{Name: p.Name()}, Spec: spec}}
}

// UnmarshalCBOR decodes the object according to the path.
func (op *Op) UnmarshalCBOR(data []byte) error {
	type plain Op
	aux := struct {
		*plain
		Object cbor.RawMessage `json:"object"`
	}{plain: (*plain)(op)}
	err := CBORDecoding.Unmarshal(data, &aux)
	if err == nil && len(aux.Object) > 0 {
		op.Object, err = DecodeObjectWith(op.Path, aux.Object, CBORDecoding.Unmarshal)
	}
	return err
}

// PathsOf returns the path of each operation.
func PathsOf(ops []Op) []Path {
	paths := make([]Path, len(ops))
	for i, op := range ops {
		paths[i] = op.Path
	}
	return paths
}

// Effect is the outcome of one operation for its object.
type Effect string

// The effects.
const (
	Created   Effect = "created"
	Replaced  Effect = "replaced"
	Unchanged Effect = "unchanged" // a PUT that changed nothing
	Deleted   Effect = "deleted"
)
