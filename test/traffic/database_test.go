package traffic

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestDatabases adopts running PostgreSQL and etcd servers with the documents that `meshwright init` generates.
// Open connections would hide an incorrect policy, so the test checks replication and quorum only after the
// sidecars have drained those connections.
func TestDatabases(t *testing.T) {
	if testing.Short() {
		t.Skip("this test waits for connections to drain: make test-traffic runs it")
	}
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	manifests := repository.Path(t, "cmd/internal/scaffold/testdata/databases/manifests.yaml")
	pods := deployManifests(t, a, manifests)
	web, primary, replica, billing := pods["web-0"], pods["orders-primary-0"], pods["orders-read-0"], pods["billing-0"]
	members := []*mesh.Pod{pods["etcd-0"], pods["etcd-1"], pods["etcd-2"]}
	remote := b.Pod(t, mesh.PodConfig{App: "web", Labels: web.Labels})

	const local = ".${NS}.svc.cluster.local"
	const initdb = "initdb -U postgres --auth trust --no-sync --no-locale"
	startPostgres(t, primary, initdb)
	startPostgres(t, billing, initdb)
	awaitOutput(t, replica, psql(t, "orders-primary"+local, "SHOW cluster_name"), "orders-primary-0")
	startPostgres(t, replica, "pg_basebackup -U postgres --write-recovery-conf --checkpoint fast --no-sync -h orders-primary"+local)
	startEtcd(t, members)
	awaitOutput(t, web, psql(t, "orders-primary"+local, "CREATE TABLE orders (id serial)"), "")
	awaitOutput(t, web, psql(t, "billing"+local, "SHOW cluster_name"), "billing-0")
	for _, member := range members {
		awaitOutput(t, billing, etcdPut(member.Hostname+".etcd-headless"+local), "OK")
	}
	peerURL := mesh.Expand(t, "http://etcd-0.etcd-headless"+local+":2380/version")
	web.Expect(t, 200, "GET", peerURL)

	m.Apply(t, runInit(t, manifests))
	// The sidecar of web keeps its connections to etcd open, so the audit log must also show open connections.
	documents := awaitClients(t, manifests, pods, 3, func() {
		awaitOutput(t, web, psql(t, "orders-primary"+local, "SHOW cluster_name"), "orders-primary-0")
		awaitOutput(t, web, psql(t, "orders-read"+local, "SHOW cluster_name"), "orders-read-0")
		awaitOutput(t, web, etcdPut("etcd"+local), "OK")
	})
	placeRemoteClient := strings.NewReplacer(", web]", "]", "  placements:\n", "  placements:\n  - {apps: [web], clusters: [a, b]}\n")
	enforcedAt := primary.Run(t, psql(t, "localhost", "SELECT now()"))
	m.Apply(t, placeRemoteClient.Replace(endAudit(documents)))

	// A refused call shows that a server has received its new policy, and has therefore started to drain.
	awaitRefusal(t, web, psql(t, "billing"+local, "SELECT 1"))
	awaitRefusal(t, billing, psql(t, "orders-primary"+local, "SELECT 1"))
	awaitRefusal(t, billing, psql(t, "orders-read"+local, "SELECT 1"))
	for _, member := range members {
		awaitRefusal(t, billing, etcdPut(member.Hostname+".etcd-headless"+local))
	}
	awaitRefusal(t, web, "curl -s --fail-with-body "+peerURL)
	for _, pod := range pods {
		awaitOutput(t, pod, "curl -s localhost:15000/stats?filter=total_filter_chains_draining", "listener_manager.total_filter_chains_draining: 0")
	}

	for _, domain := range bothNames {
		for _, client := range []*mesh.Pod{web, remote} {
			for range 10 {
				insert := psql(t, "orders-primary"+domain, "INSERT INTO orders DEFAULT VALUES RETURNING current_setting('cluster_name')")
				if got := client.Run(t, mesh.Expand(t, insert)); got != "orders-primary-0" {
					t.Errorf("an INSERT from %s reached %s", client.Name, got)
				}
			}
			awaitOutput(t, client, etcdPut("etcd"+domain), "OK")
		}
	}
	awaitOutput(t, remote, psql(t, "orders-read"+local, "SELECT current_setting('cluster_name'), count(*) FROM orders"), "orders-read-0|40")
	awaitOutput(t, primary, psql(t, "localhost", "SELECT state FROM pg_stat_replication WHERE backend_start > '"+enforcedAt+"'"), "streaming")
	for _, member := range members {
		awaitOutput(t, member, etcdPut("127.0.0.1"), "OK")
	}
}

// postgresCommand prefixes command with PostgreSQL's bin directory. That directory is not in PATH, because it
// also contains an openssl binary.
func postgresCommand(t *testing.T, command string) string {
	t.Helper()
	return filepath.Dir(repository.Binary(t, "postgresql/bin/postgres", "TEST_POSTGRES", "test-traffic")) + "/" + command
}

// startPostgres creates a data directory with the command create, and starts a server whose cluster_name is the
// pod's host name.
func startPostgres(t *testing.T, pod *mesh.Pod, create string) {
	t.Helper()
	// PostgreSQL refuses to run as root. In a user namespace it sees another user, but can still read root's files.
	const asNobody = "unshare --map-user=nobody --ipc "
	pod.Run(t, "mkdir -m 700 data; "+asNobody+postgresCommand(t, mesh.Expand(t, create))+" -D data")
	pod.Run(t, `printf 'host %s all all trust\n' all replication >data/pg_hba.conf`)
	process.Start(t, pod.Command(strings.Fields(asNobody+postgresCommand(t, "postgres")+` -D data -h 0.0.0.0 --unix_socket_directories=
		--shared_buffers=8MB --dynamic_shared_memory_type=mmap --cluster_name=`+pod.Hostname)...))
}

// startEtcd starts a cluster whose members call each other by their pod names.
func startEtcd(t *testing.T, members []*mesh.Pod) {
	t.Helper()
	url := func(p *mesh.Pod) string {
		return fmt.Sprintf("http://%s.%s.%s.svc.cluster.local", p.Hostname, p.Subdomain, p.Namespace)
	}
	var peers []string
	for _, p := range members {
		peers = append(peers, p.Hostname+"="+url(p)+":2380")
	}
	for _, p := range members {
		process.Start(t, p.Command("etcd", "--name", p.Hostname, "--initial-cluster", strings.Join(peers, ","),
			"--listen-peer-urls", "http://0.0.0.0:2380", "--initial-advertise-peer-urls", url(p)+":2380",
			"--listen-client-urls", "http://0.0.0.0:2379", "--advertise-client-urls", url(p)+":2379"))
	}
}

// psql returns the command that runs a statement in a new session.
func psql(t *testing.T, host, statement string) string {
	t.Helper()
	return postgresCommand(t, fmt.Sprintf("psql -XAtq 'host=%s user=postgres connect_timeout=20' -c %q", host, statement))
}

// etcdPut returns a command that succeeds only if the member at the host is part of a quorum.
func etcdPut(host string) string { return "etcdctl --endpoints http://" + host + ":2379 put key value" }

// awaitOutput repeats a command in a pod until it succeeds with the wanted output.
func awaitOutput(t *testing.T, pod *mesh.Pod, command, want string) {
	t.Helper()
	awaitRarely(t, command+" in "+pod.Name, func() error {
		out, err := pod.Command("bash", "-c", mesh.Expand(t, command)).CombinedOutput()
		if err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		if got := strings.TrimSpace(string(out)); got != want {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

// awaitRefusal repeats a command in a pod until a sidecar closes its connection or denies its request.
func awaitRefusal(t *testing.T, pod *mesh.Pod, command string) {
	t.Helper()
	refusal := regexp.MustCompile("server closed the connection unexpectedly|reset reason: connection termination|RBAC: access denied")
	awaitRarely(t, "the refusal of "+command+" in "+pod.Name, func() error {
		if out, err := pod.Command("bash", "-c", mesh.Expand(t, command)).CombinedOutput(); err == nil || !refusal.Match(out) {
			return fmt.Errorf("got %q", out)
		}
		return nil
	})
}
