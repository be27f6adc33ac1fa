package intent

import (
	v1 "github.com/meshwright/meshwright/api/v1"
)

// MaxOps is the maximum number of operations in a transaction on EMCO's paths, and in a batch that the hub writes
// itself.
const MaxOps = 1000

// Method is the HTTP method of an operation.
type Method string

// Valid values of [Method].
const (
	Create Method = "POST"   // the object must not exist
	Put    Method = "PUT"    // create or replace
	Delete Method = "DELETE" // the object must exist
)

// Op is a single change to one object.
type Op struct {
	Method      Method   `json:"method"`
	Path        Path     `json:"path"`
	Object      *Object  `json:"object,omitempty"`      // nil for Delete
	IfMatch     []string `json:"ifMatch,omitempty"`     // the object must have one of these resourceVersions; "*" matches any
	IfNoneMatch bool     `json:"ifNoneMatch,omitempty"` // the object must not exist
	Cascade     bool     `json:"cascade,omitempty"`     // also delete the object's descendants

	// IsIncidental marks a PUT that only repeats the stored object, as part of an edited document. Unlike any other PUT,
	// it does not prevent the store from writing a restriction into the object that the edit would otherwise remove.
	IsIncidental bool `json:"incidental,omitempty"`

	State *v1.ObjectState `json:"state,omitempty"` // exported state for an object that the operation creates
}

// PutOp returns the operation that creates or replaces an object whose only metadata is its name.
func PutOp(p Path, spec Spec) Op {
	return Op{Method: Put, Path: p, Object: &Object{Path: p, Metadata: Metadata{Name: p.Name()}, Spec: spec}}
}

// Retires reports whether the operation writes a cluster record that has [ClusterSpec.Retired] set.
func (op Op) Retires() bool {
	if op.Object == nil {
		return false
	}
	spec, ok := op.Object.Spec.(*v1.ClusterSpec)
	return ok && spec.Retired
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

// Valid values of [Effect].
const (
	Created   Effect = "created"
	Updated   Effect = "updated"
	Unchanged Effect = "unchanged" // a PUT that changed nothing
	Deleted   Effect = "deleted"
)
