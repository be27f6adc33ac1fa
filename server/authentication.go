package server

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"time"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/state"
)

const errUntrustedCertificate access.CredentialError = "the client certificate has expired, or is of no authority that this server trusts"

// tlsConfigForClient returns the configuration for a handshake. TLS asks for a client
// certificate, and checks that the client has its key. Whether the certificate is good is
// decided for each stream: the authorities may have changed since the handshake, the client
// hears the reason, and an agent can join again although its old certificate has expired.
//
// An agent that names an agent authority gets the certificate of that, instead of the listener's.
func (s *Server) tlsConfigForClient(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	c := s.certificateFiles.CurrentConfig().Clone()
	c.ClientAuth, c.ClientCAs = tls.RequestClientCert, nil
	if certificate := s.agentCA().HubCertificate(hello.SupportedProtos); certificate != nil {
		c.Certificates, c.MinVersion = []tls.Certificate{*certificate}, tls.VersionTLS13
	}
	return c, nil
}

// authenticate identifies a client by its token or its certificate.
func (s *Server) authenticate(ctx context.Context, connection *tls.ConnectionState, authorization []string) (*access.Identity, error) {
	if !s.config.RequireCredentials && !s.config.Authenticator.AcceptsTokens() {
		authorization = nil // nobody could check a token
	}
	if connection != nil && len(connection.PeerCertificates) > 0 && len(authorization) == 0 {
		agent, chains, err := s.verifyCertificate(connection.PeerCertificates)
		if agent != nil || err != nil {
			return agent, err
		}
		verified := *connection
		verified.VerifiedChains = chains
		connection = &verified
	}
	return s.config.Authenticator.Authenticate(ctx, connection, authorization)
}

// verifyCertificate returns the identity of an agent, or the verified chains of another
// client's certificate. It returns neither if the server trusts no authority at all: the
// client is then like one without a certificate.
func (s *Server) verifyCertificate(certificates []*x509.Certificate) (*access.Identity, [][]*x509.Certificate, error) {
	authority, others := s.agentCA(), s.certificateFiles.CurrentConfig().ClientCAs
	if authority == nil && others == nil {
		return nil, nil, nil
	}
	if authority != nil {
		agent, err := authority.IdentifyAgent(certificates[0], time.Now())
		if err == nil || err == access.ErrAgentExpired || others == nil {
			return agent, nil, err
		}
	}
	intermediates := x509.NewCertPool()
	for _, c := range certificates[1:] {
		intermediates.AddCert(c)
	}
	chains, err := certificates[0].Verify(x509.VerifyOptions{Roots: others, Intermediates: intermediates, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})
	if err != nil {
		return nil, nil, errUntrustedCertificate
	}
	return nil, chains, nil
}

func (s *Server) agentCA() *access.CA {
	if s.config.AgentCA == nil {
		return nil
	}
	return s.config.AgentCA()
}

// agentRecheckDelay is the time after which streams are checked again when agents have
// changed. It is short, because a revoked agent must go, and long enough for many agents to
// join at the same time.
const agentRecheckDelay = 200 * time.Millisecond

// agentWatch notices when something has changed that decides about agents.
type agentWatch struct {
	store   Store
	changed <-chan struct{} // closed when the store changes
	state   *state.State    // that was looked at last
}

func newAgentWatch(store Store) *agentWatch {
	w := &agentWatch{store: store}
	w.next()
	return w
}

// next looks at the store again. It reports whether agents are concerned by the changes
// since the last time.
func (w *agentWatch) next() bool {
	last := w.state
	w.changed = w.store.Changed() // before State, so that no change is missed
	w.state = w.store.State()
	return last != nil && !last.HasSameAgents(w.state)
}
