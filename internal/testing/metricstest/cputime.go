package metricstest

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/collectors"
)

// CPUTime returns the CPU time that this process has used, on any platform. On a busy machine, it is more
// reliable than wall-clock time.
func CPUTime(t testing.TB) time.Duration {
	t.Helper()
	values := Values(t, collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	seconds, ok := values["process_cpu_seconds_total"]
	if !ok {
		t.Fatal("the CPU time is unknown")
	}
	return time.Duration(seconds * float64(time.Second))
}
