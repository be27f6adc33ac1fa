package intentapi_test

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/propagation"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/intentapi"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/raftstore"
)

func TestRevisionAndConsistency(t *testing.T) {
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.RevisionTimeout = 50 * time.Millisecond })
	s.must(201, "PUT", acmePrefix+"edge-1", emptySpec)
	s.must(200, "GET", clustersPath+"?minRevision=1&consistency=linearizable", "")
	late := s.must(504, "GET", clustersPath+"?minRevision=2", "")
	diff(t, "too new", parse(t, `{"type":"urn:meshwright:problem:timeout","title":"Gateway Timeout","status":504,
		"detail":"this node is at revision 1 and did not reach the requested revision in time; try again, or use another node"}`), late.problem(t))
}

func TestMinRevisionWaits(t *testing.T) {
	s := start(t)
	got := make(chan int, 1)
	go func() { got <- s.raw("GET", edge1URL+"?minRevision=1", "").status }()
	s.must(201, "PUT", acmePrefix+"edge-1", emptySpec)
	diff(t, "status", http.StatusOK, <-got)
}

func TestRequestID(t *testing.T) {
	s := start(t)
	diff(t, "given", "trace-1", s.must(200, "GET", clustersPath, "", "X-Request-Id: trace-1").header.Get("X-Request-Id"))
	for _, bad := range []string{"two words", strings.Repeat("x", 129), `"quoted"`} {
		if got := s.must(200, "GET", clustersPath, "", "X-Request-Id: "+bad).header.Get("X-Request-Id"); len(got) != 32 {
			t.Errorf("request id for %q: %q", bad, got)
		}
	}
}

func TestPanic(t *testing.T) {
	f := &faultyStore{}
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.Store = f })
	f.set = func() { panic("secret thing") }
	r := s.raw("GET", clustersPath, "", "X-Request-Id: boom")
	diff(t, "status", 500, r.status)
	diff(t, "problem", parse(t, `{"type":"urn:meshwright:problem:internal","title":"Internal Server Error","status":500,
		"detail":"internal server error: search the node's log for the request ID for details"}`), r.problem(t))
	f.set = nil
	if log := s.log.String(); !strings.Contains(log, "secret thing") || !strings.Contains(log, `"request_id":"boom"`) {
		t.Errorf("the panic is not in the log: %s", log)
	}
	s.must(200, "GET", clustersPath, "") // the server still responds
}

// TestSecrets checks that no response shows a private key.
func TestSecrets(t *testing.T) {
	s := start(t)
	s.fleet()
	key := "c2VjcmV0LWtleQ=="
	in := *s.store.State().Get(servicePath)
	spec := *in.ServiceSpec()
	spec.Expose = &v1.Expose{TLS: &v1.Certificates{ServerCertificate: "c", ServerPrivateKey: key}}
	in.Spec = &spec
	externalServiceKey := intent.Path(groupPath + "/external-services/pay")
	out := intent.Object{Path: externalServiceKey, Metadata: intent.Metadata{Name: "pay"}, Spec: &v1.ExternalServiceSpec{
		App: "basket", Host: "pay.example.com", Port: 443, Protocol: "TLS", TLS: &v1.ExternalServiceTLS{ClientPrivateKey: key},
	}}
	_, err := rules.Commit(t.Context(), s.store, rules.Command{Kind: rules.Transact, At: time.Now(), Ops: []intent.Op{
		{Method: intent.Put, Path: servicePath, Object: &in}, {Method: intent.Create, Path: externalServiceKey, Object: &out},
	}})
	if err != nil {
		t.Fatal(err)
	}
	events := s.events(t.Context(), "?sinceRevision=7")
	answers := []string{
		s.must(200, "GET", servicePath, "").body, s.must(200, "GET", servicesPath, "").body,
		s.must(200, "GET", adapterExternalServices+"/pay", "").body,
		s.must(200, "GET", externalServicesPath+"/pay", "").body, next(t, events).Data, next(t, events).Data,
	}
	for _, a := range answers {
		if strings.Contains(a, key) || !strings.Contains(a, "sha256:") {
			t.Errorf("a response has a key, or no fingerprint: %s", a)
		}
	}
}

func TestTelemetry(t *testing.T) {
	recorder := tracetest.NewSpanRecorder()
	otel.SetTracerProvider(sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(recorder)))
	otel.SetTextMapPropagator(propagation.TraceContext{})
	s := start(t)
	const trace = "4bf92f3577b34da6a3ce929d0e0e4736"
	s.must(201, "PUT", acmePrefix+"edge-1", emptySpec, "X-Request-Id: r-1", "traceparent: 00-"+trace+"-00f067aa0ba902b7-01")
	s.must(404, "GET", acmePrefix+"none", "", "X-Request-Id: r-2")
	s.must(200, "GET", edge1URL, "", "X-Request-Id: r-3")

	metrics := s.must(200, "GET", "/metrics", "").body
	for _, line := range []string{
		`meshwright_rest_requests_total{code="201",method="PUT",route="/v2/clusters/{cluster}"} 1`,
		`meshwright_rest_requests_total{code="404",method="GET",route="/v2/clusters/{cluster}"} 1`,
		`meshwright_rest_request_seconds_count{method="GET",route="/v2/clusters/{cluster}"} 2`,
	} {
		if !strings.Contains(metrics, line) {
			t.Errorf("no %s in the metrics", line)
		}
	}
	want := map[string][]any{
		"r-1": {"audit", "INFO", 201.0, trace}, "r-2": {"request", "INFO", 404.0, nil}, "r-3": {"request", "DEBUG", 200.0, nil},
	}
	got := map[string][]any{}
	for line := range strings.Lines(s.log.String()) {
		var e map[string]any
		parseInto(t, line, &e)
		if id, _ := e["request_id"].(string); want[id] != nil {
			id1 := e["trace_id"]
			if id != "r-1" {
				id1 = nil
			}
			got[id] = append(got[id], e["msg"], e["level"], e["status"], id1)
		}
	}
	diff(t, "events", want, got)
	found := false
	for _, span := range recorder.Ended() {
		found = found || span.Name() == "PUT /v2/clusters/{cluster}" && span.SpanContext().TraceID().String() == trace
	}
	if !found {
		t.Error("no span of the request in the caller's trace")
	}
}

// pipeListener returns the server end of a single unbuffered connection, on which a write blocks until the
// client reads.
type pipeListener struct{ connections chan net.Conn }

func (l pipeListener) Accept() (net.Conn, error) {
	if c, ok := <-l.connections; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error { return nil }

func (l pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

// TestSlowReader checks that the server gives up on a client that does not
// read the response.
func TestSlowReader(t *testing.T) {
	s := start(t, func(c *intentapi.Config, _ *raftstore.Config) { c.WriteTimeout = 50 * time.Millisecond })
	s.fleet()
	for _, request := range []string{
		"GET " + servicePath, "GET /v2/nothing", "DELETE " + accessPath, "GET /metrics", "GET /openapi.yaml",
		"GET " + edge1URL + "/bundle", "GET /v2/backup", "GET /v2/watch?sinceRevision=1",
	} {
		t.Run(request, func(t *testing.T) {
			listener := pipeListener{make(chan net.Conn, 1)}
			closed := make(chan struct{})
			server := &http.Server{Handler: s.handler, ConnState: func(_ net.Conn, state http.ConnState) {
				if state == http.StateClosed {
					close(closed)
				}
			}}
			go func() { _ = server.Serve(listener) }()
			defer server.Close()
			client, end := net.Pipe()
			defer client.Close()
			listener.connections <- end
			defer close(listener.connections)
			if _, err := fmt.Fprintf(client, "%s HTTP/1.1\r\nHost: localhost\r\n\r\n", request); err != nil && !errors.Is(err, io.ErrClosedPipe) {
				t.Fatal(err)
			}
			select {
			case <-closed:
			case <-time.After(10 * time.Second):
				t.Error("the connection is still open")
			}
		})
	}
}
