package agent

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access"
)

var errUnknownHub = errors.New("the hub does not have the agent authority of the agent's certificate or join token: " +
	"if its store is new, restore a backup or give the agent a new token; if it is an agent, it may not have renewed its certificate yet")

// hubTrust authenticates hubs. A node proves that it has the key of an agent authority, and an agent
// shows its own certificate from one. Neither proof depends on --xds-cert or on a clock.
type hubTrust struct {
	identity *identityFile
	clusters []string // whose agents may be hubs
	clock    *hubClock
	pin      string // of a join token; if it is set, the authorities of the certificate do not count
}

// fingerprints returns those of the keys by which a node may identify itself.
func (t *hubTrust) fingerprints() []string {
	if t.pin != "" {
		return []string{t.pin}
	}
	if id := t.identity.current.Load(); id != nil {
		return access.KeyFingerprints(id.authorities)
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
		c.NextProtos = append(c.NextProtos, access.AuthorityProtocol(fingerprint))
	}
	return c
}

// verify checks the certificates of a hub. TLS checks that the hub has the key of the first one.
func (t *hubTrust) verify(chain []*x509.Certificate) error {
	trusted, leaf := t.fingerprints(), chain[0]
	if isPinned(leaf, trusted) {
		return nil
	}
	if len(chain) != 2 || !isPinned(chain[1], trusted) || !isIssuer(chain[1], leaf) || len(leaf.URIs) != 1 {
		return errUnknownHub
	}
	// Each agent has such a certificate, also that of a stolen box.
	name := leaf.URIs[0].String()
	if !slices.ContainsFunc(t.clusters, func(c string) bool { return access.AgentName(intent.ParseClusterName(c)) == name }) {
		return fmt.Errorf("the hub is the agent %s: name its cluster in --hub-clusters", name)
	}
	// The start of the agent's own certificate is a time that has certainly passed.
	if id := t.identity.current.Load(); id != nil && leaf.NotAfter.Before(id.certificate.NotBefore) {
		return fmt.Errorf("the hub is the agent %s, whose certificate has expired: approve it, or give it a new join token", name)
	}
	return nil
}

// isPinned reports whether the key of a certificate has one of some fingerprints.
func isPinned(c *x509.Certificate, fingerprints []string) bool {
	return slices.Contains(fingerprints, access.KeyFingerprint(c.RawSubjectPublicKeyInfo))
}

// isIssuer reports whether the key of an authority has signed a certificate.
func isIssuer(authority, c *x509.Certificate) bool {
	return authority.CheckSignature(c.SignatureAlgorithm, c.RawTBSCertificate, c.Signature) == nil
}
