package client

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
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
			unreachable, ok := errors.AsType[*UnreachableError](test.send(t.Context(), c))
			if !ok {
				t.Fatalf("%s: got no UnreachableError", name)
			}
			got := strings.Join(append([]string{unreachable.Error()}, unreachable.Hints...), "\n")
			if got != test.want || time.Since(start) != test.after {
				t.Errorf("%s: got %q after %s, want %q after %s", name, got, time.Since(start), test.want, test.after)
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

// TestClientLeavesFrozenNode freezes a node during a long poll. A load balancer sends new connections to another node.
func TestClientLeavesFrozenNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		wires := memorynetwork.New(1, time.Millisecond)
		defer wires.Wait()
		hosts := []string{"installer", "frozen:443", "healthy:443"}
		balancerTarget := "frozen:443"
		roots := x509.NewCertPool()
		for _, name := range hosts[1:] {
			listener, err := wires.Of(name).Listen(name)
			if err != nil {
				t.Fatal(err)
			}
			node := &httptest.Server{Listener: listener, EnableHTTP2: true, Config: &http.Server{
				Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(name)) }),
			}}
			node.StartTLS()
			defer node.Close()
			defer wires.HangUp(name)
			roots.AddCert(node.Certificate())
		}
		c, err := New(Config{Server: "https://example.com"})
		if err != nil {
			t.Fatal(err)
		}
		transport := c.http.Transport.(*http.Transport)
		transport.Proxy = nil
		transport.TLSClientConfig.RootCAs = roots
		transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
			return wires.Of("installer").Dial(ctx, balancerTarget)
		}
		poll := func() (string, error) {
			body, err := c.Do(t.Context(), Request{Method: http.MethodGet, Path: "/", isLongPoll: true})
			return string(body), err
		}
		if got, err := poll(); got != "frozen:443" {
			t.Fatalf("the first poll got %q, %v", got, err)
		}

		wires.Cut(hosts, func(from, to string) bool { return from == "frozen:443" || to == "frozen:443" })
		balancerTarget = "healthy:443"
		start := time.Now() // fake time
		got, err := poll()
		if err != nil {
			got, err = poll()
		}
		if got != "healthy:443" || time.Since(start) > time.Minute+time.Second {
			t.Errorf("got %q, %v after %s, want the healthy node's answer after a minute", got, err, time.Since(start))
		}
	})
}
