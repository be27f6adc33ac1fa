package relay

import (
	"io"
	"net"
	"os"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/fleettest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// startSlowLink starts a proxy that delays everything to and from an address, as a link with a
// round-trip time does. It returns its own address.
func startSlowLink(t *testing.T, addr string, roundTrip time.Duration) string {
	t.Helper()
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = lis.Close() })
	go func() {
		for {
			client, err := lis.Accept()
			if err != nil {
				return
			}
			go func() {
				time.Sleep(roundTrip) // TCP's handshake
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

// TestSlowLink lets a relay join and get its configuration over a link with a round trip of
// three seconds. The link and the relay's timeouts run five times as fast as the real ones.
func TestSlowLink(t *testing.T) {
	const speedup = 5 // gRPC gives each connection at least a second
	f := newFleet(t, fleettest.Fleet(t, 2))
	h, cluster := f.startHub(""), fleettest.ClusterPath(1)
	c := f.config(cluster, &hub{addr: startSlowLink(t, h.addr, 3*time.Second/speedup)})
	c.connectTimeout /= speedup
	token, hash := access.NewJoinToken(cluster)
	f.store.MustApply(t, f.store.Set().PutRelay(cluster, intent.RelaySpec{JoinTokens: []intent.JoinToken{{Hash: hash, ExpiresAt: time.Now().Add(time.Hour)}}}))
	c.Token = token
	if err := os.Remove(c.identityPath()); err != nil {
		t.Fatal(err)
	}
	r := f.startInSync(c, h)
	wait.True(t, "the timeouts are short again", func() bool {
		r.upstream.mu.Lock()
		defer r.upstream.mu.Unlock()
		return r.upstream.connectTimeout() == c.connectTimeout
	})
}
