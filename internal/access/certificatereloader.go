package access

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/internal/credential"
	"github.com/meshwright/meshwright/internal/expiry"
	"github.com/meshwright/meshwright/internal/meshca"
)

// minCheckInterval is the minimum time between reads of the certificate files.
const minCheckInterval = time.Second

// CertificateReloader keeps one listener's certificate, key and client CAs up to date. Handshakes and metric
// scrapes trigger it to reread the files, so renewed files take effect without a restart. If the new files are
// invalid, the previous ones remain in use.
type CertificateReloader struct {
	CertificateConfig
	reloads   *prometheus.CounterVec
	current   atomic.Pointer[tls.Config]
	deadlines atomic.Pointer[[]expiry.Deadline] // of the certificates in current

	mu        sync.Mutex // guards the fields below
	checkedAt time.Time
	lastRead  [][]byte // content of the files, valid or not; nil after a failed read
}

// CertificateConfig names the PEM files of one listener.
type CertificateConfig struct {
	Listener          string // xds, rest or raft; used as a metric label
	CertFile, KeyFile string
	ClientCAFile      string             // CAs for client certificates; if "", no client certificate is requested
	ClientAuth        tls.ClientAuthType // whether a client must have a certificate
	Logger            *slog.Logger
	Registerer        prometheus.Registerer // if nil, metrics are not exported
	Expiry            *expiry.Monitor       // may be nil
}

// NewCertificateReloader loads the files. It returns an error if they are unreadable or invalid.
func NewCertificateReloader(c CertificateConfig) (*CertificateReloader, error) {
	listener := prometheus.Labels{"listener": c.Listener}
	t := &CertificateReloader{
		CertificateConfig: c, checkedAt: time.Now(),
		reloads: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "meshwright_certificate_reloads_total", ConstLabels: listener,
			Help: "Certificate file reloads, by result: served, or failed if the previous files remain in use.",
		}, []string{"result"}),
	}
	for _, result := range []string{"served", "failed"} {
		t.reloads.WithLabelValues(result) // initialize the series to 0 so that alerts can detect the first event
	}
	if _, err := t.readFiles(); err != nil {
		return nil, fmt.Errorf("load the certificate files: %w", err)
	}
	if c.Registerer != nil {
		c.Registerer.MustRegister(t.reloads)
	}
	if c.Expiry != nil {
		c.Expiry.Watch(func() []expiry.Deadline {
			t.CurrentConfig()
			return *t.deadlines.Load()
		})
	}
	return t, nil
}

// ServerConfig returns the configuration for a listener.
func (r *CertificateReloader) ServerConfig() *tls.Config {
	return &tls.Config{
		MinVersion:         tls.VersionTLS12,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return r.CurrentConfig(), nil },
	}
}

// CurrentConfig returns the configuration for a new handshake. It contains the certificate and the client CAs,
// if their files are configured. Callers must not modify it.
func (r *CertificateReloader) CurrentConfig() *tls.Config {
	if r.mu.TryLock() { // otherwise another handshake is reading the files
		if time.Since(r.checkedAt) >= minCheckInterval {
			r.reload()
			r.checkedAt = time.Now()
		}
		r.mu.Unlock()
	}
	return r.current.Load()
}

// reload reads the files again. It logs and counts the result once for each change.
func (r *CertificateReloader) reload() {
	changed, err := r.readFiles()
	if !changed {
		return
	}
	log := r.Logger.With("certFile", r.CertFile, "caFile", r.ClientCAFile)
	if err != nil {
		r.reloads.WithLabelValues("failed").Inc()
		log.Error("failed to load the changed certificate files; still using the previous ones", "error", err)
		return
	}
	r.reloads.WithLabelValues("served").Inc()
	log.Info("certificate files reloaded", "notAfter", r.current.Load().Certificates[0].Leaf.NotAfter)
}

// readFiles replaces the current configuration if the files have changed since they
// were last read.
func (r *CertificateReloader) readFiles() (changed bool, err error) {
	content, err := credential.ReadPEMFiles(r.CertFile, r.KeyFile, r.ClientCAFile)
	if err != nil {
		changed = r.lastRead != nil
		r.lastRead = nil
		return changed, err
	}
	if slices.EqualFunc(content, r.lastRead, bytes.Equal) {
		return false, nil
	}
	r.lastRead = content
	c, err := credential.ParseClientTLS(nil, content[0], content[1])
	if err != nil {
		return true, err
	}
	c.NextProtos = []string{"h2", "http/1.1"}
	if r.ClientCAFile != "" {
		c.ClientAuth = r.ClientAuth
		if c.ClientCAs, err = credential.ParseCAFile(r.ClientCAFile, content[2]); err != nil {
			return true, err
		}
	}
	r.current.Store(c)
	own := meshca.Certificates(string(content[0]))
	trusted := meshca.Certificates(string(content[2]))
	r.deadlines.Store(new(append(expiry.Of(r.Listener, own), expiry.Of(r.Listener+"-ca", trusted)...)))
	return true, nil
}
