package server

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/intent"
)

// relayAuthority is the authority for relays of a test's store.
type relayAuthority struct {
	*access.Authority
	t *testing.T
}

func newRelayAuthority(t *testing.T) relayAuthority {
	t.Helper()
	authority, err := access.NewAuthority(time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return relayAuthority{authority, t}
}

// certificate returns the certificate of a relay, with its key.
func (a relayAuthority) certificate(cluster string, issuedAt time.Time) tls.Certificate {
	a.t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		a.t.Fatal(err)
	}
	certificate, err := a.IssueEdgeCertificate(cluster, key.Public(), issuedAt)
	if err != nil {
		a.t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{certificate.Raw}, PrivateKey: key}
}

// op stores the authority.
func (a relayAuthority) op() intent.Op {
	a.t.Helper()
	spec, err := a.Spec()
	if err != nil {
		a.t.Fatal(err)
	}
	return fleettest.PutOp(a.t, intent.RelayAuthorityPath, spec)
}

// trustRelays makes a server use the relay authority of its store.
func trustRelays(c *Config) {
	store, authorities := c.Store, &access.AuthorityCache{}
	c.RelayAuthority = func() *access.Authority {
		authority, _ := authorities.Authority(store.Set()) // it is valid
		return authority
	}
}

// TestRelayCertificates shows certificates to a server that asks nobody for credentials. The
// relay authority appears, and is replaced, while the server runs.
func TestRelayCertificates(t *testing.T) {
	g := startSecureServer(t, trustRelays, func(c *Config) {
		c.ClientCAFile, c.RequireCredentials = "", false
		var err error
		if c.Authenticator, err = access.New(access.Config{Logger: c.Logger, Now: time.Now}); err != nil {
			t.Fatal(err)
		}
	})
	relays, now := newRelayAuthority(t), time.Now()
	relay, foreign := relays.certificate("edge/a", now), accesstest.NewAuthority(t).EdgeCertificate("edge/a")
	check := func(what, want string, pairs ...tls.Certificate) {
		t.Helper()
		diff(t, what, [2]string{want, want}, firstRoutes(t, t.Context(), g.over("b.example", pairs...)))
	}
	unauthenticated := codes.Unauthenticated.String()
	check("without an authority, the dialed name counts", "shop/rb", relay)
	g.store.apply(t, relays.op())
	check("the certificate of a relay", "shop/ra", relay)
	check("no certificate", "shop/rb")
	ctx := metadata.AppendToOutgoingContext(t.Context(), "authorization", "Bearer x")
	diff(t, "a token that nobody can check", [2]string{"shop/rb", "shop/rb"}, firstRoutes(t, ctx, g.over("b.example")))
	check("the certificate of another authority", unauthenticated, foreign)
	check("an expired certificate", unauthenticated, relays.certificate("edge/a", now.Add(-91*24*time.Hour)))
	check("a certificate for an unknown cluster", unauthenticated, relays.certificate("edge/new", now))
	g.store.apply(t, newRelayAuthority(t).op())
	check("the certificate of the old authority", unauthenticated, relay)
}

// TestStreamEndsWithRevocation checks that the streams of revoked relays end without waiting
// for the next regular check, and those of others go on.
func TestStreamEndsWithRevocation(t *testing.T) {
	g := startSecureServer(t, trustRelays, func(c *Config) { c.RecheckInterval = time.Hour })
	relays, now := newRelayAuthority(t), time.Now().Truncate(time.Second)
	g.store.apply(t, relays.op())
	open := func(pair tls.Certificate, want string) *istiod {
		t.Helper()
		stream, err := g.over("a.example", pair)(t).StreamAggregatedResources(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		c := &istiod{newEdge(t, stream)}
		c.ask(virtualServices)
		diff(t, "before", []string{want}, names(t, c.next()))
		return c
	}
	relay, other := open(relays.certificate("edge/a", now), "shop/ra"), open(relays.certificate("edge/b", now), "shop/rb")
	operators := open(g.authority.EdgeCertificate("edge/a"), "shop/ra")
	g.store.apply(t, g.store.Set().PutRelay(clusterPath("a"), intent.RelaySpec{CertificatesValidFrom: now.Add(time.Second)}))
	for what, c := range map[string]*istiod{"the relay": relay, "an edge with a certificate of another authority": operators} {
		if got := c.end(); got != codes.Unauthenticated {
			t.Errorf("the stream of %s ended with %v, want Unauthenticated", what, got)
		}
	}
	g.store.apply(t, route(t, "rb", "two", "b"))
	diff(t, "the other cluster's relay", []string{"shop/rb"}, names(t, other.next()))
}
