package enrollment

import (
	"context"
	"crypto/x509"

	"google.golang.org/grpc/codes"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/agentpb"
	"github.com/meshwright/meshwright/internal/state"
)

// Renew exchanges a certificate that is still valid for a new one.
func (s *Server) Renew(ctx context.Context, r *agentpb.RenewRequest) (*agentpb.Credentials, error) {
	return s.answer(ctx, "renew", func() (*agentpb.Credentials, error) {
		key, err := parseRequest(r.CertificateRequest)
		if err != nil {
			return nil, err
		}
		// A node that is behind could renew a certificate that is revoked already.
		if err := s.config.Store.Barrier(ctx); err != nil {
			return nil, err
		}
		set := s.config.Store.Set()
		cluster, err := s.identify(set, r)
		if err != nil {
			return nil, err
		}
		return s.issue(set, cluster, key)
	})
}

// identify returns the cluster of an agent that asks for its next certificate.
func (s *Server) identify(set *state.Set, r *agentpb.RenewRequest) (intent.Path, error) {
	if len(r.Certificate) > maxRequestBytes {
		return "", refusef(codes.InvalidArgument, "the certificate has %d bytes, and may have %d", len(r.Certificate), maxRequestBytes)
	}
	certificate, err := x509.ParseCertificate(r.Certificate)
	if err != nil {
		return "", refusef(codes.InvalidArgument, "the certificate is not valid: %v", err)
	}
	authority, err := s.authority(set)
	if err != nil {
		return "", err
	}
	agent, err := authority.IdentifyAgent(certificate, s.config.Now())
	if err == nil && agent.IsRevoked(set, authority) {
		err = access.ErrRevoked
	}
	if err == nil {
		err = access.VerifySignature([]*x509.Certificate{certificate}, access.RenewalSignature, r.CertificateRequest, r.Signature)
	}
	if err != nil {
		return "", refusef(codes.Unauthenticated, "%v", err)
	}
	return agent.EdgeCluster(), nil
}
