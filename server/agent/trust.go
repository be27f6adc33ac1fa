package agent

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent/field"
	"github.com/meshwright/meshwright/internal/access"
)

var errUnknownHub = errors.New("the hub does not have the agent CA that the agent's certificate or join token refers to")

// hubTrust authenticates the hub's nodes. A node proves its identity by holding the key of an agent CA. The
// proof depends on neither --xds-cert nor a clock.
type hubTrust struct {
	identity *identityFile
	pin      string // a join token's key fingerprint; if set, the identity's CAs are ignored
}

// fingerprints returns the fingerprints of the keys that a node may use to identify itself.
func (t *hubTrust) fingerprints() []string {
	if t.pin != "" {
		return []string{t.pin}
	}
	if id := t.identity.current.Load(); id != nil {
		return access.KeyFingerprints(id.cas)
	}
	return nil
}

// tlsConfig returns the configuration for a connection to a node.
func (t *hubTrust) tlsConfig() *tls.Config {
	c := &tls.Config{
		MinVersion: tls.VersionTLS13, GetClientCertificate: t.identity.clientCertificate,
		InsecureSkipVerify: true, // VerifyConnection verifies the node instead
		VerifyConnection:   func(s tls.ConnectionState) error { return t.verify(s.PeerCertificates) },
	}
	for _, fingerprint := range t.fingerprints() {
		c.NextProtos = append(c.NextProtos, access.CAProtocol(fingerprint))
	}
	return c
}

// verify checks the certificates of a node. TLS checks that the node has the first certificate's key.
func (t *hubTrust) verify(chain []*x509.Certificate) error {
	if !slices.Contains(t.fingerprints(), access.KeyFingerprint(chain[0].RawSubjectPublicKeyInfo)) {
		return fmt.Errorf("%w: it presented a certificate from %.100s. If that is a firewall's or a proxy's CA, exempt the hub's address from TLS inspection; "+
			"if the hub's store is new, restore a backup or start the agent with a new join token", errUnknownHub,
			field.SanitizeText(chain[0].Issuer.String()))
	}
	return nil
}
