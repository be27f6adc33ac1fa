package logging

import (
	"bytes"
	"context"
	"crypto/sha512"
	"encoding/hex"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/meshwright/meshwright/internal/testing/background"
	"github.com/meshwright/meshwright/internal/testing/process"
)

// forwardServer is a server of the Forward protocol that a test plays step by step.
type forwardServer struct {
	t   *testing.T
	lis net.Listener
}

// forwardClient is a connection that the server has accepted.
type forwardClient struct {
	t    *testing.T
	conn net.Conn
	dec  *codec.Decoder
}

func newForwardServer(t *testing.T) *forwardServer {
	t.Helper()
	lis := process.Listen(t)
	return &forwardServer{t, lis}
}

func (s *forwardServer) accept() *forwardClient {
	s.t.Helper()
	conn, err := s.lis.Accept()
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { conn.Close() })
	return &forwardClient{s.t, conn, codec.NewDecoder(conn, msgpackHandle)}
}

func (c *forwardClient) send(message any) {
	c.t.Helper()
	if err := codec.NewEncoder(c.conn, msgpackHandle).Encode(message); err != nil {
		c.t.Fatal(err)
	}
}

func (c *forwardClient) receive() []any {
	c.t.Helper()
	var message []any
	if err := c.dec.Decode(&message); err != nil {
		c.t.Fatal(err)
	}
	return message
}

// authenticate plays the server's part with its key.
func (c *forwardClient) authenticate(key string) {
	c.t.Helper()
	c.send([]any{"HELO", map[string]any{"nonce": []byte("nonce"), "auth": []byte(""), "keepalive": true}})
	ping := c.receive()
	salt := text(ping[2])
	digest := func(host string) string {
		sum := sha512.Sum512([]byte(salt + host + "nonce" + key))
		return hex.EncodeToString(sum[:])
	}
	accepted := text(ping[3]) == digest(text(ping[1]))
	c.send([]any{"PONG", accepted, map[bool]string{false: "shared_key mismatch"}[accepted], "server", digest("server")})
}

func text(v any) string {
	if b, ok := v.([]byte); ok {
		return string(b)
	}
	return v.(string)
}

// records decodes the records of a message, without their times.
func (c *forwardClient) records(message []any) (records []any) {
	c.t.Helper()
	for dec := codec.NewDecoder(strings.NewReader(text(message[1])), msgpackHandle); ; {
		var record []any
		if err := dec.Decode(&record); err == io.EOF {
			return records
		} else if err != nil {
			c.t.Fatal(err)
		}
		if time, ok := record[0].(codec.RawExt); !ok || !bytes.Equal(time.Data, []byte{0x69, 0x57, 0x34, 0x05, 0, 0, 0, 7}) {
			c.t.Errorf("the time is %#v", record[0])
		}
		records = append(records, record[1])
	}
}

const testLine = `{"time":"2026-01-02T02:57:09.000000007Z","level":"info","message":"hello","status":200,"share":0.5,"changes":["a"]}` + "\n"

// startForwarder runs a Forwarder until the test ends. It returns the Forwarder's own log.
func startForwarder(t *testing.T, c ForwarderConfig) (*Forwarder, *bytes.Buffer, func()) {
	t.Helper()
	c.Tag, c.Registerer = "mesh", prometheus.NewRegistry()
	f, log := NewForwarder(c), &bytes.Buffer{}
	return f, log, background.Run(t, func(ctx context.Context) error {
		f.Run(ctx, slog.New(slog.NewTextHandler(log, nil)))
		return nil
	})
}

// TestForwarder sends a record to a server with a shared key. The server closes the first
// connection without an acknowledgment, so it gets the same chunk again, with the key that
// has replaced the first one meanwhile.
func TestForwarder(t *testing.T) {
	server := newForwardServer(t)
	keys := make(chan string, 2)
	keys <- "secret"
	keys <- "renewed"
	close(keys)
	f, _, stop := startForwarder(t, ForwarderConfig{Addr: server.lis.Addr().String(), SharedKey: func() (string, error) { return <-keys, nil }})
	if _, err := io.WriteString(f, testLine); err != nil {
		t.Fatal(err)
	}
	client := server.accept()
	client.authenticate("secret")
	first := client.receive()
	client.conn.Close()

	client = server.accept()
	client.authenticate("renewed")
	second := client.receive()
	if diff := cmp.Diff(first, second); diff != "" {
		t.Errorf("the repeated chunk differs:\n%s", diff)
	}
	want := []any{map[any]any{"level": "info", "message": "hello", "status": int64(200), "share": 0.5, "changes": []any{"a"}}}
	if diff := cmp.Diff(want, client.records(second)); diff != "" || text(second[0]) != "mesh" {
		t.Errorf("tag %s, records (-want +got):\n%s", second[0], diff)
	}
	client.send(map[string]any{"ack": second[2].(map[any]any)["chunk"]})
	stop()
	for result, want := range map[string]float64{acknowledgedRecord: 1, droppedRecord: 0} {
		if got := testutil.ToFloat64(f.records.WithLabelValues(result)); got != want {
			t.Errorf("%v records are %s, want %v", got, result, want)
		}
	}
}

// TestForwarderWithWrongKey checks that nothing is sent to a server with another key, and
// that the log says why.
func TestForwarderWithWrongKey(t *testing.T) {
	server := newForwardServer(t)
	f, log, stop := startForwarder(t, ForwarderConfig{Addr: server.lis.Addr().String(), SharedKey: func() (string, error) { return "secret", nil }})
	if _, err := io.WriteString(f, testLine); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		client := server.accept()
		client.authenticate("other")
		if n, err := client.conn.Read(make([]byte, 1)); err == nil {
			t.Errorf("the server got %d bytes after it refused the key", n)
		}
	}
	stop()
	if got := log.String(); strings.Count(got, "shared_key mismatch") != 1 || strings.Contains(got, "secret") {
		t.Errorf("the log should have the reason once, and not the key:\n%s", got)
	}
}

// TestForwarderNeverBlocks fills the queue while the server is down.
func TestForwarderNeverBlocks(t *testing.T) {
	f := NewForwarder(ForwarderConfig{Addr: "127.0.0.1:1", Registerer: prometheus.NewRegistry()})
	line := []byte(strings.Replace(testLine, "hello", strings.Repeat("x", 1<<20), 1))
	for range 10 {
		if n, err := f.Write(line); n != len(line) || err != nil {
			t.Fatal(n, err)
		}
	}
	if got := testutil.ToFloat64(f.records.WithLabelValues(droppedRecord)); got != 3 || f.queuedBytes > maxQueuedBytes {
		t.Errorf("%v records are dropped, and %d bytes queued", got, f.queuedBytes)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	start := time.Now()
	f.Run(ctx, slog.New(slog.DiscardHandler))
	if took := time.Since(start); took > 10*time.Second {
		t.Errorf("the end took %s", took)
	}
	if got := testutil.ToFloat64(f.records.WithLabelValues(droppedRecord)); got != 10 || f.queuedBytes != 0 {
		t.Errorf("after the end %v records are dropped, and %d bytes queued", got, f.queuedBytes)
	}
}
