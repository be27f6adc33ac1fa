package faults

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

// requestTimeout is how long a client waits for a node, which may be paused.
const requestTimeout = 4 * time.Second

// Load is a group of clients that write continuously, each through all nodes in turn. Each client owns an
// object that holds a number. The client increments the number with a conditional write, and then reads the
// object from another node. This detects writes that are lost, applied twice, or missing from a later read.
type Load struct {
	store   *Store
	clients []*client
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu      sync.Mutex         // guards the fields below
	nodes   []*meshwright.Node // nodes that receive the requests
	writes  int                // acknowledged writes
	unknown int                // writes with an unknown outcome
	refused int                // writes that were definitely not applied
	reads   int                // linearizable reads that were checked
	wrong   []error
	last    time.Time     // time of the last acknowledged write
	gap     time.Duration // longest time without an acknowledged write since the last call to Gap
	fault   time.Time     // when Fault was called
	resumed time.Duration // time from the fault until the first write started after it was acknowledged
}

// Clients starts n clients that write through the given nodes. They stop at the end
// of the test, or when Stop is called.
func (s *Store) Clients(t testing.TB, n int, nodes ...int) *Load {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	l := &Load{store: s, cancel: cancel, last: time.Now()}
	l.UseNodes(nodes...)
	for range n {
		c := &client{load: l, number: s.clients, turn: s.clients, path: objectPath(s.clients)}
		s.clients++
		l.clients = append(l.clients, c)
		l.running.Go(func() {
			for ctx.Err() == nil {
				c.write(ctx)
				c.read(ctx)
			}
		})
	}
	t.Cleanup(func() { cancel(); l.running.Wait() })
	return l
}

// UseNodes makes the clients use these nodes from now on.
func (l *Load) UseNodes(nodes ...int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.nodes = nil
	for _, node := range nodes {
		l.nodes = append(l.nodes, l.store.Nodes[node])
	}
}

// Fault records that the test is injecting a fault now.
func (l *Load) Fault() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.fault, l.resumed = time.Now(), 0
}

// Resumed waits for the acknowledgment of a write that began after the fault. It
// returns the time since the fault.
func (l *Load) Resumed(t testing.TB) time.Duration {
	t.Helper()
	var after time.Duration
	wait.Within(t, time.Minute, "writes to go on", func() error {
		l.mu.Lock()
		defer l.mu.Unlock()
		if after = l.resumed; after == 0 {
			return fmt.Errorf("none since %s", l.fault.Format(time.TimeOnly))
		}
		return nil
	})
	return after
}

// Gap returns the longest time without an acknowledged write since the last call.
func (l *Load) Gap() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	gap := max(l.gap, time.Since(l.last))
	l.gap, l.last = 0, time.Now()
	return gap
}

// Stop stops the clients, and fails the test if any of them got a wrong answer.
func (l *Load) Stop(t testing.TB) {
	t.Helper()
	l.cancel()
	l.running.Wait()
	t.Logf("%d writes acknowledged, %d errors; %d refused, %d of unknown outcome; %d linearizable reads", l.writes, len(l.wrong), l.refused, l.unknown, l.reads)
	for _, err := range l.wrong {
		t.Error(err)
	}
	if l.writes == 0 || l.reads == 0 {
		t.Error("nothing was written, or read")
	}
}

func (l *Load) complain(format string, args ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.wrong = append(l.wrong, fmt.Errorf(format, args...))
}

func (l *Load) acknowledged(began time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	l.writes++
	l.gap, l.last = max(l.gap, now.Sub(l.last)), now
	if l.resumed == 0 && began.After(l.fault) {
		l.resumed = now.Sub(l.fault)
	}
}

// client is one client of a Load, with the last known state of its object.
type client struct {
	load   *Load
	number int
	turn   int
	path   string

	next    int    // number of the most recent write attempt
	at      int    // last known number in the object; 0 if the object does not exist
	etag    string // the object's ETag
	pending []int  // numbers of the writes whose outcome is unknown
}

// node returns the node for the next request.
func (c *client) node() *meshwright.Node {
	c.load.mu.Lock()
	defer c.load.mu.Unlock()
	c.turn++
	return c.load.nodes[c.turn%len(c.load.nodes)]
}

func (c *client) write(ctx context.Context) {
	condition := http.Header{"If-None-Match": {"*"}}
	if c.at > 0 {
		condition = http.Header{"If-Match": {c.etag}}
	}
	c.next++
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	began := time.Now()
	status, header, answer, err := c.node().Do(ctx, http.MethodPut, c.path, object(c.number, c.next), condition)
	var said struct{ Outcome string }
	if err == nil && status == http.StatusServiceUnavailable {
		err = json.Unmarshal(answer, &said)
	}
	switch {
	case errors.Is(err, syscall.ECONNREFUSED), err == nil && status == http.StatusServiceUnavailable && said.Outcome == "":
		c.load.count(&c.load.refused)
		time.Sleep(10 * time.Millisecond) // back off, as a real client would
	case err != nil, said.Outcome == "unknown":
		c.pending = append(c.pending, c.next)
		c.load.count(&c.load.unknown)
	case status/100 == 2:
		c.at, c.etag, c.pending = c.next, strconv.Quote(header.Get("Meshwright-Revision")), nil
		c.load.acknowledged(began)
	case status == http.StatusPreconditionFailed && len(c.pending) > 0: // one of the pending writes was applied
	default:
		c.load.complain("%s: write %d got the response %d %s; the object had number %d, or one of %v", c.path, c.next, status, answer, c.at, c.pending)
	}
}

func (l *Load) count(what *int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	*what++
}

func (c *client) read(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	status, header, answer, err := c.node().Do(ctx, http.MethodGet, c.path+"?consistency=linearizable", "", nil)
	found := 0
	switch {
	case err != nil || status == http.StatusServiceUnavailable:
		return
	case status == http.StatusOK:
		if found, err = numberOf(answer); err != nil {
			c.load.complain("%s: %w", c.path, err)
			return
		}
	case status != http.StatusNotFound:
		c.load.complain("%s: a read got the response %d %s", c.path, status, answer)
		return
	}
	c.load.count(&c.load.reads)
	switch {
	case found == c.at:
	case slices.Contains(c.pending, found):
		c.at, c.etag, c.pending = found, header.Get("ETag"), nil // the other pending writes can no longer be applied
	default:
		c.load.complain("%s: write %d was acknowledged, but a linearizable read returned %d; writes of unknown outcome: %v", c.path, c.at, found, c.pending)
	}
}
