package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// HistoryEntry is one change to one object. Before and After are set only for the kinds that users write.
type HistoryEntry struct {
	Revision intent.Revision `json:"revision"`
	At       time.Time       `json:"at"`
	By       string          `json:"by,omitempty"`
	Message  string          `json:"message,omitempty"` // free text from the author, which the hub does not verify
	Path     intent.Path     `json:"path"`
	Effect   intent.Effect   `json:"effect"`
	Before   *Object         `json:"before,omitempty"`
	After    *Object         `json:"after,omitempty"`
}

// BundleRevision is a revision at which a cluster's bundle changed.
type BundleRevision struct {
	Revision intent.Revision `json:"revision"`
	At       time.Time       `json:"at"`
	Hash     string          `json:"hash"`    // the ETag of the JSON bundle
	Objects  int             `json:"objects"` // number of objects in the bundle at that revision
}
