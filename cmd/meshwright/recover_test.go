package main

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/cmd/meshwright/node"
	"github.com/meshwright/meshwright/internal/testing/process"
)

// TestRecover simulates the loss of two of three nodes, recovers the third, and joins a new node to it.
func TestRecover(t *testing.T) {
	t.Chdir(t.TempDir())
	start := func(dir, raftAddr, join string) *node.Node {
		t.Helper()
		n, err := startNode(t.Context(), dir, func(c *node.Config) { c.RaftAddr, c.Join = raftAddr, join })
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	first := process.FreeAddr(t)
	a := start("a", first, "")
	b := start("b", "127.0.0.1:0", first)
	c := start("data", "127.0.0.1:0", first)
	mustRun(t, shortGroup, nil, "apply", "-f", "-", "--server", "http://"+c.RESTAddr())
	if err := errors.Join(c.Stop(), b.Stop(), a.Stop()); err != nil {
		t.Fatal(err)
	}

	var codes []int
	for _, args := range [][]string{{"admin", "recover", "--data-dir", "./data"}, {"admin", "recover", "--data-dir", "./data", "--yes"}} {
		got := meshwright("", nil, args...)
		codes = append(codes, got.Code)
		if !strings.Contains(got.Stdout, "./data contains store ") || strings.Count(got.Stdout, "\n  ") != 2 {
			t.Errorf("meshwright %v: %+v", args, got)
		}
	}
	if diff := cmp.Diff([]int{cli.ExitUsage, cli.ExitOK}, codes); diff != "" {
		t.Errorf("exit codes (-want +got):\n%s", diff)
	}
	c = start("data", first, "")
	d := start("d", "127.0.0.1:0", first)
	for _, n := range []*node.Node{c, d} {
		if got := meshwright("", nil, "get", "group", "default", "--server", "http://"+n.RESTAddr()); got.Code != cli.ExitOK {
			t.Errorf("the written objects are missing: %+v", got)
		}
	}
	if err := errors.Join(d.Stop(), c.Stop()); err != nil {
		t.Error(err)
	}
}
