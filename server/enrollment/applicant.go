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
	key         *ecdsa.PublicKey // for the new certificate
	fingerprint string           // of key
	address     string
	now         time.Time
	cluster     intent.Path // that its credential names
	validSince  time.Time   // the start of the certificate that it renews, or zero
}

// isAdmitted reports whether an admin has approved the agent's key, or a token was used up for
// it: the agent then asks again because it did not get the answer.
func (a *applicant) isAdmitted(st *state.State) bool {
	return slices.ContainsFunc(st.Agent(a.cluster).JoinTokens, func(t intent.JoinToken) bool {
		return t.UsedBy == a.fingerprint && a.now.Before(t.ExpiresAt)
	})
}

func (a *applicant) requestPath() intent.Path {
	return intent.JoinRequestPath(a.cluster, a.fingerprint)
}
