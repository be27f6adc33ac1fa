package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/meshwright/meshwright/cmd/internal/cli"
	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// program is a meshwright command running in its own process.
type program struct {
	*process.Process
	t              *testing.T
	stdout, stderr process.Log
}

// startProcess starts the program in a directory. It is killed when the test ends.
func startProcess(t *testing.T, dir string, env cli.Environment, args ...string) *program {
	t.Helper()
	p, cmd := &program{t: t}, exec.Command("meshwright", args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &p.stdout, &p.stderr
	cmd.Env = append(cmd.Environ(), "MESHWRIGHT_CONTEXT=", "MESHWRIGHT_CONTEXTS_FILE=") // hides the developer's contexts
	for name, value := range env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	p.Process = process.Start(t, cmd)
	return p
}

// wait waits for the process to exit, and returns its exit code and output.
func (p *program) wait() result {
	p.t.Helper()
	select {
	case <-p.Exited():
	case <-time.After(time.Minute):
		p.t.Fatalf("the process does not exit:\n%s", &p.stdout)
	}
	return result{p.ExitCode(), p.stdout.String(), p.stderr.String()}
}

// stop sends SIGTERM, and checks that the process exits without an error.
func (p *program) stop() {
	p.t.Helper()
	p.Signal(p.t, syscall.SIGTERM)
	if got := p.wait(); got.Code != cli.ExitOK || got.Stderr != "" {
		p.t.Errorf("after SIGTERM: exit code %d, %s", got.Code, got.Stderr)
	}
}

// waitForLog waits for and returns the first log event that contains all of texts.
func (p *program) waitForLog(texts ...string) map[string]any {
	p.t.Helper()
	var event map[string]any
	if err := json.Unmarshal([]byte(waitForLine(p.t, func() string { return p.stdout.String() + p.stderr.String() }, texts...)), &event); err != nil {
		p.t.Fatalf("%v: %s", err, &p.stderr)
	}
	return event
}

// waitForLine polls read until a line of its result contains all of texts, and returns the first such line.
func waitForLine(t *testing.T, read func() string, texts ...string) (line string) {
	t.Helper()
	wait.Every(t, 20*time.Millisecond, time.Minute, fmt.Sprintf("a line with %q", texts), func() error {
		all := read()
		for line = range strings.Lines(all) {
			if containsAll(line, texts) {
				return nil
			}
		}
		return errors.New(all)
	})
	return line
}

func containsAll(text string, parts []string) bool {
	for _, part := range parts {
		if !strings.Contains(text, part) {
			return false
		}
	}
	return true
}

// waitForPage waits until a line of the page at url contains all of texts.
func waitForPage(t *testing.T, url string, texts ...string) {
	t.Helper()
	waitForLine(t, func() string {
		page, err := process.Get(url)
		if page == "" && err != nil {
			return err.Error()
		}
		return page
	}, texts...)
}
