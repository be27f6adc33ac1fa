package kubernetes

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// binary returns the path of one of the binaries that the package runs.
func binary(t testing.TB, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		t.Fatalf("%v: `make test-kubernetes` installs it, and runs these tests with it", err)
	}
	return path
}

// process is a running server whose output goes to a file.
type process struct {
	cmd    *exec.Cmd
	log    string
	exited chan struct{} // closed when the process has ended
}

// startProcess starts one of the binaries. It appends its output to the file DIR/NAME.log.
func startProcess(t testing.TB, dir, name string, args ...string) *process {
	t.Helper()
	return startCommand(t, dir, binary(t, name), args...)
}

// startCommand is like startProcess, for a command at any path.
func startCommand(t testing.TB, dir, path string, args ...string) *process {
	t.Helper()
	name := filepath.Base(path)
	p := &process{cmd: exec.Command(path, args...), log: filepath.Join(dir, name+".log"), exited: make(chan struct{})}
	log, err := os.OpenFile(p.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close() // the process has its own descriptor
	p.cmd.Dir, p.cmd.Stdout, p.cmd.Stderr = dir, log, log
	// If the test binary is killed, its servers are killed too.
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := p.cmd.Start(); err != nil {
		t.Fatalf("start %s: %v", name, err)
	}
	go func() {
		_ = p.cmd.Wait() // how it ended is in the log
		close(p.exited)
	}()
	return p
}

// stop sends a signal to the process, and waits until it has ended. A process that
// takes longer than ten seconds is killed.
func (p *process) stop(signal syscall.Signal) {
	if p.hasExited() { // the pid may be another's by now
		return
	}
	_ = p.cmd.Process.Signal(signal) // fails only if it has gone meanwhile
	select {
	case <-p.exited:
	case <-time.After(10 * time.Second):
		_ = p.cmd.Process.Kill()
		<-p.exited
	}
}

func (p *process) hasExited() bool {
	select {
	case <-p.exited:
		return true
	default:
		return false
	}
}

// tail returns the end of the log.
func (p *process) tail() string {
	text, err := os.ReadFile(p.log)
	if err != nil {
		return err.Error()
	}
	lines := strings.Split(strings.TrimRight(string(text), "\n"), "\n")
	return fmt.Sprintf("the end of %s:\n%s", filepath.Base(p.log), strings.Join(lines[max(0, len(lines)-30):], "\n"))
}
