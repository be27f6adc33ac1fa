package installer

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Metrics are the metrics of an [Installer].
type Metrics struct {
	repairs prometheus.Counter
	failed  prometheus.Gauge
}

// NewMetrics returns metrics with the names meshwright_SUBSYSTEM_…. It registers them unless reg is nil.
func NewMetrics(reg prometheus.Registerer, subsystem string) *Metrics {
	return &Metrics{
		repairs: promauto.With(reg).NewCounter(prometheus.CounterOpts{
			Namespace: "meshwright", Subsystem: subsystem, Name: "repairs_total",
			Help: "Objects in the API server that were repaired after someone else changed or deleted them.",
		}),
		failed: promauto.With(reg).NewGauge(prometheus.GaugeOpts{
			Namespace: "meshwright", Subsystem: subsystem, Name: "failed_objects",
			Help: "Objects that could not be applied to, or deleted from, the API server.",
		}),
	}
}
