// Command demo starts the two clusters of deploy/example/fleet.yaml, and then starts a shell in their
// namespaces. `make demo` runs it, and docs/tutorial/quickstart.md lists commands to try. If arguments are
// given, they are run as a command instead of the shell. The demo stops when that command exits.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/internal/testing/repository"
	"github.com/meshwright/meshwright/internal/testing/testfile"
	"github.com/meshwright/meshwright/test/mesh"
	"github.com/meshwright/meshwright/test/meshwright"
)

const catalogURL = "http://catalog.shop.mesh.internal:8080/items"

const welcome = `
The frontend in shop-2 now calls the catalog in shop-1. Open the console in your browser:

  %s

Try these in this shell:

  meshwright status
  kubectl --context shop-1 get pods --all-namespaces
  from-pod frontend curl ` + catalogURL + `
  from-pod stranger curl ` + catalogURL + `

docs/tutorial/quickstart.md continues with a failover. To remove everything, leave the shell.

`

func main() {
	var inherited []*os.File
	if os.Getpid() != 1 { // mesh.Main runs this program again, as the first process of new namespaces
		socket, err := listenForConsole()
		if err != nil {
			log.Fatal(err)
		}
		inherited = append(inherited, socket)
	}
	os.Exit(mesh.Main(demo{}, inherited...))
}

// listenForConsole opens a socket on the machine's own loopback interface, which the user's browser can reach.
func listenForConsole() (*os.File, error) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return nil, err
	}
	defer listener.Close()
	return listener.File()
}

// serveConsole forwards the requests on the inherited socket to the hub, and returns the console's URL.
func serveConsole(t *testing.T, hub string) string {
	socket := os.NewFile(3, "console")
	defer socket.Close()
	listener, listenErr := net.FileListener(socket)
	target, parseErr := url.Parse(hub)
	if err := errors.Join(listenErr, parseErr); err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ErrorLog = log.New(io.Discard, "", 0)     // Closing a page cancels its requests.
	go func() { _ = http.Serve(listener, proxy) }() // Serves until the demo exits.
	return "http://" + listener.Addr().String() + "/ui/"
}

type demo struct{}

// Run runs the demo as a test, because package mesh reports failures through testing.TB. The test's name
// becomes the pods' namespace.
func (demo) Run() int {
	testing.Main(regexp.MatchString, []testing.InternalTest{{Name: "shop", F: run}}, nil, nil)
	return 1 // testing.Main does not return.
}

func run(t *testing.T) {
	m := mesh.NewWithFacts(t)
	m.Apply(t, testfile.Read(t, repository.Path(t, "deploy/example/fleet.yaml")))
	console := serveConsole(t, m.Hub.URL())
	first, second := startShop(t, m, "shop-1"), startShop(t, m, "shop-2")
	first.Service(t, "catalog")
	frontend := second.Pod(t, mesh.PodConfig{App: "frontend"})
	stranger := second.Pod(t, mesh.PodConfig{App: "stranger"})
	frontend.Expect(t, http.StatusOK, http.MethodGet, catalogURL)

	dir := first.Dir // The directory is in memory, and disappears with the namespaces.
	testfile.Write(t, filepath.Join(dir, "contexts"), m.Kubeconfig())
	writeFromPod(t, filepath.Join(dir, "bin"), frontend, stranger)
	args := flag.Args()
	if len(args) == 0 {
		args = []string{"bash", "--noprofile", "--norc"}
		fmt.Printf(welcome, console)
	}
	shell := exec.Command(args[0], args[1:]...)
	shell.Stdin, shell.Stdout, shell.Stderr = os.Stdin, os.Stdout, os.Stderr
	shell.Env = append(os.Environ(), "PS1=demo$ ", "HISTFILE=", "CONSOLE="+console, "MESHWRIGHT_SERVER="+m.Hub.URL(),
		"PATH="+filepath.Join(dir, "bin")+":"+filepath.Dir(meshwright.Binary(t))+":"+os.Getenv("PATH"),
		"KUBECONFIG="+filepath.Join(dir, "contexts"), "KUBECACHEDIR="+filepath.Join(dir, "cache"))
	// A shell exits with the code of the user's last command, which does not mean that the demo failed.
	if err := shell.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		t.Fatal(err)
	}
	os.Exit(0) // When this process exits, the kernel kills all other processes in the PID namespace.
}

// startShop starts a cluster with one catalog pod.
func startShop(t *testing.T, m *mesh.Mesh, name string) *mesh.Cluster {
	fmt.Printf("Starting the cluster %s.\n", name)
	c := m.StartCluster(t, name)
	catalog := c.Pod(t, mesh.PodConfig{App: "catalog", Ports: []int{}})
	c.Kubectl(t, "label namespace shop istio-injection=enabled")
	go catalog.FollowDeletion()
	listener := catalog.Listen(t, 8080)
	go func() {
		_ = http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { // Serves until the demo exits.
			fmt.Fprintf(w, "The catalog in %s answers %s %s.\n", name, r.Method, r.URL.Path)
		}))
	}()
	return c
}

// writeFromPod writes the script from-pod into a new folder. It stands in for kubectl exec, which needs a kubelet.
func writeFromPod(t *testing.T, dir string, pods ...*mesh.Pod) {
	var cases string
	var apps []string
	for _, p := range pods {
		cases += fmt.Sprintf("%s) shift; exec %s \"$@\" ;;\n", p.App, strings.Join(p.Command().Args, " "))
		apps = append(apps, p.App)
	}
	script := fmt.Sprintf("#!/bin/sh\ncase $1 in\n%sesac\necho 'usage: from-pod %s COMMAND' >&2\nexit 2\n", cases, strings.Join(apps, "|"))
	if err := errors.Join(os.Mkdir(dir, 0o755), os.WriteFile(filepath.Join(dir, "from-pod"), []byte(script), 0o755)); err != nil {
		t.Fatal(err)
	}
}
