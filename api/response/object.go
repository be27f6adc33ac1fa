package response

import "github.com/meshwright/meshwright/api/intent"

// Object is a stored object, without its private keys.
type Object struct {
	Metadata intent.Metadata `json:"metadata"`

	// Spec is an [intent.Spec]. To decode into a typed spec, set Spec before decoding. Otherwise it is decoded
	// as a map.
	Spec any `json:"spec"`
}

// FoundObject is a search result.
type FoundObject struct {
	Path        intent.Path `json:"path"`
	Kind        intent.Kind `json:"kind"`
	Description string      `json:"description,omitempty"`
	// Why the object is not in the store. Omitted for stored objects.
	Absence Absence `json:"absence,omitempty"`
}

// Absence explains why a path found by a search has no stored object.
type Absence string

// Valid values of [Absence].
const (
	InRollout  Absence = "InRollout" // deleted, but a rollout still holds it for some clusters
	WasDeleted Absence = "Deleted"
)

// Event is a watch event for one change to one object.
type Event struct {
	Revision intent.Revision `json:"revision"`
	Path     intent.Path     `json:"path"`
	Type     intent.Method   `json:"type" jsonschema:"enum=PUT,enum=DELETE"`
	Object   *Object         `json:"object,omitempty"` // the metadata and the document's spec after the change, if the object still exists
}

// DeletedObjects specifies whether a name may resolve to a deleted object.
type DeletedObjects string

// These are the values of the query parameter deleted.
const (
	WithoutDeleted      DeletedObjects = "exclude"
	DeletedAsLastResort DeletedObjects = "fallback" // only if no existing object has the name
	WithDeleted         DeletedObjects = "include"  // treat deleted objects like existing ones, so that a deleted object's name never resolves to a different object
)
