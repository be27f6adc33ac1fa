package test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/meshwright"
)

// counterResource returns an Istio resource that contains the number of the write.
func counterResource(t testing.TB, n int) (path, body string) {
	t.Helper()
	name, body := meshwright.Raw(t, "edge/shop-1", manifest("ServiceEntry", map[string]any{
		"hosts": []string{"counter.mesh"}, "location": "MESH_INTERNAL", "resolution": "STATIC",
		"ports":     []any{map[string]any{"number": 80, "name": "http", "protocol": "HTTP"}},
		"endpoints": []any{map[string]any{"address": "192.0.2.1", "weight": n}},
	}))
	return group + "/istio-resources/" + name, body
}

// configWatcher repeatedly checks that istiod has not lost an object and that its counter has not decreased.
type configWatcher struct {
	istiod *istiod.Istiod
	stop   context.CancelFunc
	done   chan struct{}

	mu      sync.Mutex // guards the fields below
	looks   int
	counter float64
	err     error
}

func watchConfig(t *testing.T, i *istiod.Istiod) *configWatcher {
	ctx, cancel := context.WithCancel(t.Context())
	g := &configWatcher{istiod: i, stop: cancel, done: make(chan struct{})}
	want := readConfig(t, i)
	tick := time.NewTicker(20 * time.Millisecond)
	go func() {
		defer close(g.done)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				g.check(t, want)
			}
		}
	}()
	t.Cleanup(func() { cancel(); <-g.done })
	return g
}

func (g *configWatcher) check(t *testing.T, want map[string]configObject) {
	got := readConfig(t, g.istiod)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.looks++
	for id := range want {
		if _, ok := got[id]; !ok && g.err == nil {
			g.err = fmt.Errorf("istiod has lost %s; it holds %d objects", id, len(got))
		}
	}
	n := counterOf(got)
	if n < g.counter && g.err == nil {
		g.err = fmt.Errorf("istiod had write %v, and now has the older write %v", g.counter, n)
	}
	g.counter = n
}

// counterOf returns the counter in istiod's configuration.
func counterOf(objects map[string]configObject) float64 {
	for id, o := range objects {
		if strings.HasPrefix(id, "ServiceEntry default/echo") {
			endpoints := o.Spec["endpoints"].([]any)
			return endpoints[0].(map[string]any)["weight"].(float64)
		}
	}
	return 0
}

// stopAndReport stops the watcher, and reports its findings.
func (g *configWatcher) stopAndReport(t *testing.T) {
	t.Helper()
	g.stop()
	<-g.done
	if g.err != nil {
		t.Error(g.err)
	}
	if g.looks == 0 {
		t.Error("the watcher has checked nothing")
	}
}

// startWatched starts a node with the example fleet and a counter resource, an istiod that receives them, and a
// configWatcher.
func startWatched(t *testing.T) (*meshwright.Node, *istiod.Istiod, *configWatcher) {
	h := startExample(t)
	path, body := counterResource(t, 1)
	h.Put(t, path, body)
	i := istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2)})
	waitForBundle(t, h, i, "edge/shop-1")
	return h, i, watchConfig(t, i)
}

// writeCounter writes the counter and waits until istiod has it.
func writeCounter(t *testing.T, h *meshwright.Node, i *istiod.Istiod, n int) {
	t.Helper()
	path, body := counterResource(t, n)
	h.Put(t, path, body)
	wait.Within(t, 3*time.Minute, fmt.Sprintf("write %d to reach istiod", n), func() error {
		if got := counterOf(readConfig(t, i)); got != float64(n) {
			return fmt.Errorf("istiod holds write %v", got)
		}
		return nil
	})
}

// TestRestart checks that istiod keeps its configuration when the node restarts.
func TestRestart(t *testing.T) {
	t.Parallel()
	h, i, g := startWatched(t)
	for n := 2; n < 5; n++ {
		h.Stop(t)
		h.Launch(t)
		h.WaitReady(t)
		writeCounter(t, h, i, n)
	}
	g.stopAndReport(t)
}

// TestRestartOnSlowDisk is like TestRestart, but each disk sync and write takes 0.3 seconds, so the node
// listens long before it has loaded its state.
func TestRestartOnSlowDisk(t *testing.T) {
	t.Parallel()
	strace := meshwright.Strace(t)
	h, i, g := startWatched(t)
	h.Stop(t)
	h.LaunchUnder(t, strace, "-f", "-qq", "-o", "/dev/null", "-e", "trace=fdatasync,fsync,pwrite64",
		"-e", "inject=fdatasync,fsync,pwrite64:delay_enter=300000")
	h.WaitReady(t)
	writeCounter(t, h, i, 2)
	g.stopAndReport(t)
}

// TestKillDuringWrites repeatedly kills the node during writes. No acknowledged write may be lost, and istiod
// must never receive an older configuration.
func TestKillDuringWrites(t *testing.T) {
	t.Parallel()
	h, i, g := startWatched(t)
	acknowledged, next := 1, 2
	for round := range 6 {
		writes := make(chan int, 1)
		go func() {
			last := acknowledged
			defer func() { writes <- last }()
			for {
				path, body := counterResource(t, next)
				status, _, err := h.Send("PUT", path, body)
				if err != nil || status/100 != 2 {
					return
				}
				last = next
				next++
			}
		}()
		timer := time.NewTimer(time.Duration(50+round*37) * time.Millisecond)
		<-timer.C
		h.Kill()
		acknowledged = <-writes
		next++ // the last write may have been applied
		h.Launch(t)
		h.WaitReady(t)
		if got := counterOf(readBundle(t, h)); got < float64(acknowledged) {
			t.Fatalf("write %d was acknowledged; after kill -9 the store holds write %v", acknowledged, got)
		}
	}
	writeCounter(t, h, i, next)
	g.stopAndReport(t)
}

func readBundle(t *testing.T, h *meshwright.Node) map[string]configObject {
	t.Helper()
	out := map[string]configObject{}
	for _, o := range h.Bundle(t, "edge/shop-1") {
		out[o.ID()] = configObject{o.Metadata.Labels, o.Metadata.Annotations, o.Spec}
	}
	return out
}

// TestPausedNode checks that istiod keeps its configuration while the node is paused, and catches up afterward.
// TEST_PAUSE sets the length of the pause. Pausing for more than a minute makes no difference, because istiod's
// keepalive has closed the connection by then.
func TestPausedNode(t *testing.T) {
	t.Parallel()
	silence := time.Minute
	if s := os.Getenv("TEST_PAUSE"); s != "" {
		var err error
		if silence, err = time.ParseDuration(s); err != nil {
			t.Fatal(err)
		}
	}
	h, i, g := startWatched(t)
	h.Pause(t)
	timer := time.NewTimer(silence)
	<-timer.C
	h.Resume(t)
	writeCounter(t, h, i, 2)
	g.stopAndReport(t)
}
