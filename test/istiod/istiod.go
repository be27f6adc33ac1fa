package istiod

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// Istiod is a running istiod.
type Istiod struct {
	// Config is the configuration with defaults applied.
	Config Config

	*process.Process
}

// Start starts an istiod and waits until it is ready. It is killed when the
// test ends.
func Start(t testing.TB, config Config) *Istiod {
	t.Helper()
	i := Launch(t, config)
	i.WaitReady(t)
	return i
}

// Launch starts an istiod and does not wait until it is ready. Tests use it when the
// configuration source is down.
func Launch(t testing.TB, config Config) *Istiod {
	t.Helper()
	binary := repository.Binary(t, "istiod", "TEST_ISTIOD", "build-istiod")
	config = config.withDefaults()
	dir := t.TempDir()
	shipped := ShippedValues(t)
	mesh, err := config.mesh(shipped)
	if err != nil {
		t.Fatalf("preparing istiod: %v", err)
	}
	networks := filepath.Join(dir, "nonexistent")
	if config.Kubeconfig == "" {
		config.Kubeconfig = testfile.Write(t, filepath.Join(dir, "kubeconfig"), startKube(t, config.Objects))
	}
	cmd := exec.Command(binary, config.flags(testfile.Write(t, filepath.Join(dir, "mesh.yaml"), mesh), networks)...)
	cmd.Dir, cmd.Env = dir, append(config.env(shipped), "HOME="+dir)
	return &Istiod{Config: config, Process: process.Start(t, cmd)}
}

// WaitReady waits until istiod has its whole configuration and serves proxies.
func (i *Istiod) WaitReady(t testing.TB) {
	t.Helper()
	wait.Until(t, "istiod to be ready", func() error {
		if i.HasExited() {
			t.Fatalf("istiod exited with code %d before it was ready", i.ExitCode())
		}
		if i.httpAddr() == "" || i.XDSAddr() == "" {
			return fmt.Errorf("it does not listen yet")
		}
		_, err := process.Get(i.MonitoringURL() + "/ready")
		return err
	})
}

// XDSAddr returns the host:port at which istiod serves plaintext xDS to proxies.
func (i *Istiod) XDSAddr() string {
	return i.loggedAfter("starting gRPC discovery service at ")
}

// MonitoringURL returns the base URL for /ready, /metrics and /debug/….
func (i *Istiod) MonitoringURL() string { return "http://" + i.httpAddr() }

func (i *Istiod) httpAddr() string { return i.loggedAfter("starting HTTP service at ") }

// loggedAfter returns the rest of the first complete line of the log that contains prefix, or "".
func (i *Istiod) loggedAfter(prefix string) string {
	_, rest, _ := strings.Cut(i.Logs(), prefix)
	line, _, isComplete := strings.Cut(rest, "\n")
	if !isComplete {
		return ""
	}
	return strings.TrimSpace(line)
}
