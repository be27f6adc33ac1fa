package access

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"slices"
)

// AuthorityProtocol returns the ALPN protocol with which an agent asks a hub to identify itself
// by the agent authority whose key has a fingerprint. The protocol is never selected.
func AuthorityProtocol(fingerprint string) string { return "mw/" + fingerprint }

// HubCertificate returns the certificate and key of the first authority that a client asks for in
// its ALPN protocols, or a delegate of that, or nil. Use it only with TLS 1.3: in earlier versions the client
// chooses the beginning of the signed text, which could then pass for a message with a [Purpose].
func (a *Authority) HubCertificate(protocols []string) *tls.Certificate {
	if a == nil {
		return nil
	}
	isAsked := func(c *x509.Certificate) bool {
		return slices.Contains(protocols, AuthorityProtocol(KeyFingerprint(c.RawSubjectPublicKeyInfo)))
	}
	for _, signer := range a.Signers() {
		if c := signer.Certificates[0]; isAsked(c) {
			return &tls.Certificate{Certificate: [][]byte{c.Raw}, PrivateKey: signer.key, Leaf: c}
		}
	}
	for _, c := range a.Certificates {
		for i, delegate := range a.Delegates {
			if bytes.Equal(delegate.Certificate[1], c.Raw) && isAsked(c) {
				return &a.Delegates[i]
			}
		}
	}
	return nil
}
