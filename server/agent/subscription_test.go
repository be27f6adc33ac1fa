package agent

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/snapshot/bundle"
	"github.com/meshwright/meshwright/snapshot/resource"
)

// wireMeter is a proxy that counts the bytes that pass through it.
type wireMeter struct {
	addr     string
	up, down atomic.Int64
}

type countingWriter struct {
	io.Writer
	count *atomic.Int64
}

func (w countingWriter) Write(data []byte) (int, error) {
	w.count.Add(int64(len(data)))
	return w.Writer.Write(data)
}

func startWireMeter(t *testing.T, target string) *wireMeter {
	t.Helper()
	lis := process.Listen(t)
	m := &wireMeter{addr: lis.Addr().String()}
	pass := func(to, from net.Conn, count *atomic.Int64) {
		_, _ = io.Copy(countingWriter{to, count}, from) // both ends notice a closed connection
		_ = to.Close()
	}
	go func() {
		for {
			client, err := lis.Accept()
			if err != nil {
				return
			}
			server, err := new(net.Dialer).DialContext(t.Context(), "tcp", target)
			if err != nil {
				_ = client.Close()
				continue
			}
			go pass(server, client, &m.up)
			go pass(client, server, &m.down)
		}
	}()
	return m
}

// cost is the number of bytes that a connection transfers, summed over both directions.
type cost struct {
	messages int // gRPC messages, after compression
	wire     int // including TLS and HTTP/2 overhead
}

// connectionCost starts an agent and returns the cost of its connection. It stops the agent once the node at
// addr has served it and isDone returns true.
func connectionCost(t *testing.T, c Config, addr string, isDone func() bool) cost {
	t.Helper()
	meter := startWireMeter(t, addr)
	c.Hubs = []string{meter.addr}
	a := startAgent(t, c)
	waitForStatus(t, a, "the hub serves the agent", `"connected":true`)
	wait.True(t, "the hub has the agent's report", isDone)
	mustStop(t, a)
	up, down := int(testutil.ToFloat64(a.metrics.traffic.WithLabelValues("sent"))), int(testutil.ToFloat64(a.metrics.traffic.WithLabelValues("received")))
	t.Logf("%s, %d objects: messages %d up, %d down; on the wire %d up, %d down", t.Name(), ownVersion(a).snap.Len(), up, down, meter.up.Load(), meter.down.Load())
	return cost{up + down, int(meter.up.Load() + meter.down.Load())}
}

// waitBuilt waits until a node has built a cluster's current snapshot. If the build is slow, the node closes the
// agent's first stream, and the second stream would inflate the measured cost.
func (f *fleet) waitBuilt(h *hub, cluster intent.Path) *hub {
	f.t.Helper()
	f.t.Cleanup(h.snapshots.Watch(cluster).Stop)
	wait.True(f.t, "the hub has built the snapshot", func() bool {
		return h.snapshots.Revision() == f.store.State().Revision() && h.snapshots.Snapshot(cluster) != nil
	})
	return h
}

func withoutReport() bool { return true }

// storeReport returns a condition function that stores the hub's acknowledgments, as a node does, and reports
// whether cluster 1's report has reached the store's revision.
func (f *fleet) storeReport(h *hub) func() bool {
	return func() bool {
		if taken := h.tracker.TakeAcknowledgments(); len(taken) > 0 {
			if err := f.store.Run(rules.Command{Kind: rules.Acknowledge, At: time.Now(), Acknowledgments: taken}); err != nil {
				f.t.Error(err)
			}
		}
		return f.store.State().AgentStatus(fleettest.ClusterPath(1)).Revision == f.store.State().Revision()
	}
}

// TestReconnectCost checks that a reconnect and the report that follows it cost almost nothing for unchanged
// types. Each reconnect also restarts the agent, and the store has been recovered many times.
func TestReconnectCost(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-long runs this test")
	}
	t.Parallel()
	routes := func(count int) (ops []intent.Op) {
		for i := range count {
			ops = append(ops, route(t, i, "first"))
		}
		return ops
	}
	everyKind := []intent.Op{externalServiceWithKey(t, "first")}
	for _, kind := range resource.Types[resource.NetworkPolicy:] {
		everyKind = append(everyKind, rawObject(t, kind.ID, "{}"))
	}
	var fleets sync.WaitGroup // the subtests mostly wait for reports, and t.Parallel would limit how many run at once
	defer fleets.Wait()
	for name, ops := range map[string][]intent.Op{"10 objects": routes(4), "10,000 objects": routes(9_994), "every kind": everyKind} {
		test := func(t *testing.T) {
			store := fleettest.Fleet(t, 2)
			for range 8 {
				store = store.Recovered()
			}
			f := newFleet(t, store)
			for ops := range slices.Chunk(ops, intent.MaxOps) {
				f.store.MustApply(t, ops...)
			}
			h := f.startHub("")
			c := withKubernetes(t, f.config(fleettest.ClusterPath(1), h))
			t.Run("first sync", func(t *testing.T) {
				connectionCost(t, c, h.addr, func() bool {
					_, err := os.Stat(filepath.Join(c.DataDir, "workloads.json")) // the response to the report contains the workloads
					return err == nil && f.storeReport(h)()
				})
			})
			t.Run("another node", func(t *testing.T) {
				f.store.MustApply(t, fleettest.PutOp(t, fleettest.IstioResourcePath(0, 20_000), fleettest.IstioResourceSpec("elsewhere", 0)))
				other := f.waitBuilt(f.startHub(""), fleettest.ClusterPath(1))
				if got := connectionCost(t, c, other.addr, f.storeReport(other)); got.messages > 2000 || got.wire > 8000 {
					t.Errorf("a reconnect without news costs %+v", got)
				}
			})
			t.Run("news of one type", func(t *testing.T) {
				for _, host := range []string{"new", "changed"} {
					f.store.MustApply(t, rawObject(t, resource.HTTPRoute, `{"hostnames":["`+host+`.example"]}`))
					f.waitBuilt(h, fleettest.ClusterPath(1))
					if got := connectionCost(t, c, h.addr, withoutReport); got.messages > 4000 {
						t.Errorf("a reconnect with a %s object costs %+v", host, got)
					}
				}
			})
		}
		fleets.Go(func() { t.Run(name, test) })
	}
}

// TestFirstSyncCost compares the size of the first update for a cluster with about 1,000 objects with the size
// of its REST bundle. The cost must be the same if the cluster also needs the objects in the API server,
// because no object is sent twice.
func TestFirstSyncCost(t *testing.T) {
	f := newFleet(t, fleettest.Fleet(t, 2))
	for i := 1; i < 200; i++ {
		f.store.MustApply(t, fleettest.ServiceOps(t, 0, i)...)
	}
	cluster := fleettest.ClusterPath(0)
	var costs []int
	for _, delivery := range []v1.Delivery{v1.DeliverBoth, v1.DeliverBundle} {
		spec := fleettest.ClusterSpec(0)
		spec.Delivery = delivery
		f.store.MustApply(t, fleettest.PutOp(t, cluster, spec, "index", "0"))
		h := f.waitBuilt(f.startHub(""), cluster)
		costs = append(costs, connectionCost(t, withKubernetes(t, f.config(cluster, h)), h.addr, withoutReport).messages)
		body, err := bundle.NewCache(nil).Body(h.snapshots.Build(f.store.State(), cluster), bundle.Query{Format: bundle.Formats[0]}, false)
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("the bundle has %d bytes", body.Len())
		if got := costs[len(costs)-1]; got > body.Len()/8 || got > costs[0]+costs[0]/10 {
			t.Errorf("the first updates cost %d bytes, and the bundle %d", costs, body.Len())
		}
	}
}
