package agent

import (
	"bufio"
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/meshwright/meshwright/api/intent"
	v1 "github.com/meshwright/meshwright/api/v1"
	"github.com/meshwright/meshwright/internal/testing/fleettest"
	"github.com/meshwright/meshwright/internal/testing/metricstest"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/snapshot"
)

// BenchmarkAgents changes one of 100 resources that are delivered to 1,000 agents. The agents run in a separate
// process, so that this process's CPU time is the hub's alone. An operation ends when the last agent has
// applied and stored the change.
func BenchmarkAgents(b *testing.B) {
	const agents, resources = 1000, 100
	store := fleettest.NewMemoryStore()
	for i := range agents {
		store.MustApply(b, fleettest.PutOp(b, fleettest.ClusterPath(i), fleettest.ClusterSpec(i), "fleet", "all"))
	}
	store.MustApply(b, fleettest.PutOp(b, fleettest.GroupPath(0), &intent.GroupSpec{Namespace: "shop"}))
	change := func(i, version int) {
		op := route(b, i, fmt.Sprint("v", version))
		op.Object.IstioResourceSpec().Clusters = intent.ClusterSelector{Selector: &v1.Selector{MatchLabels: map[string]string{"fleet": "all"}}}
		store.MustApply(b, op)
	}
	for i := range resources {
		change(i, 0)
	}
	f := newFleet(b, store)
	h := f.startHub("")

	dir, err := os.MkdirTemp("/dev/shm", "agents-") // use memory, because agents in a real fleet don't share a disk
	if err != nil {
		dir = b.TempDir()
	}
	b.Cleanup(func() { _ = os.RemoveAll(dir) })
	for i := range agents {
		data := filepath.Join(dir, fmt.Sprint(i))
		if err := os.MkdirAll(data, 0o700); err != nil {
			b.Fatal(err)
		}
		f.writeIdentity(data, fleettest.ClusterPath(i))
	}
	memory := func() uint64 {
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.HeapAlloc + m.StackInuse
	}
	before := memory()
	cmd := exec.CommandContext(b.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), fleetVariable+"="+dir+" "+h.addr)
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		b.Fatal(err)
	}
	start := time.Now()
	process.Start(b, cmd)
	lines := bufio.NewScanner(out)
	wait := func() {
		if !lines.Scan() {
			b.Fatal("the agents have ended")
		}
	}
	wait()
	connected, perAgent := time.Since(start), float64(memory()-before)/agents
	version, used := 0, metricstest.CPUTime(b)
	for b.Loop() {
		version++
		change(version%resources, version)
		wait()
	}
	b.ReportMetric(float64((metricstest.CPUTime(b)-used).Microseconds())/1e3/float64(b.N), "hub-cpu-ms/op")
	b.ReportMetric(perAgent/1e3, "hub-kB/agent")
	b.ReportMetric(connected.Seconds(), "first-sync-s")
}

// fleetVariable is the environment variable that makes the test binary run many agents instead of the tests.
// Its value contains the agents' data directory and the hub's address.
const fleetVariable = "AGENT_TEST_FLEET"

// simulateAgents runs one agent, without its servers, for each data directory. It prints a line each time all
// agents have applied another update.
func simulateAgents(settings string) {
	fields := strings.Fields(settings)
	dirs, err := filepath.Glob(filepath.Join(fields[0], "*"))
	if err != nil {
		panic(err)
	}
	log, m := slog.New(slog.DiscardHandler), newMetrics(prometheus.NewRegistry(), &identityFile{})
	for _, dir := range dirs {
		identity := &identityFile{storage: directory(dir)}
		if err := identity.load(); err != nil {
			panic(err)
		}
		c := DefaultConfig()
		c.Hubs = fields[1:]
		up := newUpstream(c, identity, trafficMeter{m.traffic})
		cluster := identity.current.Load().cluster
		file := newLastKnownGood(directory(dir), cluster)
		l := &link{
			upstream: up, renewer: &renewer{}, status: &linkStatus{gauge: m.connected.WithLabelValues(""), log: log, now: time.Now},
			configuration: &configuration{
				cluster: cluster, mirror: snapshot.NewMirror(), file: file, identity: identity, metrics: m, log: log,
			},
		}
		go func() { panic(l.run(context.Background())) }()
	}
	for round := 1; ; round++ {
		for testutil.ToFloat64(m.updates.WithLabelValues("applied")) < float64(round*len(dirs)) {
			time.Sleep(time.Millisecond)
		}
		fmt.Println(round)
	}
}
