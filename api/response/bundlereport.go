package response

import "github.com/meshwright/meshwright/api/intent"

// BundleReport is the request body in which an installer reports the result of applying a bundle.
type BundleReport struct {
	// The Meshwright-Revision of the bundle.
	Revision intent.Revision `json:"revision" jsonschema:"minimum=0"`
	// The ETag of the bundle.
	Hash string `json:"hash" jsonschema:"maxLength=200"`
	// Per-object results. Objects that are not listed are considered applied.
	Objects []ReportedObject `json:"objects,omitzero"`
	// The objects that were changed or deleted in the cluster during the last day, and then restored. List the newest
	// first, because the store keeps only the first ten.
	Repairs []intent.Repair `json:"repairs,omitempty"`
}

// ReportedObject is the result of installing one object.
type ReportedObject struct {
	intent.FailedObject
	State string `json:"state" jsonschema:"enum=Applied,enum=Failed,enum=Deleted"`
}
