package agent

import (
	"io"
	"net"
	"path/filepath"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/timeline"
)

// TestFailover checks that an agent fails over to another node, and that a node that comes back has the agent's
// configuration.
func TestFailover(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	hubs := []*hub{f.startHub(""), f.startHub(""), f.startHub("")}
	r := startAgent(t, f.config(fleettest.ClusterPath(1), hubs...))
	f.waitInSync(r, hubs[0])
	for i, h := range hubs[:2] {
		h.stop()
		putRoutes(t, f, "after", i+1, i+1)
		f.waitInSync(r, hubs[2])
	}
	hubs[2].stop()
	putRoutes(t, f, "alone", 3, 3)
	f.waitInSync(r, f.startHub(hubs[1].addr))
}

// TestJoinKeepsHub checks that an agent presents its new certificate to the same node that issued it.
func TestJoinKeepsHub(t *testing.T) {
	t.Parallel()
	f := newFleet(t, fleettest.Fleet(t, 2))
	cluster, h := fleettest.ClusterPath(1), f.startHub("")
	c := f.config(cluster, h)
	c.Hubs, c.TokenFile = append(c.Hubs, process.FreeAddr(t)), filepath.Join(t.TempDir(), "token")
	a := f.startInSync(c, h)
	token := f.newToken(cluster)
	testfile.Write(t, c.TokenFile, token)
	wait.True(t, "the agent has joined", func() bool { return a.identity.current.Load().tokenHash == hashToken(token) })
	a.identity.replacing.Lock() // wait for the join to finish
	defer a.identity.replacing.Unlock()
	conn, err := a.upstream.connection()
	if err != nil {
		t.Fatal(err)
	}
	defer a.upstream.release(conn)
	if got, want := conn.Target(), "passthrough:///"+h.addr; got != want {
		t.Errorf("the agent goes on with %s, want %s", got, want)
	}
}

// TestJoinPassesOtherStore gives an agent a token from a new store while the old store's node is still serving
// the agent. The old node does not know the token, so its response must not be treated as final.
func TestJoinPassesOtherStore(t *testing.T) {
	t.Parallel()
	old, next := newFleet(t, fleettest.Fleet(t, 2)), newFleet(t, fleettest.Clusters(t, 2))
	cluster, h := fleettest.ClusterPath(1), old.startHub("")
	c := old.config(cluster, h, next.startHub(""))
	c.TokenFile = filepath.Join(t.TempDir(), "token")
	a := old.startInSync(c, h)
	before := servedVersions(a)
	testfile.Write(t, c.TokenFile, next.newToken(cluster))
	next.waitUntilPaused(a, timeline.ErrUnrelated, before)
}

// TestUnreadyHub checks that an agent fails over to another node if the first node does not become ready.
func TestUnreadyHub(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	h := f.startHub("")
	unready := &fleet{t: t, store: testStore{fleettest.NewMemoryStore()}, ca: f.ca, servers: f.servers}
	unready.store.Ready = make(chan struct{})
	other := unready.startHub("")
	c := f.config(fleettest.ClusterPath(1), other, other, other, h) // the agent most likely tries the unready node first
	f.startInSync(c, h)
}

// TestHubBehind checks that an agent leaves a node whose revision is older than the agent's.
func TestHubBehind(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	behind, current := f.withStore(f.store.Copy()).startHub("").addr, f.startHub("")
	putRoutes(t, f, "second", 1, 1)
	c := f.config(fleettest.ClusterPath(1), current)
	r := f.startInSync(c, current)
	mustStop(t, r)
	c.Hubs = []string{behind, behind, behind, current.addr} // the agent most likely tries the lagging node first
	r = startAgent(t, c)
	putRoutes(t, f, "third", 1, 1)
	f.waitInSync(r, current)
}

// TestHubCutOff checks that an agent leaves a node that is partitioned from the other nodes, and that such a
// node still serves an agent that has an older configuration or none.
func TestHubCutOff(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	cutOff := f.startHub("")
	c := f.config(fleettest.ClusterPath(1), cutOff)
	r := f.startInSync(c, cutOff)
	cutOff.isCutOff.Store(true)
	waitForStatus(t, r, "the agent has left the hub", "may be behind")
	mustStop(t, r)
	putRoutes(t, f, "second", 1, 1)
	r = startAgent(t, c)
	f.waitInSync(r, cutOff)
	mustStop(t, r)
	c.Hubs = append(c.Hubs, f.startHub("").addr)
	r = startAgent(t, c)
	waitForStatus(t, r, "the other hub serves the agent", `"connected":true`)
	f.startInSync(f.config(fleettest.ClusterPath(0), cutOff), cutOff)
}

// startSlowLink starts a proxy to addr that simulates a link with the given round-trip time. It returns the
// proxy's address.
func startSlowLink(t *testing.T, addr string, roundTrip time.Duration) string {
	t.Helper()
	lis := process.Listen(t)
	go func() {
		for {
			client, err := lis.Accept()
			if err != nil {
				return
			}
			go func() {
				time.Sleep(roundTrip) // simulate the TCP handshake
				server, err := net.Dial("tcp", addr)
				if err != nil {
					_ = client.Close()
					return
				}
				go copyDelayed(server, client, roundTrip/2)
				copyDelayed(client, server, roundTrip/2)
			}()
		}
	}()
	return lis.Addr().String()
}

// copyDelayed writes each chunk a fixed time after it was read, and closes dst at the end.
func copyDelayed(dst io.WriteCloser, src io.Reader, delay time.Duration) {
	type chunk struct {
		data []byte
		due  time.Time
	}
	chunks := make(chan chunk, 1000)
	go func() {
		defer close(chunks)
		for {
			data := make([]byte, 16<<10)
			n, err := src.Read(data)
			if err != nil {
				return
			}
			chunks <- chunk{data[:n], time.Now().Add(delay)}
		}
	}()
	for c := range chunks {
		time.Sleep(time.Until(c.due))
		_, _ = dst.Write(c.data) // the other direction notices a closed connection
	}
	_ = dst.Close()
}

// TestSlowLink checks that an agent can join and download its configuration over a link with a three-second
// round-trip time. The test speeds up both the link and the agent's timeouts by a factor of five.
func TestSlowLink(t *testing.T) {
	const speedup = 5 // gRPC allows each connection attempt at least one second
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, cluster := f.startHub(""), fleettest.ClusterPath(1)
	c := f.config(cluster, &hub{addr: startSlowLink(t, h.addr, 3*time.Second/speedup)})
	c.connectTimeout /= speedup
	c.Token = f.newToken(cluster)
	testfile.Remove(t, c.identityPath())
	r := f.startInSync(c, h)
	wait.True(t, "the timeouts are short again", func() bool {
		r.upstream.mu.Lock()
		defer r.upstream.mu.Unlock()
		return r.upstream.connectTimeout(r.upstream.failures) == c.connectTimeout
	})
}
