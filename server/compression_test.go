package server

import (
	"bytes"
	"context"
	"io"
	"maps"
	"runtime"
	"slices"
	"testing"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/stats"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// compressedCounter counts how often each compressed message was sent.
type compressedCounter struct {
	payloadCounter
	messages map[*grpc.PreparedMsg]int
}

func (c *compressedCounter) HandleRPC(_ context.Context, event stats.RPCStats) {
	if sent, ok := event.(*stats.OutPayload); ok && sent.CompressedLength < sent.Length {
		message, _ := sent.Payload.(*grpc.PreparedMsg)
		c.mu.Lock()
		defer c.mu.Unlock()
		c.messages[message]++
	}
}

// TestResponseIsCompressedOnce reconnects clients that have all missed the same changes. Half of them use
// compression.
func TestResponseIsCompressedOnce(t *testing.T) {
	m, seen := newStore(t), &compressedCounter{messages: map[*grpc.PreparedMsg]int{}}
	m.apply(t, route(t, "r", "one", "a", "b"), route(t, "s", "two", "a", "b"))
	h := startServer(t, m, func(c *Config) { c.options, c.SubscribeTimeout = []grpc.ServerOption{grpc.StatsHandler(seen)}, 0 })
	have := map[string]string{"shop/gone": "1"}
	keep := h.desired("a", resource.VirtualService).EncodeDeltaFrom(have, virtualServices, nil)
	for i := range 20 {
		client := h.dial(t, []string{"a.example", "b.example"}[i/10])
		e := xdstest.NewDelta(t.Context(), t, client, grpc.UseCompressor([]string{Compressor, "identity"}[i%2]))
		e.Send(&discovery.DeltaDiscoveryRequest{TypeUrl: virtualServices, InitialResourceVersions: have})
		diff(t, "response", encoded(keep), mustEncode(e.Next()))
	}
	wait.True(t, "one compressed message for ten streams", func() bool {
		seen.mu.Lock()
		defer seen.mu.Unlock()
		return seen.messages[nil] == 0 && slices.Equal(slices.Collect(maps.Values(seen.messages)), []int{10})
	})
	wait.True(t, "the message to be forgotten", func() bool {
		runtime.GC()
		for range h.server.compressed.known.Range {
			return false
		}
		return true
	})
}

// FuzzDecompress checks that no input corrupts a decoder's state for the next message.
func FuzzDecompress(f *testing.F) {
	f.Add([]byte("\x28\xb5\x2f\xfd\x04\x00\x29\x00\x00hel"))
	c := &zstdCompressor{}
	decompress := func(in io.Reader) []byte {
		r, err := c.Decompress(io.MultiReader(in)) // hide the underlying buffer, as gRPC's reader does
		if err != nil {
			return nil
		}
		defer r.(io.Closer).Close()
		out, _ := io.ReadAll(io.LimitReader(r, 16<<20)) // the caller checks the output
		return out
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		decompress(bytes.NewReader(data))
		var compressed bytes.Buffer
		w, err := c.Compress(&compressed)
		if err == nil {
			_, err = w.Write(data)
		}
		if err != nil || w.Close() != nil || !bytes.Equal(data, decompress(&compressed)) {
			t.Errorf("the message did not survive: %v", err)
		}
	})
}
