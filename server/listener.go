package server

import (
	"container/list"
	"context"
	"crypto/tls"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/peer"

	"github.com/meshwright/meshwright/internal/access"
)

// Listen binds the addresses and loads the certificate. Run calls Listen if it has not been called yet. A
// caller that does not call Run afterward must call Close.
func (s *Server) Listen() (err error) {
	defer func() {
		if err != nil {
			s.Close()
		}
	}()
	if s.config.servesTLS() {
		if err := s.configureTLS(); err != nil {
			return err
		}
		if s.tlsListener, err = s.listen(s.config.TLSAddr); err != nil {
			return fmt.Errorf("listen for xDS over TLS: %w", err)
		}
	}
	for _, addr := range s.config.XDSAddrs {
		lis, err := s.listen(addr)
		if err != nil {
			return fmt.Errorf("listen for xDS: %w", err)
		}
		s.plaintextListeners = append(s.plaintextListeners, lis)
	}
	return nil
}

func (s *Server) configureTLS() error {
	c := s.config
	s.tlsConfig = &tls.Config{MinVersion: tls.VersionTLS12, GetConfigForClient: s.tlsConfigForClient}
	if c.CertFile == "" {
		// An agent that asks for an unknown CA must still complete the handshake, so that it can say what is wrong.
		untrusted, err := access.NewUntrustedConfig(time.Now())
		s.listenerConfig = func() *tls.Config { return untrusted }
		return err
	}

	// Client certificates are optional here because a token is enough. resolveCluster refuses clients that have neither.
	files, err := access.NewCertificateReloader(access.CertificateConfig{
		Listener: "xds", CertFile: c.CertFile, KeyFile: c.KeyFile, ClientCAFile: c.ClientCAFile,
		ClientAuth: tls.VerifyClientCertIfGiven, Logger: c.Logger, Registerer: c.Registerer, Expiry: c.Expiry,
	})
	if err != nil {
		return err
	}
	s.listenerConfig = files.CurrentConfig
	if c.Authenticator == nil {
		s.tlsConfig = files.ServerConfig()
	}
	return nil
}

// Close closes the listeners of a Server that is not going to Run. Run closes
// them itself.
func (s *Server) Close() {
	if s.tlsListener != nil {
		_ = s.tlsListener.Close() // no connection can be lost yet
	}
	for _, lis := range s.plaintextListeners {
		_ = lis.Close()
	}
}

func (s *Server) listen(addr string) (*limitListener, error) {
	lis, err := newSocket(s.config.Network.OrTCP().Listen, addr)
	if err != nil {
		return nil, err
	}
	refused := s.metrics.refused.WithLabelValues("connections")
	return &limitListener{socket: lis, max: s.config.MaxConnections, onRefuse: refused.Inc, istiods: map[*limitConn]struct{}{}}, nil
}

// Addr returns the first bound plaintext address, or nil.
func (s *Server) Addr() net.Addr {
	if len(s.plaintextListeners) == 0 {
		return nil
	}
	return s.plaintextListeners[0].Addr()
}

// TLSAddr returns the bound TLS address, or nil.
func (s *Server) TLSAddr() net.Addr {
	if s.tlsListener == nil {
		return nil
	}
	return s.tlsListener.Addr()
}

// limitListener limits the number of open connections. At the limit, a new connection replaces the connection
// that has gone longest without an admitted stream, because anyone can open such idle connections. If there is
// no idle connection, the new connection is closed immediately, so that its client tries another node.
// (netutil.LimitListener would make the client wait.)
type limitListener struct {
	*socket
	max      int
	onRefuse func()

	mu      sync.Mutex // guards the rest, and the state of each limitConn
	open    int
	idle    list.List               // the *limitConn values that have no admitted stream, oldest first
	istiods map[*limitConn]struct{} // the open connections on which a client other than an agent has opened a stream
}

// Accept returns the next connection that is within the limit.
func (l *limitListener) Accept() (net.Conn, error) {
	for {
		accepted, err := l.socket.Accept()
		if err != nil {
			return nil, err
		}
		conn := &limitConn{Conn: accepted, listener: l}
		extraneous := l.add(conn)
		if extraneous != nil {
			l.onRefuse()
			extraneous.abort()
		}
		if extraneous != conn {
			return conn, nil
		}
	}
}

// add counts the new connection c. It returns the connection that must be closed to stay within the limit, or
// nil.
func (l *limitListener) add(c *limitConn) (extraneous *limitConn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	c.idle = l.idle.PushBack(c)
	l.open++
	if l.open <= l.max {
		return nil
	}
	return l.idle.Front().Value.(*limitConn)
}

// idleConns returns the connections that have no admitted stream.
func (l *limitListener) idleConns() (conns []*limitConn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for e := l.idle.Front(); e != nil; e = e.Next() {
		conns = append(conns, e.Value.(*limitConn))
	}
	return conns
}

// istiodConns returns the connections of clients other than agents, whether or not their streams were admitted.
func (l *limitListener) istiodConns() []*limitConn {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Collect(maps.Keys(l.istiods))
}

// limitConn is a connection that counts toward the limit until it is closed.
type limitConn struct {
	net.Conn
	listener *limitListener
	agent    atomic.Pointer[verifiedAgent] // nil unless the client has an agent's certificate

	streams  int           // the number of admitted streams
	idle     *list.Element // the connection's most recent element in listener.idle
	isClosed bool
}

// countStreams adds to the number of admitted streams.
func (c *limitConn) countStreams(delta int) {
	c.listener.mu.Lock()
	defer c.listener.mu.Unlock()
	c.listener.idle.Remove(c.idle) // does nothing if it is not in the list
	c.streams += delta
	if c.streams == 0 && !c.isClosed {
		c.idle = c.listener.idle.PushBack(c)
	}
}

// markIstiod adds the connection to [limitListener.istiodConns].
func (c *limitConn) markIstiod() {
	c.listener.mu.Lock()
	defer c.listener.mu.Unlock()
	if !c.isClosed {
		c.listener.istiods[c] = struct{}{}
	}
}

// Close closes the connection. It may be called more than once.
func (c *limitConn) Close() error {
	c.listener.mu.Lock()
	if !c.isClosed {
		c.isClosed = true
		c.listener.open--
		c.listener.idle.Remove(c.idle)
		delete(c.listener.istiods, c)
	}
	c.listener.mu.Unlock()
	return c.Conn.Close()
}

// abort closes the connection and all of its streams. gRPC has no API for this.
func (c *limitConn) abort() {
	_ = c.Close() // the client may have closed it already
}

// LocalAddr returns an address that also carries the connection itself: see [connOf].
func (c *limitConn) LocalAddr() net.Addr { return connAddr{c.Conn.LocalAddr(), c} }

// connAddr is the local address of a connection, together with the connection.
type connAddr struct {
	net.Addr
	conn *limitConn
}

// connOf returns the connection that carries the stream in ctx. gRPC exposes only the connection's addresses to
// a handler.
func connOf(ctx context.Context) *limitConn {
	p, _ := peer.FromContext(ctx) // every stream has a peer
	return p.LocalAddr.(connAddr).conn
}
