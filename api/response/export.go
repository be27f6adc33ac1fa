package response

import (
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
)

// Export has the objects of one revision, in a form that another store can apply.
type Export struct {
	HostSuffix string        `json:"hostSuffix"` // of default global names
	Documents  []Document    `json:"documents"`  // parents before their children
	WithoutKey []intent.Path `json:"withoutKey"` // have only the fingerprint of their private key
}

// Objects returns the exported objects for [document.Marshal].
func (e Export) Objects() []document.Object {
	out := make([]document.Object, len(e.Documents))
	for i, d := range e.Documents {
		out[i] = document.Object{Path: d.Anchor, Metadata: d.Metadata, Spec: d.Spec, State: d.State}
	}
	return out
}

// Document is an exported object with its path.
type Document struct {
	Anchor   intent.Path         `json:"anchor"`
	Metadata intent.Metadata     `json:"metadata"`
	Spec     any                 `json:"spec"`
	State    *intent.ObjectState `json:"state,omitempty"`
}

// Document returns the object at a path without the metadata that the server sets.
func (o *Object) Document(path intent.Path) Document {
	m := o.Metadata
	m.ResourceVersion, m.Generation = "", 0
	m.CreatedAt, m.UpdatedAt, m.QuarantinedAt = time.Time{}, time.Time{}, time.Time{}
	return Document{Anchor: path, Metadata: m, Spec: o.Spec}
}
