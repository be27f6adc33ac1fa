package faults

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
	"github.com/meshwright/meshwright/test/meshwright"
)

// TestBrokenDisk makes the leader's disk fail or stall. The node must exit and log the reason, the other nodes
// must continue, and all data must be present when the node restarts.
func TestBrokenDisk(t *testing.T) {
	s := Start(t, 3)
	all := []int{0, 1, 2}
	load := s.Clients(t, 4, all...)
	xdsClient := s.XDSClient(t, 0)
	for _, fault := range []struct{ name, inject, reason string }{
		{"fails", "error=EIO", "input/output error"},
		{"stalls", "delay_enter=120000000", "the disk has not responded"},
	} {
		leader := s.Leader(t, all...)
		h := s.Nodes[leader]
		load.UseNodes((leader+1)%3, (leader+2)%3)
		s.runFor(t, 200*time.Millisecond)
		endFault := inject(t, h, fault.inject)
		load.Fault()
		t.Logf("the leader's disk %s: writes go on within %s", fault.name, load.Resumed(t).Round(time.Millisecond))
		wait.ForText(t, wait.Limit, "meshwright: raftstore: ", h.Logs) // the node gives up
		endFault()                                                     // a process cannot exit during a sync
		select {
		case <-h.Exited():
		case <-time.After(time.Minute):
			t.Fatalf("a node whose disk %s still runs", fault.name)
		}
		if code := h.ExitCode(); code != 1 || !strings.Contains(h.Logs(), fault.reason) {
			t.Errorf("a node whose disk %s exits with code %d; its log does not say %q", fault.name, code, fault.reason)
		}
		h.Launch(t)
		h.WaitReady(t)
		load.UseNodes(all...)
	}
	s.runFor(t, time.Second)
	load.Stop(t)
	xdsClient.Stop(t, load)
}

// inject uses strace to fail or delay each disk sync of a running node. The returned function stops the
// injection.
func inject(t *testing.T, h *meshwright.Node, how string) (endFault func()) {
	t.Helper()
	cmd := exec.Command(meshwright.Strace(t), "-f", "-qq", "-o", "/dev/null", "-e", "trace=fdatasync", "-e", "inject=fdatasync:"+how, "-p", fmt.Sprint(h.PID()))
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	endFault = sync.OnceFunc(func() {
		_ = cmd.Process.Kill() // strace may have exited with the node
		_ = cmd.Wait()
	})
	t.Cleanup(endFault)
	wait.Until(t, "strace to hold the node", func() error {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", h.PID()))
		if err == nil && strings.Contains(string(status), "TracerPid:\t0\n") {
			err = errors.New("it is free")
		}
		return err
	})
	return endFault
}

// TestFullDisk fills the disk of the leader in a three-node store, and the disk of a single-node store.
func TestFullDisk(t *testing.T) {
	s := Start(t, 3, smallDisk)
	all := []int{0, 1, 2}
	load := s.Clients(t, 4, all...)
	leader := s.Leader(t, all...)
	xdsClient := s.XDSClient(t, leader)
	load.UseNodes((leader+1)%3, (leader+2)%3)
	s.runFor(t, 200*time.Millisecond)
	load.Fault()
	free := fill(t, s.Nodes[leader])
	t.Logf("the leader's disk is full: writes go on within %s", load.Resumed(t).Round(time.Millisecond))
	waitWritesRefused(t, s.Nodes[leader])
	wait.Until(t, "another node to lead", func() error {
		if s.Leader(t, all...) == leader {
			return errors.New("a node with a full disk leads")
		}
		return nil
	})
	s.runFor(t, 2*time.Second)
	free()
	waitWritesAccepted(t, s.Nodes[leader])
	load.UseNodes(all...)
	s.runFor(t, time.Second)
	load.Stop(t)
	xdsClient.Stop(t, load)

	s = Start(t, 1, smallDisk)
	h := s.Nodes[0]
	waitWritesAccepted(t, h)
	free = fill(t, h)
	waitWritesRefused(t, h)
	h.Kill()
	h.Launch(t)
	h.WaitReady(t)
	waitWritesRefused(t, h)
	free()
	waitWritesAccepted(t, h)
}

// smallDisk gives a node a small file system for its data.
func smallDisk(t testing.TB, h *meshwright.Node) {
	if err := syscall.Mount("tmpfs", h.Dir, "tmpfs", 0, "size=128m"); err != nil {
		t.Fatalf("mount a small disk, which only root may do: %v", err)
	}
	t.Cleanup(func() {
		h.Kill()
		if err := syscall.Unmount(h.Dir, 0); err != nil {
			t.Errorf("unmount %s: %v", h.Dir, err)
		}
	})
}

// fill fills a node's disk completely. The returned function frees the space.
func fill(t *testing.T, h *meshwright.Node) (free func()) {
	t.Helper()
	path := filepath.Join(h.Dir, "ballast")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for block := make([]byte, 1<<20); len(block) > 0; {
		if _, err = f.Write(block); err != nil {
			block = block[:len(block)/2]
		}
	}
	if !errors.Is(err, syscall.ENOSPC) {
		t.Fatal(err)
	}
	return func() {
		testfile.Remove(t, path)
	}
}

const probe = "/v2/clusters/probe"

// waitWritesRefused waits until a node rejects writes because its disk is full, and checks that it still serves
// reads.
func waitWritesRefused(t *testing.T, h *meshwright.Node) {
	t.Helper()
	wait.Until(t, "writes to be refused", func() error {
		status, answer, err := h.Send(http.MethodPut, probe, fmt.Sprintf("{metadata: {name: probe, description: %q}, spec: {}}", time.Now()))
		if status != http.StatusServiceUnavailable || !strings.Contains(string(answer), "disk is full") {
			return fmt.Errorf("%d %s %w", status, answer, err)
		}
		return nil
	})
	var clusters any
	h.Get(t, "/v2/clusters", &clusters)
}

func waitWritesAccepted(t *testing.T, h *meshwright.Node) {
	t.Helper()
	wait.Until(t, "writes to be accepted", func() error {
		status, answer, err := h.Send(http.MethodPut, probe, "{metadata: {name: probe}, spec: {}}")
		if status/100 != 2 {
			return fmt.Errorf("%d %s %w", status, answer, err)
		}
		return nil
	})
}
