package raftstore

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// TestRefuseOtherStore sends requests from a member of another store. All must be
// refused.
func TestRefuseOtherStore(t *testing.T) {
	s, other := mustBeReady(t, peerConfig(t)), mustBeReady(t, peerConfig(t))
	HandleQuery(s, "topic", func(query string) string { return query })
	for _, request := range []struct{ method, path string }{
		{"POST", "/proposals"}, {"POST", "/members"}, {"POST", "/removed"}, {"POST", "/queries/topic"},
	} {
		err := other.transport.Call(t.Context(), request.method, s.transport.Address, request.path, nil, nil, nil)
		if err == nil || !strings.Contains(err.Error(), "belongs to store") {
			t.Errorf("%s %s: %v", request.method, request.path, err)
		}
	}
}

// TestStartWithoutJoin starts a member that lost its disk without --join. It has a
// store of its own then, and its log names the fix.
func TestStartWithoutJoin(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		all := threeMembers(t, w)
		mustClose(t, all[2])
		c := hostConfig(t, w, "c")
		log := captureLog(&c)
		mustBeReady(t, c)
		want := "to make it a member of store " + all[0].Set().StoreID() + ", start it with --join and an empty data directory"
		wait.True(t, "it says what to do", func() bool { return log.Contains(want) })
	})
}

// TestExpiredCertificate expects the reason in the logs of both nodes.
func TestExpiredCertificate(t *testing.T) {
	authority := accesstest.NewAuthority(t)
	c := tlsConfig(t, authority, serverCertificate(t, authority))
	log := captureLog(&c)
	a := mustBeReady(t, c)
	past := time.Now().Add(-time.Hour)
	c = tlsConfig(t, authority, authority.ClientCertificate(&x509.Certificate{NotBefore: past.Add(-time.Hour), NotAfter: past}), a)
	its := captureLog(&c)
	mustOpen(t, c)
	wait.True(t, "both name the mismatch", func() bool {
		return log.Contains("certificate has expired") && its.Contains("certificate has expired")
	})
}

// TestAdvertiseHostName listens on a host name. Other nodes must get that name: the
// certificate may be for it alone, and its address may change.
func TestAdvertiseHostName(t *testing.T) {
	c := peerConfig(t)
	c.Addr = "localhost:0"
	if s := mustOpen(t, c); !strings.HasPrefix(s.Address(), "localhost:") || strings.HasSuffix(s.Address(), ":0") {
		t.Errorf("a node that listens on localhost is at %s", s.Address())
	}
}

// TestLogUnreachableNodes starts a node while all others are away. It must not fill the
// log.
func TestLogUnreachableNodes(t *testing.T) {
	bubble(t, func(t *testing.T, w *memoryNetwork) {
		c := hostConfig(t, w, "a", "x", "y", "z")
		log := captureLog(&c)
		mustOpen(t, c)
		time.Sleep(50 * time.Second) // the bubble's
		if n := strings.Count(log.String(), "not joined a store yet"); n != 1 {
			t.Errorf("%d log lines in 50 seconds:\n%.2000s", n, log)
		}
	})
}

// TestLogBrokenConnections is TestLogUnreachableNodes for errors that differ in their
// port.
func TestLogBrokenConnections(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	c := peerConfig(t)
	c.Join = []string{l.Addr().String()}
	log := captureLog(&c)
	mustOpen(t, c)
	for range 20 {
		conn, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		_, _ = conn.Read(make([]byte, 1)) // unread bytes make the end a reset
		conn.Close()
	}
	if n := strings.Count(log.String(), "not joined a store yet"); n == 0 || n > 5 {
		t.Errorf("%d log lines about 20 dials:\n%s", n, log)
	}
}

// TestInviteMemberOfOtherStore invites a node that has a store.
func TestInviteMemberOfOtherStore(t *testing.T) {
	a, b := mustBeReady(t, peerConfig(t)), mustBeReady(t, peerConfig(t))
	_, err := a.InviteMember(t.Context(), b.Address())
	if refusal, ok := err.(*intent.Error); !ok || refusal.Kind != intent.Conflict || !strings.Contains(err.Error(), "empty data directory") {
		t.Errorf("inviting a node that has a store: %v", err)
	}
	mustClose(t, b)
	c := peerConfig(t, a)
	c.Dir = b.config.Dir
	log := captureLog(&c)
	b = mustBeReady(t, c)
	wait.True(t, "it says why it does not join", func() bool { return log.Contains("another store answers") })
	if b.Set().StoreID() == a.Set().StoreID() {
		t.Error("a node that had a store has joined another one")
	}
}

func serverCertificate(t *testing.T, authority *accesstest.Authority) tls.Certificate {
	t.Helper()
	pair, err := tls.LoadX509KeyPair(authority.ServerFiles())
	if err != nil {
		t.Fatal(err)
	}
	return pair
}

// tlsConfig is a node that shows a certificate to other nodes.
func tlsConfig(t *testing.T, authority *accesstest.Authority, pair tls.Certificate, join ...*Store) Config {
	t.Helper()
	c := peerConfig(t, join...)
	c.TLS = func() *tls.Config {
		return &tls.Config{ClientCAs: authority.Pool, Certificates: []tls.Certificate{pair}, NextProtos: []string{"h2", "http/1.1"}}
	}
	return c
}

// TestMemberCertificates connects nodes by mutual TLS. Only a server's certificate
// of their authority is accepted.
func TestMemberCertificates(t *testing.T) {
	authority, stranger := accesstest.NewAuthority(t), accesstest.NewAuthority(t)

	a := mustBeReady(t, tlsConfig(t, authority, serverCertificate(t, authority)))
	b := mustBeReady(t, tlsConfig(t, authority, serverCertificate(t, authority), a))
	mustPropose(t, b, cluster("a"))

	for what, c := range map[string]Config{
		"no certificate":                peerConfig(t, a),
		"a client's certificate":        tlsConfig(t, authority, authority.ClientCertificate(&x509.Certificate{}), a),
		"another authority's":           tlsConfig(t, stranger, serverCertificate(t, stranger), a),
		"another authority's, trusting": tlsConfig(t, authority, serverCertificate(t, stranger), a),
	} {
		s := mustOpen(t, c)
		if nodes, unreachable := s.findNodes(t.Context()); len(nodes) > 0 || len(unreachable) != 1 {
			t.Errorf("with %s: %v, %v", what, nodes, unreachable)
		}
	}
	checkClusters(t, a, "a")
}
