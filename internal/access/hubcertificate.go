package access

import (
	"crypto/ecdsa"
	"crypto/tls"
	"crypto/x509"
	"slices"
)

// CAProtocol returns the ALPN protocol with which an agent asks a hub to identify itself
// by the agent CA whose key has a fingerprint. The protocol is never selected.
func CAProtocol(fingerprint string) string { return "mw/" + fingerprint }

// HubCertificate returns the certificate and key of the first CA that a client asks for in
// its ALPN protocols, or nil. Use it only with TLS 1.3: in earlier versions the client
// chooses the beginning of the signed text, which could then pass for a message with a [Purpose].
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
