package response

import "github.com/meshwright/meshwright/api/intent"

// BundleReport is the request body in which an installer reports the result of applying a bundle.
type BundleReport struct {
	Revision intent.Revision  `json:"revision"`
	Hash     string           `json:"hash"`
	Objects  []ReportedObject `json:"objects"`
	Repairs  []intent.Repair  `json:"repairs,omitempty"`
}

// ReportedObject is the result of installing one object.
type ReportedObject struct {
	intent.FailedObject
	State string `json:"state"` // Applied, Failed or Deleted
}
