package transport

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"time"
)

// useTLS configures mutual TLS. current returns this node's certificate and, in ClientCAs, the CAs that sign
// all nodes' certificates.
//
// A node presents the same certificate as a client and as a server. It must be a server certificate, so that an
// ordinary client certificate from the same CA does not grant access.
func (t *Transport) useTLS(current func() *tls.Config) {
	t.serveTLS = &tls.Config{
		MinVersion: tls.VersionTLS13,
		GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
			c := current().Clone()
			c.MinVersion = tls.VersionTLS13
			c.ClientAuth = tls.RequireAnyClientCert
			c.VerifyConnection = func(state tls.ConnectionState) error {
				err := verifyPeerCertificate(state, c.ClientCAs)
				peer := hello.Conn.RemoteAddr().String()
				if host, _, _ := net.SplitHostPort(peer); err != nil && t.limiter.Allow("certificate of "+host) {
					// TLS doesn't tell the peer why
					t.log.Warn("refused a connection from another node", "peer", peer, "reason", err.Error())
				}
				return err
			}
			return c, nil
		},
	}
	t.dialTLS = func() *tls.Config {
		c := current()
		if end := c.Certificates[0].Leaf.NotAfter; time.Now().After(end) && t.limiter.Allow("certificate") {
			t.log.Error("this node's certificate has expired, so other nodes refuse it", "notAfter", end)
		}
		return &tls.Config{
			MinVersion: tls.VersionTLS13, RootCAs: c.ClientCAs,
			GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &c.Certificates[0], nil },
		}
	}
}

// verifyPeerCertificate checks that the client presented a server certificate signed by one of authorities.
func verifyPeerCertificate(state tls.ConnectionState, authorities *x509.CertPool) error {
	options := x509.VerifyOptions{
		Roots: authorities, Intermediates: x509.NewCertPool(),
		KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	for _, intermediate := range state.PeerCertificates[1:] {
		options.Intermediates.AddCert(intermediate)
	}
	if _, err := state.PeerCertificates[0].Verify(options); err != nil {
		return fmt.Errorf("verify the peer's certificate: %w", err)
	}
	return nil
}
