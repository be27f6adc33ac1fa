package response

import "github.com/meshwright/meshwright/api/intent"

// Transaction is the result of a transaction.
type Transaction struct {
	Revision intent.Revision   `json:"revision"`
	Results  []OperationResult `json:"results"`
	Running  []string          `json:"running,omitempty"` // rollouts that were delivering some of the operations already
	Warnings []string          `json:"warnings,omitempty"`
}

// OperationResult is the effect of one operation.
type OperationResult struct {
	Name   string        `json:"name,omitempty"` // the kind and the full name, for a write of documents
	Path   intent.Path   `json:"path"`
	Effect intent.Effect `json:"effect"`
	Object *Object       `json:"object,omitempty"` // only for POST /v2/transactions, unless it is deleted
}
