package mesh

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// upstreamEnvoyEnv is the whole difference to a user's istiod, with the lack of a default provider of
// metrics. Upstream Envoy does not have these filters of Istio's own proxy.
var upstreamEnvoyEnv = []string{"PILOT_ENABLE_METADATA_EXCHANGE=false", "PILOT_ENABLE_ALPN_FILTER=false"}

// IstioFile returns the path of a file in the source of the Istio release that the tests use.
func IstioFile(t testing.TB, name string) string {
	t.Helper()
	dir, err := exec.Command("go", "list", "-C", repository.Path(t, "test"), "-m", "-f", "{{.Dir}}", "istio.io/istio").Output()
	if err != nil {
		t.Fatalf("find the module istio.io/istio: %v", err)
	}
	return filepath.Join(strings.TrimSpace(string(dir)), name)
}

// installIstio gives the cluster a CA below the mesh's root, and starts istiod.
func (c *Cluster) installIstio(t testing.TB) {
	t.Helper()
	c.Run(t, fmt.Sprintf(`mkdir -p etc/cacerts; cd etc/cacerts; cp %s/root-cert.pem .
		%s -subj /O=%s -CA root-cert.pem -CAkey %[1]s/root-key.pem -keyout ca-key.pem -out ca-cert.pem
		cat ca-cert.pem root-cert.pem >cert-chain.pem`, c.mesh.dir, makeCertificate, c.Name))
	c.writeFile(t, "bootstrap.json", testfile.Read(t, IstioFile(t, "tools/packaging/common/envoy_bootstrap.json")))
	c.startIstiod(t)
	c.WaitForIstiod(t)
}

func (c *Cluster) startIstiod(t testing.TB) {
	t.Helper()
	var values struct {
		MeshConfig map[string]any
		Env        map[string]string
	}
	if err := yaml.Unmarshal([]byte(testfile.Read(t, repository.Path(t, "deploy/istiod/mesh.yaml"))), &values); err != nil {
		t.Fatal(err)
	}
	values.MeshConfig["trustDomain"] = c.TrustDomain
	values.MeshConfig["configSources"] = []map[string]string{{"address": c.ConfigSource}, {"address": "k8s://"}}
	c.proxy, _ = values.MeshConfig["defaultConfig"].(map[string]any)
	c.writeFile(t, "mesh", toJSON(t, values.MeshConfig))

	// Nothing injects sidecars, so istiod has no webhooks to patch.
	env := append([]string{"CLUSTER_ID=" + c.Name, "POD_NAME=istiod", "VALIDATION_WEBHOOK_CONFIG_NAME=", "INJECTION_WEBHOOK_CONFIG_NAME="}, upstreamEnvoyEnv...)
	for name, value := range values.Env {
		env = append(env, name+"="+value)
	}
	c.istiod = c.Host.start(t, repository.Binary(t, "istiod", "TEST_ISTIOD", "build-istiod")+" discovery --kubeconfig kubeconfig --meshConfig mesh", env...)
}

// RestartIstiod kills istiod and starts it again. It does not wait until istiod is ready.
func (c *Cluster) RestartIstiod(t testing.TB) {
	t.Helper()
	c.istiod.Kill()
	c.startIstiod(c.mesh.asOwner(t))
}

// WaitForIstiod waits until istiod has its whole configuration and serves proxies.
func (c *Cluster) WaitForIstiod(t testing.TB) {
	t.Helper()
	poll(t, "istiod to be ready", func() error {
		if c.istiod.HasExited() {
			t.Fatalf("istiod has exited:\n%s", c.istiod.Logs())
		}
		_, err := c.get(8080, "ready")
		return err
	})
}

// Debug returns a page of istiod below /debug, such as configz or syncz.
func (c *Cluster) Debug(t testing.TB, page string) string {
	t.Helper()
	body, err := c.get(15014, "debug/"+page)
	if err != nil {
		t.Fatal(err)
	}
	return body
}

func (c *Cluster) logIstiodWarnings(t testing.TB) {
	lines := slices.DeleteFunc(strings.Split(c.istiod.Logs(), "\n"), func(line string) bool {
		return !strings.Contains(line, "\twarn\t") && !strings.Contains(line, "\terror\t")
	})
	t.Logf("the last warnings of istiod on %s:\n%s", c.Name, strings.Join(lines[max(0, len(lines)-8):], "\n"))
}

func toJSON(t testing.TB, v any) string {
	t.Helper()
	text, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
