package main

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/meshwright/meshwright/cmd/internal/cli"
)

// process is the program in a process of its own.
type process struct {
	t              *testing.T
	cmd            *exec.Cmd
	stdout, stderr lockedBuffer
	exited         chan struct{}
}

// lockedBuffer is a buffer that a test can read while a process writes to it.
type lockedBuffer struct {
	mu     sync.Mutex
	buffer bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buffer.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buffer.String()
}

// startProcess starts the program in a directory. It is killed when the test ends.
func startProcess(t *testing.T, dir string, env cli.Environment, args ...string) *process {
	t.Helper()
	p := &process{t: t, cmd: exec.CommandContext(t.Context(), "meshwright", args...), exited: make(chan struct{})}
	p.cmd.Dir, p.cmd.Stdout, p.cmd.Stderr = dir, &p.stdout, &p.stderr
	p.cmd.Env = p.cmd.Environ()
	for name, value := range env {
		p.cmd.Env = append(p.cmd.Env, name+"="+value)
	}
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		defer close(p.exited)
		_ = p.cmd.Wait() // wait returns the exit code
	}()
	t.Cleanup(func() { <-p.exited })
	return p
}

// wait returns when the process has exited.
func (p *process) wait() result {
	p.t.Helper()
	select {
	case <-p.exited:
	case <-time.After(time.Minute):
		p.t.Fatalf("%v does not exit:\n%s", p.cmd.Args, &p.stdout)
	}
	return result{p.cmd.ProcessState.ExitCode(), p.stdout.String(), p.stderr.String()}
}

// stop sends SIGTERM, and checks that the process exits without an error.
func (p *process) stop() {
	p.t.Helper()
	if err := p.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		p.t.Fatalf("%v: %s", err, &p.stderr)
	}
	if got := p.wait(); got.Code != cli.ExitOK || got.Stderr != "" {
		p.t.Errorf("after SIGTERM: exit code %d, %s", got.Code, got.Stderr)
	}
}

// waitForLog returns the first log event that has all of some texts.
func (p *process) waitForLog(texts ...string) map[string]any {
	p.t.Helper()
	var event map[string]any
	if err := json.Unmarshal([]byte(waitForLine(p.t, func() string { return p.stdout.String() + p.stderr.String() }, texts...)), &event); err != nil {
		p.t.Fatalf("%v: %s", err, &p.stderr)
	}
	return event
}

// waitForLine reads a text again and again, and returns its first line that has all of some
// texts.
func waitForLine(t *testing.T, read func() string, texts ...string) string {
	t.Helper()
	tick, deadline := time.NewTicker(20*time.Millisecond), time.After(time.Minute)
	defer tick.Stop()
	for {
		all := read()
		for line := range strings.Lines(all) {
			if containsAll(line, texts) {
				return line
			}
		}
		select {
		case <-tick.C:
		case <-deadline:
			t.Fatalf("no line has %q:\n%s", texts, all)
		}
	}
}

func containsAll(text string, parts []string) bool {
	for _, part := range parts {
		if !strings.Contains(text, part) {
			return false
		}
	}
	return true
}

// waitForPage waits until a line of a page has all of some texts.
func waitForPage(t *testing.T, url string, texts ...string) {
	t.Helper()
	waitForLine(t, func() string {
		resp, err := http.Get(url)
		if err != nil {
			return err.Error()
		}
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		if err != nil {
			return err.Error()
		}
		return string(body)
	}, texts...)
}
