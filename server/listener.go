package server

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc/peer"

	"github.com/meshwright/meshwright/internal/access"
)

// Listen binds the addresses and loads the certificate. Run calls it if nobody
// has. A caller that does not call Run afterwards must call Close.
func (s *Server) Listen() (err error) {
	defer func() {
		if err != nil {
			s.Close()
		}
	}()
	if s.config.servesTLS() {
		c := s.config
		// Client certificates are optional here because a token is enough.
		// resolveCluster refuses clients that have neither.
		files, err := access.NewCertificateReloader(access.CertificateConfig{
			Listener: "xds", CertFile: c.CertFile, KeyFile: c.KeyFile, ClientCAFile: c.ClientCAFile,
			ClientAuth: tls.VerifyClientCertIfGiven, Logger: c.Logger, Registerer: c.Registerer,
		})
		if err != nil {
			return err
		}
		s.certificateFiles, s.tlsConfig = files, files.ServerConfig()
		if c.Authenticator != nil {
			s.tlsConfig.GetConfigForClient = s.tlsConfigForClient
		}
		if s.tlsListener, err = s.listen(c.TLSAddr); err != nil {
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

func (s *Server) listen(addr string) (net.Listener, error) {
	lis, err := s.config.Network.OrTCP().Listen(addr)
	if err != nil {
		return nil, err
	}
	refused := s.metrics.refused.WithLabelValues("connections")
	return &limitListener{Listener: lis, max: int64(s.config.MaxConnections), onRefuse: refused.Inc}, nil
}

// Addr is the first plaintext address that is bound, or nil.
func (s *Server) Addr() net.Addr {
	if len(s.plaintextListeners) == 0 {
		return nil
	}
	return s.plaintextListeners[0].Addr()
}

// TLSAddr is the TLS address that is bound, or nil.
func (s *Server) TLSAddr() net.Addr {
	if s.tlsListener == nil {
		return nil
	}
	return s.tlsListener.Addr()
}

// limitListener closes each connection above a limit at once, so that the client
// tries another node. (netutil.LimitListener would let it wait.)
type limitListener struct {
	net.Listener
	max      int64
	open     atomic.Int64
	onRefuse func()
}

// Accept returns the next connection that is within the limit.
func (l *limitListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if l.open.Add(1) <= l.max {
			return &limitConn{Conn: conn, release: sync.OnceFunc(func() { l.open.Add(-1) })}, nil
		}
		l.open.Add(-1)
		l.onRefuse()
		_ = conn.Close() // nothing was sent on it yet
	}
}

// limitConn is a connection that counts toward the limit until it is closed.
type limitConn struct {
	net.Conn
	release func()
}

// Close closes the connection. It may be called more than once.
func (c *limitConn) Close() error {
	c.release()
	return c.Conn.Close()
}

// LocalAddr returns an address that leads back to the connection: see [closeConnection].
func (c *limitConn) LocalAddr() net.Addr { return connAddr{c.Conn.LocalAddr(), c} }

// connAddr is the local address of a connection, together with the connection.
type connAddr struct {
	net.Addr
	conn net.Conn
}

// closeConnection closes the connection that carries the stream of a context. gRPC has no
// call for that, and shows a handler only the connection's addresses.
func closeConnection(ctx context.Context) {
	if p, ok := peer.FromContext(ctx); ok {
		if addr, ok := p.LocalAddr.(connAddr); ok {
			_ = addr.conn.Close() // the client may have closed it already
		}
	}
}
