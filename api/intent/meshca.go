package intent

import (
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// MeshCAPath is the path of the fleet's mesh CA.
const MeshCAPath Path = "/v2/mesh-ca"

// MeshCASpec holds the issuing CA with which the hub signs the mesh CAs of clusters, and the state of a
// root rotation. At most one of Next and PreviousRoot is set. Package internal/meshca validates it.
type MeshCASpec struct {
	Current      IssuingCA `json:"current"`
	Next         IssuingCA `json:"next,omitzero"`          // its root is already trusted, but it does not sign yet
	PreviousRoot string    `json:"previousRoot,omitempty"` // PEM; still trusted

	// ChangedAt is when an admin last changed the spec. Unlike the metadata timestamps, it is preserved by a
	// restore.
	ChangedAt time.Time `json:"changedAt"`
}

// An IssuingCA is an intermediate CA with its key.
type IssuingCA struct {
	Chain      string `json:"chain"`                // PEM, from the CA's own certificate up to and including the root
	PrivateKey string `json:"privateKey,omitempty"` // PEM
}

// Normalize implements [Spec].
func (*MeshCASpec) Normalize() {}

// Validate implements [Spec].
func (*MeshCASpec) Validate(*field.Violations) {}

// MeshCASpec returns the spec of the mesh CA.
func (o *Object) MeshCASpec() *MeshCASpec { return o.Spec.(*MeshCASpec) }
