package response

import "github.com/meshwright/meshwright/api/intent"

// Transaction is the result of a transaction.
type Transaction struct {
	Revision intent.Revision   `json:"revision"`
	Results  []OperationResult `json:"results"`
	Running  []string          `json:"running,omitempty"` // rollouts that were already delivering some of the operations
	Warnings []string          `json:"warnings,omitempty"`
}

// OperationResult is the effect of one operation.
type OperationResult struct {
	Name   string        `json:"name,omitempty"` // kind and full name; set when documents are written
	Path   intent.Path   `json:"path"`
	Effect intent.Effect `json:"effect"`
	Object *Object       `json:"object,omitempty"` // set only for POST /v2/transactions, and not for deletions
}
