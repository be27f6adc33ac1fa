package pods

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

const (
	restURL    = "https://meshwright.example:9018"
	groupsPath = "/v2/projects/load/groups"
)

// writer creates objects through the Kubernetes Service of the hub's REST API, and records the names of the
// objects whose writes the hub acknowledged.
type writer struct {
	client       *http.Client
	count        int
	acknowledged []string
}

// newWriter returns a writer that uses the admin's certificate in dir. Each request uses a new connection, so
// the Service picks a pod each time.
func newWriter(t *testing.T, dir string) *writer {
	t.Helper()
	certificate, err := tls.LoadX509KeyPair(filepath.Join(dir, "admin.crt"), filepath.Join(dir, "admin.key"))
	if err != nil {
		t.Fatal(err)
	}
	ca := []byte(testfile.Read(t, filepath.Join(dir, "ca.crt")))
	config := &tls.Config{RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{certificate}}
	config.RootCAs.AppendCertsFromPEM(ca)
	transport := &http.Transport{DialContext: dialFromNewPort, TLSClientConfig: config, DisableKeepAlives: true}
	return &writer{client: &http.Client{Timeout: 30 * time.Second, Transport: transport}}
}

// dialCount is the number of calls to dialFromNewPort.
var dialCount atomic.Int32

// dialFromNewPort connects from a source port that no earlier connection has used. The node's connection tracking
// sometimes keeps the entry of a closed connection. A new connection from the same port would then bypass the
// Service's rules and go to the same pod, even if that pod is no longer ready or no longer exists.
func dialFromNewPort(ctx context.Context, network, address string) (net.Conn, error) {
	const firstPort = 10000 // a test run stays below 32768, where the kernel's ephemeral ports start
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{Port: firstPort + int(dialCount.Add(1))}}
	return dialer.DialContext(ctx, network, address)
}

func (w *writer) send(method, path, body string) (process.Response, error) {
	r, err := process.Send(context.Background(), w.client, method, restURL+path, body, "Content-Type: application/json")
	if err == nil && r.Status >= 300 {
		err = fmt.Errorf("%s %s: %d %s", method, path, r.Status, r.Body)
	}
	return r, err
}

// write creates one object.
func (w *writer) write() error {
	w.count++
	name := fmt.Sprint("group-", w.count)
	_, err := w.send(http.MethodPut, groupsPath+"/"+name, `{"spec": {}}`)
	if err == nil {
		w.acknowledged = append(w.acknowledged, name)
	}
	return err
}

// during calls f while creating objects in the background. It then checks that the store contains every object
// whose write was acknowledged.
func (w *writer) during(t *testing.T, f func()) {
	t.Helper()
	count, acknowledged := w.count, len(w.acknowledged)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	done := make(chan struct{})
	go func() {
		defer close(done)
		for tick := time.Tick(100 * time.Millisecond); ctx.Err() == nil; <-tick {
			_ = w.write() // A write may fail while a pod terminates. Failures are counted below.
		}
	}()
	f()
	cancel()
	<-done
	t.Logf("%d of %d writes were acknowledged", len(w.acknowledged)-acknowledged, w.count-count)
	if len(w.acknowledged) == acknowledged {
		t.Error("no write was acknowledged")
	}
	w.check(t)
}

// check fails the test unless the store accepts a write and contains all acknowledged objects.
func (w *writer) check(t *testing.T) {
	t.Helper()
	wait.Every(t, time.Second, patience, "a write to be acknowledged", w.write)
	list := w.list(t)
	for _, name := range w.acknowledged {
		if !strings.Contains(list, `"name":"`+name+`"`) {
			t.Fatalf("group %s is missing from the store, although its write was acknowledged", name)
		}
	}
}

// list returns the concatenated pages of the list of objects.
func (w *writer) list(t *testing.T) string {
	t.Helper()
	var pages strings.Builder
	// The Service may pick a follower, whose local copy may lack the latest writes.
	for next := groupsPath + "?consistency=linearizable"; next != ""; {
		page, err := w.send(http.MethodGet, next, "")
		if err != nil {
			t.Fatal(err)
		}
		pages.WriteString(page.Body)
		next, _, _ = strings.Cut(strings.TrimPrefix(page.Header.Get("Link"), "<"), ">")
	}
	return pages.String()
}
