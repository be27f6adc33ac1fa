package enrollment

import (
	"crypto/ecdsa"
	"slices"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// applicant is an agent that asks for a certificate.
type applicant struct {
	key         *ecdsa.PublicKey // the key for the new certificate
	fingerprint string           // the fingerprint of key
	address     string
	now         time.Time
	cluster     intent.Path // the cluster named in the agent's credential
	validSince  time.Time   // the start of validity of the certificate being renewed, or zero
}

// isAdmitted reports whether an admin has approved the agent's key, or a token has already been used for that
// key. In the second case, the agent is retrying because it did not receive the response.
func (a *applicant) isAdmitted(st *state.State) bool {
	return slices.ContainsFunc(st.Agent(a.cluster).JoinTokens, func(t intent.JoinToken) bool {
		return t.UsedBy == a.fingerprint && a.now.Before(t.ExpiresAt)
	})
}

func (a *applicant) requestPath() intent.Path {
	return intent.JoinRequestPath(a.cluster, a.fingerprint)
}
