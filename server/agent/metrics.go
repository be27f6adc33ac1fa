package agent

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/stats"

	"github.com/meshwright/meshwright/server/agent/installer"
)

type metrics struct {
	updates      *prometheus.CounterVec
	paused       *prometheus.GaugeVec
	refusedFiles prometheus.Counter
	revision     *prometheus.GaugeVec
	resources    *prometheus.GaugeVec
	connected    *prometheus.GaugeVec
	traffic      *prometheus.CounterVec
	installer    *installer.Metrics
}

func newMetrics(reg prometheus.Registerer, identity *identityFile) *metrics {
	m := &metrics{
		installer: installer.NewMetrics(reg, "agent"),
		updates: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "meshwright_agent_updates_total", Help: "Updates from the hub, by result: applied, not stored, paused, or out of sync.",
		}, []string{"result"}),
		paused: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "meshwright_agent_updates_paused", Help: "1 while the agent has paused updates and the cluster keeps its current configuration, else 0.",
		}, []string{"cluster"}),
		refusedFiles: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "meshwright_agent_refused_files_total", Help: "Stored configurations that were rejected because they were damaged, too old or for another cluster.",
		}),
		revision: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "meshwright_agent_revision", Help: "Revision of the hub's store up to which a cluster's configuration is applied.",
		}, []string{"cluster"}),
		resources: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "meshwright_agent_resources", Help: "Resources in the cluster's current configuration.",
		}, []string{"cluster"}),
		connected: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "meshwright_agent_connected", Help: "1 while the agent is connected to the hub, else 0.",
		}, []string{"cluster"}),
		traffic: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "meshwright_agent_hub_bytes_total", Help: "Compressed bytes of messages to and from the hub, by direction: sent or received.",
		}, []string{"direction"}),
	}
	for _, result := range []string{"applied", "not stored", "paused", "out of sync"} {
		m.updates.WithLabelValues(result) // a series that starts with 0 lets an alert see the first event
	}
	reg.MustRegister(m.updates, m.paused, m.refusedFiles, m.revision, m.resources, m.connected, m.traffic)
	reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "meshwright_agent_certificate_expiration_timestamp_seconds", Help: "When the agent's own certificate expires, in Unix time, or 0 before the agent has joined.",
	}, identity.expiration))
	return m
}

// messageHeader is the size of gRPC's prefix of each message.
const messageHeader = 5

// trafficMeter counts the bytes of messages to and from the hub.
type trafficMeter struct{ bytes *prometheus.CounterVec }

func (m trafficMeter) HandleRPC(_ context.Context, event stats.RPCStats) {
	switch e := event.(type) {
	case *stats.InPayload:
		m.bytes.WithLabelValues("received").Add(float64(e.CompressedLength + messageHeader))
	case *stats.OutPayload:
		m.bytes.WithLabelValues("sent").Add(float64(e.CompressedLength + messageHeader))
	}
}

func (trafficMeter) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context { return ctx }

func (trafficMeter) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context { return ctx }

func (trafficMeter) HandleConn(context.Context, stats.ConnStats) {}
