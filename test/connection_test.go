package test

import (
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"testing"

	"github.com/meshwright/meshwright/test/istiod"
	"github.com/meshwright/meshwright/test/wait"
)

var sources = flag.String("sources", "", "configuration sources (host:port, separated by commas) of a running node: "+
	"TestConnectIstiods runs an istiod for each until it is interrupted")

// TestConnectIstiods connects one istiod for each shop of the example, and the fleet's
// status shows both as connected. `make run-istiods` does the same with the node of
// `make run`, for readers of docs/quickstart.md.
func TestConnectIstiods(t *testing.T) {
	if *sources != "" {
		runIstiods(t, strings.Split(*sources, ","))
		return
	}
	t.Parallel()
	h := startExample(t)
	for shop := range 2 {
		istiod.Start(t, istiod.Config{ConfigSource: h.XDSAddr(2 + shop)})
	}
	wait.Until(t, "both shops to be connected and up to date", func() error {
		status := h.Run(t, "", "status", "-o", "json")
		for _, want := range []string{`"connected": 2`, `"behind": 0`} {
			if !strings.Contains(status, want) {
				return fmt.Errorf("the status has no %s:\n%s", want, status)
			}
		}
		return nil
	})
}

func runIstiods(t *testing.T, sources []string) {
	interrupted := make(chan os.Signal, 1)
	signal.Notify(interrupted, os.Interrupt)
	for _, source := range sources {
		i := istiod.Start(t, istiod.Config{ConfigSource: source})
		fmt.Printf("An istiod pulls its configuration from %s.\n  What it has: %s/debug/configz\n", source, i.MonitoringURL())
	}
	fmt.Println("Ctrl-C stops them.")
	<-interrupted
}
