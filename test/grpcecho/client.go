package grpcecho

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/xds"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/meshwright/meshwright/test/proxy"
)

// timeout is the limit for one call. The first call also waits for the
// configuration.
const timeout = 10 * time.Second

// Client calls a service through an istiod's routing.
type Client struct {
	conn *grpc.ClientConn
	ctx  context.Context // the test's context
}

// Dial returns a client in the default namespace. target is a host:port in the mesh, which istiod resolves.
// Each client has its own xDS connection, and is closed when the test ends.
func Dial(t testing.TB, istiodXDSAddr, target string) *Client {
	t.Helper()
	return DialAs(t, istiodXDSAddr, target, proxy.Node{})
}

// DialAs is like Dial, but takes the client's namespace, labels, cluster and locality from node.
func DialAs(t testing.TB, istiodXDSAddr, target string, node proxy.Node) *Client {
	t.Helper()
	boot, err := bootstrap(istiodXDSAddr, node)
	if err != nil {
		t.Fatalf("making a bootstrap for %s: %v", target, err)
	}
	resolver, err := xds.NewXDSResolverWithConfigForTesting(boot)
	if err != nil {
		t.Fatalf("making a resolver for %s: %v", target, err)
	}
	conn, err := grpc.NewClient("xds:///"+target,
		grpc.WithResolvers(resolver),
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatalf("dialing %s: %v", target, err)
	}
	t.Cleanup(func() { conn.Close() })
	return &Client{conn, t.Context()}
}

// Call makes one call and returns the name of the server that responded. header holds alternating names and
// values.
func (c *Client) Call(header ...string) (string, error) {
	ctx, cancel := context.WithTimeout(c.ctx, timeout)
	defer cancel()
	ctx = metadata.AppendToOutgoingContext(ctx, header...)
	out := new(wrapperspb.StringValue)
	if err := c.conn.Invoke(ctx, Method, new(wrapperspb.StringValue), out); err != nil {
		return "", err
	}
	return out.GetValue(), nil
}

// Calls makes n sequential calls and returns the number of responses per server. Failed calls are counted under
// "error: " followed by the status code.
func (c *Client) Calls(n int) map[string]int {
	counts := map[string]int{}
	for range n {
		name, err := c.Call()
		if err != nil {
			name = fmt.Sprint("error: ", status.Code(err))
		}
		counts[name]++
	}
	return counts
}

// bootstrap returns the bootstrap configuration for gRPC's xDS client.
func bootstrap(server string, node proxy.Node) ([]byte, error) {
	n := node.Proto()
	meta := n.GetMetadata().AsMap()
	meta["GENERATOR"] = "grpc" // istiod's generator for proxyless clients
	l := n.GetLocality()
	// gRPC rejects a cluster with ISTIO_MUTUAL unless a certificate provider named "default" is configured.
	// Dial uses plaintext credentials, so the provider is never started and its files need not exist.
	none := map[string]any{
		"certificate_file": "/nonexistent", "private_key_file": "/nonexistent", "ca_certificate_file": "/nonexistent",
	}
	return json.Marshal(map[string]any{
		"certificate_providers": map[string]any{
			"default": map[string]any{"plugin_name": "file_watcher", "config": none},
		},
		"xds_servers": []any{map[string]any{
			"server_uri":      server,
			"channel_creds":   []any{map[string]any{"type": "insecure"}},
			"server_features": []any{"xds_v3"},
		}},
		"node": map[string]any{
			"id":       n.GetId(),
			"metadata": meta,
			"locality": map[string]any{"region": l.GetRegion(), "zone": l.GetZone(), "sub_zone": l.GetSubZone()},
		},
	})
}
