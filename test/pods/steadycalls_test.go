package pods

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/why"
)

// The catalog service runs on shop-1, and the stock service on shop-2.
var (
	tillReadsCatalog       = newCall("shop-1", "till", "catalog", "GET")
	kioskReadsCatalog      = newCall("shop-1", "kiosk", "catalog", "GET")
	frontendReadsCatalog   = newCall("shop-2", "frontend", "catalog", "GET")
	frontendDeletesCatalog = newCall("shop-2", "frontend", "catalog", "DELETE")
	tillReadsStock         = newCall("shop-1", "till", "stock", "GET")
	kioskReadsStock        = newCall("shop-1", "kiosk", "stock", "GET")
	frontendReadsStock     = newCall("shop-2", "frontend", "stock", "GET")
	frontendDeletesStock   = newCall("shop-2", "frontend", "stock", "DELETE")

	callsToStock = []why.Call{tillReadsStock, kioskReadsStock, frontendReadsStock, frontendDeletesStock}
	callsOfShop2 = append([]why.Call{frontendReadsCatalog, frontendDeletesCatalog}, callsToStock...)
)

// expectedStatus lists the steady calls: one allowed and one forbidden call from each cluster to each cluster.
var expectedStatus = map[why.Call]int{
	tillReadsCatalog: http.StatusOK, kioskReadsCatalog: http.StatusForbidden,
	frontendReadsCatalog: http.StatusOK, frontendDeletesCatalog: http.StatusForbidden,
	tillReadsStock: http.StatusOK, kioskReadsStock: http.StatusForbidden,
	frontendReadsStock: http.StatusOK, frontendDeletesStock: http.StatusForbidden,
}

func newCall(cluster, client, service, method string) why.Call {
	return why.Call{Cluster: cluster, Client: client, Service: service, Method: method, Path: "/items"}
}

// steadyCalls repeats the calls of expectedStatus four times a second, and records each unexpected result.
type steadyCalls struct {
	clusters map[string]*cluster
	domain   string // DNS domain of the services' host names

	mu        sync.Mutex
	suspended map[why.Call]bool
	count     int      // calls evaluated since the last check
	failures  []string // since the last check
}

// startSteadyCalls makes calls until the test ends. At first, all expectations are suspended.
func startSteadyCalls(t *testing.T, clusters []*cluster) *steadyCalls {
	c := &steadyCalls{clusters: map[string]*cluster{}, domain: "mesh.internal", suspended: map[why.Call]bool{}}
	for _, s := range clusters {
		c.clusters[s.Name] = s
	}
	for call, status := range expectedStatus {
		c.suspend(call)
		repeat(t, 250*time.Millisecond, func() { c.record(call, status) })
	}
	return c
}

// repeat calls f in the background until the test ends.
func repeat(t *testing.T, interval time.Duration, f func()) {
	var running sync.WaitGroup
	running.Go(func() {
		for ticks := time.Tick(interval); t.Context().Err() == nil; <-ticks {
			f()
		}
	})
	t.Cleanup(running.Wait)
}

// try makes call once from the client's pod, and returns an error unless the call returns status.
func (c *steadyCalls) try(call why.Call, status int) error {
	return c.tryInDomain(call, c.domain, status)
}

// tryInDomain is like try, but uses the service's name in the given DNS domain.
func (c *steadyCalls) tryInDomain(call why.Call, domain string, status int) error {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", c.clusters[call.Cluster].file("lib/sockets/"+call.Client))
	}
	client := &http.Client{Timeout: 30 * time.Second, Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
	r, err := process.Send(context.Background(), client, call.Method, "http://"+call.Service+".shop."+domain+":8080"+call.Path, "")
	if err != nil {
		return fmt.Errorf("%v: %w", call, err)
	}
	if r.Status != status {
		return fmt.Errorf("%v: got %d %q, want %d", call, r.Status, r.Body, status)
	}
	return nil
}

func (c *steadyCalls) record(call why.Call, status int) {
	wasSuspended := c.isSuspended(call)
	err := c.try(call, status)
	if wasSuspended || c.isSuspended(call) {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.count++
	if err != nil {
		c.failures = append(c.failures, time.Now().UTC().Format("15:04:05.000 ")+err.Error())
	}
}

func (c *steadyCalls) isSuspended(call why.Call) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.suspended[call]
}

// suspend ignores the results of calls for the rest of the stage. Only a stage that deliberately breaks these
// calls may use it.
func (c *steadyCalls) suspend(calls ...why.Call) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, call := range calls {
		c.suspended[call] = true
	}
}

// resume waits until the suspended calls return their expected results, and then resumes checking them.
func (c *steadyCalls) resume(t *testing.T) {
	t.Helper()
	// One good result is not enough, because proxies keep several connections from before the repair.
	const rounds = 10
	good := 0
	wait.Every(t, 200*time.Millisecond, patience, "the suspended calls to recover", func() error {
		isAnySuspended := false
		for call, status := range expectedStatus {
			if !c.isSuspended(call) {
				continue
			}
			isAnySuspended = true
			if err := c.try(call, status); err != nil {
				good = 0
				return err
			}
		}
		good++
		if isAnySuspended && good < rounds {
			return fmt.Errorf("only the last %d rounds were good", good)
		}
		return nil
	})

	c.mu.Lock()
	defer c.mu.Unlock()
	clear(c.suspended)
}

// check fails the test if a call has had an unexpected result since the last check.
func (c *steadyCalls) check(t *testing.T) {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	t.Logf("%d of %d steady calls had the expected result", c.count-len(c.failures), c.count)
	if len(c.failures) > 0 {
		t.Errorf("the first unexpected results:\n%s", strings.Join(c.failures[:min(20, len(c.failures))], "\n"))
	}
	c.count, c.failures = 0, nil
}
