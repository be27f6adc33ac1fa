package kubernetes

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

// startHub starts a node that serves agents, and returns the flags with which an agent reaches it.
func startHub(t testing.TB) (node *meshwright.Node, agentFlags []string) {
	t.Helper()
	authority := accesstest.NewCA(t)
	cert, key := authority.ServerFiles()
	node = meshwright.Start(t, "--xds-cert", cert, "--xds-key", key)
	return node, []string{"--hub", strings.Replace(node.TLSAddr(), "127.0.0.1", "localhost", 1)}
}

// installAgentChart installs the agent's chart, and returns a kubeconfig with the agent pod's permissions. The
// pod itself does not run, because the cluster has no node.
func (c *Cluster) installAgentChart(t testing.TB, permissions string, secretNamespaces ...string) (kubeconfig string) {
	t.Helper()
	values := "hubs={hub.example:15012},permissions=" + permissions
	for i, name := range secretNamespaces {
		c.Kubectl(t, "apiVersion: v1\nkind: Namespace\nmetadata: {name: "+name+"}", "apply", "--server-side", "-f", "-")
		values += fmt.Sprintf(",secretNamespaces[%d]=%s", i, name)
	}
	c.Helm(t, "upgrade", "--install", "agent", deployFile(t, "helm/meshwright-agent"), "--namespace=istio-system", "--create-namespace",
		"--set="+values)
	serviceAccount := strings.TrimSpace(c.Kubectl(t, "", "create", "token", "agent", "--namespace=istio-system"))
	kubeconfig = c.file("agent.kubeconfig")
	testfile.Write(t, kubeconfig, strings.Replace(testfile.Read(t, c.Kubeconfig), "token: "+token, "token: "+serviceAccount, 1))
	c.Kubectl(t, "", "--kubeconfig", kubeconfig, "config", "set-context", "--current", "--namespace=istio-system")
	return kubeconfig
}

// storeProtectedShop gives the shop a PeerAuthentication, an AuthorizationPolicy, a Secret and a NetworkPolicy.
func storeProtectedShop(t *testing.T, node *meshwright.Node) {
	t.Helper()
	node.Put(t, shop, `{metadata: {name: shop}, spec: {delivery: bundle}}`)
	node.Put(t, shopGroup, `{metadata: {name: g}, spec: {namespace: shop, placements: [{apps: [web], clusters: [shop]}]}}`)
	pair := fleettest.KeyPair()
	node.Put(t, shopGroup+"/external-services/pay", fmt.Sprintf(`{metadata: {name: pay}, spec: {app: web, labels: {app: web}, host: pay.example, port: 80, protocol: HTTP,
		tls: {mode: MUTUAL, clientCertificate: %[1]s, caCertificate: %[1]s, clientPrivateKey: %[2]s}}}`, pair.ServerCertificate, pair.ServerPrivateKey))
	for _, manifest := range []string{
		`{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: web, namespace: shop}, spec: {selector: {matchLabels: {app: web}}, mtls: {mode: STRICT}}}`,
		`{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: web, namespace: shop}, spec: {rules: [{from: [{source: {namespaces: [shop]}}]}]}}`,
		`{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: web, namespace: shop}, spec: {podSelector: {matchLabels: {app: web}}}}`,
	} {
		name, body := meshwright.Raw(t, "edge/shop", manifest)
		node.Put(t, shopResources+name, body)
	}
}

// shopObjects returns a listing of the objects in the shop's namespace, with every field that determines their
// effect.
func (c *Cluster) shopObjects(t *testing.T) string {
	t.Helper()
	return c.Kubectl(t, "", "get", "peerauthentications,authorizationpolicies,networkpolicies,secrets,serviceentries", "--namespace=shop",
		`--output=jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.annotations.istio\.io/dry-run} {.spec} {.data}{"\n"}{end}`)
}

// checkRepairs modifies the shop's objects in several ways, and waits until they are restored. It returns the
// reason for the last repair of each kind.
func (c *Cluster) checkRepairs(t *testing.T) (repairs map[string]string) {
	t.Helper()
	want := c.shopObjects(t)
	secret := c.Kubectl(t, "", "get", "secrets", "--namespace=shop", "--output=jsonpath={.items[0].metadata.name}")
	for _, changes := range [][]string{
		{
			`patch authorizationpolicy web --type=json --patch=[{"op":"add","path":"/spec/rules/-","value":{}}]`,
			`patch peerauthentication web --type=merge --patch={"spec":{"mtls":{"mode":"PERMISSIVE"}}}`,
			`patch networkpolicy web --type=merge --patch={"spec":{"ingress":[{}]}}`,
			`patch secret ` + secret + ` --type=merge --patch={"data":{"added":"eA=="}}`,
		},
		{
			`annotate authorizationpolicy web istio.io/dry-run=true example.com/team=shop`,
			`patch peerauthentication web --type=merge --patch={"spec":{"portLevelMtls":{"80":{"mode":"DISABLE"}}}}`,
			`label networkpolicy web meshwright.io/applied-by-`,
			`delete secret ` + secret,
		},
	} {
		for _, change := range changes {
			c.Kubectl(t, "", append(strings.Fields(change), "--namespace=shop")...)
		}
		wait.Every(t, time.Second/2, wait.Limit, "the repairs", func() error {
			if diff := cmp.Diff(want, c.shopObjects(t)); diff != "" {
				return fmt.Errorf("(-want +got):\n%s", diff)
			}
			return nil
		})
	}
	if team := c.Kubectl(t, "", "get", "authorizationpolicy", "web", "--namespace=shop", `--output=jsonpath={.metadata.annotations.example\.com/team}`); team != "shop" {
		t.Errorf("the annotation of another tool is %q after the repair", team)
	}
	return map[string]string{
		"AuthorizationPolicy": "the object was changed by kubectl-annotate", "PeerAuthentication": "the object was changed by kubectl-patch",
		"NetworkPolicy": "the object was changed by an unknown tool", "Secret": "the object was deleted",
	}
}

// waitForRepairs waits until the shop's status lists exactly the repairs in want, which is keyed by kind.
func waitForRepairs(t *testing.T, node *meshwright.Node, want map[string]string) {
	t.Helper()
	wait.Within(t, 2*time.Minute, "the status to list the repairs", func() error {
		var status response.ClusterStatus
		node.Get(t, shop+"/status", &status)
		got := map[string]string{}
		for _, r := range status.Installer.Repairs {
			got[r.Kind] = r.Message
		}
		if diff := cmp.Diff(want, got); diff != "" {
			return fmt.Errorf("(-want +got):\n%s", diff)
		}
		return nil
	})
}

// TestAgent migrates a cluster from an installer to an agent that has its chart's permissions, and back.
func TestAgent(t *testing.T) {
	node, flags := startHub(t)
	c := Start(t)
	storeProtectedShop(t, node)
	status := func() string { return node.Run(t, "", "status", "edge/shop") }
	tokenFile := testfile.Temp(t, node.JoinToken(t, "edge/shop"))
	agent := meshwright.NewAgent(t, append(flags, "--join-token-file", tokenFile)...)
	agent.Launch(t)
	wait.ForText(t, wait.Limit, "the agent only relays", status)

	// An installer can run alongside an agent that only relays.
	probes := process.FreeAddr(t)
	installer := c.startInstaller(t, node, "--http-addr", probes)
	waitForInstaller(t, node, "InSync")
	waitForRepairs(t, node, c.checkRepairs(t))
	if page, err := process.Get("http://" + probes + "/metrics"); err != nil || !strings.Contains(page, "meshwright_installer_repairs_total 8\n") {
		t.Errorf("the installer's metrics are %s, %v", page, err)
	}
	installed := c.shopObjects(t)

	// Once the agent has permissions, it takes over applying and deleting objects, and the installer stops
	// applying them.
	agent.Stop(t)
	agent.AddFlags("--kubeconfig", c.installAgentChart(t, "all", "shop"), "--secret-namespaces=istio-system,shop")
	agent.Launch(t)
	wait.ForText(t, wait.Limit, "the agent for shop manages this cluster's objects", installer.Logs)
	waitForRepairs(t, node, map[string]string{})
	added, body := serviceEntry(t, "bank", "bank.example")
	node.Put(t, added, body)
	wait.ForText(t, wait.Limit, "bank.example", func() string { return c.shopObjects(t) })
	node.Delete(t, added)
	waitForInstaller(t, node, "InSync")
	if diff := cmp.Diff(installed, c.shopObjects(t)); diff != "" {
		t.Errorf("the agent's objects differ from the installer's:\n%s", diff)
	}

	// The agent repairs objects while the hub is down, even after a restart, and reports the repairs later.
	node.Kill()
	agent.Kill()
	rounds := func() int { return strings.Count(agent.Logs(), "bundle applied") }
	before := rounds()
	agent.Launch(t)
	wait.True(t, "the restarted agent has compared the objects", func() bool { return rounds() > before })
	repairs := c.checkRepairs(t)
	node.Launch(t)
	node.WaitReady(t)
	waitForRepairs(t, node, repairs)
	if n := agent.Metric(t, "meshwright_agent_repairs_total"); n != 8 {
		t.Errorf("the agent counts %v repairs, want 8", n)
	}
	wait.ForText(t, wait.Limit, "the object was changed by kubectl-patch", status)

	// A preexisting object is not repaired, and is not reported as in sync either.
	c.Kubectl(t, `{apiVersion: networking.istio.io/v1, kind: ServiceEntry, metadata: {name: bank, namespace: shop},
		spec: {hosts: [bank.example], ports: [{number: 443, name: tls, protocol: TLS}], resolution: DNS, location: MESH_EXTERNAL}}`, "create", "-f", "-")
	node.Put(t, added, body)
	waitForInstaller(t, node, "InSync")
	c.Kubectl(t, "", "patch", "serviceentry", "bank", "--namespace=shop", "--type=merge", `--patch={"spec":{"exportTo":["other"]}}`)
	wait.ForText(t, wait.Limit, "has fields from kubectl-create and kubectl-patch that change its effect", status)
	node.Delete(t, added)
	waitForInstaller(t, node, "InSync")
	c.Kubectl(t, "", "delete", "serviceentry", "bank", "--namespace=shop")

	// The hub loses its data. The agent joins the new hub and pauses the update, including for objects in the
	// API server.
	node.Kill()
	testfile.Remove(t, node.Dir)
	node.Launch(t)
	node.WaitReady(t)
	node.Put(t, shop, `{metadata: {name: shop}, spec: {delivery: bundle}}`)
	testfile.Write(t, tokenFile, node.JoinToken(t, "edge/shop"))
	agent.Kill()
	agent.Launch(t)
	wait.ForText(t, 2*time.Minute, "an update needs approval", status)
	c.Kubectl(t, "", "delete", "networkpolicy", "web", "--namespace=shop") // its repair shows that the agent has reconciled again
	wait.True(t, "the agent has restored the objects while updates are paused", func() bool { return c.shopObjects(t) == installed })
	node.Run(t, "", "cluster", "resume", "edge/shop", "--confirm")
	waitForInstaller(t, node, "InSync")
	if left := c.shopObjects(t); left != "" {
		t.Errorf("after the update was accepted, these objects are left:\n%s", left)
	}

	// The status explains why nothing is applied.
	installer.Kill()
	c.StopAPIServer()
	storeProtectedShop(t, node)
	wait.ForText(t, wait.Limit, "the agent can't apply objects", status)
	c.StartAPIServer(t)
	waitForInstaller(t, node, "InSync")

	// An installer takes the objects back only with --take-over.
	agent.Stop(t)
	node.Delete(t, shopResources+"networkpolicy-web")
	if out, code := c.install(t, node, "--once", "--accept-new-source"); code != 1 || !strings.Contains(out, "--take-over") {
		t.Errorf("an installer after an agent ends with %d:\n%s", code, out)
	}
	if out, code := c.install(t, node, "--once", "--accept-new-source", "--take-over"); code != 0 {
		t.Errorf("an installer that takes over ends with %d:\n%s", code, out)
	}
	if out, code := c.install(t, node, "--once"); code != 0 || c.count(t, "networkpolicies", "shop", "") != 0 {
		t.Errorf("the next installer ends with %d:\n%s\n%s", code, out, c.shopObjects(t))
	}
}
