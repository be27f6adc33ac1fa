package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/meshwright/meshwright/cmd/meshwright/node"
	"github.com/meshwright/meshwright/intentapi/client"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"meshwright": main})
}

// TestScripts runs each testdata/script/*.txtar against a node of its own.
func TestScripts(t *testing.T) {
	examples, err := filepath.Abs("../../deploy/example")
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir: "testdata/script",
		Setup: func(e *testscript.Env) error {
			n, err := startNode(t.Context(), filepath.Join(e.WorkDir, ".data"))
			if err != nil {
				return err
			}
			e.Defer(func() {
				if err := n.Stop(); err != nil {
					t.Errorf("stop node: %v", err)
				}
			})
			e.Setenv("MESHWRIGHT_SERVER", "http://"+n.RESTAddr())
			e.Setenv("EXAMPLES", examples)
			store, err := storeID("http://" + n.RESTAddr())
			if err != nil {
				return err
			}
			e.Setenv("STORE", store)
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": exits},
	})
}

// startNode starts a node on free ports and waits until it serves.
func startNode(ctx context.Context, dir string, change ...func(*node.Config)) (*node.Node, error) {
	cfg := node.DefaultConfig()
	cfg.DataDir = dir
	cfg.RESTAddr, cfg.XDSAddr, cfg.XDSTLSAddr, cfg.RaftAddr = "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0"
	cfg.LogOutput = io.Discard
	for _, f := range change {
		f(&cfg)
	}
	n, err := node.Start(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if err := waitUntilReady(ctx, "http://"+n.RESTAddr()); err != nil {
		return nil, errors.Join(err, n.Stop())
	}
	return n, nil
}

// mustStart starts a node for as long as the test runs.
func mustStart(t *testing.T, change ...func(*node.Config)) *node.Node {
	t.Helper()
	n, err := startNode(t.Context(), t.TempDir(), change...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Stop(); err != nil {
			t.Error(err)
		}
	})
	return n
}

// newClient returns a client of a node.
func newClient(t *testing.T, n *node.Node) *client.Client {
	t.Helper()
	c, err := client.New(client.Config{Server: "http://" + n.RESTAddr(), Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// storeID asks a server which store it has.
func storeID(url string) (string, error) {
	resp, err := http.Head(url + "/v2/backup")
	if err != nil {
		return "", err
	}
	return resp.Header.Get("Meshwright-Store"), resp.Body.Close()
}

// waitUntilReady waits for a server to be ready.
func waitUntilReady(ctx context.Context, url string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		_, err := process.Get(url + "/readyz")
		if err == nil {
			return nil
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return fmt.Errorf("server is not ready: %w", err)
		}
	}
}

// exits is a command of the scripts that runs a command and checks its exit code:
// exits 3 meshwright status.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	want, err := strconv.Atoi(args[0])
	if err != nil || neg {
		ts.Fatalf("usage: exits CODE COMMAND...")
	}
	err = ts.Exec(args[1], args[2:]...)
	got := 0
	var exit *exec.ExitError
	switch {
	case errors.As(err, &exit):
		got = exit.ExitCode()
	case err != nil:
		ts.Fatalf("%v", err)
	}
	if got != want {
		ts.Fatalf("exit code %d, want %d", got, want)
	}
}

// TestServerProcess starts the server as a process of its own, from a file of
// settings, asks it for its status, and ends it with SIGTERM.
func TestServerProcess(t *testing.T) {
	settings := testfile.Temp(t, "data-dir: "+t.TempDir()+"\nrest-addr: 127.0.0.1:0\nxds-addr: 127.0.0.1:0\nxds-tls-addr: 127.0.0.1:0\nraft-addr: 127.0.0.1:0\n")
	p := startProcess(t, t.TempDir(), nil, "server", "--config", settings)
	url := "http://" + p.waitForLog("node started")["rest"].(string)
	waitForPage(t, url+"/readyz", `{"status":"ready"}`)
	mustRun(t, "", nil, "status", "--server", url)
	p.stop()
	for line := range strings.Lines(p.stdout.String()) {
		if !json.Valid([]byte(line)) {
			t.Errorf("a log line is no JSON: %s", line)
		}
	}
}
