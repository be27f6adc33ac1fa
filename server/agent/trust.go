package agent

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"slices"

	"github.com/meshwright/meshwright/internal/access"
)

var errUnknownHub = errors.New("the hub does not have the agent authority of the agent's certificate or join token: " +
	"if its store is new, restore a backup or give the agent a new token")

// hubTrust authenticates hubs. A node proves that it has the key of an agent CA. The proof depends
// neither on --xds-cert nor on a clock.
type hubTrust struct {
	identity *identityFile
	pin      string // of a join token; if it is set, the CAs of the certificate do not count
}

// fingerprints returns those of the keys by which a node may identify itself.
func (t *hubTrust) fingerprints() []string {
	if t.pin != "" {
		return []string{t.pin}
	}
	if id := t.identity.current.Load(); id != nil {
		return access.KeyFingerprints(id.cas)
	}
	return nil
}

// tlsConfig returns the configuration for a connection to a hub.
func (t *hubTrust) tlsConfig() *tls.Config {
	c := &tls.Config{
		MinVersion: tls.VersionTLS13, GetClientCertificate: t.identity.clientCertificate,
		InsecureSkipVerify: true, // VerifyConnection takes its place
		VerifyConnection:   func(s tls.ConnectionState) error { return t.verify(s.PeerCertificates) },
	}
	for _, fingerprint := range t.fingerprints() {
		c.NextProtos = append(c.NextProtos, access.CAProtocol(fingerprint))
	}
	return c
}

// verify checks the certificates of a hub. TLS checks that the hub has the key of the first one.
func (t *hubTrust) verify(chain []*x509.Certificate) error {
	if !slices.Contains(t.fingerprints(), access.KeyFingerprint(chain[0].RawSubjectPublicKeyInfo)) {
		return errUnknownHub
	}
	return nil
}
