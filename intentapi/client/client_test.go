package client

import (
	"context"
	"net"
	"net/http"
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
