package accesstest

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/url"
	"testing"
	"time"
)

// CA is a test CA for local servers and clients.
type CA struct {
	CAFile string // PEM
	Pool   *x509.CertPool

	t    testing.TB
	pair tls.Certificate
}

// NewCA returns a CA with a new key.
func NewCA(t testing.TB) *CA {
	t.Helper()
	a := &CA{t: t, Pool: x509.NewCertPool()}
	a.pair = a.sign(&x509.Certificate{IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign})
	a.CAFile = writePEM(t, "ca.pem", "CERTIFICATE", a.pair.Certificate[0])
	a.Pool.AddCert(a.pair.Leaf)
	return a
}

// ClientCertificate signs a client certificate with the names in template. The certificate is valid for an hour
// unless template sets NotAfter.
func (a *CA) ClientCertificate(template *x509.Certificate) tls.Certificate {
	a.t.Helper()
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	return a.sign(template)
}

// ClusterCertificate signs a client certificate that grants the cluster role for cluster, which has the form
// provider/cluster.
func (a *CA) ClusterCertificate(cluster string) tls.Certificate {
	a.t.Helper()
	return a.ClientCertificate(&x509.Certificate{URIs: []*url.URL{{Scheme: "spiffe", Host: "mesh.example", Path: "/cluster/" + cluster}}})
}

// ServerCertificate signs a server certificate for localhost, 127.0.0.1 and the given names.
func (a *CA) ServerCertificate(names ...string) tls.Certificate {
	a.t.Helper()
	return a.sign(&x509.Certificate{
		DNSNames: append(names, "localhost"), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	})
}

// WorkloadCertificate signs a certificate like that of a sidecar.
func (a *CA) WorkloadCertificate(id *url.URL) tls.Certificate {
	a.t.Helper()
	return a.sign(&x509.Certificate{
		URIs:        []*url.URL{id},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	})
}

// ServerFiles writes a new [CA.ServerCertificate] and its key.
func (a *CA) ServerFiles(names ...string) (certFile, keyFile string) {
	a.t.Helper()
	return a.WriteFiles(a.ServerCertificate(names...))
}

// WriteFiles writes a certificate and its key.
func (a *CA) WriteFiles(pair tls.Certificate) (certFile, keyFile string) {
	a.t.Helper()
	key, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	if err != nil {
		a.t.Fatal(err)
	}
	return writePEM(a.t, "cert.pem", "CERTIFICATE", pair.Certificate[0]), writePEM(a.t, "key.pem", "PRIVATE KEY", key)
}

// sign generates a key and signs a certificate for it. The first certificate is the CA's own, and is
// self-signed.
func (a *CA) sign(template *x509.Certificate) tls.Certificate {
	a.t.Helper()
	key := NewKey(a.t) // x509 chooses a random serial number.
	if template.NotAfter.IsZero() {
		template.NotBefore, template.NotAfter = time.Now().Add(-time.Minute), time.Now().Add(time.Hour)
	}
	parent := a.pair.Leaf
	signer := a.pair.PrivateKey
	if parent == nil {
		parent = template
		signer = key
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), signer)
	if err != nil {
		a.t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		a.t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}
}
