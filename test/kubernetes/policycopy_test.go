package kubernetes

import (
	"fmt"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestTakenOverPolicy takes over a policy from a Helm release while an agent keeps copies of the policies in the
// API server. The agent must own the policy once the original is deleted, and must not delete it when the takeover
// is undone.
func TestTakenOverPolicy(t *testing.T) {
	node, flags := startHub(t)
	c := Start(t)
	node.Put(t, shop, `{metadata: {name: shop}, spec: {}}`)
	agent := meshwright.NewAgent(t, append(flags, "--join-token-file", testfile.Temp(t, node.JoinToken(t, "edge/shop")))...)
	agent.AddFlags("--kubeconfig", c.installAgentChart(t, "sidecar"))
	agent.Launch(t)
	waitForInstaller(t, node, "InSync")

	const original = `{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, spec: {action: DENY, rules: [{}]},
		metadata: {name: closed, namespace: default, labels: {app.kubernetes.io/managed-by: Helm}}}`
	c.Kubectl(t, original, "create", "-f", "-")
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

	node.Run(t, meshwright.IstioResources(t, "clusters: [shop]", original), "apply", "-f", "-")
	awaitPolicy("Helm,edge/shop")
	c.Kubectl(t, original, "delete", "-f", "-")
	awaitPolicy("meshwright,edge/shop")

	c.Kubectl(t, original, "replace", "-f", "-")
	node.Run(t, "", "delete", "group", meshwright.OwnGroup, "--cascade")
	awaitPolicy("Helm,")
}
