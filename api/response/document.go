package response

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
)

// DocumentList is a list of documents. It can be sent to POST /v2/apply unchanged.
type DocumentList struct {
	Kind     string            `json:"kind" jsonschema:"enum=List"`
	Items    []map[string]any  `json:"items"`
	Warnings []warning.Warning `json:"warnings,omitempty"`
}

// DocumentEvent reports that a watched document has changed.
type DocumentEvent struct {
	Type     intent.Method  `json:"type" jsonschema:"enum=PUT,enum=DELETE"`
	Name     string         `json:"name"` // the kind and the full name, such as service shop/prod/catalog
	Document map[string]any `json:"document,omitempty"`
}

// DocumentChange holds a document's YAML before and after a write. Before or After is empty if the object does
// not exist at that point.
type DocumentChange struct {
	Name   string `json:"name"` // the kind and the full name
	Before string `json:"before"`
	After  string `json:"after"`
}
