package traffic

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/response"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestWithoutMesh installs the bundles for a service with mesh: none, which has an HTTP port and a UDP
// port. The service's cluster enforces NetworkPolicies, and its clients are placed by label.
func TestWithoutMesh(t *testing.T) {
	t.Parallel()
	m := mesh.New(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	a.EnforceNetworkPolicies(t)
	server := a.Pod(t, mesh.PodConfig{App: "legacy", NoSidecar: true})
	server.ServeUDP(t, 5300)
	near, far := a.Pod(t, mesh.PodConfig{App: "frontend", NoSidecar: true}), b.Pod(t, mesh.PodConfig{App: "frontend", NoSidecar: true})
	stranger := a.Pod(t, mesh.PodConfig{App: "stranger", NoSidecar: true})
	office, outsider := m.Outside(t, ""), m.Outside(t, "")
	m.Apply(t, strings.ReplaceAll(a.Record()+"---\n"+b.Record(), "metadata: {", "metadata: { labels: {tier: front},")+
		intentDoc(prodPath, `namespace: "${NS}", placements: [{apps: [legacy], clusters: [a]}, {apps: [frontend], selector: {tier: front}}]`)+
		serviceDoc("legacy", "legacy", "ports: [{port: 7070, protocol: HTTP, targetPort: 8080}, {port: 53, targetPort: 5300, protocol: UDP}], mesh: none")+
		intentDoc(servicePath("legacy")+"/clients/frontend", fmt.Sprintf("app: frontend, labels: {app: frontend}, cidrs: [%s/32, %s/32]", b.WANIP, office.IP)))
	// The write's warning tells the user to forward this port from the address of the ingress gateway.
	a.Apply(t, `{apiVersion: v1, kind: Service, metadata: {name: forward, namespace: "${NS}"},
  spec: {selector: {app: legacy}, externalIPs: [`+a.IngressIP+`], externalTrafficPolicy: Local, ports: [{port: 7070, targetPort: 8080}]}}`)
	const host = "legacy.${NS}.svc.cluster.local"
	const call = "GET http://" + host + ":7070"
	otherPort, forwarded := "GET http://"+server.IP+":9090", "http://"+a.IngressIP+":7070"
	expectCases(t, []callCase{{near, call, mesh.NoAnswer}, {far, call, mesh.NoAnswer}, {near, otherPort, 200}})
	outsider.Expect(t, 200, "GET", forwarded)

	for _, c := range []*mesh.Cluster{a, b} {
		installBundle(t, m, c, "Service,EndpointSlice,NetworkPolicy")
	}
	expectCases(t, []callCase{{near, call, 200}, {far, call, 200}, {stranger, call, mesh.NoAnswer}, {near, otherPort, mesh.NoAnswer}})
	office.Expect(t, 200, "GET", forwarded)
	outsider.Expect(t, mesh.NoAnswer, "GET", forwarded)
	mesh.Await(t, "the client's datagram to return", func() error { return sendDatagram(t, near, host+":53") })
	if sendDatagram(t, stranger, host+":53") == nil {
		t.Error("a stranger's datagram has returned")
	}
}

// TestWhyReadsNetworkPolicy checks that why agrees with the firewall where a client's deny rule closes a port for another client,
// whose pods have the same labels.
func TestWhyReadsNetworkPolicy(t *testing.T) {
	t.Parallel()
	m := mesh.New(t)
	a := m.Cluster(t, "a")
	a.EnforceNetworkPolicies(t)
	server := a.Pod(t, mesh.PodConfig{App: "legacy", NoSidecar: true})
	web := a.Pod(t, mesh.PodConfig{App: "web", NoSidecar: true})
	m.Apply(t, `
apiVersion: meshwright.io/v1
kind: Group
metadata: {name: prod, project: "${NS}"}
spec:
  apps: {legacy: {labels: {app: legacy}}, web: {labels: {app: web}}, job: {labels: {app: web}}}
  placements: [{apps: [legacy, web, job], clusters: [a]}]
---
apiVersion: meshwright.io/v1
kind: Service
metadata: {name: legacy, project: "${NS}", group: prod}
spec:
  mesh: none
  ports: [{port: 8080, protocol: HTTP}, {port: 9090, protocol: HTTP}]
  clients: [web, {name: job, deny: [{ports: [9090]}]}]
`)
	installBundle(t, m, a, "NetworkPolicy")
	expectCases(t, []callCase{{web, "GET http://" + server.IP + ":8080", 200}, {web, "GET http://" + server.IP + ":9090", mesh.NoAnswer}})

	for port, want := range map[string]response.Verdict{"8080": response.VerdictAllowed, "9090": response.VerdictRefused} {
		out, _ := m.Hub.TryRun(t, "", "why", "web", "legacy", "--port", port, "-o", "json") // the exit code repeats the verdict
		var answer response.Explanation
		if err := json.Unmarshal([]byte(out), &answer); err != nil {
			t.Fatalf("%v in %s", err, out)
		}
		if answer.Verdict != want {
			t.Errorf("port %s: want the verdict %s, got:\n%s", port, want, out)
		}
	}
}

// sendDatagram sends a datagram to host:port, and waits for an answer.
func sendDatagram(t *testing.T, from *mesh.Pod, address string) error {
	conn, err := from.Dial(t.Context(), "udp", mesh.Expand(t, address))
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(3 * time.Second)); err != nil {
		return err
	}
	fmt.Fprintln(conn, "hello")
	_, err = conn.Read(make([]byte, 100))
	return err
}
