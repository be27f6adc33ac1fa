package node

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"net/netip"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/meshwright/meshwright/api/document"
	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/access/accesstest"
	"github.com/meshwright/meshwright/internal/rules"
	"github.com/meshwright/meshwright/internal/state"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
	"github.com/meshwright/meshwright/raftstore"
)

// BenchmarkRestart starts a node with a million intents: services, their clients and client rules. "store-s"
// is the time until the store is ready, and "node-s" is the time until the whole node is ready. "store-B" and
// "node-B" are the memory used per intent. "node-B" is measured after the node has built the snapshots of all
// clusters.
func BenchmarkRestart(b *testing.B) {
	const n = 1_000_000
	c := testConfig(b)
	fillStore(b, c, n)
	per := func(bytes int64) float64 { return float64(bytes) / n }
	withoutNode := metricstest.HeapSize() // measured up front, because a stopped node stays on the heap until the next one starts
	for b.Loop() {
		empty, start := metricstest.HeapSize(), time.Now()
		store := openReadyStore(b, c, raftstore.DefaultConfig())
		b.ReportMetric(time.Since(start).Seconds(), "store-s")
		b.ReportMetric(per(metricstest.HeapSize()-empty), "store-B")
		if err := store.Close(); err != nil {
			b.Fatal(err)
		}
		store = nil

		runtime.GC()
		start = time.Now()
		node, err := Start(b.Context(), c)
		if err != nil {
			b.Fatal(err)
		}
		for !node.api.IsReady() {
			time.Sleep(10 * time.Millisecond)
		}
		seconds, size := time.Since(start).Seconds(), per(restingHeapSize(b)-withoutNode)
		b.ReportMetric(seconds, "node-s")
		b.ReportMetric(size, "node-B")
		b.Logf("ready after %.2f s, with %.0f B for each intent", seconds, size) // test/bench parses this line
		if err := node.Stop(); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkBackup makes backups of 100,000 intents.
func BenchmarkBackup(b *testing.B) {
	for _, encrypted := range []bool{false, true} {
		b.Run(fmt.Sprintf("encrypted=%t", encrypted), func(b *testing.B) {
			rc := raftstore.DefaultConfig()
			if encrypted {
				rc.EncryptionKeyFile = accesstest.KeyringFile(b, accesstest.NewEncryptionKey())
			}
			store, st := openReadyStore(b, Config{DataDir: b.TempDir()}, rc), newIntentState(b, 100_000)
			size, before := &counting{}, metricstest.CPUTime(b)
			for b.Loop() {
				size.n = 0
				if err := store.WriteBackup(b.Context(), size, st); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64((metricstest.CPUTime(b)-before).Milliseconds())/float64(b.N), "ms-CPU/op")
			b.ReportMetric(float64(size.n)/1e6, "MB")
			if err := store.Close(); err != nil {
				b.Fatal(err)
			}
		})
	}
}

type counting struct{ n int }

func (c *counting) Write(p []byte) (int, error) { c.n += len(p); return len(p), nil }

// BenchmarkRestore restores a backup of 100,000 intents into an empty store, with and without concurrent
// writes.
func BenchmarkRestore(b *testing.B) {
	st := newIntentState(b, 100_000)
	for _, writing := range []bool{false, true} {
		b.Run(fmt.Sprintf("writing=%t", writing), func(b *testing.B) {
			var longest, used time.Duration
			for b.Loop() {
				b.StopTimer()
				store := openReadyStore(b, Config{DataDir: b.TempDir()}, raftstore.DefaultConfig())
				var file bytes.Buffer
				if err := store.WriteBackup(b.Context(), &file, st); err != nil {
					b.Fatal(err)
				}
				backup, err := store.ReadBackup(&file)
				if err != nil {
					b.Fatal(err)
				}
				stop := func() time.Duration { return 0 }
				if writing {
					stop = measureSlowestWrite(b, store)
				}
				before := metricstest.CPUTime(b)
				b.StartTimer()
				if _, err := rules.Commit(b.Context(), store, rules.Command{Kind: rules.Restore, At: time.Now(), Backup: backup}); err != nil {
					b.Fatal(err)
				}
				b.StopTimer()
				used += metricstest.CPUTime(b) - before
				longest = max(longest, stop())
				if err := store.Close(); err != nil {
					b.Fatal(err)
				}
				b.StartTimer()
			}
			if writing {
				b.ReportMetric(float64(longest.Milliseconds()), "ms/slowest-write")
			} else {
				b.ReportMetric(float64(used.Milliseconds())/float64(b.N), "ms-CPU/op")
			}
		})
	}
}

// measureSlowestWrite writes until stop is called, which returns how long the slowest
// write took.
func measureSlowestWrite(b *testing.B, store *raftstore.Store) (stop func() time.Duration) {
	ctx, cancel := context.WithCancel(b.Context())
	out := make(chan time.Duration, 1)
	go func() {
		var longest time.Duration
		for i := 0; ctx.Err() == nil; i++ {
			start := time.Now()
			_, err := rules.Commit(context.Background(), store, rules.Command{Kind: rules.Transact, Ops: []intent.Op{{
				Method: intent.Create, Path: intent.ClusterPath("others", fmt.Sprint("edge-", i)),
				Object: &intent.Object{Metadata: intent.Metadata{Name: fmt.Sprint("edge-", i)}, Spec: &v1.ClusterSpec{}},
			}}})
			if err != nil {
				b.Error(err)
			}
			longest = max(longest, time.Since(start))
		}
		out <- longest
	}()
	return func() time.Duration { cancel(); return <-out }
}

// restingHeapSize waits until the process is idle, and returns the heap size. It watches CPU time, because the
// heap size can also be steady in the middle of a build.
func restingHeapSize(b *testing.B) int64 {
	for {
		before := metricstest.CPUTime(b)
		if time.Sleep(time.Second); metricstest.CPUTime(b)-before < 30*time.Millisecond {
			return metricstest.HeapSize()
		}
	}
}

// openReadyStore opens a node's store and waits until it is ready.
func openReadyStore(b *testing.B, c Config, rc raftstore.Config) *raftstore.Store {
	rc.Dir = c.DataDir
	store, err := raftstore.Open(rc)
	if err != nil {
		b.Fatal(err)
	}
	if err := store.WaitReady(b.Context()); err != nil {
		b.Fatal(err)
	}
	return store
}

// fillStore restores a synthetic backup with n intents, and waits for a Raft snapshot of it.
func fillStore(b *testing.B, c Config, n int) {
	store := openReadyStore(b, c, raftstore.DefaultConfig())
	if _, err := rules.Commit(b.Context(), store, rules.Command{Kind: rules.Restore, At: time.Now(), Backup: newIntentState(b, n)}); err != nil {
		b.Fatal(err)
	}
	if err := store.Close(); err != nil {
		b.Fatal(err)
	}
	rc := raftstore.DefaultConfig()
	rc.SnapshotThreshold, rc.SnapshotInterval = 1, time.Hour // so that the store takes a snapshot only after it has applied everything
	snapshots := func() []string {
		found, _ := filepath.Glob(filepath.Join(c.DataDir, "snapshots", "*[0-9]", "meta.json")) // the pattern is valid
		return found
	}
	partial := snapshots() // taken during the restore, as the log grew
	store = openReadyStore(b, c, rc)
	for slices.Equal(snapshots(), partial) {
		time.Sleep(100 * time.Millisecond)
	}
	if err := store.Close(); err != nil {
		b.Fatal(err)
	}
}

// newIntentState returns a State of n intents: services, their clients and client rules in
// equal numbers.
func newIntentState(b *testing.B, n int) *state.State {
	st, err := state.FromRecords(serviceRecords(n / 3))
	if err != nil {
		b.Fatal(err)
	}
	return st
}

// serviceRecords yields the records of a State with n services, a hundred in each group,
// on ten clusters.
func serviceRecords(n int) func(yield func(state.Record, error) bool) {
	group := func(i int) intent.Path {
		return intent.Path(fmt.Sprintf("/v2/projects/p/groups/group-%d", i))
	}
	service := func(i int) intent.Path {
		return group(i/100) + intent.Path(fmt.Sprintf("/services/service-%d", i))
	}
	return func(yield func(state.Record, error) bool) {
		add := func(path intent.Path, spec intent.Spec, entries ...*intent.Object) {
			o := &intent.Object{Path: path, Metadata: intent.Metadata{
				Name: path.Name(), ResourceVersion: "1", Generation: 1, CreatedAt: time.Unix(0, 0).UTC(), UpdatedAt: time.Unix(0, 0).UTC(),
			}, Spec: spec}
			o.Normalize()
			if path.Kind() == intent.KindService {
				var err error
				if o.Document, err = document.Compose(o, entries); err != nil {
					yield(state.Record{}, err)
					return
				}
			}
			yield(state.Record{Object: &state.ObjectRecord{StoredObject: state.StoredObject{Path: path, Body: o}}}, nil)
		}
		for r := range state.New().Records() {
			if r.Header != nil {
				r.Header.Revision = 1
				yield(r, nil)
			}
		}
		for i := range 10 {
			add(intent.ClusterPath("acme", fmt.Sprint("edge-", i)), &v1.ClusterSpec{ConfigSourceHosts: []string{fmt.Sprintf("edge-%d.example", i)}})
		}
		for i := range n / 100 {
			add(group(i), &intent.GroupSpec{Namespace: fmt.Sprint("ns-", i), Placements: []intent.Placement{
				{App: "cart", Clusters: []intent.ClusterRef{{ClusterProvider: "acme", Cluster: fmt.Sprint("edge-", i%10)}}},
			}})
		}
		for i := range n {
			client, rule := intent.PutOp(service(i)+"/clients/front", &intent.ClientSpec{App: "front", Labels: map[string]string{"app": "front"}, Namespaces: []string{"front"}, CIDRs: []string{}, ServiceAccount: "front"}).Object,
				intent.PutOp(service(i)+"/clients/front/rules/read", &v1.ClientRuleSpec{Action: v1.Allow, Paths: []string{"/api/*"}, Methods: []string{"GET"}}).Object
			client.Normalize()
			rule.Normalize()
			add(service(i), &v1.ServiceSpec{App: "cart", Labels: map[string]string{"app": fmt.Sprint("service-", i)}, ServiceName: fmt.Sprint("service-", i), Ports: []v1.ServicePort{{Port: 8080, Protocol: "HTTP"}}}, client, rule)
		}
		for i := range n {
			four, six := [4]byte{}, [16]byte{0x20, 1, 0, 2}
			binary.BigEndian.PutUint32(four[:], 240<<24|uint32(i))
			binary.BigEndian.PutUint32(six[12:], uint32(i))
			vip := v1.VIP{V4: netip.AddrFrom4(four), V6: netip.AddrFrom16(six)}
			yield(state.Record{VIP: &state.StoredVIP{Host: fmt.Sprintf("service-%d.ns-%d.mesh.internal", i, i/100), VIP: vip}}, nil)
		}
	}
}
