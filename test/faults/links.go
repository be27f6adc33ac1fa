package faults

import (
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/test/meshwright"
)

// links forwards the traffic between nodes, and can block it. Each node knows the
// others by addresses of links.
type links struct {
	mu        sync.Mutex // guards the rest
	nodes     []*meshwright.Node
	blocked   map[direction]bool
	unblocked chan struct{} // closed when nothing is blocked any more
}

// direction leads from one node to another, by their numbers.
type direction struct{ from, to int }

func newLinks() *links { return &links{blocked: map[direction]bool{}, unblocked: make(chan struct{})} }

// block blocks a direction. Data that is sent meanwhile arrives after unblockAll, because
// TCP repeats it.
func (l *links) block(d direction) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.blocked[d] = true
}

// unblockAll unblocks all directions.
func (l *links) unblockAll() {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.blocked)
	close(l.unblocked)
	l.unblocked = make(chan struct{})
}

// wait waits until a direction is not blocked.
func (l *links) wait(d direction) {
	for {
		l.mu.Lock()
		isBlocked, unblocked := l.blocked[d], l.unblocked
		l.mu.Unlock()
		if !isBlocked {
			return
		}
		<-unblocked
	}
}

// add returns the address at which the others reach a new node.
func (l *links) add(t testing.TB, h *meshwright.Node) string {
	t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()
	node := len(l.nodes)
	l.nodes = append(l.nodes, h)
	lis := process.Listen(t)
	go func() {
		for {
			in, err := lis.Accept()
			if err != nil {
				return // the test is over
			}
			go l.forward(in, node, h.RaftAddr())
		}
	}()
	return lis.Addr().String()
}

// forward forwards a connection to a node's own address.
func (l *links) forward(in net.Conn, node int, target string) {
	defer in.Close()
	from := l.caller(in)
	l.wait(direction{from, node})
	l.wait(direction{node, from})
	out, err := net.Dial("tcp", target)
	if err != nil {
		return // so the caller learns that nobody is there
	}
	defer out.Close()
	var both sync.WaitGroup
	both.Go(func() { l.copy(out, in, direction{from, node}) })
	both.Go(func() { l.copy(in, out, direction{node, from}) })
	both.Wait()
}

// copy copies one direction of a connection. At its end it closes both connections.
func (l *links) copy(to, from net.Conn, d direction) {
	buf := make([]byte, 32<<10)
	for {
		n, err := from.Read(buf)
		l.wait(d)
		if _, werr := to.Write(buf[:n]); err != nil || werr != nil {
			break
		}
	}
	to.Close()
	from.Close()
}

// caller returns which node opened a connection, by the sockets of its process: all
// nodes have the same address. It returns -1 if the connection is closed already.
func (l *links) caller(conn net.Conn) int {
	inode, err := inodeOf(conn.RemoteAddr().(*net.TCPAddr), conn.LocalAddr().(*net.TCPAddr))
	if err != nil {
		return -1
	}
	l.mu.Lock()
	nodes := slices.Clone(l.nodes)
	l.mu.Unlock()
	return slices.IndexFunc(nodes, func(h *meshwright.Node) bool { return holdsSocket(h.PID(), inode) })
}

// inodeOf finds a connection of this machine by its two ends.
func inodeOf(local, remote *net.TCPAddr) (string, error) {
	table, err := os.ReadFile("/proc/net/tcp")
	if err != nil {
		return "", err
	}
	for line := range strings.Lines(string(table)) {
		f := strings.Fields(line)
		if len(f) > 9 && strings.HasSuffix(f[1], fmt.Sprintf(":%04X", local.Port)) && strings.HasSuffix(f[2], fmt.Sprintf(":%04X", remote.Port)) {
			return f[9], nil
		}
	}
	return "", io.EOF
}

// holdsSocket reports whether a process has a socket open.
func holdsSocket(pid int, inode string) bool {
	open, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
	for _, fd := range open {
		if target, _ := os.Readlink(fd); target == "socket:["+inode+"]" {
			return true
		}
	}
	return false
}
