package server

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/snapshot/resource"
)

type metrics struct {
	streams         *prometheus.GaugeVec
	waiting         prometheus.Gauge
	unknownClusters *prometheus.CounterVec
	refused         *prometheus.CounterVec
	pushes          *prometheus.CounterVec
	sentBytes       *prometheus.CounterVec
	pushSeconds     prometheus.Histogram
	acks            *prometheus.CounterVec
}

func newMetrics(reg prometheus.Registerer, hasSuccessor func() bool) *metrics {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: "meshwright", Subsystem: "xds", Name: name, Help: help}, labels)
	}
	gauge := func(name, help string) prometheus.GaugeOpts {
		return prometheus.GaugeOpts{Namespace: "meshwright", Subsystem: "xds", Name: name, Help: help}
	}
	m := &metrics{
		streams: prometheus.NewGaugeVec(gauge("streams", "Streams that are being served, by protocol."), []string{"protocol"}),
		waiting: prometheus.NewGauge(gauge("waiting_streams",
			"Streams that are waiting because their cluster is unknown or has too many streams.")),
		unknownClusters: counter("unknown_cluster_streams_total",
			"Streams of unknown clusters, by outcome: waiting, then served or refused; or refused at once.",
			"outcome"),
		refused: counter("refused_total", "Connections and streams that were refused, by reason: a limit or the credentials.",
			"reason"),
		pushes:    counter("pushes_total", "Responses sent, by type and protocol.", "type", "protocol"),
		sentBytes: counter("sent_bytes_total", "Bytes of responses sent, by protocol.", "protocol"),
		pushSeconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Namespace: "meshwright", Subsystem: "xds", Name: "push_seconds",
			Help:    "Time from the publication of a revision's snapshots until a stream has sent its responses.",
			Buckets: prometheus.ExponentialBuckets(0.0001, 4, 10),
		}),
		acks: counter("acks_total",
			"Client replies to xDS responses, by type and result: ack, nack, or stale if a later response was already sent.",
			"type", "result"),
	}
	successor := prometheus.NewGaugeFunc(
		gauge("successor_reported",
			"1 if an agent has told this node in the last 10 minutes that a restored or recovered store has replaced its store, else 0."),
		func() float64 {
			if hasSuccessor() {
				return 1
			}
			return 0
		})
	// Series that start with 0 let an alert see the first event.
	for _, outcome := range []string{"waiting", "served", "refused", "refused at once"} {
		m.unknownClusters.WithLabelValues(outcome)
	}
	for _, reason := range []string{"connections", "streams", "streams per cluster", "credentials"} {
		m.refused.WithLabelValues(reason)
	}
	for _, protocol := range []*protocol{stateOfTheWorld, delta, agentProtocol} {
		m.streams.WithLabelValues(protocol.name)
	}
	for _, t := range resource.XDSTypes {
		m.acks.WithLabelValues(typeNames[t.ID], "nack")
	}
	if reg != nil {
		reg.MustRegister(m.streams, m.waiting, m.unknownClusters, m.refused, m.pushes, m.sentBytes, m.pushSeconds, m.acks, successor)
	}
	return m
}
