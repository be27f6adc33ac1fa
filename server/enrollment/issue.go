package enrollment

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/conflict"
	"github.com/meshwright/meshwright/internal/intent"
	"github.com/meshwright/meshwright/internal/relaypb"
)

// maxRequestBytes bounds what a relay may send. A request with a P-256 key takes 300 bytes.
const maxRequestBytes = 4096

// parseRequest returns the public key in a certificate request, after the relay has proved
// that it has the private key.
func parseRequest(der []byte) (*ecdsa.PublicKey, error) {
	if len(der) > maxRequestBytes {
		return nil, refusef(codes.InvalidArgument, "the certificate request has %d bytes, and may have %d", len(der), maxRequestBytes)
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
	return key, nil
}

// useToken uses up a join token for a key. It returns the cluster, and the Set in which the
// token was good: a revocation that comes later must count for the certificate.
func (s *Server) useToken(ctx context.Context, token string, key *ecdsa.PublicKey) (*intent.Set, intent.Path, error) {
	cluster, hash := access.ParseJoinToken(token)
	if cluster == "" {
		return nil, "", refusef(codes.InvalidArgument, "this is not a join token: `meshwright cluster token PROVIDER/CLUSTER` makes one")
	}
	der, err := x509.MarshalPKIXPublicKey(key)
	if err != nil {
		return nil, "", fmt.Errorf("encode the public key: %w", err)
	}
	sum := sha256.Sum256(der)
	user := hex.EncodeToString(sum[:])
	if err := s.config.Store.Barrier(ctx); err != nil {
		return nil, "", err
	}
	var checked *intent.Set
	err = conflict.Retry(s.config.Store, func(set *intent.Set) error {
		checked = set
		now := s.config.Now()
		relay := set.Relay(cluster)
		relay.JoinTokens = slices.Clone(relay.JoinTokens)
		i := slices.IndexFunc(relay.JoinTokens, func(t intent.JoinToken) bool { return t.Hash == hash })
		if i < 0 {
			return refusef(codes.Unauthenticated, "the join token is not known: it is old, or it was revoked, or its cluster was deleted: make a new one")
		}
		t := &relay.JoinTokens[i]
		switch isUsed := !t.UsedAt.IsZero(); {
		case isUsed && t.UsedBy != user:
			return refusef(codes.Unauthenticated, "the join token was used at %s, and is good for one relay: make a new one", t.UsedAt.Format(time.RFC3339))
		case !now.Before(t.ExpiresAt):
			return refusef(codes.Unauthenticated, "the join token expired at %s: make a new one", t.ExpiresAt.Format(time.RFC3339))
		case isUsed: // the relay asks again because it did not get the answer
			return nil
		}
		t.UsedAt, t.UsedBy = now.UTC().Truncate(time.Millisecond), user
		_, err := s.config.Store.Propose(ctx, intent.Command{
			Kind: intent.Transact, At: t.UsedAt, By: access.RelayName(cluster), Ops: []intent.Op{set.PutRelay(cluster, relay)},
		})
		if err != nil {
			return fmt.Errorf("use up a join token: %w", err)
		}
		return nil
	})
	return checked, cluster, err
}

// identify returns the cluster of a relay that asks for its next certificate.
func (s *Server) identify(set *intent.Set, r *relaypb.RenewRequest) (intent.Path, error) {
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
	relay, err := authority.IdentifyRelay(certificate, s.config.Now())
	if err == nil && relay.IsRevoked(set, authority) {
		err = access.ErrRevoked
	}
	if err == nil {
		err = access.VerifySignature([]*x509.Certificate{certificate}, access.RenewalSignature, r.CertificateRequest, r.Signature)
	}
	if err != nil {
		return "", refusef(codes.Unauthenticated, "%v", err)
	}
	return relay.EdgeCluster(), nil
}

func (s *Server) authority(set *intent.Set) (*access.Authority, error) {
	authority, err := s.config.Authorities.Authority(set)
	if err == nil && authority == nil {
		err = errors.New("the store has no relay authority")
	}
	return authority, err
}

// issue issues a certificate for a cluster's relay, as of a Set.
func (s *Server) issue(set *intent.Set, cluster intent.Path, key *ecdsa.PublicKey) (*relaypb.Credentials, error) {
	authority, err := s.authority(set)
	if err != nil {
		return nil, err
	}
	// The certificate begins a little earlier than now, so that a hub whose clock is behind
	// accepts it, and one whose clock is ahead can revoke it. It must not begin before the
	// last revocation.
	start := s.config.Now().Add(-access.MaxRelayClockSkew)
	if from := set.RelayCertificatesValidFrom(cluster); from.After(start) {
		start = from
	}
	certificate, err := authority.IssueEdgeCertificate(cluster.ClusterName(), key, start)
	if err != nil {
		return nil, err
	}
	credentials := &relaypb.Credentials{Cluster: cluster.ClusterName(), Certificate: certificate.Raw}
	for _, c := range authority.Certificates {
		credentials.Authorities = append(credentials.Authorities, c.Raw)
	}
	return credentials, nil
}
