package kubernetes

import (
	"crypto/x509"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/internal/meshca/meshcatest"
	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// TestOwnCA follows the page about a company's own CA. The page's CA must be as restricted as a CA from the hub,
// and the join script must install Istio without changing that CA.
func TestOwnCA(t *testing.T) {
	t.Parallel()
	c := startJoiningCluster(t)
	c.record.Gateways, c.record.MeshCA, c.record.TrustDomain = nil, v1.CAFromCluster, "shop-1.mesh.internal"
	c.saveScript(t)
	c.Exec(t, "openssl req -x509 -newkey rsa:2048 -noenc -days 900 -subj /CN=company -keyout root-key.pem -out root-cert.pem")

	blocks := doctest.Blocks(t, "docs/tasks/mesh-ca.md")
	c.Save(t, "extensions.cnf", blocks[0].Content())
	for _, block := range blocks[1:] {
		c.Run(t, block.Commands...)
	}

	read := func(name string) string { return testfile.Read(t, filepath.Join(c.Dir, name)) }
	c.checkOutput(t, listReleases, "agent:1 istio-base:1 istiod:1")
	c.checkOutput(t, `kubectl -n istio-system get secret cacerts -o jsonpath='{.data.cert-chain\.pem}' | base64 -d`, read("cert-chain.pem"))
	c.checkOutput(t, "kubectl -n istio-system get secret cacerts -o jsonpath={.metadata.labels}", "")

	own, err := meshca.Parse(read("cert-chain.pem"), read("ca-key.pem"))
	if err != nil {
		t.Fatal(err)
	}
	fromHub := meshcatest.NewClusterCA(t, meshcatest.NewIssuingCA(t, time.Now()), c.record.TrustDomain, time.Now())
	if diff := cmp.Diff(constraintsOf(fromHub.Chain[0]), constraintsOf(own.Chain[0])); diff != "" {
		t.Errorf("the CA's constraints (-hub +page):\n%s", diff)
	}
}

func constraintsOf(ca *x509.Certificate) map[string]any {
	return map[string]any{
		"path length": ca.MaxPathLen, "critical": ca.PermittedDNSDomainsCritical,
		"permitted URIs": ca.PermittedURIDomains, "permitted email addresses": ca.PermittedEmailAddresses,
		"permitted DNS names": ca.PermittedDNSDomains, "excluded DNS names": ca.ExcludedDNSDomains,
		"excluded IP ranges": ca.ExcludedIPRanges,
	}
}
