// Package xdsclients simulates many xDS clients. The clients speak the real protocols over real connections, but
// only scan each response for change marks and acknowledge it. Simulated agents also report, as real agents do.
package xdsclients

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

	"github.com/meshwright/meshwright/api/intent"
)

// Protocol is the protocol that a client speaks.
type Protocol int

// The protocols used by istiod, by other xDS clients, and by the agent, respectively.
const (
	StateOfTheWorld Protocol = iota
	Delta
	Agent
)

// Mark returns the text by which clients recognize a change. The caller must put the mark into a changed
// object. Changes are numbered from 0. A client that misses a mark records no later marks.
func Mark(change int) string { return fmt.Sprintf("change-%06d", change) }

// Name returns the name of a client's cluster, whose provider is "edge". The client also uses this name as the
// host name that it dials.
func Name(number int) string { return fmt.Sprint("shop-", number) }

// Fleet is a set of simulated clients.
type Fleet struct {
	Addrs    []string // clients are spread across these addresses, and fail over to another address
	Protocol Protocol
	Types    []string
	Resumes  bool // clients remember versions, and send them when they reconnect; agents always do

	Credentials func(number int) grpc.DialOption // nil: no TLS

	// Facts returns what an agent observes in its cluster. Agents call it concurrently, before each report.
	Facts    func(number int, watchlist intent.Watchlist) *intent.ClusterFacts
	IsSilent atomic.Bool // agents send no reports

	Received, Sent atomic.Int64 // bytes on all connections
	Broken         atomic.Int64 // streams that ended without Disconnect

	configurations configurations

	clients   []*client
	mu        sync.Mutex        // guards the fields below
	arrivals  map[int][]Arrival // by change
	lastError error
}

// Arrival records when a client received a change.
type Arrival struct {
	Client int
	At     time.Time
}

// Start connects the given number of clients, which have no configuration and look for marks starting at
// change. The clients stop when the test ends.
func (f *Fleet) Start(t testing.TB, count, change int) {
	f.arrivals, f.clients = map[int][]Arrival{}, nil
	for i := range count {
		c := &client{fleet: f, number: i, next: change, versions: map[string]map[string]string{}}
		if f.Protocol == Agent {
			c.agent = newAgent(c)
		}
		f.clients = append(f.clients, c)
	}
	t.Cleanup(func() { f.Disconnect(0, count) })
	f.Connect(0, count)
}

// Connect connects the clients numbered from (inclusive) to to (exclusive).
func (f *Fleet) Connect(from, to int) {
	for _, c := range f.clients[from:to] {
		ctx, cancel := context.WithCancel(context.Background())
		var running sync.WaitGroup
		c.disconnect = func() { cancel(); running.Wait() }
		if c.agent != nil {
			running.Go(func() { c.agent.run(ctx) })
			continue
		}
		running.Go(func() {
			for attempt := 0; ctx.Err() == nil; attempt++ {
				if f.connect(ctx, c, attempt, c.follow); ctx.Err() == nil {
					time.Sleep(500 * time.Millisecond) // as istiod does
				}
			}
		})
	}
}

// Disconnect closes the connections of the clients in the range [from, to). The clients keep their
// configuration.
func (f *Fleet) Disconnect(from, to int) {
	var all sync.WaitGroup
	for _, c := range f.clients[from:to] {
		all.Go(c.disconnect)
	}
	all.Wait()
}

// connect opens a connection for a client, and runs follow until the client's stream fails.
func (f *Fleet) connect(ctx context.Context, c *client, attempt int, follow func(context.Context, *grpc.ClientConn) error, options ...grpc.DialOption) {
	if f.Credentials != nil {
		options = append(options, f.Credentials(c.number))
	} else {
		options = append(options, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithAuthority(Name(c.number)))
	}
	addr := f.Addrs[(c.number+attempt*(1+c.number/len(f.Addrs)%2))%len(f.Addrs)]
	conn, err := grpc.NewClient("passthrough:///"+addr, append(options, grpc.WithContextDialer(f.dial),
		grpc.WithStaticStreamWindowSize(1<<20), grpc.WithStaticConnWindowSize(1<<20), grpc.WithReadBufferSize(4<<10))...)
	if err == nil {
		defer conn.Close()
		err = follow(ctx, conn)
	}
	if ctx.Err() == nil {
		f.Broken.Add(1)
		f.mu.Lock()
		defer f.mu.Unlock()
		f.lastError = err
	}
}

// Observe makes each agent read its facts again, and report them if they have changed.
func (f *Fleet) Observe() {
	for _, c := range f.clients {
		c.agent.requestReport()
	}
}

// Reported returns the number of agents that are connected and have nothing more to report.
func (f *Fleet) Reported() (count int) {
	for _, c := range f.clients {
		if c.agent.isConnected.Load() && c.agent.reported.Load() == c.agent.requested.Load() {
			count++
		}
	}
	return count
}

// Wait waits until every client has received change, and returns the arrivals in order. It can be called only
// once per change.
func (f *Fleet) Wait(t testing.TB, change int) []Arrival {
	t.Helper()
	for deadline := time.Now().Add(10 * time.Minute); ; time.Sleep(5 * time.Millisecond) {
		f.mu.Lock()
		arrivals, err := f.arrivals[change], f.lastError
		if len(arrivals) == len(f.clients) {
			delete(f.arrivals, change)
		}
		f.mu.Unlock()
		if len(arrivals) == len(f.clients) {
			return arrivals
		}
		if time.Now().After(deadline) {
			t.Fatalf("%d of %d clients have change %d; the last error of a stream is: %v", len(arrivals), len(f.clients), change, err)
		}
	}
}

func (f *Fleet) record(number, change int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.arrivals[change] = append(f.arrivals[change], Arrival{number, time.Now()})
}

func (f *Fleet) dial(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	return countedConn{conn, f}, conn.(*net.TCPConn).SetLinger(0) // otherwise closed connections would exhaust the ports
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
