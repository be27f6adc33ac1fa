package client

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"net/url"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// TestTimeoutIsTheOnlyLimit checks that a TLS handshake over a slow link may take as long as the configured
// timeout, rather than net/http's default of ten seconds.
func TestTimeoutIsTheOnlyLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, err := New(Config{Server: "https://hub.example", Timeout: time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		near, far := net.Pipe()
		defer far.Close()
		transport := c.http.Transport.(*http.Transport)
		transport.Proxy = nil
		transport.DialContext = func(context.Context, string, string) (net.Conn, error) { return near, nil }
		start := time.Now() // fake time in the synctest bubble
		if _, err := c.Do(t.Context(), Request{Method: http.MethodGet, Path: "/readyz"}); err == nil || time.Since(start) != time.Minute {
			t.Errorf("the request ended after %s with %v, want a timeout after a minute", time.Since(start), err)
		}
	})
}

func TestConnectionHints(t *testing.T) {
	c := &Client{base: &url.URL{Host: "hub.example"}}
	for want, err := range map[string]error{
		"--change-address":        &tls.CertificateVerificationError{Err: x509.HostnameError{}},
		"meshwright admin renew":  &tls.CertificateVerificationError{Err: x509.CertificateInvalidError{Reason: x509.Expired}},
		"--ca-file":               &tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}},
		"your client certificate": &net.OpError{Op: "remote error"},
		"this address is right":   &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED},
	} {
		if got := c.hint(err); !strings.Contains(got, want) {
			t.Errorf("got the hint %q, want one with %q", got, want)
		}
	}
}
