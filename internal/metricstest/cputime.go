package metricstest

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
)

// CPUTime returns the CPU time that this process has used, on any platform. On a busy machine
// it says more than the clock.
func CPUTime(t testing.TB) time.Duration {
	t.Helper()
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	families, err := registry.Gather()
	for _, family := range families {
		if family.GetName() == "process_cpu_seconds_total" {
			return time.Duration(family.GetMetric()[0].GetCounter().GetValue() * float64(time.Second))
		}
	}
	t.Fatalf("the CPU time is unknown: %v", err)
	return 0
}
