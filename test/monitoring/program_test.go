package monitoring

import (
	"os/exec"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/process"
)

// startProgram starts a companion program, such as Prometheus, in its own directory.
func startProgram(t *testing.T, path string, args ...string) *process.Process {
	t.Helper()
	cmd := exec.Command(path, args...)
	cmd.Dir = t.TempDir()
	return process.Start(t, cmd)
}
