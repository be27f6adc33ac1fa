package server

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"time"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/state"
)

const errUntrustedCertificate access.CredentialError = "the client certificate has expired, or is not signed by a CA that this server trusts"

// tlsConfigForClient returns the TLS configuration for a handshake. The handshake requests a client
// certificate, and verifies only that the client has the matching key. The certificate itself is validated for
// each stream, for three reasons: the trusted CAs may have changed since the handshake, the client can be told
// why it was refused, and an agent can rejoin even though its old certificate has expired.
//
// An agent that names an agent CA in its ALPN protocols is served that CA's hub certificate instead of the
// listener's certificate.
func (s *Server) tlsConfigForClient(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	c := s.listenerConfig().Clone()
	c.ClientAuth = tls.RequestClientCert
	c.ClientCAs = nil
	if certificate := s.agentCA().HubCertificate(hello.SupportedProtos); certificate != nil {
		c.Certificates = []tls.Certificate{*certificate}
		c.MinVersion = tls.VersionTLS13
	}
	return c, nil
}

// authenticate identifies a client by its token or its certificate.
func (s *Server) authenticate(ctx context.Context, connection *tls.ConnectionState, authorization []string) (*access.Identity, error) {
	if !s.config.RequireCredentials && !s.config.Authenticator.AcceptsTokens() {
		authorization = nil // tokens can't be verified, so ignore them
	}
	if connection != nil && len(connection.PeerCertificates) > 0 && len(authorization) == 0 {
		agent, chains, err := s.verifyCertificate(connOf(ctx), connection.PeerCertificates)
		if agent != nil || err != nil {
			return agent, err
		}
		verified := *connection
		verified.VerifiedChains = chains
		connection = &verified
	}
	return s.config.Authenticator.Authenticate(ctx, connection, authorization)
}

// verifyCertificate returns the identity of an agent, or the verified chains of another client's certificate.
// It returns neither if the server trusts no CA at all, in which case the client is treated as having no
// certificate.
func (s *Server) verifyCertificate(conn *limitConn, certificates []*x509.Certificate) (*access.Identity, [][]*x509.Certificate, error) {
	authority := s.agentCA()
	others := s.listenerConfig().ClientCAs
	if authority == nil && others == nil {
		return nil, nil, nil
	}
	if authority != nil {
		agent, err := conn.identifyAgent(authority, certificates[0])
		if err == nil || err == access.ErrAgentExpired || others == nil {
			return agent, nil, err
		}
	}
	intermediates := x509.NewCertPool()
	for _, c := range certificates[1:] {
		intermediates.AddCert(c)
	}
	chains, err := certificates[0].Verify(x509.VerifyOptions{
		Roots:         others,
		Intermediates: intermediates,
		KeyUsages:     []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	})
	if err != nil {
		return nil, nil, errUntrustedCertificate
	}
	return nil, chains, nil
}

// verifiedAgent is the result of verifying a connection's certificate with an agent CA.
type verifiedAgent struct {
	authority *access.CA
	identity  *access.Identity
}

// identifyAgent verifies the certificate of the connection's client. An agent makes all its calls on one connection,
// so the result is reused until the certificate expires or the CA changes. It does not cover revocation, which is
// checked for each call.
func (c *limitConn) identifyAgent(authority *access.CA, certificate *x509.Certificate) (*access.Identity, error) {
	now := time.Now()
	if known := c.agent.Load(); known != nil && known.authority == authority && now.Before(known.identity.ExpiresAt) {
		return known.identity, nil
	}
	identity, err := authority.IdentifyAgent(certificate, now)
	if err == nil {
		c.agent.Store(&verifiedAgent{authority, identity})
	}
	return identity, err
}

func (s *Server) agentCA() *access.CA {
	if s.config.AgentCA == nil {
		return nil
	}
	return s.config.AgentCA()
}

// agentRecheckDelay is how long after a change to the agents the streams are rechecked. It is short enough to
// disconnect a revoked agent promptly, and long enough to batch many agents joining at once.
const agentRecheckDelay = 200 * time.Millisecond

// agentWatch detects changes in the store that affect which agents are authorized.
type agentWatch struct {
	store   Store
	changed <-chan struct{} // closed when the store changes
	state   *state.State    // the State that was last examined
}

func newAgentWatch(store Store) *agentWatch {
	w := &agentWatch{store: store}
	w.next()
	return w
}

// next reads the store again, and reports whether any change since the last call affects agents.
func (w *agentWatch) next() bool {
	last := w.state
	w.changed = w.store.Changed() // before State, so that no change is missed
	w.state = w.store.State()
	return last != nil && !last.HasSameAgents(w.state)
}
