package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/testfile"
)

// serverArgs returns the command line for a server that listens on free ports. Later flags override earlier
// ones.
func serverArgs(flags ...string) []string {
	return append([]string{"server", "--rest-addr", "127.0.0.1:0", "--xds-addr", "127.0.0.1:0", "--xds-tls-addr", "127.0.0.1:0", "--raft-addr", "127.0.0.1:0"}, flags...)
}

// serverProcess is a running server.
type serverProcess struct {
	*program
	url     string // base URL of the REST API, without TLS
	xdsAddr string
}

// launchServer starts a server in a new directory. It does not wait until the server is ready.
func launchServer(t *testing.T, flags ...string) serverProcess {
	t.Helper()
	p := startProcess(t, t.TempDir(), nil, serverArgs(flags...)...)
	started := p.waitForLog("node started")
	return serverProcess{p, "http://" + started["rest"].(string), started["xds"].(string)}
}

// startReadyServer starts a server in a new directory, and waits until it is ready.
func startReadyServer(t *testing.T, flags ...string) serverProcess {
	t.Helper()
	s := launchServer(t, flags...)
	s.waitForLog("node is ready")
	return s
}

// run runs a command against the server.
func (s serverProcess) run(stdin string, args ...string) result {
	return meshwright(stdin, cli.Environment{"MESHWRIGHT_SERVER": s.url}, args...)
}

// apply applies documents, which the server must accept.
func (s serverProcess) apply(documents string) {
	s.t.Helper()
	mustRun(s.t, documents, nil, "apply", "-f", "-", "--server", s.url)
}

// waitForOutput runs a command repeatedly until a line of its output contains all of texts.
func (s serverProcess) waitForOutput(args []string, texts ...string) {
	s.t.Helper()
	waitForLine(s.t, func() string {
		got := s.run("", args...)
		return got.Stdout + got.Stderr
	}, texts...)
}

// TestServerProcess starts the server in its own process with a settings file, queries its status, and stops it
// with SIGTERM.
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
