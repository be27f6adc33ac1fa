package server

import (
	"errors"
	"net"
	"testing"

	"github.com/meshwright/meshwright/internal/network"
)

// TestSocket suspends a socket while Accept is waiting, and while another program takes its address.
func TestSocket(t *testing.T) {
	s, err := newSocket(network.TCP.Listen, "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	accepted := make(chan error)
	go func() {
		for {
			conn, err := s.Accept()
			if accepted <- err; err != nil {
				return
			}
			conn.Close()
		}
	}()
	dial := func() error {
		conn, err := network.TCP.Dial(t.Context(), s.Addr().String())
		if err != nil {
			return err
		}
		return errors.Join(<-accepted, conn.Close())
	}
	if err := dial(); err != nil {
		t.Fatal(err)
	}

	s.suspend()
	other, err := network.TCP.Listen(s.Addr().String())
	if err != nil {
		t.Fatalf("the suspended socket still has its address: %v", err)
	}
	if s.resume() == nil {
		t.Error("the socket resumed at an address that is in use")
	}
	if err := errors.Join(other.Close(), s.resume(), dial()); err != nil {
		t.Fatal(err)
	}

	s.suspend()
	if err := errors.Join(s.Close(), s.resume()); err != nil {
		t.Fatal(err)
	}
	if err := <-accepted; !errors.Is(err, net.ErrClosed) {
		t.Errorf("Accept returned %v after Close, want %v", err, net.ErrClosed)
	}
}
