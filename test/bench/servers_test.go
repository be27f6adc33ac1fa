//go:build manual

package bench

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/snapshot/resource"
	"github.com/meshwright/meshwright/test/bench/peers"
	"github.com/meshwright/meshwright/test/bench/xdsclients"
	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/kubernetes"
)

const (
	ours          = "Meshwright"
	shippedIstiod = "istiod"
	tunedIstiod   = "istiod, tuned"
)

// server is a running xDS server.
type server struct {
	pid   int
	addr  string
	types []string                // the types that clients subscribe to
	put   func(objects ...object) // publishes objects of one kind to all clients
	hub   *hub                    // nil unless it is Meshwright
}

// allTypes are the types that an istiod subscribes to.
var allTypes = func() (urls []string) {
	for _, t := range resource.XDSTypes {
		urls = append(urls, t.APIVersion()+"/"+t.Kind)
	}
	return urls
}()

// startServer starts the row's server for the given number of clusters, and loads objects into it.
func (r row) startServer(clusters int, objects []object) (s *server) {
	switch name, _, _ := strings.Cut(r.name, ","); name {
	case ours:
		s = r.startHub(clusters).server
		s.put(objects...)
	case shippedIstiod:
		s = r.startIstiod(objects)
	default:
		s = r.startPeer(name)
		s.put(objects...)
	}
	r.settle(s.pid)
	return s
}

func (r row) startPeer(name string) *server {
	s, control := &server{addr: process.FreeAddr(r), types: allTypes}, process.FreeAddr(r)
	r.part.Settings[name] = "gRPC windows and buffers as Meshwright's"
	if name != peers.Naive {
		s.types = []string{peers.RouteType}
		r.part.Settings[name] += "; go-control-plane as in go.mod; one cache entry for all edges, which subscribe to one type only"
	}
	cmd := child(r.T, "peer", name, s.addr, control)
	process.Start(r, cmd)
	wait.Until(r, "the server to listen", func() error { _, err := send("POST", "http://"+control, "[]"); return err })
	s.pid, s.put = cmd.Process.Pid, func(objects ...object) {
		var manifests []string
		for _, o := range objects {
			manifests = append(manifests, o.manifest())
		}
		r.send("POST", "http://"+control, "["+strings.Join(manifests, ",")+"]")
	}
	return s
}

// startIstiod starts an istiod that serves ServiceEntries from a real API server. The API server's work is not
// measured.
func (r row) startIstiod(objects []object) *server {
	api := kubernetes.Start(r)
	put := func(objects ...object) {
		var writers errgroup.Group
		writers.SetLimit(16)
		for _, o := range objects {
			writers.Go(func() error {
				return api.Apply(r, "/apis/networking.istio.io/v1/namespaces/default/serviceentries/"+o.name, o.manifest())
			})
		}
		r.check(writers.Wait())
	}
	put(objects...)
	config := istiod.Config{Kubeconfig: api.Kubeconfig, DebounceAfter: 100 * time.Millisecond, Env: []string{"ENABLE_XDS_API_GENERATOR_AUTH=false"}}
	if r.name == tunedIstiod {
		config.DebounceAfter = time.Millisecond
		config.Env = append(config.Env, "PILOT_MAX_REQUESTS_PER_SECOND=10000", "PILOT_PUSH_THROTTLE=100", "GOGC=400")
	}
	config.Env = append(config.Env, "PILOT_ENABLE_IP_AUTOALLOCATE=false") // otherwise istiod would modify all 10,000 objects during the measurement
	r.part.Settings[r.name] = fmt.Sprintf("PILOT_DEBOUNCE_AFTER=%s %s", config.DebounceAfter, strings.Join(config.Env, " "))
	i := istiod.Start(r, config)
	return &server{pid: i.PID(), addr: i.XDSAddr(), types: allTypes, put: put}
}

func (r row) send(method, url, body string) string {
	r.Helper()
	answer, err := send(method, url, body)
	r.check(err)
	return answer
}

// send sends JSON, and returns the body of a successful response.
func send(method, url, body string) (string, error) {
	r, err := process.Send(context.Background(), &http.Client{Timeout: 3 * time.Minute}, method, url, body)
	if r.Status >= 300 {
		err = fmt.Errorf("%s %s: %s", method, url, r.Body)
	}
	return r.Body, err
}

// object is an Istio object in the namespace default.
type object struct{ kind, name, spec string }

func (o object) manifest() string {
	return fmt.Sprintf(`{"apiVersion":"networking.istio.io/v1","kind":%q,"metadata":{"name":%q,"namespace":"default"},"spec":%s}`, o.kind, o.name, o.spec)
}

// route returns a VirtualService with three routes, and with the mark of a change.
func route(i, change int) object {
	var routes []string
	for _, path := range []string{xdsclients.Mark(change), "cart", "orders"} {
		routes = append(routes, fmt.Sprintf(`{"match":[{"uri":{"prefix":"/%s"}}],"route":[{"destination":{"host":"%s-%05d.default.svc.cluster.local","port":{"number":8080}}}],"timeout":"5s"}`, path, path, i))
	}
	return object{"VirtualService", fmt.Sprintf("route-%05d", i), fmt.Sprintf(`{"hosts":["route-%05d.example"],"http":[%s]}`, i, strings.Join(routes, ","))}
}

// entry returns a ServiceEntry with the mark of a change.
func entry(i, change int) object {
	return object{"ServiceEntry", fmt.Sprintf("entry-%05d", i), fmt.Sprintf(`{"hosts":["entry-%05d.example"],"endpoints":[{"address":"%s.example"}],"ports":[{"number":80,"name":"http","protocol":"HTTP"}],"resolution":"DNS"}`, i, xdsclients.Mark(change))}
}

// many returns n objects in their initial state.
func many(n int, of func(i, change int) object) (objects []object) {
	for i := range n {
		o := of(i, 0)
		if i > 0 { // thousands of marks would slow down the search for the next one
			o.spec = strings.Replace(o.spec, xdsclients.Mark(0), "as-in-the-past", 1)
		}
		objects = append(objects, o)
	}
	return objects
}
