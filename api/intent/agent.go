package intent

import (
	"time"

	"github.com/meshwright/meshwright/api/intent/field"
)

// AgentSpec is the agent record of a cluster: its join tokens, revocations and acceptance.
type AgentSpec struct {
	JoinTokens            []JoinToken `json:"joinTokens,omitempty"`           // the oldest first
	CertificatesValidFrom time.Time   `json:"certificatesValidFrom,omitzero"` // those that were issued earlier are revoked
	Accepted              Acceptance  `json:"accepted,omitzero"`
}

// JoinToken is a token with which one agent can join. An admin's approval is one without a
// hash, which is used up for the approved key.
type JoinToken struct {
	Hash      string    `json:"hash,omitempty"` // SHA-256 of the token's public key; nobody can read the token itself
	ExpiresAt time.Time `json:"expiresAt"`
	UsedAt    time.Time `json:"usedAt,omitzero"`
	UsedBy    string    `json:"usedBy,omitempty"` // the fingerprint of the agent's public key
}

func (r *AgentSpec) normalize() {}

func (r *AgentSpec) validate(*field.Violations) {}

// AgentPath returns the path of the agent record of a cluster.
func AgentPath(cluster Path) Path { return cluster + "/agent" }
