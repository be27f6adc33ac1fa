package node

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	collector "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	tracev1 "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/grpc"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/testing/grpctest"
	"github.com/meshwright/meshwright/internal/testing/process"
)

// traces is an OTLP collector that stores the spans it receives.
type traces struct {
	collector.UnimplementedTraceServiceServer

	mu    sync.Mutex // guards spans
	spans []*tracev1.Span
}

func (c *traces) Export(_ context.Context, r *collector.ExportTraceServiceRequest) (*collector.ExportTraceServiceResponse, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, resource := range r.ResourceSpans {
		for _, scope := range resource.ScopeSpans {
			c.spans = append(c.spans, scope.Spans...)
		}
	}
	return &collector.ExportTraceServiceResponse{}, nil
}

// chains returns the spans of a trace that descend from parent, in order of start time. Each span is given as
// the chain of span names that leads to it from parent.
func (c *traces) chains(traceID, parent string) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	slices.SortFunc(c.spans, func(a, b *tracev1.Span) int { return cmp.Compare(a.StartTimeUnixNano, b.StartTimeUnixNano) })
	names := map[string]string{parent: ""}
	var out []string
	for _, s := range c.spans {
		above, ok := names[hex.EncodeToString(s.ParentSpanId)]
		if hex.EncodeToString(s.TraceId) != traceID || !ok {
			continue
		}
		name := strings.TrimPrefix(above+" > "+s.Name, " > ")
		names[hex.EncodeToString(s.SpanId)] = name
		out = append(out, name)
	}
	return out
}

// startCollector starts an OTLP collector and returns its URL.
func startCollector(t *testing.T) (*traces, string) {
	t.Helper()
	got, server := &traces{}, grpc.NewServer()
	collector.RegisterTraceServiceServer(server, got)
	return got, "http://" + grpctest.Serve(t, server)
}

// putTraced stores a ServiceEntry as part of the caller's trace.
func putTraced(t *testing.T, n *Node, name, traceParent string) {
	t.Helper()
	mustCall(t, n, 201, "PUT", groupURL+"/istio-resources/"+name, entryBody(name), "Traceparent: "+traceParent)
}

// TestTraces checks that a single trace covers a write from the caller's request to istiod's acknowledgment,
// and that the caller decides whether the request is traced.
func TestTraces(t *testing.T) {
	got, endpoint := startCollector(t)
	c, log := testConfig(t), &process.Log{}
	c.OTLPEndpoint, c.LogOutput = endpoint, log
	n, xdsClient := startWithEntry(t, c, "one")

	const traced, untraced, caller = "0af7651916cd43dd8448eb211c80319c", "1af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331"
	putTraced(t, n, "two", "00-"+traced+"-"+caller+"-01")
	xdsClient.waitFor("one", "one", "two")
	putTraced(t, n, "zero", "00-"+untraced+"-"+caller+"-00")
	xdsClient.waitFor("one", "one", "two", "zero") // ensures that the previous acknowledgment has arrived
	mustStop(t, n)                                 // flushes the spans

	request := "PUT " + intent.KindIstioResource.URLTemplate()
	want := []string{
		request,
		request + " > propose",
		request + " > propose > commit",
		request + " > propose > apply",
		request + " > propose > apply > build",
		request + " > propose > apply > build > push",
		request + " > propose > apply > build > push > acknowledge",
	}
	if diff := gocmp.Diff(want, got.chains(traced, caller)); diff != "" {
		t.Errorf("spans of the trace (-want +got):\n%s", diff)
	}
	if spans := got.chains(untraced, caller); len(spans) > 0 {
		t.Errorf("a trace that its caller does not sample has spans: %v", spans)
	}
	for _, id := range []string{traced, untraced} {
		if id := `"trace_id":"` + id + `"`; strings.Count(log.String(), id) != 1 {
			t.Errorf("the log should have %s once:\n%s", id, log.String())
		}
	}
}

// TestTracesOfOutgoingCalls checks that calls to other systems are traced without their secrets, and that probes are not.
func TestTracesOfOutgoingCalls(t *testing.T) {
	got, endpoint := startCollector(t)
	orchestrator := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer orchestrator.Close()
	c := testConfig(t)
	c.OTLPEndpoint, c.OrchestratorURL = endpoint, orchestrator.URL+"/events?key=secret"
	n, xdsClient := startWithEntry(t, c, "one")
	startGenerator(t, 0, entries("two")).register(t, n, generatorURL, 1, "")
	xdsClient.waitFor("one", "one", "two")
	for _, path := range []string{"/healthz", "/readyz", "/metrics"} {
		mustCall(t, n, 200, "GET", path, "")
	}
	mustStop(t, n)

	spans := fmt.Sprint(got.spans)
	for text, want := range map[string]bool{
		orchestrator.URL + "/events": true, "/Generate": true, "secret": false, "/healthz": false, "/readyz": false, "/metrics": false,
	} {
		if strings.Contains(spans, text) != want {
			t.Errorf("the spans contain %q: %t", text, !want)
		}
	}
}

// TestTraceHeaders checks that a request continues a trace in the formats of Zipkin and Jaeger, and that traceparent takes precedence.
func TestTraceHeaders(t *testing.T) {
	got, endpoint := startCollector(t)
	c := testConfig(t)
	c.OTLPEndpoint = endpoint
	n, _ := startWithEntry(t, c, "one")

	const trace, caller = "af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331"
	headersByTrace := map[string][]string{
		"1" + trace: {"B3: 1" + trace + "-" + caller + "-1"},
		"2" + trace: {"Uber-Trace-Id: 2" + trace + ":" + caller + ":0:1"},
		"3" + trace: {"Traceparent: 00-3" + trace + "-" + caller + "-01", "B3: 4" + trace + "-" + caller + "-1"},
	}
	for _, headers := range headersByTrace {
		mustCall(t, n, 200, "GET", groupURL, "", headers...)
	}
	mustStop(t, n) // flushes the spans

	want := []string{"GET " + intent.KindGroup.URLTemplate()}
	for id, headers := range headersByTrace {
		if spans := got.chains(id, caller); !slices.Equal(spans, want) {
			t.Errorf("%q: the trace contains %q, want %q", headers, spans, want)
		}
	}
}
