package metricstest

import (
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

// Values returns the values of the counters and gauges in collectors, which may include a registry. Each key is
// the metric name followed by its label values, separated by spaces.
func Values(t testing.TB, collectors ...prometheus.Collector) map[string]float64 {
	t.Helper()
	out := map[string]float64{}
	for _, s := range gather(t, collectors...) {
		out[strings.Join(append([]string{s.name}, s.labels...), " ")] = s.value
	}
	return out
}

// Sum returns the sum of a counter or gauge over the series that have all the given label values.
func Sum(t testing.TB, c prometheus.Collector, name string, labels ...string) (sum float64) {
	t.Helper()
	for _, s := range gather(t, c) {
		isMissing := func(label string) bool { return !slices.Contains(s.labels, label) }
		if s.name == name && !slices.ContainsFunc(labels, isMissing) {
			sum += s.value
		}
	}
	return sum
}

type series struct {
	name   string
	labels []string // label values, sorted by label name
	value  float64
}

func gather(t testing.TB, collectors ...prometheus.Collector) (out []series) {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(collectors...)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			s := series{name: f.GetName(), value: m.GetCounter().GetValue() + m.GetGauge().GetValue()}
			for _, l := range m.GetLabel() {
				s.labels = append(s.labels, l.GetValue())
			}
			if m.Counter != nil || m.Gauge != nil {
				out = append(out, s)
			}
		}
	}
	return out
}
