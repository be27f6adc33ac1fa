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
			Name: "meshwright_snapshot_builds_total", Help: "Number of builds, by scope: all (everything), change (the intents that a change affected), or clusters (clusters that had not been built yet).",
		}, []string{"scope"}),
		duration: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "meshwright_snapshot_build_seconds", Help: "Time to build the snapshots after a change.",
			Buckets: prometheus.ExponentialBuckets(0.0001, 4, 10),
		}),
		units: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "meshwright_snapshot_intents_built_total", Help: "Number of times that an intent's objects were regenerated, counted once per cluster.",
		}),
		rebuilt: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "meshwright_snapshot_clusters_changed_total", Help: "Number of times that a build changed a cluster's configuration.",
		}),
		clusters: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "meshwright_snapshot_clusters", Help: "Number of clusters whose snapshot or summary has been built.",
		}),
		cached: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "meshwright_snapshot_cached", Help: "Number of snapshots in memory. Snapshots are kept for clusters that are watched or were watched recently.",
		}),
		objects: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "meshwright_snapshot_objects", Help: "Total number of Istio objects across all clusters. A shared object is counted once per cluster.",
		}),
		problems: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "meshwright_snapshot_problems", Help: "Number of problems that fail an intent on a cluster, or that report stale keys of an issuer.",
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
