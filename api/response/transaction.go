package response

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/warning"
)

// Transaction is the result of a write of documents.
//
// The response to a write has up to 100 warnings. They report intents that are valid but probably mistaken, objects
// that can't be delivered to some clusters, and new findings of Istio's analyzers. If a write changes nothing, the
// response contains the current warnings for the objects in the request. For the complete list, read the intent's
// status and the cluster's analysis.
type Transaction struct {
	Revision intent.Revision   `json:"revision"`
	Results  []OperationResult `json:"results"`           // the result for each document, in order
	Running  []string          `json:"running,omitempty"` // rollouts that were already delivering some of the operations
	Warnings []warning.Warning `json:"warnings,omitempty"`
}

// OperationResult is the effect of a write on one document.
type OperationResult struct {
	Name   string        `json:"name"` // the kind and the full name, such as service shop/prod/catalog
	Path   intent.Path   `json:"path"`
	Effect intent.Effect `json:"effect"`
}
