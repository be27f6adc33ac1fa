package access

import (
	"crypto/ecdsa"
	"crypto/tls"
	"crypto/x509"
	"slices"
	"time"
)

// CAProtocol returns the ALPN protocol that an agent offers to ask the hub to authenticate with the agent CA
// that has the given key fingerprint. The protocol is only a signal and is never negotiated.
func CAProtocol(fingerprint string) string { return "mw/" + fingerprint }

// HubCertificate returns the certificate and key of the first CA that the client requests in its ALPN
// protocols, or nil. Use it only with TLS 1.3: in earlier versions, the client controls the beginning of the
// signed data, and could obtain a valid signature for a message with a [Purpose].
func (a *CA) HubCertificate(protocols []string) *tls.Certificate {
	if a == nil {
		return nil
	}
	isAsked := func(c *x509.Certificate) bool {
		return slices.Contains(protocols, CAProtocol(KeyFingerprint(c.RawSubjectPublicKeyInfo)))
	}
	for _, c := range a.Certificates {
		i := slices.IndexFunc(a.keys, func(key *ecdsa.PrivateKey) bool { return key.PublicKey.Equal(c.PublicKey) })
		if i >= 0 && isAsked(c) {
			return &tls.Certificate{Certificate: [][]byte{c.Raw}, PrivateKey: a.keys[i], Leaf: c}
		}
	}
	return nil
}

// NewUntrustedConfig returns a server's configuration with a certificate that nobody trusts.
func NewUntrustedConfig(now time.Time) (*tls.Config, error) {
	ca, err := NewCA(now)
	if err != nil {
		return nil, err
	}
	certificate := tls.Certificate{Certificate: [][]byte{ca.Certificates[0].Raw}, PrivateKey: ca.key}
	return &tls.Config{MinVersion: tls.VersionTLS13, NextProtos: []string{"h2"}, Certificates: []tls.Certificate{certificate}}, nil
}
