package meshwright

import (
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// program is the process of a node or an agent.
type program struct{ *process.Process }

func (p program) start(t testing.TB, args []string) {
	t.Helper()
	p.Exec(t, exec.Command(args[0], args[1:]...))
}

// waitReady waits until /readyz returns 200.
func (p program) waitReady(t testing.TB, url string) {
	t.Helper()
	wait.Within(t, 2*time.Minute, "the process to be ready", func() error {
		if p.HasExited() {
			t.Fatalf("the process exited with code %d before it was ready", p.ExitCode())
		}
		_, err := process.Get(url + "/readyz")
		return err
	})
}

// Pause stops the process with SIGSTOP until Resume is called. The process keeps its connections open but does
// not respond.
func (p program) Pause(t testing.TB) { p.Signal(t, syscall.SIGSTOP) }

// Resume continues a paused process.
func (p program) Resume(t testing.TB) { p.Signal(t, syscall.SIGCONT) }
