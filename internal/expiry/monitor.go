// Package expiry tracks when the certificates that a process holds or trusts expire, for its metrics and its status.
package expiry

import (
	"cmp"
	"crypto/x509"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/api/intent"
)

const day = 24 * time.Hour

// A Deadline says when a certificate must be replaced.
type Deadline struct {
	Credential           string      // what the certificate is for; one of a fixed set of words, because it is a metric's label
	Holder               intent.Path // the cluster or the intent, if there are many certificates for the credential
	OverdueAt, ExpiresAt time.Time
}

// Of returns the deadline of the certificate that expires first, or nothing if there are none. Its renewal is overdue in
// the last fifth of its lifetime, by which time cert-manager would have renewed it, but for at most 60 days.
func Of(credential string, certificates []*x509.Certificate) []Deadline {
	if len(certificates) == 0 {
		return nil
	}
	c := slices.MinFunc(certificates, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
	return []Deadline{
		{Credential: credential, ExpiresAt: c.NotAfter, OverdueAt: c.NotAfter.Add(-min(c.NotAfter.Sub(c.NotBefore)/5, 60*day))},
	}
}

// A Monitor is a Prometheus collector of deadlines. The zero value is ready to use, and is safe for concurrent use.
type Monitor struct {
	mu      sync.Mutex // guards sources, and is held while they are called
	sources []func() []Deadline
}

// Watch adds a source of current deadlines.
func (m *Monitor) Watch(source func() []Deadline) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sources = append(m.sources, source)
}

// Deadlines returns the deadlines for each credential, ordered by expiry.
func (m *Monitor) Deadlines() map[string][]Deadline {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := map[string][]Deadline{}
	for _, source := range m.sources {
		for _, d := range source() {
			all[d.Credential] = append(all[d.Credential], d)
		}
	}
	for _, list := range all {
		slices.SortFunc(list, func(a, b Deadline) int {
			return cmp.Or(a.ExpiresAt.Compare(b.ExpiresAt), cmp.Compare(a.Holder, b.Holder))
		})
	}
	return all
}

// Overdue removes the deadlines that are not overdue at now.
func Overdue(list []Deadline, now time.Time) []Deadline {
	return slices.DeleteFunc(list, func(d Deadline) bool { return now.Before(d.OverdueAt) })
}

var (
	expirationDesc = prometheus.NewDesc("meshwright_certificate_expiration_timestamp_seconds",
		"When the first certificate for a credential expires, in Unix time.",
		[]string{"credential"}, nil)
	overdueDesc = prometheus.NewDesc("meshwright_certificate_overdue_renewals",
		"Certificates whose renewal is overdue. Each cluster and each intent counts once.",
		[]string{"credential"}, nil)
)

// Describe implements prometheus.Collector.
func (*Monitor) Describe(descs chan<- *prometheus.Desc) {
	descs <- expirationDesc
	descs <- overdueDesc
}

// Collect implements prometheus.Collector.
func (m *Monitor) Collect(metrics chan<- prometheus.Metric) {
	for credential, list := range m.Deadlines() {
		metrics <- prometheus.MustNewConstMetric(expirationDesc, prometheus.GaugeValue, float64(list[0].ExpiresAt.Unix()), credential)
		metrics <- prometheus.MustNewConstMetric(overdueDesc, prometheus.GaugeValue, float64(len(Overdue(list, time.Now()))), credential)
	}
}
