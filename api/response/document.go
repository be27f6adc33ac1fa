package response

import "github.com/meshwright/meshwright/api/intent"

// DocumentList contains documents. POST /v2/apply accepts it as it is.
type DocumentList struct {
	Kind     string           `json:"kind"` // always "List"
	Items    []map[string]any `json:"items"`
	Warnings []string         `json:"warnings,omitempty"`
}

// DocumentEvent reports that a watched document has changed.
type DocumentEvent struct {
	Type     intent.Method  `json:"type"` // PUT or DELETE
	Name     string         `json:"name"` // the kind and the full name
	Document map[string]any `json:"document,omitempty"`
}

// DocumentChange is a document before and after a write, as YAML. The text is empty if the object does not exist.
type DocumentChange struct {
	Name   string `json:"name"` // the kind and the full name
	Before string `json:"before"`
	After  string `json:"after"`
}
