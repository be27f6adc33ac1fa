package kubernetes

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestImportedPolicy imports a policy from a Helm release while an agent keeps copies of the policies in the
// API server. The agent must own the policy after the hand-over, and must not delete it after the take-back.
func TestImportedPolicy(t *testing.T) {
	node, flags := startHub(t)
	c := Start(t)
	node.Put(t, shop, `{metadata: {name: shop}, spec: {}}`)
	agent := meshwright.NewAgent(t, append(flags, "--join-token-file", testfile.Temp(t, node.JoinToken(t, "edge/shop")))...)
	agent.AddFlags("--kubeconfig", c.installAgentChart(t, "sidecar"))
	agent.Launch(t)
	waitForInstaller(t, node, "InSync")
	i := istiod.Start(t, istiod.Config{ConfigSource: agent.XDSAddr(), Kubeconfig: c.Kubeconfig, Env: []string{"PILOT_ENABLE_GATEWAY_API=false"}})

	c.Kubectl(t, `{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, spec: {action: DENY, rules: [{}]},
		metadata: {name: closed, namespace: default, labels: {app.kubernetes.io/managed-by: Helm}}}`, "create", "-f", "-")
	awaitPolicy := func(owners string) {
		t.Helper()
		waitForInstaller(t, node, "InSync")
		wait.Until(t, "the policy to belong to "+owners, func() error {
			got := c.Kubectl(t, "", "get", "authorizationpolicies", "--namespace=default",
				`--output=jsonpath={.items[*].spec} {..labels.app\.kubernetes\.io/managed-by},{..annotations.meshwright\.io/agent}`)
			if want := `{"action":"DENY","rules":[{}]} ` + owners; got != want {
				return fmt.Errorf("got %s, want %s", got, want)
			}
			return nil
		})
	}

	backup := filepath.Join(t.TempDir(), "backup.yaml")
	node.Run(t, "", "import", "edge/shop", "--kubeconfig", c.Kubeconfig)
	awaitPolicy("Helm,edge/shop")
	node.Run(t, "", "import", "hand-over", "edge/shop", "--kubeconfig", c.Kubeconfig, "--istiod", i.MonitoringURL(), "--backup", backup)
	awaitPolicy("meshwright,edge/shop")
	node.Run(t, "", "import", "take-back", "edge/shop", "--kubeconfig", c.Kubeconfig, "--backup", backup)
	awaitPolicy("Helm,")
}
