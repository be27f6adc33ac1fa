package snapshot

import "github.com/prometheus/client_golang/prometheus"

type metrics struct {
	builds   *prometheus.CounterVec
	duration prometheus.Histogram
	units    prometheus.Counter
	rebuilt  prometheus.Counter
	clusters prometheus.Gauge
	cached   prometheus.Gauge
	objects  prometheus.Gauge
	problems prometheus.Gauge
	revision prometheus.Gauge
}

func newMetrics(reg prometheus.Registerer) *metrics {
	m := &metrics{
		builds: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "meshwright_snapshot_builds_total", Help: "Builds, by scope: everything, the units that a change affected, or clusters that were not built yet.",
		}, []string{"scope"}),
		duration: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "meshwright_snapshot_build_seconds", Help: "Time to build the snapshots after a change.",
			Buckets: prometheus.ExponentialBuckets(0.0001, 4, 10),
		}),
		units: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "meshwright_snapshot_intents_built_total", Help: "Intents whose objects were generated again, per cluster.",
		}),
		rebuilt: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "meshwright_snapshot_clusters_changed_total", Help: "Clusters for which a build changed something.",
		}),
		clusters: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "meshwright_snapshot_clusters", Help: "Clusters whose snapshot or summary is built.",
		}),
		cached: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "meshwright_snapshot_cached", Help: "Snapshots in memory: of clusters that are, or were just, watched.",
		}),
		objects: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "meshwright_snapshot_objects", Help: "Istio objects of all clusters, shared ones counted for each.",
		}),
		problems: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "meshwright_snapshot_problems", Help: "Reasons why an intent could not be given to a cluster in full.",
		}),
		revision: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "meshwright_snapshot_revision", Help: "Store revision up to which configuration is built.",
		}),
	}
	if reg != nil {
		reg.MustRegister(m.builds, m.duration, m.units, m.rebuilt, m.clusters, m.cached, m.objects, m.problems, m.revision)
	}
	return m
}
