package pods

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/meshwright/meshwright/internal/testing/doctest"
	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/internal/testing/wait"
)

// A cluster is a single-node cluster, with a terminal in which the test follows the documentation.
type cluster struct {
	*Node
	shell  *doctest.Session
	blocks []*doctest.Block
}

// newCluster starts a node, and opens a terminal on it in the directory dir.
func newCluster(t *testing.T, name, dir string, blocks []*doctest.Block, families ...IPFamily) *cluster {
	bin := repository.Path(t, "bin")
	s := &cluster{Node: StartNode(t, name, bin+"/pods/images", families...), blocks: blocks}
	s.shell = doctest.NewSession(t, doctest.Config{
		Dir: dir, Prefix: s.Prefix(dir), Timeout: patience,
		Env: []string{"PATH=" + bin + ":" + os.Getenv("PATH"), "ISTIO=" + bin + "/pods/istio"},
	})
	// The terminals of all clusters belong to one user. Istio's public images can't be pulled.
	s.shell.Exec(t, "set -o pipefail; export MESHWRIGHT_CONTEXTS_FILE=$PWD/contexts.yaml ISTIO_OPTIONS='--set global.hub=registry.example/istio,global.tag=1.31.0'")
	s.shell.Replace("~/istio-1.31.6", bin+"/pods/istio")
	s.shell.Replace("global.tag=1.31.6", "global.tag=1.31.0") // the pages name the release that users should run
	s.shell.Replace("~/", dir+"/")
	return s
}

func skipIfShort(t *testing.T) {
	if testing.Short() {
		t.Skip("only a full run includes this test")
	}
}

// startLoneCluster is like newCluster, for a test that has no other cluster.
func startLoneCluster(t *testing.T, name string, blocks []*doctest.Block) *cluster {
	dir := t.TempDir()
	if err := os.Symlink(repository.Path(t, "deploy"), filepath.Join(dir, "deploy")); err != nil {
		t.Fatal(err)
	}
	return newCluster(t, name, dir, blocks)
}

// deploy creates or restores the Deployments and Services for apps.
func (s *cluster) deploy(t *testing.T, apps ...string) {
	t.Helper()
	for _, app := range apps {
		s.Apply(t, strings.ReplaceAll(testfile.Read(t, "testdata/app.yaml"), "APP", app))
	}
}

// createAppNamespace creates a namespace whose pods receive sidecars. The agent may have created it for an object of the bundle.
func (s *cluster) createAppNamespace(t *testing.T, name string) {
	t.Helper()
	s.Await(t, "kubectl get namespace "+name+" || kubectl create namespace "+name)
	s.Run(t, "kubectl label --overwrite namespace "+name+" istio-injection=enabled")
}

// awaitRollouts waits until all Deployments in a namespace are up to date, and their old pods are gone.
func (s *cluster) awaitRollouts(t *testing.T, namespace string) {
	t.Helper()
	s.Await(t, "kubectl -n "+namespace+" rollout status deployment --timeout=30s")
	s.await(t, "kubectl -n "+namespace+" get pods -o jsonpath='{..deletionTimestamp}'", "^$")
}

// block returns the only documentation block that contains text.
func (s *cluster) block(t *testing.T, text string) *doctest.Block {
	t.Helper()
	found := slices.DeleteFunc(slices.Clone(s.blocks), func(b *doctest.Block) bool { return !strings.Contains(b.Content(), text) })
	if len(found) != 1 {
		t.Fatalf("the blocks with %q are %v, want one", text, found)
	}
	return found[0]
}

// save writes the file that the documentation shows under this name.
func (s *cluster) save(t *testing.T, file string) {
	t.Helper()
	s.shell.Save(t, file, s.block(t, "# "+file).Content())
}

// follow runs the commands of the documentation block that contains text.
func (s *cluster) follow(t *testing.T, text string) {
	t.Helper()
	s.shell.Run(t, s.block(t, text).Commands...)
}

// followForwarded is like follow, for a block whose first command forwards a port.
func (s *cluster) followForwarded(t *testing.T, text string, port int) {
	t.Helper()
	commands := s.block(t, text).Commands
	s.shell.Run(t, commands[0])
	s.await(t, fmt.Sprintf("ss --no-header --listening --tcp src 127.0.0.1:%d", port), "LISTEN")
	s.shell.Run(t, commands[1:]...)
	s.shell.Exec(t, "kill $!; wait")
}

// await repeats a command in the terminal until it succeeds and its output matches pattern.
func (s *cluster) await(t *testing.T, command, pattern string) (output string) {
	t.Helper()
	wait.Every(t, time.Second, patience, command+" to print "+pattern, func() error {
		var code int
		if output, code = s.shell.Try(t, command); code != 0 || !regexp.MustCompile(pattern).MatchString(output) {
			return fmt.Errorf("exit code %d:\n%s", code, output)
		}
		return nil
	})
	return output
}
