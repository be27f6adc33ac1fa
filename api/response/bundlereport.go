package response

import "github.com/meshwright/meshwright/api/intent"

// BundleReport is an installer's answer to a bundle. It is the body of a request.
type BundleReport struct {
	Revision intent.Revision  `json:"revision"`
	Hash     string           `json:"hash"`
	Objects  []ReportedObject `json:"objects"`
	Repairs  []intent.Repair  `json:"repairs,omitempty"`
}

// ReportedObject is the outcome of the installation of one object.
type ReportedObject struct {
	intent.FailedObject
	State string `json:"state"` // Applied, Failed or Deleted
}
