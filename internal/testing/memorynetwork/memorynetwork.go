// Package memorynetwork provides an in-memory network for tests.
package memorynetwork

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"time"

	"github.com/meshwright/meshwright/internal/network"
)

// Network is an in-memory network that can be partitioned. It uses no sockets, so servers on it can run with
// the fake clock of testing/synctest.
type Network struct {
	carrying sync.WaitGroup

	mu        sync.Mutex // guards the fields below
	random    *rand.Rand
	slowest   time.Duration // maximum delay per chunk
	listeners map[string]*memoryListener
	cut       map[[2]string]bool // {from, to} pairs whose traffic is blocked
	changed   chan struct{}      // closed when cut changes
	open      map[*memoryConn]struct{}
}

// New returns a network that delays each chunk of bytes by a random time below slowest.
func New(seed uint64, slowest time.Duration) *Network {
	return &Network{
		random: rand.New(rand.NewPCG(seed, 1)), slowest: slowest, listeners: map[string]*memoryListener{},
		cut: map[[2]string]bool{}, changed: make(chan struct{}), open: map[*memoryConn]struct{}{},
	}
}

// Of returns the network as seen from host. The name "all" resolves to every listening host.
func (w *Network) Of(host string) network.Network {
	return network.Network{
		Listen: func(addr string) (net.Listener, error) { return w.listen(addr) },
		Dial:   func(ctx context.Context, addr string) (net.Conn, error) { return w.dial(ctx, host, addr) },
		Lookup: w.lookup,
	}
}

func (w *Network) lookup(_ context.Context, name string) ([]string, error) {
	if name != "all" {
		return []string{name}, nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	var all []string
	for addr := range w.listeners {
		host, _, _ := net.SplitHostPort(addr)
		all = append(all, host)
	}
	return all, nil
}

// Cut blocks traffic between each pair of hosts for which broken returns true. It replaces any previous cuts.
func (w *Network) Cut(hosts []string, broken func(from, to string) bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	clear(w.cut)
	for _, from := range hosts {
		for _, to := range hosts {
			if from != to && broken(from, to) {
				w.cut[[2]string{from, to}] = true
			}
		}
	}
	close(w.changed)
	w.changed = make(chan struct{})
}

// whole waits until traffic can flow between from and to. It returns false if done is closed first.
func (w *Network) whole(from, to string, done <-chan struct{}) bool {
	for {
		w.mu.Lock()
		broken := w.cut[[2]string{from, to}]
		changed := w.changed
		w.mu.Unlock()
		if !broken {
			return true
		}
		select {
		case <-changed:
		case <-done:
			return false
		}
	}
}

// HangUp closes all connections to and from host, as if its process had exited.
func (w *Network) HangUp(host string) {
	w.mu.Lock()
	var ends []*memoryConn
	for end := range w.open {
		if end.from == host || end.to == host {
			ends = append(ends, end)
		}
	}
	w.mu.Unlock()
	for _, end := range ends {
		_ = end.Close()
	}
}

// Wait returns when all connections are closed, and their goroutines have ended.
func (w *Network) Wait() { w.carrying.Wait() }

func (w *Network) delay() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Duration(w.random.Int64N(int64(w.slowest)))
}

func (w *Network) listen(addr string) (net.Listener, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.listeners[addr] != nil {
		return nil, errors.New("address in use: " + addr)
	}
	l := &memoryListener{network: w, addr: addr, conns: make(chan net.Conn), closed: make(chan struct{})}
	w.listeners[addr] = l
	return l, nil
}

// dial connects two hosts. Dialing a partitioned host blocks, and dialing a host that is not listening fails
// with "connection refused".
func (w *Network) dial(ctx context.Context, from, to string) (net.Conn, error) {
	if !w.whole(from, to, ctx.Done()) || !w.whole(to, from, ctx.Done()) {
		return nil, ctx.Err()
	}
	w.mu.Lock()
	l := w.listeners[to]
	w.mu.Unlock()
	if l == nil {
		return nil, errors.New("connection refused: " + to)
	}
	here, there := w.connect(from, to)
	select {
	case l.conns <- there:
		return here, nil
	case <-l.closed:
		return nil, errors.Join(errors.New("connection refused: "+to), here.Close())
	case <-ctx.Done():
		return nil, errors.Join(ctx.Err(), here.Close())
	}
}

// connect creates both ends of a connection and starts copying bytes between them.
func (w *Network) connect(from, to string) (here, there *memoryConn) {
	done := make(chan struct{})
	hangUp := sync.OnceFunc(func() { close(done) })
	here = &memoryConn{network: w, from: from, to: to, out: newByteQueue(), in: newByteQueue(), done: done, hangUp: hangUp}
	there = &memoryConn{network: w, from: to, to: from, out: newByteQueue(), in: newByteQueue(), done: done, hangUp: hangUp}
	w.mu.Lock()
	w.open[here] = struct{}{}
	w.open[there] = struct{}{}
	w.mu.Unlock()
	w.carrying.Go(func() { here.carry(there) })
	w.carrying.Go(func() { there.carry(here) })
	return here, there
}

// memoryConn is one end of a connection. Writes never block, because blocking while the caller holds a lock
// would stall the clock of testing/synctest.
type memoryConn struct {
	network  *Network
	from, to string
	out, in  *byteQueue
	done     chan struct{} // closed by hangUp
	hangUp   func()
}

// carry copies bytes to the other end after a delay. During a partition the bytes are delayed rather than lost,
// as with TCP.
func (c *memoryConn) carry(to *memoryConn) {
	for {
		sent, err := c.out.take(64<<10, c.done)
		if err != nil {
			return
		}
		time.Sleep(c.network.delay()) // simulated network latency, on the synctest bubble's fake clock
		if !c.network.whole(c.from, c.to, c.done) {
			return
		}
		to.in.put(sent)
	}
}

func (c *memoryConn) Read(p []byte) (int, error) {
	got, err := c.in.take(len(p), c.done)
	return copy(p, got), err
}

func (c *memoryConn) Write(p []byte) (int, error) {
	select {
	case <-c.done:
		return 0, net.ErrClosed
	default:
	}
	c.out.put(bytes.Clone(p))
	return len(p), nil
}

func (c *memoryConn) Close() error {
	c.network.mu.Lock()
	delete(c.network.open, c)
	c.network.mu.Unlock()
	c.hangUp()
	return nil
}

func (c *memoryConn) LocalAddr() net.Addr               { return memoryAddr(c.from) }
func (c *memoryConn) RemoteAddr() net.Addr              { return memoryAddr(c.to) }
func (c *memoryConn) SetWriteDeadline(time.Time) error  { return nil }
func (c *memoryConn) SetDeadline(t time.Time) error     { return c.SetReadDeadline(t) }
func (c *memoryConn) SetReadDeadline(t time.Time) error { c.in.until(t); return nil }

// byteQueue buffers bytes for one reader.
type byteQueue struct {
	wake chan struct{} // signaled when the fields below change

	mu       sync.Mutex // guards the fields below
	bytes    []byte
	deadline time.Time
}

func newByteQueue() *byteQueue { return &byteQueue{wake: make(chan struct{}, 1)} }

func (p *byteQueue) change(f func()) {
	p.mu.Lock()
	f()
	p.mu.Unlock()
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

func (p *byteQueue) put(b []byte)      { p.change(func() { p.bytes = append(p.bytes, b...) }) }
func (p *byteQueue) until(t time.Time) { p.change(func() { p.deadline = t }) }

// take waits until bytes are available, and returns up to most bytes.
func (p *byteQueue) take(most int, done <-chan struct{}) ([]byte, error) {
	for {
		p.mu.Lock()
		got := p.bytes[:min(most, len(p.bytes))]
		deadline := p.deadline
		p.bytes = p.bytes[len(got):]
		p.mu.Unlock()
		if len(got) > 0 {
			return got, nil
		}
		var late <-chan time.Time
		if !deadline.IsZero() {
			if !time.Now().Before(deadline) {
				return nil, os.ErrDeadlineExceeded
			}
			late = time.After(time.Until(deadline))
		}
		select {
		case <-p.wake:
		case <-late:
		case <-done:
			return nil, io.EOF
		}
	}
}

type memoryListener struct {
	network *Network
	addr    string
	conns   chan net.Conn
	once    sync.Once
	closed  chan struct{}
}

func (l *memoryListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *memoryListener) Close() error {
	l.once.Do(func() {
		close(l.closed)
		l.network.mu.Lock()
		delete(l.network.listeners, l.addr)
		l.network.mu.Unlock()
	})
	return nil
}

func (l *memoryListener) Addr() net.Addr { return memoryAddr(l.addr) }

type memoryAddr string

func (memoryAddr) Network() string  { return "memory" }
func (a memoryAddr) String() string { return string(a) }
