// Package edges simulates many xDS clients. They speak the real protocols over real connections, and do no
// more with a response than to look for the marks of changes, and to acknowledge it.
package edges

import (
	"context"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// Protocol is the protocol of an edge.
type Protocol int

// These are the protocols of an istiod, of other xDS clients, and of an agent.
const (
	StateOfTheWorld Protocol = iota
	Delta
	Agent
)

// Mark returns the text by which edges recognize a change, which has to put it into an object. Changes are
// numbered from 0. An edge that misses a mark confirms no later one.
func Mark(change int) string { return fmt.Sprintf("change-%06d", change) }

// Name returns the name of an edge's cluster, of the provider "edge". It is also the host name that it dials.
func Name(edge int) string { return fmt.Sprint("shop-", edge) }

// Fleet is a number of edges.
type Fleet struct {
	Addrs    []string // edges are spread over them, and go to the next if one fails
	Protocol Protocol
	Types    []string
	Resumes  bool // edges remember versions, and list them when they reconnect

	Credentials func(edge int) grpc.DialOption // nil: no TLS

	Received, Sent atomic.Int64 // bytes on all connections
	Broken         atomic.Int64 // streams that ended without Disconnect

	edges     []*edge
	mu        sync.Mutex        // guards the rest
	arrivals  map[int][]Arrival // by change
	lastError error
}

// Arrival says when an edge got a change.
type Arrival struct {
	Edge int
	At   time.Time
}

// Start connects edges that have nothing, and look for marks from a change on. They stop when the test ends.
func (f *Fleet) Start(t testing.TB, edges, change int) {
	f.arrivals, f.edges = map[int][]Arrival{}, nil
	for i := range edges {
		f.edges = append(f.edges, &edge{fleet: f, number: i, next: change, versions: map[string]map[string]string{}})
	}
	t.Cleanup(func() { f.Disconnect(0, edges) })
	f.Connect(0, edges)
}

// Connect connects the edges from one number up to another, which is left out.
func (f *Fleet) Connect(from, to int) {
	for _, e := range f.edges[from:to] {
		ctx, cancel := context.WithCancel(context.Background())
		var running sync.WaitGroup
		e.disconnect = func() { cancel(); running.Wait() }
		running.Go(func() {
			for attempt := 0; ctx.Err() == nil; attempt++ {
				if err := f.follow(ctx, e, attempt); ctx.Err() == nil {
					f.Broken.Add(1)
					f.mu.Lock()
					f.lastError = err
					f.mu.Unlock()
					time.Sleep(500 * time.Millisecond) // as istiod does
				}
			}
		})
	}
}

// Disconnect closes the connections of edges. They keep their configuration.
func (f *Fleet) Disconnect(from, to int) {
	var all sync.WaitGroup
	for _, e := range f.edges[from:to] {
		all.Go(e.disconnect)
	}
	all.Wait()
}

// follow runs an edge until its stream fails.
func (f *Fleet) follow(ctx context.Context, e *edge, attempt int) error {
	number := e.number
	options := []grpc.DialOption{grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithAuthority(Name(e.number))}
	if f.Credentials != nil {
		options = []grpc.DialOption{f.Credentials(number)}
	}
	addr := f.Addrs[(number+attempt*(1+number/len(f.Addrs)%2))%len(f.Addrs)]
	conn, err := grpc.NewClient("passthrough:///"+addr, append(options, grpc.WithContextDialer(f.dial),
		grpc.WithStaticStreamWindowSize(1<<20), grpc.WithStaticConnWindowSize(1<<20), grpc.WithReadBufferSize(4<<10))...)
	if err != nil {
		return err
	}
	defer conn.Close()
	return e.follow(ctx, conn)
}

// Wait returns when each edge got a change, the last edge last. It can be called once for each change.
func (f *Fleet) Wait(t testing.TB, change int) []Arrival {
	t.Helper()
	for deadline := time.Now().Add(3 * time.Minute); ; time.Sleep(5 * time.Millisecond) {
		f.mu.Lock()
		arrivals, err := f.arrivals[change], f.lastError
		if len(arrivals) == len(f.edges) {
			delete(f.arrivals, change)
		}
		f.mu.Unlock()
		if len(arrivals) == len(f.edges) {
			return arrivals
		}
		if time.Now().After(deadline) {
			t.Fatalf("%d of %d edges have change %d; the last error of a stream is: %v", len(arrivals), len(f.edges), change, err)
		}
	}
}

func (f *Fleet) record(edge, change int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.arrivals[change] = append(f.arrivals[change], Arrival{edge, time.Now()})
}

func (f *Fleet) dial(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	return countedConn{conn, f}, conn.(*net.TCPConn).SetLinger(0) // or closed connections would use up the ports
}

type countedConn struct {
	net.Conn
	fleet *Fleet
}

func (c countedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.fleet.Received.Add(int64(n))
	return n, err
}

func (c countedConn) Write(b []byte) (int, error) {
	c.fleet.Sent.Add(int64(len(b)))
	return c.Conn.Write(b)
}
