package server

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/meshca/meshcatest"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
)

// agentCA is the CA that issues agent certificates in a test's store.
type agentCA struct {
	*access.CA
	t *testing.T
}

func newAgentCA(t *testing.T) agentCA {
	return agentCA{accesstest.NewAgentCA(t, time.Now()), t}
}

// certificate returns the certificate of an agent, with its key.
func (a agentCA) certificate(cluster string, issuedAt time.Time) tls.Certificate {
	a.t.Helper()
	key := accesstest.NewKey(a.t)
	certificate, err := a.IssueClusterCertificate(cluster, key.Public(), issuedAt)
	if err != nil {
		a.t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{certificate.Raw}, PrivateKey: key}
}

// op returns the operation that stores the CA.
func (a agentCA) op() intent.Op {
	a.t.Helper()
	return fleettest.PutOp(a.t, intent.AgentCAPath, accesstest.SpecOf(a.t, a.CA))
}

// trustAgents configures a server to use the agent CA in its store.
func trustAgents(c *Config) {
	store, authorities := c.Store, &access.CACache{}
	c.AgentCA = func() *access.CA {
		authority, _ := authorities.CA(store.State()) // the stored CA is valid
		return authority
	}
}

// TestAgentCertificates presents certificates to a server that does not require credentials. The agent CA is
// created, and later replaced, while the server runs.
func TestAgentCertificates(t *testing.T) {
	g := startSecureServer(t, trustAgents, func(c *Config) {
		c.ClientCAFile, c.RequireCredentials = "", false
		var err error
		if c.Authenticator, err = access.New(access.Config{Logger: c.Logger, Now: time.Now}); err != nil {
			t.Fatal(err)
		}
	})
	agents, now := newAgentCA(t), time.Now()
	agent, foreign := agents.certificate("edge/a", now), accesstest.NewCA(t).ClusterCertificate("edge/a")
	check := func(what, want string, pairs ...tls.Certificate) {
		t.Helper()
		diff(t, what, [2]string{want, want}, firstRoutes(t.Context(), t, g.over("b.example", pairs...)))
	}
	unauthenticated := codes.Unauthenticated.String()
	check("without an authority, the dialed name counts", "shop/rb", agent)
	g.store.apply(t, agents.op())
	check("the certificate of an agent", "shop/ra", agent)
	check("no certificate", "shop/rb")
	ctx := metadata.AppendToOutgoingContext(t.Context(), "authorization", "Bearer x")
	diff(t, "a token that nobody can check", [2]string{"shop/rb", "shop/rb"}, firstRoutes(ctx, t, g.over("b.example")))
	check("the certificate of another authority", unauthenticated, foreign)
	check("an expired certificate", unauthenticated, agents.certificate("edge/a", now.Add(-366*24*time.Hour)))
	meshCA := meshcatest.NewClusterCA(t, meshcatest.NewIssuingCA(t, now), "meshwright", now)
	check("a certificate from a mesh CA", unauthenticated, meshcatest.Issue(t, meshCA, "URI:"+access.AgentName(clusterPath("a"))))
	check("a certificate for an unknown cluster", unauthenticated, agents.certificate("edge/new", now))
	g.store.apply(t, newAgentCA(t).op())
	check("the certificate of the old authority", unauthenticated, agent)
}

// TestConnectionRemembersAgent checks when a connection's certificate is verified again.
func TestConnectionRemembersAgent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		agents, conn := newAgentCA(t), &limitConn{}
		certificate, err := agents.IssueClusterCertificate("edge/a", accesstest.NewKey(t).Public(), time.Now())
		if err != nil {
			t.Fatal(err)
		}
		first, err := conn.identifyAgent(agents.CA, certificate)
		if again, _ := conn.identifyAgent(agents.CA, certificate); err != nil || again != first {
			t.Errorf("the certificate was verified twice, or refused: %v", err)
		}
		if _, err := conn.identifyAgent(newAgentCA(t).CA, certificate); err == nil {
			t.Error("another CA accepts the certificate")
		}
		time.Sleep(time.Until(certificate.NotAfter.Add(time.Second))) // on the fake clock
		if _, err := conn.identifyAgent(agents.CA, certificate); err != access.ErrAgentExpired {
			t.Errorf("an expired certificate: got %v, want %v", err, access.ErrAgentExpired)
		}
	})
}

// TestStreamEndsWithRevocation checks that revoked agents' streams are closed without waiting for the next
// periodic check, and that other agents' streams stay open.
func TestStreamEndsWithRevocation(t *testing.T) {
	g := startSecureServer(t, trustAgents, func(c *Config) { c.RecheckInterval = time.Hour })
	agents, now := newAgentCA(t), time.Now().Truncate(time.Second)
	g.store.apply(t, agents.op())
	open := func(pair tls.Certificate, want string) *xdstest.Istiod {
		t.Helper()
		c := xdstest.NewIstiod(t.Context(), t, g.over("a.example", pair)(t))
		c.Ask(virtualServices)
		diff(t, "before", []string{want}, xdstest.Names(t, c.Next()))
		return c
	}
	agent, other := open(agents.certificate("edge/a", now), "shop/ra"), open(agents.certificate("edge/b", now), "shop/rb")
	operators := open(g.authority.ClusterCertificate("edge/a"), "shop/ra")
	g.store.apply(t, intent.PutOp(intent.AgentPath(clusterPath("a")), &intent.AgentSpec{CertificatesValidFrom: now.Add(time.Second)}))
	for what, c := range map[string]*xdstest.Istiod{"the agent": agent, "a cluster with a certificate of another authority": operators} {
		if got := c.End(); got != codes.Unauthenticated {
			t.Errorf("the stream of %s ended with %v, want Unauthenticated", what, got)
		}
	}
	g.store.apply(t, route(t, "rb", "two", "b"))
	diff(t, "the other cluster's agent", []string{"shop/rb"}, xdstest.Names(t, other.Next()))
}

// secureServer is a test server that requires credentials. Cluster a has the route ra, and cluster b has the
// route rb.
type secureServer struct {
	*testServer
	authority *accesstest.CA
	issuer    *accesstest.Issuer
}

func startSecureServer(t *testing.T, change ...func(*Config)) secureServer {
	t.Helper()
	g := secureServer{authority: accesstest.NewCA(t), issuer: accesstest.NewIssuer(t)}
	m := newStore(t)
	m.apply(t, route(t, "ra", "one", "a"), route(t, "rb", "one", "b"))
	g.testServer = startServer(t, m, append([]func(*Config){func(c *Config) {
		verifier, err := access.New(access.Config{Issuers: []string{g.issuer.URL}, Audiences: []string{accesstest.Audience}, Logger: slog.New(slog.DiscardHandler), Now: time.Now})
		if err != nil {
			t.Fatal(err)
		}
		c.TLSAddr, c.ClientCAFile = "127.0.0.1:0", g.authority.CAFile
		c.CertFile, c.KeyFile = g.authority.ServerFiles("a.example", "b.example")
		c.Authenticator, c.RequireCredentials = verifier, true
		c.AdmissionTimeout = time.Millisecond
	}}, change...)...)
	return g
}

// grantClusterRole grants user the cluster role for the given clusters.
func (h secureServer) grantClusterRole(t *testing.T, user string, clusters ...string) {
	t.Helper()
	for _, cluster := range clusters {
		h.store.apply(t, fleettest.PutOp(t, intent.Path("/v2/role-bindings/"+user+"-"+cluster), &v1.RoleBindingSpec{
			Role: v1.ClusterRole, Cluster: "edge/" + cluster, Subjects: []v1.Subject{{User: h.issuer.URL + "#" + user}},
		}))
	}
}

// over returns a dialer that connects over TLS with the given :authority and client certificates.
func (h secureServer) over(authority string, pairs ...tls.Certificate) dialer {
	return func(t *testing.T) discovery.AggregatedDiscoveryServiceClient {
		config := &tls.Config{RootCAs: h.authority.Pool, Certificates: pairs}
		return xdstest.Dial(t, h.server.TLSAddr().String(), grpc.WithTransportCredentials(credentials.NewTLS(config)), grpc.WithAuthority(authority))
	}
}

type dialer func(*testing.T) discovery.AggregatedDiscoveryServiceClient

// firstRoutes returns, for each protocol, the name of the first route that a client
// receives, or the status that ends its stream.
func firstRoutes(ctx context.Context, t *testing.T, dial dialer) [2]string {
	t.Helper()
	client, node := dial(t), &core.Node{Id: "agent"}
	whole := func() (string, error) {
		stream, err := client.StreamAggregatedResources(ctx)
		if err != nil {
			return "", err
		}
		_ = stream.Send(&discovery.DiscoveryRequest{TypeUrl: virtualServices, Node: node}) // Recv returns the error
		r, err := stream.Recv()
		if err != nil {
			return "", err
		}
		return xdstest.Names(t, r)[0], nil
	}
	changes := func() (string, error) {
		stream, err := client.DeltaAggregatedResources(ctx)
		if err != nil {
			return "", err
		}
		_ = stream.Send(&discovery.DeltaDiscoveryRequest{TypeUrl: virtualServices, Node: node})
		r, err := stream.Recv()
		if err != nil {
			return "", err
		}
		return r.Resources[0].Name, nil
	}
	var out [2]string
	for i, ask := range []func() (string, error){whole, changes} {
		name, err := ask()
		if err != nil {
			name = status.Code(err).String()
		}
		out[i] = name
	}
	return out
}

// TestCredentialDecidesCluster checks that the credential determines which cluster's configuration a client
// receives, regardless of the name that it dials.
func TestCredentialDecidesCluster(t *testing.T) {
	g := startSecureServer(t)
	g.grantClusterRole(t, "one", "b")
	g.grantClusterRole(t, "both", "a", "b")
	g.grantClusterRole(t, "gone", "c")
	bearer := func(user string) context.Context {
		return metadata.AppendToOutgoingContext(t.Context(), "authorization", "Bearer "+g.issuer.Token(user))
	}
	alice := g.authority.ClientCertificate(&x509.Certificate{Subject: pkix.Name{CommonName: "alice"}})
	foreign := accesstest.NewCA(t).ClusterCertificate("edge/a")
	plaintext := func(t *testing.T) discovery.AggregatedDiscoveryServiceClient {
		return g.dial(t, "a.example")
	}
	for name, test := range map[string]struct {
		ctx  context.Context
		dial dialer
		want string
	}{
		"certificate":                          {t.Context(), g.over("a.example", g.authority.ClusterCertificate("edge/a")), "shop/ra"},
		"certificate, another's name":          {t.Context(), g.over("b.example", g.authority.ClusterCertificate("edge/a")), "shop/ra"},
		"certificate of an unknown cluster":    {t.Context(), g.over("a.example", g.authority.ClusterCertificate("edge/new")), codes.NotFound.String()},
		"certificate without a role":           {t.Context(), g.over("a.example", alice), codes.PermissionDenied.String()},
		"token":                                {bearer("one"), g.over("b.example"), "shop/rb"},
		"token, another's name":                {bearer("one"), g.over("a.example"), "shop/rb"},
		"token of two clusters":                {bearer("both"), g.over("b.example"), "shop/rb"},
		"token of a cluster that is not there": {bearer("gone"), g.over("a.example"), codes.NotFound.String()},
		"token without a role":                 {bearer("stranger"), g.over("a.example"), codes.PermissionDenied.String()},
		"token before certificate":             {bearer("one"), g.over("a.example", g.authority.ClusterCertificate("edge/a")), "shop/rb"},
		"token over plaintext":                 {bearer("one"), plaintext, "shop/rb"},
		"nothing over plaintext":               {t.Context(), plaintext, codes.Unauthenticated.String()},
		"nothing":                              {t.Context(), g.over("a.example"), codes.Unauthenticated.String()},
		"junk":                                 {metadata.AppendToOutgoingContext(t.Context(), "authorization", "Bearer x"), g.over("a.example"), codes.Unauthenticated.String()},
		"certificate of another authority":     {t.Context(), g.over("a.example", foreign), codes.Unauthenticated.String()},
	} {
		t.Run(name, func(t *testing.T) {
			diff(t, "by either protocol", [2]string{test.want, test.want}, firstRoutes(test.ctx, t, test.dial))
		})
	}
}

// TestClientCAReload checks that a change to the client CA file takes effect without a restart.
func TestClientCAReload(t *testing.T) {
	g := startSecureServer(t)
	next := accesstest.NewCA(t)
	old, renewed := g.over("a.example", g.authority.ClusterCertificate("edge/a")), g.over("a.example", next.ClusterCertificate("edge/a"))
	served, refused := [2]string{"shop/ra", "shop/ra"}, [2]string{codes.Unauthenticated.String(), codes.Unauthenticated.String()}
	diff(t, "the old one's", served, firstRoutes(t.Context(), t, old))
	diff(t, "the new one's", refused, firstRoutes(t.Context(), t, renewed))
	testfile.Write(t, g.authority.CAFile, testfile.Read(t, next.CAFile))
	wait.True(t, "the new one's is served", func() bool { return firstRoutes(t.Context(), t, renewed) == served })
	diff(t, "the old one's, afterwards", refused, firstRoutes(t.Context(), t, old))
}

// TestStreamEndsWithRole checks that a stream ends when its client loses the cluster role.
func TestStreamEndsWithRole(t *testing.T) {
	g := startSecureServer(t, func(c *Config) { c.RecheckInterval = 5 * time.Millisecond })
	g.grantClusterRole(t, "one", "a")
	ctx := metadata.AppendToOutgoingContext(t.Context(), "authorization", "Bearer "+g.issuer.Token("one"))
	c := xdstest.NewIstiod(ctx, t, g.over("a.example")(t))
	c.Ask(virtualServices)
	diff(t, "before", []string{"shop/ra"}, xdstest.Names(t, c.Next()))
	g.store.apply(t, fleettest.RemoveOp("/v2/role-bindings/one-a"))
	if got := c.End(); got != codes.PermissionDenied {
		t.Errorf("the stream ended with %v, want PermissionDenied", got)
	}
}
