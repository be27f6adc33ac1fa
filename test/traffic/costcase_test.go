package traffic

import (
	"fmt"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/test/mesh"
)

// A costCase is a cluster with ten services in each team's namespace. A service has two clients in its own team, and
// one in the next team.
type costCase struct {
	name         string
	local        int    // the number of services
	gateway      string // the address of a data center with ten more services, which the first team calls; may be empty
	isByHand     bool
	isScoped     bool // a sidecar receives only the hosts that its namespace calls
	omitsReports bool
	failsOver    bool // the local services also run in the data center
}

const teamSize = 10

// A costService is the number of a service. One in five uses TCP, and the others use ten different HTTP ports.
type costService int

func (s costService) app() string  { return fmt.Sprint("s", int(s)) }
func (s costService) team() string { return fmt.Sprint("team", int(s)/teamSize) }

func (s costService) port() (number int, protocol string) {
	if s%5 == 4 {
		return 5432, "TCP"
	}
	return 8080 + int(s)/2%10, "HTTP"
}

func (c costCase) clientsOf(s costService) []costService {
	if int(s) >= c.local {
		return []costService{1}
	}
	first := s / teamSize * teamSize
	return []costService{first + (s+1)%teamSize, first + (s+2)%teamSize, (s + teamSize) % costService(c.local)}
}

// protection returns the policy or the intent that lets the clients of s read /items/* and path.
func (c costCase) protection(s costService, path string) string {
	port, protocol := s.port()
	operation, allow := "", ""
	if protocol == "HTTP" {
		operation = fmt.Sprintf(`to: [{operation: {methods: [GET], paths: ["/items/*", %q]}}]`, path)
		allow = fmt.Sprintf(`allow: ["GET /items/*", "GET %s"]`, path)
	}
	rules, clients := "", ""
	for _, from := range c.clientsOf(s) {
		rules += fmt.Sprintf("{from: [{source: {principals: [a.example/ns/%s/sa/%s]}}], %s},", from.team(), from.app(), operation)
		clients += fmt.Sprintf("{name: %s, group: %s, %s},", from.app(), from.team(), allow)
	}
	if c.isByHand {
		return teamObject("security.istio.io/v1", "AuthorizationPolicy", s, "selector: {matchLabels: {app: "+s.app()+"}}, rules: ["+rules+"]")
	}
	scope := ""
	if c.failsOver {
		scope = "scope: fleet"
	}
	return fmt.Sprintf(`
---
{apiVersion: meshwright.io/v1, kind: Service, metadata: {name: %s, project: p, group: %s},
  spec: {port: %d, targetPort: %[3]d, protocol: %s, clients: [%s], %s}}`, s.app(), s.team(), port, protocol, clients, scope)
}

func teamObject(apiVersion, kind string, s costService, spec string) string {
	return fmt.Sprintf("\n---\n{apiVersion: %s, kind: %s, metadata: {name: %s, namespace: %s}, spec: {%s}}", apiVersion, kind, s.app(), s.team(), spec)
}

// teamDocument returns the Group or the handwritten Sidecar, if any, of the team whose first service is first.
func (c costCase) teamDocument(first costService) string {
	if c.isByHand && !c.isScoped {
		return ""
	}
	if c.isByHand {
		called := (first + costService(c.local) - teamSize) % costService(c.local)
		return teamObject("networking.istio.io/v1", "Sidecar", first, `egress: [{hosts: ["./*", "istio-system/*", "`+called.team()+`/*"]}]`)
	}
	apps, names, clusters := "", "", "a"
	for s := first; s < first+teamSize; s++ {
		apps += fmt.Sprintf("%s: {labels: {app: %[1]s}},", s.app())
		names += s.app() + ","
	}
	if int(first) >= c.local {
		clusters = "dc"
	} else if c.failsOver {
		clusters = "a, dc"
	}
	return fmt.Sprintf(`
---
{apiVersion: meshwright.io/v1, kind: Group, metadata: {name: %s, project: p},
  spec: {namespace: %[1]s, sidecarScope: %t, apps: {%s}, placements: [{apps: [%s], clusters: [%s]}]}}`, first.team(), c.isScoped, apps, names, clusters)
}

// documents returns the cluster's Kubernetes Services, and all policies or intents.
func (c costCase) documents() (services, protections string) {
	count := c.local
	if c.isByHand {
		protections = `{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: default, namespace: istio-system},
  spec: {mtls: {mode: STRICT}}}`
	}
	if c.gateway != "" {
		count += teamSize
		protections = `{apiVersion: meshwright.io/v1, kind: Cluster, metadata: {name: dc}, spec: {network: dc, region: south,
  trustDomain: dc.example, gateways: [{name: istio-eastwestgateway, role: eastwest, addresses: [` + c.gateway + `]}]}}`
	}
	for s := range costService(count) {
		if s%teamSize == 0 {
			protections += c.teamDocument(s)
		}
		protections += c.protection(s, "/")
		if port, protocol := s.port(); int(s) < c.local {
			services += teamObject("v1", "Service", s, fmt.Sprintf("selector: {app: %s}, ports: [{name: %s, port: %d}]", s.app(), strings.ToLower(protocol), port))
		}
	}
	return services, "---\n" + protections
}

// A costCluster runs a [costCase].
type costCluster struct {
	costCase
	*mesh.Cluster
	mesh *mesh.Mesh
}

// start starts the case's cluster, with its Services and their protections, but without pods.
func (c costCase) start(t *testing.T, m *mesh.Mesh) *costCluster {
	cluster := &costCluster{c, m.AddCluster(t, mesh.ClusterConfig{
		Name: "a", Region: "north", Zone: "north-1", TrustDomain: "a.example", Fields: "istio: {version: 1.31.0}",
		ReportsFailedCalls: !c.isByHand && !c.omitsReports,
	}), m}
	cluster.Kubectl(t, "delete telemetry,destinationrule --all -n istio-system")
	services, protections := c.documents()
	cluster.Apply(t, services)
	cluster.protect(t, protections)
	return cluster
}

// otherService returns an HTTP service of the last team, which has a client in the first.
func (c costCase) otherService() costService { return costService(c.local - 2) }

// protect applies policies or intents, and waits until istiod has them.
func (c *costCluster) protect(t *testing.T, documents string) {
	if c.isByHand {
		c.Apply(t, documents)
		return
	}
	c.mesh.Apply(t, documents)
	c.awaitSync(t)
}

// unprotect deletes the policy or the intent of a service, and waits until istiod has lost it.
func (c *costCluster) unprotect(t *testing.T, s costService) {
	if c.isByHand {
		c.Kubectl(t, "delete authorizationpolicy "+s.app()+" -n "+s.team())
		return
	}
	c.mesh.Hub.Delete(t, "/v2/projects/p/groups/"+s.team()+"/services/"+s.app())
	c.awaitSync(t)
}

func (c *costCluster) awaitSync(t *testing.T) {
	awaitRarely(t, "the cluster to be in sync", func() error {
		var status response.ClusterStatus
		if c.mesh.Hub.Get(t, "/v2/clusters/a/status", &status); status.Sync.State != response.StateInSync {
			return fmt.Errorf("its state is %+v", status.Sync)
		}
		return nil
	})
}
