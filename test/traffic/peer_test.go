package traffic

import (
	"testing"

	"github.com/meshwright/meshwright/test/mesh"
)

// TestPeers runs two StatefulSet pods that call each other on a port that the service does not list.
func TestPeers(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a := m.Cluster(t, "a")
	a.Apply(t, `{apiVersion: v1, kind: Service, metadata: {name: etcd, namespace: "${NS}"},
  spec: {clusterIP: None, selector: {app: etcd}, ports: [{name: tcp-client, port: 2379}, {name: tcp-peer, port: 2380}]}}`)
	member := func(name string) *mesh.Pod {
		return a.Pod(t, mesh.PodConfig{App: "etcd", Ports: []int{2379, 2380}, Hostname: name, Subdomain: "etcd"})
	}
	member("first")
	second, frontend := member("second"), a.Pod(t, mesh.PodConfig{App: "frontend"})
	service := func(fields string) string {
		return serviceDoc("etcd", "etcd", "port: 2379, targetPort: 2379, protocol: TCP, "+fields)
	}
	expect := func(peers int) {
		t.Helper()
		const call = "GET http://first.etcd.${NS}.svc.cluster.local"
		expectCases(t, []callCase{
			{frontend, call + ":2379", 200},
			{frontend, call + ":2380", mesh.NoAnswer},
			{second, call + ":2379", peers},
			{second, call + ":2380", peers},
		})
	}

	m.Apply(t, groupDoc("", "etcd=etcd a", "frontend a", "job=etcd a")+service("")+clientDoc("etcd", "frontend"))
	expect(mesh.NoAnswer)
	m.Apply(t, service("callsBetweenReplicas: allow"))
	expect(200)
	m.Apply(t, groupDoc("", "etcd=etcd a", "frontend a")+service("callsBetweenReplicas: deny"))
	expect(mesh.NoAnswer)
	m.Apply(t, service(""))
	expect(200)
}
