package process

import (
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// Process runs a program, and can restart it after it exits.
type Process struct {
	cmd    *exec.Cmd // nil before the first run
	pid    atomic.Int64
	exited chan struct{}
	log    Log // output of all runs
}

// New returns a Process that has not been started. When the test ends, the process is killed. If the test
// failed, the end of the process's log is printed.
func New(t testing.TB) *Process {
	p := &Process{}
	t.Cleanup(func() {
		p.Kill()
		if t.Failed() && p.cmd != nil {
			t.Logf("the end of the log of %s:\n%s", p.cmd, p.log.tail(40))
		}
	})
	return p
}

// Start returns a [New] Process that runs cmd.
func Start(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	p := New(t)
	p.Exec(t, cmd)
	return p
}

// Exec starts cmd. Stdout and stderr go to the log unless cmd already sets them.
func (p *Process) Exec(t testing.TB, cmd *exec.Cmd) {
	t.Helper()
	if cmd.Stdout == nil {
		cmd.Stdout = &p.log
	}
	if cmd.Stderr == nil {
		cmd.Stderr = &p.log
	}
	cmd.WaitDelay = 5 * time.Second // a wrapper's child process may keep the pipe open
	cmd.SysProcAttr = attributes()
	if err := cmd.Start(); err != nil {
		t.Fatalf("start %s: %v", cmd, err)
	}
	exited := make(chan struct{})
	p.cmd = cmd
	p.exited = exited
	p.pid.Store(int64(cmd.Process.Pid))
	go func() {
		_ = cmd.Wait() // the result is available from ExitCode and the log
		close(exited)
	}()
}

// PID returns the process ID.
func (p *Process) PID() int { return int(p.pid.Load()) }

// Logs returns the output of all runs so far.
func (p *Process) Logs() string { return p.log.String() }

// Exited returns a channel that is closed when the process exits.
func (p *Process) Exited() <-chan struct{} { return p.exited }

// HasExited reports whether the process has exited.
func (p *Process) HasExited() bool {
	select {
	case <-p.exited:
		return true
	default:
		return false
	}
}

// ExitCode returns the exit code of a process that has exited, or -1 if it was killed by a signal.
func (p *Process) ExitCode() int { return p.cmd.ProcessState.ExitCode() }

// Signal sends a signal to the process.
func (p *Process) Signal(t testing.TB, s syscall.Signal) {
	t.Helper()
	if err := signal(p.cmd.Process, s); err != nil {
		t.Fatalf("signal %s: %v", p.cmd, err)
	}
}

// Kill sends SIGKILL if the process is running, and waits for it to exit.
func (p *Process) Kill() { p.end(syscall.SIGKILL) }

// Stop sends SIGTERM and waits for the process to exit. It fails the test unless the exit code is 0.
func (p *Process) Stop(t testing.TB) {
	t.Helper()
	p.end(syscall.SIGTERM)
	if code := p.ExitCode(); code != 0 {
		t.Errorf("the process stopped with exit code %d, want 0", code)
	}
}

func (p *Process) end(s syscall.Signal) {
	if p.cmd != nil && !p.HasExited() { // after exit, the PID may have been reused
		_ = signal(p.cmd.Process, s) // fails only if the process has just exited
		<-p.exited
	}
}

// Log is a buffer that a test can read while a process or a logger writes to it.
type Log struct {
	mu   sync.Mutex // guards text
	text strings.Builder
}

// Write appends to the log.
func (l *Log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

// String returns the log so far.
func (l *Log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// Contains reports whether the log contains text.
func (l *Log) Contains(text string) bool { return strings.Contains(l.String(), text) }

func (l *Log) tail(lines int) string {
	all := strings.Split(strings.TrimRight(l.String(), "\n"), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}
