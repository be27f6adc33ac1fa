package response

import (
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// Proposal has the changes of a cluster's record that its installer has asked for, and that need an admin's approval.
type Proposal struct {
	Cluster string               `json:"cluster"` // provider/cluster
	Key     string               `json:"key"`     // a hash of the changes, by which an admin decides on exactly these
	Changes []intent.FieldChange `json:"changes"`
	Since   time.Time            `json:"since"`
	Denied  bool                 `json:"denied,omitempty"`
}
