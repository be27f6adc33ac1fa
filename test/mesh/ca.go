package mesh

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// RunCA runs the script that keeps the mesh's CAs, as docs/tasks/cluster.md does.
func (m *Mesh) RunCA(t testing.TB, args ...string) {
	t.Helper()
	m.caMu.Lock()
	defer m.caMu.Unlock()
	runInRoot(t, fmt.Sprintf("cd %s; sh %s %s", m.dir, repository.Path(t, "deploy/istiod/ca.sh"), strings.Join(args, " ")))
}

// Certificate returns a certificate below the mesh's root CA for any identity, TRUST-DOMAIN/ns/NAMESPACE/sa/ACCOUNT.
func (m *Mesh) Certificate(t testing.TB, identity string) tls.Certificate {
	t.Helper()
	return issue(t, filepath.Join(m.dir, "root"), "URI:spiffe://"+identity)
}

// SiteCertificate returns a certificate from a CA that [Mesh.RunCA] has added, as somebody who has stolen its key
// would issue it. The alternative names are in OpenSSL's form.
func (m *Mesh) SiteCertificate(t testing.TB, site, names string) tls.Certificate {
	t.Helper()
	return issue(t, filepath.Join(m.dir, site, "ca"), names)
}

// issue returns a certificate, with that of its CA. The CA's files begin with a prefix.
func issue(t testing.TB, prefix, names string) tls.Certificate {
	t.Helper()
	file := filepath.Join(t.TempDir(), "certificate.pem")
	runInRoot(t, fmt.Sprintf(`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj /O=pod \
		-CA %s-cert.pem -CAkey %[1]s-key.pem -keyout %[2]s.key -out %[2]s -addext basicConstraints=CA:FALSE -addext 'subjectAltName=%s'
		cat %[1]s-cert.pem >>%[2]s`, prefix, file, Expand(t, names)))
	certificate, err := tls.LoadX509KeyPair(file, file+".key")
	if err != nil {
		t.Fatal(err)
	}
	return certificate
}

// InstallCRL adds the mesh's current revocation lists to the cluster's cacerts. It waits until istiod has copied them
// to the test's namespace, and updates the volume of its pods, as a kubelet would. Only later pods use the first lists.
func (c *Cluster) InstallCRL(t testing.TB) {
	t.Helper()
	want := testfile.Read(t, filepath.Join(c.mesh.dir, "ca-crl.pem"))
	c.Run(t, "cp "+c.mesh.dir+"/ca-crl.pem etc/next; mv etc/next etc/cacerts/ca-crl.pem; touch etc/cacerts/ca-cert.pem")
	var got string
	poll(t, "istiod to publish the revocation lists", func() error {
		got = c.Kubectl(t, "get configmap istio-ca-crl --ignore-not-found --namespace "+Namespace(t)+` -o 'jsonpath={.data.ca-crl\.pem}'`)
		if strings.TrimSpace(got) != strings.TrimSpace(want) {
			return fmt.Errorf("its ConfigMap has %q", got)
		}
		return nil
	})
	c.writeFile(t, "crl/next", got+"\n")
	c.Run(t, "mv crl/next crl/ca-crl.pem")
}

// withCRLVolume returns a command that gives another one the cluster's revocation lists, if there are any.
func (c *Cluster) withCRLVolume(command string) string {
	const volume = "/var/run/secrets/istio/crl"
	source := filepath.Join(c.Dir, "crl")
	if _, err := os.Stat(source); err != nil {
		return command
	}
	return fmt.Sprintf("unshare --mount sh -ec 'mkdir -p %s; mount -n --bind %s %[1]s; exec %[3]s'", volume, source, command)
}

// SetCAExpiry reissues the certificate of the cluster's CA with another expiry, and restarts istiod.
func (c *Cluster) SetCAExpiry(t testing.TB, expiry time.Time) {
	t.Helper()
	load := func(prefix string) tls.Certificate {
		pair, err := tls.LoadX509KeyPair(prefix+"-cert.pem", prefix+"-key.pem")
		if err != nil {
			t.Fatal(err)
		}
		return pair
	}
	root, ca := load(filepath.Join(c.mesh.dir, "root")), load(filepath.Join(c.Dir, "etc/cacerts/ca")).Leaf
	ca.NotAfter = expiry
	der, err := x509.CreateCertificate(rand.Reader, ca, root.Leaf, ca.PublicKey, root.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}

	c.writeFile(t, "etc/cacerts/ca-cert.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})))
	c.Run(t, "cd etc/cacerts; cat ca-cert.pem root-cert.pem >cert-chain.pem")
	c.RestartIstiod(t)
	c.WaitForIstiod(t)
}

// ReplaceRoot gives the mesh's only cluster a CA below a new root, and restarts istiod. It updates the
// root in the volumes of the running pods, as a kubelet would.
func (c *Cluster) ReplaceRoot(t testing.TB, running ...*Pod) {
	t.Helper()
	runInRoot(t, "cd "+c.mesh.dir+"; rm -r root-cert.pem "+c.Name)
	c.installCA(t)
	c.RestartIstiod(t)
	c.WaitForIstiod(t)
	for _, p := range running {
		p.Run(t, "cat "+c.mesh.dir+"/root-cert.pem >var/run/secrets/istio/root-cert.pem")
	}
}

// installCA gives the cluster a CA below the mesh's root.
func (c *Cluster) installCA(t testing.TB) {
	t.Helper()
	c.mesh.RunCA(t, "add", c.Name, c.TrustDomain)
	c.Run(t, "mkdir -p etc/cacerts; cp "+c.mesh.dir+"/"+c.Name+"/{ca-cert,ca-key,root-cert,cert-chain}.pem etc/cacerts")
}
