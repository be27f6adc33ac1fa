package monitoring

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

// collectedRecord is a log record as the program collector writes it.
type collectedRecord struct {
	Receiver, Severity, TraceID, Body string
	Attributes                        map[string]any
}

// readCollected returns the records of one receiver by their messages, "audit" for one.
func readCollected(collector *process.Process, receiver string) map[string]collectedRecord {
	out := map[string]collectedRecord{}
	for line := range strings.Lines(collector.Logs()) {
		var r collectedRecord
		if json.Unmarshal([]byte(line), &r) != nil || r.Receiver != receiver { // the collector's own log
			continue
		}
		if message, ok := r.Attributes["message"].(string); ok {
			out[message] = r
		} else {
			out[r.Body] = r
		}
	}
	return out
}

// TestLogInCollector sends the log to the Forward receiver of an OpenTelemetry Collector,
// which acknowledges it, and lets the collector read the same log from a file. The first
// records are sent again and again until the collector runs.
func TestLogInCollector(t *testing.T) {
	addr, logFile, config := process.FreeAddr(t), filepath.Join(t.TempDir(), "meshwright.log"), filepath.Join(t.TempDir(), "collector.yaml")
	n := meshwright.Start(t, "--fluentd-endpoint", "tcp://"+addr)
	const traceID = "0af7651916cd43dd8448eb211c80319c"
	header := http.Header{"Traceparent": {"00-" + traceID + "-b7ad6b7169203331-01"}}
	status, _, answer, err := n.Do(t.Context(), http.MethodPut, "/v2/cluster-providers/edge/clusters/a", "{metadata: {name: a}, spec: {}}", header)
	if err != nil || status != http.StatusCreated {
		t.Fatalf("PUT: %d %s %v", status, answer, err)
	}
	testfile.Write(t, config, fmt.Appendf(nil, `
receivers:
  fluentforward:
    endpoint: %s
  filelog:
    include: [%s]
    start_at: beginning
    operators:
      - type: json_parser
        timestamp: {parse_from: attributes.time, layout_type: gotime, layout: "2006-01-02T15:04:05.999999999Z07:00"}
        severity: {parse_from: attributes.level}
        trace: {trace_id: {parse_from: attributes.trace_id}}
`, addr, logFile))
	collected := startProgram(t, repository.Binary(t, "collector", "", "build-telemetry"), config)
	wait.Within(t, 2*wait.Limit, "the collector to have the write", func() error {
		if _, ok := readCollected(collected, "fluentforward")["audit"]; !ok {
			return fmt.Errorf("it has %v", readCollected(collected, "fluentforward"))
		}
		return nil
	})
	n.Stop(t) // the node's last records are sent, too
	testfile.Write(t, logFile, n.Logs())
	wait.Until(t, "the collector to read the file", func() error {
		forwarded, read := readCollected(collected, "fluentforward"), readCollected(collected, "filelog")
		if len(forwarded) < len(read) || len(read) == 0 || read["audit"].TraceID == "" {
			return fmt.Errorf("%d messages came from the node, and %d from the file", len(forwarded), len(read))
		}
		return nil
	})

	forwarded, read := readCollected(collected, "fluentforward")["audit"], readCollected(collected, "filelog")["audit"]
	if read.TraceID != traceID || read.Severity != "Info" {
		t.Errorf("the record of the file has the trace %s and the severity %s", read.TraceID, read.Severity)
	}
	if forwarded.Attributes["fluent.tag"] != "meshwright" {
		t.Errorf("the tag is %v", forwarded.Attributes["fluent.tag"])
	}
	for _, field := range []string{"level", "component", "method", "path", "status", "request_id", "trace_id"} {
		if diff := cmp.Diff(read.Attributes[field], forwarded.Attributes[field]); diff != "" || read.Attributes[field] == nil {
			t.Errorf("%s (-file +forwarded):\n%s", field, diff)
		}
	}
}
