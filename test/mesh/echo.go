package mesh

import (
	"encoding/json"
	"io"
	"log"
	"net"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"
)

// Echo is a request as an echo server has received it, and the body of its response.
type Echo struct {
	Server string // the pod's Name, or the address of a host outside the mesh
	Port   int
	From   string // the peer's IP address
	Proto  string
	Method string
	Host   string
	Path   string // as it was sent, without decoding
	Header http.Header
}

// EchoServer answers HTTP/1.1 and HTTP/2 with an [Echo]. The query ?status=500 sets the status, and
// ?sleep=2s delays reading the body and responding.
type EchoServer struct {
	name string

	mu       sync.Mutex // guards requests
	requests []Echo
}

// Serve serves on l, which may be a TLS listener, until the test ends.
func (s *EchoServer) Serve(t testing.TB, l net.Listener) {
	server := &http.Server{Handler: http.HandlerFunc(s.answer), Protocols: new(http.Protocols)}
	server.ErrorLog = log.New(io.Discard, "", 0) // Tests provoke failed handshakes.
	server.Protocols.SetHTTP1(true)
	server.Protocols.SetHTTP2(true)
	server.Protocols.SetUnencryptedHTTP2(true)
	go func() { _ = server.Serve(l) }() // Serve returns after Close.
	t.Cleanup(func() { server.Close() })
}

func (s *EchoServer) answer(w http.ResponseWriter, r *http.Request) {
	from, _, _ := net.SplitHostPort(r.RemoteAddr)
	port := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr).Port
	echo := Echo{s.name, port, from, r.Proto, r.Method, r.Host, r.URL.EscapedPath(), r.Header}
	s.mu.Lock()
	s.requests = append(s.requests, echo)
	s.mu.Unlock()
	if delay, err := time.ParseDuration(r.FormValue("sleep")); err == nil {
		select {
		case <-time.After(delay):
		case <-r.Context().Done():
		}
	}
	if _, err := io.Copy(io.Discard, r.Body); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if status, err := strconv.Atoi(r.FormValue("status")); err == nil {
		w.WriteHeader(status)
	}
	_ = json.NewEncoder(w).Encode(echo) // Encode fails only if the caller has disconnected.
}

// Received returns the requests received so far for path.
func (s *EchoServer) Received(path string) []Echo {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.requests), func(e Echo) bool { return e.Path != path })
}
