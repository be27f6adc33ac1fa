package facts

import (
	"context"
	"io"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	logs "go.opentelemetry.io/proto/otlp/collector/logs/v1"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	records "go.opentelemetry.io/proto/otlp/logs/v1"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/grpctest"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

func startReceiver(t *testing.T, known endpoints) (r *receiver, address string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r = &receiver{}
	r.endpoints.Store(&known)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- r.serve(ctx, listener) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return r, listener.Addr().String()
}

// TestForgedRecord checks that a record is charged to the pod at the sender's address, whatever it claims.
func TestForgedRecord(t *testing.T) {
	var entry records.LogRecord
	for key, value := range parseRecord("dst=10.0.0.2:5432 src=10.0.0.1 flags=UF caller=spiffe://a.example/ns/shop/sa/web path=-") {
		entry.Attributes = append(entry.Attributes, &common.KeyValue{Key: key, Value: &common.AnyValue{Value: &common.AnyValue_StringValue{StringValue: value}}})
	}
	request := &logs.ExportLogsServiceRequest{ResourceLogs: []*records.ResourceLogs{{ScopeLogs: []*records.ScopeLogs{{LogRecords: []*records.LogRecord{&entry}}}}}}

	forger, loopback := intent.Pods{Namespace: "other", Selector: "app=forger"}, netip.MustParseAddr("127.0.0.1")
	for name, c := range map[string]struct {
		known endpoints
		want  []intent.FailedCallKey
	}{
		"a pod":           {endpoints{loopback: {pods: forger}, netip.MustParseAddr("10.0.0.2"): {pods: dbPods}}, []intent.FailedCallKey{{Reporter: forger, Reason: "NoConnection", Peer: dbPods, Port: 5432}}},
		"a node":          {endpoints{loopback: {}}, nil},
		"another address": {knownAddresses, nil},
	} {
		r, address := startReceiver(t, c.known)
		_, err := logs.NewLogsServiceClient(grpctest.Dial(t, address)).Export(t.Context(), request)
		var got []intent.FailedCallKey
		for _, f := range r.calls.summarize(time.Now()) {
			got = append(got, f.FailedCallKey)
		}
		if diff := cmp.Diff(c.want, got); diff != "" || (err == nil) != (c.want != nil) {
			t.Errorf("%s: the error is %v, and the calls are (-want +got):\n%s", name, err, diff)
		}
	}
}

func TestConnectionsPerPod(t *testing.T) {
	_, address := startReceiver(t, endpoints{netip.MustParseAddr("127.0.0.1"): {pods: webPods}})
	connect := func() (conn net.Conn, isServed bool) {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		_, err = io.ReadFull(conn, make([]byte, 1)) // an HTTP/2 server sends its settings first
		return conn, err == nil
	}
	var first net.Conn
	for i := range maxConnectionsPerPod + 1 {
		conn, isServed := connect()
		if isServed != (i < maxConnectionsPerPod) {
			t.Fatalf("connection %d is served: %t", i+1, isServed)
		}
		if i == 0 {
			first = conn
		}
	}
	first.Close()
	wait.True(t, "another connection is served", func() bool { _, isServed := connect(); return isServed })
}
