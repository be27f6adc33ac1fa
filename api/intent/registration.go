package intent

import "time"

// RegistrationStatus is the outcome of an installer's last registration. In a registration, an installer
// submits the cluster record for its own cluster.
type RegistrationStatus struct {
	Cluster Path `json:"cluster"`

	// Ignored maps each field that was not written to the [ClusterSpec.FieldDigest] of its claimed value.
	Ignored map[string]string `json:"ignored,omitempty"`

	// RefilledAt is when the installer's rate limit is fully replenished and allows a full burst of changes
	// again.
	RefilledAt time.Time `json:"refilledAt"`
}
