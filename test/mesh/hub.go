package mesh

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/test/meshwright"
)

// NewReplicated is like [New], but the hub has three nodes and also serves agents.
func NewReplicated(t testing.TB) *Mesh {
	t.Helper()
	skipIfShort(t)
	m := newMesh(t, t.Cleanup)
	authority := accesstest.NewCA(t)
	cert, key := authority.ServerFiles()
	var raftAddrs, tlsAddrs []string
	for i := range 3 {
		ip := fmt.Sprintf("172.31.%d.%d", m.number, 251+i)
		runInRoot(t, fmt.Sprintf("ip address add %s/24 dev %s", ip, m.bridge()))
		node := meshwright.New(t, "--insecure", "plaintext-xds", "--xds-addr", ip+":15010", "--xds-cert", cert, "--xds-key", key)
		m.nodes, m.nodeIPs = append(m.nodes, node), append(m.nodeIPs, ip)
		raftAddrs, tlsAddrs = append(raftAddrs, node.RaftAddr()), append(tlsAddrs, node.TLSAddr())
	}
	for i, node := range m.nodes {
		node.AddFlags("--join", strings.Join(raftAddrs, ","), "--bootstrap-expect", "3")
		node.LaunchUnder(t, "setpriv", "--clear-groups", "--regid", m.groupOf(i))
	}
	for _, node := range m.nodes {
		node.WaitReady(t)
	}
	m.Hub, m.agentFlags = m.nodes[0], []string{"--hub", strings.Join(tlsAddrs, ",")}
	return m
}

// groupOf returns the group ID of a node's process, by which the firewall recognizes the node's connections.
func (m *Mesh) groupOf(node int) string { return fmt.Sprint(60000 + 10*m.number + node) }

// CutOffFirstNode drops all traffic between the other nodes and the node that has the first address of the hub's
// names. Clusters can still reach that node. The mesh must come from [NewReplicated], and the node must not have been
// restarted. m.Hub then is one of the other nodes.
func (m *Mesh) CutOffFirstNode(t testing.TB) {
	t.Helper()
	for i, node := range m.nodes {
		_, port, _ := strings.Cut(node.RaftAddr(), ":")
		rule := "iptables -A OUTPUT -p tcp --dport " + port
		if i > 0 {
			rule += " -m owner --gid-owner " + m.groupOf(0)
		}
		runInRoot(t, rule+" -j DROP")
	}
	m.Hub = m.nodes[1]
}

// Nodes returns the nodes of a mesh from [NewReplicated], with the leader first.
func (m *Mesh) Nodes(t testing.TB) (nodes []*meshwright.Node) {
	t.Helper()
	poll(t, "the hub to have a leader", func() error {
		var members response.List[struct {
			Address string
			Leader  bool
		}]
		m.Hub.Get(t, "/v2/members", &members)
		for _, member := range members.Items {
			i := slices.IndexFunc(m.nodes, func(node *meshwright.Node) bool { return node.RaftAddr() == member.Address })
			if member.Leader && !m.nodes[i].HasExited() {
				nodes = slices.Concat(m.nodes[i:], m.nodes[:i])
				return nil
			}
		}
		return fmt.Errorf("its members are %v", members)
	})
	return nodes
}

// startAgent enrolls an agent for the cluster, and makes it the source of istiod's configuration.
func (c *Cluster) startAgent(t testing.TB) {
	t.Helper()
	m := c.mesh
	c.Agent = meshwright.NewAgent(t, append([]string{"--insecure", "unauthenticated-xds", "--xds-addr", m.HubIP + ":15020", "--join-token", m.Hub.JoinToken(t, "edge/"+c.Name)}, m.agentFlags...)...)
	c.Agent.Launch(t)
	c.Agent.WaitReady(t)
	c.ConfigSource = "xds://" + m.HubIP + ":15020"
}

// DisconnectAgent resets all connections between the agent and the nodes of a mesh from [NewReplicated], until reconnect is called.
func (m *Mesh) DisconnectAgent(t testing.TB) (reconnect func()) {
	t.Helper()
	var rules string
	for _, node := range m.nodes {
		_, port, _ := strings.Cut(node.TLSAddr(), ":")
		rules += "iptables $action OUTPUT -p tcp -m multiport --ports " + port + " ! --tcp-flags RST RST -j REJECT --reject-with tcp-reset\n"
	}
	runInRoot(t, "action=--insert\n"+rules)
	return func() { runInRoot(t, "action=--delete\n"+rules) }
}
