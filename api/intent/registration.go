package intent

import "time"

// RegistrationStatus is the outcome of an installer's last registration. A registration is the record that an installer sends for its cluster.
type RegistrationStatus struct {
	Cluster Path `json:"cluster"`

	// Ignored maps each field that was not written to the [ClusterSpec.FieldDigest] of its claimed value.
	Ignored map[string]string `json:"ignored,omitempty"`

	// RefilledAt is the time from which the installer may again make a whole burst of changes.
	RefilledAt time.Time `json:"refilledAt"`
}
