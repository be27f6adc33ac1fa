package agent

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/meshwright/meshwright/internal/access"
)

var errUnknownHub = errors.New("the hub does not have the agent authority of the agent's certificate or join token: " +
	"if its store is new, restore a backup or give the agent a new token; if it is an agent, give --hub-ca")

// hubTrust authenticates hubs. A node proves that it has the key of an agent authority, which
// depends neither on its own certificate nor on a clock. An agent has no such key, and shows a
// certificate of the CA in --hub-ca.
type hubTrust struct {
	identity *identityFile
	hubCA    *access.CertificateReloader
	clock    *hubClock
	pin      atomic.Value // string: of the join token, until a hub has accepted or refused that
}

// fingerprints returns those of the keys by which a node may identify itself.
func (t *hubTrust) fingerprints() (out []string) {
	if id := t.identity.current.Load(); id != nil {
		out = access.KeyFingerprints(id.authorities)
	}
	if pin, _ := t.pin.Load().(string); pin != "" && !slices.Contains(out, pin) {
		out = append(out, pin)
	}
	return out
}

// tlsConfig returns the configuration for a connection to a host.
func (t *hubTrust) tlsConfig(host string) *tls.Config {
	c := &tls.Config{
		MinVersion: tls.VersionTLS13, GetClientCertificate: t.identity.clientCertificate,
		InsecureSkipVerify: true, // VerifyConnection takes its place
		VerifyConnection:   func(s tls.ConnectionState) error { return t.verify(host, s.PeerCertificates) },
	}
	for _, fingerprint := range t.fingerprints() {
		c.NextProtos = append(c.NextProtos, access.AuthorityProtocol(fingerprint))
	}
	return c
}

// verify checks the certificates of a hub. TLS checks that the hub has the key of the first one.
func (t *hubTrust) verify(host string, chain []*x509.Certificate) error {
	if slices.Contains(t.fingerprints(), access.KeyFingerprint(chain[0].RawSubjectPublicKeyInfo)) {
		return nil
	}
	roots := t.hubCA.CurrentConfig().RootCAs
	if roots == nil { // the system's CAs would make the pin worthless
		return errUnknownHub
	}
	intermediates := x509.NewCertPool()
	for _, c := range chain[1:] {
		intermediates.AddCert(c)
	}
	if _, err := chain[0].Verify(x509.VerifyOptions{DNSName: host, Roots: roots, Intermediates: intermediates, CurrentTime: t.clock.now()}); err != nil {
		return fmt.Errorf("the hub has neither the agent authority nor a certificate of --hub-ca: %w", err)
	}
	return nil
}
