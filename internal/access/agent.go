package access

import (
	"crypto/x509"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

// MaxAgentClockSkew is the clock difference tolerated between hub nodes. An agent certificate is accepted up to
// this long before it becomes valid.
const MaxAgentClockSkew = 5 * time.Minute

// ErrRevoked is returned for a revoked certificate.
const ErrRevoked CredentialError = "the client certificate was revoked: start the agent with a new join token, or approve its join request"

// ErrAgentExpired is returned for an expired agent certificate.
const ErrAgentExpired CredentialError = "the agent's certificate has expired: start the agent with a new join token, or approve its join request"

// AgentName returns the SPIFFE ID of a cluster's agents.
func AgentName(cluster intent.Path) string {
	return "spiffe://" + agentTrustDomain + clusterIDPrefix + cluster.ClusterName()
}

// IdentifyAgent verifies that the CA issued certificate to an agent, and returns the agent's identity. It does
// not check for revocation; use [Identity.IsRevoked] for that.
func (a *CA) IdentifyAgent(certificate *x509.Certificate, now time.Time) (*Identity, error) {
	id, err := identityFromCertificate(certificate)
	if err != nil {
		return nil, err
	}
	// A user-supplied CA may also have issued certificates for other purposes.
	if id.certifiedCluster == "" || !strings.HasPrefix(id.Name, "spiffe://"+agentTrustDomain+"/") {
		return nil, CredentialError("the client certificate is not an agent certificate")
	}
	cas := x509.NewCertPool()
	for _, c := range a.Certificates {
		cas.AddCert(c)
	}
	if early := certificate.NotBefore.Sub(now); early > 0 && early < MaxAgentClockSkew {
		now = certificate.NotBefore
	}
	chains, err := certificate.Verify(x509.VerifyOptions{
		Roots:       cas,
		CurrentTime: now,
		KeyUsages:   []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	})
	var invalid x509.CertificateInvalidError
	switch {
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return nil, ErrAgentExpired
	case err != nil:
		return nil, CredentialError("the client certificate was not issued by a CA that this hub trusts")
	}
	id.agentCA = chains[0][len(chains[0])-1]
	return id, nil
}

// IsRevoked reports whether a certificate that grants the cluster role has been revoked according to st. It is
// revoked if its cluster is quarantined or retired, or if the cluster's certificates were revoked after it was
// issued. An agent certificate is also revoked if its cluster was deleted or if it was not issued by ca, the
// current agent CA. ca is nil if the store has no agent CA.
func (i *Identity) IsRevoked(st *state.State, ca *CA) bool {
	cluster := intent.ParseClusterName(i.certifiedCluster)
	switch {
	case i.certifiedCluster == "":
		return false
	case st.IsShutOut(cluster):
		return true
	case i.agentCA == nil:
		return i.issuedAt.Before(st.RevokedBefore(cluster))
	case ca == nil || !slices.ContainsFunc(ca.Certificates, i.agentCA.Equal):
		return true
	}
	return st.Get(cluster) == nil || i.issuedAt.Before(st.AgentCertificatesValidFrom(cluster))
}

// CertifiedCluster returns the cluster for which the certificate itself grants the cluster role, or "" if there is
// none.
func (i *Identity) CertifiedCluster() intent.Path { return intent.ParseClusterName(i.certifiedCluster) }

// IssuedAt returns the start of the certificate's validity.
func (i *Identity) IssuedAt() time.Time { return i.issuedAt }

// IsAgentOf reports whether the identity belongs to the cluster's own agent. The cluster role alone is not
// sufficient: the certificate must come from the agent CA.
func (i *Identity) IsAgentOf(cluster intent.Path) bool {
	return i.agentCA != nil && i.CertifiedCluster() == cluster
}
