package access_test

import (
	"crypto/x509"
	"log/slog"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/meshwright/meshwright/internal/access"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/expiry"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
)

// TestExpirationMetric renews a certificate. The metric must report the new expiration time even if no client
// connects, so that the alert resolves once its cause is fixed.
func TestExpirationMetric(t *testing.T) {
	ca := accesstest.NewCA(t)
	certFile, keyFile := ca.ServerFiles()
	end := time.Now().AddDate(1, 0, 0).Truncate(time.Second)
	newCert, newKey := ca.WriteFiles(ca.ClientCertificate(&x509.Certificate{NotAfter: end}))
	synctest.Test(t, func(t *testing.T) {
		registry, monitor := prometheus.NewRegistry(), &expiry.Monitor{}
		registry.MustRegister(monitor)
		if _, err := access.NewCertificateReloader(access.CertificateConfig{
			Listener: "rest", CertFile: certFile, KeyFile: keyFile, Logger: slog.New(slog.DiscardHandler), Expiry: monitor,
		}); err != nil {
			t.Fatal(err)
		}
		for from, to := range map[string]string{newCert: certFile, newKey: keyFile} {
			if err := os.Rename(from, to); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(time.Minute) // on synctest's fake clock
		if got := metricstest.Sum(t, registry, "meshwright_certificate_expiration_timestamp_seconds"); got != float64(end.Unix()) {
			t.Errorf("the certificate expires at %v, want %d", got, end.Unix())
		}
	})
}
