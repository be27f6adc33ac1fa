// Command exampleistiod attaches a real istiod to each agent of `make run`, and runs until it is interrupted.
// `make run-istiod` calls it. Each istiod is configured with the output of `meshwright cluster values`. It reads
// from an empty stub of the Kubernetes API server, so the clusters have no pods.
//
// With the name of a cluster as its argument, the command points one istiod at the hub itself instead.
package main

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"syscall"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/meshwright/meshwright/internal/testing/process"
	"github.com/meshwright/meshwright/test/istiod"
)

// main runs as a test, because package istiod reports failures to a test.
func main() {
	testing.Main(regexp.MatchString, []testing.InternalTest{{Name: "example", F: func(t *testing.T) {
		if t.Run("istiods", run) {
			os.Exit(0) // Returning would print "PASS".
		}
	}}}, nil, nil)
}

func run(t *testing.T) {
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	// The variables and their defaults are the same as in deploy/example/agent.sh.
	for n := 1; n <= 2 && flag.NArg() == 0; n++ {
		agentAddr := cmp.Or(os.Getenv(fmt.Sprintf("SHOP_%d_XDS_ADDR", n)), fmt.Sprintf("127.0.0.1:1503%d", n))
		httpAddr := cmp.Or(os.Getenv(fmt.Sprintf("SHOP_%d_ISTIOD_ADDR", n)), fmt.Sprintf("127.0.0.1:1504%d", n))
		attach(t, fmt.Sprintf("shop-%d", n), agentAddr, httpAddr)
	}
	for _, cluster := range flag.Args() {
		attach(t, cluster, cmp.Or(os.Getenv("MESHWRIGHT_XDS_ADDR"), "127.0.0.1:15010"), process.FreeAddr(t))
	}
	fmt.Println("Press Ctrl-C to stop the istiods.")
	<-ctx.Done()
}

// attach starts the istiod of a cluster, and waits until it has received its configuration from source.
func attach(t *testing.T, cluster, source, httpAddr string) {
	hub := "http://" + cmp.Or(os.Getenv("MESHWRIGHT_REST_ADDR"), "127.0.0.1:9018")
	cmd := exec.Command("meshwright", "cluster", "values", cluster, "--config-source", source, "--server", hub)
	cmd.Env, cmd.Stderr = append(os.Environ(), "MESHWRIGHT_CONTEXT=", "MESHWRIGHT_CONTEXTS_FILE="), os.Stderr
	output, err := cmd.Output()
	if err != nil {
		fmt.Fprintln(os.Stderr, "The example's hub did not answer. Start `make run` in another terminal first.")
		t.Fatal(err)
	}

	var values struct{ MeshConfig json.RawMessage }
	if err := yaml.Unmarshal(output, &values); err != nil {
		t.Fatal(err)
	}
	istiod.Start(t, istiod.Config{ConfigSource: source, ClusterID: cluster, MeshConfig: string(values.MeshConfig), HTTPAddr: httpAddr})
	fmt.Printf("The istiod of %s reads from xds://%s. Its objects are at http://%s/debug/configz.\n", cluster, source, httpAddr)
}
