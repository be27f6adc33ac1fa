package traffic

import (
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/mesh"
)

// TestCircuitBreaking checks the limits on concurrent calls, and the ejection of a failing pod.
func TestCircuitBreaking(t *testing.T) {
	t.Parallel()
	m := mesh.Shared(t)
	a, b := m.Cluster(t, "a"), m.Cluster(t, "b")
	a.Pod(t, mesh.PodConfig{App: "server", Ports: []int{8000, 8001, 8002, 8003, 8004, 8005}})
	broken := a.Pod(t, mesh.PodConfig{App: "server", Ports: []int{8000, 8001, 8002}})
	failures, soon, late := serveErrors(t, broken, 8003), serveErrors(t, broken, 8004), serveErrors(t, broken, 8005)
	near, far := a.Pod(t, mesh.PodConfig{App: "frontend"}), b.Pod(t, mesh.PodConfig{App: "frontend"})

	intents := groupDoc("", "server a", "frontend a b")
	for i, s := range [][2]string{
		{"roomy", "maxConnections: 100, http1MaxPendingRequests: 100, http2MaxRequests: 100"},
		{"connections", "maxConnections: 1, http1MaxPendingRequests: 1"},
		{"requests", "http2MaxRequests: 1"},
		{"fragile", "consecutive5xxErrors: 2, baseEjectionTime: 1h, maxEjectionPercent: 50"},
		{"soon", "consecutive5xxErrors: 1, baseEjectionTime: 100ms, maxEjectionPercent: 50, interval: 1s"},
		{"late", "consecutive5xxErrors: 1, baseEjectionTime: 100ms, maxEjectionPercent: 50, interval: 1h"},
	} {
		addServiceOf(t, a, s[0], "server", servicePort("http", 80, 8000+i))
		intents += serviceDoc(s[0], "server", fmt.Sprintf("port: 80, targetPort: %d, protocol: HTTP, trafficPolicy: {circuitBreaking: {%s}}", 8000+i, s[1])) + clientDoc(s[0], "frontend")
	}
	m.Apply(t, intents)

	for _, domain := range bothNames {
		for _, from := range []*mesh.Pod{far, near} {
			for service, isLimited := range map[string]bool{"roomy": false, "connections": true, "requests": true} {
				awaitRarely(t, "the limits of "+service+domain+" for "+from.Name, func() error {
					const calls = 8
					var answered, refused atomic.Int64
					var running sync.WaitGroup
					for range calls {
						running.Go(func() {
							switch got := makeCall(t, from, "GET http://"+service+domain+"?sleep=200ms"); {
							case got.Status == http.StatusOK:
								answered.Add(1)
							case got.Status == http.StatusServiceUnavailable && got.Header.Get("X-Envoy-Overloaded") != "":
								refused.Add(1)
							}
						})
					}
					running.Wait()
					if answered.Load() == 0 || answered.Load()+refused.Load() != calls || (refused.Load() > 0) != isLimited {
						return fmt.Errorf("of %d concurrent calls, %d were answered and %d refused", calls, answered.Load(), refused.Load())
					}
					return nil
				})
			}
		}
	}
	awaitRarely(t, "the ejection of the pod that fails", func() error {
		var err error
		for range 40 {
			if got := makeCall(t, near, "GET http://fragile.${NS}.svc.cluster.local"); got.Status != http.StatusOK {
				err = fmt.Errorf("a call got %v", got)
			}
		}
		return err
	})
	if failures.Load() < 2 {
		t.Errorf("the pod was ejected after %d errors, want at least 2", failures.Load())
	}

	// An ejected pod returns only at the end of an interval. Envoy's default is 10 s.
	wait.Every(t, 100*time.Millisecond, 2*time.Minute, "the pod to return again and again", func() error {
		makeCall(t, near, "GET http://soon.${NS}.svc.cluster.local")
		makeCall(t, near, "GET http://late.${NS}.svc.cluster.local")
		if soon.Load() < 13 || late.Load() == 0 {
			return fmt.Errorf("it has got %d calls with the short interval, and %d with the long one", soon.Load(), late.Load())
		}
		return nil
	})
	if late.Load() != 1 {
		t.Errorf("the pod has got %d calls within the interval of an hour, want 1", late.Load())
	}
}

// serveErrors answers every call to a pod's port with 500, and returns the call counter.
func serveErrors(t *testing.T, pod *mesh.Pod, port int) *atomic.Int64 {
	t.Helper()
	var calls atomic.Int64
	server, l := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		calls.Add(1)
		w.WriteHeader(http.StatusInternalServerError)
	})}, pod.Listen(t, port)
	go func() { _ = server.Serve(l) }() // Serve returns after Close.
	t.Cleanup(func() { server.Close() })
	return &calls
}
