package kubernetes

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestAgentState replaces an agent with new agents that share only the state Secrets, and that have the chart's
// minimal permissions.
func TestAgentState(t *testing.T) {
	node, flags := startHub(t)
	c := Start(t)
	storeProtectedShop(t, node)
	node.Put(t, shop, `{metadata: {name: shop}, spec: {delivery: xds}}`)
	flags = append(flags, "--kubeconfig", c.installAgentChart(t, "none"), "--relay-only", "--state-secret=agent-state", "--join-token", node.JoinToken(t, "edge/shop"))
	start := func() *meshwright.Agent {
		agent := meshwright.NewAgent(t, flags...)
		agent.Launch(t)
		return agent
	}
	secrets := func() []string {
		return strings.Fields(c.Kubectl(t, "", "get", "secrets", "--namespace=istio-system", "--selector=meshwright.io/agent-state", "--output=name"))
	}
	const resources = `meshwright_agent_resources{cluster="edge/shop"}`
	agent := start()
	agent.WaitReady(t)
	want := agent.Metric(t, resources)
	awaitResources := func() {
		t.Helper()
		agent.WaitReady(t)
		wait.True(t, "the agent serves all resources", func() bool { return agent.Metric(t, resources) == want })
	}
	addEntry := func(name string) {
		path, body := serviceEntry(t, name, name+".example")
		node.Put(t, path, body)
		want++
	}
	if got := secrets(); !slices.Equal(got, []string{"secret/agent-state"}) {
		t.Errorf("a small state is in %v", got)
	}

	// State larger than 1 MiB is split across Secrets, and the parts of earlier configurations are deleted.
	for i := range 15 {
		var noise strings.Builder
		for noise.Len() < 100_000 {
			noise.WriteString(rand.Text())
		}
		name, body := meshwright.Raw(t, "edge/shop", fmt.Sprintf(`{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy,
			metadata: {name: large-%d, namespace: shop, annotations: {noise: %s}}, spec: {podSelector: {matchLabels: {app: other}}}}`, i, &noise))
		node.Put(t, shopResources+name, body)
		want++
	}
	awaitResources()
	if got := secrets(); len(got) != 3 {
		t.Errorf("a large state is in %v, want a head and two parts", got)
	}

	// While the API server is down, an update is served but not acknowledged.
	c.StopAPIServer()
	addEntry("first")
	awaitResources()
	wait.ForText(t, wait.Limit, "the agent's configuration can't be stored", func() string {
		var status response.ClusterStatus
		node.Get(t, shop+"/status", &status)
		if status.Agent == nil {
			return ""
		}
		return status.Agent.AckError
	})
	c.StartAPIServer(t)
	wait.True(t, "the agent has stored the update", func() bool { return agent.Status(t).Connected })

	// After a power failure, a new agent waits for the API server, and needs no hub.
	node.Kill()
	agent.Kill()
	c.StopAPIServer()
	agent = start()
	wait.ForText(t, wait.Limit, "the agent can't read its state", agent.Logs)
	c.StartAPIServer(t)
	awaitResources()

	// An agent on a partitioned Kubernetes node does not overwrite its successor's state.
	old := agent
	old.Pause(t)
	node.Launch(t)
	node.WaitReady(t)
	addEntry("second")
	agent = start()
	awaitResources()
	old.Resume(t)
	wait.True(t, "the old agent has stopped", old.HasExited)
	if old.ExitCode() != 1 || !strings.Contains(old.Logs(), "another agent has changed the stored state") {
		t.Errorf("the old agent ended with %d:\n%s", old.ExitCode(), old.Logs())
	}

	// The next update restores deleted Secrets, and the agent keeps its identity if one part is lost.
	c.Kubectl(t, "", append([]string{"delete", "--namespace=istio-system"}, secrets()...)...)
	addEntry("third")
	awaitResources()
	agent.Stop(t)
	c.Kubectl(t, "", "delete", "--namespace=istio-system", secrets()[1])
	agent = start()
	awaitResources()
	if got := secrets(); len(got) != 3 {
		t.Errorf("the restored state is in %v, want a head and two parts", got)
	}
}

// waitForFailures waits until the installer's status lists exactly the failures in want.
func waitForFailures(t *testing.T, node *meshwright.Node, want ...intent.FailedObject) {
	t.Helper()
	wait.Within(t, 2*time.Minute, "the status to list the failures", func() error {
		var status response.ClusterStatus
		node.Get(t, shop+"/status", &status)
		if status.Installer == nil || status.Sync.Reason != response.ReasonRejected {
			return fmt.Errorf("sync is %+v", status.Sync)
		}
		if diff := cmp.Diff(want, status.Installer.Objects); diff != "" {
			return fmt.Errorf("(-want +got):\n%s", diff)
		}
		return nil
	})
}

// TestAgentLimits checks what an agent must not touch: Secrets in other namespaces, its own connection to the
// hub, and a cluster whose repairs are paused.
func TestAgentLimits(t *testing.T) {
	node, flags := startHub(t)
	c := Start(t)
	storeProtectedShop(t, node)
	kubeconfig := c.installAgentChart(t, "all")
	if out, _ := c.Command(t, "kubectl", "--kubeconfig", kubeconfig, "auth", "can-i", "get", "secrets", "--namespace=shop").Output(); string(out) != "no\n" {
		t.Errorf("can the agent read another namespace's Secrets? %s", out)
	}
	agent := meshwright.NewAgent(t, append(flags, "--kubeconfig", kubeconfig, "--secret-namespaces=istio-system", "--join-token", node.JoinToken(t, "edge/shop"))...)
	agent.Launch(t)
	objects := readBundle(t, node, shop)
	secret := objects[slices.IndexFunc(objects, func(o object) bool { return o["kind"] == "Secret" })]
	waitForFailures(t, node, intent.FailedObject{
		Kind: "Secret", Namespace: "shop", Name: secret.metadata("name"),
		Message: "the agent is not allowed to access Secrets in this namespace: add shop to secretNamespaces in the agent's chart, or to --secret-namespaces",
	})
	agent.Stop(t)
	agent.AddFlags("--kubeconfig", c.installAgentChart(t, "all", "shop"), "--secret-namespaces=shop")
	agent.Launch(t)
	waitForInstaller(t, node, "InSync")

	name, body := meshwright.Raw(t, "edge/shop", `{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy,
			metadata: {name: deny, namespace: istio-system}, spec: {podSelector: {}, policyTypes: [Egress]}}`)
	node.Put(t, shopResources+name, body)
	waitForFailures(t, node, intent.FailedObject{
		Kind: "NetworkPolicy", Namespace: "istio-system", Name: "deny",
		Message: "the object could disconnect the agent from the hub, DNS, the API server or istiod: remove it from the intents, and apply it with kubectl if the cluster needs it",
	})
	if c.count(t, "networkpolicies", "istio-system", "meshwright.io/applied-by") != 0 {
		t.Error("the agent has applied a NetworkPolicy in its own namespace")
	}
	node.Delete(t, shopResources+name)
	waitForInstaller(t, node, "InSync")

	// A pause persists across a restart, until the hub changes the objects.
	c.Kubectl(t, "", "annotate", "configmap", "meshwright-installer", "--namespace=istio-system", "meshwright.io/pause-repairs=ticket 7")
	agent.Stop(t)
	c.Kubectl(t, "", "delete", "networkpolicy", "web", "--namespace=shop")
	agent.Launch(t)
	waitForFailures(t, node, intent.FailedObject{
		Kind: intent.BundleKind, Name: "*",
		Message: `repairs are paused in the cluster ("ticket 7"): to resume, remove the annotation meshwright.io/pause-repairs from the ConfigMap istio-system/meshwright-installer`,
	})
	if c.count(t, "networkpolicies", "shop", "") != 0 {
		t.Error("the agent has repaired an object during a pause")
	}
	node.Delete(t, shopGroup+"/external-services/pay")
	waitForInstaller(t, node, "InSync")
	waitForRepairs(t, node, map[string]string{"ConfigMap": `repairs were paused ("ticket 7"), and resumed because of a new configuration`})
	if c.count(t, "networkpolicies", "shop", "") != 1 || c.count(t, "secrets", "shop", "") != 0 {
		t.Errorf("after the pause, the objects are:\n%s", c.shopObjects(t))
	}
	c.Kubectl(t, "", "delete", "networkpolicy", "web", "--namespace=shop")
	wait.True(t, "the agent repairs again", func() bool { return c.count(t, "networkpolicies", "shop", "") == 1 })
}
