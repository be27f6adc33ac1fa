package kubernetes

import (
	"os/exec"
	"testing"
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

// command returns a command that runs in the cluster's folder.
func (c *Cluster) command(path string, args ...string) *exec.Cmd {
	cmd := exec.Command(path, args...)
	cmd.Dir = c.dir
	return cmd
}
