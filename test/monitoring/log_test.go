package monitoring

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

// collectedRecord is a log record as written by the collector command.
type collectedRecord struct {
	Severity, TraceID string
	Attributes        struct {
		Message, Method, Path string
		Status                int
	}
}

// TestLogInCollector checks that an OpenTelemetry Collector can parse a node's log.
func TestLogInCollector(t *testing.T) {
	logFile, config := filepath.Join(t.TempDir(), "meshwright.log"), filepath.Join(t.TempDir(), "collector.yaml")
	n := meshwright.Start(t)
	const traceID = "0af7651916cd43dd8448eb211c80319c"
	header := http.Header{"Traceparent": {"00-" + traceID + "-b7ad6b7169203331-01"}}
	status, _, answer, err := n.Do(t.Context(), http.MethodPut, "/v2/clusters/a", "{metadata: {name: a}, spec: {}}", header)
	if err != nil || status != http.StatusCreated {
		t.Fatalf("PUT: %d %s %v", status, answer, err)
	}
	n.Stop(t)
	testfile.Write(t, logFile, n.Logs())
	testfile.Write(t, config, fmt.Appendf(nil, `
receivers:
  filelog:
    include: [%s]
    start_at: beginning
    operators:
      - type: json_parser
        timestamp: {parse_from: attributes.time, layout_type: gotime, layout: "2006-01-02T15:04:05.999999999Z07:00"}
        severity: {parse_from: attributes.level}
        trace: {trace_id: {parse_from: attributes.trace_id}}
`, logFile))
	collected := startProgram(t, repository.Binary(t, "collector", "", "build-telemetry"), config)
	want := collectedRecord{Severity: "Info", TraceID: traceID}
	want.Attributes.Message, want.Attributes.Status = "audit", http.StatusCreated
	want.Attributes.Method, want.Attributes.Path = http.MethodPut, "/v2/clusters/a"
	wait.Within(t, 2*wait.Limit, "the collector to read the audit record", func() error {
		for line := range strings.Lines(collected.Logs()) {
			var got collectedRecord
			if json.Unmarshal([]byte(line), &got) == nil && got == want {
				return nil
			}
		}
		return fmt.Errorf("want %+v, got %s", want, collected.Logs())
	})
}
