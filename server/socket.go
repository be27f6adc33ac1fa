package server

import (
	"net"
	"sync"
)

// socket is a listener that can release its address temporarily, so that the operating system refuses new
// connections. Open connections are not affected.
type socket struct {
	listen func(addr string) (net.Listener, error)
	addr   net.Addr

	mu       sync.Mutex // guards the rest
	changed  *sync.Cond
	current  net.Listener // nil while the socket is suspended or closed
	isClosed bool
}

func newSocket(listen func(addr string) (net.Listener, error), addr string) (*socket, error) {
	lis, err := listen(addr)
	if err != nil {
		return nil, err
	}
	s := &socket{listen: listen, addr: lis.Addr(), current: lis}
	s.changed = sync.NewCond(&s.mu)
	return s, nil
}

// Addr returns the bound address, which stays the same when the socket is resumed.
func (s *socket) Addr() net.Addr { return s.addr }

// Accept returns the next connection. It blocks while the socket is suspended.
func (s *socket) Accept() (net.Conn, error) {
	for lis := s.waitForListener(); lis != nil; {
		conn, err := lis.Accept()
		if err == nil {
			return conn, nil
		}
		next := s.waitForListener()
		if next == lis { // the error was not caused by suspend or Close
			return nil, err
		}
		lis = next
	}
	return nil, net.ErrClosed
}

// waitForListener waits while the socket is suspended, and returns its listener, or nil if it is closed.
func (s *socket) waitForListener() net.Listener {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.current == nil && !s.isClosed {
		s.changed.Wait()
	}
	return s.current
}

// suspend releases the address until resume is called.
func (s *socket) suspend() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.release()
}

// release closes the current listener. The caller must hold mu.
func (s *socket) release() {
	if s.current != nil {
		_ = s.current.Close() // a listener has no data to lose
		s.current = nil
	}
}

// resume binds the address of a suspended socket again, unless the socket has been closed.
func (s *socket) resume() (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.isClosed {
		s.current, err = s.listen(s.addr.String())
		s.changed.Broadcast()
	}
	return err
}

// Close releases the address permanently. It may be called more than once.
func (s *socket) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isClosed = true
	s.release()
	s.changed.Broadcast()
	return nil
}
