package traffic

import (
	"fmt"
	"strings"
	"testing"
	"time"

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
