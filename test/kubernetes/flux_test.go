//go:build manual

package kubernetes

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

// fluxCRDs are the CRDs for Flux's own kinds.
var fluxCRDs = []CRDs{
	{"github.com/fluxcd/kustomize-controller@v1.7.3", "config/crd/bases/*.yaml"},
	{"github.com/fluxcd/source-controller@v1.7.2", "config/crd/bases/*.yaml"},
}

// TestFlux checks that Flux's kustomize-controller, configured as in docs/tasks/bundles.md, installs a
// cluster's bundle and prunes removed objects. The controller downloads the bundle from the OCI registry. The
// test stands in for Flux's source-controller by resolving the bundle's location.
func TestFlux(t *testing.T) {
	node, c := meshwright.Start(t), Start(t)
	c.InstallCRDs(t, fluxCRDs...)
	storeShop(t, node)
	path, body := serviceEntry(t, "pay", "pay.example")
	node.Put(t, path, body)
	c.Kubectl(t, "", "create", "namespace", "flux-system")
	c.Kubectl(t, "", "create", "namespace", "istio-system")
	c.Kubectl(t, documentedFlux(t), "apply", "-f", "-")

	t.Setenv("KUBECONFIG", c.Kubeconfig)
	t.Setenv("RUNTIME_NAMESPACE", "flux-system")
	process.Start(t, c.command(binary(t, "kustomize-controller"), "--metrics-addr=0", "--health-addr="+process.FreeAddr(t)))
	installed := &checker{cluster: c, selector: "kustomize.toolkit.fluxcd.io/name=mesh"}
	checkFlux(t, node, installed)
	node.Delete(t, path)
	checkFlux(t, node, installed)
}

// documentedFlux returns the Flux objects shown in docs/tasks/bundles.md.
func documentedFlux(t *testing.T) string {
	t.Helper()
	_, text, _ := strings.Cut(testfile.Read(t, deployFile(t, "../docs/tasks/bundles.md")), "```yaml\napiVersion: source.toolkit.fluxcd.io/v1\n")
	text, _, isBlock := strings.Cut("apiVersion: source.toolkit.fluxcd.io/v1\n"+text, "```")
	if !isBlock {
		t.Fatal("docs/tasks/bundles.md has no objects for Flux")
	}
	return text
}

// checkFlux points Flux at the shop's current bundle. It waits until the cluster contains the bundle's objects
// and no other Flux-managed objects, except for Namespaces.
func checkFlux(t *testing.T, node *meshwright.Node, installed *checker) {
	t.Helper()
	const repository = "/v2/bundles/edge/shop"
	var manifest struct {
		Layers []struct {
			Digest string
			Size   int
		}
	}
	node.Get(t, repository+"/manifests/manifests", &manifest)
	layer, c := manifest.Layers[0], installed.cluster
	status, err := json.Marshal(map[string]any{"status": map[string]any{"artifact": map[string]any{
		"url": node.URL() + repository + "/blobs/" + layer.Digest, "digest": layer.Digest, "size": layer.Size,
		"revision": "manifests@" + layer.Digest, "path": "bundle.tar.gz", "lastUpdateTime": time.Now().UTC().Format(time.RFC3339),
	}}})
	if err != nil {
		t.Fatal(err)
	}
	c.Kubectl(t, "", "patch", "--namespace", "flux-system", "ocirepository/mesh", "--subresource=status", "--type=merge", "--patch", string(status))
	wait.Within(t, 2*time.Minute, "Flux to install "+layer.Digest, func() error {
		var kustomization struct {
			Status struct {
				LastAppliedRevision string
				Conditions          []struct{ Type, Status, Message string }
			}
		}
		c.Get(t, "/apis/kustomize.toolkit.fluxcd.io/v1/namespaces/flux-system/kustomizations/mesh", &kustomization)
		if applied := kustomization.Status.LastAppliedRevision; !strings.HasSuffix(applied, layer.Digest) {
			return fmt.Errorf("it has installed %q: %v", applied, kustomization.Status.Conditions)
		}
		return nil
	})
	installed.check(t, "Flux", readBundle(t, node, shop))
}
