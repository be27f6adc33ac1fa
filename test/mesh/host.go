package mesh

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/meshwright/meshwright/internal/testing/process"
)

// Host is a network namespace with a directory: a cluster's node, a pod, or a machine outside the mesh.
type Host struct {
	IP  string // address in the host's own network
	Dir string // the working directory of its programs

	netns  string // namespace name; also the name of the host's link in the parent network
	lookup func(ctx context.Context, name string) ([]string, error)
}

var hostCount atomic.Int64

// newHost creates a host that has only a loopback interface and resolves names with the cluster's DNS.
func newHost(t testing.TB, ip string) *Host {
	t.Helper()
	name := fmt.Sprint("host", hostCount.Add(1))
	h := &Host{IP: ip, Dir: filepath.Join(runDir, name), netns: name}
	h.lookup = (&net.Resolver{PreferGo: true, Dial: h.dialAddr}).LookupHost
	runInRoot(t, fmt.Sprintf("mkdir %s; ip netns add %s; ip -n %[2]s link set lo up", h.Dir, name))
	t.Cleanup(func() { runInRoot(t, fmt.Sprintf("ip netns delete %s; rm -rf %s", name, h.Dir)) })
	return h
}

// runInRoot runs a script in the network namespace that contains the hubs and the wide-area networks.
func runInRoot(t testing.TB, script string) {
	t.Helper()
	if out, err := exec.Command("bash", "-euc", script).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

// Command returns a command that runs a program on the host.
func (h *Host) Command(args ...string) *exec.Cmd {
	cmd := exec.Command("nsenter", append([]string{"--net=/run/netns/" + h.netns}, args...)...)
	cmd.Dir = h.Dir
	return cmd
}

// Run runs a script with bash on the host, and returns its output. It fails the test if the script fails.
func (h *Host) Run(t testing.TB, script string) string {
	t.Helper()
	out, err := h.Command("bash", "-o", "pipefail", "-euc", script).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return strings.TrimSpace(string(out))
}

// GOGC is the garbage collection target of the servers that hosts start. The default spends memory to save CPU time, so a
// measurement must set it to "", which leaves each program its own default.
var GOGC = "400"

// start starts a server with env and a minimal base environment. command is split at white space.
func (h *Host) start(t testing.TB, command string, env ...string) *process.Process {
	t.Helper()
	cmd := h.Command(strings.Fields(command)...)
	cmd.Env = append([]string{"PATH=" + runDir + "/bin:" + os.Getenv("PATH"), "HOME=" + h.Dir, "GOGC=" + GOGC}, env...)
	return process.Start(t, cmd)
}

// writeFile writes a file under the host's directory, creating parent directories as needed.
func (h *Host) writeFile(t testing.TB, name, content string) {
	t.Helper()
	path := filepath.Join(h.Dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
		t.Fatal(err)
	}
}

// enter calls f on a thread in the host's network namespace. Sockets that f opens remain in that namespace.
func (h *Host) enter(f func() error) error {
	target, err := os.Open("/run/netns/" + h.netns)
	if err != nil {
		return err
	}
	defer target.Close()
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	origin, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		return err
	}
	defer origin.Close()
	if err := unix.Setns(int(target.Fd()), unix.CLONE_NEWNET); err != nil {
		return err
	}
	defer func() {
		if err := unix.Setns(int(origin.Fd()), unix.CLONE_NEWNET); err != nil {
			panic(err) // Other goroutines would run in the wrong namespace.
		}
	}()
	return f()
}

// Lookup returns the addresses of a name, as a program on the host would get them.
func (h *Host) Lookup(ctx context.Context, name string) ([]string, error) {
	return h.lookup(ctx, name)
}

// Dial connects from the host, like [net.Dialer.DialContext]. A pod's sidecar captures the connection.
func (h *Host) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	name, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	if net.ParseIP(name) != nil {
		return h.dialAddr(ctx, network, address)
	}
	ips, err := h.Lookup(ctx, name)
	if err != nil {
		return nil, err
	}
	for _, ip := range ips {
		if net.ParseIP(ip).To4() != nil { // Most hosts have no IPv6 route.
			return h.dialAddr(ctx, network, net.JoinHostPort(ip, port))
		}
	}
	return nil, fmt.Errorf("%s has no IPv4 address among %v", name, ips)
}

// DialFrom opens a TCP connection from one of the host's IP addresses to an IP address and a port.
func (h *Host) DialFrom(ctx context.Context, source, address string) (conn net.Conn, err error) {
	err = h.enter(func() error {
		conn, err = (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(source)}}).DialContext(ctx, "tcp", address)
		return err
	})
	return conn, err
}

// dialAddr connects to an IP address. It must not be given a host name, because the dialer would then open
// sockets on other threads.
func (h *Host) dialAddr(ctx context.Context, network, address string) (conn net.Conn, err error) {
	err = h.enter(func() error {
		conn, err = new(net.Dialer).DialContext(ctx, network, address)
		return err
	})
	return conn, err
}

// ServeUDP echoes UDP datagrams on port until the test ends.
func (h *Host) ServeUDP(t testing.TB, port int) {
	t.Helper()
	var conn net.PacketConn
	if err := h.enter(func() (err error) {
		conn, err = net.ListenPacket("udp4", ":"+strconv.Itoa(port))
		return err
	}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	go func() {
		datagram := make([]byte, 1500)
		for n, from, err := conn.ReadFrom(datagram); err == nil; n, from, err = conn.ReadFrom(datagram) {
			_, _ = conn.WriteTo(datagram[:n], from) // The caller detects a lost datagram.
		}
	}()
}

// Listen listens at a TCP port of the host until the test ends.
func (h *Host) Listen(t testing.TB, port int) (l net.Listener) {
	t.Helper()
	if err := h.enter(func() (err error) {
		l, err = net.Listen("tcp4", ":"+strconv.Itoa(port))
		return err
	}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l
}
