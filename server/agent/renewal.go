package agent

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
	"github.com/meshwright/meshwright/internal/agentpb"
)

// renewalInterval is how often the agent checks whether its certificate is due.
const renewalInterval = time.Hour

// renewCertificates replaces the certificate when a third of its time is over, and when the
// hub has an authority that the agent does not know: with the certificate it learns them all.
func (a *Agent) renewCertificates(ctx context.Context) error {
	for isNeeded := false; ; {
		id := a.identity.current.Load()
		age, lifetime := a.config.now().Sub(id.certificate.NotBefore), id.certificate.NotAfter.Sub(id.certificate.NotBefore)
		if isNeeded || age > lifetime/3 && age < lifetime {
			if err := a.renew(ctx); err != nil && ctx.Err() == nil {
				a.log.Warn("the agent's certificate could not be renewed, the agent tries again", "notAfter", id.certificate.NotAfter, "error", reasonOf(err))
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(renewalInterval):
			isNeeded = false
		case <-a.needsRenewal:
			isNeeded = true
		}
	}
}

func (a *Agent) renew(ctx context.Context) error {
	a.identity.replacing.Lock()
	defer a.identity.replacing.Unlock()
	old := a.identity.current.Load()
	key, request, err := newCertificateRequest()
	if err != nil {
		return err
	}
	signature, err := access.Sign(old.key, access.RenewalSignature, request)
	if err != nil {
		return err
	}
	var credentials *agentpb.Credentials
	err = a.upstream.call(ctx, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
		credentials, err = agentpb.NewEnrollmentClient(conn).Renew(ctx, &agentpb.RenewRequest{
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
	if err := a.identity.store(id); err != nil {
		return err
	}
	a.log.Info("the agent's certificate is renewed", "notAfter", id.certificate.NotAfter)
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
