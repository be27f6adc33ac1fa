package mesh

import (
	"cmp"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/test/meshwright"
)

// nodeIP is the address of each cluster's node in its pod network. All of the cluster's servers listen on it.
const nodeIP = "10.244.0.1"

// toIPv6 returns the IPv6 address of the node or pod with the IPv4 address ip in a dual-stack cluster.
func toIPv6(ip string) string { return "fd00::" + strings.ReplaceAll(ip, ".", ":") }

// ClusterConfig describes a cluster. The cluster record is edge/NAME, and the cluster's network is also called
// NAME.
type ClusterConfig struct {
	Name         string
	Region, Zone string
	TrustDomain  string // default cluster.local
	EastWestIP   string // default: a free address
	IngressIP    string // default: a free address
	ConfigSource string // istiod's configuration source; default: the hub, at NAME.edge.example
	HasAgent     bool   // At most one cluster in a mesh from [NewReplicated] may have an agent.

	HasGatewayAPI bool // istiod deploys Gateways, as it always does in ambient mode.
	HasOwnCA      bool // istiod creates its own root, so other clusters do not trust it.

	// ReportsFailedCalls makes the proxies report failed calls to the agent on the node. It requires a mesh from
	// [NewWithFacts].
	ReportsFailedCalls bool

	// ClockOffset moves the clocks of istiod, the proxies and the agent on the node. Kubernetes keeps the real time.
	ClockOffset time.Duration

	Fields string // additional fields for the cluster record's spec, in YAML flow style

	hasRecord bool // The cluster is already registered with the hub.
}

// standardClusters are the clusters that [Mesh.Cluster] can start by name.
var standardClusters = map[string]ClusterConfig{
	"a": {Name: "a", Region: "north", Zone: "north-1", Fields: "istio: {version: 1.31.0}"}, // receives the newest generated fields
	"b": {Name: "b", Region: "north", Zone: "north-2"},
	"c": {Name: "c", Region: "south", Zone: "south-1", TrustDomain: "c.example"},
}

// Cluster is a running cluster. Its [Host] is its node.
type Cluster struct {
	ClusterConfig // with defaults applied
	*Host
	Agent      *meshwright.Agent // nil without HasAgent
	localAgent *process.Process  // the agent on the cluster's node
	WANIP      string            // the node's address, which is the source of the pods' calls to other clusters

	mesh      *Mesh
	record    *v1.ClusterSpec // as of the cluster's start
	istiod    *process.Process
	ztunnel   *ztunnel         // nil unless the record's data plane is ambient or mixed
	discovery corev1.Container // istiod's container, as rendered by its chart
	proxy     map[string]any   // meshConfig.defaultConfig
	podCount  atomic.Int64
	startOnce sync.Once
	isStarted bool

	mu       sync.Mutex // guards gateways
	gateways map[string]*Pod
}

// Cluster returns the cluster a, b or c, starting it on first use. Clusters a and b are in the region north.
// Cluster c is in the region south and has the trust domain c.example.
func (m *Mesh) Cluster(t testing.TB, name string) *Cluster {
	t.Helper()
	config, ok := standardClusters[name]
	if !ok {
		t.Fatalf("there is no standard cluster %q", name)
	}
	return m.AddCluster(t, config)
}

// AddCluster registers a cluster with its three gateways and starts it. If the mesh already has a cluster with
// that name, AddCluster returns the existing cluster.
func (m *Mesh) AddCluster(t testing.TB, config ClusterConfig) *Cluster {
	t.Helper()
	if config.ReportsFailedCalls && !m.hasFacts {
		t.Fatal("ReportsFailedCalls requires a mesh from NewWithFacts")
	}
	m.mu.Lock()
	c := m.clusters[config.Name]
	if c == nil {
		n := len(m.clusters) + 1
		config.TrustDomain = cmp.Or(config.TrustDomain, "cluster.local")
		config.EastWestIP = cmp.Or(config.EastWestIP, fmt.Sprintf("198.18.%d.%d1", m.number, n))
		config.IngressIP = cmp.Or(config.IngressIP, fmt.Sprintf("198.18.%d.%d2", m.number, n))
		if m.hasFacts {
			config.ConfigSource = "xds://" + localAgentAddr
		}
		config.ConfigSource = cmp.Or(config.ConfigSource, "xds://"+config.Name+".edge.example:15010")
		c = &Cluster{ClusterConfig: config, mesh: m, WANIP: fmt.Sprintf("172.31.%d.%d", m.number, n), gateways: map[string]*Pod{}}
		m.clusters[config.Name] = c
	}
	m.mu.Unlock()
	c.startOnce.Do(func() { c.start(m.asOwner(t)) })
	if !c.isStarted {
		t.Fatalf("another test has failed to start the cluster %s", c.Name)
	}
	t.Cleanup(func() {
		if t.Failed() {
			c.logIstiodWarnings(t)
		}
	})
	return c
}

// StartCluster starts the cluster edge/NAME, which must already be registered with the hub. The cluster record
// must have the network NAME, NAME.edge.example in configSourceHosts, and an east-west gateway with an IPv4 address.
func (m *Mesh) StartCluster(t testing.TB, name string) *Cluster {
	t.Helper()
	record := m.readRecord(t, name)
	return m.AddCluster(t, ClusterConfig{
		Name: name, Region: record.Region, Zone: record.Zone, TrustDomain: record.TrustDomain,
		EastWestIP: record.Gateway(v1.EastWest).Addresses[0], hasRecord: true,
	})
}

func (m *Mesh) readRecord(t testing.TB, name string) *v1.ClusterSpec {
	t.Helper()
	var record struct{ Spec *v1.ClusterSpec }
	m.Hub.Get(t, string(intent.ClusterPath("edge", name)), &record)
	return record.Spec
}

func (c *Cluster) start(t testing.TB) {
	t.Helper()
	c.mesh.AddName(t, c.Name+".edge.example", c.mesh.nodeIPs...)
	if !c.hasRecord {
		c.mesh.Apply(t, c.Record())
	}
	c.record = c.mesh.readRecord(t, c.Name)
	if c.HasAgent {
		c.startAgent(t)
	}
	c.Host = newHost(t, nodeIP)
	runInRoot(t, fmt.Sprintf(`ip link add %s master %s up type veth peer wan netns %[1]s
		ip route replace %[4]s via %[3]s; ip route replace %[5]s via %[3]s`, c.netns, c.mesh.bridge(), c.WANIP, c.EastWestIP, c.IngressIP))
	c.Run(t, fmt.Sprintf(`ip address add %s/24 dev wan; ip link set wan up; ip route add default via %s
		ip link add pods address 02:00:00:00:00:01 up type bridge; ip address add %s/16 dev pods
		echo 1 | tee /proc/sys/net/{ipv4/ip_forward,bridge/bridge-nf-call-iptables}
		iptables -t nat -A POSTROUTING -o wan -j MASQUERADE`, c.WANIP, c.mesh.HubIP, nodeIP))
	if c.isDualStack() {
		c.Run(t, "ip address add "+toIPv6(nodeIP)+"/64 dev pods nodad")
	}
	c.startKubernetes(t)
	c.Apply(t, ownObjects)
	if c.hasCAFromHub() {
		c.requestCA(t)
	}
	if c.mesh.hasFacts {
		c.Kubectl(t, "delete authorizationpolicy quarantine --namespace istio-system") // This policy would make every verdict unknown.
		c.RenewJoinToken(t)
		c.startLocalAgent(t)
	}
	c.installIstio(t)
	c.Gateway(t, "eastwest")
	c.isStarted = true
}

// isDualStack reports whether pods also have IPv6 addresses. Services and the wide-area network are always
// IPv4-only.
func (c *Cluster) isDualStack() bool { return c.record.IsDualStack() }

// Record returns the cluster record as a YAML document.
func (c *Cluster) Record() string {
	fields := c.Fields
	if c.ReportsFailedCalls {
		fields = fmt.Sprintf("reportFailedCalls: true, failedCallsAddress: %q, %s", failedCallsAddr, fields)
	}
	return fmt.Sprintf(`apiVersion: meshwright.io/v1
kind: Cluster
metadata: { name: %s }
spec: { network: %[1]s, region: %q, zone: %q, trustDomain: %s, configSourceHosts: [%[1]s.edge.example], allowUnauthenticated: true, gateways: [
  { name: istio-eastwestgateway, role: eastwest, addresses: [%[5]s] },
  { name: istio-ingressgateway, role: ingress, addresses: [%s], tcpPorts: [{ port: 7432, targetPort: 17432 }] },
  { name: istio-egressgateway, role: egress }], %s }
`, c.Name, c.Region, c.Zone, c.TrustDomain, c.EastWestIP, c.IngressIP, fields)
}

// ownObjects are created in each cluster's API server before Meshwright is installed, to simulate a cluster
// that is already in use.
const ownObjects = `
apiVersion: networking.istio.io/v1
kind: ServiceEntry
metadata: { name: billing, namespace: istio-system }
spec:
  hosts: [billing.example.com]
  ports: [{ number: 5432, name: tcp, protocol: TCP }]
  resolution: DNS
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: { name: default, namespace: istio-system }
spec:
  host: "*.local"
  trafficPolicy: { connectionPool: { tcp: { maxConnections: 4096 } } }
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: { name: quarantine, namespace: istio-system }
spec:
  action: DENY
  rules: [{ from: [{ source: { namespaces: [quarantine] } }] }]
---
apiVersion: telemetry.istio.io/v1
kind: Telemetry
metadata: { name: access-log, namespace: istio-system }
spec:
  accessLogging: [{ providers: [{ name: envoy }] }]
`

// CutLink makes the cluster's link to the wide-area network drop all packets, without a reset.
func (c *Cluster) CutLink(t testing.TB) {
	t.Helper()
	c.Run(t, "iptables -t raw -A PREROUTING -i wan -j DROP; iptables -t mangle -A POSTROUTING -o wan -j DROP")
}

// RestoreLink undoes [Cluster.CutLink].
func (c *Cluster) RestoreLink(t testing.TB) {
	t.Helper()
	c.Run(t, "iptables -t raw -D PREROUTING -i wan -j DROP; iptables -t mangle -D POSTROUTING -o wan -j DROP")
}
