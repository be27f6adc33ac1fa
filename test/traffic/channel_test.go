package traffic

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/mesh"
	"github.com/meshwright/meshwright/test/meshwright"
)

// A channel is a documented way in which a cluster receives its objects.
type channel struct {
	name     string
	delivery string // in the cluster record
	source   string // the xDS server of istiod, or "" if istiod reads only from the API server
	hasAgent bool
	command  string // applies the current bundle
	handOver string // runs before another channel takes over
}

// TestRevocationInEachChannel delivers the policies through one channel, switches to another, and revokes a client. For
// two of the services, it is the last client.
func TestRevocationInEachChannel(t *testing.T) {
	t.Parallel()
	c := startChannelCluster(t)
	const apply = "kubectl apply --server-side --force-conflicts "
	hubAddr, agentAddr := c.ConfigSource, "xds://"+c.mesh.HubIP+":15020"
	var (
		pipe      = channel{name: "a pipe", delivery: "both", command: documentedPipe(t)}
		directory = channel{name: "a directory", delivery: "bundle", command: "meshwright bundle shop-1 --out git && " + apply + "-k git"}
		helm      = channel{name: "Helm", delivery: "bundle", command: "helm upgrade --install mesh --take-ownership --force-conflicts --plain-http oci://127.0.0.1:9018/bundles/edge/shop-1"}
		applySet  = channel{
			name: "an ApplySet", delivery: "bundle",
			command:  "meshwright bundle shop-1 --kinds -Namespace | KUBECTL_APPLYSET=true " + apply + "--prune --applyset=bundles.meshwright.io/mesh -f -",
			handOver: "kubectl label istio-io,networkpolicies,services -A -l applyset.kubernetes.io/part-of applyset.kubernetes.io/part-of-",
		}
		installer    = channel{name: "the installer", delivery: "bundle", command: "meshwright bundle install shop-1 --once"}
		takeOver     = channel{name: "the installer", delivery: "bundle", command: installer.command + " --take-over"}
		direct       = channel{name: "xDS", delivery: "xds", source: hubAddr}
		directAndAll = channel{name: "xDS beside copies", delivery: "both", source: hubAddr}
		agent        = channel{name: "the agent", delivery: "both", source: agentAddr, hasAgent: true}
		agentBundle  = channel{name: "the agent without xDS", delivery: "bundle", hasAgent: true}
	)

	for _, test := range [][2]channel{
		{direct, direct},
		{direct, pipe},
		{pipe, pipe},
		{directory, directory},
		{helm, helm},
		{pipe, applySet},
		{pipe, helm},
		{helm, pipe},
		{pipe, installer},
		{helm, installer},
		{applySet, installer},
		{installer, installer},
		{pipe, directAndAll},
		{helm, direct},
		{installer, agent},
		{agent, agent},
		{agent, agentBundle},
		{pipe, agentBundle},
		{agentBundle, agent},
		{agent, takeOver},
		{helm, agent},
	} {
		from, to := test[0], test[1]
		t.Run("from "+from.name+" to "+to.name, func(t *testing.T) {
			c.reset(t)
			c.declare(t, "intern")
			c.use(t, from)
			c.expect(t, 200)
			c.run(t, from.handOver)
			c.use(t, to)

			c.declare(t, "")
			c.run(t, to.command)
			c.expect(t, 403)
			if to.command != "" || to.hasAgent {
				mesh.Await(t, "the API server to lose the client", func() error {
					if specs := c.Kubectl(t, "get authorizationpolicies,networkpolicies -n ${NS} -o jsonpath={.items[*].spec}"); strings.Contains(specs, "intern") {
						return fmt.Errorf("it has %s", specs)
					}
					return nil
				})
			}
		})
	}
}

// documentedPipe returns the command with which the documentation pipes a bundle into kubectl.
func documentedPipe(t *testing.T) string {
	command := regexp.MustCompile(`meshwright bundle shop-1 \| kubectl apply .*`).FindString(testfile.Read(t, repository.Path(t, "docs/tasks/delivery.md")))
	if command == "" {
		t.Fatal("the page does not show how to apply a bundle")
	}
	return command
}

// A channelCluster is a cluster whose channel can be changed.
type channelCluster struct {
	*mesh.Cluster
	mesh                   *mesh.Mesh
	shell                  *doctest.Session
	agent                  *meshwright.Agent
	current                channel
	till, intern, stranger *mesh.Pod
}

func startChannelCluster(t *testing.T) *channelCluster {
	cert, key := accesstest.NewCA(t).ServerFiles()
	m := mesh.New(t, "--xds-cert", cert, "--xds-key", key)
	c := &channelCluster{mesh: m, Cluster: m.AddCluster(t, mesh.ClusterConfig{Name: "shop-1", Fields: "meshCA: cluster"})}
	c.current.source = c.ConfigSource
	for _, app := range []string{"catalog", "vault"} {
		c.Service(t, app)
		c.Pod(t, mesh.PodConfig{App: app})
	}
	c.till, c.intern, c.stranger = c.Pod(t, mesh.PodConfig{App: "till"}), c.Pod(t, mesh.PodConfig{App: "intern"}), c.Pod(t, mesh.PodConfig{App: "stranger"})

	kubeconfig := testfile.Temp(t, m.Kubeconfig()+"current-context: shop-1\n")
	c.shell = m.Hub.NewSession(t, doctest.Config{Env: []string{"KUBECONFIG=" + kubeconfig}})
	c.run(t, `set -o pipefail; kubectl apply -f deploy/kubectl/crd.yaml && kubectl wait --for=condition=Established crd/bundles.meshwright.io &&
		kubectl apply --server-side --field-manager=kubectl-applyset -f deploy/kubectl/bundle.yaml`)
	c.agent = meshwright.NewAgent(t, "--hub", m.Hub.TLSAddr(), "--join-token", m.Hub.JoinToken(t, "edge/shop-1"), "--kubeconfig", kubeconfig,
		"--insecure", "unauthenticated-xds", "--xds-addr", m.HubIP+":15020")
	return c
}

func (c *channelCluster) run(t *testing.T, command string) {
	t.Helper()
	if command != "" {
		c.shell.Exec(t, command)
	}
}

// reset removes everything that a channel has written to the API server.
func (c *channelCluster) reset(t *testing.T) {
	c.setAgent(t, false)
	c.run(t, `kubectl delete istio-io,networkpolicies,services -A -l 'app.kubernetes.io/managed-by in (meshwright,Helm)' --field-selector metadata.namespace!=istio-system &&
		kubectl delete secrets -l owner=helm && kubectl delete configmaps -A --field-selector metadata.name=meshwright-installer`)
	c.Kubectl(t, "label namespace ${NS} meshwright.io/applied-by-")
}

func (c *channelCluster) setAgent(t *testing.T, isRunning bool) {
	switch {
	case isRunning && !c.current.hasAgent:
		c.agent.Launch(t)
		c.agent.WaitReady(t)
	case !isRunning && c.current.hasAgent:
		c.agent.Stop(t)
	}
	c.current.hasAgent = isRunning
}

// use switches to a channel, and delivers the current objects through it.
func (c *channelCluster) use(t *testing.T, next channel) {
	c.Fields = "meshCA: cluster, delivery: " + next.delivery
	c.mesh.Apply(t, c.Record())
	c.setAgent(t, next.hasAgent)
	c.run(t, next.command)
	if next.source != c.current.source {
		c.SetConfigSource(t, next.source)
	}
	c.current = next
}

// declare applies three services with the given client, which may be "". The catalog has another client.
func (c *channelCluster) declare(t *testing.T, client string) {
	documents := `{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: prod, project: "${NS}"}, spec: {
  apps: {catalog: {labels: {app: catalog}}, vault: {labels: {app: vault}}, plain: {labels: {app: plain}}, intern: {labels: {app: intern}}},
  placements: [{apps: [catalog, vault, plain, till, intern], clusters: [shop-1]}]}}`
	for name, fields := range map[string]string{"catalog": "clients: [till, %s]", "vault": "clients: [%s]", "plain": "mesh: none, clients: [%s]"} {
		documents += fmt.Sprintf(`
---
{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: %s, project: "${NS}", group: prod}, spec: {port: 8080, targetPort: 8080, protocol: HTTP, callsBetweenReplicas: deny, `+fields+`}}`, name, client)
	}
	c.mesh.Apply(t, documents)
}

// expect waits until the intern's calls get a status, while the till is admitted and the stranger is not.
func (c *channelCluster) expect(t *testing.T, status int) {
	t.Helper()
	const catalog, vault = "GET http://catalog.${NS}.svc.cluster.local:8080/", "GET http://vault.${NS}.svc.cluster.local:8080/"
	expectCases(t, []callCase{{c.till, catalog, 200}, {c.intern, catalog, status}, {c.intern, vault, status}, {c.stranger, catalog, 403}, {c.stranger, vault, 403}})
}
