package main

import (
	"bufio"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/meshwright/node"
	"github.com/meshwright/meshwright/internal/access/accesstest"
)

// notifySocket is a socket like the one at which systemd hears of its services.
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

// next returns the next message, or "" if none comes in time.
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

// startUnderSystemd starts a command of the program as a unit of Type=notify does, and
// returns once it has logged a message.
func startUnderSystemd(t *testing.T, s notifySocket, message string, args ...string) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "meshwright", args...)
	cmd.Env = append(cmd.Environ(), "NOTIFY_SOCKET="+s.path, "WATCHDOG_USEC=400000")
	log, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(log); lines.Scan(); {
		if strings.Contains(lines.Text(), message) {
			return cmd
		}
	}
	t.Fatalf("meshwright %s did not start: %v", args[0], cmd.Wait())
	return nil
}

// startServerUnderSystemd starts a server, and returns once its components run.
func startServerUnderSystemd(t *testing.T, s notifySocket, flags ...string) *exec.Cmd {
	t.Helper()
	args := []string{"server", "--data-dir", t.TempDir(), "--rest-addr", "127.0.0.1:0", "--xds-addr", "127.0.0.1:0", "--raft-addr", "127.0.0.1:0"}
	return startUnderSystemd(t, s, `"node started"`, append(args, flags...)...)
}

// stop ends a process as systemd does.
func stop(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
}

// followProcess checks that systemd hears that a process is ready, again and again that it
// is alive, and that it stops.
func followProcess(t *testing.T, socket notifySocket, cmd *exec.Cmd) {
	t.Helper()
	for _, want := range []string{"READY=1", "WATCHDOG=1", "WATCHDOG=1"} {
		if got := socket.next(t, time.Minute); got != want {
			t.Fatalf("systemd hears %q, want %q", got, want)
		}
	}
	stop(t, cmd)
	last := ""
	for last != "STOPPING=1" {
		if last = socket.next(t, time.Second); last == "" {
			t.Fatal("systemd does not hear that the process stops")
		}
	}
}

// TestNotifySystemd checks what systemd hears from a server whose callers need certificates.
func TestNotifySystemd(t *testing.T) {
	socket, authority := listenForNotifications(t), accesstest.NewAuthority(t)
	cert, key := authority.ServerFiles("hub-1.example")
	followProcess(t, socket, startServerUnderSystemd(t, socket, "--rest-cert", cert, "--rest-key", key, "--rest-client-ca", authority.CAFile))
}

// TestNotifySystemdRelay checks what systemd hears from a relay that joins.
func TestNotifySystemdRelay(t *testing.T) {
	authority := accesstest.NewAuthority(t)
	hub := mustStart(t, func(c *node.Config) { c.XDSCert, c.XDSKey = authority.ServerFiles() })
	env := cli.Environment{"MESHWRIGHT_SERVER": "http://" + hub.RESTAddr()}
	if got := meshwright("", env, "apply", "-f", "../../deploy/example/fleet.yaml"); got.Code != cli.ExitOK {
		t.Fatalf("apply: %+v", got)
	}
	token := meshwright("", env, "cluster", "token", "edge/shop-1")
	if token.Code != cli.ExitOK {
		t.Fatalf("cluster token: %+v", token)
	}
	socket := listenForNotifications(t)
	followProcess(t, socket, startUnderSystemd(t, socket, `"the relay has joined"`, "relay",
		"--hub", hub.XDSTLSAddr(), "--hub-ca", authority.CAFile, "--join-token", strings.TrimSpace(token.Stdout),
		"--data-dir", t.TempDir(), "--xds-addr", "127.0.0.1:0", "--http-addr", "127.0.0.1:0"))
}

// TestNotifySystemdNotReady checks that a server does not call itself ready, or alive,
// while it waits for a store that it can join.
func TestNotifySystemdNotReady(t *testing.T) {
	socket := listenForNotifications(t)
	server := startServerUnderSystemd(t, socket, "--join", "127.0.0.1:1")
	if got := socket.next(t, time.Second); got != "" {
		t.Errorf("systemd hears %q from a server that is not ready", got)
	}
	stop(t, server)
	if got := socket.next(t, time.Second); got != "STOPPING=1" {
		t.Errorf("systemd hears %q, want STOPPING=1", got)
	}
}
