package logstore

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type metrics struct {
	append prometheus.Histogram
	faults *prometheus.CounterVec // by kind
	full   prometheus.Gauge
}

// newMetrics registers the log's metrics; reg may be nil.
func newMetrics(reg prometheus.Registerer) *metrics {
	factory := promauto.With(prometheus.WrapRegistererWithPrefix("meshwright_raftstore_", reg))
	m := &metrics{
		append: factory.NewHistogram(prometheus.HistogramOpts{
			Name: "log_append_seconds", Help: "Time to write and sync one batch of log entries.",
			Buckets: prometheus.ExponentialBuckets(0.0001, 2, 18), // 0.1 ms to 13 s
		}),
		faults: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "log_faults_total", Help: "Writes to the log that did not succeed, by kind: full, stalled, failed. The last two stop the node.",
		}, []string{"kind"}),
		full: factory.NewGauge(prometheus.GaugeOpts{
			Name: "disk_full", Help: "1 while the data directory's disk is full and this node does not accept writes, else 0.",
		}),
	}
	for _, kind := range []string{"full", "stalled", "failed"} {
		m.faults.WithLabelValues(kind) // a series that starts with 0 lets an alert see the first event
	}
	return m
}
