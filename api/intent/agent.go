package intent

import (
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// AgentSpec is the agent record of a cluster: its join tokens, revocations and acceptance.
type AgentSpec struct {
	JoinTokens            []JoinToken `json:"joinTokens,omitempty"`           // oldest first
	CertificatesValidFrom time.Time   `json:"certificatesValidFrom,omitzero"` // certificates issued before this time are revoked
	Accepted              Acceptance  `json:"accepted,omitzero"`
}

// JoinToken is a single-use token that lets an agent join. An admin's approval is stored as a token that has no
// hash and is already marked as used by the approved key.
type JoinToken struct {
	Hash      string    `json:"hash,omitempty"` // SHA-256 of the token's public key; the token itself is not stored
	ExpiresAt time.Time `json:"expiresAt"`
	UsedAt    time.Time `json:"usedAt,omitzero"`
	UsedBy    string    `json:"usedBy,omitempty"` // the fingerprint of the agent's public key
}

// Normalize implements [Spec].
func (r *AgentSpec) Normalize() {}

// Validate implements [Spec].
func (r *AgentSpec) Validate(*field.Violations) {}

// AgentPath returns the path of the agent record of a cluster.
func AgentPath(cluster Path) Path { return cluster + "/agent" }
