package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// Export has the objects of one revision, in a form that another store can apply.
type Export struct {
	HostSuffix string        `json:"hostSuffix"` // of default global names
	Documents  []Document    `json:"documents"`  // parents before their children
	WithoutKey []intent.Path `json:"withoutKey"` // have only the fingerprint of their private key
}

// Document is an object as users write it in files.
type Document struct {
	Anchor   intent.Path         `json:"anchor"`
	Metadata intent.Metadata     `json:"metadata"`
	Spec     any                 `json:"spec"`
	State    *intent.ObjectState `json:"state,omitempty"`
}

// Document returns the object at a path without the metadata that the server sets.
func (o *Object) Document(path intent.Path) Document {
	m := o.Metadata
	m.ResourceVersion, m.Generation, m.ManagedFields = "", 0, nil
	m.CreatedAt, m.UpdatedAt, m.QuarantinedAt = time.Time{}, time.Time{}, time.Time{}
	return Document{Anchor: path, Metadata: m, Spec: o.Spec}
}
