package server

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/pprof"
	"slices"
	"strings"
	"testing"
	"time"

	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/testing/protocmp"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/clusters"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/background"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/internal/testing/xdstest"
	"github.com/meshwright/meshwright/snapshot"
	"github.com/meshwright/meshwright/snapshot/resource"
)

const (
	virtualServices = "networking.istio.io/v1/VirtualService"
	serviceEntries  = "networking.istio.io/v1/ServiceEntry"
	gateways        = "networking.istio.io/v1/Gateway"

	shopGroup intent.Path = "/v2/projects/p/groups/g"
)

// memoryStore is the store of a testServer.
type memoryStore struct {
	*fleettest.MemoryStore
	current     chan struct{} // closed when the store has applied all committed writes
	traceParent string        // the trace context of every write, or ""
}

func newMemoryStore() *memoryStore {
	m := &memoryStore{MemoryStore: fleettest.NewMemoryStore(), current: make(chan struct{})}
	close(m.current)
	return m
}

// Since adds traceParent to the transactions.
func (m *memoryStore) Since(r intent.Revision) ([]state.Transaction, bool) {
	transactions, ok := m.MemoryStore.Since(r)
	transactions = slices.Clone(transactions)
	for i := range transactions {
		transactions[i].TraceParent = m.traceParent
	}
	return transactions, ok
}

// Barrier waits until current is closed.
func (m *memoryStore) Barrier(ctx context.Context) error {
	select {
	case <-m.current:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// apply applies a transaction that must be accepted and change something.
func (m *memoryStore) apply(t testing.TB, ops ...intent.Op) {
	t.Helper()
	before := m.State()
	if m.MustApply(t, ops...); m.State() == before {
		t.Fatal("the transaction changed nothing")
	}
}

func clusterPath(name string) intent.Path { return intent.ClusterPath("edge", name) }

// cluster returns an operation that registers a cluster. By default, the cluster's istiods dial NAME.example.
func cluster(t testing.TB, name string, authorities ...string) intent.Op {
	t.Helper()
	if authorities == nil {
		authorities = []string{name + ".example"}
	}
	return fleettest.PutOp(t, clusterPath(name), &v1.ClusterSpec{ConfigSourceHosts: authorities})
}

func resourcePath(name string) intent.Path {
	return shopGroup + "/istio-resources/" + intent.Path(name)
}

// resourceOp returns an operation that stores an IstioResource for the given clusters.
func resourceOp(t testing.TB, kind, name, spec string, clusters ...string) intent.Op {
	t.Helper()
	return resourceOf(t, "networking.istio.io/v1", kind, name, spec, clusters...)
}

// resourceOf is like resourceOp, but for any API version.
func resourceOf(t testing.TB, apiVersion, kind, name, spec string, clusters ...string) intent.Op {
	t.Helper()
	r := &intent.IstioResourceSpec{Resource: v1.KubernetesObject{
		APIVersion: apiVersion, Kind: kind, Metadata: v1.KubernetesMetadata{Name: name, Namespace: "shop"}, Spec: []byte(spec),
	}}
	for _, c := range clusters {
		r.Clusters.Clusters = append(r.Clusters.Clusters, intent.ClusterRef{ClusterProvider: "edge", Cluster: c})
	}
	return fleettest.PutOp(t, resourcePath(name), r)
}

// route returns an operation that stores a VirtualService, which routes NAME.mesh.internal to the host to.
func route(t testing.TB, name, to string, clusters ...string) intent.Op {
	t.Helper()
	spec := fmt.Sprintf(`{"hosts":[%q],"http":[{"route":[{"destination":{"host":%q}}]}]}`, name+".mesh.internal", to)
	return resourceOp(t, "VirtualService", name, spec, clusters...)
}

// entry returns an operation that stores a ServiceEntry for NAME.entry.example.
func entry(t testing.TB, name string, clusters ...string) intent.Op {
	t.Helper()
	spec := fmt.Sprintf(`{"hosts":[%q],"ports":[{"number":80,"name":"http","protocol":"HTTP"}],"resolution":"DNS"}`, name+".entry.example")
	return resourceOp(t, "ServiceEntry", name, spec, clusters...)
}

// testServer is a real server with real snapshots and an in-memory store.
type testServer struct {
	store     *memoryStore
	snapshots *snapshot.Cache
	tracker   *clusters.Tracker
	server    *Server
	registry  *prometheus.Registry
	stop      func() // stops Run and waits for it to return
	watches   []*snapshot.Watch
}

// newStore returns a store with the clusters a and b, and a group for resources.
func newStore(t testing.TB) *memoryStore {
	t.Helper()
	m := newMemoryStore()
	m.apply(t, cluster(t, "a"), cluster(t, "b"),
		fleettest.PutOp(t, shopGroup, &intent.GroupSpec{Namespace: "shop"}))
	return m
}

// startServer runs a server, and returns when the snapshots are built. The change functions modify the server's
// configuration.
func startServer(t testing.TB, m *memoryStore, change ...func(*Config)) *testServer {
	t.Helper()
	h := newServer(t, m, change...)
	h.stop = background.Run(t, h.snapshots.Run, h.server.Run)
	select {
	case <-m.Ready:
		h.waitUntilBuilt(t)
	default: // the test closes m.Ready later
	}
	return h
}

// newServer returns a server that is listening but has not been started.
func newServer(t testing.TB, m *memoryStore, change ...func(*Config)) *testServer {
	t.Helper()
	h := &testServer{store: m, registry: prometheus.NewRegistry()}
	log := slog.New(slog.DiscardHandler)
	cache := snapshot.DefaultConfig()
	cache.Source, cache.Logger = m, log
	cache.IdleTimeout = 5 * time.Millisecond
	h.snapshots = snapshot.New(cache)
	for cluster := range m.State().List(intent.KindCluster, "") { // so that the snapshot is ready when a cluster connects
		h.watches = append(h.watches, h.snapshots.Watch(cluster.Path))
	}
	h.tracker = clusters.NewTracker(clusters.TrackerConfig{Store: m})
	config := DefaultConfig()
	config.Snapshots, config.Store, config.Tracker = h.snapshots, m, h.tracker
	config.Logger, config.Registerer = log, h.registry
	config.XDSAddrs = []string{"127.0.0.1:0"}
	config.RemovalDelay, config.WarmUpDelay, config.SubscribeTimeout = 0, 0, 0 // most clients in these tests subscribe to only one type
	config.Resolver = resolver(t, m, "")
	for _, f := range change {
		f(&config)
	}
	var err error
	if h.server, err = New(config); err != nil {
		t.Fatal(err)
	}
	if err := h.server.Listen(); err != nil {
		t.Fatal(err)
	}
	return h
}

func resolver(t testing.TB, m *memoryStore, byDefault string) *clusters.Resolver {
	t.Helper()
	r, err := clusters.NewResolver(m, byDefault)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// waitUntilBuilt waits until the snapshots have caught up with the store's revision.
func (h *testServer) waitUntilBuilt(t testing.TB) {
	t.Helper()
	timeout := time.After(wait.Limit)
	for {
		advanced := h.snapshots.Advanced()
		if h.snapshots.IsComplete() && h.snapshots.Revision() >= h.store.State().Revision() {
			return
		}
		select {
		case <-advanced:
		case <-timeout:
			t.Fatalf("the snapshots are at revision %d, the store is at %d", h.snapshots.Revision(), h.store.State().Revision())
		}
	}
}

// desired returns the resources of a type that a cluster should have.
func (h *testServer) desired(cluster string, id resource.TypeID) *snapshot.ResourceSet {
	return h.clusterSnapshot(cluster).XDSResources(id)
}

// unwatch stops the test's own watches, so that only clients keep snapshots alive.
func (h *testServer) unwatch() {
	for _, w := range h.watches {
		w.Stop()
	}
}

// clusterSnapshot returns a cluster's snapshot, building it if the cluster is not being watched.
func (h *testServer) clusterSnapshot(cluster string) *snapshot.Snapshot {
	if snap := h.snapshots.Snapshot(clusterPath(cluster)); snap != nil {
		return snap
	}
	return h.snapshots.Build(h.store.State(), clusterPath(cluster))
}

// dial connects with the given :authority, which identifies the cluster.
func (h *testServer) dial(t testing.TB, authority string, options ...grpc.DialOption) discovery.AggregatedDiscoveryServiceClient {
	t.Helper()
	return xdstest.Dial(t, h.server.Addr().String(), append(options, grpc.WithAuthority(authority))...)
}

// metric returns the sum of an xDS metric over the series that have all the given label values.
func (h *testServer) metric(t testing.TB, name string, labels ...string) float64 {
	t.Helper()
	return metricstest.Sum(t, h.registry, "meshwright_xds_"+name, labels...)
}

func diff(t testing.TB, what string, want, got any) {
	t.Helper()
	if d := cmp.Diff(want, got, protocmp.Transform()); d != "" {
		t.Errorf("%s (-want +got):\n%s", what, d)
	}
}

// goroutines counts the goroutines that run a method of the server, such as
// (*Server).serveStream; "" counts those of all methods.
func goroutines(function string) int {
	var b strings.Builder
	_ = pprof.Lookup("goroutine").WriteTo(&b, 2)
	n := 0
	for _, stack := range strings.Split(b.String(), "\n\n") {
		if strings.Contains(stack, "meshwright/server.(*"+strings.TrimPrefix(function, "(*")) && !strings.Contains(stack, "testing.tRunner") {
			n++
		}
	}
	return n
}

// connect opens a stream as an istiod that dials authority.
func (h *testServer) connect(t testing.TB, authority string, options ...grpc.DialOption) *xdstest.Istiod {
	t.Helper()
	return xdstest.NewIstiod(t.Context(), t, h.dial(t, authority, options...))
}
