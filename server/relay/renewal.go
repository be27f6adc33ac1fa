package relay

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"fmt"
	"time"

	"google.golang.org/grpc"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/relaypb"
)

// renewalInterval is how often the relay checks whether its certificate is due.
const renewalInterval = time.Hour

// renewCertificates replaces the certificate when a third of its time is over, and when the
// hub has an authority that the relay does not know: with the certificate it learns them all.
func (r *Relay) renewCertificates(ctx context.Context) error {
	for isNeeded := false; ; {
		id := r.identity.current.Load()
		age, lifetime := r.config.now().Sub(id.certificate.NotBefore), id.certificate.NotAfter.Sub(id.certificate.NotBefore)
		if isNeeded || age > lifetime/3 && age < lifetime {
			if err := r.renew(ctx); err != nil && ctx.Err() == nil {
				r.log.Warn("the relay's certificate could not be renewed, the relay tries again", "notAfter", id.certificate.NotAfter, "error", reasonOf(err))
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(renewalInterval):
			isNeeded = false
		case <-r.needsRenewal:
			isNeeded = true
		}
	}
}

func (r *Relay) renew(ctx context.Context) error {
	r.identity.replacing.Lock()
	defer r.identity.replacing.Unlock()
	old := r.identity.current.Load()
	key, request, err := newCertificateRequest()
	if err != nil {
		return err
	}
	signature, err := access.Sign(old.key, access.RenewalSignature, request)
	if err != nil {
		return err
	}
	var credentials *relaypb.Credentials
	err = r.upstream.call(ctx, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
		credentials, err = relaypb.NewEnrollmentClient(conn).Renew(ctx, &relaypb.RenewRequest{
			Certificate: old.certificate.Raw, CertificateRequest: request, Signature: signature,
		})
		return err
	})
	if err != nil {
		return err
	}
	id, err := newIdentity(credentials, key, old.tokenHash)
	if err != nil {
		return err
	}
	if id.cluster != old.cluster {
		return fmt.Errorf("the hub sent a certificate for cluster %s", id.cluster.ClusterName())
	}
	if err := r.identity.store(id); err != nil {
		return err
	}
	r.log.Info("the relay's certificate is renewed", "notAfter", id.certificate.NotAfter)
	return nil
}

// newCertificateRequest returns a new key, and the request for its certificate. The hub
// takes only the public key.
func newCertificateRequest() (*ecdsa.PrivateKey, []byte, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, fmt.Errorf("make a key: %w", err)
	}
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key)
	if err != nil {
		return nil, nil, fmt.Errorf("make a certificate request: %w", err)
	}
	return key, request, nil
}
