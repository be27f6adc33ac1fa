package mesh

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/meshwright/meshwright/internal/meshca"
	"github.com/meshwright/meshwright/test/meshwright"
)

// Mesh is a hub and its clusters.
type Mesh struct {
	Hub   *meshwright.Node
	HubIP string // address at which clusters reach the hub and any other server in the test process

	number int          // keeps the mesh's addresses distinct from other meshes' addresses
	dir    string       // contains the CAs and the hosts file
	atEnd  func(func()) // registers a cleanup function that runs when the mesh stops

	nodeIPs    []string           // addresses at which the hub's nodes serve xDS
	nodes      []*meshwright.Node // set only for a replicated hub
	agentFlags []string           // flags that connect an agent to the hub
	hasFacts   bool               // The mesh was created by [NewWithFacts] or [NewSecure].

	caMu sync.Mutex // guards ca
	ca   *meshca.CA

	mu       sync.Mutex // guards the fields below
	clusters map[string]*Cluster
	names    map[string][]string // DNS names outside the clusters, and their addresses
	outsides int
}

var (
	meshCount atomic.Int64

	sharedMu                sync.Mutex // guards the meshes below
	shared, sharedWithFacts *Mesh
)

// Shared returns the mesh that all tests share. The tests run in parallel, so each test must use only its
// [Namespace] and the project of the same name, and must not change any cluster record.
func Shared(t testing.TB) *Mesh {
	t.Helper()
	sharedMu.Lock()
	defer sharedMu.Unlock()
	if shared == nil {
		shared = start(t, func(func()) {}) // No cleanup: the mesh stops with the PID namespace.
	}
	return shared
}

// New starts a mesh without clusters, and stops it when the test ends. flags are passed to the hub.
func New(t testing.TB, flags ...string) *Mesh {
	t.Helper()
	skipIfShort(t)
	return start(t, t.Cleanup, flags...)
}

// skipIfShort skips the test with -short, so that only tests on the shared mesh run.
func skipIfShort(t testing.TB) {
	t.Helper()
	if testing.Testing() && testing.Short() {
		t.Skip("this test starts its own mesh: make test-traffic runs it")
	}
}

func start(t testing.TB, atEnd func(func()), flags ...string) *Mesh {
	t.Helper()
	m := newMesh(t, atEnd)
	m.nodeIPs = []string{m.HubIP}
	m.Hub = meshwright.Start(m.asOwner(t), append([]string{"--insecure", "plaintext-xds", "--xds-addr", m.HubIP + ":15010"}, flags...)...)
	return m
}

// newMesh creates a mesh and its network, without starting a hub.
func newMesh(t testing.TB, atEnd func(func())) *Mesh {
	t.Helper()
	if os.Getenv(insideVariable) == "" {
		t.Fatal("the tests are not in their namespaces: TestMain must call Main")
	}
	n := int(meshCount.Add(1))
	m := &Mesh{HubIP: fmt.Sprintf("172.31.%d.254", n), number: n, atEnd: atEnd, clusters: map[string]*Cluster{}, names: map[string][]string{}}
	t = m.asOwner(t)
	m.dir = t.TempDir()
	// Set the bridge's MAC address explicitly. Otherwise the bridge uses the lowest address of its ports, which
	// changes as ports are added and makes its neighbors' ARP entries stale.
	runInRoot(t, fmt.Sprintf(`ip link add %s address 02:00:00:00:%02x:fe up type bridge; ip address add %s/24 dev %[1]s
		touch %[4]s/hosts`, m.bridge(), n, m.HubIP, m.dir))
	return m
}

func (m *Mesh) bridge() string { return fmt.Sprint("wan", m.number) }

// owner wraps a test so that its processes and directories live as long as the mesh.
type owner struct {
	testing.TB
	atEnd func(func())
}

func (m *Mesh) asOwner(t testing.TB) testing.TB { return owner{t, m.atEnd} }

func (o owner) Cleanup(f func()) { o.atEnd(f) }

// Failed always returns false, because the log tails of a dozen servers would bury the actual failure.
func (o owner) Failed() bool { return false }

func (o owner) TempDir() string {
	dir, err := os.MkdirTemp(runDir, "dir")
	if err != nil {
		o.Fatal(err)
	}
	o.Cleanup(func() { check(o, os.RemoveAll(dir)) })
	return dir
}

// Namespace returns the Kubernetes namespace of a test and its subtests: "headless" for TestHeadless.
func Namespace(t testing.TB) string {
	name, _, _ := strings.Cut(t.Name(), "/")
	return strings.ToLower(strings.TrimPrefix(name, "Test"))
}

// Expand replaces ${NS} with the test's [Namespace].
func Expand(t testing.TB, text string) string { return strings.ReplaceAll(text, "${NS}", Namespace(t)) }

// Apply runs `meshwright apply` on documents after passing them through [Expand] and [meshwright.Node.Compose].
// It passes --confirm unless flags do, because tests deliberately move apps and open up services. It returns the output, including
// warnings, and does not wait for the clusters.
func (m *Mesh) Apply(t testing.TB, documents string, flags ...string) string {
	t.Helper()
	out, err := m.TryApply(t, documents, append([]string{"--confirm"}, flags...)...)
	if err != nil {
		t.Fatalf("meshwright apply: %v\n%s", err, out)
	}
	return out
}

// TryApply is like [Mesh.Apply], but returns an error if the documents are rejected. It does not pass
// --confirm.
func (m *Mesh) TryApply(t testing.TB, documents string, flags ...string) (string, error) {
	t.Helper()
	cmd := exec.Command(meshwright.Binary(t), slices.Concat([]string{"apply", "-f", "-"}, m.Hub.ClientFlags(), flags)...)
	cmd.Stdin = strings.NewReader(m.Hub.Compose(t, Expand(t, documents)))
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// Trust adds a CA to the system trust store for proxies that start later. The real machine's trust store is not
// modified.
func (m *Mesh) Trust(t testing.TB, caFile string) {
	t.Helper()
	runInRoot(t, "mkdir -p /etc/ssl/certs; cat "+caFile+" >>/etc/ssl/certs/ca-certificates.crt")
}

// AddName publishes a name in the DNS outside the clusters. Clusters can resolve the name within a second.
func (m *Mesh) AddName(t testing.TB, name string, ips ...string) {
	t.Helper()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.names[name] = ips
	var lines strings.Builder
	for name, ips := range m.names {
		for _, ip := range ips {
			fmt.Fprintln(&lines, ip, name)
		}
	}
	// Replace the file atomically, so that CoreDNS never reads a partial file.
	next := filepath.Join(m.dir, "hosts.next")
	if err := os.WriteFile(next, []byte(lines.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(next, filepath.Join(m.dir, "hosts")); err != nil {
		t.Fatal(err)
	}
}
