package raftstore

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/memorynetwork"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/raftstore/internal/transport"
)

// restartOn restarts a node on another host, with the same data directory.
func restartOn(t *testing.T, w *memorynetwork.Network, s *Store, host string, join ...string) *Store {
	t.Helper()
	mustClose(t, s)
	c := hostConfig(t, w, host, join...)
	c.Dir = s.config.Dir
	return mustBeReady(t, c)
}

// TestChangeAddresses restarts one member, and then all members, at new addresses. The members must rediscover
// each other.
func TestChangeAddresses(t *testing.T) {
	if raceDetector {
		t.Skip("raft reads a peer's address for its log lines while it changes")
	}
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		all := threeMembers(t, w)
		mustPropose(t, all[0], cluster("a"))
		moved := restartOn(t, w, all[1], "d")
		wait.True(t, "the new address is known", func() bool { return voters(t, all[0]) == "a d c" })
		mustPropose(t, moved, cluster("b"))

		for _, s := range []*Store{all[0], moved, all[2]} {
			mustClose(t, s)
		}
		var again []*Store
		for i, s := range []*Store{all[0], moved, all[2]} {
			c := hostConfig(t, w, []string{"x", "y", "z"}[i], "x", "y", "z")
			c.Dir = s.config.Dir
			again = append(again, mustOpen(t, c))
		}
		for _, s := range again {
			waitReady(t, s)
			checkClusters(t, s, "a", "b")
		}
		wait.True(t, "the new addresses are known", func() bool { return voters(t, again[0]) == "x y z" })
	})
}

// TestDuplicateNode starts a node with a copy of a member's data directory. The node must fail, because it
// would otherwise cast a second vote for that member.
func TestDuplicateNode(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		all := threeMembers(t, w)
		mustClose(t, all[2])
		c, twin := hostConfig(t, w, "c"), hostConfig(t, w, "d", "a")
		if err := os.CopyFS(twin.Dir, os.DirFS(all[2].config.Dir)); err != nil {
			t.Fatal(err)
		}
		c.Dir = all[2].config.Dir
		mustBeReady(t, c)
		if err := waitFailed(t, mustOpen(t, twin)); !errors.Is(err, transport.ErrDuplicateNode) {
			t.Errorf("the node with the copy: %v", err)
		}
		if got := voters(t, all[0]); got != "a b c" {
			t.Errorf("members are %s", got)
		}
	})
}

// TestSwapAddresses restarts two members at each other's addresses. Both must stay
// members.
func TestSwapAddresses(t *testing.T) {
	if raceDetector {
		t.Skip("see TestChangeAddresses")
	}
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		all := threeMembers(t, w)
		mustClose(t, all[1])
		mustClose(t, all[2])
		for i, host := range map[int]string{1: "c", 2: "b"} {
			c := hostConfig(t, w, host)
			c.Dir = all[i].config.Dir
			all[i] = mustOpen(t, c)
		}
		for i, s := range all {
			waitReady(t, s)
			mustPropose(t, s, cluster(fmt.Sprint("c", i)))
		}
		wait.True(t, "the new addresses are known", func() bool { return voters(t, all[0]) == "a c b" })
	})
}

// TestReuseAddress starts a new node at the former address of a member that has moved. Whichever node leads
// must still be able to reach the moved member.
func TestReuseAddress(t *testing.T) {
	if raceDetector {
		t.Skip("see TestChangeAddresses")
	}
	for _, leads := range []int{1, 2} {
		bubble(t, func(t *testing.T, w *memorynetwork.Network) {
			all := threeMembers(t, w)
			all[1] = restartOn(t, w, all[1], "d")
			wait.True(t, "the new address is known", func() bool { return voters(t, all[2]) == "a d c" })
			c := hostConfig(t, w, "b", "a")
			c.ReadReplica = true
			mustBeReady(t, c)
			mustHandOver(t, all[0], all[leads])
			for i, s := range all {
				mustPropose(t, s, cluster(fmt.Sprint("c", i)))
			}
		})
	}
}

// TestJoinAtMemberAddress starts a new node at the address of a member that is down. The new node must be
// refused, and the member must be able to return.
func TestJoinAtMemberAddress(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		all := threeMembers(t, w)
		away := all[2]
		mustClose(t, away)
		newcomer := mustOpen(t, hostConfig(t, w, "c", "a"))
		wait.True(t, "the new node says which member has its address", func() bool {
			err := newcomer.Ready()
			return err != nil && strings.Contains(err.Error(), "member "+string(away.transport.NodeID)+" already has the address c"+port) && strings.Contains(err.Error(), "--replace")
		})
		_, err := all[0].InviteMember(t.Context(), "c"+port)
		if rejection, ok := errors.AsType[*intent.Error](err); !ok || rejection.Kind != intent.Conflict || !strings.Contains(rejection.Detail, string(away.transport.NodeID)) {
			t.Errorf("inviting the new node: %v, want a conflict with member %s", err, away.transport.NodeID)
		}
		if m := memberOn(t, all[0], "c"); m.ID != string(away.transport.NodeID) {
			t.Errorf("the member at c is %s, want %s", m.ID, away.transport.NodeID)
		}
		mustClose(t, newcomer)
		config := hostConfig(t, w, "c")
		config.Dir = away.config.Dir
		mustPropose(t, mustBeReady(t, config), cluster("a"))
	})
}

// TestJoinAfterRemoval removes the member whose address a new node is using. The new node must then join
// automatically.
func TestJoinAfterRemoval(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		all := threeMembers(t, w)
		mustClose(t, all[2])
		newcomer := mustOpen(t, hostConfig(t, w, "c", "a"))
		time.Sleep(5 * time.Second) // on synctest's fake clock
		if err := all[0].RemoveMember(t.Context(), string(all[2].transport.NodeID)); err != nil {
			t.Fatal(err)
		}
		waitReady(t, newcomer)
	})
}

// TestReplaceMember starts a node that lost its disk, with Config.Replace set. The node must replace the old
// member.
func TestReplaceMember(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		all := threeMembers(t, w)
		was := all[2].transport.NodeID
		mustClose(t, all[2])
		mustPropose(t, all[0], cluster("a"))
		config := hostConfig(t, w, "c", "a")
		config.Replace = true
		back := mustBeReady(t, config)
		if back.State().Get(clusterPath("a")) == nil {
			t.Error("the new node is ready and lacks an earlier write")
		}
		wait.True(t, "it votes", func() bool { return voters(t, all[0]) == "a b c" })
		if back.transport.NodeID == was {
			t.Error("the new node has the old one's id")
		}
	})
}

// TestJoinWhileLookupHangs checks that a node can join even though the DNS lookup for another node, which is
// down, hangs.
func TestJoinWhileLookupHangs(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		mustBeReady(t, hostConfig(t, w, "b"))
		c := replicaConfig(t, w, "c", "a", "b", "c")
		c.Network.Lookup = func(ctx context.Context, host string) ([]string, error) {
			if host == "a" {
				<-ctx.Done()
			}
			return []string{host}, ctx.Err()
		}
		mustBeReady(t, c)
	})
}

// TestExpiredCertificate checks that both nodes log the reason when a joining node's certificate has expired.
func TestExpiredCertificate(t *testing.T) {
	authority := accesstest.NewCA(t)
	c := tlsConfig(t, authority, authority.ServerCertificate())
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

// TestLogUnreachableNodes starts a node while all other nodes are down. The node must not flood its log.
func TestLogUnreachableNodes(t *testing.T) {
	bubble(t, func(t *testing.T, w *memorynetwork.Network) {
		c := hostConfig(t, w, "a", "x", "y", "z")
		log := captureLog(&c)
		mustOpen(t, c)
		time.Sleep(50 * time.Second) // on synctest's fake clock
		if n := strings.Count(log.String(), "not joined a store yet"); n != 1 {
			t.Errorf("%d log lines in 50 seconds:\n%.2000s", n, log)
		}
	})
}

// TestLogBrokenConnections is like TestLogUnreachableNodes, but with errors that differ only in their port
// numbers.
func TestLogBrokenConnections(t *testing.T) {
	l := process.Listen(t)
	c := peerConfig(t)
	c.Join = []string{l.Addr().String()}
	log := captureLog(&c)
	mustOpen(t, c)
	for range 20 {
		conn, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		_, _ = conn.Read(make([]byte, 1)) // closing with unread data resets the connection
		conn.Close()
	}
	if n := strings.Count(log.String(), "not joined a store yet"); n == 0 || n > 5 {
		t.Errorf("%d log lines about 20 dials:\n%s", n, log)
	}
}

// tlsConfig returns the config of a node that presents the certificate pair to other nodes.
func tlsConfig(t *testing.T, authority *accesstest.CA, pair tls.Certificate, join ...*Store) Config {
	t.Helper()
	c := peerConfig(t, join...)
	c.TLS = func() *tls.Config {
		return &tls.Config{ClientCAs: authority.Pool, Certificates: []tls.Certificate{pair}, NextProtos: []string{"h2", "http/1.1"}}
	}
	return c
}

// TestMemberCertificates connects nodes over mutual TLS. Only a server certificate from the nodes' own CA is
// accepted.
func TestMemberCertificates(t *testing.T) {
	authority, stranger := accesstest.NewCA(t), accesstest.NewCA(t)

	a := mustBeReady(t, tlsConfig(t, authority, authority.ServerCertificate()))
	b := mustBeReady(t, tlsConfig(t, authority, authority.ServerCertificate(), a))
	mustPropose(t, b, cluster("a"))

	for what, c := range map[string]Config{
		"no certificate":                peerConfig(t, a),
		"a client's certificate":        tlsConfig(t, authority, authority.ClientCertificate(&x509.Certificate{}), a),
		"another authority's":           tlsConfig(t, stranger, stranger.ServerCertificate(), a),
		"another authority's, trusting": tlsConfig(t, authority, stranger.ServerCertificate(), a),
	} {
		s := mustOpen(t, c)
		if nodes, unreachable := s.findNodes(t.Context()); len(nodes) > 0 || len(unreachable) != 1 {
			t.Errorf("with %s: %v, %v", what, nodes, unreachable)
		}
	}
	checkClusters(t, a, "a")
}
