package facts

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/meshwright/meshwright/api/intent"
)

// probeTimeout limits the connection attempt, and then the handshake.
const probeTimeout = 5 * time.Second

// A handshake asks an east-west gateway for the certificate of a sidecar behind it. It needs no credential,
// because it ends when the sidecar asks for one. See docs/design/evidence.md.
type handshake struct {
	address     string
	port        intent.PortRef // zero to only connect. Must be an HTTP port: for other ports, the sidecar connects to the app.
	trustDomain string
	roots       *x509.CertPool
}

var errNoCredential = errors.New("the probe has no certificate")

// run returns the result, and the cause if the result is a failure.
func (h handshake) run(ctx context.Context, timeout time.Duration) (intent.ProbeResult, error) {
	conn, err := (&net.Dialer{Timeout: timeout}).DialContext(ctx, "tcp", h.address)
	if err != nil {
		return intent.ProbeNoConnection, err
	}
	defer conn.Close()
	if h.port.Port == 0 {
		return intent.ProbeConnected, nil
	}

	var chain []*x509.Certificate
	client := tls.Client(conn, &tls.Config{
		ServerName: fmt.Sprintf("outbound_.%d_.%s_.%s.%s.svc.cluster.local",
			h.port.Port, intent.OtherClusters, h.port.Service, h.port.Namespace),
		NextProtos: []string{"istio-http/1.1"}, // with "istio", a sidecar that detects protocols connects to the app
		MinVersion: tls.VersionTLS13,           // in earlier versions, the server proves its key only at the end
		// The default key shares fill a packet, so the probe also finds links that drop large packets.
		InsecureSkipVerify: true, //nolint:gosec // the certificate has no DNS name, and verify checks it
		VerifyConnection:   func(s tls.ConnectionState) error { chain = s.PeerCertificates; return nil },
		// The server has now proved that it holds the key. Closing the socket suppresses the alert, which the
		// sidecar would report as a failed call.
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			_ = conn.Close()
			return nil, errNoCredential
		},
	})
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	switch err := client.HandshakeContext(ctx); {
	case errors.Is(err, errNoCredential):
		return h.verify(chain)
	case err == nil:
		return intent.ProbeWrongIdentity, errors.New("the server did not ask for a certificate, so it is not a sidecar")
	case ctx.Err() != nil:
		return intent.ProbeNoAnswer, fmt.Errorf("no answer within %s", timeout)
	default:
		return intent.ProbeReset, err
	}
}

// verify checks the certificate as a caller's sidecar does. A root at the end of the chain is not trusted.
func (h handshake) verify(chain []*x509.Certificate) (intent.ProbeResult, error) {
	leaf := chain[0]
	intermediates := x509.NewCertPool()
	for _, c := range chain[1:] {
		intermediates.AddCert(c)
	}
	if _, err := leaf.Verify(x509.VerifyOptions{Roots: h.roots, Intermediates: intermediates}); err != nil {
		return intent.ProbeUntrusted, err
	}

	want := "spiffe://" + h.trustDomain + "/ns/" + h.port.Namespace + "/"
	if len(leaf.URIs) != 1 || !strings.HasPrefix(leaf.URIs[0].String(), want) {
		return intent.ProbeWrongIdentity, fmt.Errorf("the certificate is for %s instead of %s", leaf.URIs, want+"*")
	}
	return intent.ProbeVerified, nil
}
