package main

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/access/accesstest"
)

// notifySocket simulates the socket on which systemd receives notifications from its services.
type notifySocket struct {
	*net.UnixConn
	path string
}

func listenForNotifications(t *testing.T) notifySocket {
	t.Helper()
	path := filepath.Join(t.TempDir(), "notify")
	conn, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: path, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return notifySocket{conn, path}
}

// next returns the next message, or "" if none arrives within timeout.
func (s notifySocket) next(t *testing.T, timeout time.Duration) string {
	t.Helper()
	if err := s.SetReadDeadline(time.Now().Add(timeout)); err != nil {
		t.Fatal(err)
	}
	message := make([]byte, 100)
	n, err := s.Read(message)
	if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatal(err)
	}
	return string(message[:n])
}

// startUnderSystemd starts a command as a systemd unit with Type=notify would, and waits until the command logs
// message.
func startUnderSystemd(t *testing.T, s notifySocket, message string, args ...string) *program {
	t.Helper()
	p := startProcess(t, t.TempDir(), cli.Environment{"NOTIFY_SOCKET": s.path, "WATCHDOG_USEC": "400000"}, args...)
	p.waitForLog(message)
	return p
}

// followProcess checks that p notifies systemd when it is ready, sends repeated watchdog notifications, and
// notifies systemd when it stops.
func followProcess(t *testing.T, socket notifySocket, p *program) {
	t.Helper()
	for _, want := range []string{"READY=1", "WATCHDOG=1", "WATCHDOG=1"} {
		if got := socket.next(t, time.Minute); got != want {
			t.Fatalf("systemd hears %q, want %q", got, want)
		}
	}
	p.stop()
	last := ""
	for last != "STOPPING=1" {
		if last = socket.next(t, time.Second); last == "" {
			t.Fatal("systemd does not hear that the process stops")
		}
	}
}

// TestNotifySystemd checks the notifications of a server that requires client certificates.
func TestNotifySystemd(t *testing.T) {
	socket, authority := listenForNotifications(t), accesstest.NewCA(t)
	cert, key := authority.ServerFiles("hub-1.example")
	followProcess(t, socket, startUnderSystemd(t, socket, "node started", serverArgs("--rest-cert", cert, "--rest-key", key, "--rest-client-ca", authority.CAFile)...))
}

// TestNotifySystemdAgent checks the notifications of an agent that joins.
func TestNotifySystemdAgent(t *testing.T) {
	h, socket := startHub(t), listenForNotifications(t)
	followProcess(t, socket, startUnderSystemd(t, socket, "the agent has joined", h.agentArgs("--join-token", h.newToken("edge/shop-1"))...))
}

// TestNotifySystemdNotReady checks that a server sends no readiness or watchdog notifications while it is
// waiting to join a store.
func TestNotifySystemdNotReady(t *testing.T) {
	socket := listenForNotifications(t)
	server := startUnderSystemd(t, socket, "node started", serverArgs("--join", "127.0.0.1:1")...)
	if got := socket.next(t, time.Second); got != "" {
		t.Errorf("systemd hears %q from a server that is not ready", got)
	}
	server.stop()
	if got := socket.next(t, time.Second); got != "STOPPING=1" {
		t.Errorf("systemd hears %q, want STOPPING=1", got)
	}
}
