package intent

import (
	"math"
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// RelaySpec is the relay record of a cluster: its join tokens and revocations.
type RelaySpec struct {
	JoinTokens              []JoinToken `json:"joinTokens,omitempty"`              // the oldest first
	CertificatesValidFrom   time.Time   `json:"certificatesValidFrom,omitzero"`    // those that were issued earlier are revoked
	DeletionsPermittedUntil Revision    `json:"deletionsPermittedUntil,omitempty"` // see relay.proto
}

// JoinToken is a token with which one relay can join.
type JoinToken struct {
	Hash      string    `json:"hash,omitempty"` // SHA-256 of the token; nobody can read the token itself
	ExpiresAt time.Time `json:"expiresAt"`
	UsedAt    time.Time `json:"usedAt,omitzero"`
	UsedBy    string    `json:"usedBy,omitempty"` // SHA-256 of the relay's public key
}

func (r *RelaySpec) normalize() {}

func (r *RelaySpec) validate(*field.Violations) {}

// RelayPath returns the path of the relay record of a cluster.
func RelayPath(cluster Path) Path { return cluster + "/relay" }

// ThisRevision stands for the revision that a command makes, in its relay records. Nobody
// knows that revision before the command is applied.
const ThisRevision Revision = math.MaxUint64
