package response

import "github.com/meshwright/meshwright/api/intent"

// Object is a stored object, without its private keys.
type Object struct {
	Metadata intent.Metadata `json:"metadata"`

	// Spec is an [intent.Spec]. A decoder fills the one that it finds here, or else makes a map.
	Spec any `json:"spec"`

	Warnings []string `json:"warnings,omitempty"` // only in the response to a write
}

// FoundObject is a result of a search.
type FoundObject struct {
	Path        intent.Path `json:"path"`
	Kind        intent.Kind `json:"kind"`
	Description string      `json:"description,omitempty"`
	Absence     Absence     `json:"absence,omitempty"`
}

// Absence says why the store has no object at a path that a search has found.
type Absence string

// These are the reasons.
const (
	InRollout  Absence = "InRollout"
	WasDeleted Absence = "Deleted"
)

// Event is one change of one object in a watch.
type Event struct {
	Revision intent.Revision `json:"revision"`
	Path     intent.Path     `json:"path"`
	Type     intent.Method   `json:"type"` // PUT or DELETE
	Object   *Object         `json:"object,omitempty"`
}

// DeletedObjects says whether a name may refer to an object that was deleted.
type DeletedObjects string

// These are the values of the query parameter deleted.
const (
	WithoutDeleted      DeletedObjects = "exclude"
	DeletedAsLastResort DeletedObjects = "fallback" // only if no other object has the name
	WithDeleted         DeletedObjects = "include"  // like any other, so that the name of a deleted object never passes to a namesake
)
