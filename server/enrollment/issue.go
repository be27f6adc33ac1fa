package enrollment

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/x509"
	"errors"

	"google.golang.org/grpc/codes"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/state"
)

// maxRequestBytes bounds the size of an agent's request. A request with a P-256 key takes 300 bytes.
const maxRequestBytes = 4096

// parseRequest parses a certificate request and returns the applicant. It verifies the request's signature,
// which proves that the agent has the private key.
func parseRequest(der []byte) (*applicant, error) {
	if len(der) > maxRequestBytes {
		return nil, refusef(codes.InvalidArgument, "the certificate request is %d bytes, but must be at most %d bytes",
			len(der), maxRequestBytes)
	}
	request, err := x509.ParseCertificateRequest(der)
	if err == nil {
		err = request.CheckSignature()
	}
	if err != nil {
		return nil, refusef(codes.InvalidArgument, "the certificate request is not valid: %v", err)
	}
	key, ok := request.PublicKey.(*ecdsa.PublicKey)
	if !ok || key.Curve != elliptic.P256() {
		return nil, refusef(codes.InvalidArgument, "the certificate request must be for an ECDSA key on the curve P-256")
	}
	return &applicant{key: key, fingerprint: access.KeyFingerprint(request.RawSubjectPublicKeyInfo)}, nil
}

func (s *Server) ca(st *state.State) (*access.CA, error) {
	ca, err := s.config.Authorities.CA(st)
	if err == nil && ca == nil {
		err = errors.New("the store has no agent CA")
	}
	return ca, err
}

// issue issues a certificate for the applicant a, based on st.
func (s *Server) issue(st *state.State, a *applicant) (*agentpb.Credentials, error) {
	cluster := a.cluster
	key := a.key
	if err := checkNotShutOut(st, cluster); err != nil {
		return nil, err
	}
	ca, err := s.ca(st)
	if err != nil {
		return nil, err
	}
	// Backdate the certificate slightly, so that a node whose clock is behind accepts it, and a node whose
	// clock is ahead can revoke it. It must not be backdated to before the last revocation, or to before the
	// certificate that it replaces, because a restore may bring back a revocation that lies between the two.
	now := s.config.Now()
	start := now.Add(-access.MaxAgentClockSkew)
	if a.validSince.After(start) && !a.validSince.After(now) {
		start = a.validSince
	}
	if from := st.AgentCertificatesValidFrom(cluster); from.After(start) {
		start = from
	}
	certificate, err := ca.IssueClusterCertificate(cluster.ClusterName(), key, start)
	if err != nil {
		return nil, err
	}
	credentials := &agentpb.Credentials{Cluster: cluster.ClusterName(), Certificate: certificate.Raw}
	for _, c := range ca.Certificates {
		credentials.Authorities = append(credentials.Authorities, c.Raw)
	}
	return credentials, nil
}
