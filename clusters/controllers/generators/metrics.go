package generators

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// metrics are labeled by generator, which is safe because there are few generators.
type metrics struct {
	requests *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
	failing  *prometheus.GaugeVec
}

func newMetrics(reg prometheus.Registerer) *metrics {
	m := &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "meshwright_generator_requests_total", Help: "Number of requests to external generators, by result (ok or failed). Only the leader sends requests.",
		}, []string{"generator", "result"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "meshwright_generator_request_seconds", Help: "Time until an external generator responded or the request failed.",
			Buckets: []float64{.005, .025, .1, .5, 1, 5, 10, 60},
		}, []string{"generator"}),
		failing: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "meshwright_generator_failing_clusters", Help: "Number of clusters for which an external generator is failing. These clusters keep the generator's last valid objects.",
		}, []string{"generator"}),
	}
	if reg != nil {
		reg.MustRegister(m.requests, m.seconds, m.failing)
	}
	return m
}

func (m *metrics) observe(generator string, err error, took time.Duration) {
	result := "ok"
	if err != nil {
		result = "failed"
	}
	m.requests.WithLabelValues(generator, result).Inc()
	m.seconds.WithLabelValues(generator).Observe(took.Seconds())
}

func (m *metrics) setFailing(generator string, clusters int) {
	m.failing.WithLabelValues(generator).Set(float64(clusters))
}

// forget removes the gauge values for a generator that this node no longer calls.
func (m *metrics) forget(generator string) { m.failing.DeleteLabelValues(generator) }
