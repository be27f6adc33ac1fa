package monitoring

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/faults"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
)

// startJaeger starts a Jaeger and returns the URLs of its collector and of its API.
func startJaeger(t *testing.T) (otlp, api string) {
	t.Helper()
	otlp, api = process.FreeAddr(t), process.FreeAddr(t)
	args := []string{"--collector.otlp.enabled=true", "--collector.otlp.grpc.host-port=" + otlp, "--query.http-server.host-port=" + api}
	for _, unused := range []string{
		"admin.http", "collector.grpc-server", "collector.http-server", "collector.otlp.http", "http-server", "query.grpc-server",
	} {
		args = append(args, "--"+unused+".host-port=127.0.0.1:0")
	}
	for _, unused := range []string{"jaeger-binary", "jaeger-compact", "zipkin-compact"} {
		args = append(args, "--processor."+unused+".server-host-port=127.0.0.1:0")
	}
	startProgram(t, repository.Binary(t, "jaeger", "", "build-telemetry"), args...)
	wait.Within(t, 2*time.Minute, "Jaeger to start", func() error { return process.GetJSON("http://"+api+"/api/services", new(any)) })
	return "http://" + otlp, "http://" + api
}

// jaegerTrace is a trace as Jaeger's API shows it.
type jaegerTrace struct {
	Spans []struct {
		SpanID, OperationName, ProcessID string
		StartTime                        int64 // in microseconds
		References                       []struct{ RefType, TraceID, SpanID string }
	}
	Processes map[string]struct {
		Tags []struct {
			Key   string
			Value any
		}
	}
}

// spanPaths returns one path per span, which contains the span's node and the names of its ancestors. Request
// spans are named only by their HTTP method. The error identifies a span that starts before its parent.
func (trace jaegerTrace) spanPaths(nodes map[string]string) (paths []string, err error) {
	byID := map[string]int{}
	for i, s := range trace.Spans {
		byID[s.SpanID] = i
	}
	var path func(i int) string
	path = func(i int) string {
		s, above := trace.Spans[i], ""
		for _, r := range s.References {
			if parent, ok := byID[r.SpanID]; ok && r.RefType == "CHILD_OF" {
				above = path(parent) + " > "
				if trace.Spans[parent].StartTime > s.StartTime {
					err = fmt.Errorf("%s starts before %s", s.OperationName, trace.Spans[parent].OperationName)
				}
			}
		}
		name, _, _ := strings.Cut(s.OperationName, " /")
		for _, tag := range trace.Processes[s.ProcessID].Tags {
			if tag.Key == "service.instance.id" {
				return above + name + " (" + nodes[fmt.Sprint(tag.Value)] + ")"
			}
		}
		return above + name
	}
	for i := range trace.Spans {
		paths = append(paths, path(i))
	}
	slices.Sort(paths)
	return slices.Compact(paths), err
}

// TestTraceOfWrite reads the trace of one PUT back from Jaeger. One follower receives the request, the leader
// commits it, and the other follower pushes it to an istiod.
func TestTraceOfWrite(t *testing.T) {
	otlp, api := startJaeger(t)
	store := faults.Start(t, 3, func(_ testing.TB, n *meshwright.Node) { n.AddFlags("--otlp-endpoint", otlp) })
	leader := store.Leader(t, 0, 1, 2)
	first, second := (leader+1)%3, (leader+2)%3
	names := map[string]string{store.Addr(leader): "leader", store.Addr(first): "first", store.Addr(second): "second"}
	istiod.Start(t, istiod.Config{ConfigSource: store.Nodes[second].XDSAddr(2)})

	const traceID = "0af7651916cd43dd8448eb211c80319c"
	name, body := meshwright.Raw(t, "edge/shop-1", `
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata: {name: traced}
spec: {hosts: [traced.example], resolution: DNS, ports: [{number: 80, name: http, protocol: HTTP}]}`)
	path := "/v2/projects/shop/groups/prod/istio-resources/" + name
	header := http.Header{"Traceparent": {"00-" + traceID + "-b7ad6b7169203331-01"}}
	if status, _, answer, err := store.Nodes[first].Do(t.Context(), http.MethodPut, path, body, header); status != http.StatusCreated {
		t.Fatalf("PUT: %d %s %v", status, answer, err)
	}

	const propose = "PUT (first) > propose (first)"
	want := []string{
		"PUT (first)",
		propose,
		propose + " > append forwarded entry (leader)",
		propose + " > append forwarded entry (leader) > commit (leader)",
		propose + " > apply (first)",
		propose + " > apply (first) > build (first)",
		propose + " > apply (leader)",
		propose + " > apply (leader) > build (leader)",
		propose + " > apply (second)",
		propose + " > apply (second) > build (second)",
		propose + " > apply (second) > build (second) > push (second)",
		propose + " > apply (second) > build (second) > push (second) > acknowledge (second)",
	}
	wait.Within(t, time.Minute, "the whole trace to be in Jaeger", func() error {
		var found struct{ Data []jaegerTrace }
		if err := process.GetJSON(api+"/api/traces/"+traceID, &found); err != nil {
			return err
		}
		if len(found.Data) != 1 {
			return fmt.Errorf("there are %d traces", len(found.Data))
		}
		got, err := found.Data[0].spanPaths(names)
		if diff := cmp.Diff(want, got); diff != "" {
			return fmt.Errorf("spans (-want +got):\n%s", diff)
		}
		return err
	})
}
