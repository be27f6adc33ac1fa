package kubernetes

import (
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestMissingSecrets starts an agent without a hub, after it has stored a configuration without Secrets.
// The agent must apply the other objects, and must not delete the cluster's Secrets.
func TestMissingSecrets(t *testing.T) {
	node, flags := startHub(t)
	c := Start(t)
	storeProtectedShop(t, node)
	own := []string{"--kubeconfig", c.installAgentChart(t, "all", "shop"), "--secret-namespaces=istio-system,shop"}
	agent := meshwright.NewAgent(t, slices.Concat(flags, own, []string{"--join-token", node.JoinToken(t, "edge/shop")})...)
	agent.Launch(t)
	waitForInstaller(t, node, "InSync")
	agent.Stop(t)
	secrets := func() string { return c.Kubectl(t, "", "get", "secrets", "--namespace=shop", "--output=yaml") }
	before := secrets()

	// An agent without permissions receives no Secrets.
	added, body := serviceEntry(t, "bank", "bank.example")
	node.Put(t, added, body)
	agent = meshwright.NewAgent(t, append(flags, "--join-token", node.JoinToken(t, "edge/shop"))...)
	agent.Launch(t)
	agent.WaitReady(t)
	agent.Stop(t)
	node.Stop(t)

	agent.AddFlags(own...)
	agent.Launch(t)
	wait.ForText(t, wait.Limit, "bank.example", func() string { return c.shopObjects(t) })
	node.Launch(t)
	node.WaitReady(t)
	waitForInstaller(t, node, "InSync")
	if after := secrets(); after != before || !strings.Contains(after, "tls.key") {
		t.Errorf("the Secrets were\n%s\nand are\n%s", before, after)
	}

	// A Secret that no intent uses anymore is deleted.
	node.Delete(t, shopGroup+"/external-services/pay")
	waitForInstaller(t, node, "InSync")
	if n := c.count(t, "secrets", "shop", ""); n != 0 {
		t.Errorf("%d Secrets are left", n)
	}
}
