package mesh

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/meshwright"
)

// localAgentAddr is the address at which the agent on a cluster's node serves istiod.
const localAgentAddr = "127.0.0.1:15030"

// failedCallsAddr is the address at which that agent receives reports of failed calls.
const failedCallsAddr = nodeIP + ":15019"

// NewWithFacts is like [New], but each cluster has an agent on its node. The agent serves istiod, and
// reports the facts that it reads from istiod and the API server.
func NewWithFacts(t testing.TB) *Mesh {
	t.Helper()
	skipIfShort(t)
	return startWithFacts(t, t.Cleanup)
}

// SharedWithFacts is like [Shared], but the mesh is set up as by [NewWithFacts].
func SharedWithFacts(t testing.TB) *Mesh {
	t.Helper()
	sharedMu.Lock()
	defer sharedMu.Unlock()
	if sharedWithFacts == nil {
		sharedWithFacts = startWithFacts(t, func(func()) {})
	}
	return sharedWithFacts
}

// NewWithHubCA is like [NewWithFacts], but the hub has an issuing CA. A cluster with `meshCA: hub` receives its CA from the hub.
func NewWithHubCA(t testing.TB) *Mesh {
	t.Helper()
	skipIfShort(t)
	dir := t.TempDir()
	key := base64.StdEncoding.EncodeToString([]byte(rand.Text() + rand.Text())[:32])
	m := startWithFacts(t, t.Cleanup, "--encryption-key-file", testfile.Write(t, dir+"/keys", key))
	m.Hub.Run(t, "", "admin", "ca", "init", "--root", dir+"/root.pem")
	return m
}

func startWithFacts(t testing.TB, atEnd func(func()), flags ...string) *Mesh {
	t.Helper()
	m := newMesh(t, atEnd)
	m.hasFacts = true
	m.Hub = meshwright.Start(m.asOwner(t), append(flags, "--xds-tls-addr", m.HubIP+":15012")...)
	m.agentFlags = []string{"--hub", m.HubIP + ":15012"}
	return m
}

// NewSecure is like [NewWithFacts], but the hub has three nodes from [meshwright.NewSecure], which the test must launch.
func NewSecure(t testing.TB, adminDir string) (m *Mesh, nodes []meshwright.SecureNode) {
	t.Helper()
	skipIfShort(t)
	m = newMesh(t, t.Cleanup)
	var raftAddrs, tlsAddrs []string
	for i := range 3 {
		node := meshwright.NewSecure(t, fmt.Sprintf("172.31.%d.%d", m.number, 251+i), adminDir)
		runInRoot(t, fmt.Sprintf("ip address add %s/24 dev %s", node.IP, m.bridge()))
		nodes, raftAddrs, tlsAddrs = append(nodes, node), append(raftAddrs, node.RaftAddr()), append(tlsAddrs, node.TLSAddr())
	}
	for _, node := range nodes {
		node.AddFlags("--join", strings.Join(raftAddrs, ","), "--bootstrap-expect", "3")
	}
	m.Hub, m.hasFacts, m.agentFlags = nodes[0].Node, true, []string{"--hub", strings.Join(tlsAddrs, ",")}
	return m, nodes
}

// startLocalAgent starts the agent on the cluster's node, and waits until it has a configuration.
func (c *Cluster) startLocalAgent(t testing.TB) {
	t.Helper()
	flags := ""
	if c.ReportsFailedCalls {
		flags = " --failed-calls-addr " + failedCallsAddr + " --insecure unauthenticated-failed-calls"
	}
	agent := c.Host.start(t, fmt.Sprintf(`%s agent %s --join-token-file join-token --xds-addr %s --http-addr 127.0.0.1:15020
		--kubeconfig kubeconfig --istiod http://127.0.0.1:15014%s`, c.withClock(t, meshwright.Binary(t)), strings.Join(c.mesh.agentFlags, " "), localAgentAddr, flags))
	c.localAgent = agent
	poll(t, "the agent to be ready", func() error {
		if agent.HasExited() {
			t.Fatalf("the agent has exited:\n%s", agent.Logs())
		}
		_, err := c.get(15020, "readyz")
		return err
	})
}

// AgentPID returns the process ID of the agent on the cluster's node.
func (c *Cluster) AgentPID() int { return c.localAgent.PID() }

// RestartAgent restarts the agent on the cluster's node, without a new join token.
func (c *Cluster) RestartAgent(t testing.TB) {
	t.Helper()
	c.localAgent.Kill()
	c.startLocalAgent(t)
}

// Reboot restarts the agent and istiod, and replaces pods. The cluster must belong to a mesh from [NewWithFacts].
func (c *Cluster) Reboot(t testing.TB, pods ...*Pod) {
	t.Helper()
	c.localAgent.Kill()
	for _, p := range pods {
		p.Delete(t)
	}
	c.RenewJoinToken(t)
	c.startLocalAgent(t)
	c.RestartIstiod(t)
	for _, p := range pods {
		c.Pod(t, p.PodConfig)
	}
}

// RenewJoinToken writes a new join token, with which the agent can join again. The cluster must belong to a
// mesh from [NewWithFacts].
func (c *Cluster) RenewJoinToken(t testing.TB) {
	t.Helper()
	c.writeFile(t, "join-token", c.mesh.Hub.JoinToken(t, "edge/"+c.Name))
}

// Disconnect resets all connections between the agent and the hub until reconnect is called. Other clusters can
// still reach the gateways.
func (c *Cluster) Disconnect(t testing.TB) (reconnect func()) {
	t.Helper()
	const rules = `iptables -%s OUTPUT -d %s -p tcp --dport 15012 ! --tcp-flags RST RST -j REJECT --reject-with tcp-reset
		iptables -%[1]s INPUT -s %[2]s -p tcp --sport 15012 ! --tcp-flags RST RST -j REJECT --reject-with tcp-reset`
	c.Run(t, fmt.Sprintf(rules, "I", c.mesh.HubIP))
	return func() { c.Run(t, fmt.Sprintf(rules, "D", c.mesh.HubIP)) }
}

// createIstiodPod creates the Pod object from which the agent reads istiod's arguments and variables.
func (c *Cluster) createIstiodPod(t testing.TB) {
	t.Helper()
	container := corev1.Container{Name: c.discovery.Name, Image: "none", Args: c.discovery.Args, Env: c.discovery.Env}
	c.Apply(t, `{apiVersion: v1, kind: ServiceAccount, metadata: {name: istiod, namespace: istio-system}}
---
{apiVersion: v1, kind: Pod, metadata: {name: istiod, namespace: istio-system, labels: {app: istiod}},
  spec: {serviceAccountName: istiod, containers: [`+toJSON(t, container)+`]}}`)
}

// proxyContainer returns the container that sidecar injection would add to the Pod object, or "". Only the
// agent reads this container.
func (p *Pod) proxyContainer(t testing.TB) string {
	t.Helper()
	if p.NoSidecar || !p.Cluster.mesh.hasFacts {
		return ""
	}
	container := corev1.Container{Name: "istio-proxy", Image: "none"}
	for _, variable := range p.Cluster.proxyEnv(p.PodConfig) {
		name, value, _ := strings.Cut(variable, "=")
		container.Env = append(container.Env, corev1.EnvVar{Name: name, Value: value})
	}
	return toJSON(t, container)
}
