package response

import "github.com/meshwright/meshwright/api/intent"

// Transaction is the result of a transaction.
type Transaction struct {
	Revision intent.Revision   `json:"revision"`
	Results  []OperationResult `json:"results"`
	Running  []string          `json:"running,omitempty"` // rollouts that were already delivering some of the operations
	Warnings []string          `json:"warnings,omitempty"`
}

// OperationResult is the effect of a write on one document.
type OperationResult struct {
	Name   string        `json:"name"` // kind and full name
	Path   intent.Path   `json:"path"`
	Effect intent.Effect `json:"effect"`
}
