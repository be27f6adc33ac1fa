package dnsupdate

import (
	"strings"

	"github.com/prometheus/client_golang/prometheus"
)

type metrics struct {
	updates *prometheus.CounterVec
}

func newMetrics(reg prometheus.Registerer, settings Settings, zones func() []*zone) *metrics {
	m := &metrics{updates: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "meshwright_dnsupdate_messages_total", Help: "Dynamic updates sent to name servers, by zone and result: accepted, refused, or failed (no response).",
	}, []string{"zone", "result"})}
	for _, z := range settings.Zones {
		for _, result := range []string{"accepted", "refused", "failed"} {
			m.updates.WithLabelValues(z.Name, result) // initialize to 0, so that the first update shows as an increase
		}
	}
	reg.MustRegister(m.updates, &nameCollector{zones})
	return m
}

// nameCollector counts the names in each zone at scrape time.
type nameCollector struct{ zones func() []*zone }

var namesDesc = prometheus.NewDesc("meshwright_dnsupdate_names",
	"Names that the leader publishes or withdraws, by zone and state. Only the leader exports this metric.", []string{"zone", "state"}, nil)

func (c *nameCollector) Describe(ch chan<- *prometheus.Desc) { ch <- namesDesc }

func (c *nameCollector) Collect(ch chan<- prometheus.Metric) {
	for _, z := range c.zones() {
		for state, n := range z.counts() {
			ch <- prometheus.MustNewConstMetric(namesDesc, prometheus.GaugeValue, float64(n), z.settings.Name,
				strings.ToLower(string(state)))
		}
	}
}
