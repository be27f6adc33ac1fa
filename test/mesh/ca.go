package mesh

import (
	"crypto/tls"
	"net/http"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/meshca/meshcatest"
)

// IssuingCA returns the CA that signs the CAs of the mesh's clusters. It is created on first use.
func (m *Mesh) IssuingCA(t testing.TB) *meshca.CA {
	t.Helper()
	m.caMu.Lock()
	defer m.caMu.Unlock()
	if m.ca == nil {
		m.ca = meshcatest.NewIssuingCA(t, time.Now())
	}
	return m.ca
}

// ClusterCA returns a new CA for a trust domain, with the constraints that the hub would give it.
func (m *Mesh) ClusterCA(t testing.TB, trustDomain string, revisions ...string) *meshca.CA {
	t.Helper()
	return meshcatest.NewClusterCA(t, m.IssuingCA(t), trustDomain, time.Now(), revisions...)
}

// Certificate returns a certificate that chains to the mesh's root CA. identity can be any identity of the form
// TRUST-DOMAIN/ns/NAMESPACE/sa/ACCOUNT.
func (m *Mesh) Certificate(t testing.TB, identity string) tls.Certificate {
	t.Helper()
	return meshcatest.Issue(t, m.IssuingCA(t), "URI:spiffe://"+Expand(t, identity))
}

// root returns the mesh's root certificate as PEM.
func (m *Mesh) root(t testing.TB) string { return meshca.EncodeCertificates(m.IssuingCA(t).Chain[1]) }

// SetCAExpiry replaces the cluster's CA with a CA that expires at expiry, and restarts istiod.
func (c *Cluster) SetCAExpiry(t testing.TB, expiry time.Time) {
	t.Helper()
	c.writeCA(t, meshcatest.NewClusterCA(t, c.mesh.IssuingCA(t), c.TrustDomain, expiry.Add(-meshca.Lifetime)))
	c.RestartIstiod(t)
	c.WaitForIstiod(t)
}

// ReplaceRoot replaces the CA of the mesh's only cluster with a CA under a new root, and restarts istiod. It
// updates the root certificate in the volumes of the running pods, as a kubelet would.
func (c *Cluster) ReplaceRoot(t testing.TB, running ...*Pod) {
	t.Helper()
	c.mesh.ca = nil
	c.installCA(t)
	c.RestartIstiod(t)
	c.WaitForIstiod(t)
	for _, p := range running {
		p.writeFile(t, "var/run/secrets/istio/root-cert.pem", c.mesh.root(t))
	}
}

// hasCAFromHub reports whether an agent installs the CA. Without an agent, the test issues a CA with the same constraints.
func (c *Cluster) hasCAFromHub() bool { return c.mesh.hasFacts && c.record.MeshCA == v1.CAFromHub }

// requestCA creates the Secret in which the agent stores the CA from the hub, and makes its namespace the agent's.
func (c *Cluster) requestCA(t testing.TB) {
	t.Helper()
	c.Apply(t, "{apiVersion: v1, kind: Secret, metadata: {name: cacerts, namespace: istio-system, labels: {meshwright.io/mesh-ca: hub}}}")
	c.Kubectl(t, "config set-context --current --namespace istio-system")
}

// installCA installs a CA that chains to the mesh's root, unless the cluster has its own CA.
func (c *Cluster) installCA(t testing.TB) {
	t.Helper()
	switch {
	case c.HasOwnCA:
	case c.hasCAFromHub():
		mount[[]byte](t, c, "/api/v1/namespaces/istio-system/secrets/cacerts", c.Dir+"/etc/cacerts")
	case c.record.DataPlane.HasZtunnel(): // Without an agent, the CA has no twin, and ztunnel would reject its constraints.
		c.writeCA(t, c.mesh.IssuingCA(t))
	case c.record.Istio != nil && c.record.Istio.Revision != "":
		c.writeCA(t, c.mesh.ClusterCA(t, c.TrustDomain, c.record.Istio.Revision))
	default:
		c.writeCA(t, c.mesh.ClusterCA(t, c.TrustDomain))
	}
}

// root returns the root certificate of the cluster's pods as PEM.
func (c *Cluster) root(t testing.TB) string {
	t.Helper()
	if !c.HasOwnCA {
		return c.mesh.root(t)
	}
	secret := c.mustRequest(t, http.MethodGet, "/api/v1/namespaces/istio-system/secrets/istio-ca-secret", "")
	return string(fromYAML[corev1.Secret](t, string(secret)).Data["ca-cert.pem"])
}

func (c *Cluster) writeCA(t testing.TB, ca *meshca.CA) {
	t.Helper()
	encoded := meshcatest.Encode(t, ca)
	c.writeFile(t, "etc/cacerts/ca-cert.pem", meshca.EncodeCertificates(ca.Chain[0]))
	c.writeFile(t, "etc/cacerts/ca-key.pem", encoded.PrivateKey)
	c.writeFile(t, "etc/cacerts/cert-chain.pem", encoded.Chain)
	c.writeFile(t, "etc/cacerts/root-cert.pem", c.mesh.root(t))
}
