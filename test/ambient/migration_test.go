//go:build manual

package ambient

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestMigration migrates a cluster with its own CA from sidecars to ambient mode and back, following
// docs/tasks/ambient.md. No forbidden call may succeed. No allowed call may fail or be misrouted, except while the services are
// detached from their waypoint, as the page says.
//
// It does not run in parallel, because other tests could delay istiod for longer than the pause between two
// stages of a change.
func TestMigration(t *testing.T) {
	s := startMigration(t)
	s.step("installing ambient mode", func() {
		s.cluster.Fields = "dataPlane: mixed, meshCA: cluster"
		s.mesh.Apply(t, s.cluster.Record())
		s.cluster.ReinstallIstio(t)
	})
	s.step("restarting the servers with sidecars", func() {
		s.awaitHBONEFinding(true)
		s.restartServers(false)
		s.awaitHBONEFinding(false)
	})
	s.step("setting mixed", func() {
		s.setPlane("mixed")
		s.cluster.StartWaypoint(t)
	})
	s.step("removing the clients' sidecars", func() { s.restartClients(true) })
	s.step("removing the servers' sidecars", func() { s.restartServers(true) })
	s.step("setting ambient", func() { s.setPlane("ambient") })

	s.step("setting mixed again", func() { s.setPlane("mixed") })
	s.step("restoring the servers' sidecars", func() { s.restartServers(false) })
	s.step("restoring the clients' sidecars", func() { s.restartClients(false) })
	s.step("setting sidecar", func() {
		s.steady.mayLoseCalls.Store(true)
		s.visitor.mayLoseCalls.Store(true)
		s.setPlane("sidecar")
		awaitNoWaypoint(t, s.cluster)
	})
	s.steady.mayLoseCalls.Store(false)
	s.visitor.mayLoseCalls.Store(false)
	s.visitor.awaitRounds(t)
	s.steady.awaitRounds(t)
}

// migration is a group that receives continuous calls. The service catalog has path rules and a route, db has
// only identity-based rules, and orders requires tokens.
type migration struct {
	t       *testing.T
	mesh    *mesh.Mesh
	cluster *mesh.Cluster
	tokenOf func(user string) string

	servers, clients []*mesh.Pod
	calls            []call // the current clients' calls, except calls that depend on a token
	steady, visitor  *steadyCalls
}

func startMigration(t *testing.T) *migration {
	m := mesh.NewWithFacts(t)
	a := m.AddCluster(t, mesh.ClusterConfig{Name: "a", HasOwnCA: true, Fields: "meshCA: cluster"})
	jwt, tokenOf := newLogin(t)
	s := &migration{t: t, mesh: m, cluster: a, tokenOf: tokenOf}
	a.Apply(t, `{apiVersion: v1, kind: Service, metadata: {name: catalog, namespace: "${NS}"},
  spec: {selector: {name: catalog}, ports: [{name: http, port: 80, targetPort: 8080}]}}`)
	a.Service(t, "db", mesh.Port{Name: "tcp", Port: 80, TargetPort: 8080})
	a.Service(t, "orders", httpPort)

	s.setPlane("sidecar")
	m.Apply(t, document("Service", "db", "port: 80, targetPort: 8080, protocol: TCP, clients: [till]")+
		serviceDoc("catalog", `expose: {hosts: [catalog.example]},
		routes: [{name: canary, match: [{path: {prefix: /items/new}}], split: [{weight: 100, version: {labels: {app: canary}}}]}],
		clients: [{name: reader, allow: [GET /items/*]}, {name: till, deny: [{name: admin, paths: [/admin]}]}]`)+
		serviceDoc("orders", jwt+`, expose: {hosts: [orders.example]},
		clients: [{name: till, allow: [{name: ann, users: [{issuer: login, subjects: [ann]}]}]}]`),
		mesh.Expand(t, "--confirm=group/${NS}/prod")) // only the canary's pods have a version label
	waitForSync(t, m)
	s.restartServers(false)
	s.restartClients(false)
	s.startVisitor()
	return s
}

func (s *migration) setPlane(plane string) {
	s.mesh.Apply(s.t, document("Group", "prod", "dataPlane: "+plane+`, placements: [{apps: [catalog, db, orders, till, reader], clusters: [a]}],
		apps: {catalog: {labels: {name: catalog}}, db: {labels: {app: db}}, orders: {labels: {app: orders}}, till: {labels: {app: till}}, reader: {labels: {app: reader}}}`))
}

// step makes a change, waits until the steady calls have exercised it, and compares the calls with `meshwright
// why`.
func (s *migration) step(name string, change func()) {
	s.t.Log(name)
	change()
	waitForSync(s.t, s.mesh)
	s.steady.awaitRounds(s.t)
	for _, c := range s.calls {
		expectWhy(s.t, s.mesh, c)
	}
}

// awaitHBONEFinding waits until `meshwright doctor` reports sidecars that need a restart or, if want is false,
// no longer reports them.
func (s *migration) awaitHBONEFinding(want bool) {
	mesh.Await(s.t, fmt.Sprint("the HBONE finding to be ", want), func() error {
		output, err := s.mesh.Hub.TryRun(s.t, "", "doctor", "a")
		if output == "" || strings.Contains(output, "HBONE") != want {
			return errors.Join(errors.New(output), err)
		}
		return nil
	})
}

// restartServers replaces the servers as a rolling update does: the old pods drain after the new ones are ready.
func (s *migration) restartServers(isAmbient bool) {
	old := s.servers
	s.servers = nil
	for app, name := range map[string]string{"stable": "catalog", "canary": "catalog", "db": "db", "orders": "orders"} {
		config := mesh.PodConfig{App: app, ServiceAccount: name, Labels: map[string]string{"name": name}, IsAmbient: isAmbient}
		s.servers = append(s.servers, s.cluster.Pod(s.t, config))
	}
	if old == nil {
		return
	}

	s.steady.awaitRounds(s.t)
	for _, pod := range old {
		pod.SetReady(s.t, false)
	}
	s.steady.awaitRounds(s.t)
	for _, pod := range old {
		pod.Delete(s.t)
	}
}

// restartClients moves the steady calls to new client pods.
func (s *migration) restartClients(isAmbient bool) {
	till := s.cluster.Pod(s.t, mesh.PodConfig{App: "till", IsAmbient: isAmbient})
	reader := s.cluster.Pod(s.t, mesh.PodConfig{App: "reader", IsAmbient: isAmbient})
	s.calls = []call{
		{till, "POST catalog/items/1", 200},
		{till, "GET catalog/admin", 403},
		{till, "GET db/", 200},
		{reader, "POST catalog/items/1", 403},
		{reader, "GET db/", reset},
	}
	all := slices.Concat(
		probes(s.calls...),
		servedBy("canary", probes(call{reader, "GET catalog/items/new", 200})),
		withHeaders(probes(call{till, "GET orders/", 200}), s.tokenOf("ann")),
		withHeaders(probes(call{till, "GET orders/", 403}), s.tokenOf("bob")),
	)

	if s.steady == nil {
		awaitProbes(s.t, all)
	} else {
		s.steady.stop()
	}
	s.steady = startSteadyCalls(s.t, all)
	for _, pod := range s.clients {
		pod.Delete(s.t)
	}
	s.clients = []*mesh.Pod{till, reader}
}

// startVisitor starts the ingress gateway, and starts steady calls through it.
func (s *migration) startVisitor() {
	s.cluster.Gateway(s.t, "ingress")
	from, url := s.mesh.Outside(s.t, "").Host, "http://"+s.cluster.IngressIP+"/items/new"
	all := []probe{
		{from: from, method: "GET", url: url, headers: []string{"Host: catalog.example"}, isAllowed: true, server: "canary"},
		{from: from, method: "GET", url: url, headers: []string{"Host: orders.example", s.tokenOf("bob")}, isAllowed: true},
		{from: from, method: "GET", url: url, headers: []string{"Host: orders.example"}},
	}
	awaitProbes(s.t, all)
	s.visitor = startSteadyCalls(s.t, all)
}
