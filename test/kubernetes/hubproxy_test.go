package kubernetes

import (
	"crypto/tls"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/process"
)

// A hubProxy terminates TLS in front of a hub's REST API. It records the tokens that it receives, and lets a test
// intercept applies.
type hubProxy struct {
	addr   string
	ca     *accesstest.CA
	hub    http.Handler
	server *http.Server

	mu      sync.Mutex // guards the fields below
	tokens  map[string]bool
	onApply http.HandlerFunc // if nil, applies are forwarded
}

func startHubProxy(t *testing.T, hubURL string) *hubProxy {
	t.Helper()
	target, err := url.Parse(hubURL)
	if err != nil {
		t.Fatal(err)
	}
	hub := httputil.NewSingleHostReverseProxy(target)
	hub.ErrorLog = log.New(io.Discard, "", 0)
	p := &hubProxy{addr: process.FreeAddr(t), ca: accesstest.NewCA(t), hub: hub, tokens: map[string]bool{}}
	p.start(t)
	t.Cleanup(p.stop)
	return p
}

func (p *hubProxy) url() string { return "https://" + p.addr }

func (p *hubProxy) start(t *testing.T) {
	t.Helper()
	listener, err := net.Listen("tcp", p.addr)
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: p, TLSConfig: &tls.Config{Certificates: []tls.Certificate{p.ca.ServerCertificate()}}}
	p.server = server
	go func() { _ = server.ServeTLS(listener, "", "") }() // it returns an error when it is stopped
}

func (p *hubProxy) stop() { _ = p.server.Close() } // the listener may already be closed

func (p *hubProxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	p.tokens[strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")] = true
	onApply := p.onApply
	p.mu.Unlock()

	if onApply != nil && r.URL.Path == "/v2/apply" {
		onApply(w, r)
		return
	}
	p.hub.ServeHTTP(w, r)
}

// receivedTokens returns the tokens of all requests so far.
func (p *hubProxy) receivedTokens() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Collect(maps.Keys(p.tokens))
}

// intercept makes handler answer all applies. A nil handler restores forwarding.
func (p *hubProxy) intercept(handler http.HandlerFunc) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.onApply = handler
}

// holdApply never answers the next apply. If forward is set, the hub still receives that apply. The result reports
// whether the apply is being held.
func (p *hubProxy) holdApply(forward bool) (isHeld func() bool) {
	held := make(chan struct{}, 1)
	p.intercept(func(_ http.ResponseWriter, r *http.Request) {
		p.intercept(nil)
		if forward {
			p.hub.ServeHTTP(httptest.NewRecorder(), r)
		}
		held <- struct{}{}
		<-r.Context().Done()
	})
	return func() bool { return len(held) > 0 }
}
