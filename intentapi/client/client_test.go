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

// TestDeadlines checks how long each kind of request waits for a silent hub, and what its error says.
func TestDeadlines(t *testing.T) {
	apply := func(o WriteOptions) func(context.Context, *Client) error {
		return func(ctx context.Context, c *Client) error {
			_, err := c.Apply(ctx, nil, ApplyOptions{WriteOptions: o})
			return err
		}
	}
	graph := func(ctx context.Context, c *Client) error {
		_, err := c.Traffic(ctx, "", "", false)
		return err
	}
	status := func(ctx context.Context, c *Client) error { return c.Get(ctx, "/v2/status", nil, nil) }
	const (
		reached = "the hub at http://hub.example was reached, but did not respond within "
		stored  = "; the write may have been stored\n`meshwright history` lists the stored changes."
		advice  = "\nTo wait longer, set --timeout."
	)
	for name, test := range map[string]struct {
		scheme string
		send   func(context.Context, *Client) error
		after  time.Duration
		want   string
	}{
		"apply":        {"http", apply(WriteOptions{}), time.Hour, reached + "1h0m0s" + stored + advice},
		"dry run":      {"http", apply(WriteOptions{DryRun: true}), time.Hour, reached + "1h0m0s" + advice},
		"graph":        {"http", graph, time.Hour, reached + "1h0m0s" + advice},
		"status":       {"http", status, time.Second, reached + "1s" + advice},
		"no handshake": {"https", apply(WriteOptions{}), time.Second, "no response from https://hub.example: net/http: TLS handshake timeout"},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, err := New(Config{Server: test.scheme + "://hub.example", Timeout: time.Second, LongTimeout: time.Hour})
			if err != nil {
				t.Fatal(err)
			}
			near, far := net.Pipe()
			defer far.Close()
			transport := c.http.Transport.(*http.Transport)
			transport.Proxy = nil
			transport.DialContext = func(context.Context, string, string) (net.Conn, error) { return near, nil }

			start := time.Now() // fake time
			if err := test.send(t.Context(), c); err == nil || err.Error() != test.want || time.Since(start) != test.after {
				t.Errorf("%s: got %q after %s, want %q after %s", name, err, time.Since(start), test.want, test.after)
			}
		})
	}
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
