package facts

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"net/url"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// listen passes one connection to serve, and returns the address.
func listen(t *testing.T, serve func(net.Conn)) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		if conn, err := listener.Accept(); err == nil {
			defer conn.Close()
			serve(conn)
		}
	}()
	return listener.Addr().String()
}

// TestHandshake runs a handshake against Go's TLS server. TestProbes in test/traffic uses real proxies.
func TestHandshake(t *testing.T) {
	fleet, other := accesstest.NewCA(t), accesstest.NewCA(t)
	type request struct{ Name, Protocol, End string }
	requests := make(chan request, 10)
	sidecar := func(ca *accesstest.CA, domain string, auth tls.ClientAuthType) func(net.Conn) {
		certificate := ca.WorkloadCertificate(&url.URL{Scheme: "spiffe", Host: domain, Path: "/ns/shop/sa/catalog"})
		return func(conn net.Conn) {
			var r request
			err := tls.Server(conn, &tls.Config{ClientAuth: auth, GetCertificate: func(h *tls.ClientHelloInfo) (*tls.Certificate, error) {
				r.Name, r.Protocol = h.ServerName, h.SupportedProtos[0]
				return &certificate, nil
			}}).Handshake()
			if err != nil {
				r.End = err.Error()
			}
			requests <- r
		}
	}
	try := func(address string, port intent.PortRef, timeout time.Duration) intent.ProbeResult {
		result, err := handshake{address, port, "a.example", fleet.Pool}.run(t.Context(), timeout)
		if result.IsSuccess() != (err == nil) {
			t.Errorf("the result %s has the error %v", result, err)
		}
		return result
	}
	port := intent.PortRef{Namespace: "shop", Service: "catalog", Port: 8080}

	got := []intent.ProbeResult{try(listen(t, sidecar(fleet, "a.example", tls.RequireAnyClientCert)), port, wait.Limit)}
	// An alert would make a sidecar report a failed call.
	if diff := cmp.Diff(request{"outbound_.8080_.remote_.catalog.shop.svc.cluster.local", "istio-http/1.1", "EOF"}, <-requests); diff != "" {
		t.Errorf("the request (-want +got):\n%s", diff)
	}
	got = append(got,
		try(listen(t, sidecar(other, "a.example", tls.RequireAnyClientCert)), port, wait.Limit),
		try(listen(t, sidecar(fleet, "b.example", tls.RequireAnyClientCert)), port, wait.Limit),
		try(listen(t, sidecar(fleet, "a.example", tls.NoClientCert)), port, wait.Limit),
		try(listen(t, func(net.Conn) {}), port, wait.Limit),
		try(listen(t, func(conn net.Conn) { io.Copy(io.Discard, conn) }), port, time.Second),
		try(listen(t, func(net.Conn) {}), intent.PortRef{}, wait.Limit),
		try("127.0.0.1:1", port, wait.Limit),
	)
	want := []intent.ProbeResult{"Verified", "Untrusted", "WrongIdentity", "WrongIdentity", "Reset", "NoAnswer", "Connected", "NoConnection"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the results (-want +got):\n%s", diff)
	}
}

func noRoots() *x509.CertPool { return nil }
