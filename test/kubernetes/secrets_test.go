package kubernetes

import (
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestSecretsBehindAgent checks that an agent behind another one applies all but the Secrets, that the
// cluster keeps those that it has, and that its status says so.
func TestSecretsBehindAgent(t *testing.T) {
	node, direct := startHub(t)
	c := Start(t)
	storeProtectedShop(t, node)
	node.Put(t, shop+"-region", `{metadata: {name: shop-region}, spec: {}}`)
	node.Put(t, "/v2/role-bindings/region", `{metadata: {name: region}, spec: {role: edge, cluster: edge/shop, subjects: [{user: "spiffe://meshwright/edge/edge/shop-region"}]}}`)
	authority, parentAddr := accesstest.NewAuthority(t), process.FreeAddr(t)
	cert, key := authority.ServerFiles()
	parent := meshwright.NewAgent(t, slices.Concat(direct, []string{
		"--join-token", node.JoinToken(t, "edge/shop-region"), "--clusters", "edge/shop", "--xds-tls-addr", parentAddr, "--xds-cert", cert, "--xds-key", key,
	})...)
	parent.Launch(t)
	parent.WaitReady(t)

	own := []string{"--kubeconfig", c.installAgentChart(t, "all")}
	agent := meshwright.NewAgent(t, slices.Concat(direct, own, []string{"--join-token", node.JoinToken(t, "edge/shop")})...)
	agent.Launch(t)
	waitForInstaller(t, node, "InSync")
	agent.Stop(t)
	secrets := func() string { return c.Kubectl(t, "", "get", "secrets", "--namespace=shop", "--output=yaml") }
	before := secrets()

	// A new agent has no Secrets of its own.
	meshwright.NewAgent(t, slices.Concat(own, []string{
		"--join-token", node.JoinToken(t, "edge/shop"), "--hub-clusters", "edge/shop-region", "--hub", strings.Replace(parentAddr, "127.0.0.1", "localhost", 1),
	})...).Launch(t)
	added, body := serviceEntry(t, "bank", "bank.example")
	node.Put(t, added, body)
	wait.ForText(t, wait.Limit, "bank.example", func() string { return c.shopObjects(t) })
	waitForInstaller(t, node, "Rejected")
	wait.ForText(t, wait.Limit, "which never gets this cluster's Secrets", func() string { return node.Run(t, "", "status", "edge/shop") })
	if after := secrets(); after != before || !strings.Contains(after, "tls.key") {
		t.Errorf("the Secrets were\n%s\nand are\n%s", before, after)
	}

	// A Secret that no intent needs any more is deleted.
	node.Delete(t, shopIntents+"/outbound-intents/pay")
	waitForInstaller(t, node, "InSync")
	if n := c.count(t, "secrets", "shop", ""); n != 0 {
		t.Errorf("%d Secrets are left", n)
	}
}
